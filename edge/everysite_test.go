package edge_test

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge"
	"suodi/edge/answer"
)

// brokenOrigin hangs up on /broken, and has a slow page everywhere else.
func brokenOrigin(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/broken" {
		panic(http.ErrAbortHandler)
	}
	time.Sleep(20 * time.Millisecond)
	_, _ = w.Write([]byte("twelve bytes"))
}

func TestClusterHTTPSOnlyWithOwnCertificate(t *testing.T) {
	t.Parallel()
	origin := startOrigin(t, mirror)
	server := openInFront(t, openSite, origin)
	putDomain(t, server, func(d *feedpb.Domain) { d.Origin, d.HttpsOnly = &feedpb.Origin{Url: origin}, true })
	plain := newBrowser(t, server, "HTTP")
	for method, status := range map[string]int{http.MethodGet: 301, http.MethodPut: 308} {
		got := plain.do(t, method, "/a?b", "")
		if got.status != status || got.location != "https://"+siteDomain+"/a?b" {
			t.Errorf("%s: %d to %q", method, got.status, got.location)
		}
	}
	const challenge = "/.well-known/acme-challenge/of-the-origin"
	plain.get(t, challenge).wantPassed(t, "GET "+challenge)
	newBrowser(t, server, "HTTPS").get(t, "/a?b").wantPassed(t, "GET /a?b")
}

func TestClusterWholeDomainLeadsToAnother(t *testing.T) {
	t.Parallel()
	server := openInFront(t, openSite, startOrigin(t, mirror))
	putDomain(t, server, func(d *feedpb.Domain) { d.RedirectTo, d.HttpsOnly = "https://new.example", true })
	const challenge = "/.well-known/acme-challenge/"
	everyProtocolOfShortDomains(t, server, func(t *testing.T, b browser) {
		for _, target := range []string{
			"/", "/plain", "/a%2Fb?c=d&e", "//evil.example/", "/.env", "/robots.txt", "/favicon.ico",
			challenge + "over",
		} {
			if got := b.get(t, target); got.status != 301 || got.location != "https://new.example"+target {
				t.Errorf("%s: %d to %q", target, got.status, got.location)
			}
		}
		if got := b.do(t, http.MethodDelete, "/a", ""); got.status != 308 {
			t.Errorf("DELETE gets %d", got.status)
		}
		// The default domain also answers the host that it leads to, if that is not registered.
		request := b.request(t, http.MethodGet, "/plain", nil)
		request.Host = "new.example"
		if got := b.begin(t, request).whole(t); got.location != destination {
			t.Errorf("at the new host: %d to %q", got.status, got.location)
		}
	})
}

func everyProtocolOfShortDomains(t *testing.T, server *edge.Server, test func(t *testing.T, b browser)) {
	t.Helper()
	for _, protocol := range []string{"HTTP", "HTTPS"} {
		t.Run(protocol, func(t *testing.T) { test(t, newBrowser(t, server, protocol)) })
	}
}

func TestClusterOwnErrorPage(t *testing.T) {
	t.Parallel()
	const page = "<h1>Back soon</h1>"
	origin := startOrigin(t, brokenOrigin)
	server := openInFront(t, openSite, origin)
	putDomain(t, server, func(d *feedpb.Domain) {
		d.Origin = &feedpb.Origin{Url: origin, ErrorPage: page}
		d.Headers = []*feedpb.Header{{Name: "Expires", Value: "Thu, 31 Dec 2037 23:55:55 GMT"}}
	})
	everyProtocol(t, server, func(t *testing.T, b browser) {
		got := b.get(t, "/broken")
		policy := got.header.Get("Content-Security-Policy")
		isSandboxed := strings.HasPrefix(policy, "sandbox") && !strings.Contains(policy, "allow-same-origin")
		isUncached := got.header.Get("Cache-Control") == "no-store" && got.header.Get("Expires") == ""
		if got.status != 502 || got.body != page || !isSandboxed || !isUncached {
			t.Errorf("%+v", got)
		}
	})
	if _, failures, _, _ := server.Replica().(feed.Counter).Counts(); failures != 3 {
		t.Errorf("%d errors are reported", failures)
	}
}

