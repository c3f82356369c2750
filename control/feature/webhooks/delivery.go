package webhooks

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/webhooks/webhook"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// deliveryBody is one delivery attempt as the API returns it.
type deliveryBody struct {
	Number  uint64          `json:"number"`
	At      time.Time       `json:"at"`
	Status  uint32          `json:"status" doc:"HTTP status; 0: no response."`
	TookMS  float64         `json:"took_ms" doc:"Milliseconds until the response."`
	Error   string          `json:"error" doc:"Why it failed; empty: it succeeded."`
	GivenUp bool            `json:"given_up" doc:"Whether it was the last attempt."`
	Event   webhook.Payload `json:"event"`
}

type testWebhookInput struct {
	endpoint.NamePath
	endpoint.WriteInput
}

type redeliverInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	Number uint64 `path:"number" doc:"Number of the delivery."`
}

type listDeliveriesOutput struct {
	Body struct {
		Deliveries []deliveryBody `json:"deliveries" doc:"The last 100 attempts, newest first."`
	}
}

func (s *Service) registerDeliveries(to *endpoint.Operations) {
	test := endpoint.Operation(
		"test-webhook", "POST /v1/webhooks/{name}/test", "webhooks",
		"Send a test event to a webhook",
	)
	test.DefaultStatus = http.StatusAccepted
	endpoint.Register(to, test, s.testWebhook)
	endpoint.Register(to, endpoint.Operation(
		"list-deliveries", "GET /v1/webhooks/{name}/deliveries", "webhooks",
		"List the last delivery attempts of a webhook",
	), s.listDeliveries)
	again := endpoint.Operation(
		"redeliver-delivery", "POST /v1/webhooks/{name}/deliveries/{number}/redeliver", "webhooks",
		"Redeliver the event of a delivery",
	)
	again.DefaultStatus = http.StatusAccepted
	endpoint.Register(to, again, s.redeliver)
}

func (s *Service) testWebhook(ctx context.Context, in *testWebhookInput) (*endpoint.ChangeResult, error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusAccepted, "POST /v1/webhooks/test", in.Name)
	return s.ChangeWithoutBody(ctx, request, &statepb.Operation{
		Operation: &statepb.Operation_TestWebhook{TestWebhook: &statepb.TestWebhook{Name: in.Name}},
	})
}

func (s *Service) redeliver(ctx context.Context, in *redeliverInput) (*endpoint.ChangeResult, error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusAccepted,
		"POST /v1/webhooks/deliveries/redeliver", in.Name, fmt.Sprint(in.Number))
	return s.ChangeWithoutBody(ctx, request, &statepb.Operation{
		Operation: &statepb.Operation_Redeliver{Redeliver: &statepb.Redeliver{Name: in.Name, Delivery: in.Number}},
	})
}

func (s *Service) listDeliveries(ctx context.Context, in *endpoint.NamePath) (*listDeliveriesOutput, error) {
	deliveries, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]*statepb.Delivery, error) {
		hook, err := state.GetWebhook(r, in.Name)
		if err != nil {
			return nil, err
		}
		if hook == nil {
			return nil, endpoint.Problem(http.StatusNotFound, "there is no webhook "+in.Name)
		}
		return state.Deliveries(r, in.Name)
	})
	if err != nil {
		return nil, err
	}
	out := &listDeliveriesOutput{}
	out.Body.Deliveries = []deliveryBody{}
	for _, delivery := range deliveries {
		out.Body.Deliveries = append(out.Body.Deliveries, deliveryBody{
			Number:  delivery.GetNumber(),
			At:      endpoint.Time(delivery.GetAt()),
			Status:  delivery.GetStatus(),
			TookMS:  float64(delivery.GetTook()) / float64(time.Millisecond),
			Error:   delivery.GetError(),
			GivenUp: delivery.GetGivenUp(),
			Event:   webhook.PayloadOf(delivery.GetEvent()),
		})
	}
	return out, nil
}
