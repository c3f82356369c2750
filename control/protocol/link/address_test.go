package link_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/link"
)

func TestOldAddresses(t *testing.T) {
	for _, test := range []struct{ name, in, want, escaped string }{
		{"slash at the end", "shop/tea/", "shop/tea/", "shop/tea/"},
		{"query", "p.php?id=5", "p.php?id=5", "p.php?id=5"},
		{"bare domain", "?p=12", "?p=12", "?p=12"},
		{"parameters are sorted", "p?b=2&a=1&&b=2&print=", "p?a=1&b=2&print", "p?a=1&b=2&print"},
		{"spaces in a value", "s?q=green+tea%20茶", "s?q=green%20tea%20茶", "s?q=green%20tea%20%E8%8C%B6"},
		{"address in a value", "go?u=http://a/*?b%3Dc", "go?u=http://a/%2A?b%3Dc", "go?u=http://a/%2A?b%3Dc"},
		{"percent sign", "100%", "100%25", "100%25"},
		{"GBK", "%d6%d0%ce%c4.html", "%D6%D0%CE%C4.html", "%D6%D0%CE%C4.html"},
		{"question mark in the path", "why%3f", "why%3F", "why%3F"},
		{"plus at the end", "c%2B%2B", "c+%2B", "c+%2B"},
		{"accent after an escape", "%5C\u0301", "%5C\u0301", "%5C%CC%81"},
		{"longest", strings.Repeat("a", 2000), strings.Repeat("a", 2000), strings.Repeat("a", 2000)},
	} {
		t.Run(test.name, func(t *testing.T) {
			got, err := link.ParseSlug(test.in)
			if err != nil || string(got) != test.want || got.Escaped() != test.escaped || !got.IsOldAddress() {
				t.Errorf("ParseSlug(%q) = %q, escaped %q, %v", test.in, got, got.Escaped(), err)
			}
		})
	}
	if got, err := link.ParseSlug("caf%C3%A9%20au%2Flait"); got != "café au/lait" || got.IsOldAddress() {
		t.Errorf("an encoded slug is read as %q, %v", got, err)
	}
	if got := link.Slug("Shop/%D6Ä?ID=Ab").Fold(); got != "shop/%D6ä?ID=Ab" {
		t.Errorf("folded to %q", got)
	}
}

// finderOf returns a function that finds one of some old addresses.
func finderOf(foldCase bool, slugs ...link.Slug) func(target string) link.Slug {
	var list []string
	for _, slug := range slugs {
		if form, isOldAddress := slug.Form(); isOldAddress && !slices.Contains(list, string(form)) {
			list = append(list, string(form))
		}
	}
	forms, finder := link.NewForms(list), &link.AddressFinder{}
	exists := func(slug []byte) bool { return slices.Contains(slugs, link.Slug(slug)) }
	return func(target string) link.Slug {
		if !forms.MayMatch([]byte(target)) {
			return ""
		}
		return link.Slug(finder.Find(forms, foldCase, []byte(target), exists))
	}
}

func TestFindOldAddress(t *testing.T) {
	find := finderOf(
		true,
		"p?id=5",
		"p?id=5&lang=de",
		"p?id=5&lang=de&print",
		"p?f=1&f=3",
		"?p=1",
		"dir/",
		"dir/?x",
		"%D6",
	)
	for target, want := range map[string]link.Slug{
		"/p?id=5":                    "p?id=5",
		"/P?utm_source=x&id=%35":     "p?id=5",
		"/p?lang=de&id=5":            "p?id=5&lang=de",
		"/p?lang=fr&id=5&print":      "p?id=5",
		"/p?print=&x=1&lang=de&id=5": "p?id=5&lang=de&print",
		"/p?f=3&f=2&f=1":             "p?f=1&f=3",
		"/?p=1":                      "?p=1",
		"/dir/?y":                    "dir/",
		"/dir/?x":                    "dir/?x",
		"/%d6":                       "%D6",
		"/p?id=55":                   "",
		"/p?ID=5":                    "",
		"/p%3Fid=5":                  "",
		"/p?id%3D5":                  "",
		"/p/?id=5":                   "",
		"/dir":                       "",
		"/":                          "",
	} {
		if got := find(target); got != want {
			t.Errorf("%s finds %q, want %q", target, got, want)
		}
	}
}

