package forecast

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/link"
	"suodi/raftstore"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
	"suodi/wasm/visit/samples"
)

// agentFacts are the facts that follow from what a browser or app says of itself.
const agentFacts = visit.Derived | abi.FactUserAgent | abi.FactRequestedWith

// unmatched returns the rules of a set, none of which did anything yet.
func unmatched(set *vetting.RuleSet) []RuleMatch {
	matches := make([]RuleMatch, len(set.Rules))
	for i := range matches {
		matches[i] = RuleMatch{Name: set.Module.Manifest.Rules[i], Line: set.Rules[i].Line}
	}
	return matches
}

// readsOnlyAgent reports whether a rule, from 0, depends on nothing but who visits.
func readsOnlyAgent(set *vetting.RuleSet, rule int) bool {
	return set.Module.Reads[rule]&^agentFacts == 0
}

// matched returns what each of the candidate's rules did, given the decisions of both versions on visits, newest first.
// A rule that decided none, and depends only on who visits, is tried on all known browsers, apps and crawlers.
func (v *versions) matched(ctx context.Context, visits []abi.Visit, before, after []Decision) ([]RuleMatch, error) {
	set := v.candidate.Rules
	matches := unmatched(set)
	for i, d := range after {
		if d.Rule > 0 && int(d.Rule) <= len(matches) && !visits[i].Bot && d.diverts(before[i]) {
			matches[d.Rule-1].Diverts++
		}
		for _, rule := range rulesOf(set, d) {
			matches[rule].count(&visits[i], v.platformID)
		}
	}
	for i := range matches {
		matches[i].Never = matches[i].Visits == 0 && readsOnlyAgent(set, i)
	}
	if !slices.ContainsFunc(matches, func(match RuleMatch) bool { return match.Never }) {
		return matches, nil
	}
	tried, err := Decide(ctx, model.Alone(v.setup.Platforms), v.next, requestsOf(samples.All()))
	for _, d := range tried {
		for _, rule := range rulesOf(set, d) {
			matches[rule].Never = false
		}
	}
	return matches, err
}

func (m *RuleMatch) count(v *abi.Visit, platform func(uint8) string) {
	m.Visits++
	if m.Visits == 1 {
		m.Example = fmt.Sprintf("%s, %02d:%02d, /%s", platform(v.Platform), v.Hour, v.Time/60%60, v.Slug)
	}
}

// rulesOf returns the rule that decided, and those that only counted the visit, from 0.
func rulesOf(set *vetting.RuleSet, d Decision) (rules []int) {
	if d.Rule > 0 && int(d.Rule) <= len(set.Rules) {
		rules = append(rules, int(d.Rule)-1)
	}
	for i, c := range set.Module.Manifest.Counts {
		if d.Counts>>(2*i)&3 != 0 && c.Rule != int(d.Rule) {
			rules = append(rules, c.Rule-1)
		}
	}
	return rules
}

// requestsOf returns a visit to a plain link by each of some known browsers, apps and crawlers.
func requestsOf(agents []samples.Agent) (requests []*model.Request) {
	toPlainLink := model.Request{Link: model.PlainLink(link.StateActive), Time: time.Unix(0, 0)}
	for _, agent := range agents {
		described := &Description{Request: toPlainLink, UserAgent: agent.UserAgent}
		requests = append(requests, described.ToRequest())
	}
	return requests
}

// KnownPeople returns the known browsers and apps that a catalog does not take for programs.
func KnownPeople(platforms *visit.Catalog) []samples.Agent {
	return slices.DeleteFunc(slices.Clone(samples.All()), func(agent samples.Agent) bool {
		return platforms.Weigh(&visit.Evidence{UserAgent: []byte(agent.UserAgent)}).Bot
	})
}

// TryKnown notes in a forecast with too few visits if a rule set refuses most known browsers and apps, unlike the
// active version.
func (f *Forecaster) TryKnown(ctx context.Context, candidate *vetting.Candidate, forecast *Forecast) error {
	return f.Admitter.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		versions, err := f.readVersions(r, candidate)
		if err != nil || bytes.Equal(versions.active.Module, candidate.Module) {
			return err
		}
		return versions.tryKnown(ctx, forecast)
	})
}

func (v *versions) tryKnown(ctx context.Context, forecast *Forecast) error {
	set, platforms := v.candidate.Rules, v.setup.Platforms
	known := KnownPeople(platforms)
	before, after, err := v.decide(ctx, model.Alone(platforms), requestsOf(known))
	if err != nil {
		return err
	}
	judged := judgedRules(set)
	refused, matches, who := 0, unmatched(set), affected{}
	for i, d := range after {
		rule := int(d.Rule) - 1
		isJudged := rule >= 0 && rule < judged && readsOnlyAgent(set, rule)
		if isJudged && d.Action == abi.Deny && d.diverts(before[i]) {
			refused++
			matches[rule].Diverts++
			found := platforms.Weigh(&visit.Evidence{UserAgent: []byte(known[i].UserAgent)})
			who.add(whoIs(found.Platform, found.OS, v.platformID), before[i], d)
		}
	}
	if 2*refused > len(known) {
		forecast.Refused, forecast.Known, forecast.Rules, forecast.Affected = refused, len(known), matches, who.sorted()
	}
	return nil
}

// judgedRules returns how many rules come before the first that lets visits through by more than who visits. That one
// may be there for most of them, so known browsers say nothing about the rules after it.
func judgedRules(set *vetting.RuleSet) int {
	for i, rule := range set.Rules {
		letsThrough := rule.Then == abi.Allow || rule.Then == abi.Route
		if letsThrough && !readsOnlyAgent(set, i) {
			return i
		}
	}
	return len(set.Rules)
}
