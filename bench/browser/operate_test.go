package browser_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// rewrite replaces the rules in the editor, like a paste.
func (p *page) rewrite(text string) {
	p.t.Helper()
	p.await("the editor", `document.querySelector('[data-editor]')?.shadowRoot.querySelector('.cm-content')`)
	p.value(`(() => {
		const content = document.querySelector('[data-editor]').shadowRoot.querySelector('.cm-content');
		content.focus();
		content.dispatchEvent(new KeyboardEvent('keydown', { key: 'a', code: 'KeyA', keyCode: 65, ctrlKey: true, bubbles: true, cancelable: true }));
	})()`)
	p.await("a paste", `(() => {
		const data = new DataTransfer();
		data.setData('text/plain', `+strconv.Quote(text)+`);
		document.querySelector('[data-editor]').shadowRoot.querySelector('.cm-content').dispatchEvent(new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true }));
		return true;
	})()`)
}

// pushRules pushes a rule set.
func (s *system) pushRules(path, source string) {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, s.API+"/v1/filters/"+path, strings.NewReader(source))
	if err != nil {
		s.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Content-Type", "application/yaml")
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		s.t.Fatal(err)
	}
	if _ = resp.Body.Close(); resp.StatusCode != http.StatusCreated {
		s.t.Fatalf("%s is answered with %s", path, resp.Status)
	}
}

// changeRules corrects a rule set, runs it as a canary and rolls it back.
func changeRules(t *testing.T, s *system, p *page) {
	name := "campaign-" + p.name
	before := "name: " + name + `

rules:
  - name: in apps at night
    when: visit.hour >= 22 && visit.platforms.intersects(["wechat", "qq"])
    then: guide
    reason: {zh: 夜间请用浏览器打开, en: "At night, open this in a browser"}

tests:
  - name: a browser at night
    visit: {user_agent: "Mozilla/5.0 (X11; Linux x86_64) Chrome/137.0.0.0", hour: 23}
    expect: pass
`
	s.pushRules(name+"?promote=all", before)
	after := strings.Replace(before, "\ntests:", `
  - name: shops abroad
    when: visit.country != "CN" && visit.platform == "wechta"
    then: route
    to: https://global.example.com/{slug}

tests:`, 1)

	p.signIn(token)
	p.goTo("/rules?filter=" + name)
	p.sees("Version 1 is active on|第 1 版在")
	p.rewrite(after)
	p.sees("1 problem on line 10|1 处问题，第 10 行")
	p.holds("rules-problem-" + p.name)
	// A click accepts the suggested word.
	p.value(`document.querySelector('[data-editor]').shadowRoot.querySelector('.suodi-mistake button').click()`)
	p.sees("No problems|没有问题|Ready to use|可以使用")
	// A draft survives a reload, and does not silently overwrite another version.
	s.pushRules(name, strings.Replace(before, "hour >= 22", "hour >= 21", 1))
	p.goTo("/rules?filter=" + name)
	p.sees("Someone else changed these rules|编辑期间别人改了这些规则")
	p.press("Continue with my draft|继续用我的草稿")
	p.sees("Version 3, draft|第 3 版草稿")
	p.fill("Hour|几点", "23")
	p.sees("by rule 1, in apps at night|第 1 条规则, in apps at night")
	p.press("Try it on 5%|灰度试用 5%")
	p.sees("Trial of version 3|第 3 版试用中")
	p.await("a note that stays", `document.querySelector('.toast')?.dispatchEvent(new PointerEvent('pointerenter'))`)
	p.holds("rules-trial-" + p.name)
	trial := func() any { return s.ask("GET", "/v1/filters/"+name, "")["canary"] }
	if trial() == nil {
		t.Error("there is no canary")
	}
	// The undo button belongs to these rules, whatever is open then.
	p.press("Choose rules|选择规则")
	p.press("platform")
	p.await("other rules", `document.querySelector('h1').innerText === 'platform' && !suodi.text().includes('shops abroad')`)
	p.press("Undo|撤回")
	p.sees("The trial has ended|试用结束")
	if trial() != nil {
		t.Errorf("there still is a canary: %v", trial())
	}
	p.confirmRules(s, name, before)
}

