package browser_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"suodi/control/lib/qr"
)

// groupCode writes a picture of a group's code, like one saved by an app.
func groupCode(t *testing.T, name, text string) string {
	t.Helper()
	code, err := qr.Encode(text, qr.Options{Size: 600})
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := code.PNG(&b); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), name+".png")
	if err := os.WriteFile(file, b.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// liveCode creates a live code, replaces a group's code through a signed link in three taps, undoes that,
// and checks the visitors' page. The new code of a full group is for another group.
func liveCode(t *testing.T, s *system, p *page) {
	slug := "group-" + p.name
	p.signIn(token)
	p.goTo("/groups")
	p.press("New dynamic QR code|新建活码")
	p.fill("Name|群活码的名称", "Members "+p.name)
	p.fill("Groups, in the order they fill up|群名，前一个满了再用下一个", "Members 1\nMembers 2")
	p.fill("Fallback URL when no group is open|备用网址", "https://example.org/full")
	p.fill("Custom ending|短链后缀", slug)
	p.holds("group-new-" + p.name)
	p.press("Create|创建")
	p.sees("Choose a picture of the group’s code|选择群二维码图片")
	p.goTo("/groups")
	p.sees("no code yet|还没有群码")
	p.holds("groups-" + p.name)

	link := s.ask("POST", "/v1/live-codes/127.0.0.1/"+slug+"/slots/1/link", "")
	replace, _ := link["token"].(string)
	p.run(navigate("about:blank"), navigate(s.API+"/replace#"+replace))
	p.sees("Choose a picture of the group’s code|选择群二维码图片")
	p.holds("group-replace-" + p.name)
	p.pick("[data-picture]", groupCode(t, "poster", s.Edge+"/"+slug))
	p.sees("like the one on the poster|海报上的码")
	p.pick("[data-picture]", groupCode(t, "group", "https://weixin.qq.com/g/"+p.name))
	p.sees("an invitation to a WeChat group|这是微信群二维码")
	p.holds("group-read-" + p.name)
	p.press("Use this code|使用这个码")
	p.sees("the poster sees the new code|看到的就是新码")
	p.holds("group-done-" + p.name)
	page := s.Edge + "/" + slug
	p.run(navigate(page))
	p.await("the code on the visitors' page, whole in the first screen", `(() => {
		const code = document.querySelector('img');
		return code?.complete && code.naturalWidth > 240 && code.getBoundingClientRect().width >= 240 && code.getBoundingClientRect().bottom <= innerHeight;
	})()`)

	p.run(navigate("about:blank"), navigate(s.API+"/replace#"+replace))
	p.sees("Choose a picture of the group’s code|选择群二维码图片")
	p.pick("[data-picture]", groupCode(t, "next", "https://weixin.qq.com/g/next-"+p.name))
	p.press("Use this code|确认更换")
	p.press("Undo and restore the old code|撤回，用回旧的")
	p.sees("The old code has been restored|已经用回旧的群码")
	slot, _ := s.ask("GET", "/v1/live-codes/127.0.0.1/"+slug+"/slots/1", "")["slot"].(map[string]any)
	if url, _ := slot["url"].(string); !strings.HasSuffix(url, "/g/"+p.name) {
		t.Errorf("after the undo the group has %q", url)
	}

	s.ask("PATCH", "/v1/live-codes/127.0.0.1/"+slug+"/slots/1", `{"members":200}`)
	p.run(navigate("about:blank"), navigate(s.API+"/replace#"+replace))
	p.sees("Choose a picture of the group’s code|选择群二维码图片")
	p.pick("[data-picture]", groupCode(t, "full", "https://weixin.qq.com/g/full-"+p.name))
	p.sees("Is it the same group or a different one?|还是原来的群，还是换了一个群？")
	p.holds("group-whose-" + p.name)
	p.press("A different group|换了一个群")
	p.press("Use this code|确认更换")
	p.sees("the poster sees the new code|看到的就是新码")
	p.sees("Places left 200|剩余名额 200")

	const second = "Members 2 no code yet|Members 2 还没有群码"
	p.goTo("/groups")
	p.sees(second)
	p.press("More: Members 2|更多: Members 2")
	p.holds("group-menu-" + p.name)
	p.press("Remove|移除")
	p.hold()
	p.misses(second)
	p.press("Undo|撤回")
	p.sees(second)
	p.press("More: Members 2|更多: Members 2")
	p.press("Pause|暂停")
	p.sees("Members 2 paused|Members 2 已暂停")
	p.press("More: Members 1|更多: Members 1")
	p.press("Enter member count|填写群人数")
	p.fill("Members in the group now|群里现在几个人", "150")
	p.press("Save|保存")
	p.sees("150 members at last count|上次统计 150 人")
	editLiveCode(t, s, p, slug)
}

// editLiveCode edits a live code in the console while others change it, too: their counts are kept, and
// for conflicting fields the user chooses.
func editLiveCode(t *testing.T, s *system, p *page, slug string) {
	title, at := "Members "+p.name, "/v1/links/127.0.0.1/"+slug
	p.pressIn(title, "Edit|修改")
	p.fill("Notice|提示", "Wednesdays")
	p.press("Move down|下移")
	p.press("Add a group|加一个群")
	p.focus("the new group's name", `[...document.querySelectorAll('fieldset')].at(-1).querySelector('input')`)
	p.run(chromedp.KeyEvent("North"))
	p.holds("group-edit-" + p.name)
	s.ask("PATCH", "/v1/live-codes/127.0.0.1/"+slug+"/slots/1", `{"members":160}`)
	p.press("Save|保存")
	p.sees(title + " saved|已保存" + title)
	var is struct {
		Live struct {
			Notice string
			Slots  []struct {
				ID, Members int
				Name, URL   string
			}
		}
	}
	if err := json.Unmarshal(s.send("GET", at, ""), &is); err != nil || is.Live.Notice != "Wednesdays" || len(is.Live.Slots) != 3 ||
		is.Live.Slots[0].ID != 2 || is.Live.Slots[1].Members != 160 || is.Live.Slots[1].URL == "" || is.Live.Slots[2].Name != "North" {
		t.Fatalf("saved %+v, %v", is, err)
	}

	p.pressIn(title, "Edit|修改")
	p.fill("Notice|提示", "Thursdays")
	s.ask("PATCH", at, `{"live":{"notice":"Fridays"}}`)
	p.press("Save|保存")
	p.sees("Someone else has changed this|刚刚有人改过")
	p.sees("Fridays")
	p.holds("group-edit-conflict-" + p.name)
	p.press("Save mine instead|用我的替换")
	p.misses("Add a group|加一个群")
	if err := json.Unmarshal(s.send("GET", at, ""), &is); err != nil || is.Live.Notice != "Thursdays" {
		t.Errorf("after the choice the notice is %q, %v", is.Live.Notice, err)
	}
}
