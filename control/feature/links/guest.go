package links

import (
	"context"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links/guest"
	"suodi/control/state/catalog"
)

// guestDomain is a domain on which everybody may make links.
type guestDomain struct {
	Name    string `json:"name"`
	BaseURL string `json:"base_url" doc:"Beginning of its short links."`
}

type listGuestDomainsOutput struct {
	Body struct {
		Domains []guestDomain `json:"domains" doc:"Sorted by name; empty: no domain is open to everybody."`
	}
}

type createGuestLinkInput struct {
	Body struct {
		URL    string `json:"url" maxLength:"8192" doc:"The link's destination."`
		Domain string `json:"domain,omitempty" maxLength:"253" doc:"Default: the first domain that is open to everybody."`
	}
}

// guestLink is a link that a guest has made.
type guestLink struct {
	ShortURL string    `json:"short_url" doc:"URL that visitors open."`
	URL      string    `json:"url" doc:"Destination URL."`
	EndsAt   time.Time `json:"ends_at" doc:"When it stops working."`
}

func (s *Service) registerGuests(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-guest-domains", "GET /v1/guests/domains", "links",
		"List the domains on which anybody can create links",
	), s.listGuestDomains)
	create := endpoint.Operation(
		"create-guest-link", "POST /v1/guests/links", "links",
		"Create a link without signing in",
	)
	create.Description = "Only on domains with guest_url. The link ends after 180 days. Each IP address can create ten links an hour."
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createGuestLink)
	report := endpoint.Operation(
		"create-report", "POST /v1/reports", "links",
		"Report a link, as a visitor",
	)
	report.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, report, s.createReport)
	endpoint.Register(to, endpoint.Operation(
		"list-reports", "GET /v1/reports", "links",
		"List the links that visitors have reported",
	), s.listReports)
	remove := endpoint.Operation(
		"delete-report", "DELETE /v1/reports/{domain}/{slug}", "links",
		"Delete the reports about a link once they have been dealt with",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteReport)
}

// asGuest returns a context in which a link can be made on a domain that is open to guests, the first one if
// name is empty.
func (s *Service) asGuest(ctx context.Context, name string) (context.Context, *catalog.Checker, error) {
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, nil, err
	}
	domain, isOpen := guest.Domain(checker.View, name)
	if !isOpen {
		return nil, nil, endpoint.Problem(http.StatusForbidden, "guests cannot do this here; sign in first")
	}
	caller := endpoint.CallerOf(ctx)
	if err := s.LimitGuest(caller); err != nil {
		return nil, nil, err
	}
	visitor := caller.AsGuest(string(domain))
	return endpoint.WithCaller(ctx, visitor), checker.NewChecker(visitor.Grant()), nil
}

func (s *Service) listGuestDomains(ctx context.Context, _ *struct{}) (*listGuestDomainsOutput, error) {
	checker, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	out := &listGuestDomainsOutput{}
	out.Body.Domains = []guestDomain{}
	for _, name := range guest.Domains(checker.View) {
		out.Body.Domains = append(out.Body.Domains, guestDomain{Name: string(name), BaseURL: checker.BaseURL(name)})
	}
	return out, nil
}

func (s *Service) createGuestLink(ctx context.Context, in *createGuestLinkInput) (*endpoint.Output[guestLink], error) {
	destination := in.Body.URL
	if guest.IsPrivate(destination) {
		return nil, endpoint.InvalidField("url", destination, "is not on the public internet")
	}
	ctx, checker, err := s.asGuest(ctx, in.Body.Domain)
	if err != nil {
		return nil, err
	}
	blocked, err := endpoint.Latest(ctx, s.Core, s.Catalog.Blocked)
	if err != nil {
		return nil, err
	}
	isBlocked, err := guest.IsBlocked(blocked, destination)
	if err != nil {
		return nil, err
	}
	if isBlocked {
		return nil, endpoint.InvalidField("url", destination, "is on a block list; links cannot point to it")
	}
	fields := catalog.LinkFields{URL: destination, Domain: checker.Grant.Domains[0], NotAfter: guest.Life}
	request := endpoint.NewRequest(endpoint.WriteInput{}, http.StatusCreated)
	outcome, err := s.createWith(ctx, request, checker, &NewLink{LinkFields: fields})
	if err != nil {
		return nil, err
	}
	created := showOutcome(checker.View, outcome)
	body := guestLink{ShortURL: created.ShortURL, URL: created.URL, EndsAt: *created.NotAfter}
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusCreated}, body), nil
}
