package api_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/state/statepb"
)

// invite makes a user by an invitation, and returns the node as that user sees it.
func (n *node) invite(name, role string) *node {
	n.t.Helper()
	url := n.do("POST", "/v1/invitations", `{"name":`+quote(name)+`,`+role+`}`).want(201).get("url").(string)
	_, code, _ := strings.Cut(url, "#")
	a := n.as("").do("POST", "/v1/invitations/accept", `{"code":"`+code+`","password":"correct horse battery"}`).want(201)
	token, _ := a.get("token").(string)
	return n.as(token)
}

// someone is a user of the tests below, with what they must be able to do.
type someone struct {
	name, role string
	scopes     string   // that the role has
	sees       []string // the links that they see, of own, shared and foreign
	changes    []string
	limited    bool // sees some links only
	makes      bool // makes links, and changes none
	manages    bool // the people of a space
}

var everybody = []someone{
	{"owner", `"role":"owner"`, "admin", links, links, false, false, false},
	{"editor", `"role":"editor"`, "links:read links:write clicks:read sales:write customers:read customers:write", links, links, false, false, false},
	{"viewer", `"role":"viewer"`, "links:read clicks:read", links, nil, false, false, false},
	{"member", `"role":"member"`, "links:read links:write clicks:read", []string{"own"}, []string{"own"}, true, false, false},
	{"creator", `"role":"creator"`, "links:read links:write", []string{"own"}, nil, true, true, false},
	{"member of a space", `"role":"member","space":"brand"`, "links:read links:write clicks:read", []string{"own", "shared"}, []string{"own", "shared"}, true, false, false},
	{"owner of a space", `"role":"owner","space":"brand"`, "links:read links:write clicks:read", []string{"own", "shared"}, []string{"own", "shared"}, true, false, true},
	{"viewer of a space", `"role":"viewer","space":"brand"`, "links:read clicks:read", []string{"own", "shared"}, nil, true, false, false},
	{"owner of a domain", `"role":"owner","domain":"shop.example"`, "links:read links:write clicks:read sales:write customers:read customers:write", []string{"own"}, []string{"own"}, false, false, true},
	{"editor of a domain", `"role":"editor","domain":"shop.example"`, "links:read links:write clicks:read sales:write customers:read customers:write", []string{"own"}, []string{"own"}, false, false, false},
	{"member of a domain", `"role":"member","domain":"shop.example"`, "links:read links:write clicks:read", []string{"own"}, []string{"own"}, true, false, false},
	{"viewer of a domain", `"role":"viewer","domain":"shop.example"`, "links:read clicks:read", []string{"own"}, nil, false, false, false},
	{"creator of a domain", `"role":"creator","domain":"shop.example"`, "links:read links:write", []string{"own"}, nil, true, true, false},
}

var links = []string{"own", "shared", "foreign"}

// Every operation of the API, as every role, on links of one's own, shared and foreign ones. What is
// expected follows from the table rights, so a new route must state who may call it.
func TestBudgetRoles(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/spaces/brand", `{"title":"Brand"}`).want(200)
	n.do("PUT", "/v1/domains/shop.example", `{}`).want(200)
	for _, slug := range []string{"shared", "foreign"} {
		space := ""
		if slug == "shared" {
			space = `,"space":"brand"`
		}
		n.do("POST", "/v1/links", `{"slug":"`+slug+`","url":"https://example.org/`+slug+`"`+space+`}`).want(201)
	}
	routes := n.routes()
	for _, who := range everybody {
		t.Run(who.name, func(t *testing.T) {
			n := n.in(t)
			m := n.invite(who.name, who.role)
			own := "own-" + strings.ReplaceAll(who.name, " ", "-")
			maker := m
			if who.scopes == "links:read clicks:read" {
				maker = n // viewers make none
			}
			_, place, _ := strings.Cut(who.role, `,`)
			domain := "go.example.com"
			if strings.HasPrefix(place, `"domain"`) {
				domain = "shop.example"
			}
			maker.do("POST", "/v1/links", `{"slug":"`+own+`","url":"https://example.org/"`+strings.TrimSuffix(","+place, ",")+`}`).want(201)
			for _, r := range routes {
				m.checkRole(who, r, domain, own)
			}
		})
	}
}

func (who someone) has(scope string) bool { return slices.Contains(strings.Fields(who.scopes), scope) }

// mayCall reports whether somebody whose links are on a domain may call a route at all.
func (who someone) mayCall(r route, domain string) bool {
	want := rights[r.id]
	scopes := strings.Fields(want.scopes)
	allowed := want.scopes == "" || who.scopes == "admin" || slices.ContainsFunc(scopes, who.has)
	allowed = allowed && (!who.limited || want.limited != "no" && want.limited != "token")
	allowed = allowed && (domain == "go.example.com" || want.limited != "no")
	hasOtherScope := slices.ContainsFunc(scopes, func(s string) bool { return s != "links:write" && who.has(s) })
	writes := len(scopes) > 0 && !hasOtherScope
	allowed = allowed && (!who.makes || !writes || r.id == "create-link" || r.id == "create-links")
	isForOwnTokens := strings.HasSuffix(r.path, "/tokens") ||
		strings.Contains(r.path, "/tokens/") && !strings.Contains(r.path, "join")
	return allowed || isForOwnTokens || who.manages && want.limited == "people"
}

