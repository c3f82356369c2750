package feed

import (
	"time"

	"suodi/control/protocol/feed/explain"
)

// The explanation of a visit, as package explain defines it.
type (
	Explanation     = explain.Explanation
	ExplainedFilter = explain.ExplainedFilter
	ExplainedStep   = explain.ExplainedStep
	ExplainedTarget = explain.ExplainedTarget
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
