package pull

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
)

// shlinkAnswer is a page of short URLs.
type shlinkAnswer struct {
	ShortURLs struct {
		Data       []json.RawMessage `json:"data"`
		Pagination struct {
			PagesCount int `json:"pagesCount"`
			TotalItems int `json:"totalItems"`
		} `json:"pagination"`
	} `json:"shortUrls"`
}

// shlink reads /rest/v3/short-urls. The cursor is the page's number minus one.
// Redirect rules are added to their links as redirectRules.
func shlink(ctx context.Context, s *Source, cursor string) ([]byte, string, error) {
	page := number(cursor) + 1
	var answer shlinkAnswer
	body, err := s.get(ctx, "/rest/v3/short-urls", url.Values{
		"page": {strconv.Itoa(page)}, "itemsPerPage": {"500"}, "orderBy": {"shortCode-ASC"}, // unlike the date, hardly ever equal
	}, &answer)
	if err != nil {
		return nil, "", err
	}
	if total := answer.ShortURLs.Pagination.TotalItems; total > 0 {
		s.say("", total)
	}
	ruled := false
	for i, item := range answer.ShortURLs.Data {
		with, err := s.shlinkRules(ctx, item)
		if err != nil {
			return nil, "", err
		}
		if with != nil {
			answer.ShortURLs.Data[i], ruled = with, true
		}
	}
	if ruled {
		if body, err = json.Marshal(answer); err != nil {
			return nil, "", fmt.Errorf("add redirect rules: %w", err)
		}
	}
	if page >= answer.ShortURLs.Pagination.PagesCount {
		return body, "", nil
	}
	return body, strconv.Itoa(page), nil
}

// shlinkRules returns a short URL with its redirect rules, nil if it has none.
func (s *Source) shlinkRules(ctx context.Context, item json.RawMessage) (json.RawMessage, error) {
	var about struct {
		ShortCode string `json:"shortCode"`
		Domain    string `json:"domain"`
		// Ruled is missing in 4.0 to 4.2, which have rules but not this field, and in older
		// versions, which have device URLs instead.
		Ruled   *bool           `json:"hasRedirectRules"`
		Devices json.RawMessage `json:"deviceLongUrls"`
	}
	err := json.Unmarshal(item, &about)
	if err != nil || about.Ruled != nil && !*about.Ruled || about.Ruled == nil && (about.Devices != nil || s.noRules) {
		return nil, nil // invalid links are reported when the page is parsed
	}
	query := url.Values{}
	if about.Domain != "" {
		query.Set("domain", about.Domain)
	}
	var rules struct {
		RedirectRules json.RawMessage `json:"redirectRules"`
	}
	_, err = s.get(ctx, "/rest/v3/short-urls/"+url.PathEscape(about.ShortCode)+"/redirect-rules", query, &rules)
	if answers(err, http.StatusNotFound) && about.Ruled == nil {
		s.noRules = true
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if about.Ruled == nil && (len(rules.RedirectRules) == 0 || string(rules.RedirectRules) == "[]") {
		return nil, nil
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(item, &fields); err != nil {
		return nil, fmt.Errorf("%s returned a link that cannot be read: %w", s.config.URL, err)
	}
	if len(rules.RedirectRules) == 0 {
		rules.RedirectRules = json.RawMessage("[]")
	}
	fields["redirectRules"] = rules.RedirectRules
	return json.Marshal(fields)
}
