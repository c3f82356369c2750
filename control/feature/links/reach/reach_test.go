package reach_test

import (
	"encoding/json"
	"testing"

	"suodi/control/api/chinese"
	"suodi/control/feature/links/reach"
	"suodi/control/protocol/link"
)

func TestCheck(t *testing.T) {
	t.Parallel()
	const (
		split  = `"split":{"targets":[{"url":"old","weight":1},{"url":"b","weight":1}]}`
		page   = `"page":{"buttons":[{"url":"a"},{"url":"b"}]}`
		routes = `"routes":[{"to":"a"}]`
		ios    = `"deep_links":{"ios":"a"}`
		newURL = `"url":"new"`
	)
	for _, test := range []struct{ name, fields, change, want string }{
		{"a plain link", `"title":"t"`, newURL, ""},
		{"another field", split, `"title":"t"`, ""},
		{"a split", split, newURL, "reaches_nobody url split"},
		{"one target of a split", split, `"url":"b"`, "reaches_some url split"},
		{"a split that ends", split, `"url":"b","split":null`, ""},
		{
			"a split that moves", split,
			newURL + `,"split":{"targets":[{"url":"new","weight":1},{"url":"c","weight":1}]}`, "",
		},
		{
			"half a split that moves", split,
			newURL + `,"split":{"targets":[{"url":"new","weight":1},{"url":"b","weight":1}]}`,
			"reaches_some url split",
		},
		{
			"a target without a share", `"split":{"targets":[{"url":"new","weight":0},{"url":"b","weight":1}]}`, newURL,
			"reaches_nobody url split",
		},
		{"a split behind routes", split + "," + routes, newURL, "reaches_nobody url split"},
		{"a page", page, newURL, "reaches_nobody url page"},
		{"one button", page, `"url":"a"`, "reaches_some url page"},
		{"groups", `"live":{"slots":[{"url":"a"}]}`, newURL, "reaches_nobody url live"},
		{"routes", routes, newURL, "reaches_some url routes"},
		{"a route to the new address", routes, `"url":"a"`, ""},
		{"a week", `"week":{"entries":[{"url":"a"}]}`, newURL, "reaches_some url week"},
		{"a week of posts", `"week":{"entries":[{"title":"a"}]}`, newURL, ""},
		{"an app link", ios, newURL, "reaches_some url deep_links"},
		{"an app that opens the url", `"deep_links":{"android":{"package":"a.b"}}`, newURL, ""},
		{"app links beside a split", split, ios, "reaches_nobody deep_links split"},
		{"a card beside app links", ios, `"preview":{"title":"t"}`, "reaches_nobody deep_links preview"},
		{"app links that were unused before", ios + `,"preview":{"title":"t"}`, newURL, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			before, after := linkOf(t, test.fields), linkOf(t, test.fields, test.change)
			got := ""
			if warning := reach.Check(before, after); warning != nil {
				got = warning.Code + " " + warning.Field + " " + warning.Cause
				if !reach.HasDetours(after) {
					t.Error("there is a warning, but no detour")
				}
				if _, missing := chinese.Translate(warning.Text); missing {
					t.Errorf("%q has no translation", warning.Text)
				}
			}
			if got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

// linkOf returns a link to "old" after these fields were set, one list after the other.
func linkOf(t *testing.T, fields ...string) *link.Link {
	t.Helper()
	l := &link.Link{URL: "old"}
	for _, some := range fields {
		if err := json.Unmarshal([]byte("{"+some+"}"), l); err != nil {
			t.Fatal(err)
		}
	}
	return l
}
