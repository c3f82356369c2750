package api_test

import (
	"context"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"suodi/control/access/signin/signintest"
	"suodi/control/api"
	"suodi/control/protocol/sealing"
)

// oneKey is the encryption key of a cluster in memory.
type oneKey struct{ key *sealing.Key }

func (k oneKey) MakeSealingKey(context.Context) (*sealing.Key, error) { return k.key, nil }

func (k oneKey) FindSealingKey(_ context.Context, id sealing.ID) (*sealing.Key, error) {
	if k.key.ID() != id {
		return nil, nil
	}
	return k.key, nil
}

func anywhere(netip.AddrPort) bool { return true }

// surf opens a page of the node in a new browser, which follows redirects also to other servers, and returns
// where it ends, with the node as the browser sees it.
func (n *node) surf(path string, headers ...string) (at string, signedIn *node) {
	n.t.Helper()
	jar, err := cookiejar.New(nil)
	if err != nil {
		n.t.Fatal(err)
	}
	inside := n.client.Transport.(*http.Transport)
	var dialer net.Dialer
	browser := &http.Client{Jar: jar, CheckRedirect: func(next *http.Request, _ []*http.Request) error {
		if next.URL.Fragment != "" { // the console
			return http.ErrUseLastResponse
		}
		return nil
	}, Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		if strings.HasSuffix(n.url, address) {
			return inside.DialContext(ctx, network, address)
		}
		return dialer.DialContext(ctx, network, address)
	}}}
	r, err := http.NewRequestWithContext(n.t.Context(), http.MethodGet, n.url+path, nil)
	if err != nil {
		n.t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	answer, err := browser.Do(r)
	if err != nil {
		n.t.Fatal(err)
	}
	_ = answer.Body.Close()
	in := *n
	in.token, in.client = "", browser
	return answer.Header.Get("Location"), &in
}

// refused opens a page that signs somebody in, and checks why it does not.
func (n *node) refused(path, why string, headers ...string) {
	n.t.Helper()
	at, browser := n.surf(path, headers...)
	said, _ := browser.do("GET", "/v1/sessions/ways", "").want(200).get("problem").(string)
	if !strings.HasSuffix(at, "#signed=no") || !strings.Contains(said, why) {
		n.t.Errorf("%s leads to %s and says %q; want %q", path, at, said, why)
	}
	browser.do("GET", "/v1/sessions/ways", "").want(200).is(nil, "problem") // once
	browser.do("GET", "/v1/me", "").problem(401)
}

