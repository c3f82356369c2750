package browser_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

const (
	oldAddress = "https://shop.example.com/old"
	newAddress = "https://shop.example.com/new"
	iPhone     = "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) " +
		"Version/17.5 Mobile/15E148 Safari/604.1"
)

// Whom a change is said to reach.
const (
	everybody = "everybody"
	some      = "some"
	nobody    = "nobody"
)

// linkKinds are the kinds of links, with whom a new url reaches.
var linkKinds = []struct{ name, fields, reach string }{
	{"plain", `"title":"Plain"`, everybody},
	{"split", `"split":{"targets":[{"url":"` + oldAddress + `","weight":1},
		{"url":"https://b.example/","weight":1}]}`, nobody},
	{"routes", `"routes":[{"when":{"os":["ios"]},"to":"https://b.example/"}]`, some},
	{"week", `"week":{"entries":[{"days":["mon","tue","wed","thu","fri","sat","sun"],
		"title":"Tea","url":"https://b.example/"}]}`, some},
	{"app", `"deep_links":{"ios":"https://app.example.com/old"}`, some},
	{"page", `"page":{"buttons":[{"title":"Menu","url":"` + oldAddress + `"}]}`, nobody},
	{"live", `"live":{"slots":[{"name":"Regulars"}]}`, nobody},
}

// everyKind makes every kind of link, changes its destination by each way there is, and compares what it was told
// with where visitors go.
func everyKind(t *testing.T, s *system, p *page) {
	p.signIn(token)
	for _, way := range []struct {
		name string
		// change leads a link to newAddress, and returns what it was told.
		change func(s *system, p *page, slug string) string
	}{
		{"form", changeInForm},
		{"bulk", changeInBulk},
		{"api", changeByAPI},
		{"command", changeByCommand},
		{"table", changeByTable},
		{"export", changeByExport},
	} {
		for _, kind := range linkKinds {
			slug := way.name + "-" + kind.name
			s.ask("POST", "/v1/links", `{"slug":"`+slug+`","url":"`+oldAddress+`",`+kind.fields+`}`)
			if kind.name == "live" {
				code := `{"codes":[{"url":"https://work.weixin.qq.com/gm/` + slug + `"}]}`
				s.ask("PUT", "/v1/live-codes/127.0.0.1/"+slug+"/slots/1/code", code)
			}
			want := kind.reach
			if slug == "form-split" {
				want = everybody // The form offers only the destinations that visitors get.
			}
			told := reachIn(way.change(s, p, slug))
			reached := s.reached(slug)
			isTrue := told == reached || kind.name == "week" && reached == nobody // Its entry is on at all times.
			if told != want || !isTrue {
				t.Errorf("%s: said to reach %s, reaches %s, want %s", slug, told, reached, want)
			}
		}
	}
	p.goTo("/links?q=api-")
	for _, mark := range []string{"A/B", "Routes", "Schedule", "App", "Page", "Groups"} {
		p.await("the mark "+mark, `[...document.querySelectorAll('.mark')].some((e) => e.innerText === '`+mark+`')`)
	}
	p.holds("links-kinds-" + p.name)
}

// reachIn returns whom a text says that a change reaches.
func reachIn(text string) string {
	switch {
	case strings.Contains(text, "reaches nobody"):
		return nobody
	case strings.Contains(text, "reaches only some"), strings.Contains(text, "only at some times"):
		return some
	}
	return everybody
}

// reached visits a link as many people, once edges have all changes, and returns who got newAddress.
func (s *system) reached(slug string) string {
	s.ask("POST", "/v1/links?wait=edges", `{"url":"https://example.org/"}`)
	const visits = 40
	arrived := 0
	for i := range visits {
		agent := fmt.Sprintf("%s Build/%d", []string{people, iPhone}[i%2], i)
		if s.visit(s.Edge+"/"+slug, agent) == newAddress {
			arrived++
		}
	}
	switch arrived {
	case 0:
		return nobody
	case visits:
		return everybody
	}
	return some
}

func changeInForm(_ *system, p *page, slug string) string {
	p.goTo("/links/127.0.0.1/" + slug)
	p.sees("Where visitors go")
	if slug == "form-split" {
		p.misses("Leads to")
		p.fill("Destination B", newAddress)
	}
	p.fill("Leads to|Destination A|While no", newAddress)
	p.sees("Changed: ")
	p.holds("where-" + slug + "-" + p.name)
	told := p.value(`document.querySelector('[aria-label="Where visitors go"]').innerText`)
	p.run(chromedp.KeyEvent(kb.Enter))
	p.misses("Changed: ")
	return told
}

func changeInBulk(_ *system, p *page, slug string) string {
	p.goTo("/links?q=" + slug)
	p.press("Select " + slug)
	p.press("Change destination")
	p.fill("New URL for all", newAddress+kb.Enter)
	p.sees("1 link will change")
	told := p.value(`document.querySelector('dialog[open]').innerText`)
	p.picture("where-" + slug + "-" + p.name)
	p.press("Change 1 link")
	p.sees("1 link changed")
	return told
}

func changeByAPI(s *system, _ *page, slug string) string {
	changed := s.ask("PATCH", "/v1/links/127.0.0.1/"+slug, `{"url":"`+newAddress+`"}`)
	return strings.ReplaceAll(strings.ReplaceAll(fmt.Sprint(changed["warnings"]), "_some", " only some"), "_", " ")
}

func changeByCommand(s *system, _ *page, slug string) string {
	program := filepath.Join(root, "bin", "suodi")
	cmd := exec.CommandContext(s.t.Context(), program, "link", "update", slug, "--url", newAddress)
	cmd.Env = append(os.Environ(), "SUODI_TOKEN="+token, "SUODI_ADDR="+s.API)
	said, err := cmd.CombinedOutput()
	if err != nil {
		s.t.Fatalf("suodi link update: %v\n%s", err, said)
	}
	return string(said)
}

func changeByTable(s *system, _ *page, slug string) string {
	return s.importUpdate("slug,url\n" + slug + "," + strings.TrimPrefix(newAddress, "https://") + "\n")
}

// changeByExport edits an export, which has all fields.
func changeByExport(s *system, _ *page, slug string) string {
	exported := s.ask("GET", "/v1/exports?q="+slug, "")
	exported["url"] = newAddress
	line, err := json.Marshal(exported)
	if err != nil {
		s.t.Fatal(err)
	}
	return s.importUpdate(string(line) + "\n")
}

// importUpdate imports a file that replaces links, and returns the notes that both its dry run and it have.
func (s *system) importUpdate(file string) string {
	const path = "/v1/imports?on_conflict=update"
	before := fmt.Sprint(s.ask("POST", path+"&dry_run=true", file)["problems"])
	if after := fmt.Sprint(s.ask("POST", path, file)["problems"]); after != before {
		s.t.Errorf("the dry run says %s, the import %s", before, after)
	}
	return before
}
