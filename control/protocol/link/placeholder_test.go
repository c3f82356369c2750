package link_test

import (
	"strings"
	"testing"

	"suodi/control/protocol/link"
)

func TestPlaceholders(t *testing.T) {
	for _, test := range []struct {
		slug, url, filler string
		path              bool
		want, wrong       string // URL, or a part of the problem
		placeholders      bool
	}{
		{slug: "jira/*", url: "https://jira.example/browse/%s", want: "https://jira.example/browse/%s", placeholders: true},
		{slug: "jira/%s", url: "https://jira.example/?q=%s#%s", filler: "@me", want: "https://jira.example/?q=%s#%s", placeholders: true},
		{slug: "jira", path: true, url: "https://jira.example/%s/100%", want: "https://jira.example/%s/100%25", placeholders: true},
		{slug: "jira/*", url: "https://jira.example/%25s", want: "https://jira.example/%25s"},
		{slug: "jira", url: "https://jira.example/%s", want: "https://jira.example/%25s"},
		{slug: "jira/*", url: "https://%s/", wrong: "visitors could choose"},
		{slug: "jira/*", url: "https://%s.jira.example/", wrong: "visitors could choose"},
		{slug: "jira/*", url: "https://jira.example:%s/", wrong: "visitors could choose"},
		{slug: "jira/*", url: "https://jira.example/", filler: "x", wrong: "no %s"},
		{slug: "jira/*", url: "https://jira.example/%s", filler: "a/../b", wrong: "has a segment . or .."},
	} {
		l := link.Link{Domain: "go.example.com", Slug: link.Slug(test.slug), URL: test.url}
		l.Forward.Path, l.Forward.Default = test.path, test.filler
		problems := l.Normalize(policy)
		if test.wrong != "" {
			if problems == nil || !strings.Contains(problems.Err().Error(), test.wrong) {
				t.Errorf("%s: %v", test.url, problems)
			}
			continue
		}
		if problems != nil || l.URL != test.want || l.Placeholders != test.placeholders {
			t.Errorf("%s with %s became %s, %t: %v", test.slug, test.url, l.URL, l.Placeholders, problems)
		}
		if again := l; again.Normalize(policy) != nil || again.URL != l.URL || again.Placeholders != l.Placeholders {
			t.Errorf("%s normalized twice is %s", test.url, again.URL)
		}
	}
}

// A record contains the placeholders that Normalize found.
func TestPlaceholdersInRecords(t *testing.T) {
	l := link.Link{Domain: "go.example.com", Slug: "jira/*", URL: "https://jira.example/%s", Forward: link.Forward{Default: "春 ?#%"}}
	if problems := l.Normalize(policy); problems != nil {
		t.Fatal(problems)
	}
	b, err := l.AppendAliasRecord(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	filler, placeholders := link.Record(b).Default()
	if string(filler) != "%E6%98%A5%20%3F%23%25" || !placeholders || string(link.Record(b).MainSlug()) != "jira/*" {
		t.Errorf("%q, %t, %q", filler, placeholders, link.Record(b).MainSlug())
	}
}
