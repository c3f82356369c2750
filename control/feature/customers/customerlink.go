package customers

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// passDays is for how many days after today customers' own links are passes for groups.
const passDays = 7

type customerLinksInput struct {
	endpoint.WriteInput
	Body struct {
		Link      string   `json:"link" maxLength:"800" doc:"Short link, such as go.example.com/spring."`
		Customers []string `json:"customers" minItems:"1" maxItems:"10000" doc:"Your ids for the customers. Unknown customers are added."`
	}
}

type customerLinksOutput struct {
	Body struct {
		Links []customerLink `json:"links" doc:"In the order of the request."`
	}
}

type customerLink struct {
	Customer string `json:"customer"`
	URL      string `json:"url"`
}

// ownLinks returns what makes a customer's own link to a short link of their domain; without one, nothing.
func (s *Service) ownLinks(ctx context.Context, domain, name string) (func(number uint32) string, error) {
	if name == "" {
		return func(uint32) string { return "" }, nil
	}
	secret, err := s.fleetKey(ctx, feed.PurposeOwnLink)
	if err != nil {
		return nil, err
	}
	own, err := clicks.NewOwnKey(secret)
	if err != nil {
		return nil, err
	}
	view, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	var l *link.Link
	if key, wrong := link.ParseName(name); wrong == nil && string(key.Domain) == domain {
		err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
			l, err = state.GetLink(r, key)
			return err
		})
	}
	if err == nil && l == nil {
		err = link.Refuse("link", name, "is not a short link on "+domain, "write it like "+domain+"/spring")
	}
	if err == nil && l.Live != nil && l.Live.Pass && !endpoint.CallerOf(ctx).Grant().Has(auth.LinksWrite) {
		err = endpoint.Problem(http.StatusForbidden, "links to "+name+" contain passes, which require the scope "+string(auth.LinksWrite)+"; use a token that has it")
	}
	return func(number uint32) string {
		who := own.Seal(number)
		if l.Live != nil && l.Live.Pass {
			who = own.SealPass(number, question.DayIn(s.Now(), time.UTC)+passDays, l.PassKey)
		}
		return view.BaseURL(l.Domain) + "/" + l.Slug.Escaped() + "?" + clicks.OwnParameter + "=" + who
	}, err
}

func (s *Service) createCustomerLinks(ctx context.Context, in *customerLinksInput) (*customerLinksOutput, error) {
	key, err := link.ParseName(in.Body.Link)
	if err != nil {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "link", in.Body.Link, "is not a short link such as go.example.com/poster")
	}
	domain, err := s.CustomerDomain(ctx, string(key.Domain))
	if err != nil {
		return nil, err
	}
	own, err := s.ownLinks(ctx, domain, in.Body.Link)
	if err != nil {
		return nil, err
	}
	for i, id := range in.Body.Customers {
		if wrong := sales.CheckCustomer("customers["+strconv.Itoa(i)+"]", cmp.Or(id, " ")); wrong != nil {
			return nil, wrong
		}
	}
	if _, _, err := s.Change(ctx, endpoint.NewRequest(in.WriteInput, http.StatusOK), &statepb.Operation{
		Operation: &statepb.Operation_ChangeCustomers{ChangeCustomers: &statepb.ChangeCustomers{Domain: domain, Ids: in.Body.Customers}},
	}); err != nil {
		return nil, err
	}
	out := &customerLinksOutput{}
	return out, s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		for _, id := range in.Body.Customers {
			number, err := state.CustomerNumber(r, domain, id)
			if err != nil {
				return err
			}
			out.Body.Links = append(out.Body.Links, customerLink{id, own(number)})
		}
		return nil
	})
}
