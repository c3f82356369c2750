package browser_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"suodi/control/lib/await"
)

// slips does what users do by mistake, or because a response was lost: nothing may be overwritten, done twice
// or reported as done when it is not.
func slips(t *testing.T, s *system, p *page) {
	line := newLine(t, s.API)
	p.home = line.address
	outdated(t, s, p)
	misprint(t, s, p)
	deletedMeanwhile(s, p)
	enterOnTag(s, p)
	leftEarly(p, line)
	wrongLogo(t, p)
	takenNames(t, s, p)
	limitedToken(t, s, p)
	lostAnswer(t, s, p, line)
	doubleClick(t, s, p)
	repeatedPage(s, p, line)
	otherChoice(t, s, p, line)
	promotedByMistake(t, s, p, line)
	staleWeek(s, p)
	pausedCode(t, s, p)
}

// newest returns the link that was created last.
func (s *system) newest() map[string]any {
	s.t.Helper()
	links, _ := s.ask("GET", "/v1/links?limit=1", "")["links"].([]any)
	link, _ := links[0].(map[string]any)
	return link
}

// outdated creates links from a form whose stored values have expired or repeat themselves, and checks that an
// invalid field in a closed fold is shown.
func outdated(t *testing.T, s *system, p *page) {
	p.goTo("/icon.svg")
	p.value(`localStorage.setItem('next link', '{"open":["tags","not_after"],"tags":["a","b","a"],"not_after":"2020-01-01T10:00"}')`)
	p.signIn(token)
	p.fill("URL", "shop.example.com/stored")
	p.press("Create")
	p.await("a link", `document.querySelector('aside.made')`)
	if link := s.newest(); link["url"] != "https://shop.example.com/stored" || link["not_after"] != nil || fmt.Sprint(link["tags"]) != "[a b]" {
		t.Errorf("it became %v", link)
	}
	more := `[...document.querySelectorAll('.fold > button')].find((button) => button.innerText.startsWith('More'))`
	p.click("More", more)
	p.focus("Tags", `suodi.field('Tags')`)
	p.value(`document.execCommand('insertText', false, 'c,d,c')`)
	p.press("Ends on")
	p.await("both tags", `suodi.press('Remove c') && suodi.press('Remove d')`)
	p.await("a date", `(() => {
		const field = suodi.field('Ends on');
		field.value = '2020-01-01T10:00';
		return field.dispatchEvent(new Event('input', { bubbles: true }));
	})()`)
	p.click("More", more)
	p.fill("URL", "shop.example.com/past")
	p.press("Create")
	p.await("the invalid date", `suodi.field('Ends on')`)
	p.focus("URL", `suodi.field('URL')`)
	p.paste("https://shop.example.com/past\nhttps://shop.example.com/past-2")
	p.press("Create 2 links")
	p.await("the invalid date of several links", `suodi.field('Ends on')`)
	p.press("Ends on")
	p.press("Create 2 links")
	p.sees("2 links created")
}

// misprint makes a link open at a misprinted ending, too, which is all that its visitors have seen.
func misprint(t *testing.T, s *system, p *page) {
	s.ask("POST", "/v1/links?wait=edges", `{"slug":"autumn","url":"https://example.org/autumn"}`)
	s.visit(s.Edge+"/autunm", people)
	await.Until(t, "the visit", func() bool {
		return strings.Contains(string(s.send("GET", "/v1/stats/top?missing=true&by=slug&days=28", "")), "autunm")
	})
	p.goTo("/results")
	p.press("Make it open /autumn")
	p.sees("/autunm now works")
	s.leads(s.Edge+"/autunm", people, "https://example.org/autumn")
}

// deletedMeanwhile opens a link that was deleted after it was listed.
func deletedMeanwhile(s *system, p *page) {
	s.ask("POST", "/v1/links", `{"slug":"leaves","url":"https://example.org/"}`)
	p.goTo("/links")
	p.sees("leaves")
	s.send("DELETE", "/v1/links/127.0.0.1/leaves", "")
	p.click("the link", `document.querySelector('a[href$="/leaves"]')`)
	p.sees("Link not found")
}

