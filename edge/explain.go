package edge

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// trace records how a visit is answered, to explain it. A traced visit runs the
// same steps as any other but has no side effects.
type trace struct {
	assumed *feedpb.ExplainVisit // replaces facts of the request; nil: none
	address netip.Addr           // replaces the request's address if valid
	busy    bool                 // too many visits are being explained: refuse this one
	feed.Explanation
}

// startTrace returns a trace for a visit whose header requests an explanation
// and is signed for this fleet, else nil.
func (s *Server) startTrace(header []byte) *trace {
	if len(header) == 0 {
		return nil
	}
	k := s.keys.Load()
	if k == nil || feed.VerifyExplain(k.explain, string(header), s.now()) != nil {
		return nil
	}
	select {
	case s.traced <- struct{}{}:
		return &trace{}
	default:
		return &trace{busy: true}
	}
}

// maxTraced is how many visits may be explained at a time: each holds a slot
// while new filter instances are created for it, which takes a thousand times
// as long as a visit.
const maxTraced = 4

// endTrace answers with the explanation, unless the visit was over the rate
// limit, which is checked before anything else.
func (v *visitState) endTrace() {
	if v.answer != answerLimited || v.domain != nil {
		v.sendExplanation()
	}
	if v.trace.assumed == nil && !v.trace.busy {
		<-v.server.traced
	}
}

// step records a step and its duration.
func (t *trace) step(name string, began time.Time) {
	t.Steps = append(t.Steps, feed.ExplainedStep{Name: name, Nanoseconds: time.Since(began).Nanoseconds()})
}

// explainFilter runs and records the filter at a place.
func (v *visitState) explainFilter(place int, params []byte) wasm.Outcome {
	e := v.slot.Explain(v.chain, place, params)
	hash := e.Filter.Hash()
	f := feed.ExplainedFilter{
		Name: e.Name, Version: e.Version, Hash: hex.EncodeToString(hash[:]), Canary: e.Canary,
		Action: e.Action.String(), Code: e.Code, Erred: e.Erred, Nanoseconds: e.Took.Nanoseconds(), Rule: e.RuleName,
	}
	if f.Rule == "" && e.Rule > 0 {
		f.Rule = strconv.FormatUint(uint64(e.Rule), 10)
	}
	if reason, ok := e.Filter.Manifest().Codes[strconv.FormatUint(uint64(e.Code), 10)]; ok && e.Code > 0 {
		f.Reason = &reason.Text
	}
	if e.Err != nil {
		f.Error = e.Err.Error()
	}
	v.trace.Filters = append(v.trace.Filters, f)
	return e.Outcome
}

// explainFailure records that a filter's verdict was invalid.
func (v *visitState) explainFailure(reason error) wasm.Outcome {
	outcome := v.outcome
	outcome.Action, outcome.URL, outcome.Code, outcome.Err = abi.Pass, nil, 0, reason
	if outcome.Filter.Manifest().Fail == abi.FailClosed {
		outcome.Action = abi.Deny
	}
	last := &v.trace.Filters[len(v.trace.Filters)-1]
	last.Action, last.Error = outcome.Action.String(), reason.Error()
	return outcome
}

// explain adds the answer to the trace.
func (v *visitState) explain() {
	e := &v.trace.Explanation
	e.Edge = v.server.config.ID
	_, e.Revision = v.server.table.Held()
	e.Slug, e.Answer = string(v.slug), strings.ReplaceAll(answerNames[v.answer], "_", "-")
	e.Status = v.ctx.Response.StatusCode()
	e.Location = string(v.ctx.Response.Header.PeekBytes(headerLocation))
	if v.domain != nil {
		e.Domain = string(v.domain.name)
	}
	if v.record != nil {
		_, slug, _ := bytes.Cut(v.key, []byte{0})
		e.Link = string(slug)
	}
	e.Platforms, e.Facts = []string{}, map[string]any{}
	if e.Filters == nil {
		e.Filters = []feed.ExplainedFilter{}
	}
	if v.record != nil && v.slot.Visit.Facts&abi.FactPlatforms != 0 {
		v.explainFacts(e)
	}
	if unknown := v.server.country.Unknown(); len(unknown) > 0 {
		e.Facts[feed.UnknownFacts] = unknown
	}
}

