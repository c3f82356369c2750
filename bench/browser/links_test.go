package browser_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// manage searches links, edits several of them and undoes that.
func manage(t *testing.T, s *system, p *page) {
	var rows []string
	for i := range 400 {
		rows = append(rows, fmt.Sprintf(`{"slug":"%s-%03d","url":"https://shop.example.com/item/%d","title":"Tea %d","tags":["%s"]}`, p.name, i, i, i, p.name))
	}
	s.ask("POST", "/v1/links/batch", `{"links":[`+strings.Join(rows, ",")+`]}`)
	// Stored texts are escaped.
	s.ask("POST", "/v1/links", `{"slug":"`+p.name+`-markup","url":"https://example.org/","title":"<img src=x onerror=alert(1)> שלום","tags":["`+p.name+`-odd"]}`)
	s.ask("POST", "/v1/links", `{"slug":"`+p.name+`-soon","url":"https://live.example.com/room/2716?from=poster","title":"Wednesday live show","guard":["wechat","qq"],"tags":["`+p.name+`"]}`)

	p.signIn(token)
	p.press("Links|短链")
	p.sees("Wednesday live show")
	p.sees("<img src=x onerror=alert(1)> שלום")
	p.await("how many there are", `/^[\d,]+ (links|条)$/.test(document.querySelector('h1 + [role=status]').innerText)`)
	p.value(`scrollTo(0, 1e6)`)
	p.sees(p.name + "-300")
	if rows := p.value(`document.querySelectorAll('[role=row]').length < 100`); rows != "true" {
		t.Error("rows outside the visible part are in the page")
	}
	p.value(`scrollTo(0, 0)`)
	p.press("Tag|标签")
	p.fill("Find a tag|找标签", p.name)
	p.press(p.name + "-odd")
	p.misses("Wednesday live show")
	p.press(p.name)
	p.sees("Wednesday live show")
	p.sees("402 of |402 条，共")
	p.press("Any tag|任意标签")
	p.fill("Search|搜索", p.name+"-01")
	p.misses("Wednesday live show")
	p.sees("10 of |10 条，共")
	p.await("the view in the address", `location.search.includes('q=`+p.name+`-01')`)
	p.holds("links-" + p.name)
	// The search for the first word keeps the space after it.
	p.fill("Search|搜索", "Wednesday ")
	p.await("a search for one word", `new URLSearchParams(location.search).get('q') === 'Wednesday'`)
	p.run(chromedp.KeyEvent("live"))
	p.await("a search for two", `new URLSearchParams(location.search).get('q') === 'Wednesday live'`)
	if p.narrow {
		p.press("Platform|防红平台")
		p.holds("links-menu-" + p.name)
		p.focus("Search", `suodi.field('Search|搜索')`) // closes the menu
		p.press("Select|选择")
		p.sees("Tap to select|点短链来选中")
		p.run(chromedp.KeyEvent(kb.Escape))
		p.misses("Tap to select|点短链来选中")
		p.press("Select|选择")
	}
	p.fill("Search|搜索", p.name+"-01")
	p.misses("Wednesday live show")
	if p.narrow {
		p.holds("links-select-" + p.name)
	}
	p.press("Select " + p.name + "-010|选择 " + p.name + "-010")
	p.press("Select " + p.name + "-011|选择 " + p.name + "-011")
	p.holds("links-selected-" + p.name)
	p.press("Pause|暂停")
	p.sees("2 links will change|会改 2 条")
	if p.narrow { // the back button closes the dialog, and nothing else
		p.value(`history.back()`)
		p.misses("2 links will change|会改 2 条")
		p.press("Pause|暂停")
		p.sees("2 links will change|会改 2 条")
	}
	p.holds("links-change-" + p.name)
	p.press("Pause 2 links|暂停 2 条")
	p.hold()
	p.sees("2 links paused|已暂停 2 条短链")
	state := func() any { return s.ask("GET", "/v1/links/127.0.0.1/"+p.name+"-010", "")["state"] }
	if state() != "paused" {
		t.Errorf("it is %v", state())
	}
	if !p.narrow { // another notification keeps the undo button
		p.openMenu()
		p.press("Copy as command|复制成命令行命令")
		p.sees("Copied|已复制")
	}
	p.press("Undo|撤回")
	p.sees("All changes have been undone|已全部撤回")
	if state() != "active" {
		t.Errorf("after undo it is %v", state())
	}
}

