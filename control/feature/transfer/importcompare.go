package transfer

import (
	"context"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/feature/transfer/exchange/compare"
	"suodi/control/feature/transfer/oldservice"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// compareTimeout is how long a service may take to answer a request for a link.
const compareTimeout = 10 * time.Second

// comparison returns the functions that compare the links of a file with those of the service that
// they come from, and one to call afterwards.
func (s *Service) comparison(
	ctx context.Context, in *importInput, view *catalog.View,
) (comparison *bulk.Comparison, done func(), err error) {
	if !in.DryRun {
		return nil, nil, endpoint.Problem(http.StatusUnprocessableEntity, "compare is for dry runs; add dry_run=true")
	}
	if s.transport == nil {
		return nil, nil, endpoint.Problem(http.StatusServiceUnavailable, "this node does not connect to other services")
	}
	address, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (*url.URL, error) {
		return oldservice.Parse(r, view, in.Compare)
	})
	if err != nil {
		return nil, nil, err
	}
	old := compare.New(compare.Config{URL: address, Transport: s.transport, Timeout: compareTimeout, Agent: s.agent})
	var requests atomic.Int64
	askOld := func(ctx context.Context, slug link.Slug) compare.Answer {
		answer := old.Ask(ctx, "", slug, "")
		requests.Add(int64(answer.Requests))
		return answer
	}
	done = func() {
		if count := requests.Load(); count > 0 {
			s.Log(ctx).Info("requested links from another service to compare them",
				"host", address.Host, "requests", count, "import", in.ID, "token", endpoint.Actor(ctx))
		}
	}
	return &bulk.Comparison{Name: address.Host, Old: askOld, Here: s.askEdge}, done, nil
}

// askEdge returns how an edge would answer a visit to a link.
func (s *Service) askEdge(ctx context.Context, key link.Key) compare.Answer {
	path := links.LinkPath{Domain: string(key.Domain), Slug: string(key.Slug)}
	explanation, err := s.links.Explain(ctx, &links.ExplainInput{LinkPath: path})
	if err != nil {
		return compare.Answer{Err: err}
	}
	return compare.Answer{Status: explanation.Body.Status, Location: explanation.Body.Location}
}