// deviceNames are the names of abi.Device in rules.
var deviceNames = [...]string{abi.DeviceUnknown: "unknown", abi.DeviceMobile: "mobile", abi.DeviceTablet: "tablet", abi.DeviceDesktop: "desktop"}

// explainFacts adds the facts that filters see.
func (v *visitState) explainFacts(e *feed.Explanation) {
	facts, names := &v.slot.Visit, &v.routing.names
	e.Platform = names[facts.Platform].id
	for n := range names {
		if facts.Platforms.Has(uint8(n)) && names[n].id != "" {
			e.Platforms = append(e.Platforms, names[n].id)
		}
	}
	for name, value := range map[string]any{
		"os": names[facts.OS].id, "device": deviceNames[min(int(facts.Device), len(deviceNames)-1)], "bot": facts.Bot, "bot_reason": visit.BotReason(facts.BotReason).String(),
		"browser": string(facts.Browser), "browser_major": facts.BrowserMajor, "os_major": facts.OSMajor,
		"country": string(facts.Country[:]), "region": string(facts.Region), "language": string(facts.Language),
		"date": facts.Date, "hour": facts.Hour, "weekday": facts.Weekday, "time": facts.Time,
		"ip": netip.AddrFrom16(facts.IP).Unmap().String(), "hash": strconv.FormatUint(facts.Hash, 16), "asn": facts.ASN,
		"tags": strings.FieldsFunc(string(facts.Tags), func(r rune) bool { return r == '\n' }), "campaign": string(facts.Campaign),
		"host": string(facts.Host), "path": string(facts.Path), "query": string(facts.Query),
		"referrer": string(facts.Referrer), "user_agent": string(facts.UserAgent), "requested_with": string(facts.RequestedWith),
	} {
		e.Facts[name] = value
	}
	if facts.Facts&abi.FactHash == 0 {
		delete(e.Facts, "hash")
	}
}

// sendExplanation replaces the answer by the trace.
func (v *visitState) sendExplanation() {
	v.explain()
	body, err := json.Marshal(&v.trace.Explanation)
	if err != nil {
		body = []byte(`{}`)
	}
	v.ctx.Response.Reset()
	v.ctx.SetContentType("application/json; charset=utf-8")
	v.ctx.Response.Header.SetCanonical(headerCacheControl, valueNoStore)
	v.ctx.SetBody(body)
}

// Explain explains a visit for the control plane.
func (r *replica) Explain(wait context.Context, assumed *feedpb.ExplainVisit) (*feed.Explanation, error) {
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
	case r.server.traced <- struct{}{}:
		defer func() { <-r.server.traced }()
	case <-wait.Done():
		return nil, wait.Err()
	}
	ctx := &fasthttp.RequestCtx{}
	ctx.Init(&fasthttp.Request{}, nil, nil)
	header := &ctx.Request.Header
	header.SetMethod(fasthttp.MethodGet)
	header.SetHost(assumed.GetDomain())
	header.SetUserAgent(assumed.GetUserAgent())
	for name, value := range map[string]string{
		"X-Requested-With": assumed.GetRequestedWith(), "Accept-Language": assumed.GetLanguage(), "Referer": assumed.GetReferrer(),
	} {
		if value != "" {
			header.Set(name, value)
		}
	}
	uri := "/" + link.Slug(assumed.GetSlug()).Escaped()
	if assumed.GetQuery() != "" {
		uri += "?" + assumed.GetQuery()
	}
	header.SetRequestURI(uri)
	r.server.serveOnce(ctx, t, nil, &waits{refused: true})
	if t.Answer == "" {
		return nil, errors.New("the visit could not be served")
	}
	return &t.Explanation, nil
}

// Sample returns recent visits.
func (r *replica) Sample(_ context.Context, ask *feedpb.SampleVisits) ([]feed.SampledVisit, error) {
	return r.server.samples.newest(int(ask.GetCount()), ask.GetOf()), nil
}
