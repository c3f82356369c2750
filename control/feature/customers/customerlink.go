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
		Link      string   `json:"link" maxLength:"2300" doc:"Short link, such as go.example.com/spring."`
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

// ownLinks makes the addresses of one short link that identify the customer who opens them.
type ownLinks struct {
	baseURL string
	link    *link.Link
	key     clicks.OwnKey
	// passEnds is the last day on which the addresses are passes, if the link requires these.
	passEnds clicks.Day
}

func requiresPass(l *link.Link) bool { return l.Live != nil && l.Live.Pass }

// urlOf returns the address for the customer with a number.
func (o *ownLinks) urlOf(number uint32) string {
	var sealed string
	if requiresPass(o.link) {
		sealed = o.key.SealPass(number, o.passEnds, o.link.PassKey)
	} else {
		sealed = o.key.Seal(number)
	}
	return link.WithQuery(o.baseURL+"/"+o.link.Slug.Escaped(), clicks.OwnParameter+"="+sealed)
}

func (s *Service) registerCustomerLinks(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-customer-links", "POST /v1/customers/links", "customers",
		"Create links that identify the customer who opens them",
	)
	endpoint.Register(to, create, s.createCustomerLinks)
}

// ownLinksTo returns what makes customers' own links to a short link of their domain.
func (s *Service) ownLinksTo(ctx context.Context, domain, name string) (*ownLinks, error) {
	key, err := endpoint.Local(ctx, s.Core, readOwnKey)
	if err != nil {
		return nil, err
	}
	view, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	target, err := s.linkOn(ctx, domain, name)
	if err != nil {
		return nil, err
	}
	if requiresPass(target) && !endpoint.CallerOf(ctx).Grant().Has(auth.LinksWrite) {
		return nil, endpoint.Problem(http.StatusForbidden,
			"links to "+name+" contain passes, which require the scope "+string(auth.LinksWrite)+"; use a token that has it")
	}
	today := question.DayIn(s.Now(), time.UTC)
	return &ownLinks{baseURL: view.BaseURL(target.Domain), link: target, key: key, passEnds: today + passDays}, nil
}

// readOwnKey returns the key that seals customers' numbers in their links.
func readOwnKey(r raftstore.Reader) (clicks.OwnKey, error) {
	secret, err := state.Secret(r)
	if err != nil {
		return clicks.OwnKey{}, err
	}
	key, err := feed.DeriveKey(secret, feed.PurposeOwnLink)
	if err != nil {
		return clicks.OwnKey{}, err
	}
	return clicks.NewOwnKey(key)
}

// linkOn returns the link with a name, which must be on a domain.
func (s *Service) linkOn(ctx context.Context, domain, name string) (*link.Link, error) {
	refusal := link.Refuse("link", name, "is not a short link on "+domain, "write it like "+domain+"/spring")
	key, err := link.ParseName(name)
	if err != nil || string(key.Domain) != domain {
		return nil, refusal
	}
	found, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*link.Link, error) {
		return state.GetLink(r, key)
	})
	if err == nil && found == nil {
		return nil, refusal
	}
	return found, err
}

func (s *Service) createCustomerLinks(ctx context.Context, in *customerLinksInput) (*customerLinksOutput, error) {
	key, err := link.ParseName(in.Body.Link)
	if err != nil {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "link", in.Body.Link,
			"is not a short link such as go.example.com/poster")
	}
	domain, err := s.CustomerDomain(ctx, string(key.Domain))
	if err != nil {
		return nil, err
	}
	links, err := s.ownLinksTo(ctx, domain, in.Body.Link)
	if err != nil {
		return nil, err
	}
	for i, id := range in.Body.Customers {
		// An order may be without a customer, but here an empty id is refused like a blank one.
		if problem := sales.CheckCustomer("customers["+strconv.Itoa(i)+"]", cmp.Or(id, " ")); problem != nil {
			return nil, problem
		}
	}
	addUnknown := changeOperation(&statepb.ChangeCustomers{Domain: domain, Ids: in.Body.Customers})
	if _, _, err := s.Change(ctx, endpoint.NewRequest(in.WriteInput, http.StatusOK), addUnknown); err != nil {
		return nil, err
	}
	out := &customerLinksOutput{}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		for _, id := range in.Body.Customers {
			number, err := state.CustomerNumber(r, domain, id)
			if err != nil {
				return err
			}
			out.Body.Links = append(out.Body.Links, customerLink{Customer: id, URL: links.urlOf(number)})
		}
		return nil
	})
	return out, err
}