func TestClusterSignOn(t *testing.T) {
	t.Parallel()
	n := openWith(t, api.Config{ServiceAddresses: anywhere})
	at := signintest.Start(t, n.url+"/signin/company/callback")
	set := func(more string) {
		n.do("PUT", "/v1/providers/company", `{"title":"Company","issuer":"`+at.Issuer+`","client_id":"suodi","client_secret":"`+signintest.Secret+`"`+more+`}`).want(200).
			is(true, "has_client_secret").is(nil, "client_secret").is(n.url+"/signin/company/callback", "redirect_url")
	}
	roles := `,"groups":"groups","roles":[{"group":"marketing","role":"viewer"},{"group":"links","role":"editor"},{"group":"bosses","role":"owner"},{"group":"brand","role":"member","space":"brand"}]`
	person := func(sub, name, address string, verified any, groups ...string) signintest.Next {
		next := signintest.Next{Keys: 1, Person: map[string]any{"sub": sub, "name": name, "email": address, "groups": groups}}
		if verified != nil {
			next.Person["email_verified"] = verified
		}
		return next
	}
	in := func(name, role string) {
		t.Helper()
		if at, browser := n.surf("/signin/company"); !strings.HasSuffix(at, "#signed=in") {
			t.Errorf("%s ends at %s: %s", name, at, browser.do("GET", "/v1/sessions/ways", "").body)
		} else {
			browser.do("GET", "/v1/me", "").want(200).is(name, "name").is(role, "role")
		}
	}
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	set(roles)

	// The first sign-in makes the user, and each gives the roles of the groups: of several, the widest.
	at.Do(person("1", "Anna", "Anna@Example.com", true, "marketing", "links"))
	in("Anna", "editor")
	n.do("GET", "/v1/users/anna@example.com", "").want(200).is("Anna", "name").is(false, "has_password")
	at.Do(person("1", "Anna Huber", "anna.huber@example.com", true, "marketing", "brand"))
	in("Anna", "member") // in the space
	// Other keys, and a clock that is two minutes behind.
	behind := person("1", "Anna", "anna@example.com", true, "marketing")
	behind.Keys, behind.Behind = 2, 120
	at.Do(behind)
	in("Anna", "viewer")
	// Somebody else with the same name. Their address is not confirmed, so it is not stored.
	at.Do(person("2", "Anna", "second@example.com", false, "links"))
	in("Anna 2", "editor")
	n.do("GET", "/v1/users/second@example.com", "").problem(404)

	// An address leads to an existing user only if the provider confirms it.
	n.do("PUT", "/v1/users/olga@m%C3%BCller.example", `{"name":"Olga","roles":[]}`).want(200)
	for _, verified := range []any{false, nil} {
		at.Do(person("3", "Mallory", "OLGA@M\u00dcLLER.example", verified, "links"))
		n.refused("/signin/company", "does not confirm that it is yours")
	}
	at.Do(person("4", "Olga", "OLGA@xn--Mller-kva.example", true, "bosses"))
	in("Olga", "owner")
	at.Do(person("4", "Olga", "OLGA@xn--Mller-kva.example", true, "links"))
	in("Olga", "owner") // the last one stays one, whatever their groups are
	n.do("PUT", "/v1/users/pia@example.com", `{"name":"Pia","roles":[{"role":"owner"}]}`).want(200)
	in("Olga", "editor")

	// Without a group that has a role, nobody comes in, and the sessions of who did before end.
	at.Do(person("2", "Anna", "", false, "links"))
	_, second := n.surf("/signin/company")
	at.Do(person("2", "Anna", "", false, "cooks", "<b>"))
	n.refused("/signin/company", "your groups at Company give you no role here: cooks, <b>; ask an owner for one")
	second.do("GET", "/v1/me", "").problem(401)
	at.Do(person("5", "Eve", "", false))
	n.refused("/signin/company", "does not list any groups")
	n.do("GET", "/v1/users/eve", "").problem(404)
	at.Do(signintest.Next{Keys: 1})
	n.refused("/signin/company", "did not let you in")

	// Who has left does not come back by signing in.
	at.Do(person("1", "Anna", "anna@example.com", true, "links"))
	n.do("DELETE", "/v1/users/anna", "").want(204)
	n.refused("/signin/company", "your account here has been removed")
	n.do("DELETE", "/v1/users/"+n.do("GET", "/v1/users?left=true", "").get("users", 0, "id").(string)+"?forget=true", "").want(204)
	n.refused("/signin/company", "your account here has been removed")
	n.do("PUT", "/v1/users/anna@example.com", `{"name":"Anna","roles":[]}`).want(200) // an owner wants them back
	in("Anna", "editor")
	// Nor do they if they never signed in there before.
	n.do("PUT", "/v1/users/max@example.com", `{"roles":[{"role":"owner"}]}`).want(200)
	n.do("DELETE", "/v1/users/max@example.com", "").want(204)
	at.Do(person("7", "Max", "Max@example.com", true, "links"))
	n.refused("/signin/company", "your account here has been removed")

	// Without roles in the settings, only those who are here already come in, and keep theirs.
	set("")
	at.Do(person("6", "Paul", "paul@example.com", true, "links"))
	n.refused("/signin/company", "no user here has the e-mail address")
	n.do("PUT", "/v1/users/paul@example.com", `{"roles":[{"role":"creator"}]}`).want(200)
	in("paul", "creator")

	// Only through the provider: sessions that began otherwise end, and the admin token is the way back in.
	li := n.invite("Li", `"role":"owner"`)
	_, paul := n.surf("/signin/company")
	set(`,"only":true`)
	li.do("GET", "/v1/me", "").problem(401)
	paul.do("GET", "/v1/me", "").want(200)
	n.do("GET", "/v1/sessions/ways", "").want(200).is(true, "only").is("Company", "providers", 0, "title")
	n.as("").do("POST", "/v1/sessions", `{"user":"Li","password":"correct horse battery"}`).problem(403, "through Company")
	n.do("POST", "/v1/invitations", `{"name":"Bo","role":"viewer"}`).problem(403, "through Company")
	n.do("POST", "/v1/sessions", "").want(201)
	in("paul", "creator")

	// What a provider does wrong.
	n.do("PUT", "/v1/providers/company", `{"issuer":"`+at.Issuer+`","client_id":"suodi","client_secret":"wrong"}`).want(200)
	n.refused("/signin/company", "does not accept this server")
	n.do("PUT", "/v1/providers/company", `{"issuer":"`+at.Issuer+`/","client_id":"suodi"}`).problem(422, "client_secret")
	n.do("PUT", "/v1/providers/company", `{"issuer":"`+at.Issuer+`/","client_id":"suodi","client_secret":""}`).want(200)
	n.refused("/signin/company", "exactly as the provider gives it")
	for _, text := range []string{"", "<html>", `{"issuer":"HERE"}`, `{"issuer":"HERE","authorization_endpoint":"javascript:alert(1)","token_endpoint":"x"}`, strings.Repeat("[", 2<<20)} {
		nonsense := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_, _ = w.Write([]byte(strings.ReplaceAll(text, "HERE", "http://"+r.Host)))
		}))
		n.do("PUT", "/v1/providers/odd", `{"issuer":"`+nonsense.URL+`","client_id":"suodi"}`).want(200)
		n.refused("/signin/odd", "odd does not respond correctly")
		nonsense.Close()
		n.refused("/signin/odd", "odd does not respond correctly")
	}
	n.refused("/signin/company/callback?code=x&state=y", "another browser")
	n.refused("/signin/none", "no longer exists")
}

