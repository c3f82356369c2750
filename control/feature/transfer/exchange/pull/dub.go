package pull

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// dub reads /links, and then every folder, as /links omits their links. Pages beyond the hundredth are refused, and pages
// shift when links are made; so a first link is read, then all after it and all before it in the order of their ids. The
// cursor is a folder's number, 0 for none, and a direction with the last id.
func dub(ctx context.Context, s *Source, cursor string) ([]byte, string, error) {
	const limit = 100
	at, inner := pair(cursor)
	query := url.Values{"pageSize": {strconv.Itoa(limit)}, "showArchived": {"true"}}
	if at > 0 {
		folders, err := s.dubFolders(ctx)
		if err != nil || at > len(folders) {
			return nil, "", err
		}
		query.Set("folderId", folders[at-1])
	}
	direction, id, _ := strings.Cut(inner, " ")
	if id == "" { // also a page's number of an earlier version
		direction = ""
		query.Set("pageSize", "1")
	} else {
		id, _, _ = strings.Cut(id, " ")
		query.Set(direction, id)
	}
	var answer []json.RawMessage
	body, err := s.get(ctx, "/links", query, &answer)
	if err != nil {
		return nil, "", err
	}
	ids := make([]string, len(answer))
	for i, item := range answer {
		var of struct {
			ID string `json:"id"`
		}
		_ = json.Unmarshal(item, &of) // an invalid link is reported when the page is parsed
		ids[i] = of.ID
	}
	if at == 0 { // some plans include the links of folders here
		if body, err = s.dubUnsorted(ctx, answer); err != nil {
			return nil, "", err
		}
	}
	_, first, _ := strings.Cut(strings.TrimPrefix(inner, direction+" "), " ") // from which both directions begin
	switch {
	case direction == "" && len(ids) == 1 && ids[0] != "":
		return body, join(at, "startingAfter "+ids[0]+" "+ids[0]), nil
	case direction == "startingAfter" && len(ids) == limit:
		return body, join(at, "startingAfter "+ids[limit-1]+" "+first), nil
	case direction == "startingAfter":
		return body, join(at, "endingBefore "+first+" "+first), nil
	case direction == "endingBefore" && len(ids) == limit:
		return body, join(at, "endingBefore "+ids[0]+" "+first), nil
	}
	folders, err := s.dubFolders(ctx)
	if err != nil {
		return nil, "", err
	}
	if at < len(folders) {
		return body, join(at+1, ""), nil
	}
	s.sayDub(ctx, len(folders) > 0)
	return body, "", nil
}

// sayDub notes how many links Dub has. Without groups, plans differ in whether links in folders count.
func (s *Source) sayDub(ctx context.Context, folders bool) {
	query, total := url.Values{"showArchived": {"true"}}, 0
	if !folders {
		if _, err := s.get(ctx, "/links/count", query, &total); err == nil {
			s.say("", total)
		}
		return
	}
	var groups []struct {
		Links int `json:"_count"`
	}
	query.Set("groupBy", "folderId")
	if _, err := s.get(ctx, "/links/count", query, &groups); err != nil || len(groups) == 0 {
		return
	}
	for _, group := range groups {
		total += group.Links
	}
	s.say("", total)
}

// dubUnsorted returns a page without the links of folders, which are read separately.
func (s *Source) dubUnsorted(ctx context.Context, page []json.RawMessage) ([]byte, error) {
	folders, err := s.dubFolders(ctx)
	if err != nil {
		return nil, err
	}
	return json.Marshal(slices.DeleteFunc(slices.Clone(page), func(item json.RawMessage) bool {
		var of struct {
			Folder string `json:"folderId"`
		}
		return json.Unmarshal(item, &of) == nil && slices.Contains(folders, of.Folder) // invalid links are reported when the page is parsed
	}))
}

// dubFolders returns the ids of folders; none if the plan has no folders or the
// key may not read them.
func (s *Source) dubFolders(ctx context.Context) (ids []string, err error) {
	if s.folders != nil {
		return s.folders, nil
	}
	s.folders = []string{}
	for page := 1; ; page++ {
		var folders []struct {
			ID string `json:"id"`
		}
		_, err := s.get(ctx, "/folders", url.Values{"page": {strconv.Itoa(page)}, "pageSize": {"50"}}, &folders)
		if answers(err, http.StatusNotFound, http.StatusForbidden) {
			return s.folders, nil
		}
		if err != nil {
			s.folders = nil
			return nil, err
		}
		for _, f := range folders {
			if f.ID != "unsorted" { // links without a folder, which /links has
				s.folders = append(s.folders, f.ID)
			}
		}
		if len(folders) < 50 {
			return s.folders, nil
		}
	}
}
