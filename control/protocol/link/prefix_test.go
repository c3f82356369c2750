package link_test

import (
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/link"
)

func TestIsPrefix(t *testing.T) {
	for slug, want := range map[link.Slug]bool{
		"*": true, "docs/*": true, "a/b/*": true, "docs": false, "docs*": false, "a*/b": false, "**": false, "a/**": false,
	} {
		if slug.IsPrefix() != want {
			t.Errorf("%q: %v", slug, !want)
		}
	}
}

func TestLinksBelow(t *testing.T) {
	long := strings.Repeat("x", link.MaxSlug)
	for _, test := range []struct {
		path string
		want []string
	}{
		{"a/b/c", []string{"a/b/c/* ", "a/b/* c", "(a/b) c", "a/* b/c", "(a) b/c", "* a/b/c"}},
		{"docs", []string{"docs/* ", "* docs"}},
		{"a//b", []string{"a//b/* ", "a//* b", "(a/) b", "a/* b", "(a) b", "* a//b"}},
		{"a/" + long, []string{"a/* " + long, "(a) " + long, "* a/" + long}},
		{long + "/a", []string{"(" + long + ") a", "* " + long + "/a"}},
	} {
		var got []string
		room := [link.MaxSlug]byte{}
		for below := link.LinksBelow(room[:0], []byte(test.path)); below.Next(); {
			text := string(below.Slug)
			if !below.Prefix {
				text = "(" + text + ")"
			}
			got = append(got, text+" "+string(below.Rest))
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%q\ngot  %q\nwant %q", test.path, got, test.want)
		}
	}
	path, room := []byte("a/b/c"), make([]byte, link.MaxSlug)
	if n := testing.AllocsPerRun(100, func() {
		for below := link.LinksBelow(room[:0], path); below.Next(); {
			_ = below.Rest
		}
	}); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
