package site

import (
	"net/url"
	"path"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
)

// originWith returns an origin with a pool for each path, beside that of the site.
func originWith(p *Proxy, paths ...string) *origin {
	settings := &feedpb.Origin{Pools: []*feedpb.Pool{{}}}
	for _, path := range paths {
		settings.Pools = append(settings.Pools, &feedpb.Pool{Path: path})
	}
	return p.newOrigin(&answer.Site{Domain: "shop.example", Origin: settings}, nil)
}

var pathCases = map[string][]string{
	"": {
		"/", "/blogs", "/Blog", "/blog.", "/a/blog", "/?/blog", "/blog/../admin", "/blog/%2e%2E/admin", "/blog/..",
		"/blog/..%2Fadmin", "/blog//../admin", "/blog%", "/%2562log",
	},
	"/blog": {
		"/blog", "/blog/", "/blog?a/../..", "/%62log/x", "//blog", "/./blog", "/blog/a/../b", "/blog/a..b/...",
		"/blog/news", "http://shop.example/blog", "/blog/%zz",
	},
	"/blog/new": {"/blog/new", "/blog//new/a"},
	"/博客":       {"/%E5%8D%9A%e5%ae%a2/a", "/博客"},
	"unclear": {
		"/blog/..;/admin", `/blog/..\admin`, "/blog/..%5Cadmin", "/admin/../blog", "/blog/a%2Fb/../../admin",
		"/blog/new/../a", "/a/..;/blog", "/blog/..#",
	},
}

func TestPoolOfAPath(t *testing.T) {
	t.Parallel()
	o := originWith(New(Config{}), "/blog", "/blog/new", "/博客")
	for want, targets := range pathCases {
		for _, target := range targets {
			chosen, isClear := o.poolFor(target)
			got := chosen.settings.GetPath()
			if !isClear {
				got = "unclear"
			}
			if got != want {
				t.Errorf("%s is for %q, want %q", target, got, want)
			}
		}
	}
}

// FuzzPoolOfAPath checks that a path's server gets nothing that leaves the path, as net/url or a lenient server
// reads it.
func FuzzPoolOfAPath(f *testing.F) {
	for _, targets := range pathCases {
		for _, target := range targets {
			f.Add(target)
		}
	}
	o := originWith(New(Config{}), "/blog")
	f.Fuzz(func(t *testing.T, target string) {
		chosen, isClear := o.poolFor(target)
		parsed, err := url.ParseRequestURI(target)
		if err != nil || !strings.HasPrefix(target, "/") || !isClear || chosen == o.pools[0] {
			return
		}
		for _, read := range []string{parsed.Path, strings.NewReplacer(`\`, "/", "/..;", "/../").Replace(parsed.Path)} {
			if !strings.HasPrefix(path.Clean(read)+"/", "/blog/") {
				t.Errorf("the blog gets %q", target)
			}
		}
	})
}

func TestSitesShareTheMemory(t *testing.T) {
	t.Parallel()
	memory := int64(900 * memoryPart * placeSize)
	p, now := New(Config{Memory: func() int64 { return memory }}), time.Now()
	fill := func(to *pool) (admitted int) {
		for p.shares.admit(to, 1, now) {
			admitted++
		}
		return admitted
	}
	first, second := originWith(p).pools[0], originWith(p, "/blog")
	for i, c := range []struct {
		pool *pool
		want int
	}{{first, 601}, {second.pools[1], 150}, {second.pools[0], 50}, {originWith(p).pools[0], 67}} {
		got := fill(c.pool)
		if got != c.want {
			t.Errorf("pool %d gets %d places, want %d", i, got, c.want)
		}
		if c.pool != first {
			defer p.shares.release(c.pool, int64(got))
		}
	}
	p.shares.release(first, 601)
	memory, now = memory/2, now.Add(time.Hour)
	if got := fill(first); got != 123 {
		t.Errorf("with half of the memory, the first gets %d places", got)
	}
}

func TestConnectionExpiresBeforeItsServerClosesIt(t *testing.T) {
	t.Parallel()
	answered := time.Now().Add(-time.Minute)
	for keepAlive, want := range map[string]time.Duration{
		"timeout=5, max=100": 4 * time.Second, `max=5, Timeout="1"`: time.Second / 2, "timeout=0": 0,
	} {
		var c connection
		c.expireAfter(time.Hour, answered, keepAlive)
		if got := c.expires.Sub(answered); got != want {
			t.Errorf("%s: it is kept for %s", keepAlive, got)
		}
	}
	for _, keepAlive := range []string{"", "max=5", "timeout=-1", "timeout=99999999999999", "timeout=7200"} {
		var c connection
		c.expireAfter(time.Hour, answered, keepAlive)
		if got := c.expires.Sub(answered); got < time.Hour || time.Until(c.expires) > time.Hour {
			t.Errorf("%s: it is kept for %s", keepAlive, got)
		}
	}
}
