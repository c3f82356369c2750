package edge_test

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
)

const (
	get    = "GET /plain HTTP/1.1\r\nHost: " + siteDomain + "\r\n"
	chunks = "Transfer-Encoding: chunked\r\n\r\n"
)

// smuggled are requests about whose end two servers may disagree, and the statuses with which they
// and another request behind them are answered.
var smuggled = []struct {
	name, request string
	want          []int
}{
	{"a length", get + "Content-Length: 4\r\n\r\nabcd", []int{302, 404}},
	{"a length with spaces", get + "Content-Length:  4 \r\n\r\nabcd", []int{302, 404}},
	{"chunks", get + chunks + "0\r\n\r\n", []int{302}},
	{"chunks in capitals", get + "transfer-encoding: CHUNKED\r\n\r\n0\r\n\r\n", []int{302}},
	{"chunks on a folded line", get + "Transfer-Encoding:\r\n chunked\r\n\r\n0\r\n\r\n", []int{302}},
	{"chunks after a bare LF", get + "X: a\n" + chunks + "0\r\n\r\n", []int{302}},
	{"an extension", get + chunks + "3;a=b\r\nabc\r\n0\r\n\r\n", []int{302}},
	{"chunks, then a length", get + "Transfer-Encoding: chunked\r\nContent-Length: 4\r\n\r\n0\r\n\r\n", []int{302}},
	{"a length, then chunks", get + "Content-Length: 4\r\n" + chunks + "0\r\n\r\n", []int{302}},
	{"chunks twice", get + "Transfer-Encoding: chunked\r\n" + chunks + "0\r\n\r\n", []int{400}},
	{"chunks in HTTP/1.0", strings.Replace(get, "1.1", "1.0", 1) + "Connection: keep-alive\r\n" + chunks + "0\r\n\r\n", []int{400}},
	{"an unknown coding", get + "Transfer-Encoding: xchunked\r\n\r\n0\r\n\r\n", []int{400}},
	{"a vertical tab", get + "Transfer-Encoding:\x0bchunked\r\n\r\n0\r\n\r\n", []int{400}},
	{"a space before the colon", get + "Transfer-Encoding : chunked\r\n\r\n0\r\n\r\n", []int{400}},
	{"chunks after a bare CR", get + "X: a\r" + chunks + "0\r\n\r\n", []int{400}},
	{"a size with 0x", get + chunks + "0x3\r\nabc\r\n0\r\n\r\n", []int{400}},
	{"a size below 0", get + chunks + "-1\r\nabc\r\n0\r\n\r\n", []int{400}},
	{"a size that overflows", get + chunks + "10000000000000003\r\nabc\r\n0\r\n\r\n", []int{400}},
	{"an extension that ends with LF", get + chunks + "3;a\nabc\r\n0\r\n\r\n", []int{400}},
	{"chunks that end with LF", get + chunks + "3\nabc\n0\n\n", []int{400}},
	{"a chunk longer than its size", get + chunks + "3\r\nabcXX0\r\n\r\n", []int{400}},
	{"a length in the trailer", get + chunks + "0\r\nContent-Length: 40\r\n\r\n", []int{400}},
	{"a length with a sign", get + "Content-Length: +4\r\n\r\nabcd", []int{400}},
	{"a list of lengths", get + "Content-Length: 4, 4\r\n\r\nabcd", []int{400}},
	{"two numbers", get + "Content-Length: 4 4\r\n\r\nabcd", []int{400}},
	{"a length in hexadecimal", get + "Content-Length: 0x4\r\n\r\nabcd", []int{400}},
	{"a length of nothing", get + "Content-Length:\r\n\r\n", []int{400}},
	{"two lengths", get + "Content-Length: 4\r\nContent-Length: 0\r\n\r\nabcd", []int{400}},
}

// TestSmuggling sends them, each followed by another request. If the end is ambiguous, the edge must not answer the
// second.
func TestSmuggling(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	for _, test := range smuggled {
		conn := &memoryConn{in: bytes.NewReader([]byte(test.request + "GET /none HTTP/1.1\r\nHost: " + siteDomain + "\r\nConnection: close\r\n\r\n"))}
		_ = server.HTTP().ServeConn(conn) // the response is checked instead
		var got []int
		closes := false
		for reader := bufio.NewReader(&conn.out); ; {
			response, err := http.ReadResponse(reader, nil)
			if err != nil {
				break
			}
			_, err = io.Copy(io.Discard, response.Body)
			check(t, err)
			check(t, response.Body.Close())
			got, closes = append(got, response.StatusCode), response.Close
		}
		if !slices.Equal(got, test.want) || !closes {
			t.Errorf("%s: answered %v, closed %t; want %v and closed", test.name, got, closes, test.want)
		}
	}
}

// TestTrailersAreNotHeaders sends a field before and after a chunked body. A proxy in front checks and removes only
// headers, so a trailer must not change the answer.
func TestTrailersAreNotHeaders(t *testing.T) {
	t.Parallel()
	const (
		missing = "GET /none HTTP/1.1\r\nHost: " + siteDomain + "\r\n"
		chinese = "Accept-Language: zh\r\n"
	)
	server := newSite(t)
	pageFor := func(request string) string {
		conn := &memoryConn{in: bytes.NewReader([]byte(request))}
		_ = server.HTTP().ServeConn(conn) // the response is checked instead
		response, err := http.ReadResponse(bufio.NewReader(&conn.out), nil)
		check(t, err)
		page, err := io.ReadAll(response.Body)
		check(t, err)
		check(t, response.Body.Close())
		if response.StatusCode != http.StatusNotFound {
			t.Fatalf("%q: answered %d, want 404", request, response.StatusCode)
		}
		return string(page)
	}

	usual := pageFor(missing + chunks + "0\r\n\r\n")
	if pageFor(missing+chinese+chunks+"0\r\n\r\n") == usual {
		t.Fatal("the header does not change the page, so the page says nothing about trailers")
	}
	for name, head := range map[string]string{
		"an announced":   missing + "Trailer: Accept-Language\r\n",
		"an unannounced": missing,
	} {
		if pageFor(head+chunks+"0\r\n"+chinese+"\r\n") != usual {
			t.Errorf("%s trailer chose the page's language", name)
		}
	}
}
