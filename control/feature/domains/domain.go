package domains

import (
	"context"
	"maps"
	"net/http"
	"slices"
	_ "time/tzdata" // Domains name time zones, which the machine may not know.

	"google.golang.org/protobuf/proto"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters"
	"suodi/control/feature/filters/guard"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// domainBody is a domain as the API returns it.
type domainBody struct {
	Name string `json:"name" doc:"Host, in lower case, without a port."`
	DomainFields
	Revision link.Revision `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
	filters.Warned
}

func showDomain(view *catalog.View, name link.Domain) domainBody {
	domain := view.Domains[name]
	return domainBody{Name: string(name), DomainFields: fieldsOf(view, domain), Revision: domain.Revision}
}

type domainOutput = endpoint.Output[domainBody]

type listDomainsOutput struct {
	Body struct {
		Domains []domainBody `json:"domains"`
	}
}

func (s *Service) registerDomains(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-domains", "GET /v1/domains", "domains",
		"List the domains",
	), s.listDomains)
	endpoint.Register(to, endpoint.Operation(
		"get-domain", "GET /v1/domains/{domain}", "domains",
		"Show a domain",
	), s.getDomain)
	endpoint.Register(to, endpoint.Operation(
		"put-domain", "PUT /v1/domains/{domain}", "domains",
		"Register a domain, or replace all its settings",
	), s.putDomain)
	endpoint.Register(to, endpoint.Operation(
		"update-domain", "PATCH /v1/domains/{domain}", "domains",
		"Change some settings of a domain",
	), s.patchDomain)
}

func (s *Service) listDomains(ctx context.Context, _ *struct{}) (*listDomainsOutput, error) {
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	out := &listDomainsOutput{}
	out.Body.Domains = []domainBody{}
	for _, name := range slices.Sorted(maps.Keys(checker.Domains)) {
		if checker.SeesDomain(name) {
			out.Body.Domains = append(out.Body.Domains, showDomain(checker.View, name))
		}
	}
	return out, nil
}

// DomainPath names one domain.
type DomainPath struct {
	Domain string `path:"domain" doc:"The domain's name."`
}

// readDomain returns the domain that a path names, if the caller may see it.
func (s *Service) readDomain(ctx context.Context, text string) (domainBody, error) {
	name, err := link.ParseDomain(text)
	if err != nil {
		return domainBody{}, endpoint.InPath(err)
	}
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return domainBody{}, err
	}
	if _, exists := checker.Domains[name]; !exists || !checker.SeesDomain(name) {
		return domainBody{}, endpoint.Problem(http.StatusNotFound, "there is no domain "+string(name))
	}
	return showDomain(checker.View, name), nil
}

func (s *Service) getDomain(ctx context.Context, in *DomainPath) (*domainOutput, error) {
	body, err := s.readDomain(ctx, in.Domain)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(endpoint.Found(body.Revision), body), nil
}

type putDomainInput struct {
	DomainPath
	endpoint.WriteInput
	filters.GuardInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the domain's current ETag."`
	Body    DomainFields
	RawBody []byte
}

type patchDomainInput struct {
	DomainPath
	endpoint.WriteInput
	filters.GuardInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the domain's current ETag."`
	Body    endpoint.Patch[DomainFields]
	RawBody []byte
}

func (s *Service) patchDomain(ctx context.Context, in *patchDomainInput) (*domainOutput, error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PATCH /v1/domains", in.Domain, in.IfMatch, string(in.RawBody))
	get := func() (*domainOutput, error) { return s.getDomain(ctx, &in.DomainPath) }
	settings := func(domain *domainBody) DomainFields { return domain.DomainFields }
	put := func(fields DomainFields, ifMatch string) (*domainOutput, error) {
		whole := &putDomainInput{
			DomainPath: in.DomainPath, GuardInput: in.GuardInput, IfMatch: ifMatch, Body: fields, RawBody: in.RawBody,
		}
		return s.storeDomain(ctx, request, whole)
	}
	return endpoint.PatchObject(request, in.IfMatch, in.Body, get, settings, put, in.RawBody, "name")
}

func (s *Service) putDomain(ctx context.Context, in *putDomainInput) (*domainOutput, error) {
	name, err := link.ParseDomain(in.Domain)
	if err != nil {
		return nil, endpoint.InPath(err)
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PUT /v1/domains", string(name), in.IfMatch, string(in.RawBody))
	return s.storeDomain(ctx, request, in)
}

// storeDomain checks all settings of a domain, and stores them.
func (s *Service) storeDomain(
	ctx context.Context, request *endpoint.Request, in *putDomainInput,
) (*domainOutput, error) {
	name, err := link.ParseDomain(in.Domain)
	if err != nil {
		return nil, endpoint.InPath(err)
	}
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	fields := in.Body
	fields.BaseURL, err = checkBaseURL(fields.BaseURL, name)
	if err != nil {
		return nil, err
	}
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	if _, exists := checker.Domains[name]; !exists && endpoint.MustExist(in.IfMatch) {
		return nil, endpoint.MissingProblem("domain " + string(name))
	}
	if err := fields.normalize(name, checker); err != nil {
		return nil, err
	}
	put := &statepb.PutDomain{Domain: fields.stored(name), Expected: expected}
	old := checker.Domains[name].Domain
	if err := fields.checkSite(in.RawBody, checker.View, put.GetDomain()); err != nil {
		return nil, err
	}
	if err := s.checkEdgesServe(ctx, old, put.GetDomain()); err != nil {
		return nil, err
	}
	op := &statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: put}}
	check := s.guard.For(in.GuardInput)
	if err := s.assess(ctx, check, checker.View, op); err != nil {
		return nil, err
	}
	_, result, err := s.Change(ctx, request, op)
	if err != nil {
		return nil, err
	}
	body, err := s.readDomain(ctx, string(name))
	if err != nil {
		return nil, err
	}
	body.Warned = check.Finish(ctx)
	return endpoint.Answer(result, body), nil
}

// assess has the guard judge those settings of a domain that decide visits, if an operation changes them.
func (s *Service) assess(
	ctx context.Context, check *filters.GuardCheck, view *catalog.View, op *statepb.Operation,
) error {
	wanted := op.GetPutDomain().GetDomain()
	name := link.Domain(wanted.GetName())
	old := view.Domains[name].Domain
	change := guard.Change{Kind: "domain", Name: string(name), Domain: name}
	// Rules about the time of day follow the domain's zone.
	changesZone := old != nil && wanted.GetTimeZone() != old.GetTimeZone()
	if changesZone || !slices.EqualFunc(wanted.GetFilters(), old.GetFilters(), isSameBinding) {
		change.Make = guard.By(op)
	}
	known, err := s.guard.Assessor.AssessRerouting(ctx, guard.Rerouting{
		Domain:         name,
		Operation:      op,
		IsNew:          old == nil,
		BecomesDefault: wanted.GetDefault() && view.Default != name,
		StopsFolding:   old.GetFoldCase() && !wanted.GetFoldCase(),
	})
	if err != nil {
		return err
	}
	return check.Assess(ctx, change, known...)
}

func isSameBinding(a, b *feedpb.FilterBinding) bool { return proto.Equal(a, b) }