// The finder agrees with comparing every variant.
func TestMostParametersWin(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	parameters := func(most int) (pairs []string) {
		for range 1 + random.IntN(most) {
			pairs = append(pairs, fmt.Sprintf("%s=%d", []string{"a", "a1", "b", "c"}[random.IntN(4)], random.IntN(3)))
		}
		return pairs
	}
	for range 300 {
		var variants []link.Slug
		for range 30 {
			slug, err := link.ParseSlug("p?" + strings.Join(parameters(4), "&"))
			if err != nil {
				t.Fatal(err)
			}
			variants = append(variants, slug)
		}
		visit := parameters(8)
		matching := func(variant link.Slug) int {
			pairs := strings.Split(strings.TrimPrefix(string(variant), "p?"), "&")
			if slices.ContainsFunc(pairs, func(pair string) bool { return !slices.Contains(visit, pair) }) {
				return 0
			}
			return len(pairs)
		}
		best := slices.MaxFunc(variants, func(a, b link.Slug) int { return matching(a) - matching(b) })
		if got := finderOf(false, variants...)("/p?" + strings.Join(visit, "&")); matching(got) != matching(best) {
			t.Fatalf("%v finds %q, though there is %q", visit, got, best)
		}
	}
}

// Whatever is accepted as an old address is found at its own short URL.
func FuzzOldAddress(f *testing.F) {
	for _, seed := range []string{
		"a/", "?a", "a?b=c&b=d", "%", "%ff?%ff=%80", "a%20", "e%CC%81/", "a?b=+&%2B", "%3F\u0301",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, in string) {
		slug, err := link.ParseSlug(in)
		if err != nil || !slug.IsOldAddress() {
			return
		}
		if again, err := link.ParseSlug(slug.Escaped()); again != slug {
			t.Fatalf("%q is escaped as %q, which is read as %q, %v", slug, slug.Escaped(), again, err)
		}
		if found := finderOf(false, slug)("/" + slug.Escaped()); found != slug {
			t.Fatalf("%q is not found at %q", slug, slug.Escaped())
		}
	})
}

func TestPathDestinations(t *testing.T) {
	places := map[string]func(l *link.Link, to string){
		"url":          func(l *link.Link, to string) { l.URL = to },
		"fallback_url": func(l *link.Link, to string) { l.FallbackURL = to },
		"refused":      func(l *link.Link, to string) { l.Refused = to },
		"routes[0].to": func(l *link.Link, to string) {
			l.Routes = []link.Route{{When: link.When{Hours: "9-17"}, To: to}}
		},
		"split.targets[0].url": func(l *link.Link, to string) {
			l.Split = &link.Split{Targets: []link.Share{{URL: to, Weight: 1}, {URL: "/b", Weight: 1}}}
		},
		"week.entries[0].url": func(l *link.Link, to string) {
			l.Week = &link.Week{Entries: []link.Entry{{Title: "Tea", Days: []string{"mon"}, URL: to}}}
		},
	}
	for field, set := range places {
		l := link.Link{Domain: "shop.example", Slug: "old", URL: "/"}
		set(&l, "/新 page?a=1#top")
		if wrong := l.Normalize(policy); len(wrong) > 0 || !slices.Contains(l.URLs(), "/%E6%96%B0%20page?a=1#top") {
			t.Errorf("%s: %v, %v", field, l.URLs(), wrong)
		}
		if _, err := l.AppendRecord(nil, nil); err != nil {
			t.Errorf("%s: %v", field, err)
		}
		for _, bad := range []string{
			"//host", `/\host`, "/%2Fhost", "/%5chost", "/\t/host", "/.//host", "/a/%2E%2e//host",
		} {
			set(&l, bad)
			if wrong := l.Normalize(policy); len(wrong) != 1 || wrong[0].Field != field {
				t.Errorf("%s takes %q: %v", field, bad, wrong)
			}
		}
	}
}

func TestTwins(t *testing.T) {
	for slug, want := range map[link.Slug][]link.Slug{
		"tea":           nil,
		"春节":            nil,
		"✈":             {"✈\ufe0f"},
		"a✈\ufe0fb":     {"a✈b"},
		"1\ufe0f\u20e3": {"1\u20e3"},
		"1\u20e3":       {"1\ufe0f\u20e3"},
		"✈\ufe0f☀":      {"✈☀", "✈☀\ufe0f", "✈\ufe0f☀\ufe0f"},
	} {
		if got := slug.Twins(); !slices.Equal(got, want) {
			t.Errorf("twins of %+q are %+q, want %+q", slug, got, want)
		}
	}
}
