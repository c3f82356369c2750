package api_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

// visit adds a visit to a link to the edge's recent visits.
func (e *edge) visit(v abi.Visit, slug string) {
	e.t.Helper()
	v.Facts = abi.AllFacts
	var record [abi.BufferSize]byte
	size, err := v.Encode(record[:], abi.AllFacts, nil)
	if err != nil {
		e.t.Fatal(err)
	}
	e.set(func() {
		to := link.AppendKey(nil, v.Host, []byte(slug))
		e.visits = append([]feed.SampledVisit{{Visit: record[:size], Link: to}}, e.visits...)
	})
}

// The newest visits of all edges are listed, without anything that identifies visitors.
func TestRecentVisits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		n.do("PUT", "/v1/domains/"+shop, `{}`).want(200)
		n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"a","aliases":["old"]}`).want(201)
		n.do("GET", "/v1/stats/visits", "").want(200).is("0", "silent_edges").is(nil, "visits", 0)

		first, second := n.connect("e1"), n.connect("e2")
		wechat := uint8(n.do("GET", "/v1/platforms/wechat", "").get("number").(float64))
		now := time.Now().Unix()
		visit := abi.Visit{
			Time: now - 3, Host: []byte("go.example.com"), Slug: []byte("a"), Platform: wechat, Country: [2]byte{'C', 'N'}, Region: []byte("CN-GD"),
			Referrer: []byte("https://Weibo.com/u/1?secret=yes"), UserAgent: []byte("an agent of its own"), IP: [16]byte{10: 0xff, 11: 0xff, 12: 203, 13: 0, 14: 113, 15: 9},
		}
		first.visit(visit, "a")
		visit.Time, visit.Slug, visit.Bot, visit.Referrer, visit.Country = now-2, []byte("Old/below"), true, []byte("\x00\u202e"), [2]byte{'Z', 'Z'}
		second.visit(visit, "old")
		visit.Time, visit.Host, visit.Slug = now-1, []byte(shop), []byte("b")
		second.visit(visit, "b")

		time.Sleep(time.Second) // until the cached answer expires
		all := n.do("GET", "/v1/stats/visits", "").want(200).is("b", "visits", 0, "slug").is(shop, "visits", 0, "domain").is(nil, "visits", 0, "country").
			is("old", "visits", 1, "slug").is("true", "visits", 1, "bot").is(nil, "visits", 1, "referrer").
			is("a", "visits", 2, "slug").is("wechat", "visits", 2, "platform").is("CN-GD", "visits", 2, "region").is("weibo.com", "visits", 2, "referrer").is(nil, "visits", 3)
		for _, secret := range []string{"203.0", "agent", "secret"} {
			if strings.Contains(string(all.body), secret) {
				t.Errorf("the response reveals %s: %s", secret, all.body)
			}
		}
		n.do("GET", "/v1/stats/visits?slug=a", "").want(200).is("old", "visits", 0, "slug").is("a", "visits", 1, "slug").is(nil, "visits", 2)
		n.do("GET", "/v1/stats/visits?limit=1", "").want(200).is("b", "visits", 0, "slug").is(nil, "visits", 1)
		n.do("GET", "/v1/stats/visits?slug=none", "").problem(404, "none")

		token, _ := n.do("POST", "/v1/tokens", `{"name":"x","scopes":["clicks:read"],"domains":["`+shop+`"]}`).want(201).get("token").(string)
		n.as(token).do("GET", "/v1/stats/visits", "").want(200).is("b", "visits", 0, "slug").is(nil, "visits", 1)
		n.as(token).do("GET", "/v1/stats/visits?domain=go.example.com", "").want(403)
	})
}

// Values of a field are listed by frequency.
func TestLinkValues(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/"+shop, `{}`).want(200)
	n.do("POST", "/v1/links/batch", `{"links":[
		{"url":"https://example.org/1","tags":["spring","Été"],"utm":{"source":"wechat","medium":"social","campaign":"may"}},
		{"url":"https://example.org/2","tags":["spring"],"campaign":"june","utm":{"source":"poster"}},
		{"url":"https://example.org/3","domain":"`+shop+`","tags":["its own"]}]}`).want(200)
	n.awaitSearches()
	n.do("GET", "/v1/links/values?of=tag", "").want(200).is("spring", "values", 0, "value").is("2", "values", 0, "links").is("its own", "values", 1, "value").is("Été", "values", 2, "value")
	n.do("GET", "/v1/links/values?of=tag&q=ete", "").want(200).is("Été", "values", 0, "value").is(nil, "values", 1)
	n.do("GET", "/v1/links/values?of=tag&limit=1", "").want(200).is(nil, "values", 1)
	for of, want := range map[string]string{"campaign": "june", "utm_source": "poster", "utm_medium": "social", "utm_campaign": "may"} {
		n.do("GET", "/v1/links/values?of="+of, "").want(200).is(want, "values", 0, "value")
	}
	n.do("GET", "/v1/links/values?of=title", "").problem(422, "of")
	token, _ := n.do("POST", "/v1/tokens", `{"name":"x","scopes":["links:write"],"domains":["`+shop+`"]}`).want(201).get("token").(string)
	n.as(token).do("GET", "/v1/links/values?of=tag", "").want(200).is("its own", "values", 0, "value").is(nil, "values", 1)
}