// mend edits a link that is changed elsewhere at the same time, and checks its number of visits.
func mend(t *testing.T, s *system, p *page) {
	slug := "live-" + p.name
	path := "/v1/links/127.0.0.1/" + slug
	s.ask("POST", "/v1/links?wait=edges", `{"slug":"`+slug+`","url":"https://live.example.com/room/2698","title":"Live show"}`)
	for range 3 {
		s.visit(s.Edge+"/"+slug, people)
	}
	p.signIn(token)
	p.goTo("/links/127.0.0.1/" + slug)
	p.sees("Leads to|目标网址")
	p.await("three clicks", `[...document.querySelectorAll('main dd')].some((e) => e.innerText === '3')`)
	// A user who returns to the tab sees the visit at once, without waiting for the next refresh.
	p.value(`Array.from({ length: 10_000 }, (_, timer) => clearInterval(timer)).length`)
	s.visit(s.Edge+"/"+slug, people)
	p.await("the fourth", `(() => { // it may take longer: simulates a return every second
		if (Date.now() > (window.back ?? 0) + 1000) {
			window.back = Date.now();
			document.dispatchEvent(new Event('visibilitychange'));
		}
		return true;
	})() && [...document.querySelectorAll('main dd')].some((e) => e.innerText === '4')`)

	p.fill("Leads to|目标网址", "https://live.example.com/room/2716")
	p.sees("Changed: Leads to|已修改：目标网址")
	s.ask("PATCH", path, `{"url":"https://live.example.com/room/2720","title":"Wednesday live show"}`)
	p.goTo("/links/127.0.0.1/" + slug) // a draft is based on the version that was open
	p.sees("You have unsaved changes from|还没有保存")
	p.sees("Changed: Leads to|已修改：目标网址")
	p.press("Save|保存")
	p.sees("while you were editing it|刚保存了这条短链")
	p.holds("link-conflict-" + p.name)
	p.press("Save|保存")
	p.sees("Saved|已保存")
	if now := s.ask("GET", path, ""); now["url"] != "https://live.example.com/room/2716" || now["title"] != "Wednesday live show" {
		t.Errorf("its URL is %v and its title %v", now["url"], now["title"])
	}
	p.holds("link-" + p.name)
	p.press("Undo|撤回")
	p.await("the version before", `suodi.field('Leads to|目标网址').value.endsWith('/2720')`)
	if p.narrow {
		p.openMenu()
	}
	p.press("QR code|二维码")
	p.await("the picture", `document.querySelector('dialog img')?.naturalWidth > 100`)
	p.holds("link-code-" + p.name)
	p.fill("One code for each place|每个投放位置一个码", "north gate")
	p.press("Download 1 code|下载 1 个码")
	p.press("north gate")
	p.goTo("/links/127.0.0.1/" + slug)
	if p.narrow {
		p.openMenu()
	}
	p.press("QR code|二维码")
	p.press("north gate")
}

// numbers checks the figures, and that a visit appears live.
func numbers(_ *testing.T, s *system, p *page) {
	slug := "now-" + p.name
	s.ask("POST", "/v1/links?wait=edges", `{"slug":"`+slug+`","url":"https://live.example.com/"}`)
	p.signIn(token)
	p.goTo("/numbers")
	p.sees("Daily visitors|每天来了多少人")
	p.sees("Show as a table|看表格")
	p.holds("numbers-" + p.name)
	p.press("Live|实时")
	p.sees("Clicks as they happen|正在发生的访问")
	p.misses(slug)
	s.visit(s.Edge+"/"+slug, wechat)
	p.sees(slug + " WeChat|" + slug + " 微信")
	p.holds("numbers-live-" + p.name)
	p.press("Yesterday|昨天")
	p.sees("No clicks|没有访问")
}

// readOnly signs in with a read-only token after an administrator signed out in the same browser: the
// console must show neither forbidden actions nor data stored for the administrator.
func readOnly(_ *testing.T, s *system, p *page) {
	made := s.ask("POST", "/v1/tokens", `{"name":"reader","scopes":["links:read"]}`)
	p.signIn(token)
	p.value(`window.kept = true`)
	p.press("admin")
	p.press("Sign out")
	p.press("Sign in with a token")
	p.fill("Token", made["token"].(string))
	p.press("Sign in")
	p.await("a page that keeps nothing", `localStorage.getItem('signed-in') && !window.kept`)
	p.sees("Links|短链")
	p.misses("New link|新建短链")
	p.misses("Results|数据")
	p.holds("read-only-" + p.name)
}
