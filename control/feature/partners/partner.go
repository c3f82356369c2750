package partners

import (
	"cmp"
	"context"
	"crypto/rand"
	"math"
	"net/http"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/partners/commission"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The terms of a partner for whom a request names none. The tags of PartnerFields repeat them.
const (
	defaultPercent    = 10
	defaultWindowDays = 30
	defaultHoldDays   = 14
)

// basisPointsPerPercent converts the API's percentages to the shares that are stored.
const basisPointsPerPercent = 100

// errNoPartner is the same for partners who do not exist and for those of others.
var errNoPartner = endpoint.Problem(http.StatusNotFound, "there is no such partner")

// PartnerFields are the fields of a partner that requests set.
type PartnerFields struct {
	Title    string  `json:"title,omitempty" maxLength:"200" doc:"Display name."`
	Domain   string  `json:"domain,omitempty" maxLength:"253" doc:"Domain of the partner's links; default: the default domain."`
	Space    string  `json:"space,omitempty" maxLength:"63" doc:"Only links in this space count, and its members can give them the partner's tag; default: all links of the domain, which only those can tag who may change all of them. Domain and space are fixed when the partner is created."`
	Share    float64 `json:"share,omitempty" minimum:"0.01" maximum:"100" default:"10" doc:"Percentage of an order's value that the partner gets. A change applies to later orders."`
	Window   uint32  `json:"window,omitempty" minimum:"1" maximum:"90" default:"30" doc:"Number of days after the click during which an order counts."`
	Hold     uint32  `json:"hold,omitempty" minimum:"1" maximum:"90" default:"14" doc:"Number of days after the order before its commission can be paid."`
	Customer string  `json:"customer,omitempty" maxLength:"200" doc:"The partner's customer id in your system. Commissions on the partner's own orders are held."`
	Payout   string  `json:"payout,omitempty" maxLength:"200" doc:"How the partner is paid, such as an account number; shown in your monthly list of commissions. Suodi does not make payments."`
	Paused   bool    `json:"paused,omitempty" doc:"True if new orders earn no commission."`
	NewPage  bool    `json:"new_page,omitempty" doc:"Give the partner's page a new address; the old one stops working."`
}

type partnerBody struct {
	Name string `json:"name"`
	PartnerFields
	Tag      string `json:"tag" doc:"The partner's links are those with this tag. Orders only count if they arrive after the link was tagged."`
	URL      string `json:"url" doc:"Address of the partner's page. Anybody who has it can open the page."`
	Orphaned bool   `json:"orphaned,omitempty" doc:"The partner's page is paused, because whoever created or last changed the partner no longer manages partners on its domain. It opens again once somebody adopts the partner. Orders still count."`
	endpoint.Changed
}

type listPartnersOutput struct {
	Body struct {
		Partners   []partnerBody `json:"partners" doc:"Sorted by name."`
		NextCursor string        `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

// partnerStatus is a partner, and whether their page is paused.
type partnerStatus = endpoint.MandateStatus[state.Partner]

func (s *Service) registerPartners(to *endpoint.Operations) {
	list := endpoint.Operation("list-partners", "GET /v1/partners", "partners", "List the partners")
	endpoint.Register(to, list, s.listPartners)

	get := endpoint.Operation("get-partner", "GET /v1/partners/{name}", "partners", "Show a partner")
	endpoint.Register(to, get, s.getPartner)

	put := endpoint.Operation(
		"put-partner", "PUT /v1/partners/{name}", "partners",
		"Create a partner, or replace the one with this name",
	)
	put.Description = "A partner gets a share of the orders that came through their links and were confirmed by the shop. There is only one level, and nothing is paid for clicks or shares, because platforms ban domains for that."
	endpoint.Register(to, put, endpoint.PutOne(s.Core, "PUT /v1/partners", s.putPartner, s.getPartner))

	remove := endpoint.Operation(
		"delete-partner", "DELETE /v1/partners/{name}", "partners",
		"Delete a partner who is owed nothing",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deletePartner)

	adopt := endpoint.AdoptOperation("partner", "Adopt a partner, so that their page opens with your rights")
	endpoint.Register(to, adopt, endpoint.AdoptOne(s.Core, adoptPartner, s.getPartner))
}

// managedDomains returns a function that reports whether the caller manages the partners of a domain.
func managedDomains(ctx context.Context) func(domain string) bool {
	return endpoint.CallerOf(ctx).Grant().OfEditedDomains().Reaches
}

// findPartner returns a partner whom the caller may see, or nil.
func findPartner(ctx context.Context, r raftstore.Reader, name string) (*state.Partner, error) {
	partner, err := state.GetPartner(r, name)
	if partner == nil || !managedDomains(ctx)(partner.GetDomain()) {
		return nil, err
	}
	return partner, err
}

// requirePartner returns a partner whom the caller may see, or errNoPartner.
func requirePartner(ctx context.Context, r raftstore.Reader, name string) (*state.Partner, error) {
	partner, err := findPartner(ctx, r, name)
	if err == nil && partner == nil {
		return nil, errNoPartner
	}
	return partner, err
}

func (s *Service) listPartners(ctx context.Context, in *endpoint.ObjectPage) (*listPartnersOutput, error) {
	page := func(r raftstore.Reader, after string, limit int) ([]partnerStatus, error) {
		partners, err := state.Partners(r, after, limit, managedDomains(ctx))
		if err != nil {
			return nil, err
		}
		return endpoint.CheckMandates(state.NewMandates(r, s.Now()), partners)
	}
	fields := func(out *listPartnersOutput) (*[]partnerBody, *string) {
		return &out.Body.Partners, &out.Body.NextCursor
	}
	return endpoint.ListPage(s.Core, page, s.showPartner, fields)(ctx, in)
}

func (s *Service) getPartner(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[partnerBody], error) {
	find := func(r raftstore.Reader, name string) (*partnerStatus, error) {
		partner, err := findPartner(ctx, r, name)
		if partner == nil {
			return nil, err
		}
		return endpoint.CheckMandate(state.NewMandates(r, s.Now()), partner)
	}
	return endpoint.GetOne(s.Core, "partner", find, s.showPartner)(ctx, in)
}

func (s *Service) showPartner(view *catalog.View, status *partnerStatus) (partnerBody, error) {
	partner := status.Object
	terms := currentTerms(partner)
	return partnerBody{
		Name: partner.GetName(),
		PartnerFields: PartnerFields{
			Title:    partner.GetTitle(),
			Domain:   partner.GetDomain(),
			Space:    partner.GetSpace(),
			Share:    percentOf(terms),
			Window:   terms.GetWindow(),
			Hold:     terms.GetHold(),
			Customer: partner.GetCustomer(),
			Payout:   partner.GetPayout(),
			Paused:   partner.GetPaused(),
		},
		Tag:      state.PartnerTag + partner.GetName(),
		URL:      s.ConsoleURL + "/partner#" + partner.GetName() + "." + partner.GetSecret(),
		Orphaned: status.Orphaned,
		Changed:  endpoint.ChangedOf(view.Actors, partner, partner.Revision),
	}, nil
}

// currentTerms returns the terms that apply to new orders.
func currentTerms(partner *state.Partner) *statepb.PartnerTerms {
	terms := partner.GetTerms()
	return terms[len(terms)-1]
}

// percentOf returns the partner's share of an order's value.
func percentOf(terms *statepb.PartnerTerms) float64 {
	return float64(terms.GetShare()) / basisPointsPerPercent
}

func adoptPartner(ctx context.Context, r raftstore.Reader, name string) ([]*statepb.Adopt, error) {
	if _, err := requirePartner(ctx, r, name); err != nil {
		return nil, err
	}
	return []*statepb.Adopt{{Kind: "partner", Name: name}}, nil
}

// checkPartnerPlace refuses to move a partner, or to put a new one into a space that is not the caller's. A request
// without a space keeps the one that a partner has.
func (s *Service) checkPartnerPlace(ctx context.Context, name string, place auth.Place) error {
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		old, err := state.GetPartner(r, name)
		switch {
		case err != nil:
			return err
		case old == nil:
			return view.NewChecker(endpoint.CallerOf(ctx).Grant()).CheckSpace(place)
		case old.GetDomain() != place.Domain:
			return endpoint.Problem(http.StatusConflict, "partner "+name+" is on another domain; choose another name")
		case place.Space != "" && place.Space != old.GetSpace():
			return endpoint.FieldProblem(http.StatusConflict, "space", place.Space,
				"is not the place of this partner, which was fixed when they were created; choose another name")
		}
		return nil
	})
}

func (s *Service) putPartner(
	ctx context.Context, in *endpoint.PutInput[PartnerFields], expected *feedpb.Revision,
) (*statepb.Operation, error) {
	fields := &in.Body
	domain, err := s.customers.CustomerDomain(ctx, fields.Domain)
	if err != nil {
		return nil, err
	}
	if err := s.checkPartnerPlace(ctx, in.Name, auth.Place{Domain: domain, Space: fields.Space}); err != nil {
		return nil, err
	}
	title, problem := link.CleanText("title", fields.Title, link.MaxTitle)
	if problem != nil {
		return nil, problem
	}
	payout, problem := link.CleanText("payout", fields.Payout, link.MaxTitle)
	if problem != nil {
		return nil, problem
	}
	if problem := sales.CheckCustomer("customer", fields.Customer); problem != nil {
		return nil, problem
	}
	terms := &statepb.PartnerTerms{
		Share:  uint32(math.Round(cmp.Or(fields.Share, defaultPercent) * basisPointsPerPercent)),
		Window: cmp.Or(fields.Window, defaultWindowDays),
		Hold:   cmp.Or(fields.Hold, defaultHoldDays),
	}
	partner := &statepb.Partner{
		Name:     in.Name,
		Title:    title,
		Domain:   domain,
		Space:    fields.Space,
		Customer: fields.Customer,
		Payout:   payout,
		Paused:   fields.Paused,
		Secret:   rand.Text(),
		Terms:    []*statepb.PartnerTerms{terms},
	}
	put := &statepb.PutPartner{Partner: partner, Expected: expected, Renew: fields.NewPage}
	return &statepb.Operation{Operation: &statepb.Operation_PutPartner{PutPartner: put}}, nil
}

func (s *Service) deletePartner(ctx context.Context, in *endpoint.DeleteInput) (*endpoint.ChangeResult, error) {
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		partner, err := state.GetPartner(r, in.Name)
		if err != nil || partner == nil {
			return err // A repeated request finds no partner, and must go on to get its first answer.
		}
		if !managedDomains(ctx)(partner.GetDomain()) {
			return errNoPartner
		}
		return s.ledgers.Use(r, partner, (*commission.Ledger).CheckSettled)
	})
	if err != nil {
		return nil, err
	}
	return endpoint.DeleteOne(s.Core, "DELETE /v1/partners", deleteOperation)(ctx, in)
}

func deleteOperation(name string, expected *feedpb.Revision) *statepb.Operation {
	remove := &statepb.DeletePartner{Name: name, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_DeletePartner{DeletePartner: remove}}
}
