package catalog_test

import (
	"strings"
	"testing"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
)

// Older nodes treat placeholders as text. Until all nodes support them, links that already contain
// the text can be changed, but no others can get placeholders.
func TestPlaceholdersBeforeAllNodesKnowThem(t *testing.T) {
	t.Parallel()
	const domain = "go.example.com"
	const search, other = "https://example.org/?q=%s", "https://example.org/"
	for _, test := range []struct {
		name    string
		version uint32
		was     string // "": a new link
		want    bool
		wrong   string
	}{
		{name: "new", version: 5, want: true},
		{name: "new, too early", version: 4, wrong: "cluster version 5"},
		{name: "existing text", version: 4, was: search},
		{name: "existing text, supported by all", version: 5, was: search, want: true},
		{name: "new in an existing link", version: 4, was: other, wrong: "cluster version 5"},
	} {
		checker := catalog.NewViewAt(test.version, domain).NewChecker(auth.Grant{})
		var old link.Link
		if test.was != "" {
			old = link.Link{Domain: domain, Slug: "s/*", URL: test.was}
		}
		l := link.Link{Domain: domain, Slug: "s/*", URL: search, Title: "changed"}
		err := checker.Normalize(&l, &old)
		if test.wrong != "" {
			if err == nil || !strings.Contains(err.Error(), test.wrong) {
				t.Errorf("%s: %v", test.name, err)
			}
			continue
		}
		if err != nil || l.Placeholders != test.want {
			t.Errorf("%s: placeholders %t, %v", test.name, l.Placeholders, err)
		}
	}
}
