package vetting

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"suodi/control/feature/filters/namedlist"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/control/state"
	"suodi/raftstore"
	"suodi/wasm/abi"
	"suodi/wasm/rules"
)

// askedEdges is how many edges are asked which facts they know.
const askedEdges = 16

// warnOfLists warns of lists that a candidate asks and that do not exist, or have entries of another kind.
func (a *Admitter) warnOfLists(ctx context.Context, candidate *Candidate) ([]Remark, error) {
	var warnings []Remark
	for _, ask := range candidate.Asks() {
		if ask.List == "" {
			continue
		}
		stored, err := latest(ctx, a, func(r raftstore.Reader) (*state.Blocklist, error) {
			return namedlist.Get(r, ask.List)
		})
		if err != nil {
			return nil, err
		}
		message := fmt.Sprintf(
			"the list %s does not exist yet, so it contains nothing; create it with suodi list put %[1]s FILE", ask.List)
		if stored != nil {
			message = Misfit(ask, list.Kind(stored.GetKind()))
		}
		if message != "" {
			warnings = append(warnings, Remark{Place: PlaceOfList(candidate.Source, ask.List), Message: message})
		}
	}
	return warnings, nil
}

// Misfit says why a list of some kind does not find what is looked up in it. It is empty if it does.
func Misfit(ask abi.Ask, kind list.Kind) string {
	switch {
	case (ask.From == "ip") != (kind == list.Networks):
		return fmt.Sprintf("this never matches: the list %s contains %s", ask.List, kind)
	case ask.From == "user_agent" && kind != list.Parts:
		return fmt.Sprintf("the list %s matches only whole user agents; to find names within them, give it the kind parts", ask.List)
	}
	return ""
}

// PlaceOfList returns the line and column at which a rule set first names a list.
func PlaceOfList(source []byte, name string) string { return placeOf(source, "lists."+name) }

// withoutServedPaths drops the warnings that a rule never sees some paths if a link answers them.
func withoutServedPaths(r raftstore.Reader, warnings []*rules.Error) (kept []*rules.Error, err error) {
	domains, err := state.Domains(r)
	if err != nil {
		return nil, err
	}
	for _, warning := range warnings {
		isServed, err := hasLinkFor(r, domains, warning.Path)
		if err != nil {
			return nil, err
		}
		if !isServed {
			kept = append(kept, warning)
		}
	}
	return kept, nil
}

// hasLinkFor reports whether a domain has a link at a path, or one that answers everything below a part of it.
func hasLinkFor(r raftstore.Reader, domains []state.Domain, path string) (bool, error) {
	if path == "" {
		return false, nil
	}
	slug := strings.Trim(path, "/")
	candidates := []string{slug, "*"}
	for above := slug; above != ""; above = above[:max(strings.LastIndexByte(above, '/'), 0)] {
		candidates = append(candidates, above+"/*")
	}
	for _, domain := range domains {
		for _, candidate := range candidates {
			found, err := state.GetLink(r, link.Key{Domain: link.Domain(domain.GetName()), Slug: link.Slug(candidate)})
			if err != nil || found != nil {
				return found != nil, err
			}
		}
	}
	return false, nil
}

// warnOfUnknownFacts warns of facts that a candidate needs and that come from a database which no edge has.
func (a *Admitter) warnOfUnknownFacts(ctx context.Context, candidate *Candidate) []Remark {
	unknown := a.UnknownEverywhere(ctx, candidate.Needs&(abi.FactCountry|abi.FactASN))
	var warnings []Remark
	if unknown&abi.FactCountry != 0 {
		warnings = append(warnings, Remark{
			Place:   placeOf(candidate.Source, "visit.country"),
			Message: "no edge has a location database, so visit.country is always \"ZZ\"; specify one with suodi-edge --country-db",
		})
	}
	if unknown&abi.FactASN != 0 {
		warnings = append(warnings, Remark{
			Place:   placeOf(candidate.Source, "visit.asn"),
			Message: "no edge has a location database with network numbers, so visit.asn is always 0; specify one with suodi-edge --country-db",
		})
	}
	return warnings
}

// UnknownEverywhere returns those of some facts that no connected edge knows, as far as a few of them say. If one does
// not answer, it returns none.
func (a *Admitter) UnknownEverywhere(ctx context.Context, facts abi.Facts) abi.Facts {
	edges := a.AnsweringEdges()
	if facts == 0 || len(edges) == 0 {
		return 0
	}
	ctx, cancel := a.Within(ctx, EdgeTimeout)
	defer cancel()
	for _, edge := range edges[:min(len(edges), askedEdges)] {
		question := &feedpb.Ask{Ask: &feedpb.Ask_Explain{Explain: &feedpb.ExplainVisit{}}}
		answer, err := a.Backend.Ask(ctx, edge.ID, question)
		var explanation struct{ Facts map[string]any }
		if err != nil || json.Unmarshal(answer.GetExplanation(), &explanation) != nil {
			return 0
		}
		var names []string
		listed, _ := explanation.Facts[feed.UnknownFacts].([]any)
		for _, name := range listed {
			names = append(names, fmt.Sprint(name))
		}
		unknown, _ := abi.FactsNamed(names)
		facts &= unknown
	}
	return facts
}
