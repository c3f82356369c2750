package edge

import (
	"errors"
	"net"
	"net/http"

	"github.com/valyala/fasthttp"

	"suodi/edge/answer"
)

// unreadable is why a request could not be read, as counted in metrics.
type unreadable uint8

const (
	unreadableMalformed unreadable = iota
	unreadableHead                 // too large
	unreadableBody                 // too large
	unreadableTimeout
	unreadables = iota
)

var unreadableNames = [unreadables]string{"malformed", "head_too_large", "body_too_large", "timeout"}

// refuseRequest answers a request that fasthttp could not read.
func (s *Server) refuseRequest(response *fasthttp.Response, err error) {
	var refusal answer.Response
	s.answerer.Refuse(s.countUnreadable(err), &refusal)
	response.Reset()
	writeResponse(response, &refusal)
}

// countUnreadable counts a request that could not be read, and returns its status.
func (s *Server) countUnreadable(err error) (status int) {
	status, why := fasthttp.StatusBadRequest, unreadableMalformed
	var small *fasthttp.ErrSmallBuffer
	var large *http.MaxBytesError
	var network *net.OpError
	switch {
	case errors.As(err, &small):
		status, why = fasthttp.StatusRequestHeaderFieldsTooLarge, unreadableHead
	case errors.Is(err, fasthttp.ErrBodyTooLarge), errors.As(err, &large):
		status, why = fasthttp.StatusRequestEntityTooLarge, unreadableBody
	case errors.As(err, &network) && network.Timeout():
		status, why = fasthttp.StatusRequestTimeout, unreadableTimeout
	}
	s.metrics.refused[why].Add(1)
	return status
}

// headReceived configures how the rest of a request is read after its headers.
func headReceived(header *fasthttp.RequestHeader) (config fasthttp.RequestConfig) {
	closeAfterChunked(header)
	if header.IsPost() {
		config.MaxRequestBodySize = maxPost
	}
	return config
}

// closeAfterChunked closes the connection after a chunked request. A proxy in front may disagree
// about where such a request ends, above all if it has a Content-Length too (RFC 9112, 6.1 and
// 11.2), so what follows could be part of the body. It is called before the body is read:
// afterwards the header no longer shows it.
func closeAfterChunked(header *fasthttp.RequestHeader) {
	if header.ContentLength() == chunked {
		header.SetConnectionClose()
	}
}

// chunked is fasthttp's Content-Length of a chunked body.
const chunked = -1
