package api_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// agency has the clients A and B. Each has a space on the shared domain, and B has a domain of its own as well.
type agency struct {
	*node
	member, owner, editor *node // of A: in its space, and on its domain
}

func openAgency(t *testing.T) agency {
	t.Helper()
	n := open(t)
	for _, path := range []string{"spaces/a", "spaces/b", "domains/a.example", "domains/b.example"} {
		n.do("PUT", "/v1/"+path, `{}`).want(200)
	}
	n.do("POST", "/v1/links", `{"slug":"ours","space":"a","title":"Our sale","tags":["spring"],"url":"https://example.org/a"}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"sale","space":"b","title":"Secret sale","tags":["spring"],"url":"https://example.org/b"}`).want(201)
	n.count(visit{domain: "go.example.com", slug: "ours", people: 2}, visit{domain: "go.example.com", slug: "sale", people: 25})
	n.awaitSearches()
	n.invite("Bea", `"role":"owner","domain":"b.example"`)
	return agency{
		node:   n,
		member: n.invite("Ann", `"role":"member","space":"a"`),
		owner:  n.invite("Abe", `"role":"owner","space":"a"`),
		editor: n.invite("Al", `"role":"editor","domain":"a.example"`),
	}
}

// Whatever a client makes of its campaign, the agency's page and the agency itself get that client's figures.
func TestCampaignKeepsItsPlace(t *testing.T) { onOneDay(t, testCampaignKeepsItsPlace) }

func testCampaignKeepsItsPlace(t *testing.T) {
	n := openAgency(t)
	n.do("PUT", "/v1/campaigns/theirs", `{"space":"b","title":"Secret launch"}`).want(200)
	for maker, by := range map[string]*node{"member": n.member, "agency": n.node} {
		path := "/v1/campaigns/" + maker
		by.do("PUT", path, `{"space":"a"}`).want(200)
		key := keyOf(n.do("POST", "/v1/shares", `{"campaign":"`+maker+`"}`).want(201))
		for fields, people := range map[string]int{`{}`: 2, `{"tag":"spring"}`: 2, `{"compare":"theirs"}`: 2, `{"links":["go.example.com/sale"]}`: 0} {
			n.member.do("PUT", path, fields).want(200).is("a", "place", "space")
			n.do("PATCH", path, `{"title":"Ours"}`).want(200)
			time.Sleep(time.Minute) // for which pages are kept
			page := n.as("").do("POST", "/v1/shares/read", `{"key":"`+key+`"}`).want(200).is(people, "results", "now", "people")
			if strings.Contains(string(page.body), "Secret") {
				t.Errorf("%s: %s", fields, page.body)
			}
			n.do("GET", "/v1/results?saved="+maker, "").want(200).is(people, "now", "people")
		}
		n.member.do("PUT", path, `{"space":"b"}`).problem(409, "space", "fixed")
	}
	n.owner.do("PUT", "/v1/campaigns/kept", `{"tag":"spring"}`).want(200).is("a", "place", "space")
	n.owner.do("DELETE", "/v1/campaigns/kept", "").want(204)
}

// The page of a member who becomes an editor goes on, without their own links outside the space.
func TestPageOfPromotedMember(t *testing.T) { onOneDay(t, testPageOfPromotedMember) }

func testPageOfPromotedMember(t *testing.T) {
	n := openAgency(t)
	n.member.do("POST", "/v1/links", `{"slug":"moved","tags":["spring"],"url":"https://example.org/"}`).want(201)
	n.do("PATCH", "/v1/links/go.example.com/moved", `{"space":"b"}`).want(200)
	n.count(visit{domain: "go.example.com", slug: "moved", people: 7})
	key := keyOf(n.member.do("POST", "/v1/shares", `{"tag":"spring"}`).want(201))
	n.do("PATCH", "/v1/users/Ann", `{"roles":[{"role":"editor","space":"a"}]}`).want(200)
	time.Sleep(5 * time.Second) // until the index has the link
	n.as("").do("POST", "/v1/shares/read", `{"key":"`+key+`"}`).want(200).is(2, "results", "now", "people")
}

func TestReportsStayInTheirPlace(t *testing.T) { onOneDay(t, testReportsStayInTheirPlace) }