// confirmRules puts a version in force that refuses all visitors of a link, which takes a second word.
func (p *page) confirmRules(s *system, name, rules string) {
	p.t.Helper()
	slug := "all-" + p.name
	short := s.ask("POST", "/v1/links", `{"url":"https://shop.example.com/","slug":"`+slug+`"}`)["short_url"].(string)
	const browser = "Mozilla/5.0 (X11; Linux x86_64) Chrome/137.0.0.0"
	s.leads(short, browser, "https://shop.example.com/")
	for range 300 {
		s.visit(short, browser)
	}
	p.goTo("/rules?filter=" + name)
	p.sees("Version 1 is active on|第 1 版在")
	p.rewrite(strings.Replace(rules, "\ntests:", "\n  - name: nobody\n    when: visit.slug == \""+slug+"\"\n    then: deny\n\ntests:", 1))
	p.sees("No problems|没有问题|Ready to use|可以使用")
	p.press("Use for everyone|全量生效")
	p.sees("would turn away|会拦住")
	p.await("who would be refused", `/Linux\s+\d+\s+.+ → (refused|被拒绝)/.test(document.querySelector('[aria-labelledby=guard] li').innerText)`)
	p.holds("rules-guard-" + p.name)
	p.fill("To use it anyway, type the name of the rules|确定要这样，请输入规则的名称", name)
	p.run(chromedp.KeyEvent(kb.Enter))
	p.sees("Version 4 is now used for everyone|第 4 版已全量生效")
}

// importFile imports a table with invalid rows.
func importFile(t *testing.T, s *system, p *page) {
	file := filepath.Join(t.TempDir(), "old links.csv")
	slug := "old-" + p.name
	table := "slug,url,title\n" + slug + "-1,https://shop.example.com/a,One\n" + slug + "-2,no address,Two\n" + slug + "-3,https://shop.example.com/c,Three\n"
	if err := os.WriteFile(file, []byte(table), 0o600); err != nil {
		t.Fatal(err)
	}
	// The response to the import is delayed until its progress was shown.
	server, err := url.Parse(s.API)
	if err != nil {
		t.Fatal(err)
	}
	seen := make(chan struct{})
	answer := sync.OnceFunc(func() { close(seen) })
	forward := httputil.NewSingleHostReverseProxy(server)
	forward.ModifyResponse = func(r *http.Response) error {
		if r.Request.Method == http.MethodPost && r.Request.URL.Path == "/v1/imports" && r.Request.URL.Query().Get("dry_run") == "false" {
			select {
			case <-seen:
			case <-r.Request.Context().Done():
			}
		}
		return nil
	}
	slow := httptest.NewServer(forward)
	defer slow.Close()
	defer answer()
	p.home = slow.URL
	p.signIn(token)
	p.goTo("/links/import")
	p.sees("Drop a file here|把文件拖到这里")
	p.holds("import-" + p.name)
	p.pick("input[data-import]", file)
	p.sees("cannot be imported|不能导入")
	p.sees(slug + "-2")
	p.holds("import-preview-" + p.name)
	p.value(`fetch(suodi.press('Download them|下载').href).then(async (r) => { window.rows = await r.text(); })`)
	p.await("the rows to download", `window.rows?.includes('`+slug+`-2')`)
	p.press("Import 2 links|导入 2 条短链")
	p.sees("Importing · 3 rows|正在导入 · 3 行")
	answer()
	p.sees("2 links imported|已导入 2 条短链")
	p.holds("import-done-" + p.name)
	if link := s.ask("GET", "/v1/links/127.0.0.1/"+slug+"-3", ""); link["title"] != "Three" {
		t.Errorf("the third row became %v", link)
	}
	// The server compares links with the old service, but sends no requests to this machine.
	private := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("it got a request for %s", r.URL) }))
	defer private.Close()
	p.fill("Address of the old service|旧服务的地址", strings.Replace(private.URL, "127.0.0.1", "localhost", 1))
	p.press("Compare|开始对比")
	p.sees("with a host name and no port|不带端口")
	p.holds("import-compare-" + p.name)
}

