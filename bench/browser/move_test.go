package browser_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"suodi/control/lib/await"
)

const movedShop = "shop.example"

// newShop is the origin after its relaunch.
func newShop(w http.ResponseWriter, r *http.Request) {
	redirects := map[string]string{"/ping": "/pong", "/pong": "/ping", "/far": "/near", "/near": "/about"}
	pages := []string{"/about", "/contact", "/shop/green-tea", "/shop/black-tea", "/shop/西湖龙井"}
	switch {
	case redirects[r.URL.Path] != "":
		http.Redirect(w, r, redirects[r.URL.Path], http.StatusMovedPermanently)
	case !slices.Contains(pages, r.URL.Path):
		http.NotFound(w, r)
	}
}

// visitShop requests a path of the shop at the edge, and returns the Location.
func (s *system) visitShop(path, agent, referrer string) string {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, s.Edge+path, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	r.Host = movedShop
	r.Header.Set("User-Agent", agent)
	r.Header.Set("Referer", referrer)
	response, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		s.t.Fatal(err)
	}
	_ = response.Body.Close()
	return response.Header.Get("Location")
}

// checkShop runs suodi site check, and returns how many addresses have each verdict, and the exit code.
func (s *system) checkShop(file string) (verdicts map[string]int, code int) {
	s.t.Helper()
	program := filepath.Join(root, "bin", "suodi")
	cmd := exec.CommandContext(s.t.Context(), program, "site", "check", movedShop, "--from", file, "--json")
	cmd.Env = append(os.Environ(), "SUODI_TOKEN="+token, "SUODI_ADDR="+s.API)
	said := &await.Output{}
	cmd.Stderr = said
	printed, _ := cmd.Output() // The exit code says more.
	var report struct{ Verdicts map[string]int }
	if err := json.Unmarshal(printed, &report); err != nil {
		s.t.Fatalf("%v: %s", err, said)
	}
	return report.Verdicts, cmd.ProcessState.ExitCode()
}

func writeLines(t *testing.T, name string, lines ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	return file
}

// moveSite checks a shop's old addresses, redirects what is missing, takes that back, and ends with none missing.
func moveSite(t *testing.T, s *system, p *page) {
	const person = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0"
	const crawler = "Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)"
	origin := httptest.NewServer(http.HandlerFunc(newShop))
	t.Cleanup(origin.Close)
	s.ask("PUT", "/v1/domains/"+movedShop+"?wait=edges", `{"origin":"`+origin.URL+`"}`)
	logged := func(path, status string) string {
		return `192.0.2.1 - - [01/Dec/2026:10:00:00 +0000] "GET ` + path + ` HTTP/1.1" ` + status + ` 5 "-" "-"`
	}
	log := writeLines(t, "access.log", logged("/ping", "200"), logged("/far", "200"), logged("/scanned", "404"))
	if verdicts, code := s.checkShop(log); code != 1 || verdicts["loop"] != 1 || verdicts["chain"] != 1 {
		t.Fatalf("the log: %v, exit code %d", verdicts, code)
	}
	old := writeLines(t, "old.txt", "/about", "/tea/green-tea.html", "/tea/black-tea.html", "/tea/西湖龙井.html", "/team")
	if verdicts, code := s.checkShop(old); code != 1 || verdicts["missing"] != 4 || verdicts["ok"] != 1 {
		t.Fatalf("before the move: %v, exit code %d", verdicts, code)
	}
	s.visitShop("/contact", person, "")
	for _, agent := range []string{person, person, crawler} {
		s.visitShop("/contcat?utm_source=mail", agent, "https://news.example/today")
	}
	await.Until(t, "the edge's paths", func() bool {
		listed := string(s.send("GET", "/v1/sites/"+movedShop+"/missing", ""))
		return strings.Contains(listed, `"visits":3`) && strings.Contains(listed, `"to":"/contact"`)
	})
	if clicks := s.ask("GET", "/v1/stats/totals?domain="+movedShop, "")["people"]; clicks != 0.0 {
		t.Errorf("checks and passed requests made %v clicks", clicks)
	}

	p.signIn(token)
	p.goTo("/numbers/missing")
	p.press("Missing pages on shop.example|shop.example 上找不到的页面")
	p.sees("People: 2 · Crawlers: 1|真人 2 次 · 爬虫 1 次")
	p.sees("news.example (3)")
	p.sees("it is only alike|只是看起来相近")
	p.press("Redirect|跳转过去")
	p.misses("/contcat")
	if to := s.visitShop("/contcat?a=1", person, ""); to != "/contact?a=1" {
		t.Errorf("the mistyped path leads to %q", to)
	}
	p.pick("input[type=file]", writeLines(t, "sitemap.xml", "<urlset>",
		"<url><loc>https://shop.example/shop/green-tea</loc></url>",
		"<url><loc>https://shop.example/shop/black-tea</loc></url>",
		"<url><loc>https://shop.example/shop/%E8%A5%BF%E6%B9%96%E9%BE%99%E4%BA%95</loc></url>", "</urlset>"))
	p.sees("the only page with this name|只有这个页面叫这个名字")
	p.holds("missing pages")
	const allSure = "Redirect all 3 sure ones|有把握的 3 个全部跳转"
	p.press(allSure)
	p.misses("/tea/green-tea.html")
	p.press("Undo|撤回")
	p.sees("3 redirects deleted|已删除 3 个跳转")
	if to := s.visitShop("/tea/green-tea.html", person, ""); to != "" {
		t.Errorf("after the undo it leads to %q", to)
	}
	acceptSelection(p)
	p.press("Choose a page|自己选页面")
	p.fill("Redirect to|跳转到", "/about")
	p.press("Redirect|跳转过去")
	p.sees("No page is missing|没有找不到的页面")
	if verdicts, code := s.checkShop(old); code != 0 || verdicts["ok"] != 5 {
		t.Errorf("after the move: %v, exit code %d", verdicts, code)
	}
}

// acceptSelection saves and redirects the three suggestions with the same name.
func acceptSelection(p *page) {
	const sameName = "Same name 3|名字相同 3"
	p.press(sameName)
	p.misses("/team")
	p.value(`!!fetch(suodi.press('Save as table|保存为表格').href).then((r) => r.text())
		.then((text) => (window.table = text))`)
	p.await("the table", `window.table?.includes(',tea/green-tea.html,/shop/green-tea,')`)
	p.press("Select /tea/green-tea.html|选择 /tea/green-tea.html")
	p.press("Select all 3|全选 3 个")
	p.holds("selected pages")
	p.press("Redirect 3 pages|跳转这 3 个")
	p.press("Same name 0|名字相同 0")
}
