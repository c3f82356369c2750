package e2e_test

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/wasm/visit/samples"
)

const (
	siteDomain   = "shop.example"
	seededVisits = 2000
)

// comparedLinks returns one of each kind that is answered alike every time.
func comparedLinks() []fields {
	type list = []fields
	const other = "https://www.example.org/other"
	targets := list{{"url": target, "weight": 1}, {"url": other, "weight": 1}}
	return []fields{
		{"slug": "plain", "aliases": []string{"alias"}},
		{"slug": "中文", "status": 301},
		{"slug": "guarded", "guard": []string{"wechat", "qq"}},
		{"slug": "allowed", "allow": []string{"ios"}},
		{"slug": "routed", "routes": list{
			{"when": fields{"os": []string{"android"}}, "to": other},
			{"when": fields{"languages": []string{"zh"}}, "to": other + "/zh"},
		}},
		{"slug": "split", "split": fields{"sticky": "hash", "targets": targets}},
		{"slug": "paused", "state": "paused"},
		{"slug": "archived", "state": "archived", "fallback_url": other},
		{"slug": "banned", "state": "banned", "ban_reason": "<phishing>"},
		{"slug": "docs", "forward": fields{"path": true, "query": "append"}},
		{"slug": "tagged", "utm": fields{"source": "poster"}},
		{"slug": "app", "deep_links": fields{"ios": "https://app.example.org/home"}},
		{"slug": "card", "preview": fields{"title": "Tea & more", "text": "春茶"}},
		{"slug": "page", "page": fields{"buttons": list{{"title": "Shop", "url": other}}}},
		{"slug": "group", "live": fields{"slots": list{{"name": "One", "url": other}}}},
		{"slug": "ruled", "filters": list{{"name": "own"}}},
		{"slug": "chained", "url": "/plain"},
		{"slug": "quota", "quota": fields{"visits": 1_000_000}},
		{"slug": "locked", "password": "open sesame"},
		{"slug": "later", "not_before": future(24 * time.Hour)},
		{"slug": "old", "domain": siteDomain, "url": "/new"},
		{"slug": "gone", "domain": siteDomain, "if_missing": true},
		{"slug": "kept", "domain": siteDomain, "if_missing": true},
	}
}

// echoSite answers with what it was asked, and with 404 for /gone.
func echoSite(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // the sum shows what is missing
	w.Header().Set("Content-Type", "text/plain")
	w.Header().Set("X-Frame-Options", "SAMEORIGIN")
	if r.URL.Path == "/gone" {
		w.WriteHeader(http.StatusNotFound)
	}
	_, _ = io.WriteString(w, siteAnswer(r.Method, r.Host+r.RequestURI, string(body)))
	for name := range strings.FieldsSeq("X-Forwarded-For X-Forwarded-Host X-Forwarded-Proto X-Original-Url Cookie") {
		_, _ = fmt.Fprintf(w, "\n%s: %s", name, r.Header[name])
	}
}

// fillForWorkers makes the links and rules that are compared, and returns visits of them.
func (c *cluster) fillForWorkers(origin string) (visits []rawVisit) {
	c.t.Helper()
	site := fields{"origin": origin, "headers": fields{"X-Frame-Options": "DENY"}}
	c.want(http.StatusOK, c.call(http.MethodPut, "/v1/domains/"+siteDomain+"?wait=edges", site, nil))
	c.want(http.StatusOK, c.call(http.MethodPut, "/v1/lists/rivals", source{"text/plain", "rival.example\n"}, nil))
	c.pushRules("own", "  - when: visit.browser == \"Chrome\" && visit.visitor % 2 == 0\n    then: deny\n", false)
	c.pushRules("common", "  - when: visit.referrer_host in lists.rivals\n    then: deny\n"+
		"  - when: visit.platform == \"douyin\"\n    then: guide\n", true)
	for _, one := range comparedLinks() {
		made := c.link(one)
		visit := visitTo(made.request(c.t))
		visit.host = made.Domain
		visits = append(visits, visit)
	}
	for _, path := range []string{"/", "/alias", "/unknown", "/robots.txt", "/favicon.ico", "/.conversion.js"} {
		visit := visitTo(path)
		visits = append(visits, visit)
		visit.host = siteDomain
		visits = append(visits, visit)
	}
	return visits
}

