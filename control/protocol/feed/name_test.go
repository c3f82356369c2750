package feed_test

import (
	"context"
	"testing"
	"testing/synctest"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// An edge cannot use another ID than the one in its certificate, nor act as a
// relay without a relay's certificate.
func TestEdgeUnderAnothersName(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name           string
		relay          bool // in the certificate
		calls          string
		callsItselfOne bool
		want           codes.Code
	}{
		{"itself", false, "edge-1", false, codes.OK},
		{"another", false, "edge-2", false, codes.PermissionDenied},
		{"a relay", true, "edge-1", true, codes.OK},
		{"a relay that only follows", true, "edge-1", false, codes.OK},
		{"no relay", false, "edge-1", true, codes.PermissionDenied},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{
					Source: newSource(), Named: func(context.Context) (string, bool) { return "edge-1", test.relay },
				}))
				e := dial(t, address)
				h := sealedHello(test.calls, "", link.Revision{})
				h.Relay = test.callsItselfOne
				e.hello(h)
				if _, err := e.Recv(); status.Code(err) != test.want {
					t.Errorf("%v, want %v", err, test.want)
				}
			})
		})
	}
}
