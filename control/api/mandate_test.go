package api_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// keyOf returns what follows the # in the address that an answer has.
func keyOf(a *answer) string {
	_, key, _ := strings.Cut(fmt.Sprint(a.get("url")), "#")
	return key
}

// deed is something that was made, and acts later.
type deed struct {
	acts  func() bool
	adopt string // the path at which it is adopted; empty: it ends for good
}

// laterDeeds has everything that acts later, with the least role that can make it for the space brand on shop.example.
var laterDeeds = []struct {
	name  string
	least string // a key of deedAuthors
	make  func(by, admin *node) deed
}{
	{"shared page", "member of a space", func(by, admin *node) deed {
		made := by.do("POST", "/v1/shares", `{"link":"shop.example/live"}`).want(201)
		return deed{opens(admin, "/v1/shares/read", keyOf(made)), fmt.Sprint("/v1/shares/", made.get("name"), "/adopt")}
	}},
	{"page that an owner shares of their campaign", "member of a space", func(by, admin *node) deed {
		by.do("PUT", "/v1/campaigns/shown", `{"domain":"shop.example"}`).want(200)
		made := admin.do("POST", "/v1/shares", `{"campaign":"shown"}`).want(201)
		return deed{opens(admin, "/v1/shares/read", keyOf(made)), fmt.Sprint("/v1/shares/", made.get("name"), "/adopt")}
	}},
	{"report of a campaign that they made", "member of a space", func(by, admin *node) deed {
		by.do("PUT", "/v1/campaigns/made", `{"domain":"shop.example"}`).want(200)
		admin.do("PATCH", "/v1/campaigns/made", `{"title":"Made"}`).want(200)
		return deed{reports(admin, "made"), "/v1/campaigns/made/adopt"}
	}},
	{"report of a campaign that they changed", "member of a space", func(by, admin *node) deed {
		admin.do("PUT", "/v1/campaigns/changed", `{"domain":"shop.example","space":"brand"}`).want(200)
		by.do("PATCH", "/v1/campaigns/changed", `{"title":"Changed"}`).want(200)
		return deed{reports(admin, "changed"), "/v1/campaigns/changed/adopt"}
	}},
	{"staff link", "member of a space", func(by, admin *node) deed {
		const slot = "/v1/live-codes/shop.example/live/slots/1"
		staff := admin.as(fmt.Sprint(by.do("POST", slot+"/link", "").want(200).get("token")))
		return deed{acts: func() bool { return staff.do("GET", slot, "").status == 200 }}
	}},
	{"partner's page", "owner of a domain", func(by, admin *node) deed {
		made := by.do("PUT", "/v1/partners/li", `{"domain":"shop.example"}`).want(200)
		return deed{opens(admin, "/v1/partners/read", keyOf(made)), "/v1/partners/li/adopt"}
	}},
	{"invitation", "owner of a domain", func(by, admin *node) deed {
		code := keyOf(by.do("POST", "/v1/invitations", `{"name":"Late","role":"owner","domain":"shop.example"}`).want(201))
		return deed{acts: func() bool {
			pending := admin.do("GET", "/v1/invitations", "").want(200).get("invitations", 0) != nil
			if !pending {
				admin.as("").do("POST", "/v1/invitations/accept", `{"code":"`+code+`","passkey":true}`).problem(410)
			}
			return pending
		}}
	}},
	{"webhook", "owner", func(by, admin *node) deed {
		by.do("PUT", "/v1/webhooks/team", `{"url":"https://hooks.example.com/"}`).want(200)
		admin.do("PUT", "/v1/webhooks/team", `{"url":"https://hooks.example.com/","tag":"tea"}`).want(200)
		acts := func() bool { return admin.do("GET", "/v1/webhooks/team", "").want(200).get("orphaned") == nil }
		return deed{acts, "/v1/webhooks/team/adopt"}
	}},
}

func opens(n *node, path, key string) func() bool {
	return func() bool {
		read := n.as("").do("POST", path, `{"key":"`+key+`"}`)
		if read.status != 200 {
			read.problem(404, "paused")
		}
		return read.status == 200
	}
}

func reports(admin *node, campaign string) func() bool {
	return func() bool {
		orphaned := admin.do("GET", "/v1/campaigns/"+campaign, "").want(200).get("orphaned") != nil
		sent := admin.do("POST", "/v1/campaigns/"+campaign+"/report", "")
		if orphaned {
			sent.problem(409, "paused")
		}
		return sent.status == 202
	}
}

// deedAuthors are roles, the least first.
var deedAuthors = []struct{ name, role string }{
	{"member of a space", `"role":"member","space":"brand","domain":"shop.example"`},
	{"owner of a domain", `"role":"owner","domain":"shop.example"`},
	{"owner", `"role":"owner"`},
}

