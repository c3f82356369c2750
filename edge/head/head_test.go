package head_test

import (
	"bufio"
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"suodi/edge/head"
)

const chrome = "GET /tea?from=chat HTTP/1.1\r\nHost: go.example\r\nConnection: keep-alive\r\n" +
	"sec-ch-ua: \"Chromium\";v=\"131\", \"Not_A Brand\";v=\"24\"\r\nsec-ch-ua-mobile: ?1\r\n" +
	"User-Agent: Mozilla/5.0 (Linux; Android 14) AppleWebKit/537.36 Chrome/131.0.0.0 Mobile Safari/537.36\r\n" +
	"Accept: text/html,*/*;q=0.8\r\nAccept-Language: zh-CN,zh;q=0.9\r\nCookie: a=1; b=x=y; c=\r\n\r\n"

func with(lines ...string) string {
	return "GET / HTTP/1.1\r\nHost: go.example\r\n" + strings.Join(lines, "\r\n") + "\r\n\r\n"
}

var usual = []string{
	chrome,
	"GET /茶 HTTP/1.1\r\nhost:go.example  \r\n\r\n",
	with("Connection: close"),
	with("Connection: Keep-Alive", "Content-Length: 0", "Content-Type: text/plain"),
	with("X-Empty:", "x-forwarded-for: 192.0.2.1", "X-FORWARDED-FOR: 192.0.2.2", "Referer: https://例.example/"),
}

var unusual = []string{
	"",
	"GET / HTTP/1.1\r\n\r\n",
	"HEAD / HTTP/1.1\r\nHost: go.example\r\n\r\n",
	"GET / HTTP/1.0\r\nHost: go.example\r\n\r\n",
	"GET /a b HTTP/1.1\r\nHost: go.example\r\n\r\n",
	"GET /\x7f HTTP/1.1\r\nHost: go.example\r\n\r\n",
	"GET http://go.example/ HTTP/1.1\r\nHost: go.example\r\n\r\n",
	"GET / HTTP/1.1\nHost: go.example\n\n",
	with("Host: other.example"),
	with("Content-Length: 4"),
	with("Content-Length: 0", "content-length: 0"),
	with("transfer-encoding: chunked"),
	with("Transfer-Encoding : chunked"),
	with("X: a", " Transfer-Encoding: chunked"),
	with("X: a\rb"),
	with("X: long enough for a word\x00"),
	with("X:\tb"),
	with(": b"),
	with("Connection: Upgrade"),
	with("User-Agent: a", "User-Agent: b"),
	with(`Cookie: a="b"`),
	with("Cookie: a=1;b=2"),
	with("Cookie: a=1", "Cookie: b=2"),
}

// readLikeServer reads a request, and fails if it is accepted but the HTTP server reads it in another way.
func readLikeServer(t *testing.T, received []byte) (isUsual bool) {
	t.Helper()
	var ours head.Head
	before := bytes.Clone(received)
	length := ours.Read(received)
	if !bytes.Equal(received, before) {
		t.Fatalf("%q is changed", before)
	}
	if length == 0 {
		return false
	}
	var theirs fasthttp.RequestHeader
	reader := bufio.NewReaderSize(bytes.NewReader(received), len(received))
	if err := theirs.Read(reader); err != nil {
		t.Fatalf("%q is accepted, but not by the server: %v", received, err)
	}
	isSame := length == len(received)-reader.Buffered() && ours.Closes == theirs.ConnectionClose() &&
		bytes.Equal(ours.Target, theirs.RequestURI()) && bytes.Equal(ours.Host, theirs.Host())
	if hasBody := theirs.ContentLength() > 0 || theirs.ContentLength() == -1; !isSame || hasBody {
		t.Fatalf("%q is read as %d bytes: %+v", received, length, ours)
	}
	var got, want [][2]string
	for _, header := range ours.Headers {
		got = append(got, [2]string{string(header.Name), string(header.Value)})
	}
	for name, value := range theirs.All() {
		want = append(want, [2]string{string(name), string(value)})
	}
	if !slices.Equal(byName(got), byName(want)) {
		t.Fatalf("%q has the headers\n%q\ninstead of\n%q", received, got, want)
	}
	return true
}

// byName sorts headers. Only the order of those with the same name has a meaning.
func byName(headers [][2]string) [][2]string {
	slices.SortStableFunc(headers, func(a, b [2]string) int { return strings.Compare(a[0], b[0]) })
	return headers
}

func TestUsual(t *testing.T) {
	t.Parallel()
	for _, request := range usual {
		if !readLikeServer(t, []byte(request+chrome)) {
			t.Errorf("%q is declined", request)
		}
		for end := range len(request) {
			if readLikeServer(t, []byte(request[:end])) {
				t.Errorf("%q is taken for whole", request[:end])
			}
		}
	}
	for _, request := range unusual {
		if readLikeServer(t, []byte(request)) {
			t.Errorf("%q is accepted", request)
		}
	}
}

// Whatever is accepted after a few changes of a request, the server reads in the same way.
func TestLikeServer(t *testing.T) {
	t.Parallel()
	const telling = "\r\n\t :;=\"\\,-_/?#%aZ0\x00\x1f\x7f\x80\xff"
	random := rand.New(rand.NewPCG(5, 4))
	requests := slices.Concat(usual, usual, usual, unusual[1:])
	accepted := 0
	for range 50_000 {
		request := []byte(requests[random.IntN(len(requests))])
		for range 1 + random.IntN(3) {
			at := random.IntN(len(request))
			removed := random.IntN(2)
			request = slices.Replace(request, at, at+removed, telling[random.IntN(len(telling))])
		}
		if readLikeServer(t, request) {
			accepted++
		}
	}
	if accepted < 1000 {
		t.Errorf("only %d requests were compared", accepted)
	}
}

func FuzzLikeServer(f *testing.F) {
	for _, request := range slices.Concat(usual, unusual) {
		f.Add([]byte(request))
	}
	f.Fuzz(func(t *testing.T, received []byte) { readLikeServer(t, received) })
}

func BenchmarkRead(b *testing.B) {
	received := []byte(chrome)
	b.Run("usual", func(b *testing.B) {
		var h head.Head
		for b.Loop() {
			h.Read(received)
		}
	})
	b.Run("server", func(b *testing.B) {
		var h fasthttp.RequestHeader
		source := bytes.NewReader(nil)
		reader := bufio.NewReader(source)
		for b.Loop() {
			source.Reset(received)
			reader.Reset(source)
			if err := h.Read(reader); err != nil {
				b.Fatal(err)
			}
			h.All()(func(_, _ []byte) bool { return true })
		}
	})
}
