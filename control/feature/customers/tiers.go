package customers

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/customers/audience"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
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
	Others    []string   `json:"other_currencies,omitempty" doc:"Currencies of the customers' orders whose value is not counted; an empty one stands for orders without a currency."`
	Customers int        `json:"customers"`
	Known     uint64     `json:"known_visits" doc:"Visits by customers in the last 60 days, counting each customer once a day."`
	Visits    uint64     `json:"visits" doc:"Visits by everybody in the last 60 days, counted in the same way. Anonymous visitors never belong to a tier."`
	Risen     int        `json:"risen" doc:"Number of customers who have moved to a better tier this month."`
	Leaving   int        `json:"leaving" doc:"Number of customers who will count as lost within a week unless they come back."`
	Tiers     []tierBody `json:"tiers" doc:"Best tier first."`
	Limits    TierLimits `json:"limits"`
}

type tierLimitsInput struct {
	endpoint.WriteInput
	Body struct {
		Domain string `json:"domain,omitempty" maxLength:"253" doc:"Domain that the customers belong to; default: the default domain."`
		TierLimits
	}
	RawBody []byte
}

func (s *Service) registerTiers(to *endpoint.Operations) {
	get := endpoint.Operation(
		"get-tiers", "GET /v1/customers/tiers", "customers",
		"Show how many customers are in each tier",
	)
	endpoint.Register(to, get, s.getTiers)

	limits := endpoint.Operation(
		"put-tier-limits", "PUT /v1/customers/limits", "customers",
		"Change how customers are sorted into tiers",
	)
	limits.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, limits, s.putTierLimits)
}

// customersOf returns all customers, and what is known of those on one domain.
func (s *Service) customersOf(ctx context.Context, in CustomerDomain) (*audience.Audience, *audience.Place, error) {
	domain, err := s.CustomerDomain(ctx, in.Domain)
	if err != nil {
		return nil, nil, err
	}
	all, err := s.audience(ctx)
	if err != nil {
		return nil, nil, err
	}
	place := all.Places[domain]
	if place == nil {
		place = &audience.Place{Domain: domain, Limits: audience.WithDefaults(nil)}
	}
	return all, place, nil
}

func (s *Service) getTiers(ctx context.Context, in *CustomerDomain) (*struct{ Body tiersBody }, error) {
	all, place, err := s.customersOf(ctx, *in)
	if err != nil {
		return nil, err
	}
	visits, err := s.countVisits(ctx, link.Domain(place.Domain), all.At)
	if err != nil {
		return nil, err
	}
	limits := place.Limits
	body := tiersBody{
		Domain:   place.Domain,
		Domains:  []string{},
		AsOf:     all.At.UTC(),
		Currency: place.Currency,
		Others:   slices.Sorted(slices.Values(place.Others)),
		Known:    uint64(place.Known),
		Visits:   max(visits, uint64(place.Known)),
		Risen:    place.Risen,
		Leaving:  place.Leaving,
		Limits:   TierLimits{Key: limits.GetKey(), High: limits.GetHigh(), LostAfter: limits.GetLostAfter()},
	}
	grant := endpoint.CallerOf(ctx).Grant().OfEditedDomains()
	for _, domain := range slices.Sorted(maps.Keys(all.Places)) {
		if grant.Reaches(domain) {
			body.Domains = append(body.Domains, domain)
		}
	}
	for tier := audience.Key; tier <= audience.Lost; tier++ {
		sum := place.Tiers[tier]
		body.Customers += sum.People
		body.Tiers = append(body.Tiers, tierBody{
			Tier:      tier.String(),
			Customers: sum.People,
			Value:     float64(sum.Value) / sales.Scale,
			Came:      sum.Came,
			Went:      sum.Went,
		})
	}
	return &struct{ Body tiersBody }{body}, nil
}

// countVisits adds up each day's visitors of a domain, in the days before a time for which customers' visits are known.
func (s *Service) countVisits(ctx context.Context, domain link.Domain, until time.Time) (uint64, error) {
	today, _ := clicks.DayOf(until)
	visits := report.Question{
		Subjects: []report.Subject{report.Always(clicks.Subject{Kind: clicks.OfDomain, Domain: domain})},
		From:     today - audience.Seen + 1,
		To:       today,
	}
	return endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (uint64, error) {
		total, err := visits.Totals(ctx, r)
		return total.Visitors, err
	})
}

func (s *Service) putTierLimits(ctx context.Context, in *tierLimitsInput) (*endpoint.ChangeResult, error) {
	domain, err := s.CustomerDomain(ctx, in.Body.Domain)
	if err != nil {
		return nil, err
	}
	limits := &statepb.Tiers{Key: in.Body.Key, High: in.Body.High, LostAfter: in.Body.LostAfter}
	put := &statepb.PutTiers{Domain: domain, Tiers: limits}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "PUT /v1/customers/limits", string(in.RawBody))
	_, changed, err := s.Change(ctx, request, &statepb.Operation{Operation: &statepb.Operation_PutTiers{PutTiers: put}})
	changed.ETag = ""
	return &changed, err
}
