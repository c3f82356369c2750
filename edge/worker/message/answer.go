package message

import (
	"cmp"
	"strconv"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
)

// Kind says what the shell is to do with a visit.
type Kind string

// The kinds of answers.
const (
	// Send has the status, the headers and the body for the visitor.
	Send Kind = "send"
	// Pass has the origin answer, with the headers added; its body has the headers of the request to the origin.
	// TryOrigin is the same, but the visit is to come again if the origin answers 404 or 410.
	Pass      Kind = "pass"
	TryOrigin Kind = "try-origin"
	// HandOn leaves the visit to a native edge.
	HandOn Kind = "hand-on"
	// Fetch has the paths of shards in its body, a line each. The visit is to come again with them.
	Fetch Kind = "fetch"
)

// AppendOrder appends an answer that has only a kind and a body.
func AppendOrder(dst []byte, kind Kind, body string) []byte {
	return append(append(append(dst, kind...), "\n0\n\n\n0\n\n"...), body...)
}

// AppendResponse appends the answer for a response. If that passes the request, the pool has the servers in the order
// in which to try them.
func AppendResponse(dst []byte, visit *Visit, response *answer.Response, pool *feedpb.Pool) []byte {
	request := &visit.Request
	if response.Passage.Site != nil && hasLooped(request) {
		response.SetBody(statusLoop, "text/plain; charset=utf-8", []byte("the origin of this site leads back to its worker\n"))
	}
	kind, passage := Send, &response.Passage
	var origin string
	var seconds uint32
	if passage.Site != nil {
		kind, origin, seconds = Pass, pool.GetUrls()[0], passage.Site.Origin.GetTimeoutSeconds()
	}
	if passage.IfMissing {
		kind = TryOrigin
	}
	host := cmp.Or(pool.GetHost(), passage.Host)
	for _, line := range [...]string{
		string(kind), strconv.Itoa(response.Status), origin, host, strconv.Itoa(int(seconds)),
	} {
		dst = appendLine(dst, line)
	}
	for i := range response.Fields {
		dst = appendLine(appendLine(dst, response.Fields[i].Name), response.Fields[i].Value)
	}
	if kind != Send && visit.TakesPassage {
		dst = appendPassage(dst, passage, pool)
	}
	dst = append(dst, '\n')
	if kind != Send {
		return appendOriginHeaders(dst, request, passage)
	}
	return append(dst, response.Body...)
}

// appendLine appends a text with spaces for its line breaks, as HTTP servers write headers.
func appendLine[T string | []byte](dst []byte, text T) []byte {
	start := len(dst)
	dst = append(dst, text...)
	for i := start; i < len(dst); i++ {
		if dst[i] == '\n' || dst[i] == '\r' {
			dst[i] = ' '
		}
	}
	return append(dst, '\n')
}