// leftEarly leaves a link's page before it has loaded. What the page then does must not fail, which every page checks.
func leftEarly(p *page, line *line) {
	const path = "/v1/links/127.0.0.1/joins"
	p.goTo("/links")
	release := line.hold("GET " + path)
	p.click("the link", `document.querySelector('a[href$="/joins"]')`)
	p.sees("Leads to")
	p.value(`history.back()`)
	p.sees("Bulk changes")
	release()
	p.await("the late response", `performance.getEntriesByType('resource').some((e) => e.name.endsWith('`+path+`'))`)
}

// enterOnTag adds a link to a campaign with the Enter key, which must not remove the campaign's tag.
func enterOnTag(s *system, p *page) {
	s.ask("POST", "/v1/links", `{"slug":"joins","url":"https://example.org/"}`)
	p.goTo("/links?add=spring")
	p.sees("joins")
	p.press("Select") // as phones do it
	p.press("Select joins")
	p.click("Tag", `document.querySelector('.tray .verbs button')`)
	p.await("the field", `document.activeElement.matches('dialog input')`)
	p.run(chromedp.KeyEvent(kb.Enter))
	p.sees("1 link will change")
	p.press("Remove spring")
	p.press("Show the changes")
	p.sees("Enter a tag")
}

// wrongLogo chooses a file that is not a picture for the middle of a QR code.
func wrongLogo(t *testing.T, p *page) {
	file := filepath.Join(t.TempDir(), "logo.svg")
	if err := os.WriteFile(file, []byte("<svg"), 0o600); err != nil {
		t.Fatal(err)
	}
	p.goTo("/links/127.0.0.1/autumn")
	p.openMenu()
	p.press("QR code")
	p.await("a field for a file", `document.querySelector('dialog[open] input[type=file]')`)
	p.pick("dialog[open] input[type=file]", file)
	p.sees("is not a picture")
}

// takenNames adds a block list under the name of another.
func takenNames(t *testing.T, s *system, p *page) {
	s.send("PUT", "/v1/blocklists/casinos", "casino.example\n")
	p.goTo("/settings/blocklists")
	p.press("Add a block list")
	p.fill("Name", "casinos")
	p.fill("Hosts and URLs", "other.example")
	p.press("Save")
	p.sees("casinos already exists")
	if list := s.ask("GET", "/v1/blocked?url=https://casino.example/", ""); list["list"] != "casinos" {
		t.Errorf("the list was replaced: %v", list)
	}
}

// limitedToken limits a token to a domain, and then chooses a permission that has no such limit.
func limitedToken(t *testing.T, s *system, p *page) {
	s.ask("PUT", "/v1/domains/go.example.com", `{}`)
	p.goTo("/settings/tokens")
	p.press("Create a token")
	p.fill("What is it for?", "shop")
	p.press("go.example.com")
	p.press("See the fleet")
	p.press("Create a token")
	p.sees("cannot be combined with the scopes")
	if tokens := string(s.send("GET", "/v1/tokens", "")); strings.Contains(tokens, `"shop"`) {
		t.Errorf("it was created: %s", tokens)
	}
}

// lostAnswer pauses a link without learning that it is paused, resumes it, and pauses it again.
func lostAnswer(t *testing.T, s *system, p *page, line *line) {
	s.ask("POST", "/v1/links", `{"slug":"lost","url":"https://example.org/"}`)
	at := "/links/127.0.0.1/lost"
	do := func(what string) {
		p.await("the link's page", `document.querySelector('[data-bar]')`)
		p.openMenu()
		p.press(what)
	}
	p.goTo(at)
	mend := line.lose("PATCH /v1" + at)
	do("Pause")
	p.sees("The server is not responding")
	mend()
	p.press("Links")
	p.click("the link", `document.querySelector('a[href="`+at+`"]')`)
	do("Resume")
	p.sees("Link resumed")
	do("Pause")
	p.sees("Link paused")
	if state := s.ask("GET", "/v1"+at, "")["state"]; state != "paused" {
		t.Errorf("it is %v", state)
	}
}

