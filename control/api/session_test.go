package api_test

import (
	"bytes"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"

	"suodi/control/api"
	"suodi/control/lib/country"
)

// cookieIn returns the Cookie header that a browser would send after a response.
func cookieIn(t *testing.T, a *answer) string {
	t.Helper()
	set := a.header.Get("Set-Cookie")
	for _, must := range []string{"HttpOnly", "SameSite=Strict", "Path=/"} {
		if !strings.Contains(set, must) {
			t.Errorf("cookie %q lacks %s", set, must)
		}
	}
	pair, _, _ := strings.Cut(set, ";")
	return pair
}

// count returns the length of a list in the body.
func (a *answer) count(name string) int {
	a.t.Helper()
	list, _ := a.get(name).([]any)
	return len(list)
}

func TestSessions(t *testing.T) {
	t.Parallel()
	n := open(t)
	made := n.do("POST", "/v1/tokens", `{"name":"shop","scopes":["links:read"],"domains":["go.example.com"]}`).want(201)
	text, id := fmt.Sprint(made.get("token")), fmt.Sprint(made.get("id"))
	signedIn := n.do("POST", "/v1/sessions", "", "Authorization", "Bearer "+text, "User-Agent", "Browser 1").want(201).
		is("shop", "name").is(id, "token").is("[links:read]", "scopes").is("[go.example.com]", "domains").is("true", "current").is("Browser 1", "agent")
	jar := cookieIn(t, signedIn)
	with := func(method, path, body string, headers ...string) *answer {
		return n.as("").do(method, path, body, append([]string{"Cookie", jar}, headers...)...)
	}

	with("GET", "/v1/sessions/current", "").want(200).is("shop", "name").is(fmt.Sprint(signedIn.get("id")), "id")
	with("GET", "/v1/links", "").want(200)
	with("POST", "/v1/links", `{"url":"https://example.org/"}`).problem(403, "links:write")
	with("GET", "/v1/links", "", "Authorization", "Bearer wrong").problem(401)
	// Requests from pages of other sites are refused, even if the browser sends the cookie.
	with("DELETE", "/v1/sessions/current", "", "Sec-Fetch-Site", "cross-site").problem(403, "another site")
	with("DELETE", "/v1/sessions/current", "", "Origin", "https://else.example").problem(403, "another site")

	// A token sees its own sessions, an admin all. Sessions are not listed as tokens.
	n.do("POST", "/v1/sessions", "").want(201)
	if seen, all := with("GET", "/v1/sessions", "").want(200).count("sessions"), n.do("GET", "/v1/sessions", "").want(200).count("sessions"); seen != 1 || all != 2 {
		t.Errorf("the token sees %d sessions, an admin %d", seen, all)
	}
	if tokens := n.do("GET", "/v1/tokens", "").want(200).count("tokens"); tokens != 2 {
		t.Errorf("%d tokens", tokens)
	}

	end := with("DELETE", "/v1/sessions/current", "").want(204)
	if set := end.header.Get("Set-Cookie"); !strings.Contains(set, "Max-Age=0") {
		t.Errorf("signed out with cookie %q", set)
	}
	// Repeated requests with an ended session do not cause throttling.
	for range 40 {
		with("GET", "/v1/links", "").problem(401, "sign in again")
	}
	n.as("").do("GET", "/v1/links", "", "Cookie", strings.Split(jar, "=")[0]+"=guessed").problem(401, "sign in again")

	// A session ends when its token is rotated or revoked.
	for _, change := range [][2]string{{"POST", "/v1/tokens/" + id + "/rotate"}, {"DELETE", "/v1/tokens/" + id}} {
		again := n.do("POST", "/v1/sessions", "", "Authorization", "Bearer "+text).want(201)
		jar = cookieIn(t, again)
		with("GET", "/v1/links", "").want(200)
		changed := n.do(change[0], change[1], "").want(map[string]int{"POST": 200, "DELETE": 204}[change[0]])
		with("GET", "/v1/links", "").problem(401, "sign in again")
		if change[0] == "POST" {
			text = fmt.Sprint(changed.get("token"))
		}
	}
}

