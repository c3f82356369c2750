package browser_test

import (
	"strings"
	"testing"

	"suodi/control/access/signin/signintest"
)

// join opens an invitation and signs in with a password. It gives a name if the invitation has none.
func (p *page) join(address, name, password string) {
	p.t.Helper()
	p.run(navigate(address))
	p.sees("What is your name?|怎么称呼？")
	if hash := p.value(`location.hash + document.referrer`); hash != "" {
		p.t.Errorf("the invitation's code stays in the address: %s", hash)
	}
	if name != "" {
		p.fill("What is your name?|怎么称呼？", name)
	}
	p.fill("Choose a password|设一个密码", password)
	p.press("Save the password and sign in|保存密码并登录")
}

// colleagues lets an owner invite a colleague, who sees and changes only her own links, and remove her: the
// link stays, and her name with it.
func colleagues(t *testing.T, s *system, p *page) {
	invited := s.ask("POST", "/v1/invitations", `{"name":"Mia Brandt","role":"owner"}`)
	p.join(invited["url"].(string), "", "harbour kettle 9")
	p.press("Mia Brandt")
	p.press("My account|我的账号")
	p.sees("Can manage everything · Everywhere|全部管理 · 全部短链")
	p.goTo("/settings/people")
	if p.narrow {
		p.press("Invite a colleague|邀请同事")
	}
	p.fill("Name|名字", "Noor")
	p.press("Create the invitation|生成邀请")
	p.sees("The invitation is ready|邀请已生成")
	p.sees("invitation expires in|还没加入")
	p.holds("people-invited-" + p.name)
	invitation := p.value(`document.querySelector('.ready input').value`)

	her := open(p.ctx, t, s.API, p.look)
	her.join(invitation, "Noor Haddad", "short")
	her.sees("use at least 10|至少用 10")
	her.holds("join-" + p.name)
	her.join(s.API+"/join", "Noor Haddad", "quiet lantern 7") // loaded again
	her.await("a session", `localStorage.getItem('signed-in')`)
	her.fill("URL|网址", "shop.example.com/noor")
	her.press("Create|创建")
	her.await("her link", `document.querySelector('aside.made')`)
	slug, _ := s.newest()["slug"].(string)
	her.goTo("/links")
	her.sees(slug)
	her.sees("1 link|1 条")
	her.misses("example.com/first|Settings|设置|Rules|规则")
	her.holds("links-own-" + p.name)
	her.goTo("/account")
	her.press("Change my details|修改资料")
	her.fill("E-mail address|邮箱", "noor@example.com")
	her.fill("Current password|当前密码", "something else")
	her.submit()
	her.sees("not your current password|当前密码不对")
	her.holds("account-details-" + her.name)
	her.fill("Current password|当前密码", "quiet lantern 7")
	her.submit()
	her.sees("noor@example.com")
	her.await("the page", `!document.querySelector('dialog[open]')`)
	her.fill("Current password|当前密码", "something else")
	her.fill("New password|新密码", "quiet lantern 8")
	her.press("Change password|修改密码")
	her.sees("not your current password|当前密码不对")
	her.fill("Current password|当前密码", "quiet lantern 7")
	her.press("Change password|修改密码")
	her.sees("Password changed|密码已修改")
	her.holds("account-" + p.name)
	her.press("Noor Haddad")
	her.press("Sign out|退出登录")
	her.fill("Name or e-mail address|名字或邮箱", "noor haddad")
	her.fill("Password|密码", "quiet lantern 8")
	her.press("Sign in|登录")
	her.sees("Signed-in browsers|已登录的浏览器")

	p.goTo("/settings/people")
	p.sees("Can edit their own and shared links|可改自己和共享的")
	p.press("More: Noor Haddad|更多: Noor Haddad")
	p.press("Remove|移除")
	p.sees("Their link will keep working|1 条短链照常使用")
	p.holds("people-remove-" + p.name)
	p.submit()
	p.sees("Cannot sign in|不能登录")
	users, _ := s.ask("GET", "/v1/users", "")["users"].([]any)
	p.press("More: Noor Haddad|更多: Noor Haddad")
	p.press("Hand over links or erase name|把短链交给别人，或删除名字")
	p.choose("Who will take over the links?|短链交给谁？", users[0].(map[string]any)["id"].(string))
	p.submit()
	p.sees("belongs to Mia Brandt|现在归 Mia Brandt")
	p.holds("people-" + p.name)
	her.goTo("/links")
	her.sees("Your access has ended|访问权限已被收回")
	her.sees("Ask Mia Brandt|联系 Mia Brandt")
	her.holds("removed-" + her.name)
	p.goTo("/links/127.0.0.1/" + slug)
	p.sees("by Noor Haddad|Noor Haddad ")
	p.await("her name in the history", `[...document.querySelectorAll('aside li')].some((e) => e.innerText.includes('Noor Haddad'))`)
	s.leads(s.Edge+"/"+slug, people, "https://shop.example.com/noor")
	if link := s.ask("GET", "/v1/links/127.0.0.1/"+slug, ""); !strings.HasPrefix(link["created_by"].(string), "u") {
		t.Errorf("it was created by %v", link["created_by"])
	}
}

// signOn signs in through a provider on another site: on the way back from there, browsers send no cookies
// that are strictly for this one.
func signOn(t *testing.T, s *system, p *page) {
	at := signintest.Start(t, s.API+"/signin/company/callback")
	p.signIn(token)
	p.goTo("/settings/signin")
	p.press("Add a provider|添加登录方式")
	p.fill("Name|名称", "company")
	p.fill("Button text|按钮上的文字", "Company")
	p.fill("Issuer URL|登录服务的地址", at.Issuer)
	p.fill("Client ID", signintest.Client)
	p.fill("Client secret", signintest.Secret)
	p.fill("Groups claim|群组所在的 claim", "groups")
	p.fill("Roles by group|各群组的角色", "links = editor")
	p.holds("provider-" + p.name)
	p.press("Save|保存")
	p.sees("company saved|company 已保存")

	her := open(p.ctx, t, s.API, p.look)
	at.Do(signintest.Next{Keys: 1, Person: map[string]any{"sub": "2", "name": "Mia", "groups": []string{"links"}}})
	p.press("Test company|测试 company")
	p.sees("must allow this redirect URL|必须允许这个回调地址")
	p.holds("provider-test-" + p.name)
	her.run(navigate(p.value(`document.querySelector('dialog a[target]').href`)))
	her.sees("This was a test|这只是测试")
	p.sees("Would become the new user Mia|会成为新用户 Mia")
	p.holds("provider-result-" + p.name)
	p.press("Close|关闭")

	her = open(p.ctx, t, s.API, p.look)
	her.goTo("/links")
	at.Do(signintest.Next{Keys: 1, Person: map[string]any{"sub": "1", "name": "Mia", "groups": []string{"cooks"}}})
	her.press("Sign in with Company|用 Company 登录")
	her.sees("give you no role here: cooks|没有角色：cooks")
	her.holds("sign-on-" + p.name)
	at.Do(signintest.Next{Keys: 1, Person: map[string]any{"sub": "2", "name": "Mia", "groups": []string{"links"}}})
	her.press("Sign in with Company|用 Company 登录")
	her.sees("Mia")
	her.await("a session", `localStorage.getItem('signed-in')`)
}
