package browser_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// guardLists tries a draft on a log, and adds every address to a list of refused ones, which takes the list's name.
func guardLists(t *testing.T, s *system, p *page) {
	name := "nets_" + strings.ReplaceAll(p.name, "-", "_")
	slug := "listed-" + p.name
	rules := "name: " + name + "\nrules:\n  - name: listed\n    when: visit.slug == \"" + slug + "\" && visit.ip in lists." + name +
		"\n    then: deny\n"
	s.pushRules(name+"?promote=all", rules)
	short := s.ask("POST", "/v1/links", `{"url":"https://shop.example.com/","slug":"`+slug+`"}`)["short_url"].(string)
	const browser = "Mozilla/5.0 (X11; Linux x86_64) Chrome/137.0.0.0"
	s.leads(short, browser, "https://shop.example.com/")
	for range 300 {
		s.visit(short, browser)
	}
	p.signIn(token)
	p.goTo("/rules?filter=" + name)
	p.sees("This list does not exist yet|这个名单还不存在")
	p.fill("New entries, one per line|添加，每行一个", "0.0.0.0/0")
	p.press("Add 1 entry|添加 1 条")
	p.sees("This change would refuse|这次改动会拒绝")
	p.holds("rules-list-guard-" + p.name)
	p.fill("To change it anyway, type "+name+"|确定要改，请输入 "+name, name)
	p.press("Change it anyway|仍然修改")
	p.sees(name + " has 1 entry|" + name + " 现有 1 条")

	log := filepath.Join(t.TempDir(), "access.log")
	line := `192.0.2.1 - - [01/Oct/2026:10:00:00 +0000] "GET /` + slug + ` HTTP/1.1" 302 0 "-" "` + browser + "\"\n"
	if err := os.WriteFile(log, []byte(line+line), 0o600); err != nil {
		t.Fatal(err)
	}
	p.rewrite(rules + "    status: 451\n")
	p.sees("Version 2, draft|第 2 版草稿")
	p.await("the draft is checked", `document.querySelector('[aria-labelledby=replay] input:enabled')`)
	p.pick("[aria-labelledby=replay] input", log)
	p.sees("2 of 2 requests (100%) would be answered differently|2 个请求中，2 个（100%）的结果会不同")
	p.sees("refused → refused 451|被拒绝 → 被拒绝 451")
	p.holds("rules-log-" + p.name)
}
