package browser_test

import (
	"strconv"
	"testing"
)

// pressIn clicks the element with one of these names in the section with a heading.
func (p *page) pressIn(heading, names string) {
	p.t.Helper()
	p.click(names+" of "+heading, `[...document.querySelectorAll('section')].filter((s) => s.querySelector('h2')?.innerText === `+strconv.Quote(heading)+`)
		.flatMap((s) => [...s.querySelectorAll('button, a')]).find((e) => `+strconv.Quote(names)+`.split('|').includes(e.innerText.trim()))`)
}

// newGroup creates a live code of a kind and adds a code to its first group.
func newGroup(t *testing.T, p *page, slug, kind, next string) {
	p.goTo("/groups")
	p.press("New dynamic QR code|新建活码")
	p.choose("What kind of group?|是哪一类群？", kind)
	if next != "" {
		p.choose("Where do members go next?|接下来引导到哪个群？", next)
	}
	p.fill("Name|群活码的名称", slug)
	p.fill("Fallback URL when no group is open|备用网址", "https://example.org/shop")
	p.fill("Custom ending|短链后缀", slug)
	p.holds("community-" + kind + "-" + p.name)
	p.press("Create|创建")
	p.sees("Choose a picture of the group’s code|选择群二维码图片")
	p.pick("[data-picture]", groupCode(t, kind, "https://weixin.qq.com/g/"+slug))
	p.press("Use this code|使用这个码")
	p.sees("the poster sees the new code|people with a pass see the new code|看到的就是新码")
}

// community follows the steps in control/manual/communities.md from the poster to a flash group and a weekly
// programme. Then it closes the flash group and cares for quiet groups.
func community(t *testing.T, s *system, p *page) {
	stays, flash, paid := "friends-"+p.name, "flash-"+p.name, "paid-"+p.name
	p.signIn(token)
	newGroup(t, p, stays, "benefit", "")
	newGroup(t, p, flash, "flash", stays)
	p.goTo("/groups")
	p.sees("next: " + stays + "|下一步：" + stays)
	p.pressIn(flash, "QR code|二维码")
	p.await("the code for the poster", `document.querySelector('dialog[open] img')?.naturalWidth > 0`)
	p.press("Close|关闭")
	p.pressIn(flash, "Poster|海报")
	p.await("the poster", `document.querySelector('dialog[open] img')?.naturalWidth > 2000`)
	p.holds("poster-" + p.name)
	programme(t, s, p)
	p.goTo("/") // where there are groups
	p.sees("Post in your groups|发到群里")
	p.holds("today-" + p.name)

	p.goTo("/groups")
	p.pressIn(flash, "Close this dynamic QR code|关闭这个活码")
	p.holds("group-close-" + p.name)
	p.submit()
	p.sees(flash + " is closed|已关闭" + flash)
	p.run(navigate(s.Edge + "/" + flash))
	p.await("the farewell", `document.querySelector('a.button')?.href.endsWith('/`+stays+`')`)
	p.holds("farewell-" + p.name)
	p.goTo("/groups/ladder")
	p.sees("Each step may include different people|不代表是同一批人")
	p.sees(flash)
	p.holds("ladder-" + p.name)

	p.goTo("/groups/care")
	p.sees("Nothing to do today|今天没有需要处理的群")
	p.press("Copy today’s text for " + stays + " 1|复制今天的文案：" + stays + " 1 群")
	p.sees("Text for " + stays + " 1 copied|给" + stays + " 1 群的文案已复制")
	p.holds("care-" + p.name)

	newGroup(t, p, paid, "paid", "")
	p.goTo("/groups")
	p.pressIn(paid, "Create a pass|发入群邀请")
	p.fill("Order number or other reference|哪一笔订单？", "order-17")
	p.holds("group-pass-" + p.name)
	p.submit()
	p.sees("with the pass has been copied|入群邀请的网址已复制")
	p.press("Close|关闭")
	p.pressIn(paid, "Revoke all passes|作废所有入群邀请")
	p.submit()
	p.sees("This key signs new passes|这是签发新邀请的密钥")
	p.await("the new key", `document.querySelector('dialog[open] output')?.innerText.length >= 32`)
	p.holds("group-pass-key-" + p.name)
	p.press("Close|关闭")
	p.pressIn(paid, "Edit|修改")
	p.choose("What kind of group?|是哪一类群？", "")
	p.sees("It stays open to everyone for as long as you need it|一直开放，谁都可以进")
	p.press("Save|保存")
	p.sees(paid + " saved|已保存" + paid)
	if pass := s.ask("GET", "/v1/live-codes/127.0.0.1/"+paid, "")["pass"]; pass == true {
		t.Error("a live code without its former kind still asks for a pass")
	}
	p.press("Kinds of groups|群的类别")
	p.fill("Name of the new kind|类别名称", "Course "+p.name)
	p.holds("group-kinds-" + p.name)
	p.press("Save|保存")
	p.press("New dynamic QR code|新建活码")
	p.await("the new kind", `[...document.querySelectorAll('option')].some((o) => o.innerText === 'Course `+p.name+`')`)
}
