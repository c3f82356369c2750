package forecast

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"suodi/control/feature/filters/model"
	"suodi/wasm"
	"suodi/wasm/abi"
)

// Decision is a filter's decision on one visit. A visit that does not reach the filter is passed.
type Decision struct {
	Action  abi.Action
	URL     string       // for a route
	Status  int          // 0: the usual one
	Added   string       // to the query of the link's own destination
	Headers []wasm.Field // of the answer
	Failed  bool         // the filter failed, and Action is that of its fail mode
	Rule    uint32       // the number of the rule that decided, from 1; 0: none
	Counts  uint64       // abi.Visit's: which rules only counted it
}

func decisionOf(verdict *model.Verdict) Decision {
	d := Decision{
		Action: verdict.Action, URL: verdict.URL, Added: verdict.Added,
		Failed: verdict.Err != nil, Rule: verdict.Rule, Counts: verdict.Counts,
	}
	if verdict.Answer != nil {
		d.Status, d.Headers = verdict.Answer.Status, verdict.Answer.Fields
	}
	return d
}

// failuresTried is how often a filter may fail before its failures are taken to repeat. Each costs a new instance,
// which can take milliseconds, so that a thousand visits by one crawler would use up the time of a forecast.
const failuresTried = 20

// Decide returns what a filter decides about each of some requests, if it is the only one of a setup. One that keeps
// failing is taken to fail again for a user agent whose last visit it has failed on.
func Decide(
	ctx context.Context, setup *model.Setup, filter wasm.Binding, requests []*model.Request,
) (decisions []Decision, err error) {
	edge, err := model.Open(ctx, setup.WithOnly(filter), model.Config{Detail: model.AllRules})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, edge.Close()) }()
	failures, lastOf := 0, map[string]Decision{}
	for _, request := range requests {
		agent := string(request.Header("User-Agent"))
		if last := lastOf[agent]; last.Failed && failures >= failuresTried {
			decisions = append(decisions, last)
			continue
		}
		result, err := edge.Answer(ctx, request)
		if err != nil {
			return nil, err
		}
		decision := decisionOf(&result.Verdict)
		if decision.Failed {
			failures++
		}
		lastOf[agent] = decision
		decisions = append(decisions, decision)
	}
	return decisions, nil
}

// equals reports whether the visitor gets the same, by whichever rule.
func (d Decision) equals(other Decision) bool {
	return d.kind() == other.kind() && d.URL == other.URL && d.Status == other.Status && d.Added == other.Added &&
		slices.Equal(d.Headers, other.Headers)
}

// diverts reports whether a decision refuses a visit, or leads it to another address, unlike the one before.
func (d Decision) diverts(before Decision) bool {
	switch d.Action {
	case abi.Deny:
		return before.Action != abi.Deny
	case abi.Route:
		return before.Action != abi.Route || before.URL != d.URL
	}
	return false
}

// kind is a decision in a word.
type kind struct {
	action abi.Action
	failed bool
}

func (d Decision) kind() kind { return kind{d.Action, d.Failed} }

func (k kind) String() string {
	if k.failed {
		return "broken (" + k.action.String() + ")"
	}
	return k.action.String()
}

// String returns the decision in a word.
func (d Decision) String() string { return d.kind().String() }

// inFull returns a decision with the destination of a route, and what else its answer says.
func (d Decision) inFull() string {
	text := d.String()
	if d.URL != "" {
		text += " to " + d.URL
	}
	var details []string
	if d.Status != 0 {
		details = append(details, strconv.Itoa(d.Status))
	}
	if d.Added != "" {
		details = append(details, "?"+d.Added)
	}
	for _, header := range d.Headers {
		details = append(details, header.Name+": "+header.Value)
	}
	if len(details) > 0 {
		text += " (" + strings.Join(details, ", ") + ")"
	}
	return strings.ToValidUTF8(text, "\uFFFD")
}

// inBrief is inFull for a cell of a table.
func (d Decision) inBrief() string {
	text := d.String()
	if d.Status != 0 {
		text += " " + strconv.Itoa(d.Status)
	}
	if d.URL != "" {
		text += " " + shown(d.URL)
	}
	if d.Added != "" {
		text += " +" + shown(d.Added)
	}
	for _, header := range d.Headers {
		text += " [" + header.Name + "]"
	}
	return text
}

// maxShown is how much of a visitor's text is shown, in bytes.
const maxShown = 256

func shown[Text string | []byte](text Text) string {
	return strings.ToValidUTF8(string(text[:min(len(text), maxShown)]), "\uFFFD")
}
