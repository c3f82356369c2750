package rollout

import (
	"context"
	"fmt"
	"slices"

	"suodi/wasm/abi"
	"suodi/wasm/visit"
	"suodi/wasm/visit/samples"
)

// agentFacts are the facts that follow from what a browser or app says of itself.
const agentFacts = visit.Derived | abi.FactUserAgent | abi.FactRequestedWith

// unmatched returns the rules, none of which did anything yet.
func (s *RuleSet) unmatched() []RuleMatch {
	matches := make([]RuleMatch, len(s.Rules))
	for i := range matches {
		matches[i] = RuleMatch{Name: s.Module.Manifest.Rules[i], Line: s.Rules[i].Line}
	}
	return matches
}

// Matched returns what each rule did, given the decisions of both versions on visits, newest first. A rule that decided none, and
// depends only on who visits, is tried on all known browsers, apps and crawlers.
func (s *RuleSet) Matched(
	ctx context.Context,
	runner Runner,
	visits []abi.Visit,
	before, decisions []Decision,
	platform func(uint8) string,
) ([]RuleMatch, error) {
	matches, judged := s.unmatched(), false
	for i, d := range decisions {
		if d.Rule > 0 && int(d.Rule) <= len(matches) && !visits[i].Bot && d.diverts(before[i]) {
			matches[d.Rule-1].Diverts++
		}
		s.eachMatched(d, func(rule int) {
			m, v := &matches[rule], &visits[i]
			if m.Visits++; m.Visits == 1 {
				m.Example = fmt.Sprintf("%s, %02d:%02d, /%s", platform(v.Platform), v.Hour, v.Time/60%60, v.Slug)
			}
		})
	}
	for i := range matches {
		matches[i].Never = matches[i].Visits == 0 && s.Module.Reads[i]&^agentFacts == 0
		judged = judged || matches[i].Never
	}
	if !judged {
		return matches, nil
	}
	known, err := s.known()
	if err != nil {
		return nil, err
	}
	tried, err := runner.Run(ctx, s.Module.Wasm, nil, known)
	for _, d := range tried {
		s.eachMatched(d, func(rule int) { matches[rule].Never = false })
	}
	return matches, err
}

// TryKnown notes in a forecast with too few visits if the rule set refuses most known browsers and apps. before runs the
// active version. Rules count only if they depend on nothing but who visits, up to the first other one that lets
// visits through: it may be there for most of them.
func (s *RuleSet) TryKnown(ctx context.Context, runner Runner, f *Forecast, before func([]abi.Visit) ([]Decision, error), platform func(uint8) string) error {
	known, err := s.known()
	if err != nil {
		return err
	}
	known = slices.DeleteFunc(known, func(v abi.Visit) bool { return v.Bot })
	active, err := before(known)
	if err != nil {
		return err
	}
	tried, err := runner.Run(ctx, s.Module.Wasm, nil, known)
	if err != nil {
		return err
	}
	depends := func(rule int) bool { return s.Module.Reads[rule]&^agentFacts != 0 }
	judged := 0
	for judged < len(s.Rules) && (s.Rules[judged].Then != abi.Allow && s.Rules[judged].Then != abi.Route || !depends(judged)) {
		judged++
	}
	refused, matches, who := 0, s.unmatched(), affected{}
	for i, d := range tried {
		if rule := int(d.Rule) - 1; d.Action == abi.Deny && d.diverts(active[i]) && rule >= 0 && rule < judged && !depends(rule) {
			refused++
			matches[rule].Diverts++
			who.add(&known[i], active[i], d, platform)
		}
	}
	if 2*refused > len(known) {
		f.Refused, f.Known, f.Rules, f.Affected = refused, len(known), matches, who.sorted()
	}
	return nil
}

// eachMatched calls yield with the rule that decided, and those that only counted the visit, from 0.
func (s *RuleSet) eachMatched(d Decision, yield func(rule int)) {
	if d.Rule > 0 && int(d.Rule) <= len(s.Rules) {
		yield(int(d.Rule) - 1)
	}
	for i, c := range s.Module.Manifest.Counts {
		if d.Counts>>(2*i)&3 != 0 && c.Rule != int(d.Rule) {
			yield(c.Rule - 1)
		}
	}
}

// known returns a visit of each known browser, app and crawler.
func (s *RuleSet) known() (visits []abi.Visit, err error) {
	classifier, err := visit.NewClassifier(visit.Config{Catalog: s.platforms.Catalog, CacheEntries: 1, Queue: 1})
	if err != nil {
		return nil, err
	}
	for _, agent := range samples.All() {
		v := abi.Visit{Country: [2]byte{'Z', 'Z'}, UserAgent: []byte(agent.UserAgent)}
		classify(classifier, &v)
		v.Facts = abi.KnownFacts
		visits = append(visits, v)
	}
	return visits, nil
}
