package edge_test

import (
	"errors"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// wholeGet is a request without headers that matter.
func wholeGet(path string) string {
	return "GET " + path + " HTTP/1.1\r\nHost: " + siteDomain + "\r\n\r\n"
}

// What stores something, or may take long, is left to a goroutine before anything of it has happened.
func TestLoopLeaves(t *testing.T) {
	t.Parallel()
	for _, rate := range []float64{0, 100} {
		server := newSiteWith(t, func(c *edge.Config) { c.RatePerAddress = rate })
		putChain(t, server, &feedpb.Chain{})
		putLink(t, server, "shop", func(f *link.RecordFields) { f.UTM = "sclid=" })
		putPage(t, server, link.ButtonFields{ID: 1, Title: "Menu", URL: "https://tea.example/menu"})
		target, err := url.Parse(fetch(t, server, "/shop", request{}).location)
		check(t, err)
		order := "/.conversion?order=1&click=" + target.Query().Get("sclid")
		for _, path := range []string{order, "/.count-me-out", "/.well-known/x", "/plain+", "/tea"} {
			if response, left := server.AnswerOnLoop(stubConn{}, wholeGet("/plain")+wholeGet(path)); strings.Count(response, "HTTP/1.1 ") != 1 || left != wholeGet(path) {
				t.Errorf("with a rate limit of %v, %s is answered on the loop: %s", rate, path, response)
			}
		}
		orders := filepath.Join(server.Dir(), "sales", "new")
		if _, err := os.Stat(orders); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("with a rate limit of %v, the loop has stored an order (%v)", rate, err)
		}
		fetch(t, server, order, request{}).want(t, "the order", http.StatusNoContent, "")
		if _, err := os.Stat(orders); err != nil {
			t.Error(err)
		}
	}
}

// Visits on a loop count towards the rate limits, and those that are answered before their link is known are left to a
// goroutine, which counts them first.
func TestRateOnLoop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		server := newSiteWith(t, func(c *edge.Config) { c.RatePerAddress = 1 })
		response, left := server.AnswerOnLoop(stubConn{}, strings.Repeat(wholeGet("/plain"), 3)+wholeGet("/nowhere"))
		got := strings.Join(regexp.MustCompile(`(HTTP/1.1|Retry-After:) \d+`).FindAllString(response, -1), " ")
		if want := "HTTP/1.1 302 HTTP/1.1 302 HTTP/1.1 429 Retry-After: 1"; got != want || left != wholeGet("/nowhere") {
			t.Errorf("%s, and %q is left; want %s", got, left, want)
		}
	})
}
