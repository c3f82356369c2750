package api_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"suodi/control/api"
)

type claims = map[string]any

// habits are how a provider answers, according to its documents. It signs in everybody as Mia.
type habits struct {
	path     string   // of the issuer
	offered  []string // scopes that it lists besides openid, profile and email
	assigned []string // those that it lets this client ask for; it refuses others
	idToken  claims
	userInfo claims
	scoped   claims // in the ID token, if the scope of the same name was asked for
	status   int    // of userinfo; 0: it answers
}

// habitualProvider is a provider on loopback that has habits.
type habitualProvider struct {
	habits
	t      *testing.T
	issuer string
	key    *ecdsa.PrivateKey
	mu     sync.Mutex // guards idToken
}

// change replaces some claims of the ID token.
func (p *habitualProvider) change(changed claims) {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.Copy(p.idToken, changed)
}

func startProvider(t *testing.T, h habits) *habitualProvider {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	p := &habitualProvider{habits: h, t: t, key: key}
	server := httptest.NewUnstartedServer(p)
	p.issuer = "http://" + server.Listener.Addr().String() + h.path
	server.Start()
	t.Cleanup(server.Close)
	return p
}

func (p *habitualProvider) encode(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		p.t.Error(err)
	}
	return text
}

func (p *habitualProvider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	base := "http://" + r.Host
	var answer claims
	switch r.URL.Path {
	case "/auth":
		http.Redirect(w, r, p.authorize(r.URL.Query()), http.StatusFound)
		return
	case "/token":
		answer = claims{"access_token": "a", "token_type": "Bearer", "id_token": p.sign(r.FormValue("code"))}
	case "/keys":
		point, _ := p.key.PublicKey.Bytes() // The key is valid.
		answer = claims{"keys": []claims{{"kty": "EC", "crv": "P-256", "x": b64(point[1:33]), "y": b64(point[33:])}}}
	case "/userinfo":
		answer = claims{"sub": "1"}
		maps.Copy(answer, p.userInfo)
		if p.status != 0 {
			w.WriteHeader(p.status)
			return
		}
	default:
		answer = claims{
			"issuer": p.issuer, "authorization_endpoint": base + "/auth", "token_endpoint": base + "/token",
			"jwks_uri": base + "/keys", "userinfo_endpoint": base + "/userinfo",
			"scopes_supported":                      append([]string{"openid", "profile", "email"}, p.offered...),
			"id_token_signing_alg_values_supported": []string{"ES256"},
		}
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(p.encode(answer))
}

// authorize returns where a browser goes back to. The code is the request itself.
func (p *habitualProvider) authorize(request url.Values) string {
	back := url.Values{"state": {request.Get("state")}, "code": {request.Encode()}}
	for scope := range strings.FieldsSeq(request.Get("scope")) {
		if !slices.Contains(append([]string{"openid", "profile", "email"}, p.assigned...), scope) {
			back = url.Values{"state": {request.Get("state")}, "error": {"invalid_scope"}}
		}
	}
	return request.Get("redirect_uri") + "?" + back.Encode()
}

func (p *habitualProvider) sign(code string) string {
	request, _ := url.ParseQuery(code) // It is our own.
	all := claims{
		"iss": p.issuer, "aud": "suodi", "sub": "1", "name": "Mia",
		"nonce": request.Get("nonce"), "exp": time.Now().Add(time.Hour).Unix(),
	}
	p.mu.Lock()
	maps.Copy(all, p.idToken)
	p.mu.Unlock()
	for scope := range strings.FieldsSeq(request.Get("scope")) {
		if value, found := p.scoped[scope]; found {
			all[scope] = value
		}
	}
	text := b64([]byte(`{"alg":"ES256"}`)) + "." + b64(p.encode(all))
	sum := sha256.Sum256([]byte(text))
	r, s, err := ecdsa.Sign(rand.Reader, p.key, sum[:])
	if err != nil {
		p.t.Error(err)
		return ""
	}
	return text + "." + b64(append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...))
}

// register makes the provider known to a node as company, where the group sales has editors.
func (p *habitualProvider) register(n *node, groups string, scopes ...string) *answer {
	return n.do("PUT", "/v1/providers/company", string(p.encode(claims{
		"issuer": p.issuer, "client_id": "suodi", "groups": groups, "scopes": append([]string{}, scopes...),
		"roles": []claims{{"group": "sales", "role": "editor"}},
	}))).want(200)
}

// follow opens a page in a browser, and returns where the last response leads.
func follow(t testing.TB, browser *http.Client, page string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, page, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := browser.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	return response.Header.Get("Location")
}