// reaches reports whether a route may be about one of links, for somebody who may call it.
func (who someone) reaches(r route, link string) bool {
	switch {
	case !strings.Contains(r.path, "{slug}") || who.scopes == "admin":
		return true
	case slices.Contains(strings.Fields(rights[r.id].scopes), "links:write"):
		return slices.Contains(who.changes, link)
	}
	return slices.Contains(who.sees, link)
}

// checkRole calls a route on each of links. The node is signed in as somebody who has a link of their own on a domain.
func (n *node) checkRole(who someone, r route, domain, own string) {
	if _, isListed := rights[r.id]; !isListed {
		return // TestBudgetScopes fails
	}
	if who.limited && r.id == "purge-trash" {
		return // the handler refuses it
	}
	for _, l := range links {
		at, slug := "go.example.com", l
		if l == "own" {
			at, slug = domain, own
		} else if !strings.Contains(r.path, "{slug}") {
			continue
		}
		allowed := who.mayCall(r, domain) && who.reaches(r, l)
		a := n.try(r.method, strings.Replace(r.in(at), "/"+at+"/none", "/"+at+"/"+slug, 1))
		isHidden := a.status == 404 && strings.Contains(string(a.body), "or you do not have access to it")
		if refused := a.status == 403 || isHidden; refused == allowed {
			n.t.Errorf("%s on %s: %d %.200s; allowed must be %t", r.id, l, a.status, a.body, allowed)
		}
	}
}

// try sends a request that cannot change anything: its body is cut off, and it expects another version.
func (n *node) try(method, path string) *answer {
	n.t.Helper()
	switch {
	case strings.HasSuffix(path, "/watch") || strings.HasPrefix(path, "/v1/fleet/"):
		status, detail := n.ask(method, path, n.token)
		return &answer{t: n.t, what: path, status: status, body: []byte(detail)}
	case strings.HasSuffix(path, "/stats/top"):
		path += "?by=slug"
	case strings.HasSuffix(path, "/links/values"):
		path += "?of=tag"
	case method == http.MethodDelete && strings.HasPrefix(path, "/v1/sessions"):
		return &answer{t: n.t, what: path, status: 204}
	}
	return n.do(method, path, "{", "If-Match", `"1.1"`)
}

// What members see of others' links in lists, search, figures, exports, histories and bulk edits.
func TestMemberSeesOwnAndShared(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	li := n.invite("Li", `"role":"member"`)
	n.do("PATCH", "/v1/users/li", `{"roles":[{"role":"member"},{"role":"member","space":"brand"}]}`).want(200).is("member", "role")
	anna := n.invite("Anna 安娜 <b>", `"role":"member"`)
	anna.do("POST", "/v1/links", `{"slug":"annas","url":"https://example.org/x","tags":["hers"],"title":"hers"}`).want(201).is("Anna 安娜 <b>", "created_by_name")
	li.do("POST", "/v1/links", `{"slug":"lis","url":"https://example.org/y"}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"both","url":"https://example.org/z","space":"brand"}`).want(201).is("admin", "created_by_name")
	for query, want := range map[string]string{"": "both lis", "&person=me": "lis", "&space=brand": "both", "&q=example": "both lis", "&q=hers": "", "&tag=hers": "", "&sort=slug": "both lis"} {
		if got := strings.Join(li.slugs(query), " "); got != want {
			t.Errorf("Li lists with %q: %s; want %s", query, got, want)
		}
	}
	li.do("GET", "/v1/links", "").want(200).is(2, "total")
	if got := strings.Join(n.slugs("&person=li"), " "); got != "lis" {
		t.Errorf("links of Li: %s", got)
	}
	n.do("GET", "/v1/links?person=nobody", "").problem(422, "person")
	if body := string(li.do("GET", "/v1/exports", "").want(200).body); strings.Contains(body, "annas") || !strings.Contains(body, "both") {
		t.Errorf("export: %s", body)
	}
	n.count(visit{domain: "go.example.com", slug: "lis", people: 1}, visit{domain: "go.example.com", slug: "annas", people: 1})
	if body := string(li.do("GET", "/v1/exports?sort=clicks", "").want(200).body); strings.Contains(body, "annas") || !strings.Contains(body, "lis") {
		t.Errorf("export by clicks: %s", body)
	}
	li.do("GET", "/v1/links/go.example.com/annas", "").problem(404, "or you do not have access to it")
	li.do("GET", "/v1/links/go.example.com/annas/history", "").problem(404)
	li.do("GET", "/v1/stats/totals?slug=annas", "").problem(404)
	li.do("GET", "/v1/stats/totals", "").want(200)
	li.do("PATCH", "/v1/links/go.example.com/annas", `{"url":"https://evil.example/"}`).problem(404)
	li.do("PATCH", "/v1/links/go.example.com/both", `{"title":"ours"}`).want(200)
	li.do("POST", "/v1/links", `{"url":"https://example.org/x","find_or_create":true}`).want(201) // not Anna's
	anna.do("POST", "/v1/links", `{"url":"https://example.org/","space":"brand"}`).problem(403, "space brand")
	anna.do("PATCH", "/v1/links/go.example.com/annas", `{"space":"brand"}`).problem(403, "space brand")
	li.do("POST", "/v1/edits", `{"all":true,"set":{"title":"edited"}}`).want(200).is(3, "changed")
	n.do("GET", "/v1/links/go.example.com/annas", "").want(200).is("hers", "title")
	n.do("GET", "/v1/links/values?of=person", "").want(200).is(2, "values", 0, "links")
	n.do("GET", "/v1/links/values?of=space", "").want(200).is("brand", "values", 0, "value")
	li.do("GET", "/v1/links/go.example.com/both/history", "").want(200).is("Li", "versions", 0, "by_name").is("admin", "versions", 2, "by_name")
	li.do("DELETE", "/v1/links/go.example.com/both", "").want(204)
	n.do("GET", "/v1/trash", "").want(200).is("Li", "links", 0, "deleted_by_name")
	li.do("GET", "/v1/trash", "").want(200).is("both", "links", 0, "slug").is(nil, "links", 1)
	anna.do("GET", "/v1/trash", "").want(200).is(nil, "links", 0)

	// Li leaves, and Anna gets the links.
	n.do("DELETE", "/v1/users/li?to=Anna%20%E5%AE%89%E5%A8%9C%20%3Cb%3E", "").want(204)
	li.do("GET", "/v1/me", "").problem(401)
	if got := anna.slugs("&person=me"); !slices.Contains(got, "lis") {
		t.Errorf("Anna has %s", got)
	}
	anna.do("PATCH", "/v1/links/go.example.com/lis", `{"title":"taken over"}`).want(200).is("Li", "created_by_name")
	n.do("GET", "/v1/users?left=true", "").want(200).is("Li", "users", 0, "name")
	id := n.do("GET", "/v1/users?left=true", "").get("users", 0, "id").(string)
	n.do("DELETE", "/v1/users/"+id+"?forget=true", "").want(204)
	n.do("GET", "/v1/links/go.example.com/lis", "").want(200).is("", "created_by_name").is(id, "created_by")
	n.do("GET", "/v1/trash", "").want(200).is(id, "links", 0, "deleted_by").is(nil, "links", 0, "deleted_by_name")
	n.do("GET", "/v1/audit?token=Anna%20%E5%AE%89%E5%A8%9C%20%3Cb%3E", "").want(200).is("Anna 安娜 <b>", "records", 0, "actor_name")
	n.do("GET", "/v1/audit?token=anna", "").want(200).is("Anna 安娜 <b>", "records", 0, "actor_name")
	n.do("GET", "/v1/audit?token="+id, "").want(200).is(id, "records", 0, "actor").is(nil, "records", 0, "actor_name")
}

