package filters

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/rollout"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// NeedsConfirmation is the type of problems with a change that is made only when it is requested again
// with a confirmation.
const NeedsConfirmation = "urn:suodi:problem:needs-confirmation"

// unsurprising returns a problem if putting a version in force is probably a mistake: it would refuse or
// divert a large part of the visitors, or was halted as a canary, or if edges that have visits do not tell.
// Without enough visits, known browsers and apps stand for the visitors.
func (s *Service) unsurprising(ctx context.Context, name string, p *pushed, forecast *rollout.Forecast) error {
	halted, err := s.haltedFor(ctx, name, p.module)
	if err != nil {
		return err
	}
	if forecast == nil {
		forecast = &rollout.Forecast{FromTo: map[string]int{}, Examples: []rollout.Example{}}
	}
	if forecast.Unavailable == "" && forecast.People < rollout.LeastPeople && p.set != nil {
		if err := s.tryKnown(ctx, name, p, forecast); err != nil {
			forecast.Unavailable = err.Error()
		}
	}
	var reason string
	switch {
	case forecast.Refused > 0:
		reason = fmt.Sprintf("this version of %s would refuse %d of %d known browsers and apps, by which it was judged because there are few recent visits", name, forecast.Refused, forecast.Known)
	case forecast.Surprises():
		reason = fmt.Sprintf("this version of %s would refuse or divert %d of the last %d visits by people", name, forecast.Diverted, forecast.People)
	case halted != "":
		reason = fmt.Sprintf("this version of %s was halted as a canary: %s", name, halted)
	case forecast.Unavailable != "":
		reason = fmt.Sprintf("it is unknown whether this version of %s would refuse many visitors: %s", name, forecast.Unavailable)
	default:
		return nil
	}
	model := endpoint.Problem(http.StatusConflict, reason+". Nothing was changed; to go ahead, confirm with the filter's name",
		&huma.ErrorDetail{Location: "body.confirm", Message: "must be " + name, Value: endpoint.Finding{Found: forecast}})
	model.Type = NeedsConfirmation
	return model
}

// tryKnown tries a rule set on known browsers and apps.
func (s *Service) tryKnown(ctx context.Context, name string, p *pushed, forecast *rollout.Forecast) error {
	inForce, err := s.inForce(ctx, name)
	if err != nil || bytes.Equal(inForce.module, p.module) {
		return err
	}
	return p.set.TryKnown(ctx, s.runner, forecast, func(visits []abi.Visit) ([]rollout.Decision, error) {
		return s.runner.Run(ctx, inForce.module, inForce.params, visits)
	}, inForce.platform)
}

// haltedFor returns why a module was halted as a canary of a filter; "" if it was not, or has been promoted
// since.
func (s *Service) haltedFor(ctx context.Context, name string, module []byte) (reason string, err error) {
	hash := sha256.Sum256(module)
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		versions, err := state.Versions(r, name)
		if err != nil {
			return err
		}
		same := map[uint32]bool{}
		for _, v := range versions {
			same[v.GetNumber()] = bytes.Equal(v.GetHash(), hash[:])
		}
		events, err := state.Events(r, name)
		for _, e := range events {
			switch {
			case !same[e.GetVersion()]:
			case e.GetWhat() == statepb.Happened_HAPPENED_CANARY_HALTED:
				reason = e.GetReason()
			case e.GetWhat() == statepb.Happened_HAPPENED_PROMOTED:
				reason = ""
			}
		}
		return err
	})
	return reason, err
}
