package state

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// Chain is the order in which filters run.
type Chain struct {
	*statepb.Chain
	Revision link.Revision
}

// Place returns a filter's place, nil when it has none.
func (c Chain) Place(filter string) *statepb.Place {
	for _, place := range c.GetPlaces() {
		if place.GetFilter() == filter {
			return place
		}
	}
	return nil
}

// checkPlacing refuses a placing if the chain has changed since it was made.
func (a *applier) checkPlacing(placing *statepb.Placing) (*statepb.Outcome, error) {
	if placing.GetChain() == nil {
		return nil, nil // valid for any chain
	}
	chain, err := GetChain(a.batch)
	if err != nil || feed.ToRevision(placing.GetChain()) == chain.Revision {
		return nil, err
	}
	out := refuse(statepb.Refusal_REFUSAL_CHANGED, "chain")
	out.Revision = feed.FromRevision(chain.Revision)
	return out, nil
}

// place updates the filter's place in the chain when a version is put in force. A filter that had
// no version in force and that no link or domain binds is appended, unless it was set to run by
// name only, or was removed from the chain.
func (m *filterChange) place() error {
	chain, err := GetChain(m.batch)
	if err != nil {
		return err
	}
	place := chain.Place(m.GetName())
	if place == nil {
		m.Named = (m.GetNamed() || m.placing.GetNamed()) && !m.placing.GetAppend()
	}
	switch {
	case place == nil && m.placing.GetAppend():
		place = &statepb.Place{Filter: m.GetName()}
		chain.Places = append(chain.Places, place)
	case place == nil && (m.GetCurrent() != 0 || m.GetNamed() || m.placing.GetLacking()):
		return nil
	case place == nil:
		bound, err := Bound(m.batch, m.GetName())
		if err != nil || bound.Links > 0 || len(bound.Domains) > 0 {
			return err
		}
		place = &statepb.Place{Filter: m.GetName()}
		chain.Places = append(chain.Places, place)
	case m.placing.GetChain() == nil || bytes.Equal(place.GetParams(), m.placing.GetParams()):
		return nil
	}
	if m.placing.GetChain() != nil {
		place.Params = m.placing.GetParams()
	}
	return m.set([]byte{prefixChain}, chain.Chain)
}

// putChain sets which filters run, and in which order.
func (a *applier) putChain(op *statepb.PutChain) (*statepb.Outcome, error) {
	chain, err := GetChain(a.batch)
	if err != nil {
		return nil, err
	}
	if out := checkExpected(op.GetExpected(), true, chain.Revision); out != nil {
		return out, nil
	}
	if len(op.GetPlaces()) == 0 || op.GetPlaces()[0].GetFilter() != PlatformFilter {
		return refuse(statepb.Refusal_REFUSAL_KEPT, PlatformFilter), nil
	}
	for _, place := range op.GetPlaces() {
		if _, found, err := a.batch.Get(key(prefixFilter, []byte(place.GetFilter()))); err != nil || !found {
			return refuse(statepb.Refusal_REFUSAL_UNKNOWN_FILTER, place.GetFilter()), err
		}
	}
	next := Chain{Chain: &statepb.Chain{Places: op.GetPlaces()}}
	for _, places := range [2][]*statepb.Place{chain.GetPlaces(), op.GetPlaces()} {
		for _, place := range places {
			if err := a.rememberNamed(place.GetFilter(), next.Place(place.GetFilter()) == nil); err != nil {
				return nil, err
			}
		}
	}
	return a.done(), a.set([]byte{prefixChain}, next.Chain)
}

// rememberNamed records whether a filter was set to run by name only.
func (a *applier) rememberNamed(name string, named bool) error {
	f, _, err := GetFilter(a.batch, name)
	if err != nil || f.GetNamed() == named {
		return err
	}
	f.Named = named
	return a.set(key(prefixFilter, []byte(name)), f.Filter)
}

// publishChain publishes the chain and its modules to edges if the command has changed them.
func (a *applier) publishChain(before *feedpb.Chain) error {
	after, err := feedChain(a.batch)
	if err != nil || proto.Equal(before, after) {
		return err
	}
	old, fresh := modulesOf(before), modulesOf(after)
	for _, hash := range fresh {
		if containsHash(old, hash) {
			continue
		}
		module, err := Module(a.batch, hash)
		if err != nil {
			return err
		}
		a.publish(feed.BucketModules, hash, module)
	}
	for _, hash := range old {
		if !containsHash(fresh, hash) {
			a.publish(feed.BucketModules, hash, nil)
		}
	}
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(after)
	if err != nil {
		return err
	}
	a.publish(feed.BucketChain, nil, value)
	return nil
}

