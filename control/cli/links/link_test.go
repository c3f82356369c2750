package links

import (
	"testing"

	"suodi/control/protocol/link"
)

// TestIdlePlaceholder checks that placeholders which are never replaced are detected.
func TestIdlePlaceholder(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		given string
		made  link.Link
		want  bool
	}{
		{"https://example.org/%s", link.Link{Slug: "jira", URL: "https://example.org/%25s"}, true},
		{"https://example.org/?q=%s", link.Link{Slug: "jira", URL: "https://example.org/?q=%s"}, true},
		{"https://example.org/%s", link.Link{Slug: "jira/*", URL: "https://example.org/%s"}, false},
		{"https://example.org/%s", link.Link{Slug: "jira", URL: "https://example.org/%s", Forward: link.Forward{Path: true}}, false},
		{"https://example.org/", link.Link{Slug: "jira", URL: "https://example.org/"}, false},
	} {
		if got := isIdle(map[string]any{"url": test.given}, test.made); got != test.want {
			t.Errorf("%s at %s: %t", test.given, test.made.Slug, got)
		}
	}
}