// What somebody who only makes links must give them stays fixed when they may also look at others.
func TestFixedTags(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	n.do("PUT", "/v1/domains/shop.example", `{}`).want(200)
	cara := n.invite("Cara", `"role":"creator"`)
	n.do("PATCH", "/v1/users/Cara", `{"roles":[{"role":"viewer","space":"brand"},{"role":"creator","tags":["leaflet"]}]}`).want(200)
	cara.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/","tags":["own"]}`).want(201)
	n.do("GET", "/v1/links/go.example.com/a", "").want(200).is("[leaflet]", "tags")

	// Nor do they see figures.
	n.count(visit{domain: "go.example.com", slug: "a", people: 7})
	n.do("GET", "/v1/links?tag=leaflet", "").want(200).is(7, "links", 0, "clicks", "people")
	n.do("PATCH", "/v1/users/Cara", `{"roles":[{"role":"creator","tags":["leaflet"]}]}`).want(200)
	cara.do("GET", "/v1/links", "").want(200).is("a", "links", 0, "slug").is(nil, "links", 0, "clicks")
	for _, path := range []string{"/v1/links?sort=clicks", "/v1/exports?sort=clicks"} {
		cara.do("GET", path, "").problem(403, "does not let you see clicks")
	}
	cara.do("POST", "/v1/links", `{"slug":"full","url":"https://example.org/","live":{"slots":[{"name":"one","url":"https://weixin.qq.com/g/9",`+since+`,"size":200}]}}`).want(201)
	cara.do("POST", "/v1/links", `{"slug":"first-hundred","url":"https://example.org/","quota":{"visits":100}}`).want(201)
	for who, sees := range map[*node]bool{cara: false, n: true} {
		for path, at := range map[string][]any{
			"/v1/live-codes": {"live_codes", 0, "slots", 0, "left"}, "/v1/live-codes/go.example.com/full": {"slots", 0, "shown"},
			"/v1/live-codes/go.example.com/full/slots/1": {"slot", "left"}, "/v1/links/go.example.com/first-hundred": {"visits_left"},
		} {
			if got := who.do("GET", path, "").want(200).get(at...); (got != nil) != sees {
				t.Errorf("%s shows %v; seen must be %t", path, got, sees)
			}
		}
	}

	// A role elsewhere lifts nothing, neither for new links nor afterwards. In the space, she makes any link.
	n.do("PATCH", "/v1/users/Cara", `{"roles":[{"role":"member","space":"brand"},{"role":"creator","tags":["leaflet"]}]}`).want(200)
	cara.do("POST", "/v1/links", `{"slug":"outside","url":"https://example.org/","tags":["own"]}`).want(201).is("[leaflet]", "tags")
	cara.do("PATCH", "/v1/links/go.example.com/outside", `{"tags":["own"]}`).problem(403)
	cara.do("POST", "/v1/links", `{"slug":"inside","url":"https://example.org/","tags":["own"],"space":"brand"}`).want(201).is("[own]", "tags")
	cara.do("PATCH", "/v1/links/go.example.com/inside", `{"tags":["other"]}`).want(200)
	cara.do("POST", "/v1/live-codes", `{"slug":"group","slots":[{"name":"one","url":"https://weixin.qq.com/g/1",`+since+`}],`+liveURL+`}`).want(201)
	n.do("GET", "/v1/links/go.example.com/group", "").want(200).is("[leaflet]", "tags")
	cara.do("PATCH", "/v1/links/go.example.com/inside", `{"space":""}`).problem(403) // where its tags would be fixed

	// Nor does a role on another domain.
	n.do("PATCH", "/v1/users/Cara", `{"roles":[{"role":"member","domain":"shop.example"},{"role":"creator","tags":["leaflet"]}]}`).want(200)
	cara.do("PATCH", "/v1/links/go.example.com/outside", `{"tags":["own"]}`).problem(403)
	cara.do("POST", "/v1/edits", `{"all":true,"set":{"tags":["own"]}}`).want(200).is(0, "changed")
	cara.do("POST", "/v1/links", `{"slug":"there","url":"https://example.org/","domain":"shop.example"}`).want(201)
	cara.do("PATCH", "/v1/links/shop.example/there", `{"tags":["own"]}`).want(200)

	// With roles on several domains, those of the domain that the link gets apply, however it is chosen.
	n.do("PUT", "/v1/templates/poster", `{"fields":{"title":"Poster"}}`).want(200)
	n.do("PUT", "/v1/templates/flyer", `{"fields":{"domain":"shop.example"}}`).want(200)
	n.do("PATCH", "/v1/users/Cara", `{"roles":[{"role":"creator","domain":"shop.example","tags":["shop"],"template":"poster"},{"role":"creator","domain":"go.example.com","tags":["go"]}]}`).want(200)
	for fields, want := range map[string][2]string{
		`"slug":"b"`: {"go.example.com/b", "[go]"}, `"slug":"c","domain":"SHOP.example"`: {"shop.example/c", "[shop]"}, `"slug":"d","template":"poster"`: {"go.example.com/d", "[go]"},
	} {
		cara.do("POST", "/v1/links", `{"url":"https://example.org/",`+fields+`}`).want(201)
		n.do("GET", "/v1/links/"+want[0], "").want(200).is(want[1], "tags")
	}
	n.do("GET", "/v1/links/shop.example/c", "").want(200).is("Poster", "title")
	cara.do("POST", "/v1/links", `{"url":"https://example.org/","template":"flyer"}`).problem(422, "template", "use poster")
	n.do("PUT", "/v1/domains/third.example", `{"default":true}`).want(200)
	cara.do("POST", "/v1/links", `{"url":"https://example.org/"}`).problem(403, "you are limited to go.example.com, shop.example")
}

