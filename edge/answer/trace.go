package answer

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"suodi/control/protocol/feed/explain"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/wasm"
	"suodi/wasm/abi"
)

// maxExplained is how many visits may be explained at a time. Each holds a slot while new filter instances are created
// for it, which takes a thousand times as long as a visit.
const maxExplained = 4

// trace records how a visit is answered, to explain it. A traced visit takes the same steps as any other, but has no
// effects.
type trace struct {
	explain.Explanation

	assumed *feedpb.ExplainVisit // what the control plane asks about; nil if a visitor's header asks
	address netip.Addr           // replaces the request's if it is valid
	isTrial bool                 // the response stays what it is: see Try
	refused bool                 // too many visits are being explained
}

// Explain explains the visit that the control plane describes. It waits while too many are being explained.
func (a *Answerer) Explain(ctx context.Context, assumed *feedpb.ExplainVisit) (*explain.Explanation, error) {
	t := &trace{assumed: assumed}
	if assumed.GetIp() != "" {
		address, err := netip.ParseAddr(assumed.GetIp())
		if err != nil {
			return nil, fmt.Errorf("ip %q: must be an IP address", assumed.GetIp())
		}
		t.address = address.Unmap().WithZone("")
	}
	if country := assumed.GetCountry(); country != "" && len(country) != 2 {
		return nil, fmt.Errorf("country %q: must be two letters", country)
	}
	select {
	case a.explaining <- struct{}{}:
		defer func() { <-a.explaining }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	neverWaits := history{waits: leaseWaits{refused: true}}
	a.answerOnce(assumedRequest(assumed), &Response{}, &neverWaits, t)
	if t.Answer == "" {
		return nil, errors.New("the visit could not be served")
	}
	return &t.Explanation, nil
}

// assumedRequest returns the request that such a visitor would send. No real one has line breaks in it.
func assumedRequest(assumed *feedpb.ExplainVisit) *Request {
	oneLine := strings.NewReplacer("\r", " ", "\n", " ").Replace
	target := "/" + link.Slug(assumed.GetSlug()).Escaped()
	if assumed.GetQuery() != "" {
		target = link.WithQuery(target, assumed.GetQuery())
	}
	request := &Request{
		Method:   []byte(methodGet),
		Host:     []byte(oneLine(assumed.GetDomain())),
		Target:   []byte(oneLine(target)),
		Peer:     netip.IPv4Unspecified(),
		Received: time.Now(),
	}
	for name, value := range map[string]string{
		"User-Agent":       assumed.GetUserAgent(),
		"X-Requested-With": assumed.GetRequestedWith(),
		"Accept-Language":  assumed.GetLanguage(),
		"Referer":          assumed.GetReferrer(),
	} {
		if value != "" {
			request.Headers = append(request.Headers, Header{Name: []byte(name), Value: []byte(oneLine(value))})
		}
	}
	return request
}

// startTrace returns a trace for a visit whose header requests an explanation; nil unless it is signed for this fleet.
func (a *Answerer) startTrace(header []byte) *trace {
	keys := a.config.Settings.Keys.Load()
	if keys == nil || explain.Verify(keys.Explain, string(header), a.now()) != nil {
		return nil
	}
	select {
	case a.explaining <- struct{}{}:
		return &trace{}
	default:
		return &trace{refused: true}
	}
}

// endTrace answers with the explanation, unless the visit was over a rate limit, which is checked before all else.
func (v *visit) endTrace() {
	if !v.trace.isTrial && (v.outcome != outcomeLimited || v.domain != nil) {
		v.sendExplanation()
	}
	if v.trace.assumed == nil && !v.trace.refused { // startTrace has taken a place
		<-v.answerer.explaining
	}
}

// addStep records a step that has just ended.
func (t *trace) addStep(name string, began time.Time) {
	t.Steps = append(t.Steps, explain.ExplainedStep{Name: name, Nanoseconds: time.Since(began).Nanoseconds()})
}

// traceChain runs and records the chain's filters from a place on, until one does not pass the visit.
func (v *visit) traceChain(from int) wasm.Outcome {
	for place := from; place < v.chain.Len(); place++ {
		verdict := v.traceFilter(place, nil)
		if verdict.Action != abi.Pass || verdict.Err != nil || verdict.Answer != nil {
			return verdict
		}
	}
	return wasm.Outcome{Action: abi.Pass, At: v.chain.Len()}
}

// traceFilter runs and records the filter at a place.
func (v *visit) traceFilter(place int, params []byte) wasm.Outcome {
	run := v.slot.Explain(v.chain, place, params)
	hash := run.Filter.Hash()
	filter := explain.ExplainedFilter{
		Name:        run.Name,
		Version:     run.Version,
		Hash:        hex.EncodeToString(hash[:]),
		Canary:      run.Canary,
		Action:      run.Action.String(),
		Code:        run.Code,
		Rule:        run.RuleName,
		Erred:       run.Erred,
		Nanoseconds: run.Took.Nanoseconds(),
	}
	if filter.Rule == "" && run.Rule > 0 {
		filter.Rule = strconv.FormatUint(uint64(run.Rule), 10)
	}
	reason, described := run.Filter.Manifest().Codes[strconv.FormatUint(uint64(run.Code), 10)]
	if described && run.Code > 0 {
		filter.Reason = &reason.Text
	}
	if run.Err != nil {
		filter.Error = run.Err.Error()
	}
	v.trace.Filters = append(v.trace.Filters, filter)
	return run.Outcome
}

// traceFailure records that the last filter's verdict was invalid, and returns that of its fail mode.
func (v *visit) traceFailure(err error) wasm.Outcome {
	verdict := v.verdict
	verdict.URL = nil
	verdict.Answer = nil
	verdict.Code = 0
	verdict.Err = err
	verdict.Action = abi.Pass
	if verdict.Filter.Manifest().Fail == abi.FailClosed {
		verdict.Action = abi.Deny
	}
	last := &v.trace.Filters[len(v.trace.Filters)-1]
	last.Action = verdict.Action.String()
	last.Error = err.Error()
	return verdict
}
