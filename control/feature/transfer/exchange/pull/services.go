package pull

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// yourlsLimit is large, as links made in the same second may change places between two pages.
const yourlsLimit = 5000

// yourls reads the links of action=stats, an object with a named member per
// link. The cursor is the number of links read. Pages are rows of CSV.
func yourls(ctx context.Context, s *Source, cursor string) ([]byte, string, error) {
	start := number(cursor)
	var answer struct {
		Links map[string]struct {
			ShortURL  string      `json:"shorturl"`
			URL       string      `json:"url"`
			Title     string      `json:"title"`
			Timestamp string      `json:"timestamp"`
			Clicks    json.Number `json:"clicks"`
		} `json:"links"`
		Stats struct {
			Total json.Number `json:"total_links"`
		} `json:"stats"`
	}
	if _, err := s.get(ctx, "/yourls-api.php", url.Values{
		"signature": {s.config.Token}, "action": {"stats"}, "filter": {"last"}, "format": {"json"},
		"limit": {strconv.Itoa(yourlsLimit)}, "start": {strconv.Itoa(start)},
	}, &answer); err != nil {
		return nil, "", err
	}
	var page bytes.Buffer
	w := csv.NewWriter(&page)
	if start == 0 {
		_ = w.Write([]string{"keyword", "url", "title", "timestamp", "ip", "clicks"}) // buffers do not fail
	}
	for _, name := range slices.SortedFunc(maps.Keys(answer.Links), byNumber) {
		l := answer.Links[name]
		u, err := url.Parse(l.ShortURL)
		if err != nil {
			return nil, "", fmt.Errorf("%s returned a link with the address %q", s.config.URL, l.ShortURL)
		}
		keyword := u.EscapedPath()
		if base, err := url.Parse(s.config.URL); err == nil { // YOURLS may be in a folder
			keyword = strings.TrimPrefix(keyword, base.EscapedPath())
		}
		if keyword = strings.Trim(keyword, "/"); !s.repeats(keyword) {
			_ = w.Write([]string{keyword, l.URL, l.Title, l.Timestamp, "", l.Clicks.String()}) // as above
		}
	}
	w.Flush()
	total, _ := strconv.Atoi(answer.Stats.Total.String())
	s.say("", total)
	return page.Bytes(), after(start, len(answer.Links), total), nil
}

// again is how many links of a page the next one repeats, for services that only count the links before a page: links
// that are deleted meanwhile move others to the page before.
const again = 10

// after returns the cursor of the page after one that begins behind start links, of all.
func after(start, links, all int) string {
	if links == 0 || start+links >= all {
		return ""
	}
	return strconv.Itoa(start + max(1, links-again))
}

// repeats reports whether a link was read before.
func (s *Source) repeats(id string) bool {
	before := s.read[id]
	s.read[id] = true
	return before && id != ""
}

// byNumber compares names like link_2 and link_10.
func byNumber(x, y string) int {
	if len(x) != len(y) {
		return len(x) - len(y)
	}
	return strings.Compare(x, y)
}

// kutt reads /api/v2/links. The cursor is the number of links read.
func kutt(ctx context.Context, s *Source, cursor string) ([]byte, string, error) {
	skip := number(cursor)
	var answer struct {
		Total int               `json:"total"`
		Data  []json.RawMessage `json:"data"`
	}
	if _, err := s.get(ctx, "/api/v2/links", url.Values{"limit": {"50"}, "skip": {strconv.Itoa(skip)}}, &answer); err != nil {
		return nil, "", err
	}
	s.say("", answer.Total)
	next := after(skip, len(answer.Data), answer.Total)
	body, err := json.Marshal(map[string]any{"data": slices.DeleteFunc(answer.Data, func(item json.RawMessage) bool {
		var of struct {
			ID string `json:"id"`
		}
		return json.Unmarshal(item, &of) == nil && s.repeats(of.ID) // an invalid link is reported when the page is parsed
	})})
	return body, next, err
}

// bitly reads the links of every group. The cursor is a group's index and the
// page in it.
func bitly(ctx context.Context, s *Source, cursor string) ([]byte, string, error) {
	var groups struct {
		Groups []struct {
			GUID string `json:"guid"`
		} `json:"groups"`
	}
	if _, err := s.get(ctx, "/v4/groups", nil, &groups); err != nil {
		return nil, "", err
	}
	at, page := pair(cursor)
	if at >= len(groups.Groups) {
		return nil, "", nil
	}
	var answer struct {
		Pagination struct {
			Next  string `json:"next"`
			Total int    `json:"total"`
		} `json:"pagination"`
	}
	query := url.Values{"size": {"100"}, "archived": {"both"}} // archived links keep redirecting
	if after, ok := strings.CutPrefix(page, "after:"); ok {
		query.Set("search_after", after)
	} else if page != "" {
		query.Set("page", page)
	}
	body, err := s.get(ctx, "/v4/groups/"+url.PathEscape(groups.Groups[at].GUID)+"/bitlinks", query, &answer)
	if err != nil {
		return nil, "", err
	}
	if answer.Pagination.Total > 0 {
		s.say(groups.Groups[at].GUID, answer.Pagination.Total)
	}
	if next, err := url.Parse(answer.Pagination.Next); err == nil && answer.Pagination.Next != "" {
		if after := next.Query().Get("search_after"); after != "" {
			return body, join(at, "after:"+after), nil
		}
		if number := next.Query().Get("page"); number != "" {
			return body, join(at, number), nil
		}
	}
	if at+1 < len(groups.Groups) {
		return body, join(at+1, ""), nil
	}
	return body, "", nil
}

