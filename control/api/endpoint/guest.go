package endpoint

import (
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
)

// guestRate limits what an address, with IPv6 a network, may do without signing in: ten links, ten reports and ten
// forgotten passwords at once, and as many an hour.
var guestRate = auth.Rate{PerSecond: 10.0 / 3600, Burst: 10}

// LimitGuest refuses a request that was sent too often from an address.
func (s *Core) LimitGuest(c Caller) error {
	a := s.guestLimits.Take(c.operation+" "+auth.Network(c.address).String(), guestRate, time.Now())
	if a.OK {
		return nil
	}
	return huma.ErrorWithHeaders(Problem(http.StatusTooManyRequests, "too many requests from your address; wait "+Seconds(a.Retry)+" s"),
		http.Header{"Retry-After": {Seconds(a.Retry)}})
}
