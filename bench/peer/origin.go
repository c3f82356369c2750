package peer

import (
	"bytes"
	"errors"
	"net"
	"strconv"
	"sync"

	"github.com/valyala/fasthttp"
)

// pagesPath begins the paths of an Origin's pages. No link has a slash.
const pagesPath = "/pages/"

// PagePath returns the path of an Origin's page with so many bytes.
func PagePath(size int) string { return pagesPath + strconv.Itoa(size) }

// Origin is the site behind the servers that pass requests. It runs in this process.
type Origin struct {
	listener net.Listener
	server   *fasthttp.Server
	serving  sync.WaitGroup
}

// StartOrigin serves a page of each of some sizes on loopback, with the headers that a web server gives a file.
func StartOrigin(sizes ...int) (*Origin, error) {
	pages := map[string][]byte{}
	for _, size := range sizes {
		pages[PagePath(size)] = bytes.Repeat([]byte{'x'}, size)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	o := &Origin{listener: listener}
	o.server = &fasthttp.Server{Name: "origin", Handler: func(ctx *fasthttp.RequestCtx) {
		page, found := pages[string(ctx.Path())]
		if !found {
			ctx.NotFound()
			return
		}
		ctx.SetContentType("text/html; charset=utf-8")
		ctx.Response.Header.Set(fasthttp.HeaderCacheControl, "max-age=60")
		ctx.Response.Header.Set(fasthttp.HeaderETag, `"5f3c-800"`)
		ctx.Response.SetBodyRaw(page)
	}}
	o.serving.Go(func() { _ = o.server.Serve(listener) }) // if it fails, so do the visits
	return o, nil
}

// Address returns the origin's host and port.
func (o *Origin) Address() string { return o.listener.Addr().String() }

// Close stops the origin.
func (o *Origin) Close() error {
	err := o.server.Shutdown()
	if closeErr := o.listener.Close(); !errors.Is(closeErr, net.ErrClosed) { // Serve may not have had it yet
		err = errors.Join(err, closeErr)
	}
	o.serving.Wait()
	return err
}