// An invitation is valid for a week, or as long as its maker says.
func TestInvitationEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		ends := time.Now().Add(7 * 24 * time.Hour).UTC().Format(time.RFC3339)
		n.do("POST", "/v1/invitations", `{"name":"Anna","role":"editor"}`).want(201).is(ends, "expires_at")
		made := n.do("POST", "/v1/invitations", `{"name":"Li","role":"editor","expires_in":3600}`).want(201)
		_, code, _ := strings.Cut(made.get("url").(string), "#")
		time.Sleep(time.Hour - time.Second)
		n.as("").do("POST", "/v1/invitations/read", `{"code":"`+code+`"}`).want(200).is("Li", "name")
		time.Sleep(time.Second)
		n.as("").do("POST", "/v1/invitations/read", `{"code":"`+code+`"}`).problem(410, "has expired")
		n.as("").do("POST", "/v1/invitations/accept", `{"code":"`+code+`","password":"correct horse battery"}`).problem(410)
		n.do("GET", "/v1/invitations", "").want(200).is("Anna", "invitations", 0, "name").is(nil, "invitations", 1)
	})
}

// Whoever owns a domain decides who works with its links, and nothing else.
func TestDomainOwner(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/shop.example", `{}`).want(200)
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"foreign","url":"https://example.org/"}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"theirs","url":"https://example.org/","domain":"shop.example"}`).want(201)
	olga := n.invite("Olga", `"role":"owner","domain":"shop.example"`)
	olga.do("GET", "/v1/links", "").want(200).is("theirs", "links", 0, "slug").is(nil, "links", 1)
	olga.do("PATCH", "/v1/links/shop.example/theirs", `{"title":"x"}`).want(200)
	olga.do("PATCH", "/v1/links/go.example.com/foreign", `{"title":"x"}`).problem(403)
	olga.do("PATCH", "/v1/me", `{"language":"zh"}`).want(200).is("zh", "language")
	own := olga.do("POST", "/v1/tokens", `{"name":"ci","scopes":["links:read"]}`).want(201)
	n.as(own.get("token").(string)).do("GET", "/v1/links", "").want(200).is("theirs", "links", 0, "slug").is(nil, "links", 1)
	olga.do("DELETE", "/v1/tokens/"+own.get("id").(string), "").want(204)

	li := olga.invite("Li", `"role":"editor","domain":"shop.example"`)
	li.do("PATCH", "/v1/links/shop.example/theirs", `{"title":"y"}`).want(200)
	olga.do("GET", "/v1/spaces", "").want(200).is(nil, "spaces", 0)
	for _, elsewhere := range []string{``, `,"domain":"go.example.com"`, `,"space":"brand"`} {
		olga.do("POST", "/v1/invitations", `{"name":"Eve","role":"viewer"`+elsewhere+`}`).problem(403, "that you own")
	}
	olga.do("POST", "/v1/invitations", `{"user":"Li"}`).problem(403, "new way to sign in")
	n.invite("Anna", `"role":"editor"`)
	olga.do("GET", "/v1/users", "").want(200).is("Li", "users", 0, "name").is("Olga", "users", 1, "name").is(nil, "users", 2)
	olga.do("GET", "/v1/users/Anna", "").problem(404)
	olga.do("PATCH", "/v1/users/Anna", `{"roles":[]}`).problem(404)
	olga.do("PATCH", "/v1/users/Anna", `{"roles":[{"role":"viewer","domain":"shop.example"}]}`).problem(404)
	n.do("PATCH", "/v1/users/Anna", `{"roles":[{"role":"editor"},{"role":"member","domain":"shop.example"}]}`).want(200)
	olga.do("PATCH", "/v1/users/Anna", `{"roles":[{"role":"viewer","domain":"shop.example"}]}`).want(200).is("viewer", "role")
	program := n.as(olga.do("POST", "/v1/tokens", `{"name":"all that I may do","scopes":["admin"]}`).want(201).get("token").(string))
	program.do("PATCH", "/v1/users/Anna", `{"roles":[]}`).want(200)
	program.do("POST", "/v1/invitations", `{"name":"Eve","role":"viewer"}`).problem(403, "that you own")

	// She changes roles there; others stay, and she does not see them.
	n.do("PATCH", "/v1/users/Li", `{"roles":[{"role":"viewer","space":"brand"},{"role":"editor","domain":"shop.example"}]}`).want(200)
	olga.do("PATCH", "/v1/users/Li", `{"roles":[{"role":"viewer","domain":"shop.example"}]}`).want(200).is("viewer", "roles", 0, "role").is(nil, "roles", 1)
	olga.do("PATCH", "/v1/users/Li", `{"roles":[{"role":"owner"}]}`).problem(403, "that you own")
	olga.do("PATCH", "/v1/users/Li", `{"name":"Eve"}`).problem(403)
	n.do("GET", "/v1/users/Li", "").want(200).is("brand", "roles", 1, "space").is(nil, "roles", 2)
	for _, refused := range [][2]string{{"DELETE", "/v1/users/Li"}, {"PUT", "/v1/domains/shop.example"}, {"PUT", "/v1/spaces/mine"}, {"GET", "/v1/audit"}, {"PUT", "/v1/users/eve@example.com"}} {
		olga.do(refused[0], refused[1], `{}`).problem(403)
	}
}

func TestInvitations(t *testing.T) {
	t.Parallel()
	n := open(t)
	invite := func(body string) string {
		t.Helper()
		_, code, _ := strings.Cut(n.do("POST", "/v1/invitations", body).want(201).get("url").(string), "/join#")
		return code
	}
	accept := func(code, more string) *answer {
		t.Helper()
		return n.as("").do("POST", "/v1/invitations/accept", `{"code":"`+code+`"`+more+`}`)
	}
	const password = `,"password":"correct horse battery"`
	code := invite(`{"name":"Anna","role":"editor"}`)
	n.as("").do("POST", "/v1/invitations/read", `{"code":"`+code+`"}`).want(200).is("Anna", "name").is("admin", "created_by_name").is("editor", "role", "role")
	n.do("PUT", "/v1/spaces/space-1", `{"title":"海港店"}`).want(200)
	n.as("").do("POST", "/v1/invitations/read", `{"code":"`+invite(`{"role":"member","space":"space-1"}`)+`"}`).want(200).is("海港店", "space_title").is(nil, "groups")
	n.do("POST", "/v1/links", `{"slug":"members","url":"https://example.org/full","space":"space-1","live":{"slots":[{"name":"Members 1"}]}}`).want(201)
	n.as("").do("POST", "/v1/invitations/read", `{"code":"`+invite(`{"role":"member","space":"space-1"}`)+`"}`).want(200).is(true, "groups")
	n.as("").do("POST", "/v1/invitations/read", `{"code":"`+invite(`{"role":"member"}`)+`"}`).want(200).is(nil, "groups")
	accept(code, `,"password":"short"`).problem(422, "password", "10")
	accept(code, `,"password":"1234567890"`).problem(422, "password")
	accept(code, `,"password":"Password123"`).problem(422, "many people")
	accept(code[:len(code)-1], password).problem(422, "incomplete")
	accept(code, password+`,"address":"Anna@BÜCHER.example"`).want(201).is("Anna", "name")
	accept(code, password+`,"name":"Bert"`).problem(410, "used")
	code = invite(`{"role":"viewer"}`)
	answers := make(chan int, 2)
	for _, name := range []string{"First", "Second"} { // two people at once
		go func() { answers <- accept(code, password+`,"name":"`+name+`"`).status }()
	}
	if a, b := <-answers, <-answers; min(a, b) != 201 || max(a, b) != 410 {
		t.Errorf("two people accept one invitation: %d and %d", a, b)
	}
	accept(invite(`{"role":"viewer"}`), password+`,"name":"ANNA"`).problem(409, "somebody else")
	accept(invite(`{"role":"viewer"}`), password+`,"name":"Berta","address":"anna@xn--bcher-kva.example"`).problem(409, "somebody else")
	long := strings.Repeat("名", 200)
	accept(invite(`{"role":"viewer"}`), password+`,"name":"`+long+`"`).want(201).is(long, "name")
	accept(invite(`{"role":"viewer"}`), password).problem(422, "name")
	n.do("POST", "/v1/invitations", `{"name":"anna","role":"editor"}`).problem(409, "name")
	n.do("POST", "/v1/invitations", `{"name":"x","role":"boss"}`).problem(422, "role")
	n.do("POST", "/v1/invitations", `{"name":"x","role":"editor","domain":"nowhere.example"}`).problem(422, "domain")
	n.do("POST", "/v1/invitations", `{"name":"x","role":"editor","space":"nowhere"}`).problem(422, "space")

	// Signing in, by name or address in any spelling.
	for _, name := range []string{"anna", "ANNA@bücher.example"} {
		token := n.as("").do("POST", "/v1/sessions", `{"user":"`+name+`"`+password+`}`).want(201).get("token").(string)
		me := n.as(token).do("GET", "/v1/me", "").want(200).is("Anna", "name").is("editor", "role").is("user", "kind")
		if may := fmt.Sprint(me.get("may")); !strings.Contains(may, "create-link") || strings.Contains(may, "put-domain") {
			t.Errorf("an editor may %s", may)
		}
	}
	n.as("").do("POST", "/v1/sessions", `{"user":"anna","password":"wrong horse battery"}`).problem(401, "wrong")
	n.as("").do("POST", "/v1/sessions", `{"user":"nobody","password":"wrong horse battery"}`).problem(401, "wrong")

	// A new link for somebody who has forgotten the password ends their sessions.
	anna := n.as(n.as("").do("POST", "/v1/sessions", `{"user":"anna"`+password+`}`).want(201).get("token").(string))
	accept(invite(`{"user":"anna"}`), `,"password":"another horse battery"`).want(201)
	anna.do("GET", "/v1/me", "").problem(401)
	n.as("").do("POST", "/v1/sessions", `{"user":"anna"`+password+`}`).problem(401)

	// The last owner stays.
	olga := n.invite("Olga", `"role":"owner"`)
	olga.do("DELETE", "/v1/users/olga", "").problem(409, "last owner")
	olga.do("PATCH", "/v1/users/olga", `{"roles":[{"role":"viewer"}]}`).problem(409, "last owner")
	olga.do("PATCH", "/v1/users/anna", `{"roles":[{"role":"owner"}]}`).want(200)
	olga.do("DELETE", "/v1/users/olga", "").want(204)
	n.do("GET", "/v1/users", "").want(200).is("Anna", "users", 0, "name")
}

// A space with 100,000 links is deleted in one small step: no link changes, and its members see none any more.
func TestBudgetLargeSpace(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	member := n.invite("Li", `"role":"member","space":"brand"`)
	var rows strings.Builder
	for i := range 100_000 {
		fmt.Fprintf(&rows, `{"slug":"s%d","url":"https://example.org/%[1]d","space":"brand"}`+"\n", i)
	}
	n.do("POST", "/v1/imports", rows.String(), "Content-Type", "application/x-ndjson").want(200).is(100_000, "created")
	member.do("GET", "/v1/links/go.example.com/s7", "").want(200)
	before := n.do("GET", "/v1/links/go.example.com/s7", "").want(200).etag()
	start := time.Now()
	n.do("DELETE", "/v1/spaces/brand", "").want(204)
	t.Logf("deleting it took %s", time.Since(start))
	member.do("GET", "/v1/links/go.example.com/s7", "").problem(403)
	if after := n.do("GET", "/v1/links/go.example.com/s7", "").want(200).etag(); after != before {
		t.Errorf("the links changed: %s became %s", before, after)
	}
}

// A page of 10,000 users, and the last 1,000 of as many spaces.
func BenchmarkPeople(b *testing.B) {
	n := open(b)
	var ops []*statepb.Operation
	for i := range 10_000 {
		ops = append(ops, &statepb.Operation{Operation: &statepb.Operation_PutUser{PutUser: &statepb.PutUser{User: &statepb.User{
			Id: fmt.Sprintf("u%012x", i), Name: fmt.Sprintf("User %05d", i), Address: fmt.Sprintf("user%d@example.com", i), Roles: []*statepb.Role{{Role: "editor"}},
		}}}})
		if i < 1000 {
			ops = append(ops, &statepb.Operation{Operation: &statepb.Operation_PutSpace{PutSpace: &statepb.PutSpace{Space: &statepb.Space{Name: fmt.Sprintf("space-%d", i)}}}})
		}
	}
	for some := range slices.Chunk(ops, 1000) {
		if _, err := n.state.Propose(b.Context(), &statepb.Command{Actor: "system", Operations: some}); err != nil {
			b.Fatal(err)
		}
	}
	for _, path := range []string{"/v1/users", "/v1/users?q=user+09999", "/v1/spaces"} {
		b.Run(path, func(b *testing.B) {
			for b.Loop() { // without the check of the answer that do makes, which takes longer than the answer
				r, err := http.NewRequestWithContext(b.Context(), http.MethodGet, n.url+path, nil)
				if err != nil {
					b.Fatal(err)
				}
				r.Header.Set("Authorization", "Bearer "+n.token)
				answer, err := n.client.Do(r)
				if err != nil || answer.StatusCode != http.StatusOK {
					b.Fatal(answer, err)
				}
				if _, err := io.Copy(io.Discard, answer.Body); err != nil {
					b.Fatal(err)
				}
				_ = answer.Body.Close()
			}
		})
	}
}

// A role that is taken away while somebody chooses a new password stays taken away.
func TestRolesWhileChoosingPassword(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.invite("Anna", `"role":"editor"`)
	_, code, _ := strings.Cut(n.do("POST", "/v1/invitations", `{"user":"Anna"}`).want(201).get("url").(string), "#")
	var accepting sync.WaitGroup
	accepting.Go(func() {
		if a := n.as("").do("POST", "/v1/invitations/accept", `{"code":"`+code+`","password":"another horse battery"}`); a.status != 201 {
			t.Errorf("%d %s", a.status, a.body)
		}
	})
	for _, role := range []string{"member", "editor", "member", "editor", "viewer"} { // the last while the password is hashed
		n.do("PATCH", "/v1/users/Anna", `{"roles":[{"role":"`+role+`"}]}`).want(200)
	}
	accepting.Wait()
	n.do("GET", "/v1/users/Anna", "").want(200).is("viewer", "role")
	n.as("").do("POST", "/v1/sessions", `{"user":"Anna","password":"another horse battery"}`).want(201)
}

// Whoever enters a colleague's address gets nothing that is meant for that colleague, and does not become them.
func TestAddressOfColleague(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	sam := n.invite("Sam", `"role":"owner","space":"brand"`)
	accept := func(by *node, body, more string) *node {
		t.Helper()
		_, code, _ := strings.Cut(by.do("POST", "/v1/invitations", body).want(201).get("url").(string), "#")
		return n.as(n.as("").do("POST", "/v1/invitations/accept", `{"code":"`+code+`","password":"correct horse battery"`+more+`}`).want(201).get("token").(string))
	}
	accept(sam, `{"name":"Second","role":"viewer","space":"brand","address":"olga@example.com"}`, "")
	accept(n, `{"name":"Mallory","role":"viewer"}`, `,"address":"pia@example.com"`)
	accept(n, `{"name":"Anna","role":"viewer","address":"anna@example.com"}`, "")
	mia := accept(n, `{"name":"Mia","role":"owner"}`, `,"address":"mia@example.com"`)
	for name, confirmed := range map[string]bool{"Second": false, "Mallory": false, "Anna": true, "Mia": true} {
		n.do("GET", "/v1/users/"+name, "").want(200).is(confirmed, "address_confirmed")
	}
	const olga, roles = "/v1/users/olga@example.com", `{"roles":[{"role":"owner"}]}`
	n.do("PUT", olga, roles).problem(409, "Second has the address olga@example.com here", "set")
	n.do("PATCH", olga, roles).problem(409, "Second")
	n.do("DELETE", "/v1/users/Anna?to=pia@example.com", "").problem(409, "Mallory")

	// With single sign-on, the colleague is told what is wrong, until an owner has looked.
	n.do("PUT", "/v1/providers/gate", `{"header":"X-Email","networks":["127.0.0.0/8"],"groups":"X-Groups","roles":[{"group":"all","role":"editor"}]}`).want(200)
	as := func(address string) []string { return []string{"X-Email", address, "X-Groups", "all"} }
	n.refused("/signin/gate", "Mallory has the address pia@example.com here, and no owner has confirmed", as("pia@example.com")...)
	mia.do("PATCH", "/v1/users/Mallory", `{"address":"pia@example.com"}`).want(200).is(true, "address_confirmed")
	_, browser := n.surf("/signin/gate", as("pia@example.com")...)
	browser.do("GET", "/v1/me", "").want(200).is("Mallory", "name")
	n.do("PATCH", "/v1/users/Second", `{"address":""}`).want(200).is(false, "address_confirmed")
	n.do("PUT", olga, roles).want(200).is("olga", "name").is(true, "address_confirmed")

	// Roles that people gave stay when somebody signs in; those of groups come and go.
	_, browser = n.surf("/signin/gate", as("olga@example.com")...)
	browser.do("GET", "/v1/me", "").want(200).is("owner", "role").is(nil, "roles", 1)
	n.do("PATCH", "/v1/users/olga", `{"roles":[{"role":"viewer","space":"brand"}]}`).want(200)
	_, browser = n.surf("/signin/gate", as("olga@example.com")...)
	both := browser.do("GET", "/v1/me", "").want(200).is("viewer", "roles", 0, "role").is("editor", "roles", 1, "role").is(true, "roles", 1, "from_groups")
	text, err := json.Marshal(map[string]any{"roles": both.get("roles")})
	if err != nil {
		t.Fatal(err)
	}
	n.do("PATCH", "/v1/users/olga", string(text)).want(200).is(true, "roles", 1, "from_groups") // as the console sends them back
	_, browser = n.surf("/signin/gate", "X-Email", "olga@example.com")
	browser.do("GET", "/v1/me", "").want(200).is("viewer", "role").is(nil, "roles", 1)

	// Who has left stays out, forgotten or not, until an owner adds them again.
	id := n.do("GET", "/v1/users/olga", "").get("id").(string)
	n.do("DELETE", "/v1/users/olga", "").want(204)
	n.refused("/signin/gate", "your account here has been removed", as("olga@example.com")...)
	n.do("DELETE", "/v1/users/"+id+"?forget=true", "").want(204)
	n.refused("/signin/gate", "your account here has been removed", as("olga@example.com")...)
	n.do("PUT", olga, `{"name":"Olga again","roles":[]}`).want(200)
	_, browser = n.surf("/signin/gate", as("olga@example.com")...)
	browser.do("GET", "/v1/me", "").want(200).is("Olga again", "name").is("editor", "role")

	// Without an address, erasing their account once more lets them in.
	_, browser = n.surf("/signin/gate", as("bo")...)
	bo := "/v1/users/" + browser.do("GET", "/v1/me", "").want(200).get("id").(string) + "?forget=true"
	n.do("DELETE", bo, "").want(204)
	n.refused("/signin/gate", "your account here has been removed", as("bo")...)
	n.do("DELETE", bo, "").want(204)
	_, browser = n.surf("/signin/gate", as("bo")...)
	browser.do("GET", "/v1/me", "").want(200).is("editor", "role")
	n.do("DELETE", bo, "").problem(404)
}

// The audit log has no names of people, nor what they call their tokens: it cannot be edited when they want to be forgotten.
func TestNoNamesInAudit(t *testing.T) {
	t.Parallel()
	n := open(t)
	anna := n.invite("Anna Huber", `"role":"editor"`)
	program := n.as(anna.do("POST", "/v1/tokens", `{"name":"Anna's laptop","scopes":["links:write"]}`).want(201).get("token").(string))
	program.do("POST", "/v1/links", `{"url":"https://example.org/"}`).want(201).is("Anna Huber", "created_by_name")
	if log := string(n.do("GET", "/v1/audit/export", "").want(200).body); strings.Contains(log, "Anna") || !strings.Contains(log, "links:write") {
		t.Errorf("the audit log: %s", log)
	}
}

// Links go only to somebody who can change them.
func TestHeirs(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/shop.example", `{}`).want(200)
	anna := n.invite("Anna", `"role":"member"`)
	anna.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/"}`).want(201)
	for _, role := range []string{`"role":"viewer"`, `"role":"creator"`, `"role":"editor","domain":"shop.example"`} {
		n.invite("Heir", role)
		n.do("DELETE", "/v1/users/Anna?to=Heir", "").problem(422, "to", "does not have the right to change all of these links")
		n.do("DELETE", "/v1/users/Heir", "").want(204)
	}
	li := n.invite("Li", `"role":"member"`)
	n.do("DELETE", "/v1/users/Anna?to=Li", "").want(204)
	li.do("PATCH", "/v1/links/go.example.com/a", `{"title":"x"}`).want(200)
}

