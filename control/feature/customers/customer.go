package customers

import (
	"cmp"
	"context"
	"encoding/hex"
	"net/http"
	"strconv"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// CustomerDomain names the domain that customers belong to.
type CustomerDomain struct {
	Domain string `query:"domain" maxLength:"253" doc:"Domain that the customers belong to; default: the default domain."`
}

type customersInput struct {
	endpoint.WriteInput
	Body struct {
		Domain    string   `json:"domain,omitempty" maxLength:"253" doc:"Domain that the customers belong to; default: the default domain."`
		Customers []string `json:"customers" minItems:"1" maxItems:"10000" doc:"Your ids for the customers."`
	}
	RawBody []byte
}

type customerKeyOutput struct {
	Body struct {
		Key    string `json:"key" doc:"Key, in hexadecimal."`
		Domain string `json:"domain" doc:"Domain that the key is for."`
	}
}

func (s *Service) registerCustomers(to *endpoint.Operations) {
	forget := endpoint.Operation("forget-customers", "POST /v1/customers/forget", "customers", "Forget customers")
	forget.Description = "Their ids and visits are deleted. Their orders stay in the figures, but can no longer be traced to them."
	forget.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, forget, s.forgetCustomers)

	merge := endpoint.Operation(
		"merge-customers", "POST /v1/customers/merge", "customers",
		"Record that several ids belong to the same person",
	)
	merge.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, merge, s.mergeCustomers)

	key := endpoint.Operation(
		"get-customer-key", "GET /v1/customers/key", "customers",
		"Show the key that turns phone numbers into ids",
	)
	key.Description = "Never send phone numbers. Instead, use the HMAC-SHA-256 of the number with this key, in hexadecimal, as the customer's id. Write the number like +8613800138000. Each domain has its own key, except that domains registered before cluster version 8 share one."
	endpoint.Register(to, key, s.getCustomerKey)
}

// CustomerDomain returns a domain whose customers the caller may see. An empty name means the caller's only domain, or
// else the default one.
func (s *Service) CustomerDomain(ctx context.Context, name string) (string, error) {
	view, err := s.LocalChecker(ctx)
	if err != nil {
		return "", err
	}
	grant := endpoint.CallerOf(ctx).Grant().OfEditedDomains()
	if name == "" && len(grant.Domains) == 1 {
		name = grant.Domains[0]
	}
	domain, err := link.ParseDomain(cmp.Or(name, string(view.Default)))
	if _, known := view.Domains[domain]; err != nil || !known {
		return "", link.Refuse("domain", name, "is not registered", "GET /v1/domains lists the registered domains")
	}
	return string(domain), grant.Permit(string(domain))
}

func (s *Service) getCustomerKey(ctx context.Context, in *CustomerDomain) (*customerKeyOutput, error) {
	view, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	name := in.Domain
	grant := endpoint.CallerOf(ctx).Grant().OfEditedDomains()
	if name == "" && !grant.Reaches(string(view.Default)) {
		name = grant.Domains[0] // Scripts that name no domain get an answer, which says which one it is for.
	}
	domain, err := s.CustomerDomain(ctx, name)
	if err != nil {
		return nil, err
	}
	key, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]byte, error) {
		return state.CustomerKey(r, domain)
	})
	if err != nil {
		return nil, err
	}
	out := &customerKeyOutput{}
	out.Body.Key = hex.EncodeToString(key)
	out.Body.Domain = domain
	return out, nil
}

func (s *Service) forgetCustomers(ctx context.Context, in *customersInput) (*endpoint.ChangeResult, error) {
	return s.changeCustomers(ctx, in, statepb.ChangeCustomers_CHANGE_FORGET)
}

func (s *Service) mergeCustomers(ctx context.Context, in *customersInput) (*endpoint.ChangeResult, error) {
	return s.changeCustomers(ctx, in, statepb.ChangeCustomers_CHANGE_MERGE)
}

// changeCustomers forgets or merges customers. Their ids are in the body, because the addresses of requests are logged.
func (s *Service) changeCustomers(
	ctx context.Context, in *customersInput, kind statepb.ChangeCustomers_Change,
) (*endpoint.ChangeResult, error) {
	domain, err := s.CustomerDomain(ctx, in.Body.Domain)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent,
		"POST /v1/customers", strconv.Itoa(int(kind)), string(in.RawBody))
	change := &statepb.ChangeCustomers{Domain: domain, Ids: in.Body.Customers, Change: kind}
	_, changed, err := s.Change(ctx, request, changeOperation(change))
	changed.ETag = ""
	return &changed, err
}

func changeOperation(change *statepb.ChangeCustomers) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_ChangeCustomers{ChangeCustomers: change}}
}
