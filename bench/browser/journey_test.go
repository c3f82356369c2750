package browser_test

import "testing"

// TestBrowser runs all journeys, each on a system of its own, in one browser.
func TestBrowser(t *testing.T) {
	browser := browse(t)
	for _, journey := range []struct {
		name string
		look look
		walk func(*testing.T, *system, *page)
	}{
		{"first start", desk, firstStart},
		{"sign in", phone.in("zh"), signIn},
		{"slow line", phone.in("zh"), slowLine},
		{"many links", phone, manyLinks},
		{"photographed code", phone.in("zh"), photographed},
		{"new link", desk.in("zh"), newLink},
		{"new link", phone, newLink},
		{"first paste", phone.in("zh"), firstPaste},
		{"guest form", phone.in("zh"), guestForm},
		{"guest form", desk, guestForm},
		{"drafts", desk, drafts},
		{"every kind", desk, everyKind},
		{"old addresses", desk, oldAddresses},
		{"old addresses", phone.in("zh"), oldAddresses},
		{"manage", desk, manage},
		{"manage", phone.in("zh"), manage},
		{"mend", desk.in("zh"), mend},
		{"mend", phone, mend},
		{"numbers", phone.in("zh"), numbers},
		{"numbers", look{width: 768, height: 1000, language: "en"}, numbers},
		{"campaign", desk, campaign},
		{"campaign", phone.in("zh"), campaign},
		{"split winner", desk, splitWinner},
		{"split winner", phone.in("zh"), splitWinner},
		{"branches", desk, branches},
		{"branches", phone.in("zh"), branches},
		{"rare steps", desk, rareSteps},
		{"example", desk, exampleShop},
		{"example", phone.in("zh"), exampleShop},
		{"move a site", desk, moveSite},
		{"move a site", phone.in("zh"), moveSite},
		{"read only", desk, readOnly},
		{"change rules", look{width: 1440, height: 950, language: "en", dark: true}, changeRules},
		{"change rules", phone.in("zh"), changeRules},
		{"guard lists", phone.in("zh"), guardLists},
		{"import a file", desk, importFile},
		{"import a file", phone.in("zh"), importFile},
		{"live code", phone.in("zh"), liveCode},
		{"live code", desk, liveCode},
		{"community", phone.in("zh"), community},
		{"community", phone, community},
		{"customers", phone.in("zh"), customers},
		{"templates", phone.in("zh"), templates},
		{"colleagues", desk, colleagues},
		{"colleagues", phone.in("zh"), colleagues},
		{"team", desk, team},
		{"team", phone.in("zh"), team},
		{"space on a domain", desk, spaceOnDomain},
		{"adopt", desk, adopt},
		{"sign on", desk, signOn},
		{"operate", desk.in("zh"), operate},
		{"operate", phone, operate},
		{"slips", phone, slips},
	} {
		t.Run(journey.name+" "+journey.look.String(), func(t *testing.T) {
			t.Parallel()
			s := start(t)
			if journey.name != "first start" { // without links the form is shorter
				s.ask("POST", "/v1/links", `{"url":"https://example.com/first"}`)
			}
			journey.walk(t, s, open(browser, t, s.API, journey.look))
		})
	}
}

// firstStart opens the sign-in address that suodi dev prints, which works only once.
func firstStart(t *testing.T, s *system, p *page) {
	p.run(navigate(s.Console))
	p.sees("Which URL do you want to shorten?")
	// The size of everything that the page loads, as transferred.
	if size := p.value(`performance.getEntries().filter((e) => /\/$|\/assets\//.test(e.name)).reduce((n, e) => n + (e.transferSize ?? 0), 0) <= 100 * 1024`); size != "true" {
		t.Error("the first load is over 100 KB")
	}
	p.holds("first-start-" + p.name)
	p.press("admin")
	p.press("Sign out")
	p.sees("Sign in with a token")
	p.run(navigate(s.Console))
	p.run(navigate("about:blank"), navigate(s.Console))
	p.sees("Sign in with a token")
	p.holds("sign-in-" + p.name)
}

func signIn(_ *testing.T, _ *system, p *page) {
	p.goTo("/")
	p.press("登录")
	p.sees("填写名字。")
	p.fill("名字或邮箱", "nobody")
	p.fill("密码", "wrong password")
	p.press("登录")
	p.sees("名字或密码不对")
	p.press("用令牌登录")
	p.press("登录")
	p.sees("把令牌粘贴到这里")
	p.fill("令牌", "wrong token")
	p.press("登录")
	p.sees("已撤销")
	p.holds("sign-in-wrong-" + p.name)
	p.signIn(token)
	p.press("admin")
	p.press("已登录的浏览器")
	p.sees("当前")
	p.holds("sessions-" + p.name)
	p.press("退出")
	p.sees("用令牌登录")
}
