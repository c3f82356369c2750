package browser_test

import "testing"

// oldAddresses makes a redirect within a site, finds its chain, and is kept from closing it to a loop.
func oldAddresses(_ *testing.T, s *system, p *page) {
	s.ask("POST", "/v1/links", `{"slug":"%D6%D0/","url":"/tea","if_missing":true}`)
	p.signIn(token)
	p.fill("URL|网址", "/%D6%D0/")
	p.fill("Custom ending|短链后缀", "p.php?id=5")
	p.press("Create|创建")
	p.await("the new link", `suodi.text().includes('/p.php?id=5')`)
	s.leads(s.Edge+"/p.php?from=poster&id=5", people, "/%D6%D0/")

	p.goTo("/links")
	p.press("Chains|跳转链")
	p.sees("/%D6%D0/ → /tea")

	p.goTo("/links/127.0.0.1/%25D6%25D0%2F")
	p.sees("Only if the page is missing|仅在页面不存在时跳转")
	p.fill("Leads to|目标网址", "/p.php?id=5")
	p.press("Save|保存")
	p.sees("in a circle|绕回原处")
}