// testProvider runs a test of the provider company, checks that it opens no session, and returns its result.
func (n *node) testProvider() *answer {
	n.t.Helper()
	begun := n.do("POST", "/v1/providers/company/test", "").want(200)
	state := fmt.Sprintf(`{"state":%q}`, begun.get("state"))
	n.do("POST", "/v1/providers/company/test/result", state).want(200).is(true, "waiting")
	_, browser := n.surf("/healthz")
	follow(n.t, browser.client, begun.get("url").(string))
	browser.do("GET", "/v1/me", "").problem(401)
	return n.do("POST", "/v1/providers/company/test/result", state).want(200).is(nil, "waiting")
}

// With each provider's defaults, somebody in the group sales is let in, or a test says which switch to turn.
func TestClusterProviderHabits(t *testing.T) {
	t.Parallel()
	const zitadelRoles = "urn:zitadel:iam:org:project:roles"
	sales, groups := []string{"sales"}, []string{"groups"}
	realmRoles := claims{"realm_access": claims{"roles": sales}}
	for name, test := range map[string]struct {
		habits
		claim   string
		scopes  []string
		advice  string
		refusal string // empty: they become an editor
	}{
		"Google refuses unknown scopes": {habits: habits{idToken: claims{"hd": "sales"}}, claim: "hd"},
		"Entra has groups in the ID token only": {
			habits: habits{idToken: claims{"groups": sales, "email": "mia@example.com"}}, claim: "groups",
			advice: "does not confirm the e-mail address",
		},
		"a provider says nothing of addresses": {
			habits: habits{idToken: claims{"groups": sales, "email": "mia@example.com"}}, claim: "groups",
			advice: "--trust-addresses",
		},
		"Keycloak sends a group's path": {
			habits: habits{path: "/realms/shop", idToken: claims{"groups": []string{"/sales"}}}, claim: "groups",
			advice: "spelled as it is sent", refusal: "no role here: /sales;",
		},
		"Entra leaves out many groups": {
			habits: habits{idToken: claims{
				"_claim_names":   claims{"groups": "src1"},
				"_claim_sources": claims{"src1": claims{"endpoint": "https://graph.example/groups"}},
			}},
			claim: "groups", advice: "roles stay as they are", refusal: "too many groups",
		},
		"Okta and Dex need a scope": {
			habits: habits{offered: groups, assigned: groups, scoped: claims{"groups": sales}}, claim: "groups",
		},
		"a scope that is not listed": {
			habits: habits{assigned: []string{"teams"}, scoped: claims{"teams": sales}},
			claim:  "teams", scopes: []string{"openid", "teams"},
		},
		"a wrong scope": {scopes: groups, claim: "groups", advice: "invalid_scope", refusal: "did not let you in"},
		"Keycloak has roles in the access token only": {
			habits: habits{path: "/realms/shop"}, claim: "realm_access.roles",
			advice: "Add to ID token", refusal: "test the provider",
		},
		"Keycloak with the switch": {
			habits: habits{path: "/realms/shop", idToken: realmRoles}, claim: "realm_access.roles",
		},
		"Keycloak lists another client's scope": {
			habits: habits{path: "/realms/shop", offered: groups, idToken: claims{"groups": sales}}, claim: "groups",
			advice: "asked again without it",
		},
		"Authentik verifies no address": {
			habits: habits{
				path:    "/application/o/suodi/",
				idToken: claims{"groups": sales, "email": "mia@example.com", "email_verified": false},
			},
			claim: "groups", advice: "scope mapping",
		},
		"Zitadel asserts no roles": {claim: zitadelRoles, advice: "Assert Roles", refusal: "does not list any groups"},
		"Zitadel has roles as keys": {
			habits: habits{userInfo: claims{zitadelRoles: claims{"sales": claims{"17": "example.com"}}}},
			claim:  zitadelRoles,
		},
		"a key that is false": {
			habits: habits{idToken: claims{"groups": claims{"sales": false, "cooks": true}}}, claim: "groups",
			refusal: "no role here: cooks;",
		},
		"GitLab has all groups in userinfo only": {
			habits: habits{idToken: claims{"groups_direct": []string{"sales/east"}}, userInfo: claims{"groups": sales}},
			claim:  "groups",
		},
		"an empty list in the ID token": {
			habits: habits{idToken: claims{"groups": []string{}}, userInfo: claims{"groups": sales}}, claim: "groups",
		},
		"AD FS refuses userinfo": {
			habits: habits{idToken: claims{"group": "sales"}, status: 401}, claim: "group",
			advice: "only the ID token counts",
		},
		"userinfo is down": {
			habits: habits{idToken: claims{"groups": sales}, status: 503}, claim: "groups",
			advice: "503", refusal: "does not respond correctly",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := openWith(t, api.Config{ServiceAddresses: anywhere})
			startProvider(t, test.habits).register(n, test.claim, test.scopes...)
			result := n.testProvider().is(test.refusal == "", "let_in")
			advice, problem := fmt.Sprint(result.get("advice")), fmt.Sprint(result.get("problem"))
			if !strings.Contains(advice, test.advice) || !strings.Contains(problem, test.refusal) {
				t.Errorf("the test says %s", result.body)
			}
			n.do("GET", "/v1/users/mia", "").problem(404)
			if test.refusal != "" {
				n.refused("/signin/company", test.refusal)
				return
			}
			result.is("Mia", "user").is(true, "new_user").is("editor", "roles", 0, "role").is("1", "id_token", "sub")
			_, browser := n.surf("/signin/company")
			browser.do("GET", "/v1/me", "").want(200).is("editor", "role")
		})
	}
}

