// Package explain has the explanation of a visit, which edges give and the API passes on, and the signed header that
// requests one. The names of its types are those of the API's schemas. It must not know gRPC: package edge/answer
// uses it.
package explain

import (
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

// Explanation says what response a visit would get from an edge, and why. With
// a signed Header the edge returns it as JSON instead of the response.
type Explanation struct {
	Edge      string            `json:"edge" doc:"Id of the edge that responded."`
	Revision  link.Revision     `json:"revision" doc:"Revision of the edge's data, in the form epoch.index."`
	Domain    string            `json:"domain" doc:"The domain that responds."`
	Slug      string            `json:"slug"`
	Link      string            `json:"link,omitempty" doc:"Slug of the link that was found, which differs from slug for an alias, a path below a link, or stray characters; absent: none."`
	Answer    string            `json:"answer" doc:"The response in one word, such as redirected, denied, guided, routed, not-found, expired or paused."`
	Status    int               `json:"status" doc:"Status code of the response."`
	Location  string            `json:"location,omitempty" doc:"Destination URL."`
	Platform  string            `json:"platform,omitempty" doc:"The most specific platform."`
	Platforms []string          `json:"platforms" doc:"All platforms of the visit."`
	Facts     map[string]any    `json:"facts" doc:"Other facts that the filters received, by name."`
	Filters   []ExplainedFilter `json:"filters" doc:"The filters that ran, in order; the last one decided unless it passed."`
	Number    *ExplainedNumber  `json:"number,omitempty" doc:"Number of this visit to the link; absent when no route depends on it."`
	Target    *ExplainedTarget  `json:"target,omitempty" doc:"Where the visit would go and how that was chosen; absent when it is not redirected."`
	App       string            `json:"app,omitempty" doc:"The deep link that opens an app for this visit."`
	Asks      []string          `json:"asks,omitempty" doc:"Conditions that are assumed to be met here: password, quota, or missing: the origin answers 404 or 410."`
	Steps     []ExplainedStep   `json:"steps" doc:"The processing steps that the visit went through."`
}

// AsksMissing is among Asks if the link applies only where the origin has nothing.
const AsksMissing = "missing"

// UnknownFacts is the name, among an explanation's facts, of those that the edge knows of no visit.
const UnknownFacts = "unknown"

// ExplainedFilter is the decision of one filter on a visit.
type ExplainedFilter struct {
	Name        string    `json:"name"`
	Version     uint32    `json:"version" doc:"0: no version is active, so all visits pass."`
	Hash        string    `json:"hash" doc:"SHA-256 of its module."`
	Canary      bool      `json:"canary,omitempty" doc:"Whether this visit would get a canary version."`
	Action      string    `json:"action" doc:"pass, allow, deny, guide or route."`
	Code        uint32    `json:"code,omitempty" doc:"Reason code."`
	Reason      *abi.Text `json:"reason,omitempty" doc:"What the code means."`
	Rule        string    `json:"rule,omitempty" doc:"Name of the rule that decided, or its number if it has no name."`
	Erred       bool      `json:"erred,omitempty" doc:"Whether a condition could not be evaluated."`
	Error       string    `json:"error,omitempty" doc:"Why the filter failed; action is then that of its fail mode."`
	Nanoseconds int64     `json:"nanoseconds" doc:"How long it took."`
}

// ExplainedStep is one step in processing a visit.
type ExplainedStep struct {
	Name        string `json:"name"`
	Nanoseconds int64  `json:"nanoseconds" doc:"How long it took."`
}
