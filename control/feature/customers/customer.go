package customers

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"maps"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/customers/audience"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// TierLimits say how customers are sorted.
type TierLimits struct {
	Key       uint32 `json:"key" minimum:"1" maximum:"50" doc:"Percentage of customers who are key customers. Anybody who has referred a buyer is also a key customer."`
	High      uint32 `json:"high" minimum:"1" maximum:"50" doc:"Percentage of customers who are high-value customers, the next tier after key customers."`
	LostAfter uint32 `json:"lost_after" minimum:"7" maximum:"365" doc:"Number of days without a visit or an order after which a customer counts as lost."`
}

type tierBody struct {
	Tier      string  `json:"tier" enum:"key,high,potential,lost"`
	Customers int     `json:"customers"`
	Value     float64 `json:"value" doc:"Total value of their orders in the last year, in the currency of most orders."`
	Came      int     `json:"came" doc:"Number of customers who have joined the tier this month."`
	Went      int     `json:"went" doc:"Number of customers who have left the tier this month."`
}

type tiersBody struct {
	Domain    string     `json:"domain"`
	Domains   []string   `json:"domains" doc:"Domains that have customers."`
	AsOf      time.Time  `json:"as_of"`
	Currency  string     `json:"currency" doc:"Currency of most orders. Orders in other currencies are counted, but their value is not."`
	Customers int        `json:"customers"`
	Known     uint64     `json:"known_visits" doc:"Visits by customers in the last 60 days, counting each customer once a day."`
	Visits    uint64     `json:"visits" doc:"Visits by everybody in the last 60 days, counted in the same way. Anonymous visitors never belong to a tier."`
	Risen     int        `json:"risen" doc:"Number of customers who have moved to a better tier this month."`
	Leaving   int        `json:"leaving" doc:"Number of customers who will count as lost within a week unless they come back."`
	Tiers     []tierBody `json:"tiers" doc:"Best tier first."`
	Limits    TierLimits `json:"limits"`
}

// CustomerDomain names the domain that customers belong to.
type CustomerDomain struct {
	Domain string `query:"domain" maxLength:"253" doc:"Domain that the customers belong to; default: the default domain."`
}

type listCustomersInput struct {
	CustomerDomain
	Tier   string `query:"tier" enum:"key,high,potential,lost" doc:"Only customers in this tier."`
	Link   string `query:"link" maxLength:"800" doc:"Short link, such as go.example.com/spring: each customer is returned with their own link to it. If it is a live code that requires passes, their link includes a pass that is valid for a week."`
	Moved  string `query:"moved" enum:"risen,leaving" doc:"risen: only customers who have moved to a better tier this month. leaving: only customers who will count as lost within a week."`
	Cursor uint32 `query:"cursor" doc:"next_cursor of the previous page."`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"10000" doc:"Maximum number of customers per page."`
}

type customerBody struct {
	Customer string   `json:"customer" doc:"Your id for the customer."`
	Also     []string `json:"also,omitempty" doc:"Other ids of the same person."`
	Tier     string   `json:"tier" enum:"key,high,potential,lost"`
	Before   string   `json:"before" enum:"none,key,high,potential,lost" doc:"Tier at the beginning of the month; none: the customer was not yet known."`
	Orders   uint32   `json:"orders" doc:"Confirmed orders in the last year."`
	Value    float64  `json:"value"`
	Brought  uint16   `json:"brought" doc:"Orders by others who came through this customer's own link."`
	Last     string   `json:"last" doc:"Day of the last order or visit."`
	DaysLeft int      `json:"days_left" doc:"Days until the customer counts as lost, unless they come back."`
	Likes    []string `json:"likes" doc:"Tags of the links that they have opened, most frequent first."`
	URL      string   `json:"url,omitempty" doc:"The customer's own link; only if the request has the link parameter."`
}

type listCustomersOutput struct {
	Body struct {
		Customers  []customerBody `json:"customers" doc:"In the order in which they were added."`
		NextCursor uint32         `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

type customersInput struct {
	endpoint.WriteInput
	Body struct {
		Domain    string   `json:"domain,omitempty" maxLength:"253" doc:"Domain that the customers belong to; default: the default domain."`
		Customers []string `json:"customers" minItems:"1" maxItems:"10000" doc:"Your ids for the customers."`
	}
	RawBody []byte
}

type tierLimitsInput struct {
	endpoint.WriteInput
	Body struct {
		Domain string `json:"domain,omitempty" maxLength:"253" doc:"Domain that the customers belong to; default: the default domain."`
		TierLimits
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
	endpoint.Register(to, endpoint.Operation(
		"get-tiers", "GET /v1/customers/tiers", "customers",
		"Show how many customers are in each tier",
	), s.getTiers)
	endpoint.Register(to, endpoint.Operation(
		"list-customers", "GET /v1/customers", "customers",
		"List the customers in a tier",
	), s.listCustomers)
	endpoint.Register(to, endpoint.Operation(
		"create-customer-links", "POST /v1/customers/links", "customers",
		"Create links that identify the customer who opens them",
	), s.createCustomerLinks)
	limits := endpoint.Operation(
		"put-tier-limits", "PUT /v1/customers/limits", "customers",
		"Change how customers are sorted into tiers",
	)
	forget := endpoint.Operation(
		"forget-customers", "POST /v1/customers/forget", "customers",
		"Forget customers",
	)
	forget.Description = "Their ids and visits are deleted. Their orders stay in the figures, but can no longer be traced to them."
	merge := endpoint.Operation(
		"merge-customers", "POST /v1/customers/merge", "customers",
		"Record that several ids belong to the same person",
	)
	limits.DefaultStatus, forget.DefaultStatus, merge.DefaultStatus = http.StatusNoContent, http.StatusNoContent, http.StatusNoContent
	endpoint.Register(to, limits, s.putTierLimits)
	endpoint.Register(to, forget, s.changeCustomers(statepb.ChangeCustomers_CHANGE_FORGET))
	endpoint.Register(to, merge, s.changeCustomers(statepb.ChangeCustomers_CHANGE_MERGE))
	key := endpoint.Operation(
		"get-customer-key", "GET /v1/customers/key", "customers",
		"Show the key that turns phone numbers into ids",
	)
	key.Description = "Never send phone numbers. Instead, use the HMAC-SHA-256 of the number with this key, in hexadecimal, as the customer's id. Write the number like +8613800138000. Each domain has its own key, except that domains registered before cluster version 8 share one."
	endpoint.Register(to, key, s.getCustomerKey)
}

func (s *Service) getCustomerKey(ctx context.Context, in *CustomerDomain) (*customerKeyOutput, error) {
	view, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	name, grant := in.Domain, endpoint.CallerOf(ctx).Grant().OfEditedDomains()
	if name == "" && !grant.Reaches(string(view.Default)) {
		name = grant.Domains[0] // scripts that name no domain get an answer, which says which one it is for
	}
	out := &customerKeyOutput{}
	if out.Body.Domain, err = s.CustomerDomain(ctx, name); err != nil {
		return nil, err
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		key, err := state.CustomerKey(r, out.Body.Domain)
		out.Body.Key = hex.EncodeToString(key)
		return err
	})
	return out, err
}

// fleetKey returns the key for a purpose.
func (s *Service) fleetKey(ctx context.Context, purpose string) (key []byte, err error) {
	return key, s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		secret, err := state.Secret(r)
		if err == nil {
			key, err = feed.DeriveKey(secret, purpose)
		}
		return err
	})
}