func containsHash(hashes [][]byte, hash []byte) bool {
	return slices.ContainsFunc(hashes, func(h []byte) bool { return bytes.Equal(h, hash) })
}

// modulesOf lists the modules of a chain, each once, in the order of first use.
func modulesOf(chain *feedpb.Chain) (hashes [][]byte) {
	add := func(hash []byte) {
		if !containsHash(hashes, hash) {
			hashes = append(hashes, hash)
		}
	}
	for _, bindings := range [][]*feedpb.Binding{chain.GetBindings(), chain.GetNamed()} {
		for _, b := range bindings {
			add(b.GetHash())
			if b.GetCanary() != nil {
				add(b.GetCanary().GetHash())
			}
		}
	}
	return hashes
}

// RunningChain returns the filters as edges get them.
func RunningChain(r raftstore.Reader) (*feedpb.Chain, error) { return feedChain(r) }

// feedChain returns the chain as edges run it: the versions in force of the filters that have one,
// in order, and all of them by name. Filters without bindings are included: the next command may
// bind one, and then no visit must find it missing.
func feedChain(r raftstore.Reader) (*feedpb.Chain, error) {
	chain, err := GetChain(r)
	if err != nil {
		return nil, err
	}
	published := &feedpb.Chain{}
	for _, place := range chain.GetPlaces() {
		f, _, err := GetFilter(r, place.GetFilter())
		if err != nil {
			return nil, err
		}
		b, err := feedBinding(r, f.Filter)
		if err != nil {
			return nil, err
		}
		if b != nil {
			b.Params = place.GetParams()
			published.Bindings = append(published.Bindings, b)
		}
	}
	filters, err := Filters(r)
	if err != nil {
		return nil, err
	}
	for _, f := range filters {
		if f.GetName() == PlatformFilter { // runs for every visit, never by name
			continue
		}
		b, err := feedBinding(r, f.Filter)
		if err != nil {
			return nil, err
		}
		if b != nil {
			published.Named = append(published.Named, b)
		}
	}
	return published, nil
}

// feedBinding returns a filter as edges run it, without params; nil when it
// has nothing in force and nothing on trial.
func feedBinding(r raftstore.Reader, f *statepb.Filter) (*feedpb.Binding, error) {
	if f.GetCurrent() == 0 && f.GetCanary() == nil {
		return nil, nil // not an error
	}
	b := &feedpb.Binding{Filter: f.GetName(), Version: f.GetCurrent(), Hash: PassHash()}
	if f.GetCurrent() != 0 {
		version, err := GetVersion(r, f.GetName(), f.GetCurrent())
		if err != nil {
			return nil, err
		}
		b.Hash = version.GetHash()
		b.FailClosed = parseManifest(version).Fail == abi.FailClosed
	}
	if canary := f.GetCanary(); canary != nil {
		version, err := GetVersion(r, f.GetName(), canary.GetVersion())
		if err != nil {
			return nil, err
		}
		b.Canary = &feedpb.BindingCanary{
			Version: canary.GetVersion(), Hash: version.GetHash(),
			Share: canary.GetTrial().GetShare(), Edges: canary.GetTrial().GetEdges(),
		}
	}
	var err error
	b.OnlyDomain, err = onlyDomainOf(r, f)
	return b, err
}

func chainBucket(r raftstore.Reader, number uint16, yield func(key, value []byte) bool) error {
	chain, err := feedChain(r)
	if err != nil {
		return err
	}
	if number == feed.BucketChain {
		value, err := proto.MarshalOptions{Deterministic: true}.Marshal(chain)
		if err != nil || !yield(nil, value) {
			return err
		}
		secret, err := Secret(r)
		if err != nil || secret != nil && !yield([]byte(feed.SecretKey), secret) {
			return err
		}
		visitors, found, err := r.Get(visitorKeysKey)
		if err != nil || found && !yield([]byte(feed.VisitorsKey), visitors) {
			return err
		}
		if goesOn, err := certificateEntries(r, yield); err != nil || !goesOn {
			return err
		}
		if goesOn, err := workerEntries(r, yield); err != nil || !goesOn {
			return err
		}
		return identityEntries(r, yield)
	}
	for _, hash := range modulesOf(chain) {
		module, err := Module(r, hash)
		if err != nil {
			return err
		}
		if !yield(hash, module) {
			return nil
		}
	}
	return nil
}

// GetChain returns the order of filters.
func GetChain(r raftstore.Reader) (Chain, error) {
	chain := Chain{Chain: &statepb.Chain{}}
	var err error
	chain.Revision, _, err = get(r, []byte{prefixChain}, chain.Chain)
	return chain, err
}
