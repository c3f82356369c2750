package edge

import (
	"bytes"
	"log/slog"
	"math"

	"github.com/valyala/fasthttp"

	"suodi/edge/answer"
	"suodi/edge/limit"
)

// Limits of a request, beside answer.MaxTarget. Larger ones are answered with 431 and 413.
const (
	maxHead = 16 << 10 // bytes of request line and headers
	maxBody = 4 << 10  // bytes; following a link needs no body
	maxPost = 64 << 10 // bytes of a POST, which clients repeat at the target of a link with status 307 or 308
)

// serverName is what responses say about the server.
const serverName = "suodi"

// newHTTP returns the HTTP server for visits, without a listener.
func (s *Server) newHTTP() *fasthttp.Server {
	return &fasthttp.Server{
		Handler:               s.serve,
		ErrorHandler:          func(ctx *fasthttp.RequestCtx, err error) { s.refuseRequest(&ctx.Response, err) },
		HeaderReceived:        headReceived,
		Name:                  serverName,
		NoDefaultContentType:  true,
		ReadBufferSize:        maxHead,
		MaxRequestBodySize:    maxBody,
		ReadTimeout:           s.config.ReadTimeout,
		WriteTimeout:          s.config.WriteTimeout,
		IdleTimeout:           s.config.IdleTimeout,
		ConnState:             noteIdle,
		Concurrency:           math.MaxInt32, // the listeners limit connections, see Config.Connections
		NoDefaultServerHeader: true,
		CloseOnShutdown:       true,
		Logger:                slog.NewLogLogger(s.config.Logger.Handler(), slog.LevelDebug),
	}
}

// exchange is a request and its response as package answer has them. It is reused, so that visits allocate nothing.
type exchange struct {
	request  answer.Request
	response answer.Response
}

// serve is the HTTP server's door: it answers one request.
func (s *Server) serve(ctx *fasthttp.RequestCtx) {
	x, reused := s.exchanges.Get().(*exchange)
	if !reused {
		x = &exchange{}
	}
	request, header := &x.request, &ctx.Request.Header
	readHead(request, header)
	request.Peer = limit.AddressOf(ctx.RemoteAddr())
	request.TLS = ctx.IsTLS()
	request.Received = ctx.Time()
	request.Affinity = ctx.ConnID()
	// The server has parsed a multipart form and would have to encode it again. No visit reads one.
	if string(request.Method) == fasthttp.MethodPost && len(header.MultipartFormBoundary()) == 0 {
		request.Body = ctx.Request.Body()
	}

	s.answerer.Answer(request, &x.response)

	if x.response.Passage.Site != nil { // it came in one piece with a request for another domain: see sortedConn
		s.answerer.ShowNotPassed(request, &x.response, fasthttp.StatusMisdirectedRequest)
		ctx.SetConnectionClose()
	}
	writeResponse(&ctx.Response, &x.response)
	if s.leaving.Load() {
		ctx.SetConnectionClose()
	}
	request.Body = nil
	s.exchanges.Put(x)
}

// readHead fills a request with what its head says. The request borrows from the head.
func readHead(request *answer.Request, head *fasthttp.RequestHeader) {
	request.Method = head.Method()
	request.Host = head.Host()
	request.Target = head.RequestURI()
	request.Unsupported = !bytes.HasPrefix(head.Protocol(), []byte("HTTP/1."))
	request.Protocol = ""
	if !head.IsHTTP11() {
		request.Protocol = string(head.Protocol())
	}
	headers := request.Headers[:0]
	for name, value := range head.All() {
		headers = append(headers, answer.Header{Name: name, Value: value})
	}
	request.Headers = headers
}

// writeResponse copies a response into an empty one of the HTTP server, which replaces line breaks in headers. It keeps
// every Set-Cookie.
func writeResponse(to *fasthttp.Response, from *answer.Response) {
	to.SetStatusCode(from.Status)
	for i := range from.Fields {
		field := &from.Fields[i]
		to.Header.SetCanonical([]byte(field.Name), field.Value)
	}
	if len(from.Body) > 0 {
		to.SetBody(from.Body)
	}
}