// Where people are recognized by their address, nobody takes a colleague's who has not signed in yet.
func TestOwnAddress(t *testing.T) {
	t.Parallel()
	n := open(t)
	mallory := n.invite("Mallory", `"role":"creator"`)
	mallory.do("PATCH", "/v1/me", `{"address":"mallory@example.com","current_password":"correct horse battery"}`).want(200)
	n.do("PUT", "/v1/providers/gate", `{"header":"X-Email","networks":["10.1.2.3"],"roles":[{"role":"owner"}]}`).want(200)
	mallory.do("PATCH", "/v1/me", `{"address":"olga@example.com","current_password":"correct horse battery"}`).problem(403, "only be set by an owner")
	mallory.do("PATCH", "/v1/me", `{"address":"Mallory@example.com","current_password":"correct horse battery"}`).want(200)
	n.invite("Olga", `"role":"owner"`).do("PATCH", "/v1/me", `{"address":"olga@example.com","current_password":"correct horse battery"}`).want(200)

	// A new password shuts others out.
	elsewhere := n.as(n.as("").do("POST", "/v1/sessions", `{"user":"Mallory","password":"correct horse battery"}`).want(201).get("token").(string))
	elsewhere.do("GET", "/v1/me", "").want(200)
	mallory.do("PATCH", "/v1/me", `{"password":"battery staple horse","current_password":"correct horse battery"}`).want(200)
	elsewhere.do("GET", "/v1/me", "").problem(401)
	mallory.do("GET", "/v1/me", "").want(200)
	n.do("POST", "/v1/invitations", `{"name":"Max","role":"creator","tags":["`+strings.Repeat("x", 65)+`"]}`).problem(422, "tags[0]")

	invited := n.do("POST", "/v1/invitations", `{"name":"Eve","role":"viewer","address":"eve@example.com"}`).want(201).get("url").(string)
	_, code, _ := strings.Cut(invited, "#")
	accept := func(address string) *answer {
		return n.as("").do("POST", "/v1/invitations/accept", `{"code":"`+code+`","password":"correct horse battery","address":"`+address+`"}`)
	}
	accept("pia@example.com").problem(403, "only be set by an owner")
	accept("eve@example.com").want(201)
}
