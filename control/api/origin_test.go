package api_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"suodi/control/api"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
)

const sitePath = "/v1/domains/shop.example"

func TestOriginFields(t *testing.T) {
	t.Parallel()
	n := open(t)
	authority := newAuthority(t)
	n.do("PUT", sitePath, `{"origin":"HTTPS://Origin.Example:0443/","origin_name":"WWW.example",
		"origin_ca":`+authority+`,"origin_timeout_seconds":5,"short_link_habits":true,
		"headers":{"X-XSS-Protection":" 0 ","A":"b"}}`).want(200).
		is("https://origin.example:443", "origin").is("www.example", "origin_name").is("5", "origin_timeout_seconds").
		is("0", "headers", "X-XSS-Protection")
	n.do("PATCH", sitePath, `{"page_name":"Shop","headers":{"A":null,"C":"d"}}`).want(200).
		is("https://origin.example:443", "origin").is("map[C:d X-XSS-Protection:0]", "headers")
	n.as(n.tokenWith(`{"name":"editor","scopes":["links:read","links:write"]}`)).
		do("PATCH", sitePath, `{"origin":"https://other.example"}`).want(403)
	removed := n.do("PATCH", sitePath, `{"origin":null}`).want(200).is("d", "headers", "C")
	if removed.get("origin_ca") != nil || removed.get("short_link_habits") != nil {
		t.Errorf("without an origin there is %s", removed.unescaped())
	}
	n.do("PUT", sitePath, `{"origin":"http://shop.example:8080"}`).want(200)
	n.do("PUT", sitePath, `{"origin":"http://[::1]:3000"}`).want(200).is("http://[::1]:3000", "origin")
}

func TestBadOriginFields(t *testing.T) {
	t.Parallel()
	n := open(t)
	key := string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: []byte("secret")}))
	withKey := strings.TrimSuffix(newAuthority(t), `"`) + strings.ReplaceAll(key, "\n", `\n`) + `"`
	many := map[string]string{}
	for i := range 33 {
		many[fmt.Sprint("X-", i)] = "a"
	}
	tooMany, _ := json.Marshal(many)
	for fields, want := range map[string]string{
		`"origin":"10.0.0.5:8080"`:                                "must be http:// or https://",
		`"origin":"file:///etc"`:                                  "must be http:// or https://",
		`"origin":"http://a:secret@origin.example"`:               "has a user name",
		`"origin":"http://origin.example/shop"`:                   "requests keep their paths",
		`"origin":"http://origin.example:65536"`:                  "has a port",
		`"origin":"http://2130706433"`:                            "ends in a number",
		`"origin":"http://SHOP.example"`:                          "is the domain itself",
		`"origin":"https://shop.example:443"`:                     "is the domain itself",
		`"origin_timeout_seconds":5`:                              "needs an origin",
		`"origin":"http://a.example","origin_timeout_seconds":-1`: "is out of range",
		`"origin":"http://a.example","origin_name":"b.example"`:   "begins with https://",
		`"origin":"https://a.example","origin_name":"b c"`:        "origin_name",
		`"origin":"https://a.example","origin_ca":"ca.pem"`:       "must be certificates",
		`"origin":"https://a.example","origin_ca":` + withKey:     "must be certificates",
		`"headers":{"content-length":"5"}`:                        "frames or describes",
		`"headers":{"Transfer-Encoding":"chunked"}`:               "frames or describes",
		`"headers":{"A":"b\r\nSet-Cookie: c=d"}`:                  "on one line",
		`"headers":{"A":""}`:                                      "needs a value",
		`"headers":{"A b":"c"}`:                                   "is not the name of a header",
		`"headers":{"a":"b","A":"c"}`:                             "is given twice",
		`"headers":` + string(tooMany):                            "more than 32",
		`"headers":{"A":"` + strings.Repeat("b", 4097) + `"}`:     "more than 4096",
	} {
		said := n.do("PUT", sitePath, "{"+fields+"}").problem(422, want).unescaped()
		if strings.Contains(said, "secret") {
			t.Errorf("the error repeats a secret: %s", said)
		}
	}
}

// newAuthority returns a certificate in PEM, as a text of JSON.
func newAuthority(t *testing.T) string {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	return strconv.Quote(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
}

// withEdges is a backend with edges of the test's choice.
type withEdges struct {
	endpoint.Backend
	edges atomic.Pointer[[]feed.Edge]
}

func (w *withEdges) Edges() []feed.Edge {
	if edges := w.edges.Load(); edges != nil {
		return *edges
	}
	return nil
}

func TestOriginWaitsForOlderEdges(t *testing.T) {
	t.Parallel()
	const path = "/v1/domains/127.0.0.1" // its check asks nobody
	backend := &withEdges{}
	n := openWith(t, api.Config{Backend: backend})
	current, older := feed.Edge{ID: "new", Level: feed.LatestLevel}, feed.Edge{ID: "old"}
	n.do("PUT", path, `{"base_url":"http://127.0.0.1:8080"}`).want(200)
	backend.edges.Store(&[]feed.Edge{current, older})
	n.do("PATCH", path, `{"origin":"http://a.example"}`).problem(409, "too old for origins and headers: old; upgrade")
	n.do("PATCH", path, `{"headers":{"A":"b"}}`).problem(409, "too old")

	backend.edges.Store(&[]feed.Edge{current})
	n.do("PATCH", path, `{"origin":"http://a.example","headers":{"A":"b"}}`).want(200)
	n.do("GET", path+"/check", "").want(200).is("true", "ok").is("origin", "checks", 2, "name")
	failing := current
	failing.LastError = feed.OriginTrouble("127.0.0.1", "it leads back to the edge")
	backend.edges.Store(&[]feed.Edge{failing})
	n.do("GET", path+"/check", "", "Accept-Language", "zh-CN").want(200).is("false", "ok").
		is("new：127.0.0.1 的源站出错：它又指回了节点", "checks", 2, "detail")

	// An older edge that comes back is named, and keeps nobody from mending or removing the origin.
	backend.edges.Store(&[]feed.Edge{current, older})
	n.do("GET", path+"/check", "").want(200).is("false", "ok").is("lacking", "checks", 2, "result")
	n.do("PATCH", path, `{"origin":"http://b.example"}`).want(200)
	n.do("PATCH", path, `{"origin":null,"headers":null}`).want(200)
}
