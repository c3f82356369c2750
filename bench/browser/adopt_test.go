package browser_test

import (
	"strings"
	"testing"
)

// adopt finds what has been paused since its author's token was revoked, and adopts it.
func adopt(t *testing.T, s *system, p *page) {
	s.ask("PUT", "/v1/spaces/harbour", `{"title":"Harbour shop"}`)
	made := s.ask("POST", "/v1/tokens", `{"name":"agency","scopes":["admin"]}`)
	agency := *s
	agency.token = made["token"].(string)
	agency.ask("PUT", "/v1/campaigns/spring", `{"title":"Spring","space":"harbour"}`)
	agency.ask("PUT", "/v1/webhooks/ops", `{"url":"`+s.Edge+`/hook","events":["link.banned"]}`)
	partner := agency.ask("PUT", "/v1/partners/li", `{"title":"Li","space":"harbour"}`)["url"].(string)
	shared := agency.ask("POST", "/v1/shares", `{"campaign":"spring"}`)["url"].(string)
	s.send("DELETE", "/v1/tokens/"+made["id"].(string), "")

	for _, address := range []string{shared, partner} {
		p.goTo(address[strings.LastIndex(address, "/"):])
		p.sees("it is paused until somebody|暂停")
	}

	p.signIn(token)
	takeOver := func(name, paused string) {
		t.Helper()
		p.sees(paused)
		p.holds("orphaned-" + name + "-" + p.name)
		p.click("Adopt", `[...document.querySelectorAll('.orphaned button')].at(-1)`)
		p.misses(paused)
	}
	p.goTo("/results/spring")
	p.sees("Only links in “Harbour shop” count.|只计入“Harbour shop”里的短链。")
	takeOver("campaign", "shared pages are paused|提醒和分享页面已暂停")
	takeOver("share", "A shared page is paused|一个分享页面已暂停")
	p.goTo("/customers/partners")
	p.sees("Paused until adopted|等待接管")
	p.goTo("/customers/partners/li")
	takeOver("partner", "page is paused|页面已暂停")
	p.goTo("/settings/webhooks")
	takeOver("webhook", "This webhook is paused|这个通知已暂停")

	p.goTo(shared[strings.LastIndex(shared, "/"):])
	p.sees("Spring")
}

// spaceOnDomain invites somebody into a space on one domain.
func spaceOnDomain(t *testing.T, s *system, p *page) {
	s.ask("PUT", "/v1/spaces/harbour", `{"title":"Harbour shop"}`)
	s.ask("PUT", "/v1/domains/go.example.com", `{}`)
	p.signIn(token)
	p.goTo("/settings/people")
	p.choose("Where?|范围", "space/harbour")
	p.choose("On which domain?|限定域名", "go.example.com")
	p.press("Create the invitation|生成邀请")
	p.sees("The invitation is ready|邀请已生成")
	p.holds("space-on-domain-" + p.name)
	invitations := string(s.send("GET", "/v1/invitations", ""))
	if !strings.Contains(invitations, `"domain":"go.example.com","space":"harbour"`) {
		t.Errorf("the role is not for the space on the domain: %s", invitations)
	}
}