func testReportsStayInTheirPlace(t *testing.T) {
	n := openAgency(t)
	n.do("PUT", "/v1/webhooks/tagged", `{"url":"https://hooks.example.com/","tag":"spring","events":["campaign.report"]}`).want(200)
	n.do("PUT", "/v1/campaigns/theirs", `{"space":"b","title":"Secret launch","start":"2026-11-30"}`).want(200)
	n.editor.do("PUT", "/v1/campaigns/probe", `{"start":"2026-11-30","end":"2026-11-30","compare":"theirs"}`).want(200)
	n.member.do("PUT", "/v1/campaigns/mine", `{"tag":"spring","start":"2026-11-26","end":"2026-12-06","goal":"clicks","target":99999}`).want(200)
	time.Sleep(2 * time.Minute)
	events := string(n.do("GET", "/v1/events?limit=1000", "").want(200).body)
	_, announced, _ := strings.Cut(events, `"campaign.`)
	if !strings.Contains(events, "/results/probe") || !strings.Contains(events, "/results/mine") || strings.Contains(announced, "Secret") {
		t.Errorf("announced: %s", announced)
	}
	n.member.do("POST", "/v1/campaigns/mine/report", "").want(202)
	n.do("GET", "/v1/webhooks/tagged", "").want(200).is(0, "waiting")
	n.do("PATCH", "/v1/links/go.example.com/sale", `{"tags":[]}`).want(200)
	time.Sleep(5 * time.Second) // until the index has it
	n.member.do("POST", "/v1/campaigns/mine/report", "").want(202)
	n.do("GET", "/v1/webhooks/tagged", "").want(200).is(1, "waiting")
}

func TestNothingIsPlanted(t *testing.T) { onOneDay(t, testNothingIsPlanted) }

func testNothingIsPlanted(t *testing.T) {
	n := openAgency(t)
	const url = `"url":"https://example.org/"`
	n.do("PUT", "/v1/partners/li", `{}`).want(200)
	n.do("PUT", "/v1/partners/wu", `{"space":"a"}`).want(200)
	n.editor.do("POST", "/v1/links", `{"slug":"own",`+url+`}`).want(201)
	shop := n.as(n.tokenWith(`{"name":"shop","domains":["a.example"]}`))
	inSpace := n.as(n.tokenWith(`{"name":"in a space","scopes":["sales:write"],"space":"a"}`))
	n.member.do("PUT", "/v1/campaigns/own", `{}`).want(200)
	for _, test := range []struct {
		by                       *node
		method, path, body, says string
	}{
		{n.editor, "POST", "/v1/links", `{"space":"b",` + url + `}`, "space b"},
		{shop, "POST", "/v1/links", `{"space":"b",` + url + `}`, "space b"},
		{n.editor, "PATCH", "/v1/links/a.example/own", `{"space":"b"}`, "space b"},
		{n.editor, "POST", "/v1/live-codes", `{"space":"b","slots":[{"name":"g"}]}`, "space b"},
		{n.editor, "PUT", "/v1/campaigns/planted", `{"space":"b"}`, "space b"},
		{n.editor, "PUT", "/v1/partners/planted", `{"space":"b"}`, "space b"},
		{n.member, "PUT", "/v1/campaigns/planted", `{"space":"b"}`, "space b"},
		{n.member, "POST", "/v1/links", `{"domain":"b.example",` + url + `}`, "owner of its own"},
		{n.member, "PUT", "/v1/campaigns/planted", `{"domain":"b.example"}`, "owner of its own"},
		{n.member, "PUT", "/v1/campaigns/own", `{"domain":"b.example"}`, "owner of its own"},
		{inSpace, "POST", "/v1/conversions", `{"domain":"b.example","order":"1"}`, "owner of its own"},
		{n.owner, "POST", "/v1/invitations", `{"role":"member","space":"a","domain":"b.example"}`, "owner of its own"},
		{n.member, "POST", "/v1/links", `{"tags":["partner:li"],` + url + `}`, "partner:li"},
		{n.member, "PATCH", "/v1/links/go.example.com/ours", `{"tags":["partner:li"]}`, "partner:li"},
		{n.owner, "POST", "/v1/invitations", `{"role":"creator","space":"a","tags":["partner:li"]}`, "partner:li"},
	} {
		test.by.do(test.method, test.path, test.body).problem(403, test.says)
	}
	n.member.do("POST", "/v1/links", `{"tags":["partner:wu"],`+url+`}`).want(201)
	n.invite("Li", `"role":"creator","tags":["partner:li"]`).do("POST", "/v1/links", `{`+url+`}`).want(201).is("partner:li", "tags", 0)
}

func TestRoleForSpaceOnDomain(t *testing.T) { onOneDay(t, testRoleForSpaceOnDomain) }

func testRoleForSpaceOnDomain(t *testing.T) {
	n := openAgency(t)
	const url = `"url":"https://example.org/"`
	n.do("POST", "/v1/links", `{"domain":"a.example","slug":"others","space":"b",`+url+`}`).want(201)
	amy := n.invite("Amy", `"role":"editor","space":"a","domain":"a.example"`)
	amy.do("POST", "/v1/links", `{"slug":"mine",`+url+`}`).want(201).is("a", "space").is("a.example", "domain")
	amy.do("POST", "/v1/links", `{"domain":"go.example.com",`+url+`}`).problem(403)
	n.do("PATCH", "/v1/users/Amy", `{"roles":[{"role":"editor","space":"a","domain":"a.example"},{"role":"viewer","space":"b","domain":"go.example.com"}]}`).want(200)
	n.awaitSearches()
	for _, query := range []string{"", "&q=example", "&sort=slug"} {
		if got := fmt.Sprint(amy.slugs(query)); got != "[mine sale]" && got != "[sale mine]" {
			t.Errorf("%q lists %s", query, got)
		}
	}
}