// CustomerDomain returns a domain whose customers the caller may see; empty: the only one, or the default.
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

// customersOf returns all customers, and the domain of those that are asked for.
func (s *Service) customersOf(ctx context.Context, in CustomerDomain) (*audience.Audience, *audience.Place, error) {
	domain, err := s.CustomerDomain(ctx, in.Domain)
	if err != nil {
		return nil, nil, err
	}
	all, err := s.audience(ctx)
	if err != nil {
		return nil, nil, err
	}
	return all, cmp.Or(all.Places[domain], &audience.Place{Domain: domain, Limits: audience.WithDefaults(nil)}), nil
}

func (s *Service) getTiers(ctx context.Context, in *CustomerDomain) (*struct{ Body tiersBody }, error) {
	all, place, err := s.customersOf(ctx, *in)
	if err != nil {
		return nil, err
	}
	body := tiersBody{
		Domain: place.Domain, Domains: []string{}, AsOf: all.At.UTC(), Currency: place.Currency, Known: uint64(place.Known), Risen: place.Risen, Leaving: place.Leaving,
		Tiers: []tierBody{}, Limits: TierLimits{place.Limits.GetKey(), place.Limits.GetHigh(), place.Limits.GetLostAfter()},
	}
	for _, domain := range slices.Sorted(maps.Keys(all.Places)) {
		if endpoint.CallerOf(ctx).Grant().OfEditedDomains().Reaches(domain) {
			body.Domains = append(body.Domains, domain)
		}
	}
	for t := audience.Key; t <= audience.Lost; t++ {
		sum := place.Tiers[t]
		body.Customers += sum.People
		body.Tiers = append(body.Tiers, tierBody{t.String(), sum.People, float64(sum.Value) / sales.Scale, sum.Came, sum.Went})
	}
	return &struct{ Body tiersBody }{body}, s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		today, _ := clicks.DayOf(all.At)
		total, err := report.Question{
			Subjects: []report.Subject{report.Always(clicks.Subject{Kind: clicks.OfDomain, Domain: link.Domain(place.Domain)})}, From: today - audience.Seen + 1, To: today,
		}.Totals(ctx, r)
		body.Visits = max(total.Visitors, body.Known)
		return err
	})
}

