package model

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"suodi/control/protocol/link"
	"suodi/edge/answer"
	"suodi/wasm"
)

// maxRecords bounds the keys that are remembered: a log may ask for any number of them.
const maxRecords = 100_000

// links is the table of a model edge. It reads each link when it is first asked for.
type links struct {
	read    func(key []byte) (link.Record, error) // nil: there are no links
	bound   *boundFilters
	records map[string]link.Record // nil under a key without a link
	err     error                  // the first of reading

	areHidden bool // from the visit at hand
}

// Lookup implements answer.Links.
func (l *links) Lookup(key []byte) (link.Record, bool) {
	if l.read == nil || l.areHidden {
		return nil, false
	}
	if record, isRead := l.records[string(key)]; isRead {
		return record, record != nil
	}
	record, err := l.read(key)
	if err != nil {
		l.err = cmp.Or(l.err, fmt.Errorf("read a link: %w", err))
		return nil, false
	}
	if l.records == nil || len(l.records) == maxRecords {
		l.records = map[string]link.Record{}
	}
	l.records[string(key)] = record
	l.bound.addOfLink(record)
	return record, record != nil
}

// Complete implements answer.Links.
func (*links) Complete() bool { return true }

// Held implements answer.Links.
func (*links) Held() (string, link.Revision) { return "", link.Revision{} }

// Fault implements answer.Links.
func (*links) Fault(any) bool { return false }

// boundFilters collects the filters that domains and links bind. A cluster may have hundreds, some of which take ten
// seconds to compile, so an edge loads only these.
type boundFilters struct {
	names    map[string]bool
	hasGrown bool // since bindings was last called

	params     [][]byte
	seenParams map[string]bool
}

func (b *boundFilters) addOfDomains(domains []answer.Domain) {
	for _, domain := range domains {
		for _, filter := range domain.Message.GetFilters() {
			b.add(filter.GetName(), filter.GetParams())
		}
	}
}

func (b *boundFilters) addOfLink(record link.Record) {
	if record == nil || !record.HasFilters() {
		return
	}
	for filter := record.Filters(); filter.Next(); {
		b.add(string(filter.Name()), filter.Params())
	}
}

func (b *boundFilters) add(name string, params []byte) {
	if b.names == nil {
		b.names, b.seenParams = map[string]bool{}, map[string]bool{}
	}
	b.hasGrown = b.hasGrown || !b.names[name]
	b.names[name] = true
	if !b.seenParams[string(params)] {
		b.seenParams[string(params)] = true
		b.params = append(b.params, params)
	}
}

// bindings returns those of the filters that have a version to run.
func (b *boundFilters) bindings(setup *Setup) (named []wasm.Binding, err error) {
	b.hasGrown = false
	for _, name := range slices.Sorted(maps.Keys(b.names)) {
		read, isActive := setup.named[name]
		if !isActive {
			continue
		}
		binding, err := read()
		if err != nil {
			return nil, err
		}
		named = append(named, binding)
	}
	return named, nil
}
