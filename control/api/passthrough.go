package api

import (
	"context"
	"net"
	"net/http"

	"github.com/pires/go-proxyproto"
)

// Passthrough returns a listener for the API. It accepts PROXY headers from this machine, where an
// edge may forward the console's connections, so that requests have the client's address.
func Passthrough(l net.Listener) net.Listener {
	return &proxyproto.Listener{Listener: l, ConnPolicy: trustLoopback}
}

func trustLoopback(connection proxyproto.ConnPolicyOptions) (proxyproto.Policy, error) {
	if from, ok := connection.Upstream.(*net.TCPAddr); ok && from.IP.IsLoopback() {
		return proxyproto.USE, nil
	}
	return proxyproto.SKIP, nil
}

type passthroughKey struct{}

// MarkPassthrough marks the context of connections that an edge may forward, for SetForwardedProto.
func MarkPassthrough(ctx context.Context, c net.Conn) context.Context {
	if conn, ok := c.(*proxyproto.Conn); ok {
		return context.WithValue(ctx, passthroughKey{}, conn)
	}
	return ctx
}

// SetForwardedProto sets X-Forwarded-Proto on requests that an edge forwards: it received them over TLS.
func SetForwardedProto(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if conn, ok := r.Context().Value(passthroughKey{}).(*proxyproto.Conn); ok && conn.ProxyHeader() != nil {
			r.Header.Set("X-Forwarded-Proto", "https")
		}
		next.ServeHTTP(w, r)
	})
}