func TestSessionCodes(t *testing.T) {
	t.Parallel()
	n := open(t)
	made := n.do("POST", "/v1/sessions/codes", `{}`).want(201)
	code := fmt.Sprint(made.get("code"))
	made.is("/#code="+code, "path")
	n.do("GET", "/v1/links", "", "Authorization", "Bearer "+code).problem(403, "sign-in code")
	signedIn := n.do("POST", "/v1/sessions", "", "Authorization", "Bearer "+code).want(201)
	n.do("POST", "/v1/sessions", "", "Authorization", "Bearer "+code).problem(401)
	n.as("").do("POST", "/v1/links", `{"url":"https://example.org/"}`, "Cookie", cookieIn(t, signedIn)).want(201)
	if seen := n.do("GET", "/v1/sessions", "").want(200).count("sessions"); seen != 1 {
		t.Errorf("%d sessions", seen)
	}
}

// A browser that uses a code with confirm can do nothing until the code's user confirms it.
func TestConfirmedSessions(t *testing.T) {
	t.Parallel()
	n := open(t)
	anna, li := n.invite("Anna", `"role":"editor"`), n.invite("Li", `"role":"editor"`)
	scan := func(agent string) (cookie, id string) {
		made := anna.do("POST", "/v1/sessions/codes", `{"confirm":true,"expires_in":120}`).want(201)
		if picture := fmt.Sprint(made.get("picture")); !strings.HasPrefix(picture, "<svg") {
			t.Errorf("the picture begins with %.20s", picture)
		}
		code := "Bearer " + fmt.Sprint(made.get("code"))
		opened := n.as("").do("POST", "/v1/sessions", "", "Authorization", code, "User-Agent", agent).want(201).is("true", "waits")
		n.as("").do("POST", "/v1/sessions", "", "Authorization", code).problem(401) // twice
		return cookieIn(t, opened), fmt.Sprint(opened.get("id"))
	}
	phone, id := scan("Phone")
	with := func(method, path, body string) *answer { return n.as("").do(method, path, body, "Cookie", phone) }
	for _, path := range []string{"/v1/me", "/v1/links", "/v1/sessions", "/metrics"} {
		with("GET", path, "").problem(401)
	}
	with("POST", "/v1/sessions", "").problem(401)
	with("POST", "/v1/sessions/"+id+"/confirm", "").problem(401)
	with("GET", "/v1/sessions/current", "").want(200).is("true", "waits").is("Anna", "name")
	li.do("POST", "/v1/sessions/"+id+"/confirm", "").problem(404)
	n.do("POST", "/v1/sessions/"+id+"/confirm", "").problem(404) // not even an admin
	anna.do("GET", "/v1/sessions", "").want(200).is("true", "sessions", 1, "waits").is("Phone", "sessions", 1, "agent")
	anna.do("POST", "/v1/sessions/"+id+"/confirm", "").want(204)
	with("GET", "/v1/me", "").want(200).is("Anna", "name")
	anna.do("POST", "/v1/sessions/"+id+"/confirm", "").problem(404) // once

	phone, id = scan("Somebody else's")
	anna.do("DELETE", "/v1/sessions/"+id, "").want(204)
	with("GET", "/v1/sessions/current", "").problem(401)
	anna.do("POST", "/v1/sessions/"+id+"/confirm", "").problem(404)
}

// A user's token has fewer rights than the user, whose sessions it can neither see, confirm nor end.
func TestSessionsOfUsersTokens(t *testing.T) {
	t.Parallel()
	n := open(t)
	anna := n.invite("Anna", `"role":"editor"`)
	made := anna.do("POST", "/v1/tokens", `{"name":"ci","scopes":["links:read"]}`).want(201)
	token := n.as(fmt.Sprint(made.get("token")))
	code := fmt.Sprint(anna.do("POST", "/v1/sessions/codes", `{"confirm":true}`).want(201).get("code"))
	id := fmt.Sprint(n.as("").do("POST", "/v1/sessions", "", "Authorization", "Bearer "+code).want(201).get("id"))
	if seen := token.do("GET", "/v1/sessions", "").want(200).count("sessions"); seen != 0 {
		t.Errorf("the token sees %d sessions", seen)
	}
	token.do("POST", "/v1/sessions/"+id+"/confirm", "").problem(404)
	token.do("DELETE", "/v1/sessions/"+id, "").problem(404)
	token.do("DELETE", "/v1/sessions", "").want(204)
	anna.do("POST", "/v1/sessions/"+id+"/confirm", "").want(204)

	own := token.do("POST", "/v1/sessions", "").want(201)
	token.do("GET", "/v1/sessions", "").want(200).is(own.get("id"), "sessions", 0, "id")
	token.do("DELETE", "/v1/sessions/"+fmt.Sprint(own.get("id")), "").want(204)
}