func TestOthersAreNotShown(t *testing.T) { onOneDay(t, testOthersAreNotShown) }

func testOthersAreNotShown(t *testing.T) {
	n := openAgency(t)
	n.owner.do("PATCH", "/v1/users/Bea", `{"roles":[{"role":"viewer","space":"a"}]}`).problem(404)
	n.do("PUT", "/v1/templates/for-all", `{"fields":{"tags":["x"]}}`).want(200)
	n.do("PUT", "/v1/templates/for-b", `{"fields":{"space":"b"}}`).want(200)
	n.do("PUT", "/v1/templates/on-b", `{"fields":{"domain":"b.example"}}`).want(200)
	n.owner.do("POST", "/v1/invitations", `{"role":"creator","space":"a","template":"for-b"}`).problem(422, "is not a template")
	n.member.do("GET", "/v1/templates", "").want(200).is("for-all", "templates", 0, "name").is(nil, "templates", 1)
	n.member.do("GET", "/v1/templates/for-b", "").problem(404)
	n.member.do("POST", "/v1/links", `{"template":"for-b","space":"a","url":"https://example.org/"}`).problem(422, "template")
	if domains := n.member.do("GET", "/v1/domains", "").want(200); strings.Contains(string(domains.body), "b.example") {
		t.Errorf("%s", domains.body)
	}
	own := n.editor.do("GET", "/v1/customers/key", "").want(200).is("a.example", "domain").get("key")
	n.do("GET", "/v1/customers/key?domain=a.example", "").want(200).is(own, "key")
	n.editor.do("GET", "/v1/customers/key?domain=b.example", "").problem(403)
	if n.do("GET", "/v1/customers/key?domain=b.example", "").want(200).get("key") == own {
		t.Error("two domains hash phone numbers with one key")
	}
}

func TestExplainChecksWhatWasFound(t *testing.T) { onOneDay(t, testExplainChecksWhatWasFound) }

func testExplainChecksWhatWasFound(t *testing.T) {
	n := openAgency(t)
	e := n.connect("one")
	explain := func(slug string) *answer {
		return n.member.do("POST", "/v1/links/go.example.com/"+slug+"/explain", `{}`)
	}
	explain("ours,").want(200)
	explain("sale,").problem(404, "do not have access")
	e.set(func() { e.unnamed = true })
	explain("ours").want(200)
	explain("sale,").problem(404, "do not have access")
}

func TestOrderNumbersOfSpaces(t *testing.T) { onOneDay(t, testOrderNumbersOfSpaces) }

func testOrderNumbersOfSpaces(t *testing.T) {
	n := openAgency(t)
	ours, theirs := n.clickID("ours", time.Minute, nil), n.clickID("sale", time.Minute, nil)
	report := func(by *node, click, more string) *answer {
		return by.do("POST", "/v1/conversions", `{"order":"1001","currency":"EUR","click":"`+click+`",`+more+`}`)
	}
	worth := func(space string, amount float64) {
		t.Helper()
		n.do("GET", "/v1/results?space="+space, "").want(200).is(1, "now", "orders").is(amount, "now", "values", 0, "amount")
	}
	report(n.node, theirs, `"value":7000`).want(201).is(nil, "ignored")
	if said := report(n.node, ours, `"value":5,"refunded":5`).want(200).get("ignored"); !strings.Contains(fmt.Sprint(said), "another space") {
		t.Errorf("the answer says %v", said)
	}
	file := "order,value,currency,click\n1001,5,EUR," + ours + "\n"
	n.do("POST", "/v1/conversions/file", file, "Content-Type", "text/csv").want(200).is(0, "accepted").is(1, "wrong").is(2, "problems", 0, "row")
	worth("b", 7000)

	shop := n.as(n.tokenWith(`{"name":"shop","scopes":["sales:write"],"space":"a"}`))
	report(shop, ours, `"value":30`).want(201)
	report(n.node, ours, `"value":30`).want(200).is(nil, "ignored")
	report(shop, "", `"refunded":10`).want(200)
	report(shop, theirs, `"value":1`).problem(422, "outside the token's space")
	worth("a", 20)
	worth("b", 7000)
	n.do("POST", "/v1/tokens", `{"name":"x","scopes":["customers:read"],"space":"a"}`).problem(422, "space")
}
