package links

import (
	"context"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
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

func (s *Service) registerDestinations(to *endpoint.Operations) {
	look := endpoint.Operation(
		"look-up-destination", "POST /v1/links/{domain}/{slug}/lookup", "links",
		"Check whether a link's destination works",
	)
	look.Description = "Requests the destination once, and changes nothing. Addresses that are not on the public internet are not requested. To check all links of a domain regularly, set its check_destinations."
	endpoint.Register(to, look, s.lookUpDestination)
}

func (s *Service) lookUpDestination(ctx context.Context, in *LinkPath) (*lookUpOutput, error) {
	l, _, err := s.LinkAt(ctx, *in)
	if err != nil {
		return nil, err
	}
	out := &lookUpOutput{}
	destination, err := link.ParseDestination(l.URL, link.DestinationPolicy{})
	if err == nil && s.lookUp != nil {
		out.Body.Gone = endpoint.ToReader(ctx, s.lookUp.Look(ctx, destination.URL))
	}
	return out, nil
}

// newLookUp returns what requests destinations, nil without a transport.
func newLookUp(transport http.RoundTripper, agent string) *linkcheck.Checker {
	if transport == nil {
		return nil
	}
	config := linkcheck.Config{Transport: transport, Agent: agent, Timeout: lookUpTimeout, Pause: time.Millisecond}
	return linkcheck.New(config)
}