// seeded returns variations of some visits.
func seeded(plain []rawVisit) (visits []rawVisit) {
	random := rand.New(rand.NewPCG(53, 1))
	of := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	agents := samples.All()
	for range seededVisits {
		visit := plain[random.IntN(len(plain))]
		visit.method = of("GET", "GET", "GET", "GET", "GET", "HEAD", "POST")
		if visit.method == http.MethodPost {
			visit.body = "password=" + of("open+sesame", "")
		}
		if visit.target != "/" {
			visit.target += of("", "", "", "+", "/", "/a%20b/c", "%E3%80%82")
		}
		visit.target += of("", "", "?utm_source=qq&x=1", "?q=%E8%8C%B6")
		visit.headers = []string{
			"User-Agent: " + agents[random.IntN(len(agents))].UserAgent,
			"Accept-Language: " + of("zh-CN,zh;q=0.9", "en-US", "de"),
			of("Referer: https://shop.rival.example/", "Referer: https://example.com/", "Cookie: ipad=1",
				"Sec-Purpose: prefetch", "X-Forwarded-For: 203.0.113.7", "X-Original-Url: /admin"),
			"Content-Type: application/x-www-form-urlencoded",
		}
		if strings.HasPrefix(visit.target, "/locked") { // Wrong passwords are throttled, so the second differs.
			visit.body = strings.Replace(visit.body, "password=", "password=open+sesame&", 1)
		}
		visits = append(visits, visit)
	}
	return visits
}

// visitDestinations makes a link for each URL of the corpus of destinations, and returns their visits.
func (c *cluster) visitDestinations() (visits []rawVisit) {
	c.t.Helper()
	data, err := os.ReadFile("testdata/destinations.tsv")
	must(c.t, err)
	for line := range strings.Lines(string(data)) {
		visits = append(visits, visitTo(c.link(fields{"url": strings.Split(line, "\t")[1]}).request(c.t)))
	}
	return visits
}

// framing are the headers that a server adds for itself.
var framing = []string{"Connection", "Content-Length", "Date", "Keep-Alive", "Server"}

// passing matches what depends on the moment: a countdown, and a cookie that says until when it holds.
var passing = regexp.MustCompile(
	`data-left="\d+"|<b id="[dhms]">\d+|Retry-After: .*|Set-Cookie: [^=]*=[^;]*|\d\d:\d\d:\d\d`,
)

// asText returns an answer as a text.
func (r reply) asText() string {
	lines := []string{fmt.Sprint(r.status)}
	for _, name := range slices.Sorted(maps.Keys(r.header)) {
		if !slices.Contains(framing, name) {
			lines = append(lines, name+": "+strings.Join(r.header[name], ", "))
		}
	}
	return passing.ReplaceAllString(strings.Join(lines, "\n")+"\n\n"+r.body, "…")
}

// TestClusterWorkerAnswers compares the answers of workers with those of a native edge.
func TestClusterWorkerAnswers(t *testing.T) {
	t.Parallel()
	site := httptest.NewServer(http.HandlerFunc(echoSite))
	t.Cleanup(site.Close)
	c := newClusterOf(t, plainProgram, "--private-origins", "127.0.0.1")
	plain := c.fillForWorkers(site.URL)
	visits := slices.Concat(plain, c.visitDestinations(), seeded(plain))
	for name := range runtimes {
		t.Run(name, func(t *testing.T) {
			between := newTap(t, c.edge)
			worker, native := c.startWorker(t, name, "--edge", between.url), door{t, c.edge}
			differing := 0
			for _, visit := range visits {
				got, want := worker.ask(visit).asText(), native.ask(visit).asText()
				if name == "workerd" { // Its fetch asks for the host of the URL, whatever it is told.
					got = strings.Replace(got, " "+site.Listener.Addr().String()+"/", " "+siteDomain+"/", 1)
				}
				if got == want {
					continue
				}
				differing++
				if differing <= 5 {
					t.Errorf("%s\n%s", visit, firstDifference(got, want))
				}
			}
			handedOn := between.count("visit")
			t.Logf("%d of %d answers differ; %d visits were handed on", differing, len(visits), handedOn)
			if handedOn == 0 || handedOn > len(visits)/2 {
				t.Errorf("%d of %d visits were handed on, want those of three links", handedOn, len(visits))
			}
		})
	}
}

// firstDifference shows where a worker's answer begins to differ.
func firstDifference(got, want string) string {
	same := 0
	for same < min(len(got), len(want)) && got[same] == want[same] {
		same++
	}
	from := max(same-60, 0)
	return fmt.Sprintf("the worker: %.200q\nthe edge:   %.200q", got[from:], want[from:])
}
