package browser_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/lib/qr"
)

const (
	wechat = "Mozilla/5.0 (Linux; Android 14; Pixel 8) AppleWebKit/537.36 (KHTML, like Gecko) Version/4.0 Chrome/116.0.0.0 Mobile Safari/537.36 MicroMessenger/8.0.49.2600(0x28003133) NetType/WIFI Language/zh_CN"
	people = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/137.0.0.0 Safari/537.36"
)

// newLink creates a guarded link, checks the preview of visitors' answers, and visits it.
func newLink(t *testing.T, s *system, p *page) {
	p.value(`localStorage.setItem('next link', '{"domain":"gone.example"}')`) // a stored choice whose domain was deleted
	p.signIn(token)
	slug := "tea-" + p.name
	p.fill("URL|网址", "shop.example.com/2027/spring/new-tea?from=poster")
	p.fill("Custom ending|短链后缀", slug)
	p.sees("available|可以用")
	if p.look.language == "en" {
		p.press("Ask visitors to use a browser")
	}
	p.press("WeChat|微信")
	p.holds("new-" + p.name)
	p.press("Create|创建")
	p.sees("/" + slug)
	p.sees("is asked to use a browser|提示用浏览器打开")
	p.sees("sees what people see|与访客相同")
	p.glimpses("Copied|已复制", func() { p.press("Copy|复制") })
	p.holds("new-result-" + p.name)
	p.click("what WeChat sees", `[...document.querySelectorAll('aside li button')].find((b) => /WeChat|微信/.test(b.innerText))`)
	p.sees("Decided by|依据")
	p.holds("new-why-" + p.name)
	p.press("Close|关闭")
	if !p.narrow { // desktops have no camera button
		p.press("Scan a code|扫一扫")
		p.sees("There is no camera|这里用不了摄像头")
		p.holds("new-scan-" + p.name)
		p.press("Cancel|取消")
	}
	short := s.Edge + "/" + slug
	s.leads(short, people, "https://shop.example.com/2027/spring/new-tea?from=poster")
	if to := s.visit(short, wechat); to != "" {
		t.Errorf("WeChat is led to %q", to)
	}
	// The tiles keep their choice. The slug is taken, so the page suggests another, also when the taken one
	// belongs to a link in the trash.
	gone := "gone-" + p.name
	s.ask("POST", "/v1/links", `{"slug":"`+gone+`","url":"https://example.org/"}`)
	s.send("DELETE", "/v1/links/127.0.0.1/"+gone, "")
	p.fill("URL|网址", "shop.example.com/other")
	p.fill("Custom ending|短链后缀", gone)
	p.sees("Taken. Use " + gone + "-2 instead?|已有人用，换成 " + gone + "-2？")
	p.fill("Custom ending|短链后缀", slug)
	p.press("Taken. Use " + slug + "-2 instead?|已有人用，换成 " + slug + "-2？")
	p.sees("available|可以用")
	p.press("Create|创建")
	p.sees("/" + slug + "-2")
	if to := s.visit(short+"-2", wechat); to != "" {
		t.Errorf("WeChat is led to %q", to)
	}
	if !p.narrow {
		p.fill("URL|网址", "shop.example.com/secret")
		p.press("Click limit|访问次数上限")
		p.fill("Click limit|访问次数上限", "1,000")
		p.press("Fallback URL|失效后跳转")
		p.fill("Fallback URL|失效后跳转", "https://example.org/after")
		p.press("Password|密码")
		p.fill("Password|密码", "open sesame")
		p.press("Create|创建")
		p.await("a form that promises the next link neither a password nor a fallback", `['Password|密码', 'Fallback URL|失效后跳转'].every((name) => suodi.press(name).ariaPressed === 'false')`)
		links, _ := s.ask("GET", "/v1/links?limit=1", "")["links"].([]any)
		made, _ := links[0].(map[string]any)
		if quota, _ := made["quota"].(map[string]any); made["has_password"] != true || quota["visits"] != 1000.0 {
			t.Errorf("has a password: %v; limit: %v", made["has_password"], quota)
		}
	}
	p.goTo("/links/trash")
	p.sees(gone)
	p.holds("trash-" + p.name)
	p.press("Restore " + gone + "|恢复 " + gone)
	p.await("the link's page", `location.pathname.endsWith('/`+gone+`')`)
}

