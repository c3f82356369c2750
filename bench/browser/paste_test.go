package browser_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// sharedText is a text as an app's share button copies it.
const sharedText = "【山间茶馆】新茶到了🍵，戳👉https://tea.example.com/p/7?from=wx，先到先得！"

// firstPaste pastes what apps copy, and is warned of endings that would trip visitors.
func firstPaste(t *testing.T, s *system, p *page) {
	s.ask("PATCH", "/v1/domains/127.0.0.1", `{"fold_case":false}`)
	s.ask("POST", "/v1/links", `{"slug":"Tea7","url":"https://example.org/"}`)
	p.signIn(token)
	p.focus("URL", `suodi.field('URL|网址')`)
	p.paste("#小程序://山间茶馆/点单/Ab12")
	p.sees("WeChat mini program|微信小程序的口令")
	p.paste("【淘宝】https://m.example.com/h.9?tk=Qr MF1234 「龙井」\n点击链接直接打开")
	p.sees("龙井")
	p.paste(sharedText)
	p.misses("龙井")
	p.fill("Custom ending|短链后缀", "tea7")
	p.sees("There is also a link Tea7|已经有一条 Tea7")
	p.fill("Custom ending|短链后缀", "new tea")
	p.sees("%20")
	p.holds("paste-" + p.name)
	p.press("Use new-tea|换成 new-tea")
	p.press("Create|创建")
	p.sees("/new-tea")
	s.leads(s.Edge+"/new-tea", people, "https://tea.example.com/p/7?from=wx")
	if title := s.ask("GET", "/v1/links/127.0.0.1/new-tea", "")["title"]; title != "【山间茶馆】新茶到了🍵" {
		t.Errorf("the title is %q", title)
	}
}

// guestForm makes links without signing in: from a share text, and from a picture of a code.
func guestForm(t *testing.T, s *system, p *page) {
	s.ask("PATCH", "/v1/domains/127.0.0.1?wait=edges",
		`{"guest_url":"`+s.API+`","root_url":"`+s.API+`/guest","page_name":"山间茶馆","footer_text":"示例备案号"}`)
	p.run(navigate(s.Edge + "/"))
	p.sees("山间茶馆")
	p.sees("示例备案号")
	p.holds("guest-empty-" + p.name)
	p.focus("URL", `suodi.field('URL|网址')`)
	p.paste(sharedText)
	if p.look.language == "en" {
		p.press("Ask visitors to use a browser")
	}
	p.press("WeChat|微信")
	p.value(`scrollTo(0, 0)`)
	p.holds("guest-pasted-" + p.name)
	p.goTo("/guest")
	p.sees("unsaved changes|还没有保存")
	p.press("Create|创建")
	p.await("the link's code", `document.querySelector('img')?.naturalWidth`)
	p.sees("Kept from last time|沿用上次的")
	p.holds("guest-result-" + p.name)
	short := p.value(`document.querySelector('h2 a').href`)
	s.leads(short, people, "https://tea.example.com/p/7?from=wx")
	if to := s.visit(short, wechat); to != "" {
		t.Errorf("WeChat is led to %q", to)
	}

	p.goTo("/guest")
	p.sees("【山间茶馆】新茶到了")
	p.pick("[data-picture]", groupCode(t, "poster", "https://old.example.com/poster"))
	p.await("the code's address", `suodi.field('URL|网址').value === 'https://old.example.com/poster'`)
	text := filepath.Join(t.TempDir(), "text.png")
	if err := os.WriteFile(text, []byte("no picture"), 0o600); err != nil {
		t.Fatal(err)
	}
	p.pick("[data-picture]", text)
	p.sees("is not a picture|不是能识别的图片")
	p.press("Clear the list|清空记录")
	p.misses("【山间茶馆】新茶到了")
}

// drafts reloads forms that are half filled in, and looks at what the next use of a form begins with.
func drafts(t *testing.T, s *system, p *page) {
	s.ask("PUT", "/v1/spaces/harbour", `{"title":"Harbour shop"}`)
	p.signIn(token)

	p.goTo("/new/page")
	p.fill("Title", "Tea house")
	p.fill("Button text", "Menu")
	p.goTo("/new/page")
	p.sees("You have unsaved changes")
	p.await("the draft in the preview", `/Tea house\s+M\s+Menu/.test(document.querySelector('figure').innerText)`)
	p.holds("page-draft-" + p.name)
	p.press("Discard them")
	p.misses("Tea house")

	// A dialog keeps its draft until a button ends it, and never has a secret in it.
	p.goTo("/settings/signin")
	p.press("Add a provider")
	p.fill("Name", "company")
	p.fill("Client secret", "hidden-value")
	p.await("a draft without the secret", `/company/.test(localStorage.drafts) && !/hidden/.test(localStorage.drafts)`)
	p.goTo("/settings/signin")
	p.press("Add a provider")
	p.await("the name", `suodi.field('Name')?.value === 'company'`)
	p.press("Cancel")
	p.await("the end of the draft", `!/company/.test(localStorage.drafts)`)

	p.goTo("/settings")
	p.press("Add a domain")
	p.fill("Domain", "go.example.com"+kb.Enter)
	p.await("a saved domain, and no draft",
		`!document.querySelector('dialog[open]') && !/go.example/.test(localStorage.drafts)`)
	s.ask("GET", "/v1/domains/go.example.com", "")

	p.goTo("/settings/people")
	p.choose("Where?", "space/harbour")
	p.press("Create the invitation")
	p.press("Invite someone else")
	p.await("an invitation to no space", `suodi.field('Where?').value !== 'space/harbour'`)

	// Of a batch, the tag stays and says so; its UTM values go.
	p.goTo("/new")
	p.press("Tags")
	p.fill("Tags", "spring"+kb.Enter)
	p.press("UTM")
	p.fill("Medium", "print")
	p.focus("URL", `suodi.field('URL')`)
	p.paste("https://shop.example.com/a\nhttps://shop.example.com/b")
	p.sees("2 URLs")
	p.goTo("/new")
	p.press("Create 2 links")
	p.sees("2 links created")
	p.goTo("/new")
	p.sees("Kept from last time")
	p.holds("new-kept-" + p.name)
	p.press("Drop Tags: spring")
	p.fill("URL", "shop.example.com/c")
	p.fill("Custom ending", "plain"+kb.Enter)
	p.sees("/plain")
	made := s.ask("GET", "/v1/links/127.0.0.1/plain", "")
	tags, _ := made["tags"].([]any)
	if utm, _ := made["utm"].(map[string]any); len(tags)+len(utm) > 0 {
		t.Errorf("the next link has the tags %v and the UTM values %v", tags, utm)
	}
}
