package customers

import (
	"context"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/cluster/peer"
	"suodi/control/feature/customers/orders"
	"suodi/control/protocol/sales"
)

// MaxReporting is how many requests with an order are answered at once: more than fill the cluster's entries. If shops
// send faster than it stores, the others are refused at once; else all would wait until nobody listens any more.
const MaxReporting = 500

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
}

// openChecker returns the checker for the caller's orders.
func (s *Service) openChecker(ctx context.Context) (*orders.Checker, error) {
	return orders.OpenChecker(ctx, s.Backend, s.Catalog, endpoint.CallerOf(ctx).Grant())
}

func (s *Service) createConversion(ctx context.Context, in *createConversionInput) (*conversionOutput, error) {
	reporting := s.reporting.Add(1)
	defer s.reporting.Add(-1)
	if reporting > MaxReporting {
		return nil, peer.ErrBusy
	}
	checker, err := s.openChecker(ctx)
	if err != nil {
		return nil, err
	}
	report := sales.Report{
		Click:    in.Body.Click,
		Customer: in.Body.Customer,
		Name:     in.Body.Name,
		Value:    in.Body.Value,
		Currency: in.Body.Currency,
		Order:    in.Body.Order,
		Refunded: in.Body.Refunded,
		Domain:   in.Body.Domain,
		At:       in.Body.At,
	}
	sale, err := checker.Check(ctx, report, s.Now())
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/conversions", string(in.RawBody))
	outcome, changed, err := s.Change(ctx, request, checker.Operation(sale))
	if err != nil {
		return nil, err
	}
	out := &conversionOutput{Status: changed.Status}
	if outcome.GetFound() {
		out.Status = http.StatusOK
		out.Body.Known = true
	}
	if len(outcome.GetForeign()) > 0 {
		out.Body.Ignored = endpoint.ToReader(ctx, orders.ErrForeign.Error())
	}
	return out, nil
}