// doubleClick undoes a change with a double-click, on a server that answers between its two halves.
func doubleClick(t *testing.T, s *system, p *page) {
	at := "/links/127.0.0.1/twice"
	s.ask("POST", "/v1/links", `{"slug":"twice","url":"https://example.org/","title":"First"}`)
	s.ask("PATCH", "/v1"+at, `{"title":"Second"}`)
	p.goTo(at)
	undo := `[...document.querySelectorAll('section li button')].find((b) => b.innerText.trim() === 'Undo')`
	began := time.Now()
	for n := range 2 {
		// However long the server takes, the halves are 200 ms apart.
		when := input.TimeSinceEpoch(float64(began.UnixMilli()+int64(200*n)) / 1000)
		count := func(e *input.DispatchMouseEventParams) { e.ClickCount, e.Timestamp = int64(n+1), when }
		p.await("Undo", undo)
		where, err := ask[[]float64](p, `suodi.aim(`+undo+`)`)
		if err != nil || len(where) != 2 {
			p.fail("no button (%v)", err)
		}
		p.run(
			chromedp.MouseEvent(chromedp.MousePressed, where[0], where[1], chromedp.ButtonLeft, count),
			chromedp.MouseEvent(chromedp.MouseReleased, where[0], where[1], chromedp.ButtonLeft, count),
		)
		if n == 0 {
			p.sees("Second → First")
		}
	}
	p.goTo("/links")
	p.sees("First")
	if title := s.ask("GET", "/v1"+at, "")["title"]; title != "First" {
		t.Errorf("after the double-click its title is %v", title)
	}
}

// repeatedPage lists links while the list changes, so that two pages have the same links.
func repeatedPage(s *system, p *page, line *line) {
	var rows []string
	for i := range 12 {
		rows = append(rows, fmt.Sprintf(`{"slug":"page-%d","url":"https://example.org/%d"}`, i, i))
	}
	s.ask("POST", "/v1/links/batch", `{"links":[`+strings.Join(rows, ",")+`]}`)
	var pages atomic.Int32
	mend := line.meddle(func(_ http.ResponseWriter, r *http.Request) bool {
		if query := r.URL.Query(); r.URL.Path == "/v1/links" && query.Get("limit") != "1" {
			query.Set("limit", "5")
			if query.Has("cursor") && pages.Add(1) == 1 {
				query.Del("cursor")
			}
			r.URL.RawQuery = query.Encode()
		}
		return false
	})
	defer mend()
	p.goTo("/links?q=page-")
	p.await("all links, once each", `(() => {
		const rows = [...document.querySelectorAll('[role=rowgroup] [role=row] a')].map((a) => a.pathname);
		return new Set(rows).size === 12 && rows.length === 12;
	})()`)
}

// otherChoice interrupts an import and continues it with another choice for links that exist.
func otherChoice(t *testing.T, s *system, p *page, line *line) {
	table := []byte("slug,url\n")
	for i := range 4000 {
		table = fmt.Appendf(table, "stop-%d,https://example.org/a/long/path/to/the/page/%d\n", i, i)
	}
	file := filepath.Join(t.TempDir(), "links.csv")
	if err := os.WriteFile(file, table, 0o600); err != nil {
		t.Fatal(err)
	}
	stopped := func() int {
		imports, _ := s.ask("GET", "/v1/imports?status=stopped", "")["imports"].([]any)
		return len(imports)
	}
	var cuts atomic.Int32
	mend := line.meddle(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPost || r.URL.Path != "/v1/imports" || r.URL.Query().Get("dry_run") == "true" || cuts.Add(1) > 2 {
			return false
		}
		r.Body = io.NopCloser(io.LimitReader(r.Body, int64(len(table)/2)))
		line.forward(r)
		await.Until(t, "a stopped import", func() bool { return stopped() == int(cuts.Load()) })
		w.WriteHeader(http.StatusBadGateway)
		return true
	})
	defer mend()
	goOn := "When you continue, nothing is imported twice"
	p.goTo("/links/import")
	p.pick("input[data-import]", file)
	p.press("Import 4,000 links")
	p.sees(goOn)
	p.press("Keep it")
	p.misses(goOn)
	p.click("the import", `document.querySelector('[data-foot] button:not(:disabled)')`)
	p.sees(goOn)
	p.goTo("/links/import")
	p.pick("input[data-import]", file)
	p.sees(goOn)
	p.press("Replace it")
	p.press("Continue")
	p.sees("If you import the file again, identical links are not changed")
}

