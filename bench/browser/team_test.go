package browser_test

import (
	"bytes"
	"context"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/webauthn"
	"github.com/chromedp/chromedp"

	"suodi/control/access/signin/signintest"
	"suodi/control/lib/qr"
)

// withPasskeys gives the page's device a reader for fingerprints, which always sees the right finger.
func (p *page) withPasskeys() *page {
	p.t.Helper()
	p.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, webauthn.Enable, webauthn.EnableParams{})
		if err == nil {
			_, err = cdp.Call(ctx, t, webauthn.AddVirtualAuthenticator, webauthn.AddVirtualAuthenticatorParams{Options: &webauthn.VirtualAuthenticatorOptions{
				Protocol: "ctap2", Transport: "internal", HasResidentKey: true, HasUserVerification: true, IsUserVerified: true, AutomaticPresenceSimulation: true,
			}})
		}
		return err
	}))
	return p
}

// reads says which of these paths of the API show a text to whoever is signed in: one digit for each.
func (p *page) reads(text string, paths ...string) string {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	got, err := chromedp.Run(ctx, chromedp.Evaluate[string](`Promise.all(`+strconv.Quote(strings.Join(paths, " "))+`.split(' ').map((path) => fetch(path)
		.then(async (r) => r.ok && (await r.text()).includes(`+strconv.Quote(text)+`) ? '1' : '0'))).then((all) => all.join(''))`, chromedp.EvalAwaitPromise))
	if err != nil {
		p.fail("%v", err)
	}
	return got
}

// team lets an owner invite four people with four roles, on desks and phones, in both languages. Each sees what
// they should and nothing else, also through the API. One signs in a phone with a code, one comes through a
// provider, one loses the role while a form is open, one leaves.
func team(t *testing.T, s *system, first *page) {
	home := strings.Replace(s.API, "127.0.0.1", "localhost", 1) // there are no passkeys at addresses
	there := func(link string) string { return home + link[strings.Index(link, "/join"):] }
	foreign, _ := s.newest()["slug"].(string)
	s.ask("PUT", "/v1/spaces/harbour", `{"title":"Harbour shop"}`)
	s.ask("POST", "/v1/links", `{"url":"https://example.com/shared","slug":"shared","space":"harbour"}`)
	s.leads(s.Edge+"/"+foreign, people, "https://example.com/first") // so that there are figures

	owner := open(first.ctx, t, home, first.look).withPasskeys()
	owner.run(navigate(there(s.ask("POST", "/v1/invitations", `{"name":"Mia Brandt","role":"owner"}`)["url"].(string))))
	owner.sees("There is no password to remember|不用记密码")
	owner.holds("join-passkey-" + owner.name)
	owner.press(withPasskey)
	owner.await("a session", `localStorage.getItem('signed-in')`)

	// What they read of: a foreign link in lists, search, its history, its figures, exports and events.
	paths := []string{"/v1/links", "/v1/links?q=example.com/first", "/v1/links/127.0.0.1/" + foreign + "/history", "/v1/stats/top?by=slug", "/v1/exports", "/v1/events"}
	for _, who := range []struct {
		name, address, may, where string
		look                      look // where the owner is at a desk, in English
		foreign, shared           string
		misses                    string // in the menu
	}{
		{"Jonas Weil", "", "editor", "", desk.in("zh"), "111111", "1", "Administration|规则|设置"},
		{"Leyla Aydin", "", "member", "space/harbour", desk, "000000", "1", "Administration|规则|设置"},
		{"Front desk 🛎 " + strings.Repeat("x", 186), "", "creator", "", phone, "000000", "0", "Administration|Results|规则|设置|数据"},
		{"<b>طارق</b>", "tariq@example.com", "viewer", "", phone.in("zh"), "111111", "1", "Administration|新建|规则|设置"},
	} {
		owner.goTo("/settings/people")
		if owner.narrow {
			owner.press("Invite a colleague|邀请同事")
		}
		owner.fill("Name|名字", who.name)
		if who.address != "" {
			owner.fill("E-mail address|邮箱", who.address)
		}
		owner.click(who.may, `document.querySelector('[type=radio][value=`+who.may+`]')`)
		if who.where != "" {
			owner.choose("Where?|范围", who.where)
		}
		owner.press("Create the invitation|生成邀请")
		owner.sees("The invitation is ready|邀请已生成")
		if first.narrow {
			who.look = who.look.turned()
		}
		theirs := open(first.ctx, t, home, who.look).withPasskeys()
		theirs.run(navigate(owner.value(`document.querySelector('.ready input').value`)))
		theirs.sees("Mia Brandt")
		theirs.holds("join-" + who.may + "-" + theirs.name)
		if who.may != "viewer" {
			theirs.press(withPasskey)
		} else {
			theirs.press("Use a password instead|改用密码")
			theirs.fill("Choose a password|设一个密码", "quiet lantern 7")
			theirs.press("Save the password and sign in|保存密码并登录")
		}
		theirs.await("the menu", `localStorage.getItem('signed-in') && document.querySelector('nav')`)
		if who.may == "viewer" {
			throughProvider(t, s, theirs, who.name, who.address)
		}
		theirs.misses(who.misses)
		if got := theirs.reads(foreign, paths...); got != who.foreign {
			t.Errorf("%s reads of a foreign link in %s: %s; want %s", who.name, paths, got, who.foreign)
		}
		if got := theirs.reads("example.com/shared", "/v1/links"); got != who.shared {
			t.Errorf("%s reads of a shared link: %s", who.name, got)
		}
		if got := theirs.reads("name", "/v1/users"); got != "0" {
			t.Errorf("%s lists people", who.name)
		}
		switch who.may {
		case "member":
			scan(t, theirs, open(first.ctx, t, home, theirs.look.turned()))
		case "creator": // an owner takes the role away while the form is open
			theirs.fill("URL|网址", "shop.example.com/late")
			s.ask("PATCH", "/v1/users/"+url.PathEscape(who.name), `{"roles":[{"role":"viewer"}]}`)
			theirs.press("Create|创建")
			theirs.sees("Your role does not allow this|您的角色不能这样做")
			if typed := theirs.value(`suodi.field('URL|网址').value`); typed != "shop.example.com/late" {
				t.Errorf("what was typed is now %q", typed)
			}
		case "editor":
			theirs.fill("URL|网址", "shop.example.com/jonas")
			theirs.press("Create|创建")
			theirs.await("his link", `document.querySelector('aside.made')`)
		}
	}

	slug, _ := s.newest()["slug"].(string)
	owner.goTo("/settings/people")
	owner.sees("<b>طارق</b>")
	owner.holds("team-" + owner.name)
	owner.press("More: Jonas Weil|更多: Jonas Weil")
	owner.press("Remove|移除")
	owner.submit()
	owner.sees("Cannot sign in|不能登录")
	owner.goTo("/links/127.0.0.1/" + slug)
	owner.sees("by Jonas Weil|Jonas Weil ")
	s.leads(s.Edge+"/"+slug, people, "https://shop.example.com/jonas")
	if !first.narrow {
		guests(s, owner, open(first.ctx, t, home, phone.in("zh")))
	}
}

