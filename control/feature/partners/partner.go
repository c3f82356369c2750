package partners

import (
	"cmp"
	"context"
	"crypto/rand"
	"math"
	"net/http"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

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

func (s *Service) registerPartners(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-partners", "GET /v1/partners", "partners",
		"List the partners",
	), func(ctx context.Context, in *endpoint.ObjectPage) (*listPartnersOutput, error) {
		return endpoint.ListPage(s.Core, func(r raftstore.Reader, after string, limit int) ([]endpoint.MandateStatus[state.Partner], error) {
			some, err := state.Partners(r, after, limit, endpoint.CallerOf(ctx).Grant().OfEditedDomains().Reaches)
			if err != nil {
				return nil, err
			}
			return endpoint.CheckMandates(state.NewMandates(r, s.Now()), some)
		}, s.showPartner, func(out *listPartnersOutput) (*[]partnerBody, *string) {
			return &out.Body.Partners, &out.Body.NextCursor
		})(ctx, in)
	})
	get := func(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[partnerBody], error) {
		find := func(r raftstore.Reader, name string) (*endpoint.MandateStatus[state.Partner], error) {
			p, err := seePartner(ctx, r, name)
			if p == nil {
				return nil, err
			}
			return endpoint.CheckMandate(state.NewMandates(r, s.Now()), p)
		}
		return endpoint.GetOne(s.Core, "partner", find, s.showPartner)(ctx, in)
	}
	endpoint.Register(to, endpoint.Operation(
		"get-partner", "GET /v1/partners/{name}", "partners",
		"Show a partner",
	), get)
	put := endpoint.Operation(
		"put-partner", "PUT /v1/partners/{name}", "partners",
		"Create a partner, or replace the one with this name",
	)
	put.Description = "A partner gets a share of the orders that came through their links and were confirmed by the shop. There is only one level, and nothing is paid for clicks or shares, because platforms ban domains for that."
	endpoint.Register(to, put, endpoint.PutOne(s.Core, "PUT /v1/partners", s.putPartner, get))
	remove := endpoint.Operation(
		"delete-partner", "DELETE /v1/partners/{name}", "partners",
		"Delete a partner who is owed nothing",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deletePartner)
	endpoint.Register(to, endpoint.AdoptOperation("partner", "Adopt a partner, so that their page opens with your rights"), endpoint.AdoptOne(s.Core, adoptPartner, get))
	s.registerStatements(to)
}

// seePartner returns a partner whom the caller may see.
func seePartner(ctx context.Context, r raftstore.Reader, name string) (*state.Partner, error) {
	p, err := state.GetPartner(r, name)
	if p != nil && !endpoint.CallerOf(ctx).Grant().OfEditedDomains().Reaches(p.GetDomain()) {
		p = nil
	}
	return p, err
}

func (s *Service) showPartner(view *catalog.View, found *endpoint.MandateStatus[state.Partner]) (partnerBody, error) {
	p := found.Object
	terms := p.GetTerms()[len(p.GetTerms())-1]
	return partnerBody{
		Name: p.GetName(),
		PartnerFields: PartnerFields{
			Title: p.GetTitle(), Domain: p.GetDomain(), Space: p.GetSpace(), Customer: p.GetCustomer(), Payout: p.GetPayout(),
			Share: float64(terms.GetShare()) / 100, Window: terms.GetWindow(), Hold: terms.GetHold(), Paused: p.GetPaused(),
		},
		Tag:      state.PartnerTag + p.GetName(),
		URL:      s.ConsoleURL + "/partner#" + p.GetName() + "." + p.GetSecret(),
		Orphaned: found.Orphaned,
		Changed:  endpoint.ChangedOf(view.Actors, p, p.Revision),
	}, nil
}

func adoptPartner(ctx context.Context, r raftstore.Reader, name string) ([]*statepb.Adopt, error) {
	if _, err := partnerFor(ctx, r, name); err != nil {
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
			return endpoint.FieldProblem(http.StatusConflict, "space", place.Space, "is not the place of this partner, which was fixed when they were created; choose another name")
		}
		return nil
	})
}

func (s *Service) putPartner(ctx context.Context, in *endpoint.PutInput[PartnerFields], expected *feedpb.Revision) (*statepb.Operation, error) {
	f := &in.Body
	domain, err := s.customers.CustomerDomain(ctx, f.Domain)
	if err != nil {
		return nil, err
	}
	if err := s.checkPartnerPlace(ctx, in.Name, auth.Place{Domain: domain, Space: f.Space}); err != nil {
		return nil, err
	}
	for field, text := range map[string]*string{"title": &f.Title, "payout": &f.Payout} {
		clean, wrong := link.CleanText(field, *text, link.MaxTitle)
		if *text = clean; wrong != nil {
			return nil, wrong
		}
	}
	if wrong := sales.CheckCustomer("customer", f.Customer); wrong != nil {
		return nil, wrong
	}
	return &statepb.Operation{Operation: &statepb.Operation_PutPartner{PutPartner: &statepb.PutPartner{Expected: expected, Renew: f.NewPage, Partner: &statepb.Partner{
		Name: in.Name, Title: f.Title, Domain: domain, Space: f.Space, Customer: f.Customer, Payout: f.Payout, Paused: f.Paused, Secret: rand.Text(),
		Terms: []*statepb.PartnerTerms{{Share: uint32(math.Round(cmp.Or(f.Share, 10) * 100)), Window: cmp.Or(f.Window, 30), Hold: cmp.Or(f.Hold, 14)}},
	}}}}, nil
}

func (s *Service) deletePartner(ctx context.Context, in *endpoint.DeleteInput) (*endpoint.ChangeResult, error) {
	if err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		p, err := state.GetPartner(r, in.Name)
		if p == nil || err != nil { // a repeated request gets its first answer
			return err
		}
		if p, err = partnerFor(ctx, r, in.Name); err != nil {
			return err
		}
		return s.owedFor(r, p, func(k *partnerOwed) error {
			if k.owes() {
				return endpoint.Problem(http.StatusConflict, "partner "+in.Name+" is still owed commissions; pay or reject them first, or set paused")
			}
			return nil
		})
	}); err != nil {
		return nil, err
	}
	return endpoint.DeleteOne(s.Core, "DELETE /v1/partners", func(name string, expected *feedpb.Revision) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeletePartner{DeletePartner: &statepb.DeletePartner{Name: name, Expected: expected}}}
	})(ctx, in)
}
