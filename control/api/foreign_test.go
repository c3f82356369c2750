package api_test

import (
	"cmp"
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/wasm/abi"
)

// treasure is in everything below that belongs to somebody else, and in no answer to those who may not see it. The
// number is that of visits. One asks for "secret", which answers may repeat.
var treasure = regexp.MustCompile(`treasure|\b4321\b`)

// queries returns what can be asked for at each path: every parameter with all of its values, or with "secret".
func (n *node) queries() map[string][]string {
	n.t.Helper()
	var spec struct {
		Paths map[string]struct {
			Get struct {
				Parameters []struct {
					Name, In string
					Required bool
					Schema   struct{ Enum []string }
				}
			}
		}
	}
	if err := json.Unmarshal(n.do("GET", "/openapi.json", "").want(200).body, &spec); err != nil {
		n.t.Fatal(err)
	}
	all := map[string][]string{}
	for path, item := range spec.Paths {
		always := url.Values{}
		for _, needed := range []bool{true, false} {
			for _, p := range item.Get.Parameters {
				if p.In != "query" || p.Required != needed {
					continue
				}
				if len(p.Schema.Enum) == 0 {
					p.Schema.Enum = []string{"secret"}
				}
				for _, value := range p.Schema.Enum {
					all[path] = append(all[path], always.Encode()+"&"+url.Values{p.Name: {value}}.Encode())
				}
				if needed {
					always.Set(p.Name, p.Schema.Enum[0])
				}
			}
		}
		all[path] = append(all[path], always.Encode())
	}
	return all
}

// People who see only some links learn nothing of others, and nothing of others' edits, imports, sessions and so
// on, in whatever way they ask: each new operation and parameter is tried, too. These thousands of requests, one
// after the other, would take minutes with the race detector.
func TestBudgetForeignThings(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	n.do("PUT", "/v1/spaces/secret", `{"title":"treasure"}`).want(200)
	n.do("PUT", "/v1/domains/shop.example", `{}`).want(200)
	n.do("PUT", "/v1/domains/go.example.com", `{"default":true,"guest_url":"https://links.example.com"}`).want(200)
	const fields = `"url":"https://treasure.example/","title":"treasure","tags":["secret","treasure"],"campaign":"secret","space":"secret","external_id":"secret"`
	n.do("POST", "/v1/links", `{"slug":"secret",`+fields+`,"week":{"entries":[{"days":["mon"],"title":"treasure","url":"https://treasure.example/"}]}}`, "Suodi-Owner", "treasure").want(201)
	n.do("POST", "/v1/links", `{"slug":"treasure-gone","url":"https://treasure.example/"}`).want(201)
	n.do("DELETE", "/v1/links/go.example.com/treasure-gone", "").want(204)
	n.do("POST", "/v1/live-codes", `{"slug":"secret-group","title":"treasure","slots":[{"name":"treasure","url":"https://weixin.qq.com/g/treasure",`+since+`}],`+liveURL+`}`).want(201)
	n.do("POST", "/v1/live-codes", `{"slug":"secret-flash","title":"treasure","kind":"flash","next":"secret-group","slots":[{"name":"treasure"}],`+liveURL+`}`).want(201)
	n.do("POST", "/v1/edits?id=treasure-edit", `{"links":{"tag":"secret"},"set":{"title":"treasure, too"}}`).want(200)
	n.do("POST", "/v1/imports?id=treasure-import", "slug,url\nsecret-file,https://treasure.example/\n", "Content-Type", "text/csv").want(200)
	n.as("").do("POST", "/v1/reports", `{"domain":"go.example.com","slug":"secret","reason":"other","text":"treasure"}`).want(204)
	n.count(visit{domain: "go.example.com", slug: "secret", campaign: "secret", source: "treasure", people: 4321})
	n.connect("secret").visit(abi.Visit{Time: time.Now().Unix() - 1, Host: []byte("go.example.com"), Slug: []byte("secret"), Referrer: []byte("https://treasure.example/")}, "secret")
	olga := n.invite("treasure", `"role":"owner"`)
	n.do("PUT", "/v1/campaigns/secret", `{"title":"treasure","space":"secret"}`).want(200)
	olga.do("POST", "/v1/shares", `{"campaign":"secret"}`).want(201)
	n.do("POST", "/v1/invitations", `{"name":"treasure guest","role":"viewer"}`).want(201)
	const kit = `"template: 1\nname: treasure\ntitle: treasure\nlinks: [{slug: treasure-kit, url: 'https://treasure.example/', space: secret}]"`
	n.do("POST", "/v1/kit-uses", `{"file":`+kit+`}`).want(201)
	id := func(path string, at ...any) string { return olga.do("GET", path, "").want(200).get(at...).(string) }
	foreign := map[string]string{
		"edits": "treasure-edit", "imports": "treasure-import", "spaces": "secret", "campaigns": "secret", "users": "treasure",
		"sessions": id("/v1/sessions/current", "id"), "tokens": id("/v1/tokens", "tokens", 0, "id"), "passkeys": "none",
		"shares":      id("/v1/shares", "shares", 0, "name"),
		"invitations": id("/v1/invitations", "invitations", 0, "id"),
		"kit-uses":    id("/v1/kit-uses", "uses", 0, "id"),
	}
	queries := n.queries()
	shared := []string{"templates", "kits", "platforms", "blocklists"} // everybody uses them
	harmless := strings.Fields("check-blocked get-me get-session get-trash-retention list-domains list-guest-domains list-passkeys list-sign-in-ways list-tokens")

	// answers returns whether an operation without parts of the path answers somebody, and with others' things.
	answers := func(m *node, r route) (answers, reveals bool) {
		for _, query := range queries[r.path] {
			if a := m.do("GET", r.path+"?"+query, ""); a.status < 300 {
				if answers = true; treasure.Match(a.body) {
					return true, true
				}
			}
		}
		return answers, false
	}
	for _, who := range everybody {
		if !who.limited {
			continue
		}
		t.Run(who.name, func(t *testing.T) {
			n := n.in(t)
			m := n.invite(who.name, who.role)
			for _, r := range n.routes() {
				parts := strings.Split(r.path, "/")
				if strings.Contains(r.path, "{domain}") || slices.Contains(shared, parts[2]) || strings.HasSuffix(r.path, "/current") {
					continue // TestBudgetRoles has the first
				}
				thing, known := foreign[parts[2]]
				if named := len(parts) > 3 && strings.HasPrefix(parts[3], "{"); named {
					a := m.do(r.method, strings.Replace(r.in(""), "/none", "/"+cmp.Or(thing, "none"), 1), "")
					if a.status < 300 || !known && a.status != 403 {
						t.Errorf("%s of somebody else's %s: %d %.300s; if everybody uses them, say so here", r.id, parts[2], a.status, a.body)
					}
				} else if r.method == "GET" {
					able, reveals := answers(m, r)
					if reveals {
						t.Errorf("%s reveals others' things", r.id)
					}
					if able && who.name == "member" && !slices.Contains(harmless, r.id) {
						if _, reveals := answers(n, r); !reveals {
							t.Errorf("%s has nothing here that must stay secret: make something above", r.id)
						}
					}
				}
			}
			for _, path := range []string{"/v1/links/go.example.com/secret", "/v1/edits/treasure-edit", "/v1/imports/treasure-import", "/v1/users/treasure"} {
				n.do("GET", path, "").want(200) // they are still there
			}
		})
	}
}
