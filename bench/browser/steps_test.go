package browser_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// splitWinner ends an A/B test from the results, undoes that, turns on order tracking, and chooses a recipient.
func splitWinner(t *testing.T, s *system, p *page) {
	const path, a, b = "/v1/links/127.0.0.1/ab", "https://shop.example.com/a", "https://shop.example.com/b"
	s.ask("POST", "/v1/links", `{"slug":"plain","url":"https://shop.example.com/","tags":["sale"]}`)
	s.ask("POST", "/v1/links?wait=edges", fmt.Sprintf(`{"slug":"ab","title":"Sale","url":%q,"tags":["sale"],
		"click_parameter":"sclid","split":{"sticky":"cookie",
		"targets":[{"url":%[1]q,"weight":1},{"url":%q,"weight":1}]}}`, a, b))
	s.ask("PUT", "/v1/campaigns/sale", `{"tag":"sale","goal":"orders","target":1000}`)
	s.ask("PUT", "/v1/webhooks/team", `{"url":"https://hooks.example.com/","events":["none"],"paused":true}`)
	for i := range 80 {
		destination := s.visit(s.Edge+"/ab", fmt.Sprint(people, " ", i))
		if _, id, _ := strings.Cut(destination, "sclid="); strings.Contains(destination, b) {
			order := fmt.Sprintf(`{"click":%q,"order":"%d","value":10,"currency":"EUR"}`, id, i)
			s.ask("POST", "/v1/conversions", order)
		}
	}
	p.signIn(token)
	p.goTo("/results/sale")
	p.press("Use it for everyone|全部换成它")
	p.sees("The A/B test has ended|A/B 测试已结束")
	if l := s.ask("GET", path, ""); l["split"] != nil || l["url"] != b {
		t.Errorf("after the test has ended: %v", l)
	}
	p.press("Undo|撤回")
	p.sees("Page B of Sale sells more|“Sale”的 B 页卖得更好")
	if l := s.ask("GET", path, ""); l["split"] == nil || l["url"] != a {
		t.Errorf("after the undo: %v", l)
	}

	p.press("Track orders|统计订单")
	p.sees("Order tracking is on|已开启订单统计")
	if l := s.ask("GET", "/v1/links/127.0.0.1/plain", ""); l["click_parameter"] != "sclid" {
		t.Errorf("after tracking was turned on: %v", l)
	}

	p.press("Report|战报")
	p.press("Send the report every Monday at 8:00|每周一 8:00 自动发送")
	p.click("the webhook", `document.querySelector('dialog[open] input[type=checkbox]')`)
	p.holds("recipients-" + p.name)
	p.submit()
	p.sees("Recipients saved|接收人已保存")
	got := string(s.send("GET", "/v1/campaigns/sale/recipients", ""))
	if !strings.Contains(got, `"webhooks":["team"]`) {
		t.Errorf("the recipients: %s", got)
	}
}

// branches follows the advice for a chain with a full branch and an unscanned poster, and filters its results.
func branches(_ *testing.T, s *system, p *page) {
	s.ask("POST", "/v1/live-codes?wait=edges", `{"slug":"chain","title":"Bakery","slots":[
		{"name":"North 1","topic":"North","url":"https://chat.example/1","size":200,"members":200},
		{"name":"South 1","topic":"South","url":"https://chat.example/2"}]}`)
	s.ask("PUT", "/v1/campaigns/chain", `{"title":"Bakery","links":["127.0.0.1/chain"]}`)
	for range 12 {
		s.visit(s.Edge+"/chain?_s=North", people)
	}
	p.signIn(token)
	p.goTo("/results/chain")
	p.sees("North 1 is full|“North 1”满了")
	p.misses("Nothing needs your attention|暂时没有要处理的")
	p.holds("branches-" + p.name)

	p.click("a poster", `document.querySelector('.source button')`)
	p.click("an app", `document.querySelector('.platform button')`)
	p.await("both filters", `location.search.includes('platform=')`)
	p.value(`history.back()`)
	p.sees("Filtered by poster or post: North.|已筛选，只看海报或群：North。")
	p.press("Show all|看全部")

	p.press("See the poster|看海报")
	p.await("the poster of the branch", `document.querySelector('dialog[open] select')?.value === 'South'`)
	p.goTo("/results/chain")
	p.press("Replace the code|换群二维码")
	p.await("the group's page", `location.pathname === '/groups/127.0.0.1/chain/1'`)
}

// exampleShop opens the example, whose links all have their own clicks, and is asked before it ends.
func exampleShop(_ *testing.T, _ *system, p *page) {
	p.signIn(token)
	p.goTo("/?example=1")
	p.sees("Opening the example|正在打开示例")
	p.sees("Nothing here is real|这是示例")
	p.goTo("/results/spring")
	p.sees("UTM source|渠道（UTM 来源）")
	p.misses("not confirmed|还没确认")
	p.holds("example-" + p.name)
	p.goTo("/results")
	p.sees("Li’s Pottery|李姐陶艺")
	p.misses("Other and deleted links|其他和已删除的短链")
	p.press("End the example|结束示例")
	p.sees("Everything in it is deleted|示例里的所有内容都会删除")
	p.submit()
	p.await("the real console", `!!document.querySelector('main') && !document.querySelector('.example')`)
}

// rareSteps presses the buttons of the steps that take days to arise. The line adds them to the results.
func rareSteps(t *testing.T, s *system, p *page) {
	s.ask("POST", "/v1/links?wait=edges", `{"slug":"tea","title":"Tea","url":"https://shop.example.com/gone"}`)
	s.ask("PUT", "/v1/campaigns/tea", `{"links":["127.0.0.1/tea"]}`)
	results := s.ask("GET", "/v1/results?saved=tea", "")
	results["steps"] = json.RawMessage(`[
		{"kind":"dead","domain":"127.0.0.1","slug":"tea","title":"Tea","since":"2026-01-02"},
		{"kind":"refused","domain":"127.0.0.1","slug":"tea","title":"Tea","visits":20},
		{"kind":"silent","domain":"127.0.0.1","platform":"wechat","since":"2026-01-02"}]`)
	body, err := json.Marshal(results)
	if err != nil {
		t.Fatal(err)
	}
	line := newLine(t, s.API)
	line.meddle(func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path != "/v1/results" {
			return false
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(body) // The browser may have left the page.
		return true
	})
	p = open(p.ctx, t, line.address, p.look)
	p.signIn(token)
	p.goTo("/results/tea")
	p.press("Export|导出")
	if table := p.saves("Table of links|各短链的数据"); !strings.Contains(table, "(UTC), as of") {
		t.Errorf("the table does not say its period: %s", table)
	}
	p.press("See what visitors get|看访客看到什么")
	p.await("what visitors get", `document.querySelector('dialog[open]')?.innerText.includes('opens the page')`)
	p.goTo("/results/tea")
	p.press("See the links|看这些短链")
	p.await("the domain's links", `location.pathname + location.search === '/links?domain=127.0.0.1'`)
	p.goTo("/results/tea")
	p.press("Change destination|换网址")
	p.await("the destination's field", `document.activeElement.value === 'https://shop.example.com/gone'`)
}
