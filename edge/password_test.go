package edge_test

import (
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/argon2"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// hashOf hashes a password with the least possible work.
func hashOf(password string) string {
	salt := []byte("saltsaltsaltsalt")
	return link.PasswordHash{Memory: 8, Passes: 1, Threads: 1, Salt: salt, Hash: argon2.IDKey([]byte(password), salt, 1, 8, 1, 32)}.String()
}

func withPassword(password string) func(*link.RecordFields) {
	return func(f *link.RecordFields) { f.Password = hashOf(password) }
}

// passOf returns the cookie that a response sets as a request header.
func passOf(t *testing.T, f fetched) map[string]string {
	t.Helper()
	cookie := f.header.Get("Set-Cookie")
	pass, attributes, _ := strings.Cut(cookie, ";")
	if pass == "" || !strings.HasPrefix(pass, "suodi-pass-") {
		t.Fatalf("Set-Cookie: %q", cookie)
	}
	for _, want := range []string{"Path=/secret/door;", "Max-Age=3600", "HttpOnly", "SameSite=Lax"} {
		if !strings.Contains(attributes+";", want) {
			t.Errorf("cookie %q lacks %s", cookie, want)
		}
	}
	return map[string]string{"Cookie": pass}
}

func TestPassword(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	const path = "/secret/door?from=poster"
	put := func(password string) {
		putLink(t, server, "secret/door", func(f *link.RecordFields) { withPassword(password)(f); f.Status = 308 })
	}
	put("敲门 please&=")
	form := fetch(t, server, path, request{})
	form.want(t, "asked", http.StatusOK, "")
	if !strings.Contains(form.body, `<form method="post">`) || strings.Contains(form.body, "example.org") {
		t.Errorf("no form, or the destination is shown: %s", form.body)
	}
	if strings.Contains(form.header.Get("Content-Security-Policy"), "form-action") {
		t.Error("the policy would block the redirect after the form")
	}
	wrong := fetch(t, server, path, request{method: "POST", form: "password=knock"})
	wrong.want(t, "wrong", http.StatusOK, "")
	if !strings.Contains(wrong.body, `role="alert"`) || wrong.header.Get("Set-Cookie") != "" {
		t.Error("a wrong password is not reported, or accepted")
	}
	for what, bad := range map[string]string{"none": "other=x", "empty": "password=", "too long": "password=" + strings.Repeat("x", 2000)} {
		fetch(t, server, path, request{method: "POST", form: bad}).want(t, what, http.StatusOK, "")
	}
	// The password is never forwarded: neither in the URL nor by a status that
	// repeats the form.
	right := fetch(t, server, path, request{method: "POST", form: "password=%E6%95%B2%E9%97%A8+please%26%3D"})
	right.want(t, "right", http.StatusSeeOther, destination)
	pass := passOf(t, right)
	fetch(t, server, path, request{header: pass}).want(t, "with the cookie", http.StatusPermanentRedirect, destination)
	fetch(t, server, path, request{method: "HEAD", header: pass}).want(t, "HEAD with the cookie", http.StatusPermanentRedirect, destination)

	preview := fetch(t, server, "/secret/door+", request{})
	preview.want(t, "preview", http.StatusOK, "")
	if strings.Contains(preview.body, "example.org") {
		t.Error("the preview shows where the link leads")
	}
	for what, change := range map[string]func(string) string{
		"another expiry": func(s string) string { return strings.Replace(s, "=1", "=2", 1) },
		"another signature": func(s string) string {
			if cut, same := strings.CutSuffix(s, "A"); same {
				return cut + "B"
			}
			return s[:len(s)-1] + "A"
		},
		"nothing":      func(string) string { return "" },
		"no signature": func(s string) string { return s[:strings.IndexByte(s, '.')] },
	} {
		tampered := map[string]string{"Cookie": change(pass["Cookie"])}
		fetch(t, server, path, request{header: tampered}).want(t, what, http.StatusOK, "")
	}
	put("another")
	fetch(t, server, path, request{header: pass}).want(t, "with a new password", http.StatusOK, "")
	pass = passOf(t, fetch(t, server, path, request{method: "POST", form: "password=another"}))
	fetch(t, server, path, request{header: pass}).want(t, "with its cookie", http.StatusPermanentRedirect, destination)
	setTime(server, time.Now().Add(61*time.Minute))
	fetch(t, server, path, request{header: pass}).want(t, "an hour later", http.StatusOK, "")

	refused := fetch(t, server, "/plain", request{method: "POST", form: "password=x"})
	refused.want(t, "link without one", http.StatusMethodNotAllowed, "")
	if refused.header.Get("Allow") != "GET, HEAD" {
		t.Errorf("Allow: %s", refused.header.Get("Allow"))
	}
	fetch(t, server, "/", request{method: "POST", form: "a=b"}).want(t, "root", http.StatusMethodNotAllowed, "")
}

// A cookie is only valid for its own link, although browsers also send it to
// paths below.
func TestPasswordOfAnotherLink(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "secret/door", withPassword("a"))
	putLink(t, server, "secret/door/below", withPassword("a"))
	pass := passOf(t, fetch(t, server, "/secret/door", request{method: "POST", form: "password=a"}))
	name, value, _ := strings.Cut(pass["Cookie"], "=")
	below := fetch(t, server, "/secret/door/below", request{method: "POST", form: "password=a"})
	nameBelow, _, _ := strings.Cut(below.header.Get("Set-Cookie"), "=")
	if name == nameBelow {
		t.Fatal("two links have the same cookie name")
	}
	for _, cookie := range []string{name + "=" + value, nameBelow + "=" + value} {
		fetch(t, server, "/secret/door/below", request{header: map[string]string{"Cookie": cookie}}).want(t, cookie, http.StatusOK, "")
	}
}

