package evaluator

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
)

const (
	kindBranch = "branch"
	// maxSources is how many sources are looked through for those of posters and branches.
	maxSources = 1000
)

// poster is a branch or a placement of a QR code, while its figures are added up.
type poster struct {
	campaign.Poster
	money map[string]int64
	// code is the live code that a branch belongs to; nil for a placement.
	code *place
}

// posterList has the posters of some results.
type posterList struct {
	byName   map[string]*poster
	bySource map[string]*poster
	// isComplete says that all sources of clicks are known, so that a poster without any was not scanned.
	isComplete bool
}

func (l *posterList) named(name, kind string) *poster {
	if l.byName[name] == nil {
		l.byName[name] = &poster{Poster: campaign.Poster{Name: name, Kind: kind}, money: map[string]int64{}}
	}
	return l.byName[name]
}

// listPosters adds up the clicks and orders of each branch and of each placement of a QR code.
func (e *evaluation) listPosters(ctx context.Context) error {
	e.posters = posterList{byName: map[string]*poster{}, bySource: map[string]*poster{}}
	if e.valueEarnings == nil { // There are too many orders to say which poster they came from.
		return nil
	}
	for _, p := range e.liveCodes() {
		if err := e.addBranches(p); err != nil {
			return err
		}
	}
	sources, err := e.asked.Most(ctx, e.reader, clicks.Source, maxSources)
	if err != nil {
		return err
	}
	e.posters.isComplete = sources.Other.People == 0
	for _, row := range sources.Rows {
		e.creditSource(row.Value, row.Count)
	}
	for _, p := range e.posters.byName {
		p.Values = campaign.ValuesOf(p.money)
		// Without all sources, or under a filter, nobody knows that a poster has brought nothing.
		if p.People > 0 || p.Kind == kindBranch && e.posters.isComplete && !e.asked.Filter.Selects() {
			e.results.Posters = append(e.results.Posters, p.Poster)
		}
	}
	slices.SortFunc(e.results.Posters, func(a, b campaign.Poster) int {
		return cmp.Or(cmp.Compare(b.People, a.People), strings.Compare(a.Name, b.Name))
	})
	return nil
}

// liveCodes returns the places that are live codes, by name.
func (e *evaluation) liveCodes() []*place {
	codes := slices.Collect(maps.Values(e.places))
	codes = slices.DeleteFunc(codes, func(p *place) bool { return p.Kind != kindGroup })
	slices.SortFunc(codes, func(a, b *place) int { return strings.Compare(a.Domain+a.Slug, b.Domain+b.Slug) })
	return codes
}

// addBranches adds the topics of a live code, with the sources that their clicks have.
func (e *evaluation) addBranches(code *place) error {
	live := code.link.Live
	for i := range live.Slots {
		slot := &live.Slots[i]
		if slot.Topic == "" {
			continue
		}
		branch := e.posters.named(slot.Topic, kindBranch)
		branch.code = cmp.Or(branch.code, code)
		e.posters.bySource[scannedAt(slot.Topic)] = branch
		for _, source := range question.GroupSources(code.link, slot.ID) {
			e.posters.bySource[source] = branch
			e.posters.bySource[question.ScannedPrefix+source] = branch
		}
		if err := e.addMembers(branch, code.link, slot.ID); err != nil {
			return err
		}
	}
	for _, former := range live.FormerTopics {
		e.posters.bySource[scannedAt(former.Name)] = e.posters.byName[former.Topic]
	}
	return nil
}

// scannedAt returns the source of the clicks from the QR code at a placement.
func scannedAt(placement string) string { return clicks.CleanValue(question.ScannedPrefix + placement) }

func (e *evaluation) addMembers(branch *poster, code *link.Link, slot uint32) error {
	joined, err := state.Joined(e.reader, code, slot)
	if joined != nil {
		branch.Members = cmp.Or(branch.Members, new(uint64(0)))
		*branch.Members += uint64(*joined)
	}
	return err
}

// creditSource gives the clicks and orders of a source to its poster or branch, if it has one.
func (e *evaluation) creditSource(source string, count clicks.Count) {
	p := e.posters.bySource[source]
	placement, isScanned := strings.CutPrefix(source, question.ScannedPrefix)
	isPoster := isScanned && e.names.groups[source] == ""
	if p == nil && !isPoster {
		return
	}
	if p == nil {
		p = e.posters.named(placement, kindPoster)
	}
	if earned := e.valueEarnings[state.SoldBy{Dimension: clicks.Source, Value: source}]; earned != nil {
		countAsPeople(earned.byBots, &count.People, &count.Bots)
		p.Orders += earned.orders
		addMoney(p.money, earned.money)
	}
	p.People += count.People
	if isPoster {
		p.Scans += count.People
	}
}

func addMoney(to, more map[string]int64) {
	for currency, amount := range more {
		to[currency] = state.AddValue(to[currency], amount)
	}
}