// manyLinks pastes a list, corrects a row, and creates a link for each of several channels.
func manyLinks(t *testing.T, s *system, p *page) {
	p.signIn(token)
	p.focus("URL", `suodi.field('URL|网址')`)
	// A pasted spreadsheet cell is used as text, although the clipboard also has a picture of it.
	p.await("a pasted cell", `(() => {
		const data = new DataTransfer();
		data.setData('text/plain', 'https://shop.example.com/cell');
		data.setData('text/html', '<td>https://shop.example.com/cell</td>');
		data.items.add(new File(['picture'], 'cell.png', { type: 'image/png' }));
		return document.activeElement.dispatchEvent(new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true }));
	})()`)
	p.paste("/poster-a\thttps://shop.example.com/new-tea?shop=north\nhttps://shop.example.com/new-tea?shop=south\nshop,example.com/gift")
	p.sees("3 URLs, 2 ready|3 个网址，2 个可以创建")
	p.sees("after “shop”|“shop”后面")
	p.holds("new-many-" + p.name)
	p.press("Create 2 links|创建 2 条短链")
	p.sees("2 links created|已创建 2 条短链")
	s.leads(s.Edge+"/poster-a", people, "https://shop.example.com/new-tea?shop=north")
	p.fill("URL|网址", "shop.example.com/gift")
	p.press("Create 1 link|创建 1 条短链")
	p.sees("3 links created|已创建 3 条短链")

	p.goTo("/")
	p.focus("URL", `suodi.field('URL|网址')`)
	p.paste("https://weixin.qq.com/g/AwYAAL1\nhttps://weixin.qq.com/g/AwYAAL2") // which are not created
	p.await("a live code for each group", `document.querySelectorAll('li a[href^="/groups?new="]').length === 2`)
	p.press("Cancel|取消")

	p.goTo("/")
	p.focus("URL", `suodi.field('URL|网址')`)
	p.paste("https://shop.example.com/all\nstation\nlibrary\nmuseum\ncinema\nharbour\nschool\nmagazine\nradio")
	p.sees("One link for each of 8 channels|8 个渠道")
	p.await("the end of the list", `(scrollTo(0, 1e6), scrollY > 0)`)
	p.press("Create 8 links|创建 8 条短链")
	p.sees("8 links created|已创建 8 条短链")
	p.await("the heading in view", `scrollY === 0`)
	p.holds("new-many-made-" + p.name)
	p.value(`(URL.createObjectURL = (file) => (file.text().then((text) => (window.saved = text)), 'data:,'))`)
	p.press("QR codes as pictures (ZIP)|二维码图片（ZIP）")
	p.await("a code for each channel", `['station', 'radio'].every((name) => new RegExp(name + '-\\w+\\.png').test(window.saved))`)
	links, _ := s.ask("GET", "/v1/links?limit=1", "")["links"].([]any)
	if title, _ := links[0].(map[string]any)["title"].(string); title != "radio" && title != "magazine" {
		t.Errorf("the last link has the title %q", title)
	}
}

// photographed creates a link from a picture of a QR code, as on an old poster.
func photographed(t *testing.T, _ *system, p *page) {
	code, err := qr.Encode("https://old.example.com/poster", qr.Options{Size: 900})
	if err != nil {
		t.Fatal(err)
	}
	var poster bytes.Buffer
	if err := code.PNG(&poster); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "poster.png")
	if err := os.WriteFile(file, poster.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	p.signIn(token)
	p.sees("Take a photo|拍一张")
	for {
		p.pick("input[capture]", file)
		p.await("an answer", `suodi.field('URL|网址').value || suodi.text().includes('没有二维码')`)
		if p.value(`suodi.field('URL|网址').value`) == "https://old.example.com/poster" {
			break // on a busy machine the search in a picture may time out
		}
	}
	none := filepath.Join(t.TempDir(), "none.png")
	if err := os.WriteFile(none, []byte("no picture"), 0o600); err != nil {
		t.Fatal(err)
	}
	p.pick("input[capture]", none)
	p.sees("is not a picture|不是能识别的图片")
	// Bookmarklets and share menus open the page with an address.
	p.goTo("/new?url=https%3A%2F%2Fexample.org%2Fa%3Fb%3Dc")
	p.await("the shared address", `suodi.field('URL|网址')?.value === 'https://example.org/a?b=c'`)
	if strings.Contains(p.value(`location.href`), "code=") {
		t.Error("the page's address still has the parameters")
	}
}
