package sites

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/sites/move"
	"suodi/control/feature/sites/sitemap"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	links   *links.Service
	indexes move.Indexes
	// heavy has an element for each request that has all paths of a site in memory.
	heavy chan struct{}
}

// heavyAtOnce bounds the memory of such requests, each of which may take a hundred megabytes.
const heavyAtOnce = 2

// New returns the feature for one node.
func New(core *endpoint.Core, links *links.Service) *Service {
	return &Service{Core: core, links: links, heavy: make(chan struct{}, heavyAtOnce)}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(problemOf)
	s.registerMissing(to)
	s.registerRedirects(to)
	s.registerSitemaps(to)
	s.registerChecks(to)
}

// problemOf gives the errors of the feature's rules their status.
func problemOf(err error) *huma.ErrorModel {
	if refused, ok := errors.AsType[*sitemap.Error](err); ok {
		return endpoint.Problem(http.StatusUnprocessableEntity, refused.Error())
	}
	return nil
}

// SitePath names a site.
type SitePath struct {
	Domain string `path:"domain" maxLength:"253" doc:"A domain that has an origin."`
}

// findSite returns the name of a site. Its paths belong to no space, so the API lets only those ask who see all links
// of a domain.
func (s *Service) findSite(ctx context.Context, in SitePath) (link.Domain, error) {
	name, err := link.ParseDomain(in.Domain)
	if err != nil {
		return "", endpoint.InPath(err)
	}
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return "", err
	}
	domain, exists := checker.Domains[name]
	if !exists || !checker.SeesDomain(name) {
		return "", endpoint.Problem(http.StatusNotFound, "there is no domain "+string(name))
	}
	if domain.GetOrigin() == nil {
		return "", endpoint.Problem(http.StatusConflict,
			"domain "+string(name)+" has no origin; an admin can set one with suodi domain set --origin")
	}
	return name, nil
}

// ownSite is findSite for those who may change all links of the domain.
func (s *Service) ownSite(ctx context.Context, in SitePath) (link.Domain, error) {
	name, err := s.findSite(ctx, in)
	if err != nil {
		return "", err
	}
	return name, endpoint.CallerOf(ctx).Grant().OfEditedDomains().Permit(string(name))
}

// takeTurn waits until a heavy request may begin. It must call done at its end.
func (s *Service) takeTurn(ctx context.Context) (done func(), err error) {
	select {
	case s.heavy <- struct{}{}:
		return func() { <-s.heavy }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// askTimeout is how long an edge may take for some addresses.
const askTimeout = 10 * time.Second

// edgeOf returns any edge, for trying a site's addresses.
func (s *Service) edgeOf(site link.Domain) move.Edge {
	return move.Edge{Domain: site, Ask: func(ctx context.Context, ask *feedpb.Ask) (*feedpb.Answer, error) {
		ctx, cancel := context.WithTimeout(ctx, askTimeout)
		defer cancel()
		return s.Backend.Ask(ctx, "", ask)
	}}
}

// apply applies an operation that needs no idempotency key, because it can be repeated.
func (s *Service) apply(ctx context.Context, op *statepb.Operation) error {
	_, _, err := s.Change(ctx, endpoint.NewRequest(endpoint.WriteInput{}, http.StatusOK), op)
	return err
}
