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
func (s *Core) LimitGuest(c Caller) error { return s.LimitGuestTo(c, guestRate) }

// LimitGuestTo is LimitGuest for an operation with a rate of its own.
func (s *Core) LimitGuestTo(c Caller, rate auth.Rate) error {
	allowance := s.guestLimits.Take(c.operation+" "+auth.Network(c.address).String(), rate, time.Now())
	if allowance.OK {
		return nil
	}
	wait := Seconds(allowance.Retry)
	problem := Problem(http.StatusTooManyRequests, "too many requests from your address; wait "+wait+" s")
	return huma.ErrorWithHeaders(problem, http.Header{"Retry-After": {wait}})
}
