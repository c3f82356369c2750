package partners

import (
	"context"
	"math"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/partners/commission"
	"suodi/control/protocol/sales"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type payInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	Body struct {
		Month
		AsOf time.Time        `json:"as_of,omitempty" doc:"When you looked at the amount due: commissions that became payable later are left out. Default: now."`
		Due  []campaign.Value `json:"due,omitempty" doc:"Amount that you have paid. If a different amount is due, nothing is marked as paid."`
	} `doc:"Everything that can be paid up to the end of this month is marked as paid."`
	RawBody []byte
}

type judgeInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	Order string `path:"order" pattern:"^[0-9a-f]{24}$" doc:"Id of the order, as on the statement."`
	Body  struct {
		Counts *bool  `json:"counts,omitempty" doc:"Whether the partner gets a commission; absent: an earlier decision is withdrawn."`
		Reason string `json:"reason,omitempty" maxLength:"200" doc:"Why it does not count; the partner sees this."`
	}
	RawBody []byte
}

func (s *Service) registerPayments(to *endpoint.Operations) {
	pay := endpoint.Operation(
		"pay-partner", "POST /v1/partners/{name}/payments", "partners",
		"Record that a partner was paid",
	)
	endpoint.Register(to, pay, s.payPartner)

	judge := endpoint.Operation(
		"judge-commission", "POST /v1/partners/{name}/orders/{order}", "partners",
		"Decide whether a partner's order counts",
	)
	endpoint.Register(to, judge, s.judgeCommission)
}

// account returns the account of a partner whom the caller may see, as it is at a time.
func (s *Service) account(ctx context.Context, name string, at time.Time) (*commission.Account, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*commission.Account, error) {
		partner, err := requirePartner(ctx, r, name)
		if err != nil {
			return nil, err
		}
		return s.ledgers.Account(r, partner, at)
	})
}

func (s *Service) payPartner(ctx context.Context, in *payInput) (*statementOutput, error) {
	if in.IdempotencyKey != "" && in.Body.AsOf.IsZero() {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "as_of", "",
			"is required with an Idempotency-Key, so that repeating the request does not settle later commissions")
	}
	payment := commission.Payment{AsOf: s.Now(), Amounts: paidAmounts(in.Body.Due)}
	if !in.Body.AsOf.IsZero() && in.Body.AsOf.Before(payment.AsOf) {
		payment.AsOf = in.Body.AsOf
	}
	// The statement names the current month, and refuses one that has not begun.
	statement, err := s.shopStatement(ctx, in.Name, in.Body.Month.Month)
	if err != nil {
		return nil, err
	}
	payment.Month = statement.Body.Month
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"POST /v1/partners/payments", in.Name, string(in.RawBody))
	if err := s.settleInParts(ctx, request, in.Name, payment); err != nil {
		return nil, err
	}
	return s.shopStatement(ctx, in.Name, payment.Month)
}

// paidAmounts converts the amounts that a request names. It returns nil if the request leaves them out.
func paidAmounts(values []campaign.Value) commission.Money {
	if values == nil {
		return nil
	}
	amounts := commission.Money{}
	for _, value := range values {
		amounts[value.Currency] += int64(math.Round(max(value.Amount, 0) * sales.Scale))
	}
	return amounts
}

// settleInParts stores a payment in as many entries as it needs: each holds only some thousand commissions.
func (s *Service) settleInParts(
	ctx context.Context, request *endpoint.Request, name string, payment commission.Payment,
) error {
	nextPart := func() ([]*statepb.Operation, error) {
		account, err := s.account(ctx, name, payment.AsOf)
		if err != nil {
			return nil, err
		}
		return account.Pay(payment, s.Now())
	}
	for part := 0; ; part++ {
		result, err := s.ProposeFor(ctx, request, part, nextPart)
		if err != nil || len(result.GetOutcomes()) == 0 {
			return err
		}
		if err := state.Refused(result.GetOutcomes()[0]); err != nil {
			return err
		}
		payment.Amounts = nil // Less is due once a part is settled.
	}
}

func (s *Service) judgeCommission(ctx context.Context, in *judgeInput) (*statementOutput, error) {
	account, err := s.account(ctx, in.Name, s.Now())
	if err != nil {
		return nil, err
	}
	operation, month, err := account.Decide(in.Order, verdictOf(in.Body.Counts), in.Body.Reason)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"POST /v1/partners/orders", in.Name, in.Order, string(in.RawBody))
	if _, _, err := s.Change(ctx, request, operation); err != nil {
		return nil, err
	}
	return s.shopStatement(ctx, in.Name, month)
}

// verdictOf returns the verdict for a request's field counts.
func verdictOf(counts *bool) uint32 {
	switch {
	case counts == nil:
		return state.VerdictUndecided
	case *counts:
		return state.VerdictCounts
	default:
		return state.VerdictRejected
	}
}
