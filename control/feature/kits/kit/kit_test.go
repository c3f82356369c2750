package kit_test

import (
	"strings"
	"testing"

	"suodi/control/feature/kits/kit"
)

func TestShipped(t *testing.T) {
	t.Parallel()
	shipped, err := kit.Shipped()
	for _, language := range []string{"en", "zh"} {
		all := shipped[language]
		if err != nil || len(all) != 5 {
			t.Errorf("%s: %d templates, %v", language, len(all), err)
		}
	}
}

// A short file can neither repeat lists in lists nor long answers without end.
func TestLargeWhenFilled(t *testing.T) {
	t.Parallel()
	for name, file := range map[string]string{
		"lists":   "questions: [{name: a, ask: A, type: number, default: '64'}]\nlinks: [{repeat: a, slug: a, x: [{repeat: a, x: [{repeat: a}]}]}]",
		"answers": "questions: [{name: a, ask: A, default: " + strings.Repeat("a", 2000) + "}]\nlinks: [{slug: a, title: '" + strings.Repeat("{{a}}", 2000) + "'}]",
		"links":   "links: [" + strings.Repeat("{slug: a},", 10_000) + "]",
	} {
		if _, err := kit.Read([]byte("template: 1\nname: a\ntitle: A\n" + file)); err == nil || !strings.Contains(err.Error(), "produces more than 960 KB; repeat less") {
			t.Errorf("%s: %.100v", name, err)
		}
	}
	// What is around a list that is repeated keeps its own answer.
	k, err := kit.Read([]byte("template: 1\nname: a\ntitle: A\nquestions: [{name: a, ask: A, type: list, default: 'x, y'}]\nlinks: [{repeat: a, slug: '{{one}}', b: [{repeat: a, c: '{{one}}'}], d: '{{one}}{{n}}'}]"))
	if err != nil {
		t.Fatal(err)
	}
	links, _, err := k.Fill(nil, kit.Place{Free: func(_, name string) (string, error) { return name, nil }})
	if err != nil || links[0]["d"] != "x1" || links[1]["d"] != "y2" {
		t.Errorf("%v, %v", links, err)
	}
}
