package feed

import (
	"time"

	"suodi/control/protocol/feed/explain"
)

type (
	// Explanation says what response a visit would get, and why.
	Explanation = explain.Explanation
	// ExplainedFilter is the decision of one filter on a visit.
	ExplainedFilter = explain.ExplainedFilter
	// ExplainedStep is one step of a visit.
	ExplainedStep = explain.ExplainedStep
	// ExplainedTarget says where a visit would go.
	ExplainedTarget = explain.ExplainedTarget
	// ExplainedNumber is the number of a visit that routes are matched against.
	ExplainedNumber = explain.ExplainedNumber
)

// The constants of package explain.
const (
	ExplainHeader = explain.Header
	MaxExplain    = explain.MaxValidity
	UnknownFacts  = explain.UnknownFacts

	TargetFilter      = explain.TargetFilter
	TargetRoute       = explain.TargetRoute
	TargetSplit       = explain.TargetSplit
	TargetDestination = explain.TargetDestination

	NumberNext    = explain.NumberNext
	NumberAssumed = explain.NumberAssumed
	NumberUnknown = explain.NumberUnknown
)

// SignExplain returns a value of ExplainHeader that is valid until expiry. The key is the fleet's for PurposeExplain.
func SignExplain(key []byte, expiry time.Time) string { return explain.Sign(key, expiry) }

// VerifyExplain returns an error for a value of ExplainHeader that is not valid now. See explain.Verify.
func VerifyExplain(key []byte, value string, now time.Time) error {
	return explain.Verify(key, value, now)
}
