package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/console/example"
)

// campaign judges a campaign of 12 posters and 3 channels from its page alone, and shows it to a client.
func campaign(t *testing.T, s *system, p *page) {
	const domain, orders = "127.0.0.1", 12
	links := append([]example.Link{{Slug: "hall", URL: "https://shop.example.com/", Title: "Town hall"}}, example.Links("en")...)
	for i := range links {
		if links[i].Guard, links[i].Tags = nil, []string{"tea"}; i < 12 {
			links[i].Tags = append(links[i].Tags, "poster")
		}
	}
	if err := s.shop().Import(t.Context(), domain, links); err != nil {
		t.Fatal(err)
	}
	if err := s.shop().Visit(t.Context(), domain, links[1:]); err != nil {
		t.Fatal(err)
	}
	s.ask("PATCH", "/v1/links/"+domain+"/gift?wait=edges", `{"click_parameter":"sclid"}`)
	for i := range orders {
		_, id, _ := strings.Cut(s.visit(s.Edge+"/gift", people), "sclid=")
		s.ask("POST", "/v1/conversions", fmt.Sprintf(`{"click":"%s","order":"%d","value":29.90,"currency":"EUR"}`, id, i))
	}

	p.signIn(token)
	p.press("Results|数据")
	p.press("New campaign|新建活动")
	p.fill("Name|名称", "Spring tea")
	p.fill("Include links with the tag|带这个标签的短链", "tea")
	p.choose("Goal|目标", "orders")
	p.fill("Target|数量", "10")
	p.submit()
	p.sees("On every page of the shop|放在商店的每个页面上") // orders are the goal now
	p.press("Close|关闭")
	p.sees("Goal reached: 12 orders|已达成：12 单")
	p.sees("Running|进行中")
	p.sees("Links with the tag “tea” are included here|带标签“tea”的短链都计入这里")
	p.await("the place that sold most, of all 15", `document.querySelectorAll('.brought tbody tr').length === 15 && document.querySelector('.brought tbody tr').innerText.startsWith('New year gift')`)
	p.sees("Nobody is scanning Town hall|“Town hall”的海报没人扫")
	p.press("See the QR code|看二维码")
	p.await("the code", `!!document.querySelector('dialog[open] :is(img, canvas)')`)
	p.value(`history.back()`)
	p.await("the page again", `!document.querySelector('dialog[open]')`)
	p.sees("By hour|按小时") // it began today
	p.holds("campaign-" + p.name)
	p.press("New year gift, first 500")
	p.press("Open link|打开短链")
	p.sees("Leads to|目标网址") // a link has the same figures
	p.await("the link's orders", `[...document.querySelectorAll('dd')].some((e) => e.innerText === '12')`)
	p.value(`history.back()`)

	p.press("Share|分享")
	p.press("Create the link|生成链接")
	p.await("its address", `document.querySelector('dialog .clip')?.innerText.includes('/shared#')`)
	client := open(p.ctx, t, s.API, p.look.turned())
	client.goTo(p.value(`new URL(document.querySelector('dialog .clip').innerText).pathname + new URL(document.querySelector('dialog .clip').innerText).hash`))
	client.sees("Goal reached: 12 orders|已达成：12 单")
	client.misses("127.0.0.1/")
	client.holds("shared-" + client.name)

	// The page tries again while the server cannot answer, and tries a password only once it is complete.
	line, asked, gateway := newLine(t, s.API), atomic.Int32{}, atomic.Int32{}
	line.meddle(func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path != "/v1/shares/read" {
			return false
		}
		if gateway.Add(1) < 3 { // says the same each time
			http.Error(w, "<h1>Bad gateway</h1>", http.StatusBadGateway)
			return true
		}
		http.Error(w, `{"status":503,"detail":"many people are here"}`, http.StatusServiceUnavailable)
		return true
	})
	_, key, _ := strings.Cut(fmt.Sprint(s.ask("POST", "/v1/shares", `{"campaign":"spring-tea","password":"open sesame"}`)["url"]), "/shared")
	guest := open(p.ctx, t, line.address, p.look)
	guest.goTo("/shared" + key)
	guest.sees("Many people are here")
	line.meddle(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/v1/shares/read" {
			asked.Add(1)
		}
		return false
	})
	guest.fill("Password|密码", "open sesame")
	guest.press("See the results|看数据")
	guest.sees("Goal reached: 12 orders|已达成：12 单")
	if n := asked.Load(); n != 2 {
		t.Errorf("the page asked %d times, once of them without a password", n)
	}

	p.goTo("/shared" + key) // which signs nobody out
	p.sees("See the results|看数据")
	p.goTo("/results")
	p.press("New campaign|新建活动")
	p.fill("Name|名称", "Spring tea")
	p.submit()
	p.await("a campaign of its own", `location.pathname === '/results/spring-tea-2'`)
	if first := s.ask("GET", "/v1/campaigns/spring-tea", ""); first["tag"] != "tea" {
		t.Errorf("another campaign of the same name changed the first: %v", first)
	}

	in := func(days int) string { return time.Now().AddDate(0, 0, days).Format(time.DateOnly) }
	s.ask("PUT", "/v1/campaigns/summer", fmt.Sprintf(`{"tag":"tea","start":%q,"end":%q,"goal":"orders","target":95}`, in(5), in(14)))
	p.goTo("/results/summer")
	p.sees("Not started|未开始")
	p.sees("0 so far. Reaching the goal will take about 10 orders a day|每天大约需要 10 单")
}
