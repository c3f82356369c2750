package explain

// How a visit's target was chosen.
const (
	TargetFilter      = "filter"
	TargetRoute       = "route"
	TargetSplit       = "split"
	TargetDestination = "destination"
)

// ExplainedTarget says where a visit would go and how that was chosen.
type ExplainedTarget struct {
	URL     string `json:"url" doc:"Where it goes, including everything that the link adds."`
	From    string `json:"from" enum:"filter,route,split,destination" doc:"What chose it."`
	Route   int    `json:"route,omitempty" doc:"Number of the route, from 1."`
	Share   int    `json:"share,omitempty" doc:"Number of the split's target, from 1."`
	Weight  int    `json:"weight,omitempty" doc:"The target's weight."`
	Weights int    `json:"weights,omitempty" doc:"The sum of all weights."`
	Query   string `json:"query,omitempty" doc:"How the visitor's query is used: off, append, visitor_wins or link_wins."`
	UTM     string `json:"utm,omitempty" doc:"UTM parameters that are added."`
	Rest    string `json:"rest,omitempty" doc:"The path after the slug, which is forwarded to the target."`
	Source  string `json:"source,omitempty" doc:"The placement named in the visit's URL; it is not forwarded."`

	Skipped []string `json:"skipped,omitempty" doc:"Paths of other links on the way, which visitors are led past."`
}

// Where the number of an explained visit comes from.
const (
	NumberNext    = "next"
	NumberAssumed = "assumed"
	NumberUnknown = "unknown"
)

// ExplainedNumber is the number of a visit that routes are matched against.
type ExplainedNumber struct {
	Number uint64 `json:"number,omitempty" doc:"Number of the visit, from 1. Beyond the last number that routes distinguish, all visits have the same number."`
	From   string `json:"from" enum:"next,assumed,unknown" doc:"next: the next visitor's number, as far as the edge knows; assumed: given in the request; unknown: no route by number matches."`
}