func TestClusterCutOffAnswerIsAnError(t *testing.T) {
	t.Parallel()
	server := openInFront(t, openSite, startOrigin(t, func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte("half"))
		_ = http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	}))
	b := newBrowser(t, server, "HTTP")
	b.begin(t, b.request(t, http.MethodGet, "/file", nil))
	await.Until(t, "the error is reported", func() bool {
		_, failures, _, _ := server.Replica().(feed.Counter).Counts()
		return failures == 1
	})
}

func TestClusterMaxForwardsIsCountedDown(t *testing.T) {
	t.Parallel()
	b := newBrowser(t, openInFront(t, openSite, startOrigin(t, mirror)), "HTTP")
	for method, want := range map[string]string{http.MethodOptions: "2", http.MethodGet: "3"} {
		if got := b.do(t, method, "/a", "", "Max-Forwards: 3"); !strings.Contains(got.body, "Max-Forwards: "+want) {
			t.Errorf("the origin gets %s", got.body)
		}
	}
	if got := b.do(t, http.MethodTrace, "/a", "", "Max-Forwards: 0"); got.status != http.StatusMethodNotAllowed {
		t.Errorf("without a hop left: %d", got.status)
	}
}

// logOfVisits returns the access log after a page, a failure, and a redirect with hostile headers.
func logOfVisits(t *testing.T, change func(*edge.Config)) (file string, lines []string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "access.log")
	logs := func(c *edge.Config) { c.AccessLog = file }
	server := openInFront(t, openSite, startOrigin(t, brokenOrigin), change, logs)
	awaitLines := func(count int) {
		await.Until(t, "the visit is logged", func() bool {
			text, _ := os.ReadFile(file)
			lines = strings.Split(string(text), "\n")
			return len(lines) > count
		})
	}
	b := newBrowser(t, server, "HTTP2")
	b.get(t, "/page?a=b")
	awaitLines(1)
	b.get(t, "/broken")
	awaitLines(2)
	newBrowser(t, server, "HTTP").get(t, "/plain", `User-Agent: a" 200 "é\`, "Referer: https://example.org/")
	awaitLines(3)
	return file, lines
}

func TestClusterAccessLogFindsSlowPages(t *testing.T) {
	t.Parallel()
	_, texts := logOfVisits(t, func(*edge.Config) {})
	lines := make([]answer.LogLine, 3)
	for i := range lines {
		check(t, json.Unmarshal([]byte(texts[i]), &lines[i]))
	}
	page, failure, redirect := lines[0], lines[1], lines[2]
	if page.Bytes != 12 || page.Protocol != "HTTP/2.0" || page.OriginStatus != 200 || page.Address != "" ||
		page.OriginSeconds < 0.02 || page.Seconds < page.OriginSeconds {
		t.Errorf("the page: %s", texts[0])
	}
	if failure.Status != 502 || failure.OriginStatus != 0 || failure.Bytes == 0 ||
		!strings.HasPrefix(failure.OriginServer, "http://127.0.0.1:") {
		t.Errorf("the failure: %s", texts[1])
	}
	if redirect.Protocol != "HTTP/1.1" || redirect.OriginServer != "" || redirect.Network != "127.0.0.0/24" {
		t.Errorf("the redirect: %s", texts[2])
	}
}

func TestClusterGoAccessReadsTheCombinedLog(t *testing.T) {
	t.Parallel()
	for address, isWhole := range map[string]bool{"127.0.0.1": true, "127.0.0.0": false} {
		t.Run(address, func(t *testing.T) {
			t.Parallel()
			file, lines := logOfVisits(t, func(c *edge.Config) {
				c.AccessFormat, c.AccessAddresses = edge.AccessCombined, isWhole
			})
			const end = ` +0000] "GET /plain HTTP/1.1" 302 0 "https://example.org/" "a\x22 200 \x22\xC3\xA9\x5C"`
			if !strings.HasPrefix(lines[2], address+" - - [") || !strings.HasSuffix(lines[2], end) {
				t.Errorf("the line is %s", lines[2])
			}
			goaccess := exec.CommandContext(t.Context(), "goaccess", file, "--log-format=COMBINED", "-o", "json")
			out, err := goaccess.Output()
			check(t, err)
			var report struct {
				General struct {
					Valid  int `json:"valid_requests"`
					Failed int `json:"failed_requests"`
				}
			}
			check(t, json.Unmarshal(out, &report))
			if report.General.Valid != 3 || report.General.Failed != 0 {
				t.Errorf("goaccess has read %+v", report.General)
			}
		})
	}
}
