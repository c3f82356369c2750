package edge_test

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"suodi/control/lib/await"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// collector stores the sums it receives.
type collector struct {
	sums map[clicks.Subject]*clicks.Sum
}

func (c *collector) Collect(_ context.Context, _ string, batch *clicks.Batch) (clicks.Receipt, error) {
	_, err := batch.Check()
	for _, encoded := range batch.Sums {
		if sum, err := clicks.Decode(encoded); err == nil {
			c.sums[sum.Subject] = sum
		}
	}
	return clicks.Receipt{Position: batch.End()}, err
}

// values lists the values of a dimension with people and bots.
func (c *collector) values(of clicks.Subject, dimension clicks.Dimension) string {
	sum := c.sums[of]
	if sum == nil {
		return ""
	}
	var all []string
	for _, value := range sum.List(dimension).Values {
		all = append(all, fmt.Sprintf("%s:%d+%d", value.Name, value.People, value.Bots))
	}
	return strings.Join(all, " ")
}

// TestClicks checks which visits are clicks, and how they are recorded. Each has its own campaign.
func TestClicks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, recordedClicks) // the last ones are sent only for a short time
}

func recordedClicks(t *testing.T) {
	server := newSiteWith(t, func(c *edge.Config) { c.Uncounted = []netip.Prefix{netip.MustParsePrefix("10.9.0.0/16")} })
	putLink(t, server, "locked", withPassword("a"))
	to := &collector{sums: map[clicks.Subject]*clicks.Sum{}}
	check(t, server.SendClicks(t.TempDir(), to))
	person, crawler := "User-Agent: "+agent(t, "chrome-android"), "User-Agent: Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)"
	for i, visit := range []struct {
		path    string
		headers []string
		want    string // status:people+bots; empty: not a click
	}{
		{"/plain", []string{person}, "302:1+0"},
		{"/plain", []string{crawler}, "302:0+1"},
		{"/guarded", []string{"User-Agent: " + agent(t, "wechat-android")}, "200:1+0"},
		{"/ios", []string{person}, "403:1+0"},
		{"/expired", []string{person}, "410:1+0"},
		{"/paused", []string{person}, "404:1+0"},
		{"/locked", []string{person}, "200:1+0"},
		{"/plain+", []string{person}, ""},
		{"/", []string{person}, ""},
		{"/robots.txt", []string{person}, ""},
		{"/plain", []string{person, "Sec-Purpose: prefetch;prerender"}, ""},
		{"/plain", []string{person, "Purpose: prefetch"}, ""},
		{"/plain", []string{person, "Cookie: a=b; suodi-uncounted=1"}, ""},
		{"/plain", []string{person, "Cookie: suodi-uncounted="}, "302:1+0"},
	} {
		campaign := fmt.Sprintf("case-%d", i)
		answerTo(t, server, visit.path+"?utm_campaign="+campaign, visit.headers...)
		defer func() {
			got := to.values(clicks.Subject{Kind: clicks.OfCampaign, Domain: siteDomain, Name: campaign}, clicks.Status)
			if got != visit.want {
				t.Errorf("%s %q: counted as %q, want %q", visit.path, visit.headers, got, visit.want)
			}
		}()
	}
	putPage(t, server, link.ButtonFields{ID: 7, Title: "Menu", URL: "https://tea.example/menu"})
	for _, path := range []string{"/tea", "/tea?_b=7", "/tea+", "/tea+?_b=7"} {
		answerTo(t, server, path, person)
	}
	answerTo(t, server, "/nowhere", person)
	answerTo(t, server, "/%E6%B4%BB%E5%8A%A8/%E6%98%A5%E8%8A%82?_s=poster%203", person, "Referer: https://News.example:8443/a?token=b")
	check(t, server.FinishClicks())
	if got := to.values(clicks.Subject{Kind: clicks.OfMissing, Domain: siteDomain}, clicks.Slug); got != "nowhere:1+0" {
		t.Errorf("slugs that do not exist: %s", got)
	}
	ofPage := clicks.Subject{Kind: clicks.OfLink, Domain: siteDomain, Name: "tea"}
	if button, status := to.values(ofPage, clicks.Route), to.values(ofPage, clicks.Status); button != "button-7:1+0" || status != "200:1+0 302:1+0" {
		t.Errorf("a page of links and its button: %s, %s", button, status)
	}
	ofLink := clicks.Subject{Kind: clicks.OfLink, Domain: siteDomain, Name: "活动/春节"}
	for dimension, want := range map[clicks.Dimension]string{
		clicks.Source: "qr:poster 3:1+0", clicks.Referrer: "news.example:1+0", clicks.Platform: "browser:1+0", clicks.OS: "android:1+0", clicks.Device: "mobile:1+0",
	} {
		if got := to.values(ofLink, dimension); got != want {
			t.Errorf("%v: %s, want %s", dimension, got, want)
		}
	}
}

// TestClicksSwitchedOff checks that an edge with clicks switched off still sends those that a
// killed process left on disk, with visitors' addresses.
func TestClicksSwitchedOff(t *testing.T) {
	t.Parallel()
	dir, before := t.TempDir(), newSite(t)
	check(t, before.SendClicks(dir, &collector{sums: map[clicks.Subject]*clicks.Sum{}}))
	answerTo(t, before, "/plain")
	var left string
	server := newSiteWith(t, func(c *edge.Config) {
		c.ClicksOff = true
		left = filepath.Join(c.Dir, "clicks")
		check(t, os.CopyFS(left, os.DirFS(dir)))
	})
	segments, err := filepath.Glob(filepath.Join(left, "*", "*.clicks"))
	if err != nil || len(segments) < 2 {
		t.Fatalf("segments %q, %v: want the old one and one of the edge", segments, err)
	}
	answerTo(t, server, "/plain")
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { server.RunClicks(ctx) })
	await.Until(t, "the old clicks to be sent", func() bool {
		segments, _ = filepath.Glob(filepath.Join(left, "*", "*.clicks"))
		return len(segments) <= 1
	})
	cancel()
	running.Wait()
	check(t, server.FinishClicks())
	if n := server.ClicksCollected(); n != 0 {
		t.Errorf("%d visits are counted, want none", n)
	}
}

// TestCountMeOut checks that a browser can be excluded and included again.
func TestCountMeOut(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	out, in := answerTo(t, server, "/.count-me-out"), answerTo(t, server, "/.count-me-in")
	if cookie := out.Header.Get("Set-Cookie"); out.StatusCode != 200 || !strings.HasPrefix(cookie, "suodi-uncounted=1; Max-Age=31536000; Path=/;") {
		t.Errorf("out: %d, %s", out.StatusCode, cookie)
	}
	if cookie := in.Header.Get("Set-Cookie"); in.StatusCode != 200 || !strings.HasPrefix(cookie, "suodi-uncounted=; Max-Age=0; Path=/;") {
		t.Errorf("in: %d, %s", in.StatusCode, cookie)
	}
}

// TestVisitorKeys checks that visitors cannot be identified across days when the control plane has
// sent no keys, as before a cluster's version is raised.
func TestVisitorKeys(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	if today, again := server.VisitorKey(20_000), server.VisitorKey(20_000); today != again || today == server.VisitorKey(20_001) {
		t.Error("want one constant key for each day")
	}
}