// deedEndings are the ways in which an author loses their rights. Each returns the author, and what ends them.
var deedEndings = map[string]func(admin *node, role string) (*node, func()){
	"moved": func(admin *node, role string) (*node, func()) {
		return admin.invite("Ann", role), func() {
			admin.do("PATCH", "/v1/users/Ann", `{"roles":[{"role":"owner","domain":"go.example.com"}]}`).want(200)
		}
	},
	"left": func(admin *node, role string) (*node, func()) {
		return admin.invite("Ann", role), func() { admin.do("DELETE", "/v1/users/Ann", "").want(204) }
	},
	"own token revoked": func(admin *node, role string) (*node, func()) {
		token := admin.invite("Ann", role).do("POST", "/v1/tokens", `{"name":"mine","own":true,"scopes":["admin"]}`).want(201)
		return admin.as(fmt.Sprint(token.get("token"))), func() { admin.do("DELETE", fmt.Sprint("/v1/tokens/", token.get("id")), "").want(204) }
	},
	"service's token revoked": func(admin *node, _ string) (*node, func()) {
		token := admin.do("POST", "/v1/tokens", `{"name":"ci","scopes":["admin"]}`).want(201)
		return admin.as(fmt.Sprint(token.get("token"))), func() { admin.do("DELETE", fmt.Sprint("/v1/tokens/", token.get("id")), "").want(204) }
	},
	"service's token expired": func(admin *node, _ string) (*node, func()) {
		return admin.as(admin.tokenWith(`{"name":"ci","scopes":["admin"],"expires_in":60}`)), func() { time.Sleep(time.Minute) }
	},
}

// openWithBrand opens a node with the space brand, which has a live code on shop.example.
func openWithBrand(t *testing.T) *node {
	t.Helper()
	n := open(t)
	n.invite("Boss", `"role":"owner"`) // so that no other owner is the last one
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	n.do("PUT", "/v1/domains/shop.example", `{}`).want(200)
	n.do("POST", "/v1/live-codes", `{"domain":"shop.example","slug":"live","space":"brand","slots":[{"name":"a"}]}`).want(201)
	return n
}

// The continuation of TestBudgetRoles in time: all that acts later, made by each role that can, stops when its author
// loses the right in any way, and what is adopted goes on.
func TestRolesLater(t *testing.T) {
	t.Parallel()
	for rank, author := range deedAuthors {
		for how, begin := range deedEndings {
			if strings.HasPrefix(how, "service") && author.name != "owner" {
				continue // services have no roles
			}
			t.Run(author.name+"/"+how, func(t *testing.T) {
				onOneDay(t, func(t *testing.T) { testRolesLater(t, rank, begin) })
			})
		}
	}
}

func testRolesLater(t *testing.T, rank int, begin func(*node, string) (*node, func())) {
	n := openWithBrand(t)
	by, end := begin(n, deedAuthors[rank].role)
	deeds := map[string]deed{}
	for _, role := range deedAuthors[:rank+1] {
		for _, kind := range laterDeeds {
			if kind.least == role.name {
				deeds[kind.name] = kind.make(by, n)
			}
		}
	}
	for name, made := range deeds {
		if !made.acts() {
			t.Errorf("%s does not act while its author has the right", name)
		}
	}
	end()
	outsider := n.invite("Out", `"role":"owner","domain":"go.example.com"`)
	for name, made := range deeds {
		if made.acts() {
			t.Errorf("%s still acts", name)
		}
		if made.adopt == "" {
			continue
		}
		if tried := outsider.do("POST", made.adopt, ""); tried.status != 403 && tried.status != 404 {
			t.Errorf("an outsider adopts %s: %d", name, tried.status)
		}
		n.do("POST", made.adopt, "").want(200).is(nil, "orphaned")
		if !made.acts() {
			t.Errorf("%s does not act after it was adopted", name)
		}
	}
}

// A token's text is replaced when others may know it. What lets somebody in ends then; the rest goes on.
func TestRotationEndsWaysIn(t *testing.T) { onOneDay(t, testRotationEndsWaysIn) }

func testRotationEndsWaysIn(t *testing.T) {
	n := openWithBrand(t)
	token := n.do("POST", "/v1/tokens", `{"name":"ci","scopes":["admin"]}`).want(201)
	deeds := map[string]deed{}
	for _, kind := range laterDeeds {
		deeds[kind.name] = kind.make(n.as(fmt.Sprint(token.get("token"))), n)
	}
	n.do("POST", fmt.Sprint("/v1/tokens/", token.get("id"), "/rotate"), "").want(200)
	for name, made := range deeds {
		if lasts := made.adopt != ""; made.acts() != lasts {
			t.Errorf("%s: acting must be %t", name, lasts)
		}
	}
}