// Shared pages end with the rights of who shared them, unless the heir has those, too.
func TestSharesEnd(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.invite("Li", `"role":"editor"`)
	share := func(by *node) (name, key string) {
		t.Helper()
		made := by.do("POST", "/v1/shares", `{"tag":"tea"}`).want(201)
		_, key, _ = strings.Cut(made.get("url").(string), "#")
		return made.get("name").(string), `{"key":"` + key + `"}`
	}
	read := func(key string) *answer { t.Helper(); return n.as("").do("POST", "/v1/shares/read", key) }
	anna, bo := n.invite("Anna", `"role":"editor"`), n.invite("Bo", `"role":"member"`)
	bo.do("POST", "/v1/links", `{"slug":"bo","url":"https://example.org/","tags":["tea"]}`).want(201)
	_, partial := share(bo)
	if report, _ := n.do("GET", "/v1/results?tag=tea", "").want(200).get("report").(string); strings.Contains(report, "/shared#") {
		t.Errorf("the report of all links leads to a page with some of them: %s", report)
	}
	name, all := share(anna)
	if report, _ := n.do("GET", "/v1/results?tag=tea", "").want(200).get("report").(string); !strings.Contains(report, "/shared#"+name) {
		t.Errorf("the report does not lead to the shared page: %s", report)
	}
	read(all).want(200)
	n.do("PATCH", "/v1/users/Anna", `{"roles":[{"role":"member"}]}`).want(200)
	read(all).problem(404, "no longer shared")
	if list := string(n.do("GET", "/v1/shares", "").want(200).body); strings.Count(list, `"ended":true`) != 1 {
		t.Errorf("one page has ended: %s", list)
	}
	n.do("PATCH", "/v1/users/Anna", `{"roles":[{"role":"viewer"}]}`).want(200)
	read(all).want(200)
	n.do("DELETE", "/v1/users/Anna", "").want(204)
	read(all).problem(404, "no longer shared")

	read(partial).want(200)
	n.do("DELETE", "/v1/users/Bo?to=Li", "").want(204)
	read(partial).want(200)
	n.do("DELETE", "/v1/users/Li", "").want(204)
	read(partial).problem(404, "no longer shared")
}

// Nodes' clocks may be two minutes apart: a code that one has made is still good on another.
func TestScannedCodeWithOtherClock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		made := n.do("POST", "/v1/sessions/codes", `{"confirm":true,"expires_in":60}`).want(201)
		time.Sleep(2*time.Minute + 30*time.Second)
		opened := n.as("").do("POST", "/v1/sessions", "", "Authorization", "Bearer "+made.get("code").(string)).want(201)
		time.Sleep(2*time.Minute + 30*time.Second)
		n.do("POST", "/v1/sessions/"+opened.get("id").(string)+"/confirm", "").want(204)
	})
}
