package staging

import (
	"context"
	"encoding/json"
	"fmt"

	"suodi/control/feature/filters/namedlist"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/list"
	"suodi/control/state"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// askedEdges is how many edges are asked which facts they know.
const askedEdges = 16

// warnOfLists warns of lists that a candidate asks and that do not exist, or have entries of another kind.
func (s *Stage) warnOfLists(ctx context.Context, candidate *Candidate) ([]Remark, error) {
	var warnings []Remark
	for _, ask := range candidate.Asks() {
		if ask.List == "" {
			continue
		}
		stored, err := latest(ctx, s, func(r raftstore.Reader) (*state.Blocklist, error) {
			return namedlist.Get(r, ask.List)
		})
		warning := Remark{Place: placeOf(candidate.Source, "lists."+ask.List)}
		switch {
		case err != nil:
			return nil, err
		case stored == nil:
			warning.Message = fmt.Sprintf(
				"the list %s does not exist yet, so it contains nothing; create it with suodi list put %[1]s FILE", ask.List)
		case (ask.From == "ip") != (stored.GetKind() == string(list.Networks)):
			warning.Message = fmt.Sprintf("this never matches: the list %s contains %s", ask.List, stored.GetKind())
		default:
			continue
		}
		warnings = append(warnings, warning)
	}
	return warnings, nil
}

// warnOfUnknownFacts warns of facts that a candidate needs and that come from a database which no edge has.
func (s *Stage) warnOfUnknownFacts(ctx context.Context, candidate *Candidate) []Remark {
	unknown := s.unknownEverywhere(ctx, candidate.needs&(abi.FactCountry|abi.FactASN))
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

// unknownEverywhere returns those of some facts that no connected edge knows, as far as a few of them say. If one does
// not answer, it returns none.
func (s *Stage) unknownEverywhere(ctx context.Context, facts abi.Facts) abi.Facts {
	edges := s.answeringEdges()
	if facts == 0 || len(edges) == 0 {
		return 0
	}
	ctx, cancel := context.WithTimeout(ctx, edgeTimeout)
	defer cancel()
	for _, edge := range edges[:min(len(edges), askedEdges)] {
		question := &feedpb.Ask{Ask: &feedpb.Ask_Explain{Explain: &feedpb.ExplainVisit{}}}
		answer, err := s.Backend.Ask(ctx, edge.ID, question)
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
