package model

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/feature/filters/namedlist"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/edge/answer"
	"suodi/raftstore"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// Sources is what Read takes from its caller, who keeps it between calls or knows it from elsewhere.
type Sources struct {
	// Lists builds the lists that filters ask. A draft needs a copy, since its revisions are not real. It is required.
	Lists *namedlist.Cache
	// Blocked is what the block lists block; nil: nothing.
	Blocked *safety.Set
	// Edges is how many are connected, of which a canary may run on some.
	Edges int
}

// Read returns the setup of a view or a draft of the state. Links, bound filters and lists are read as visits need
// them, so the reader must stay open as long as an edge has the setup.
func Read(r raftstore.Reader, sources Sources) (_ *Setup, err error) {
	setup := &Setup{
		blocked: sources.Blocked,
		record:  func(key []byte) (link.Record, error) { return readRecord(r, key) },
		lists:   func(asks []abi.Ask) (list.Sets, error) { return sources.Lists.Sets(r, asks) },
	}
	if setup.Platforms, err = ReadPlatforms(r); err != nil {
		return nil, err
	}
	if setup.domains, err = readDomains(r); err != nil {
		return nil, err
	}
	if setup.keys, err = readKeys(r); err != nil {
		return nil, err
	}
	return setup, setup.readFilters(r, sources.Edges)
}

// ReadPlatforms returns the classifier's catalog of all platforms.
func ReadPlatforms(r raftstore.Reader) (*visit.Catalog, error) {
	platforms, err := state.Platforms(r)
	if err != nil {
		return nil, err
	}
	entries := make([]visit.Entry, len(platforms))
	for i, platform := range platforms {
		entries[i] = feed.ToEntry(platform.Platform)
	}
	return visit.NewCatalog(entries)
}

func readRecord(r raftstore.Reader, key []byte) (link.Record, error) {
	encoded, err := state.FeedRecord(r, key)
	if err != nil || encoded == nil {
		return nil, err
	}
	return link.CheckRecord(encoded)
}

func readDomains(r raftstore.Reader) (domains []answer.Domain, err error) {
	var unreadable error
	err = state.Bucket(r, feed.BucketDomains, func(name, value []byte) bool {
		domain := answer.Domain{Name: string(name), Message: &feedpb.Domain{}}
		unreadable = proto.Unmarshal(value, domain.Message)
		domains = append(domains, domain)
		return unreadable == nil
	})
	if unreadable != nil {
		return nil, fmt.Errorf("read a domain: %w", unreadable)
	}
	return domains, err
}

func readKeys(r raftstore.Reader) (*answer.Keys, error) {
	secret, err := state.Secret(r)
	if err != nil || secret == nil {
		return nil, err
	}
	visitHash, err := feed.DeriveKey(secret, feed.PurposeVisitHash)
	if err != nil {
		return nil, err
	}
	ownLinks, err := feed.DeriveKey(secret, feed.PurposeOwnLink)
	if err != nil {
		return nil, err
	}
	return keysOf(visitHash, ownLinks), nil
}

// keysOf returns the keys that decide where a visit goes. Without the others, no click gets an id.
func keysOf(visitHash, ownLinks []byte) *answer.Keys {
	opener, _ := clicks.NewOwnKey(ownLinks) // It has a length that AES takes.
	return &answer.Keys{VisitHash: [16]byte(visitHash), OwnLinks: opener}
}

func (s *Setup) readFilters(r raftstore.Reader, edges int) error {
	running, err := state.RunningChain(r)
	if err != nil {
		return err
	}
	for _, filter := range running.GetBindings() {
		binding, err := readBinding(r, filter, edges)
		if err != nil {
			return err
		}
		s.chain = append(s.chain, binding)
	}
	s.named = map[string]func() (wasm.Binding, error){}
	for _, filter := range running.GetNamed() {
		s.named[filter.GetFilter()] = func() (wasm.Binding, error) { return readBinding(r, filter, edges) }
	}
	return nil
}

func readBinding(r raftstore.Reader, filter *feedpb.Binding, edges int) (binding wasm.Binding, err error) {
	binding = wasm.Binding{Name: filter.GetFilter(), Version: filter.GetVersion(), Params: filter.GetParams()}
	binding.Module = state.PassModule()
	if binding.Version != 0 {
		binding.Module, err = state.Module(r, filter.GetHash())
	}
	if canary := filter.GetCanary(); err == nil && canary != nil {
		binding.Canary = &wasm.Canary{Version: canary.GetVersion(), Share: shareOf(canary, edges)}
		binding.Canary.Module, err = state.Module(r, canary.GetHash())
	}
	return binding, err
}

// shareOf returns a canary's share of all visits, as if each edge had as many as any other.
func shareOf(canary *feedpb.BindingCanary, edges int) uint32 {
	chosen := len(canary.GetEdges())
	if chosen == 0 {
		return canary.GetShare()
	}
	return uint32(wasm.MaxShare * chosen / max(edges, chosen))
}
