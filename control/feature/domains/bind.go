package domains

import (
	"context"
	"encoding/json"
	"slices"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
)

// bind adds a filter to those of a domain, unless it runs there already. It returns the guard's warnings.
func (s *Service) bind(ctx context.Context, domain link.Domain, filter string) (warnings []string, err error) {
	chain, err := endpoint.Latest(ctx, s.Core, state.GetChain)
	if err != nil || chain.Place(filter) != nil {
		return nil, err
	}
	found, err := s.readDomain(ctx, string(domain))
	if err != nil || slices.ContainsFunc(found.Filters, func(b link.Binding) bool { return b.Filter == filter }) {
		return nil, err
	}
	in := &putDomainInput{IfMatch: endpoint.ETag(found.Revision), Body: found.DomainFields}
	in.Domain = string(domain)
	in.Body.Filters = append(in.Body.Filters, link.Binding{Filter: filter})
	if in.RawBody, err = json.Marshal(in.Body); err != nil {
		return nil, err
	}
	stored, err := s.putDomain(ctx, in)
	if err != nil {
		return nil, err
	}
	return stored.Body.Findings(), nil
}