// promotedByMistake ends a trial that has ended already, withdraws all versions of a filter, uses the newest one
// again, and discards a draft of rules that were new a moment before.
func promotedByMistake(t *testing.T, s *system, p *page, line *line) {
	rules := func(hour int) string {
		return fmt.Sprintf("name: night\n\nrules:\n  - name: late\n    when: visit.hour >= %d\n    then: guide\n", hour)
	}
	current := func(want float64) {
		t.Helper()
		if is := s.ask("GET", "/v1/filters/night", "")["current"]; is != want {
			t.Fatalf("version %v is in force, not %v", is, want)
		}
	}
	p.goTo("/rules?filter=night")
	p.rewrite(rules(20))
	p.press("Use for everyone")
	p.sees("Version 1 is active on")
	p.rewrite(rules(10))
	p.press("Discard the draft")
	p.misses("Discard the draft") // the text is that of version 1 again

	s.pushRules("night?promote=all", rules(21))
	s.pushRules("night?promote=canary", rules(22))
	p.goTo("/rules?filter=night")
	p.sees("Trial of version 3")
	tell := line.hold("GET /v1/filters/night")
	s.ask("POST", "/v1/filters/night/rollback", "")
	p.press("Undo")
	tell()
	p.sees("night has changed in the meantime")
	current(2)
	for _, step := range []struct {
		press, sees string
		current     float64
	}{
		{"Return to version 1", "Version 1 is active again", 1},
		{"Stop using version 1", "No version is active now", 0},
		{"Use for everyone", "Version 3 is now used for everyone", 3},
	} {
		p.goTo("/rules?filter=night") // without the last notification, which covers the button
		p.press(step.press)
		p.sees(step.sees)
		current(step.current)
	}
	s.pushRules("night", rules(23))
	p.comeBack()
	p.await("the new version", `document.querySelector('[data-editor]').shadowRoot.querySelector('.cm-content').innerText.includes('visit.hour >= 23')`)
	p.misses("Someone else changed these rules")
}

// comeBack tells the page that it is visible again.
func (p *page) comeBack() {
	p.t.Helper()
	p.value(`document.dispatchEvent(new Event('visibilitychange'))`)
}

// staleWeek returns to a page whose week has changed.
func staleWeek(s *system, p *page) {
	entry := func(title string) string {
		return `{"url":"https://example.org/","week":{"entries":[{"date":"2020-01-01","title":"` + title + `","url":"https://example.org/"}]}}`
	}
	s.ask("POST", "/v1/links", `{"slug":"days",`+entry("Yesterday")[1:])
	p.goTo("/groups/week")
	p.sees("Yesterday")
	s.ask("PATCH", "/v1/links/127.0.0.1/days", entry("Tomorrow"))
	p.comeBack()
	p.sees("Tomorrow")
}

// pausedCode opens a live code that was paused on its link's page.
func pausedCode(t *testing.T, s *system, p *page) {
	s.ask("POST", "/v1/live-codes", `{"slug":"rests","title":"Rests","slots":[{"name":"Quiet group"}],"fallback":{"url":"https://example.org/"}}`)
	s.ask("PATCH", "/v1/links/127.0.0.1/rests", `{"state":"paused"}`)
	p.goTo("/groups")
	p.sees("Quiet group paused")
	p.pressIn("Rests", "Open it again")
	p.sees("Rests is open again")
	if state := s.ask("GET", "/v1/links/127.0.0.1/rests", "")["state"]; state != "active" {
		t.Errorf("it is %v", state)
	}
}
