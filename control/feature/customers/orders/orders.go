// Package orders checks the orders that shops report: their time, their domain, and whether they are the sender's to
// report. It plans, carries out and undoes imports of the tables that package orderfile reads. It must not know HTTP.
package orders

import (
	"context"
	"time"

	"suodi/control/access/auth"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// maxAge is how old an order may be: older ones would not be kept.
	maxAge = state.KeepSales * 24 * time.Hour
	// maxAhead is how far an order may be in the future, for shops whose clock or time zone is wrong.
	maxAhead = 24 * time.Hour
)

// State is this node's state.
type State interface {
	ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error
}

// Checker checks the orders of one sender.
type Checker struct {
	state    State
	grant    auth.Grant
	view     *catalog.View
	clickKey []byte
	zones    func(link.Domain) *time.Location
	version  uint32 // of the cluster
}

// OpenChecker returns a checker for a sender with a grant.
func OpenChecker(ctx context.Context, from State, views *catalog.Cache, grant auth.Grant) (*Checker, error) {
	checker := &Checker{state: from, grant: grant}
	err := from.ReadLocal(ctx, func(r raftstore.Reader) error {
		secret, err := state.Secret(r)
		if err != nil {
			return err
		}
		checker.clickKey, err = feed.DeriveKey(secret, feed.PurposeClick)
		if err != nil {
			return err
		}
		checker.version, err = state.ClusterVersion(r)
		if err != nil {
			return err
		}
		checker.view, err = views.Read(r)
		return err
	})
	if err != nil {
		return nil, err
	}
	checker.zones = checker.view.TimeZones()
	return checker, nil
}

// Check returns a reported order as it is stored, confirmed by the shop. An order without a time was placed now.
func (c *Checker) Check(ctx context.Context, report sales.Report, now time.Time) (*feedpb.Sale, error) {
	report.Confirmed = true
	report.Zone = c.zones
	if report.At.IsZero() {
		report.At = now
	}
	if err := checkTime(report.At, now); err != nil {
		return nil, err
	}
	if report.Domain != "" {
		domain, err := link.ParseDomain(report.Domain)
		if _, known := c.view.Domains[domain]; err != nil || !known {
			return nil, link.Refuse("domain", report.Domain, "is not registered",
				"GET /v1/domains lists the registered domains")
		}
		report.Domain = string(domain)
	}
	sale, problem := report.Check(c.clickKey, string(c.view.Default))
	if problem != nil {
		return nil, problem
	}
	return sale, c.permit(ctx, sale)
}

func checkTime(at, now time.Time) error {
	switch {
	case now.Sub(at) > maxAge:
		return link.Refuse("at", at.Format(time.DateOnly), "is more than two years ago",
			"leave out this order: it would not be kept")
	case at.Sub(now) > maxAhead:
		return link.Refuse("at", at.Format(time.DateOnly), "is in the future", "use the time of the order")
	}
	return nil
}

// permit refuses an order that is not the sender's to report. Orders are for those who may change all links of their
// domain, or, with a token that is limited to a space, all links of that space.
func (c *Checker) permit(ctx context.Context, sale *feedpb.Sale) error {
	grant := c.grant
	if grant.Space == "" {
		return grant.OfEditedDomains().Permit(sale.GetDomain())
	}
	if err := grant.Permit(sale.GetDomain()); err != nil {
		return err
	}
	if !grant.Changeable().Has(sale.GetDomain(), grant.Space, "") {
		return &auth.PlaceError{Field: "space", Value: grant.Space}
	}
	if len(sale.GetClick()) == 0 { // An order without a click is the domain's.
		return c.view.NewChecker(grant).CheckDomain(sale.GetDomain())
	}
	return c.state.ReadLocal(ctx, func(r raftstore.Reader) error {
		space, _, err := state.SpaceOfClick(r, sale.GetClick())
		if err == nil && space != grant.Space {
			return link.Refuse("click", "", "is a click on a link outside the token's space",
				"report it with a token for that link")
		}
		return err
	})
}

// Operation returns the operation with which the sender reports checked orders.
func (c *Checker) Operation(checked ...*feedpb.Sale) *statepb.Operation {
	add := &statepb.AddSales{Sales: checked, Space: c.grant.Space}
	return &statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: add}}
}
