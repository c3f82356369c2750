package sites

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"suodi/control/api/endpoint"
	"suodi/control/feature/sites/move"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sitepath"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type checkAddressesInput struct {
	SitePath
	Body struct {
		Addresses []string `json:"addresses" minItems:"1" maxItems:"500" doc:"Old addresses, each a path with its query."`
	}
}

// checkedAddress says how an old address ends.
type checkedAddress struct {
	Address string   `json:"address"`
	Verdict string   `json:"verdict" enum:"ok,gone,missing,chain,loop,failed" doc:"ok: at a page or on another host, after one redirect at most. gone: at a 410. missing: at a 404. chain: at a page, after several redirects. loop: nowhere. failed: at another error, or without an answer."`
	Via     []string `json:"via,omitempty" doc:"Where the visitor is redirected to, in order."`
	Status  int      `json:"status,omitempty" doc:"Status of the last answer; absent: there was none."`
	Error   string   `json:"error,omitempty" doc:"Why there was none, such as unreachable or timeout."`
}

type checkAddressesOutput struct {
	Body struct {
		Addresses []checkedAddress `json:"addresses" doc:"One for each, in order."`
	}
}

func (s *Service) registerChecks(to *endpoint.Operations) {
	check := endpoint.Operation(
		"check-site-addresses", "POST /v1/sites/{domain}/check", "sites",
		"Follow old addresses through an edge and the origin",
	)
	check.Description = "An edge answers each as it would a browser, and asks the origin where no link or rule applies. No click is counted, and other hosts are not requested. Paths that end in a 404 are added to the site's missing paths."
	endpoint.Register(to, check, s.checkAddresses)
}

func (s *Service) checkAddresses(ctx context.Context, in *checkAddressesInput) (*checkAddressesOutput, error) {
	site, err := s.ownSite(ctx, in.SitePath)
	if err != nil {
		return nil, err
	}
	for i, address := range in.Body.Addresses {
		if !strings.HasPrefix(address, "/") || len(address) > link.MaxURL {
			field := fmt.Sprintf("addresses[%d]", i)
			return nil, endpoint.InvalidField(field, address, "is not a path of at most 8,192 bytes")
		}
	}
	journeys, err := move.Check(ctx, s.edgeOf(site), in.Body.Addresses)
	if err != nil {
		return nil, err
	}
	out := &checkAddressesOutput{}
	for _, j := range journeys {
		out.Body.Addresses = append(out.Body.Addresses, checkedAddress{
			Address: j.Address, Verdict: string(j.Verdict), Via: j.Via, Status: j.Status, Error: j.Error,
		})
	}
	return out, s.note(ctx, move.Findings(site, journeys))
}

// noteMended takes paths off a site's missing ones.
func (s *Service) noteMended(ctx context.Context, site link.Domain, paths []string) error {
	for some := range slices.Chunk(paths, sitepath.MaxBatch) {
		if err := s.note(ctx, &feedpb.SitePaths{Domain: string(site), Mended: some}); err != nil {
			return err
		}
	}
	return nil
}

// note stores what was found out about paths. Where nothing is or was missing, it writes nothing.
func (s *Service) note(ctx context.Context, found *feedpb.SitePaths) error {
	err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		found.Mended = slices.DeleteFunc(slices.Clone(found.GetMended()), func(path string) bool {
			known, err := state.GetMissingPath(r, found.GetDomain(), path, s.Now())
			return err == nil && known == nil
		})
		return nil
	})
	if err != nil || len(found.GetMended())+len(found.GetMissing()) == 0 {
		return err
	}
	note := &statepb.NoteSitePaths{Sites: []*feedpb.SitePaths{found}}
	return s.apply(ctx, &statepb.Operation{Operation: &statepb.Operation_NoteSitePaths{NoteSitePaths: note}})
}