func (s *Service) listCustomers(ctx context.Context, in *listCustomersInput) (*listCustomersOutput, error) {
	all, place, err := s.customersOf(ctx, in.CustomerDomain)
	if err != nil {
		return nil, err
	}
	own, err := s.ownLinks(ctx, place.Domain, in.Link)
	if err != nil {
		return nil, err
	}
	out, page := &listCustomersOutput{}, []*audience.Person{}
	for i := range all.People {
		p := &all.People[i]
		if p.Number <= in.Cursor || p.Place != place || p.Now.Tier == audience.None || in.Tier != "" && p.Now.Tier.String() != in.Tier || in.Moved == "risen" && !p.Risen() || in.Moved == "leaving" && !p.Leaving() {
			continue
		}
		if len(page) == in.Limit {
			out.Body.NextCursor = page[len(page)-1].Number
			break
		}
		page = append(page, p)
	}
	listed := make([]customerBody, len(page))
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		reading, failed := sync.WaitGroup{}, make([]error, runtime.GOMAXPROCS(0))
		for part := range failed {
			reading.Go(func() {
				tags, from, to := map[link.Key][]string{}, part*len(page)/len(failed), (part+1)*len(page)/len(failed)
				var numbers []uint32
				for _, p := range page[from:to] {
					numbers = append(numbers, p.Number)
				}
				failed[part] = state.CustomersOf(r, numbers, func(i int, c *statepb.Customer) (err error) {
					listed[from+i], err = showCustomer(r, c, page[from+i], tags, own)
					return err
				})
			})
		}
		reading.Wait()
		return errors.Join(failed...)
	})
	out.Body.Customers = slices.DeleteFunc(listed, func(c customerBody) bool { return c.Customer == "" })
	return out, err
}

// showCustomer returns what is shown of a customer; nothing, if they were merged since they were sorted.
func showCustomer(r raftstore.Reader, c *statepb.Customer, p *audience.Person, tags map[link.Key][]string, own func(uint32) string) (customerBody, error) {
	if len(c.GetIds()) == 0 {
		return customerBody{}, nil
	}
	likes, err := likes(r, c, tags)
	return customerBody{
		c.GetIds()[0], c.GetIds()[1:], p.Now.Tier.String(), p.Before.Tier.String(), p.Now.Orders, float64(p.Now.Value) / sales.Scale,
		p.Now.Brought, clicks.Day(p.Now.Last).String(), p.DaysLeft, likes, own(p.Number),
	}, err
}

// likes returns the tags of the links that a customer has opened. Those of links are kept in known.
func likes(r raftstore.Reader, c *statepb.Customer, known map[link.Key][]string) ([]string, error) {
	count := map[string]int{}
	for _, click := range append(c.GetOpened(), c.GetClick()) {
		origin, wrong := clicks.ParseOrigin(click)
		tags, found := known[origin.Link]
		if wrong == nil && !found {
			l, err := state.GetLink(r, origin.Link)
			if err != nil {
				return nil, err
			}
			if l != nil {
				tags = l.Tags
			}
			known[origin.Link] = tags
		}
		for _, tag := range tags {
			count[tag]++
		}
	}
	all := slices.SortedFunc(maps.Keys(count), func(a, b string) int { return cmp.Or(count[b]-count[a], cmp.Compare(a, b)) })
	return append([]string{}, all[:min(3, len(all))]...), nil
}

func (s *Service) putTierLimits(ctx context.Context, in *tierLimitsInput) (*endpoint.ChangeResult, error) {
	domain, err := s.CustomerDomain(ctx, in.Body.Domain)
	if err != nil {
		return nil, err
	}
	l := in.Body.TierLimits
	_, w, err := s.Change(ctx, endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "PUT /v1/customers/limits", string(in.RawBody)), &statepb.Operation{
		Operation: &statepb.Operation_PutTiers{PutTiers: &statepb.PutTiers{Domain: domain, Tiers: &statepb.Tiers{Key: l.Key, High: l.High, LostAfter: l.LostAfter}}},
	})
	w.ETag = ""
	return &w, err
}

// changeCustomers returns the handler that forgets or merges customers. Their ids are in the body, since addresses
// of requests are logged.
func (s *Service) changeCustomers(change statepb.ChangeCustomers_Change) func(context.Context, *customersInput) (*endpoint.ChangeResult, error) {
	return func(ctx context.Context, in *customersInput) (*endpoint.ChangeResult, error) {
		domain, err := s.CustomerDomain(ctx, in.Body.Domain)
		if err != nil {
			return nil, err
		}
		r := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "POST /v1/customers", strconv.Itoa(int(change)), string(in.RawBody))
		_, w, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_ChangeCustomers{ChangeCustomers: &statepb.ChangeCustomers{
			Domain: domain, Ids: in.Body.Customers, Change: change,
		}}})
		w.ETag = ""
		return &w, err
	}
}
