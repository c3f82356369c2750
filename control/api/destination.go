package api

import (
	"context"
	"net/http"
	"time"

	"suodi/control/leader/linkcheck"
	"suodi/control/protocol/link"
)

// lookUpTimeout is how long a destination may take to answer a request.
const lookUpTimeout = 5 * time.Second

type lookUpOutput struct {
	Body struct {
		Gone string `json:"gone" doc:"Why the destination does not work, such as: its host has no address. Empty: it works, or this could not be determined."`
	}
}

func (s *service) destinations(to *operations) {
	look := operation("look-up-destination", http.MethodPost, "/v1/links/{domain}/{slug}/lookup", "Check whether a link's destination works", "links")
	look.Description = "Requests the destination once, and changes nothing. Addresses that are not on the public internet are not requested. To check all links of a domain regularly, set its check_destinations."
	register(to, look, s.lookUpDestination)
}

func (s *service) lookUpDestination(ctx context.Context, in *LinkPath) (*lookUpOutput, error) {
	l, _, err := s.linkAt(ctx, *in)
	if err != nil {
		return nil, err
	}
	out := &lookUpOutput{}
	if to, err := link.ParseDestination(l.URL, link.DestinationPolicy{}); err == nil && s.lookUp != nil {
		out.Body.Gone = toReader(ctx, s.lookUp.Look(ctx, to.URL))
	}
	return out, nil
}

// newLookUp returns what requests destinations, nil without a transport.
func newLookUp(transport http.RoundTripper, agent string) *linkcheck.Checker {
	if transport == nil {
		return nil
	}
	return linkcheck.New(linkcheck.Config{Transport: transport, Agent: agent, Timeout: lookUpTimeout, Pause: time.Millisecond})
}
