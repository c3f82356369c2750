package browser_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"suodi/control/lib/await"
)

// TestBrowserManyLinks measures how fast the console is with SUODI_LINKS links, in milliseconds; by
// default with a thousand.
func TestBrowserManyLinks(t *testing.T) {
	wanted, rounds := os.Getenv("SUODI_LINKS"), 1
	links, err := strconv.Atoi(cmp.Or(wanted, "1000"))
	if err != nil {
		t.Fatal(err)
	}
	if wanted != "" {
		rounds = 15
	}
	s := start(t)
	s.importMany(links)
	await.Until(t, "all links in the index", func() bool {
		total, _ := s.ask("GET", "/v1/links?limit=1", "")["total"].(float64)
		return int(total) >= links
	})
	s.leads(s.Edge+"/m7", people, "https://shop7.example.com/coffee/item-0000007")
	await.Until(t, "the click in the order of clicks", func() bool {
		most, _ := s.ask("GET", "/v1/links?sort=clicks&limit=1", "")["links"].([]any)
		return most[0].(map[string]any)["slug"] == "m7"
	})
	p := open(browse(t), t, s.API, desk)
	p.signIn(token)
	rows := `document.querySelectorAll('[role=rowgroup] [role=row]')`
	rare := fmt.Sprintf("item-%07d", links*3/4)
	opened := `document.querySelector('figure .now')`
	opens := rows + `[3].querySelector('a').click()`
	for _, step := range []struct{ what, first, until, act, done string }{
		{"first row of a page that is loaded", "", "", `0`, rows + `.length > 5`},
		{"a rare word found", "", "", `type('` + rare + `')`, rows + `.length === 1 && suodi.text().includes('` + rare + `')`},
		{"a frequent word found", "", "", `type('coffee')`, `[...` + rows + `].slice(0, 9).every((r) => r.innerText.includes('coffee'))`},
		{"in the order of clicks", "", "", `document.querySelector('[role=columnheader].clicks button').click()`, rows + `[0].innerText.includes('m7')`},
		{
			"links with a tag", `suodi.press('Tag').click()`, `document.querySelector('.filters label input')`,
			`document.querySelector('.filters label input').click()`, `new Set([...` + rows + `].slice(0, 9).map((r) => r.querySelector('.tags').innerText)).size === 1`,
		},
		{"the next links", "", "", `scrollTo(0, 1e6)`, `document.querySelector('[role=table]').offsetHeight > 5000`},
		{"a link opened", "", "", opens, opened},
		{"back from a link", opens, opened, `history.back()`, rows + `.length > 5`},
	} {
		var took []int
		for range rounds {
			p.goTo("/links")
			if step.act != "0" {
				p.await("rows and tags", rows+`.length > 5 && suodi.press('Tag')`)
			}
			if step.first != "" {
				p.time(step.first, step.until)
			}
			took = append(took, p.time(step.act, step.done))
		}
		slices.Sort(took)
		t.Logf("%s: %d ms, %d to %d", step.what, took[len(took)/2], took[0], took[len(took)-1])
	}
}

// time runs a script in the page and returns the milliseconds until a condition holds in a frame. Without
// a script, it measures from the start of loading the page.
func (p *page) time(act, done string) int {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	took, err := chromedp.Run(ctx, chromedp.Evaluate[float64](`(async () => {
		if (!window.suodi) `+finders+`;
		const type = (text) => {
			const field = document.querySelector('input[data-key=f]');
			field.value = text;
			field.dispatchEvent(new Event('input', { bubbles: true }));
		};
		const began = (`+act+`) === 0 ? 0 : performance.now();
		while (!(`+done+`)) await new Promise(requestAnimationFrame);
		return performance.now() - began;
	})()`, chromedp.EvalAwaitPromise))
	if err != nil {
		p.fail("%s: %v", done, err)
	}
	return int(took)
}

// importMany imports links with the command line.
func (s *system) importMany(links int) {
	s.t.Helper()
	words := []string{"tea", "coffee", "spring", "新茶", "poster", "menu"}
	rows := []byte("slug,url,title,tags\n")
	for i := range links {
		word := words[i%len(words)]
		rows = fmt.Appendf(rows, "m%d,https://shop%d.example.com/%s/item-%07d,%s %d,tag%d\n", i, i%500, word, i, word, i, i%50)
	}
	file := filepath.Join(s.t.TempDir(), "links.csv")
	if err := os.WriteFile(file, rows, 0o600); err != nil {
		s.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(s.t.Context(), 5*time.Minute)
	defer cancel()
	load := exec.CommandContext(ctx, filepath.Join(root, "bin", "suodi"), "import", file)
	load.Env = append(os.Environ(), "SUODI_ADDR="+s.API, "SUODI_TOKEN="+token)
	if said, err := load.CombinedOutput(); err != nil {
		s.t.Fatalf("%v\n%s", err, said)
	}
}