// operate checks the fleet page and the settings, and creates a read-only token, which sees none of this.
func operate(t *testing.T, s *system, p *page) {
	p.signIn(token)
	s.send("POST", "/v1/workers", `{"name":"near","domains":["127.0.0.1"]}`)
	p.goTo("/fleet")
	p.sees("Everything is working|一切正常")
	p.sees("never asked|还没有同步过")
	p.holds("fleet-" + p.name)
	p.press("Revoke|撤销")
	p.sees("Revoke the worker near?|撤销 Worker near？")
	p.press("Revoke|撤销")
	p.misses("never asked|还没有同步过")
	p.goTo("/fleet/audit")
	p.sees("127.0.0.1/")
	asked := `performance.getEntriesByType('resource').filter((e) => e.name.includes('/v1/audit')).length`
	before := p.value(asked)
	p.holds("audit-" + p.name)
	if after := p.value(asked); after != before {
		t.Errorf("the log was requested %s times, and %s times a moment later", before, after)
	}
	p.fill("Filter by person, link or action|按人、短链或操作筛选", "EXAMPLE.com")
	p.await("a record by a part of what it shows", `location.search.includes('EXAMPLE') && [...document.querySelectorAll('main ol li')].map((e) => e.innerText.includes('example.com')).join() === 'true'`)

	p.goTo("/settings")
	p.press("Add a domain|添加域名")
	p.fill("Domain|域名", "go.example.com")
	// Selecting text and releasing the mouse outside the dialog does not close it.
	p.value(`(() => {
		const dialog = document.querySelector('dialog[open]');
		dialog.querySelector('input').dispatchEvent(new PointerEvent('pointerdown', { bubbles: true }));
		dialog.click();
	})()`)
	p.sees("an A record|一条 A 记录")
	p.holds("domain-" + p.name)
	p.press("Cancel|取消")
	// The check of a plain HTTP address sends no requests.
	p.press("Check|检查")
	p.sees("Avoid being blocked|防封清单")
	p.sees("MP_verify_")
	p.holds("settings-" + p.name)
	frontSite(p)
	for _, part := range []string{"webhooks", "blocklists", "templates"} {
		p.goTo("/settings/" + part)
		p.press("Add a webhook|添加通知|Add a block list|添加黑名单|Add a link template|添加常用设置")
		p.holds(part + "-" + p.name)
	}
	blockDestination(s, p)
	moveNight(s, p)

	p.goTo("/settings/tokens")
	p.press("Create a token|新建令牌")
	p.fill("What is it for?|用途", "reader "+p.name)
	p.press("Create and change links|新建和修改短链")
	p.holds("token-" + p.name)
	p.press("Create a token|新建令牌")
	p.sees("Copy the token now|请复制保存")
	p.run(chromedp.KeyEvent(kb.Escape), chromedp.KeyEvent(kb.Escape))
	p.await("the token, which is shown once", `document.querySelector('dialog[open] output')`)
	reader := p.value(`document.querySelector('dialog[open] output').innerText`)
	p.press("Close|关闭")
	p.goTo("/rules/platforms")
	p.sees("WeChat|微信")
	p.holds("platforms-" + p.name)

	p.value(`localStorage.removeItem('signed-in')`)
	p.signIn(reader)
	p.sees("Links|短链")
	p.misses("Rules|规则")
	p.misses("Servers|节点")
	p.misses("Settings|设置")
	p.goTo("/rules")
	p.sees("This token is not allowed to do that|这个令牌没有这项权限")
}

