package edge_test

import (
	"bufio"
	"bytes"
	"cmp"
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

// readReplies returns the final responses in all that an edge has answered on a connection.
func readReplies(t *testing.T, answered string) (replies []fetched, closes bool) {
	t.Helper()
	for reader := bufio.NewReader(strings.NewReader(answered)); ; {
		// Only its own request says that a response has no body.
		if ahead, _ := reader.Peek(len("HTTP/1.")); len(ahead) == 0 {
			return replies, closes
		}
		response, err := http.ReadResponse(reader, nil)
		check(t, err)
		var body []byte
		if ahead, _ := reader.Peek(len("HTTP/1.")); string(ahead) != "HTTP/1." {
			body, err = io.ReadAll(response.Body)
			check(t, err)
			check(t, response.Body.Close())
		}
		if response.StatusCode >= http.StatusOK {
			replies = append(replies, fetched{status: response.StatusCode, header: response.Header, body: string(body)})
			closes = response.Close
		}
	}
}

// netHTTPSays are the statuses that net/http gives some of the smuggled requests in place of 400. It takes those with
// 200 for a request without a body and drops the trailer; nothing after them is read.
var netHTTPSays = map[string]int{
	"chunks twice":            http.StatusNotImplemented,
	"an unknown coding":       http.StatusNotImplemented,
	"chunks in HTTP/1.0":      http.StatusOK,
	"a length in the trailer": http.StatusOK,
}

// TestSmugglingToOrigin sends the same through the door for sites, for a page and for a link. The origin gets no more
// than is answered, and nothing that it could read in another way.
func TestSmugglingToOrigin(t *testing.T) {
	t.Parallel()
	server, origin := newFrontedSite(t)
	behind := headOf("GET /behind", siteDomain, "Connection: close")
	for _, test := range smuggled {
		want := slices.Repeat([]int{http.StatusOK}, len(test.want))
		if test.want[0] == http.StatusBadRequest {
			want[0] = cmp.Or(netHTTPSays[test.name], http.StatusBadRequest)
		}
		forPage := strings.Replace(test.request, "/plain", "/page", 1)
		replies, closes := readReplies(t, throughSiteDoor(server, forPage+behind))
		var got []int
		passed := 0
		for _, reply := range replies {
			got = append(got, reply.status)
			if reply.status == http.StatusOK {
				passed++
			}
		}
		whole, err := origin.take()
		if !slices.Equal(got, want) || !closes || len(whole) != passed || err != nil {
			t.Errorf("%s: answered %v, closed %t; want %v and closed; the origin got %q, %v",
				test.name, got, closes, want, whole, err)
		}

		replies, closes = readReplies(t, throughSiteDoor(server, test.request+behind))
		whole, err = origin.take()
		if len(replies) != len(want) || !closes || len(whole) != len(want)-1 || err != nil {
			t.Errorf("%s, for a link: %d answers, closed %t; the origin got %q, %v", test.name, len(replies), closes, whole, err)
		}
	}
}
