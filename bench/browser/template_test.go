package browser_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// templates makes what a template has, exports that to another installation and undoes it. Then it makes a page of links.
func templates(t *testing.T, s *system, p *page) {
	p.signIn(token)
	p.goTo("/new/templates")
	p.sees("将创建这 10 项")
	p.fill("店名叫什么？", "山岚茶馆")
	p.fill("顾客在哪里下单？", "shop.example.com")
	p.fill("周三几点直播？", "晚上7点到9点")
	p.sees("不是时间段")
	p.fill("店名叫什么？", "山岚老茶馆")
	p.sees("山岚老茶馆福利群") // whatever is wrong elsewhere
	p.fill("店名叫什么？", "山岚茶馆")
	p.fill("周三几点直播？", "19：00—21：00")
	p.sees("19:00–21:00")
	p.sees("山岚茶馆福利群")
	p.holds("template-" + p.name)
	p.press("创建这 10 项")
	p.sees("都建好了")
	p.holds("template-made-" + p.name)
	p.await("only answers about the shop, remembered", `Object.keys(JSON.parse(localStorage.getItem('template answers'))).join(' ') === '店名叫什么？ 群在哪个应用里？'`)

	s.ask("PATCH", "/v1/campaigns/fuli", `{"goal":"clicks","target":500}`) // The shipped template sets no goal.
	p.goTo("/new/templates")
	p.press("做成模板")
	p.click("the group", `document.querySelector('[value$="/fuli"]')`)
	p.click("the week", `document.querySelector('[value$="/zhou"]')`)
	p.click("the campaign", `document.querySelector('[value=fuli]')`)
	p.fill("模板叫什么？", " ")
	p.press("下载文件")
	p.await("an error in this form", `suodi.field('模板叫什么？').closest('form').querySelector('[role=alert]')`)
	p.press("创建这 10 项")
	p.await("the error in the other", `document.activeElement === suodi.field('顾客在哪里下单？')`)
	p.fill("模板叫什么？", "茶馆福利")
	p.fill("替换文案里的哪些字？", "山岚茶馆")
	p.holds("template-export-" + p.name)
	p.value(`window.toURL = URL.createObjectURL, URL.createObjectURL = (file) => (file.text().then((text) => { window.file = text; }), toURL.call(URL, file))`)
	p.press("下载文件")
	p.sees("文件已下载")
	p.await("the file", `window.file`)
	file := filepath.Join(t.TempDir(), "tea.yaml")
	if err := os.WriteFile(file, []byte(p.value(`window.file`)), 0o600); err != nil {
		t.Fatal(err)
	}
	p.press("全部删除: 福利群")
	p.sees("这些短链还没有人访问过。")
	p.submit()
	p.sees("已删除。")

	other := start(t)
	theirs := open(p.ctx, t, other.API, p.look)
	theirs.signIn(token)
	theirs.goTo("/new/templates")
	theirs.pick("[accept]", file)
	theirs.await("the imported template", `document.querySelector('.chosen strong')?.innerText === '茶馆福利'`)
	theirs.fill("店名叫什么？", "江边茶馆")
	theirs.fill("“山岚茶馆福利群”打开哪个网址？", "second.example.com")
	theirs.sees("江边茶馆福利群")
	theirs.press("创建这 10 项")
	theirs.sees("都建好了")
	if goal := other.ask("GET", "/v1/campaigns/fuli", ""); goal["title"] != "江边茶馆福利群" || goal["target"] != 500.0 {
		t.Errorf("the goal elsewhere is %v", goal)
	}

	p.goTo("/new/page")
	p.fill("标题", "山岚茶馆")
	p.fill("按钮上写什么？", "菜单")
	p.fill("点了打开哪个网址？", "shop.example.com/menu")
	p.click("the second button's trash", `[...document.querySelectorAll('fieldset button')].at(-1)`)
	p.fill("短链后缀", "cha")
	p.holds("links-form-" + p.name)
	p.press("保存")
	p.sees("链接页已上线")
	s.leads(s.Edge+"/cha?_b=1", "", "https://shop.example.com/menu")
	p.run(navigate(s.Edge + "/cha"))
	p.sees("菜单")
	p.holds("links-" + p.name)
	if size := p.value(`performance.getEntriesByType('resource').length + ' ' + (performance.getEntriesByType('navigation')[0].transferSize < 30000)`); !strings.HasPrefix(size, "0 true") {
		t.Errorf("the page of links takes more than one small request: %s", size)
	}
	p.goTo("/links/127.0.0.1/cha/page")
	p.fill("标题", "山岚")
	s.ask("PATCH", "/v1/links/127.0.0.1/cha", `{"title":"江边"}`)
	p.press("保存")
	p.sees("刚刚有人改过")
	p.press("用我的替换")
	p.sees("链接页已上线")
	if title := s.newest()["title"]; title != "山岚" {
		t.Errorf("the page has the title %v", title)
	}
}
