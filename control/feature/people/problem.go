package people

import (
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// refusalStatuses are the statuses for what the rules of accounts refuse.
var refusalStatuses = map[account.Kind]int{
	account.Forbidden: http.StatusForbidden,
	account.Conflict:  http.StatusConflict,
}

// problemOf returns the problem for an error of this feature, or nil.
func problemOf(err error) *huma.ErrorModel {
	if refusal, ok := errors.AsType[*account.Refusal](err); ok {
		return endpoint.Problem(refusalStatuses[refusal.Kind], refusal.Reason)
	}
	switch {
	case errors.Is(err, signin.ErrNoPasskeys):
		return endpoint.Problem(http.StatusConflict, err.Error())
	case errors.Is(err, signin.ErrPasskey), errors.Is(err, signin.ErrAttempt):
		return endpoint.Problem(http.StatusUnauthorized, err.Error())
	}
	return nil
}

// isRefused reports whether the state has refused a change for a reason.
func isRefused(err error, reason statepb.Refusal) bool {
	refused, ok := errors.AsType[*state.RefusedError](err)
	return ok && refused.Refusal == reason
}
