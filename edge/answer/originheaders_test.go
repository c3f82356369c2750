package answer_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
)

// originHeaders returns headers from lines with a bar between them.
func originHeaders(lines string) answer.OriginHeaders {
	headers := answer.OriginHeaders{}
	for line := range strings.SplitSeq(lines, "|") {
		if name, value, found := strings.Cut(line, ": "); found {
			headers[name] = append(headers[name], value)
		}
	}
	return headers
}

func TestOriginHeadersAreAdapted(t *testing.T) {
	t.Parallel()
	const (
		public  = "Cache-Control: public, max-age=9"
		private = "Cache-Control: max-age=1, Private"
		never   = "Cache-Control: no-store"
	)
	for name, c := range map[string]struct {
		domains, asked string
		status         int
		origins, want  string
	}{
		"a page":            {public, "", 200, "Cache-Control: max-age=1", public},
		"a missing page":    {public, "", 404, "", ""},
		"an error":          {public, "", 503, never, never},
		"a private page":    {public, "", 200, private, private},
		"a page with proof": {public, "", 200, "Cache-Control: no-cache", "Cache-Control: no-cache"},
		"a cookie":          {public, "", 200, "Set-Cookie: a=1", "Set-Cookie: a=1"},
		"an added cookie":   {public + "|Set-Cookie: a=1", "", 200, "", "Set-Cookie: a=1"},
		"credentials":       {public, "Authorization", 200, "", ""},
		"another cache":     {"Cdn-Cache-Control: max-age=9", "", 200, private, private},
		"a stricter domain": {never, "", 200, private, never},
		"a laxer domain":    {private, "", 200, never, never},
		"an error's others": {"X-Frame-Options: DENY", "", 500, "", "X-Frame-Options: DENY"},
		"dropped":           {"", "", 200, "X-Powered-By: PHP|A: b", "A: b"},
		"hops":              {"", "", 200, "Connection: close, x-hop|X-Hop: 1|Keep-Alive: timeout=5|Upgrade: h2", ""},
		"an interim answer": {
			public, "", 103, "Link: </a>|Connection: a|A: 1|Content-Length: 0|X-Powered-By: a", "Link: </a>",
		},
		"an upgrade": {
			"", "", 101, "Connection: upgrade, a|A: 1|Upgrade: websocket", "Connection: Upgrade|Upgrade: websocket",
		},
	} {
		s := newSite(t)
		s.frontOrigin(t, func(d *feedpb.Domain) {
			d.Origin.DroppedHeaders = []string{"X-Powered-By"}
			for name, values := range originHeaders(c.domains) {
				d.Headers = append(d.Headers, &feedpb.Header{Name: name, Value: values[0]})
			}
		})
		request := newRequest("/page")
		request.Headers = append(request.Headers, answer.Header{Name: []byte(c.asked), Value: []byte("a")})
		got := originHeaders(c.origins)
		s.send(request).AdaptOriginHeaders(c.status, got, &feedpb.Pool{})
		if !maps.EqualFunc(got, originHeaders(c.want), slices.Equal) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestLocationLeadsToTheSite(t *testing.T) {
	t.Parallel()
	passage := answer.Passage{Host: "shop.example", Encrypted: true}
	pool := &feedpb.Pool{
		Urls: []string{"http://10.0.0.5:8080", "http://app.internal", "http://[fd00::1]:81", "https://shop.example"},
		Host: "blog.example",
	}
	for location, want := range map[string]string{
		"http://10.0.0.5:8080/a?b=//c#d": "/a?b=//c#d", "HTTP://APP.internal:80?a": "?a", "//10.0.0.5:8080//a": "//a",
		"http://[fd00::1]:81": "", "https://blog.example/a": "/a", "http://shop.example:8080/a/": "/a/",
	} {
		if got := passage.SiteLocation(location, pool); got != "https://shop.example"+want {
			t.Errorf("%s becomes %s", location, got)
		}
	}
	for _, location := range []string{
		"", "/a", "//", "/a?next=http://app.internal/", "http://10.0.0.5:8081/", "http://10.0.0.5/",
		"ftp://app.internal/", "http://app.internal.example/", "http://app.internal@other.example/",
		"http://shop.example/", "http://other:8080/",
	} {
		if got := passage.SiteLocation(location, pool); got != location {
			t.Errorf("%s becomes %s", location, got)
		}
	}
	passage.Encrypted = false
	if got := passage.SiteLocation("https://shop.example/", pool); got != "https://shop.example/" {
		t.Errorf("the way to HTTPS becomes %s", got)
	}
}
