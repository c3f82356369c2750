package transfer

import (
	"context"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/feature/transfer/exchange/compare"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// compareTimeout is how long a service may take to answer a request for a link.
const compareTimeout = 10 * time.Second

// comparison returns the functions that compare the links of a file with those of the service that
// they come from, and one to call afterwards.
func (s *Service) comparison(ctx context.Context, in *importInput, known *catalog.View) (*bulk.Comparison, func(), error) {
	if !in.DryRun {
		return nil, nil, endpoint.Problem(http.StatusUnprocessableEntity, "compare is for dry runs; add dry_run=true")
	}
	if s.named == nil {
		return nil, nil, endpoint.Problem(http.StatusServiceUnavailable, "this node does not connect to other services")
	}
	at, err := s.oldService(ctx, in.Compare, known)
	if err != nil {
		return nil, nil, err
	}
	old := compare.New(compare.Config{URL: at, Transport: s.named, Timeout: compareTimeout, Agent: s.agent})
	var requests atomic.Int64
	done := func() {
		if n := requests.Load(); n > 0 {
			s.Log(ctx).Info("requested links from another service to compare them", "host", at.Host, "requests", n, "import", in.ID, "token", endpoint.Actor(ctx))
		}
	}
	return &bulk.Comparison{
		Name: at.Host,
		Old: func(ctx context.Context, slug link.Slug) compare.Answer {
			answer := old.Ask(ctx, "", slug, "")
			requests.Add(int64(answer.Requests))
			return answer
		},
		Here: func(ctx context.Context, key link.Key) compare.Answer {
			said, err := s.links.Explain(ctx, &links.ExplainInput{LinkPath: links.LinkPath{Domain: string(key.Domain), Slug: string(key.Slug)}})
			if err != nil {
				return compare.Answer{Err: err}
			}
			return compare.Answer{Status: said.Body.Status, Location: said.Body.Location}
		},
	}, done, nil
}

// hostName matches hosts that are names: no top-level domain begins with a digit, while every
// notation of an address ends in a number or a bracket.
var hostName = regexp.MustCompile(`(^|\.)[a-z][a-z0-9-]*$`)

// oldService parses the URL of the service that links come from. Users must not reach hosts in our
// own network through it: Config.Named refuses private addresses, and this function everything
// that looks like an address.
func (s *Service) oldService(ctx context.Context, text string, known *catalog.View) (*url.URL, error) {
	u, err := url.Parse(strings.TrimSpace(text))
	if err != nil {
		u = &url.URL{}
	}
	usual, web := map[string]string{"http": "80", "https": "443"}[u.Scheme]
	host, err := link.ParseDomain(u.Hostname())
	if err != nil || !web || !hostName.MatchString(string(host)) || u.Port() != "" && u.Port() != usual || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "compare "+strconv.Quote(text)+" must be an address like https://bit.ly, with a host name and no port")
	}
	_, ours := known.Domains[host]
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		certificate, err := state.GetCertificate(r, string(host))
		ours = ours || certificate != nil && certificate.GetConsole()
		return err
	})
	if err != nil {
		return nil, err
	}
	if ours {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "compare "+strconv.Quote(text)+" is on one of your own domains, which edges serve; `suodi import verify` can compare with any address")
	}
	return &url.URL{Scheme: u.Scheme, Host: string(host), Path: u.Path}, nil
}
