package patterns_test

import (
	"math/rand/v2"
	"regexp"
	"testing"

	"suodi/control/feature/transfer/patterns"
)

func mayOverlap(t *testing.T, one, other string) bool {
	t.Helper()
	var reaches []patterns.Reach
	for _, expression := range []string{one, other} {
		rule, err := patterns.ApacheRedirect([]string{"RedirectMatch", expression, "/new"})
		if err != nil {
			t.Fatal(err)
		}
		reaches = append(reaches, rule.Reach())
	}
	return new(patterns.Budget).MayOverlap(reaches[0], reaches[1])
}

func TestPatternsWithoutACommonPathDoNotOverlap(t *testing.T) {
	t.Parallel()
	for _, pair := range [][2]string{
		{`^/blog/\d+$`, `\.php$`}, {`\.png$`, `\.php$`}, {`^/a/`, `^/b/`}, {`^/a$`, `^/a/`}, {`^/[a-c]+$`, `(?i)X`},
	} {
		if mayOverlap(t, pair[0], pair[1]) {
			t.Errorf("%s and %s overlap", pair[0], pair[1])
		}
	}
}

// An overlap that is missed would let a redirect take a page of its exception.
func TestPatternsWithACommonPathOverlap(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	of := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	expression := func() string {
		text := of("", "", "(?i)") + of("^/", "^/", "", "/")
		for range 1 + random.IntN(3) {
			text += of("a", "b", "/", "B", "[ab]", "[^/]", "(a|b/)", `(\b)`, "(.)") + of("", "", "*", "+", "?")
		}
		return text + of("", "$", "/?$", "|^/b$")
	}
	paths := []string{"/"}
	for i := 0; len(paths[i]) < 5; i++ {
		paths = append(paths, paths[i]+"a", paths[i]+"b", paths[i]+"B", paths[i]+"/")
	}
	for range 1000 {
		one, other := regexp.MustCompile(expression()), regexp.MustCompile(expression())
		if mayOverlap(t, one.String(), other.String()) {
			continue
		}
		for _, path := range paths {
			if one.MatchString(path) && other.MatchString(path) {
				t.Fatalf("%s and %s do not overlap, but both match %s", one, other, path)
			}
		}
	}
}
