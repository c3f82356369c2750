package edge_test

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// A destination gets the click's id, with which the shop reports a sale.
func TestClickID(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	putLink(t, server, "shop", func(f *link.RecordFields) { f.UTM = "utm_source=poster&sclid=" })
	putLink(t, server, "plain", func(f *link.RecordFields) { f.UTM = "utm_source=poster" })
	visit := request{header: map[string]string{"Accept-Language": "de", "Referer": "https://www.example.net/page"}}
	target, err := url.Parse(fetch(t, server, "/shop", visit).header.Get("Location"))
	check(t, err)
	id := target.Query().Get("sclid")
	key, err := feed.DeriveKey(fleetSecret, feed.PurposeClick)
	check(t, err)
	opened, err := clicks.OpenOrigin(key, id)
	check(t, err)
	o, err := clicks.ParseOrigin(opened)
	if err != nil || o.Link != (link.Key{Domain: siteDomain, Slug: "shop"}) || o.Values[clicks.Language] != "de" || o.Values[clicks.Referrer] != "example.net" || o.Values[clicks.OS] != "android" {
		t.Errorf("the id has %+v (%v)", o, err)
	}
	if again := fetch(t, server, "/shop", visit).header.Get("Location"); strings.Contains(again, id) {
		t.Error("two clicks have the same id")
	}
	const browser = "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Safari/537.36"
	for i := range 40 { // it says whether the click counts as that of a person
		scanner := request{header: map[string]string{"User-Agent": browser}}
		if i >= 20 { // many people behind a proxy that is not configured
			scanner.header["X-Forwarded-For"] = "198.51.100." + strconv.Itoa(i)
		}
		slug := "mail" + strconv.Itoa(i)
		putLink(t, server, slug, func(f *link.RecordFields) { f.UTM = "sclid=" })
		target, err := url.Parse(fetch(t, server, "/"+slug, scanner).header.Get("Location"))
		check(t, err)
		opened, err := clicks.OpenOrigin(key, target.Query().Get("sclid"))
		check(t, err)
		if o, err := clicks.ParseOrigin(opened); err != nil || (i == 0 || i >= 20) && o.Values[clicks.Bot] != "" || i == 19 && o.Values[clicks.Bot] != "opens many links at once" {
			t.Errorf("the id of click %d says %q (%v)", i, o.Values[clicks.Bot], err)
		}
	}
	for _, path := range []string{"/plain", "/shop+"} {
		if got := fetch(t, server, path, visit); strings.Contains(got.header.Get("Location")+got.body, "sclid") {
			t.Errorf("%s: %s", path, got.header.Get("Location"))
		}
	}
	for query, want := range map[string]int{
		"click=" + id + "&value=29.90&currency=EUR&order=1": http.StatusNoContent, "click=" + id: http.StatusNoContent,
		"click=somebody": 400, "": 400, "click=" + id + "&value=much": 400, "click=" + id + "&value=1&currency=EURO": 400, "click=%zz": 400, "click=" + id + "&value=1e10": 400,
	} {
		if got := fetch(t, server, "/.conversion?"+query, request{}); got.status != want || got.header.Get("Access-Control-Allow-Origin") != "*" {
			t.Errorf("%s: %d %s; want %d", query, got.status, got.body, want)
		}
	}
	refused := 0
	for i := range 30 {
		if got := fetch(t, server, "/.conversion?click="+id[:5]+"%0A"+id[5:]+"&order=x"+strconv.Itoa(i), request{}); got.status == http.StatusTooManyRequests {
			if wait, err := strconv.Atoi(got.header.Get("Retry-After")); err != nil || wait < 3500 || wait > 3600 {
				t.Errorf("refused for %d s (%v); want an hour", wait, err)
			}
			refused++
		}
	}
	if refused != 12 { // two were reported before
		t.Errorf("of 30 orders from one click %d were refused", refused)
	}
	limited := false
	for i := 0; i < 2000 && !limited; i++ {
		target, err := url.Parse(fetch(t, server, "/shop", visit).header.Get("Location"))
		check(t, err)
		got := fetch(t, server, "/.conversion?click="+target.Query().Get("sclid"), request{})
		limited = got.status == http.StatusTooManyRequests && strings.Contains(got.body, "your address")
	}
	if !limited {
		t.Error("an address may report any number of orders")
	}
	if script := fetch(t, server, "/.conversion.js", request{}); script.status != 200 || len(script.body) > 2048 || !strings.Contains(script.body, "/.conversion") {
		t.Errorf("script: %d, %d bytes", script.status, len(script.body))
	}
}

// Ad networks also post their reports, with the fields in the query, in a form or in JSON.
func TestPostback(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	putLink(t, server, "shop", func(f *link.RecordFields) { f.UTM = "sclid=" })
	target, err := url.Parse(fetch(t, server, "/shop", request{}).header.Get("Location"))
	check(t, err)
	id := target.Query().Get("sclid")
	const multipart = "--b\r\nContent-Disposition: form-data; name=\"value\"\r\n\r\n1\r\n--b--\r\n"
	for _, test := range []struct {
		query, kind, body string
		want              int
	}{
		{"click=" + id + "&value=1&currency=EUR", "", "", http.StatusNoContent},
		{"", "application/x-www-form-urlencoded", "click=" + id + "&value=1&currency=EUR", http.StatusNoContent},
		{"", "application/json", `{"click":"` + id + `","value":1,"currency":"EUR"}`, http.StatusNoContent},
		{"click=" + id, "application/json", `{"value":"much"}`, http.StatusBadRequest},
		{"click=" + id, "multipart/form-data; boundary=b", multipart, http.StatusBadRequest},
	} {
		header := map[string]string{"Content-Type": test.kind}
		posted := request{method: http.MethodPost, form: test.body, header: header}
		if got := fetch(t, server, "/.conversion?"+test.query, posted); got.status != test.want {
			t.Errorf("%+v: %d %s", test, got.status, got.body)
		}
	}
}