// Wrong passwords are throttled per link and address.
func TestPasswordThrottle(t *testing.T) {
	t.Parallel()
	synctest.Test(t, passwordThrottle) // throttling expires
}

func passwordThrottle(t *testing.T) {
	server := newSiteWith(t, func(c *edge.Config) { c.Proxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} })
	putLink(t, server, "secret/door", withPassword("a"))
	putLink(t, server, "other", withPassword("a"))
	try := func(path, from, password string) fetched {
		return fetch(t, server, path, request{method: "POST", form: "password=" + password, header: map[string]string{
			"X-Forwarded-For": from, "X-Forwarded-Proto": "https",
		}})
	}
	for range 20 { // right ones are not counted
		try("/secret/door", "192.0.2.1", "a").want(t, "right", http.StatusSeeOther, "")
	}
	for range 5 {
		try("/secret/door", "192.0.2.1", "b").want(t, "wrong", http.StatusOK, "")
	}
	for _, password := range []string{"b", "a"} {
		got := try("/secret/door", "192.0.2.1", password)
		got.want(t, "too often", http.StatusTooManyRequests, "")
		if after, err := strconv.Atoi(got.header.Get("Retry-After")); err != nil || after < 1 || after > 20 {
			t.Errorf("Retry-After: %q", got.header.Get("Retry-After"))
		}
	}
	try("/other", "192.0.2.1", "a").want(t, "another link", http.StatusSeeOther, "")
	other := try("/secret/door", "2001:db8::1", "a")
	other.want(t, "another address", http.StatusSeeOther, "")
	if !strings.Contains(other.header.Get("Set-Cookie"), "; Secure") {
		t.Error("the cookie set over TLS is not Secure")
	}
}

// No password form is shown over an unencrypted connection if the domain has an
// HTTPS address: the visitor is redirected there, once.
func TestPasswordIsEncrypted(t *testing.T) {
	t.Parallel()
	const secure = "https://" + siteDomain + "/secret/door?a=b"
	server := newSite(t)
	putLink(t, server, "secret/door", withPassword("a"))
	inTheClear := map[string]string{"X-Forwarded-Proto": "http"}
	plain := fetch(t, server, "/secret/door?a=b", request{header: inTheClear})
	plain.want(t, "in the clear", http.StatusFound, secure)
	fetch(t, server, "/secret/door?a=b", request{method: "POST", form: "password=b", header: inTheClear}).
		want(t, "a wrong password in the clear", http.StatusSeeOther, secure)
	for what, header := range map[string]map[string]string{
		"behind a proxy that decrypts":        {"X-Forwarded-Proto": "https"},
		"behind one that does not say":        {},
		"redirected before, and in the clear": {"X-Forwarded-Proto": "http", "Cookie": strings.Split(plain.header.Get("Set-Cookie"), ";")[0]},
	} {
		if got := fetch(t, server, "/secret/door?a=b", request{header: header}); got.status != http.StatusOK || !strings.Contains(got.body, "<form") {
			t.Errorf("%s: %d", what, got.status)
		}
	}
}

// An edge with a TLS address knows that visits at its other address are
// unencrypted.
func TestPasswordBesideTLS(t *testing.T) {
	t.Parallel()
	server := newSiteWith(t, func(c *edge.Config) { c.TLS = "127.0.0.1:0" })
	putLink(t, server, "secret/door", withPassword("a"))
	fetch(t, server, "/secret/door", request{}).want(t, "in the clear", http.StatusFound, "https://"+siteDomain+"/secret/door")
}