// shortIO reads the links of every domain. The cursor is a domain's index and
// the token of the page in it.
func shortIO(ctx context.Context, s *Source, cursor string) ([]byte, string, error) {
	var domains []struct {
		ID       int    `json:"id"`
		Hostname string `json:"hostname"`
		// CaseSensitive is a setting that decides what its links' paths are.
		CaseSensitive json.RawMessage `json:"caseSensitive"`
	}
	if _, err := s.get(ctx, "/api/domains", nil, &domains); err != nil {
		return nil, "", err
	}
	at, token := pair(cursor)
	if at >= len(domains) {
		return nil, "", nil
	}
	query := url.Values{"domain_id": {strconv.Itoa(domains[at].ID)}, "limit": {"150"}}
	if token != "" {
		query.Set("pageToken", token)
	}
	var answer struct {
		Links []map[string]json.RawMessage `json:"links"`
		Count int                          `json:"count"`
		Next  string                       `json:"nextPageToken"`
	}
	if _, err := s.get(ctx, "/api/links", query, &answer); err != nil {
		return nil, "", err
	}
	s.say(domains[at].Hostname, answer.Count)
	for _, l := range answer.Links {
		if domains[at].CaseSensitive != nil {
			l["caseSensitive"] = domains[at].CaseSensitive
		}
		if err := s.shortIOPlaces(ctx, l); err != nil {
			return nil, "", err
		}
	}
	body, err := json.Marshal(map[string]any{"links": answer.Links})
	switch {
	case err != nil:
		return nil, "", err
	case answer.Next != "" && answer.Next != token:
		return body, join(at, answer.Next), nil
	case at+1 < len(domains):
		return body, join(at+1, ""), nil
	}
	return body, "", nil
}

// shortIOPlaces adds the destinations of a link by country and region, which the list leaves out.
func (s *Source) shortIOPlaces(ctx context.Context, l map[string]json.RawMessage) error {
	var id string
	if json.Unmarshal(l["idString"], &id) != nil {
		return nil
	}
	for _, kind := range []string{"link_country", "link_region"} {
		if s.noPlaces[kind] {
			continue
		}
		var places []json.RawMessage
		body, err := s.get(ctx, "/"+kind+"/"+url.PathEscape(id), nil, &places)
		switch {
		case answers(err, http.StatusForbidden, http.StatusPaymentRequired):
			s.noPlaces[kind] = true
		case answers(err, http.StatusNotFound): // the link has just been deleted
		case err != nil:
			return err
		default:
			l[kind] = body
		}
	}
	return nil
}

// rebrandly reads the links of every workspace. The cursor is a workspace's index
// and the id of the last link read there.
func rebrandly(ctx context.Context, s *Source, cursor string) ([]byte, string, error) {
	const limit = 25 // the maximum
	workspaces, err := s.rebrandlyWorkspaces(ctx, limit)
	if err != nil {
		return nil, "", err
	}
	at, last := pair(cursor)
	if at >= len(workspaces) {
		return nil, "", nil
	}
	query := url.Values{"limit": {strconv.Itoa(limit)}, "orderBy": {"createdAt"}, "orderDir": {"desc"}}
	var all struct {
		Count int `json:"count"`
	}
	if last != "" {
		query.Set("last", last)
	} else if _, err := s.getWith(ctx, "/v1/links/count", nil, workspaces[at], &all); err == nil {
		s.say(strconv.Itoa(at), all.Count)
	}
	var answer []struct {
		ID string `json:"id"`
	}
	body, err := s.getWith(ctx, "/v1/links", query, workspaces[at], &answer)
	switch {
	case err != nil:
		return nil, "", err
	case len(answer) == limit && answer[limit-1].ID != last:
		return body, join(at, answer[limit-1].ID), nil
	case at+1 < len(workspaces):
		return body, join(at+1, ""), nil
	}
	return body, "", nil
}

// rebrandlyWorkspaces returns the header that selects each workspace; none if the key
// is for a single one.
func (s *Source) rebrandlyWorkspaces(ctx context.Context, limit int) (headers []map[string]string, err error) {
	for last := ""; ; {
		query := url.Values{"limit": {strconv.Itoa(limit)}}
		if last != "" {
			query.Set("last", last)
		}
		var page []struct {
			ID string `json:"id"`
		}
		_, err := s.get(ctx, "/v1/workspaces", query, &page)
		if answers(err, http.StatusNotFound) {
			return []map[string]string{nil}, nil
		}
		if err != nil {
			return nil, err
		}
		for _, w := range page {
			headers = append(headers, map[string]string{"workspace": w.ID})
		}
		if len(page) < limit || page[limit-1].ID == last {
			break
		}
		last = page[limit-1].ID
	}
	if len(headers) == 0 {
		headers = []map[string]string{nil}
	}
	return headers, nil
}

// pair splits a cursor into an index and a cursor within.
func pair(cursor string) (at int, inner string) {
	first, inner, _ := strings.Cut(cursor, " ")
	return number(first), inner
}

func join(at int, inner string) string { return strings.TrimSpace(strconv.Itoa(at) + " " + inner) }
