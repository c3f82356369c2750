package api_test

import (
	"fmt"
	"strings"
	"testing"
)

// Only formats that omit links have trailers: curl --include prints them after the links, where
// programs that read line by line would take them for a link.
func TestExportTrailers(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"url":"https://example.org/","password":"open sesame"}`).want(201)
	n.do("POST", "/v1/links", `{"url":"https://example.org/","title":"Tea","tags":["x"],"forward":{"query":"append"}}`).want(201)
	for format, want := range map[string]string{"ndjson": "[]", "csv": "[]", "shlink-csv": "1 [forward 1]", "yourls-csv": "1 [tags 1 forward 1]"} {
		trailer := n.do("GET", "/v1/exports?format="+format, "").want(200).trailer
		if got := strings.TrimSpace(fmt.Sprint(trailer.Get("Suodi-Omitted"), " ", trailer.Values("Suodi-Omitted-Field"))); got != want {
			t.Errorf("format %s: %q omitted, want %q", format, got, want)
		}
	}
}

// Slugs that a spreadsheet would calculate are left out of other services' tables, where they cannot be escaped.
func TestExportFormulaSlugs(t *testing.T) {
	t.Parallel()
	n := open(t)
	for _, slug := range []string{"=1+1", "-1+1", "@team"} {
		n.do("POST", "/v1/links", `{"slug":"`+slug+`","url":"https://example.org/"}`).want(201)
	}
	for _, format := range []string{"shlink-csv", "yourls-csv"} {
		got := n.do("GET", "/v1/exports?format="+format, "").want(200)
		body, omitted := string(got.body), got.trailer.Get("Suodi-Omitted")
		if strings.Contains(body, "1+1") || !strings.Contains(body, "@team") || omitted != "2" {
			t.Errorf("%s omits %q links: %s", format, omitted, body)
		}
	}
}
