package answer

import (
	"cmp"
	"encoding/json"
	"net/netip"
	"strconv"
	"strings"

	"suodi/control/protocol/feed/explain"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
	classify "suodi/wasm/visit"
)

// sendExplanation replaces the response by its explanation.
func (v *visit) sendExplanation() {
	v.explainResponse()
	body, err := json.Marshal(&v.trace.Explanation)
	if err != nil {
		body = []byte(`{}`)
	}
	v.response.reset()
	v.response.setBody("application/json; charset=utf-8", body)
	v.response.add(fieldCacheControl, cacheNever)
}

// explainResponse completes the trace of a visit that is answered.
func (v *visit) explainResponse() {
	e := &v.trace.Explanation
	e.Edge = v.config.ID
	_, e.Revision = v.config.Links.Held()
	e.Slug = string(v.slug)
	e.Answer = strings.ReplaceAll(v.outcome.String(), "_", "-")
	e.Status = v.response.Status
	e.Location = string(v.response.Field(fieldLocation))
	if v.domain != nil {
		e.Domain = string(v.domain.name)
	}
	if v.record != nil && v.vacancy == vacancyNone {
		e.Link = string(v.linkSlug())
	}
	// In JSON these must be empty rather than null.
	e.Platforms, e.Facts = []string{}, map[string]any{}
	if e.Filters == nil {
		e.Filters = []explain.ExplainedFilter{}
	}
	if v.record != nil && v.slot.Visit.Facts&abi.FactPlatforms != 0 {
		v.explainFacts()
	}
	if unknown := v.config.Countries.Unknown(); len(unknown) > 0 {
		e.Facts[explain.UnknownFacts] = unknown
	}
}

// deviceNames are the names of devices in rules.
var deviceNames = [...]string{
	abi.DeviceUnknown: "unknown",
	abi.DeviceMobile:  "mobile",
	abi.DeviceTablet:  "tablet",
	abi.DeviceDesktop: "desktop",
}

// explainFacts adds the facts that filters see.
func (v *visit) explainFacts() {
	e, facts, platforms := &v.trace.Explanation, &v.slot.Visit, &v.routing.platforms
	e.Platform = platforms[facts.Platform].id
	for number := range platforms {
		if facts.Platforms.Has(uint8(number)) && platforms[number].id != "" {
			e.Platforms = append(e.Platforms, platforms[number].id)
		}
	}
	e.Facts = map[string]any{
		"os":              platforms[facts.OS].id,
		"os_major":        facts.OSMajor,
		"device":          deviceNames[min(int(facts.Device), len(deviceNames)-1)],
		"bot":             facts.Bot,
		"bot_reason":      classify.BotReason(facts.BotReason).String(),
		"browser":         string(facts.Browser),
		"browser_major":   facts.BrowserMajor,
		"browser_family":  string(facts.BrowserFamily),
		"browser_version": string(facts.BrowserVersion),
		"os_version":      string(facts.OSVersion),
		"app_version":     string(facts.AppVersion),
		"minute":          facts.Minute,
		"country":         string(facts.Country[:]),
		"region":          string(facts.Region),
		"language":        string(facts.Language),
		"date":            facts.Date,
		"hour":            facts.Hour,
		"weekday":         facts.Weekday,
		"time":            facts.Time,
		"ip":              netip.AddrFrom16(facts.IP).Unmap().String(),
		"asn":             facts.ASN,
		"tags":            strings.FieldsFunc(string(facts.Tags), func(r rune) bool { return r == '\n' }),
		"campaign":        string(facts.Campaign),
		"host":            string(facts.Host),
		"path":            string(facts.Path),
		"query":           string(facts.Query),
		"referrer":        string(facts.Referrer),
		"user_agent":      string(facts.UserAgent),
		"requested_with":  string(facts.RequestedWith),
	}
	for _, asked := range abi.AskedFacts() {
		e.Facts[asked.Name] = asked.Value(facts)
	}
	if facts.Facts&abi.FactHash != 0 {
		e.Facts["hash"] = strconv.FormatUint(facts.Hash, 16)
	}
}

// explainNumber determines the visit's number for routes, without taking it.
func (v *visit) explainNumber() {
	number, from := v.assumed().GetVisit(), explain.NumberAssumed
	if number == 0 {
		next := v.config.Leases.Next(v.linkDemand(), v.answerer.now())
		number, from = cmp.Or(next, v.assumed().GetNextVisit()), explain.NumberNext
	}
	if number == 0 {
		from = explain.NumberUnknown
	}
	v.number = number
	v.trace.Number = &explain.ExplainedNumber{Number: number, From: from}
}

// explainTarget records how the target was chosen.
func (v *visit) explainTarget() {
	var room [maxSource]byte
	target := &explain.ExplainedTarget{
		URL:    string(v.target),
		From:   explain.TargetDestination,
		Route:  v.routeNumber,
		Source: string(placement(room[:], v.query)),
	}
	v.trace.Target = target
	switch {
	case v.isRoutedByFilter(), v.vacancy != vacancyNone:
		target.From = explain.TargetFilter
		return // nothing is added to it
	case v.routeNumber > 0:
		target.From = explain.TargetRoute
	case v.targetNumber > 0:
		split := v.record.Split()
		target.From = explain.TargetSplit
		target.Share = v.targetNumber
		_, target.Weight = split.Target(v.targetNumber - 1)
		target.Weights = split.Weights()
	}
	target.Rest = string(v.subpath)
	if opensApp(v.target) {
		return
	}
	target.UTM = string(v.record.UTM())
	if mode, _ := v.record.Forward(); mode != link.QueryOff {
		target.Query = mode.String()
	}
}