// stepwise returns a browser that stops at every redirect.
func stepwise(browser *node) *http.Client {
	client := *browser.client
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &client
}

// nextPage returns where a page leads a browser.
func nextPage(t *testing.T, browser *node, page string) string {
	t.Helper()
	return follow(t, stepwise(browser), page)
}

func TestClusterProviderDetours(t *testing.T) {
	t.Parallel()
	n := openWith(t, api.Config{ServiceAddresses: anywhere})
	mia := claims{"groups": "sales", "email": "mia@example.com", "email_verified": true}
	p := startProvider(t, habits{idToken: mia})
	p.register(n, "groups")

	// The first of two tabs can still finish.
	_, browser := n.surf("/healthz")
	first := nextPage(t, browser, n.url+"/signin/company")
	nextPage(t, browser, n.url+"/signin/company")
	nextPage(t, browser, nextPage(t, browser, first))
	browser.do("GET", "/v1/me", "").want(200).is("mia@example.com", "address")

	// A test whose browser went to another node ends with the page's address, and with that of no other test.
	begun, other := n.do("POST", "/v1/providers/company/test", ""), n.do("POST", "/v1/providers/company/test", "")
	finish := func(ended *answer) *answer {
		page := nextPage(t, browser, ended.get("url").(string))
		body := fmt.Sprintf(`{"state":%q,"url":%q}`, begun.get("state"), page)
		return n.do("POST", "/v1/providers/company/test/result", body)
	}
	finish(other).problem(422, "url")
	finish(begun).want(200).is("Mia", "user").is(nil, "new_user")
	n.do("POST", "/v1/providers/company/test/result", `{"state":"x"}`).problem(410, "start it again")

	// The address follows the provider, if that has verified it and it is nobody else's.
	n.do("PUT", "/v1/users/olga@example.com", `{"roles":[{"role":"owner"}]}`).want(200)
	for _, change := range []struct {
		address  string
		verified bool
		want     string
	}{
		{"olga@example.com", true, "mia@example.com"},
		{"mia.wu@example.com", false, "mia@example.com"},
		{"Mia.Wu@example.com", true, "mia.wu@example.com"},
	} {
		p.change(claims{"email": change.address, "email_verified": change.verified})
		_, browser := n.surf("/signin/company")
		browser.do("GET", "/v1/me", "").want(200).is("Mia", "name").is(change.want, "address")
	}

	pasted := `{"issuer":"` + p.issuer + `/.well-known/openid-configuration","client_id":"suodi"}`
	n.do("PUT", "/v1/providers/company", pasted).problem(422, "enter the issuer that it names")
	n.do("PUT", "/v1/providers/company", `{"issuer":"`+p.issuer+`/","client_id":"suodi"}`).want(200)
	n.do("POST", "/v1/providers/company/test", "").problem(502, "check the issuer")
}

// Behind a proxy that passes on neither host nor scheme, all that names the console has the operator's origin.
func TestClusterBehindProxy(t *testing.T) {
	t.Parallel()
	const origin = "https://links.example.com"
	const callback = origin + "/signin/company/callback"
	n := openWith(t, api.Config{ServiceAddresses: anywhere, ConsoleURL: origin, Origin: origin})
	startProvider(t, habits{}).register(n, "").is(callback, "redirect_url")
	n.do("GET", "/v1/providers", "").want(200).is(origin, "console_url")
	_, browser := n.surf("/healthz")
	if page := nextPage(t, browser, n.url+"/signin/company"); !strings.Contains(page, url.QueryEscape(callback)) {
		t.Errorf("the provider is told %s", page)
	}
	invited := n.do("POST", "/v1/invitations", `{"name":"Li","role":"viewer"}`, "Host", "upstream.internal").want(201)
	if link := invited.get("url").(string); !strings.HasPrefix(link, origin+"/join#") {
		t.Errorf("an invitation leads to %s", link)
	}

	begin := func(headers ...string) *answer {
		return n.as("").do("POST", "/v1/sessions/passkeys/begin", "", headers...)
	}
	begin("Origin", origin).want(200).is("links.example.com", "options", "publicKey", "rpId")
	begin("Origin", "https://other.example").problem(403, "another site")
	// Passkeys that were made under another name of the console go on working there.
	begin("Host", "old.example", "X-Forwarded-Proto", "https", "Origin", "https://old.example").want(200).
		is("old.example", "options", "publicKey", "rpId")
}
