package customers

import (
	"context"
	"net/http"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/cluster/peer"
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
	// MaxReporting is how many requests with an order are answered at once: more than fill the cluster's entries. If shops
	// send faster than it stores, the others are refused at once; else all would wait until nobody listens any more.
	MaxReporting = 500
)

type createConversionInput struct {
	endpoint.WriteInput
	Body struct {
		Click    string    `json:"click,omitempty" maxLength:"2048" doc:"Id of the click. The destination receives it in the parameter that is set with the link's click_parameter."`
		Customer string    `json:"customer,omitempty" maxLength:"200" doc:"Your id for the customer. An order without a click is credited to the customer's last known click: a visit through their own link, or the click of an earlier order."`
		Name     string    `json:"name,omitempty" maxLength:"200" doc:"What the customer did, such as order or sign-up."`
		Value    float64   `json:"value,omitempty" minimum:"0" doc:"Its value, such as 29.90."`
		Currency string    `json:"currency,omitempty" maxLength:"3" doc:"Currency of the value, such as EUR. Values in different currencies are never added together."`
		Order    string    `json:"order,omitempty" maxLength:"200" doc:"Order number. On each domain an order counts once, however often it is reported, or once in each space if the token is limited to one; without a number, every report counts."`
		Refunded float64   `json:"refunded,omitempty" minimum:"0" doc:"Total amount of the order that has been refunded so far."`
		Domain   string    `json:"domain,omitempty" maxLength:"253" doc:"Domain of the short links, for orders without a click; default: the default domain."`
		At       time.Time `json:"at,omitzero" doc:"Time of the order; default: now."`
	}
	RawBody []byte
}

type conversionOutput struct {
	Status int
	Body   struct {
		Known   bool   `json:"known" doc:"Whether the order had already been reported. It still counts only once."`
		Ignored string `json:"ignored,omitempty" doc:"Why the report changed nothing: its number belongs to an order of another space. Absent: it was used."`
	}
}

func (s *Service) registerConversions(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-conversion", "POST /v1/conversions", "conversions",
		"Report an order, a sign-up or another conversion",
	)
	create.DefaultStatus = http.StatusCreated
	create.Description = "Responds with 201, or with 200 if the order had already been reported."
	endpoint.Register(to, create, s.createConversion)
	s.registerConversionFiles(to)
}

// saleContext returns what is needed to check sales.
func (s *Service) saleContext(ctx context.Context) (view *catalog.View, key []byte, err error) {
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		secret, err := state.Secret(r)
		if err == nil {
			key, err = feed.DeriveKey(secret, feed.PurposeClick)
		}
		if err == nil {
			view, err = s.Catalog.Read(r)
		}
		return err
	})
	return view, key, err
}

func (s *Service) checkSale(ctx context.Context, view *catalog.View, key []byte, report sales.Report) (*feedpb.Sale, error) {
	report.Confirmed, report.Zone = true, view.TimeZones()
	if report.At.IsZero() {
		report.At = s.Now()
	}
	if ago := s.Now().Sub(report.At); ago > state.KeepSales*24*time.Hour {
		return nil, link.Refuse("at", report.At.Format(time.DateOnly), "is more than two years ago", "leave out this order: it would not be kept")
	} else if ago < -24*time.Hour {
		return nil, link.Refuse("at", report.At.Format(time.DateOnly), "is in the future", "use the time of the order")
	}
	if report.Domain != "" {
		domain, err := link.ParseDomain(report.Domain)
		if _, known := view.Domains[domain]; err != nil || !known {
			return nil, link.Refuse("domain", report.Domain, "is not registered", "GET /v1/domains lists the registered domains")
		}
		report.Domain = string(domain)
	}
	sale, wrong := report.Check(key, string(view.Default))
	if wrong != nil {
		return nil, wrong
	}
	return sale, s.permitSale(ctx, view, sale)
}

// permitSale refuses an order that is not the caller's to report. Orders are for those who may change all links of
// their domain, or, with a token that is limited to a space, all links of that space.
func (s *Service) permitSale(ctx context.Context, view *catalog.View, sale *feedpb.Sale) error {
	grant := endpoint.CallerOf(ctx).Grant()
	if grant.Space == "" {
		return grant.OfEditedDomains().Permit(sale.GetDomain())
	}
	if err := grant.Permit(sale.GetDomain()); err != nil {
		return err
	}
	if !grant.Changeable().Has(sale.GetDomain(), grant.Space, "") {
		return &auth.PlaceError{Field: "space", Value: grant.Space}
	}
	if len(sale.GetClick()) == 0 { // the order is then the domain's
		return view.NewChecker(grant).CheckDomain(sale.GetDomain())
	}
	return s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		space, _, err := state.SpaceOfClick(r, sale.GetClick())
		if err == nil && space != grant.Space {
			return link.Refuse("click", "", "is a click on a link outside the token's space", "report it with a token for that link")
		}
		return err
	})
}

// foreignOrder says why a report was not used.
const foreignOrder = "an order with this number came through a link in another space, so this report changed nothing; give each shop a token that is limited to its space"

// addSales returns the operation with which the caller reports orders.
func addSales(ctx context.Context, all ...*feedpb.Sale) *statepb.Operation {
	report := &statepb.AddSales{Sales: all, Space: endpoint.CallerOf(ctx).Grant().Space}
	return &statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: report}}
}

func (s *Service) createConversion(ctx context.Context, in *createConversionInput) (*conversionOutput, error) {
	defer s.reporting.Add(-1)
	if s.reporting.Add(1) > MaxReporting {
		return nil, peer.ErrBusy
	}
	view, key, err := s.saleContext(ctx)
	if err != nil {
		return nil, err
	}
	b := &in.Body
	sale, err := s.checkSale(ctx, view, key, sales.Report{
		Click: b.Click, Customer: b.Customer, Name: b.Name, Value: b.Value, Currency: b.Currency, Order: b.Order, Refunded: b.Refunded, Domain: b.Domain, At: b.At,
	})
	if err != nil {
		return nil, err
	}
	done, w, err := s.Change(ctx, endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/conversions", string(in.RawBody)), addSales(ctx, sale))
	if err != nil {
		return nil, err
	}
	out := &conversionOutput{Status: w.Status}
	if out.Body.Known = done.GetFound(); out.Body.Known {
		out.Status = http.StatusOK
	}
	if len(done.GetForeign()) > 0 {
		out.Body.Ignored = endpoint.ToReader(ctx, foreignOrder)
	}
	return out, nil
}
