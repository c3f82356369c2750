package edge_test

import (
	"bufio"
	"bytes"
	"net/http"
	"strings"
	"testing"

	"suodi/control/protocol/link"
)

// A link's status decides about POST requests: with 307 and 308 clients repeat them,
// with their body, at the target.
func TestPost(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	for slug, status := range map[string]int{"found": 302, "moved": 301, "temporary": 307, "permanent": 308} {
		putLink(t, server, slug, func(f *link.RecordFields) { f.Status = status })
		want := status
		if status < 307 {
			want = http.StatusMethodNotAllowed
		}
		for _, form := range []string{"a=b", strings.Repeat("x", 60<<10)} {
			got := fetch(t, server, "/"+slug, request{method: "POST", form: form})
			if got.want(t, "POST to "+slug, want, ""); want == status && got.location != destination {
				t.Errorf("%s leads to %q", slug, got.location)
			}
		}
	}
	// A large body is refused by its Content-Length, before it is received.
	large := &memoryConn{in: bytes.NewReader([]byte("POST /temporary HTTP/1.1\r\nHost: " + siteDomain + "\r\nContent-Length: 66560\r\n\r\n"))}
	_ = server.HTTP().ServeConn(large) // the response is checked instead
	response, err := http.ReadResponse(bufio.NewReader(&large.out), nil)
	check(t, err)
	if check(t, response.Body.Close()); response.StatusCode != http.StatusRequestEntityTooLarge {
		t.Errorf("too large: %d", response.StatusCode)
	}
	fetch(t, server, "/temporary", request{method: "PUT", form: "x"}).want(t, "PUT", http.StatusMethodNotAllowed, "")
}

// In a request for a proxy, the host in the request line applies.
func TestAbsoluteForm(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	for target, want := range map[string]int{
		"http://" + siteDomain + "/plain?a=b": 302, "HTTPS://" + siteDomain + ":443/plain": 302, "http://" + siteDomain: 404,
		"http://" + siteDomain + "?a": 404, "http:///plain": 400, "http://a@b/plain": 400, "ftp://" + siteDomain + "/plain": 400, "*": 400,
	} {
		fetch(t, server, target, request{host: "proxy.example"}).want(t, target, want, "")
	}
}

// A link is found despite text that people and chat programs attach to it, unless that
// text is part of another link.
func TestAttached(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	bare := fetch(t, server, "/plain", request{}).location
	putLink(t, server, "plain.", func(f *link.RecordFields) { f.Destination = elsewhere })
	putLink(t, server, "a/b", func(*link.RecordFields) {})
	fetch(t, server, "/plain.", request{}).want(t, "another link", 302, elsewhere)
	for _, behind := range []string{
		",", ")", "!", "?", ":", "%22", "。", "，", "」", "%EF%BC%8C", "%20", "%20and%20more", "//", "/,", ".)", "，快来看看", "%E2%80%8B", "%C2%A0", "%0A", "%0d%0a", "%09",
	} {
		path := "/plain" + behind
		if behind == "?" {
			path = "/plain%3F"
		}
		fetch(t, server, path, request{}).want(t, path, 302, bare)
		fetch(t, server, "/a/b"+behind, request{}).want(t, "/a/b"+behind, 302, bare)
	}
	if got := answerTo(t, server, "//a/b"); got.StatusCode != 302 {
		t.Errorf("with an extra leading slash: %d", got.StatusCode)
	}
	if got := fetch(t, server, "/plain+,", request{}); got.status != 200 || !strings.Contains(got.body, "www.example.org") {
		t.Errorf("a preview followed by a comma: %d", got.status)
	}
	// Some keyboards write an invisible character after signs, others do not.
	putLink(t, server, "☀️", func(f *link.RecordFields) { f.Destination = elsewhere })
	putLink(t, server, "☂", func(f *link.RecordFields) { f.Destination = elsewhere })
	putLink(t, server, "🛍️🎉", func(f *link.RecordFields) { f.Destination = elsewhere })
	for _, path := range []string{"/%F0%9F%9B%8D%F0%9F%8E%89", "/%E2%98%80", "/%E2%98%80%EF%B8%8F", "/%E2%98%82", "/%E2%98%82%EF%B8%8F"} {
		fetch(t, server, path, request{}).want(t, path, 302, elsewhere)
	}
	for _, path := range []string{"/plainx", "/plain-", "/,", "/%20", "/none.", "/plain/more"} {
		fetch(t, server, path, request{}).want(t, path, 404, "")
	}
}