// withPasskey is the button that makes a passkey.
const withPasskey = "Sign in with this computer|Sign in with this phone|用这台电脑登录|用这部手机登录"

// throughProvider lets somebody sign out, and in again at a provider, which knows them by their address.
func throughProvider(t *testing.T, s *system, p *page, name, address string) {
	at := signintest.Start(t, p.home+"/signin/company/callback")
	at.Do(signintest.Next{Keys: 1, Person: map[string]any{"sub": "1", "name": "Tariq", "email": address, "email_verified": true}})
	s.ask("PUT", "/v1/providers/company", `{"title":"Company","issuer":"`+at.Issuer+`","client_id":"`+signintest.Client+`","client_secret":"`+signintest.Secret+`"}`)
	p.press(name)
	p.press("Sign out|退出登录")
	p.press("Sign in with Company|用 Company 登录")
	p.await("the menu", `localStorage.getItem('signed-in') && document.querySelector('nav')`)
}

// guests opens a domain to everybody. Somebody makes a link without signing in, and reports it; the owner blocks it.
func guests(s *system, owner, guest *page) {
	guest.goTo("/guest")
	guest.sees("登录后才能在这里新建短链")
	owner.goTo("/settings")
	owner.press("Edit 127.0.0.1|Edit")
	owner.press("Anyone can create links without signing in")
	owner.holds("guests-domain-" + owner.name)
	owner.press("Save")
	owner.sees("127.0.0.1 saved")
	guest.goTo("/")
	guest.press("不登录，直接新建短链")
	guest.fill("网址", "shop.example.com/guest")
	guest.holds("guest-" + guest.name)
	guest.press("创建")
	guest.sees("前有效")
	guest.holds("guest-made-" + guest.name)
	short := guest.value(`document.querySelector('h2 a').href`)
	s.leads(short, people, "https://shop.example.com/guest")
	guest.run(navigate(short + "+"))
	guest.holds("guest-preview-" + guest.name)
	guest.press("Report this link|举报这个链接")
	guest.press("垃圾广告")
	guest.holds("report-" + guest.name)
	guest.press("举报")
	guest.sees("谢谢")
	owner.goTo("/links")
	owner.press("Reported")
	owner.sees("shop.example.com/guest")
	owner.holds("reports-" + owner.name)
	owner.press("Block the link: " + short[strings.LastIndex(short, "/")+1:])
	owner.sees("No links have been reported")
	s.leads(short, people, "")
}

// scan signs in a phone with the code that a laptop shows, and signs in there with a passkey again.
func scan(t *testing.T, laptop, phone *page) {
	laptop.goTo("/account")
	laptop.press("Show the code|显示二维码")
	laptop.await("the code", `(() => { const code = document.querySelector('main img'); code?.scrollIntoView({ block: 'center' }); return code?.complete; })()`)
	laptop.holds("account-code-" + laptop.name)
	shot, err := chromedp.Run(laptop.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		t.Fatal(err)
	}
	codes, err := qr.Decode(t.Context(), bytes.NewReader(shot), qr.Limits{})
	if err != nil || len(codes) != 1 {
		t.Fatalf("the laptop shows %v, %v", codes, err)
	}
	phone.run(navigate(codes[0].Text))
	phone.sees("Confirm on your other device|请在那边确认")
	phone.holds("confirm-" + phone.name)
	laptop.sees("wants to sign in as you|想用这个账号登录")
	laptop.holds("account-asks-" + laptop.name)
	laptop.press("Yes, this is me|是我")
	laptop.sees("The other device is signed in|另一台设备已登录")
	phone.await("a session", `localStorage.getItem('signed-in')`)
	phone.goTo("/account")
	phone.sees("Leyla Aydin")
	phone.holds("account-" + phone.name)

	laptop.press("Leyla Aydin")
	laptop.press("Sign out|退出登录")
	laptop.press("Use a passkey|用通行密钥登录")
	laptop.sees("Signed-in browsers|已登录的浏览器")
}