// Who confirms too late learns that the session is over, and nothing of tokens.
func TestUnconfirmedSessionEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		code := n.invite("Anna", `"role":"viewer"`).do("POST", "/v1/sessions/codes", `{"confirm":true}`).want(201).get("code").(string)
		phone := n.as(n.as(code).do("POST", "/v1/sessions", "").want(201).get("token").(string))
		phone.do("GET", "/v1/sessions/current", "").want(200)
		time.Sleep(4 * time.Minute)
		phone.do("GET", "/v1/sessions/current", "").problem(401, "the session has ended; sign in again")
	})
}

// A browser signed in with somebody's token reaches no further than they do, also where links are made.
func TestSessionOfUsersTokenKeepsToRole(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"foreign","url":"https://example.org/secret"}`).want(201)
	li := n.invite("Li", `"role":"member"`)
	token := n.as(li.do("POST", "/v1/tokens", `{"name":"ci"}`).want(201).get("token").(string))
	browser := []string{"Cookie", cookieIn(t, token.do("POST", "/v1/sessions", "").want(201))}
	n.as("").do("POST", "/v1/links", `{"url":"https://example.org/","space":"brand"}`, browser...).problem(403, "space brand")
	n.as("").do("POST", "/v1/links", `{"url":"https://example.org/secret","find_or_create":true}`, browser...).want(201)
	n.do("PATCH", "/v1/users/Li", `{"roles":[{"role":"viewer"}]}`).want(200)
	n.as("").do("POST", "/v1/links", `{"url":"https://example.org/"}`, browser...).problem(403)
}

// Sessions say where they were opened, as far as a database knows that.
func TestSessionPlaces(t *testing.T) {
	t.Parallel()
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: "City", IncludeReservedNetworks: true})
	if err != nil {
		t.Fatal(err)
	}
	_, network, _ := net.ParseCIDR("192.0.2.0/24")
	if err := tree.Insert(network, mmdbtype.Map{"country": mmdbtype.Map{"iso_code": mmdbtype.String("CN")}, "subdivisions": mmdbtype.Slice{mmdbtype.Map{"iso_code": mmdbtype.String("GD")}}}); err != nil {
		t.Fatal(err)
	}
	var data bytes.Buffer
	file := filepath.Join(t.TempDir(), "city.mmdb")
	if _, err := tree.WriteTo(&data); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, data.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	places, err := country.Open(country.Config{Path: file})
	if err != nil {
		t.Fatal(err)
	}
	n := openWith(t, api.Config{Country: places, Proxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}})
	n.do("POST", "/v1/sessions", "", "X-Forwarded-For", "192.0.2.7").want(201).is("CN-GD", "place").is("192.0.2.7", "address")
	n.do("POST", "/v1/sessions", "").want(201).is(nil, "place")
	n.do("GET", "/v1/sessions", "").want(200).is("CN-GD", "sessions", 0, "place")
}

// The number of sessions of a token is limited: the oldest ones end.
func TestManySessions(t *testing.T) {
	t.Parallel()
	n := open(t)
	first := cookieIn(t, n.do("POST", "/v1/sessions", "").want(201))
	for range 50 {
		n.do("POST", "/v1/sessions", "").want(201)
	}
	if seen := n.do("GET", "/v1/sessions", "").want(200).count("sessions"); seen != 50 {
		t.Errorf("%d sessions", seen)
	}
	n.as("").do("GET", "/v1/links", "", "Cookie", first).problem(http.StatusUnauthorized)
}