// frontSite gives the only domain an origin and a header, after two mistakes, and takes them away again.
func frontSite(p *page) {
	const (
		change  = "Edit 127.0.0.1|修改 127.0.0.1"
		origin  = "Origin|源站"
		headers = "Headers for all answers|所有响应都带的响应头"
	)
	p.press(change)
	p.fill("Apps that links can open|短链可以打开的应用", "weixin://，Tel:")
	p.press("In front of a website|放在网站前面")
	p.fill(origin, "https://127.0.0.1:1")
	p.press("More servers and paths|更多服务器和路径")
	p.fill("Further servers|其他服务器", "http://127.0.0.1:2")
	p.press("Add a path with its own servers|添加单独用服务器的路径")
	p.fill("Path|路径", "/blog")
	p.fill("Its servers|它的服务器", "http://127.0.0.1:3")
	p.fill(headers, "DENY")
	p.press("Save|保存")
	p.sees("has no colon|没有冒号")
	p.fill(headers, "Content-Length: 5")
	p.press("Save|保存")
	p.sees("frames or describes|只能描述单个响应")
	p.holds("site-" + p.name)
	p.fill(headers, "X-Frame-Options: DENY")
	p.press("Save|保存")
	const servers = "https://127.0.0.1:1, http://127.0.0.1:2"
	p.press("In front of " + servers + "|源站 " + servers)
	p.await("the site's servers", `/:1.*:2.*\/blog.*:3/s.test(document.querySelector('main').textContent)`)
	p.press("Edit the domain|修改域名设置")
	p.await(
		"the header",
		`[...document.querySelectorAll('dialog[open] textarea')].some((e) => e.value === 'X-Frame-Options: DENY')`,
	)
	p.await("the apps", `[...document.querySelectorAll('dialog[open] input')].some((e) => e.value === 'tel, weixin')`)
	p.press("More servers and paths 3 servers|更多服务器和路径 3 台")
	p.press("Remove this path|删除这个路径")
	p.fill("Further servers|其他服务器", " ")
	p.fill(origin, " ")
	p.fill(headers, " ")
	p.press("Save|保存")
	p.await(
		"the origin is gone",
		`!document.querySelector('dialog[open]') && !/127\.0\.0\.1:[12]\b/.test(document.body.innerText)`,
	)
}

// blockDestination saves a block list, which first shows the link that it would block.
func blockDestination(s *system, p *page) {
	s.ask("POST", "/v1/links", `{"slug":"doomed","url":"https://doomed.example/"}`)
	p.goTo("/settings/blocklists")
	p.press("Add a block list|添加黑名单")
	p.fill("Name|名称", "bad")
	p.fill("Hosts and URLs|域名和网址", "doomed.example")
	p.press("Save|保存")
	p.sees("/doomed")
	p.press("Save and block 1 link|保存并屏蔽 1 条短链")
	p.await("the list is saved", `!document.querySelector('dialog[open]')`)
}

// moveNight changes the time zone of a domain that is closed at night, which must be confirmed.
func moveNight(s *system, p *page) {
	s.pushRules("night?promote=all&confirm=night", "name: night\nrules: [{when: visit.hour < 6, then: deny}]\n")
	p.goTo("/settings")
	p.press("Edit 127.0.0.1|修改 127.0.0.1")
	p.fill("Time zone|时区", "Pacific/Auckland")
	p.press("Save|保存")
	p.sees("This change would refuse|这次改动会拒绝")
	p.fill("To change it anyway, type 127.0.0.1|确定要改，请输入 127.0.0.1", "127.0.0.1")
	p.press("Change it anyway|仍然修改")
	p.await("the zone is saved", `!document.querySelector('dialog[open]')`)
	s.pushRules("night?promote=all", "name: night\nrules: [{when: visit.slug == \"none\", then: deny}]\n")
}
