package supply

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/listbucket"
	"suodi/edge/worker/message"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
)

// What a worker has room for, in bytes. Visits that need more are handed on.
const (
	maxBlockLists = 2 << 20
	maxNamedLists = 2 << 20
	maxModules    = 4 << 20
	// maxFilterMemory is for one instance of each filter. A worker has several.
	maxFilterMemory = 4 << 20
)

// settings are those of one worker.
type settings struct {
	encoded []byte // workerpb.Settings
	hash    []byte
	// answered has the domains that the worker answers itself. The links of the others may be behind a secret filter.
	answered map[string]bool
	// withheld has the filters that links may bind and the worker lacks, and basis stands for them.
	withheld map[string]bool
	basis    uint64
}

// moduleFacts say what a worker would need to run a module.
type moduleFacts struct {
	isFit    bool
	manifest abi.Manifest
	memory   int
}

// settingsMaker makes the settings of one worker.
type settingsMaker struct {
	*Config
	asker *feedpb.Worker
	// known are the facts from last time, and modules those that were needed now.
	known, modules map[string]*moduleFacts

	listSizes map[string]int
	lists     map[string]bool // that it gets
	used      struct{ lists, modules, memory int }
}

func (m *settingsMaker) make() (*settings, error) {
	domains, err := m.readDomains()
	if err != nil {
		return nil, err
	}
	chain := &feedpb.Chain{}
	stored, _ := m.Table.Get(feed.BucketChain, nil)
	if err := proto.Unmarshal(stored, chain); err != nil {
		return nil, fmt.Errorf("read the chain: %w", err)
	}
	m.measureLists()
	made := &workerpb.Settings{KnowsPlaces: !slices.Contains(m.Countries.Unknown(), "country")}
	runsChain := m.listSizes[listbucket.BlockLists] <= maxBlockLists && m.addChain(made, chain)
	withheld := map[string]bool{}
	if runsChain {
		withheld = m.addNamed(made, chain, domains)
		m.addLists(made)
	}
	m.addDomains(made, domains, func(domain *feedpb.Domain) bool {
		isWithheld := func(binding *feedpb.FilterBinding) bool { return withheld[binding.GetName()] }
		hasPools := len(domain.GetOrigin().GetPools()) > 0 // Edges know which of the servers work.
		return !runsChain || hasPools || slices.ContainsFunc(domain.GetFilters(), isWithheld)
	})
	return m.finish(made, withheld)
}

func (m *settingsMaker) readDomains() (domains map[string]*feedpb.Domain, err error) {
	domains = map[string]*feedpb.Domain{}
	m.Table.Each(feed.BucketDomains, func(name string, value []byte) bool {
		domains[name] = &feedpb.Domain{}
		if err = proto.Unmarshal(value, domains[name]); err != nil {
			err = fmt.Errorf("read the domain %s: %w", name, err)
		}
		return err == nil
	})
	return domains, err
}

func (m *settingsMaker) measureLists() {
	m.listSizes, m.lists = map[string]int{}, map[string]bool{listbucket.BlockLists: true}
	m.Table.Each(feed.BucketBlocked, func(key string, value []byte) bool {
		m.listSizes[listbucket.ListOf(key)] += len(key) + len(value)
		return true
	})
}

// addChain adds the filters that run on every visit, if the worker can have them all.
func (m *settingsMaker) addChain(made *workerpb.Settings, chain *feedpb.Chain) bool {
	for _, binding := range chain.GetBindings() {
		if m.isForOthers(binding) {
			continue
		}
		filter := m.filterOf(binding)
		if filter == nil {
			made.Chain = nil
			return false
		}
		made.Chain = append(made.Chain, filter)
	}
	return true
}

// isForOthers reports whether a filter acts only on a domain that is not the worker's.
func (m *settingsMaker) isForOthers(binding *feedpb.Binding) bool {
	only := binding.GetOnlyDomain()
	return only != "" && !slices.Contains(m.asker.GetDomains(), only)
}

// addNamed adds the filters that domains and links may bind, and returns the names of those that it leaves out.
func (m *settingsMaker) addNamed(
	made *workerpb.Settings, chain *feedpb.Chain, domains map[string]*feedpb.Domain,
) (withheld map[string]bool) {
	isOwn := map[string]bool{} // of those that domains bind: the rules of other domains are not the worker's business
	for name, domain := range domains {
		for _, binding := range domain.GetFilters() {
			isOwn[binding.GetName()] = isOwn[binding.GetName()] || slices.Contains(m.asker.GetDomains(), name)
		}
	}
	withheld = map[string]bool{}
	for _, binding := range chain.GetNamed() {
		var filter *workerpb.Filter
		if own, isBound := isOwn[binding.GetFilter()]; (own || !isBound) && !m.isForOthers(binding) {
			filter = m.filterOf(binding)
		}
		if filter == nil {
			withheld[binding.GetFilter()] = true
			continue
		}
		made.Named = append(made.Named, filter)
	}
	return withheld
}

// filterOf returns an active filter as the worker gets it, or nil if it cannot have it.
func (m *settingsMaker) filterOf(binding *feedpb.Binding) *workerpb.Filter {
	filter := &workerpb.Filter{Name: binding.GetFilter(), Version: binding.GetVersion(), Params: binding.GetParams()}
	filter.Module = m.moduleOf(binding.GetHash(), binding.GetParams())
	if filter.Module == nil {
		return nil
	}
	canary := binding.GetCanary()
	if canary.GetShare() == 0 || len(canary.GetEdges()) > 0 {
		return filter
	}
	filter.CanaryVersion, filter.CanaryShare = canary.GetVersion(), canary.GetShare()
	filter.CanaryModule = m.moduleOf(canary.GetHash(), binding.GetParams())
	if filter.CanaryModule == nil {
		return nil
	}
	return filter
}

// moduleOf returns a module and reserves room for it and its lists, or returns nil if the worker cannot have it.
func (m *settingsMaker) moduleOf(hash, params []byte) []byte {
	module, isFound := m.Table.Get(feed.BucketModules, hash)
	if !isFound {
		return nil
	}
	facts := m.factsOf(string(hash), module)
	if !facts.isFit || hasUndeclared(params, &facts.manifest) {
		return nil
	}
	used, lists := m.used, maps.Clone(m.lists)
	if _, isCounted := m.modules[string(hash)]; !isCounted { // A filter of the chain is also a named one.
		used.modules += len(module)
		used.memory += facts.memory
	}
	for _, ask := range facts.manifest.Asked() {
		if ask.List != "" && !lists[ask.List] {
			lists[ask.List] = true
			used.lists += m.listSizes[ask.List]
		}
	}
	if used.modules > maxModules || used.memory > maxFilterMemory || used.lists > maxNamedLists {
		return nil
	}
	m.used, m.lists, m.modules[string(hash)] = used, lists, facts
	return module
}

func (m *settingsMaker) factsOf(hash string, module []byte) *moduleFacts {
	if facts := m.known[hash]; facts != nil {
		return facts
	}
	admitted, err := meter.Admit(module, meter.Options{Compiled: true})
	if err != nil || admitted.Class == abi.Go {
		m.modules[hash] = &moduleFacts{}
		return m.modules[hash]
	}
	const pageSize = 64 << 10
	facts := &moduleFacts{
		isFit:    true,
		manifest: admitted.Manifest.Summary(),
		memory:   int(admitted.MaxMemoryPages) * pageSize,
	}
	for _, param := range facts.manifest.Params {
		facts.isFit = facts.isFit && !param.Secret
	}
	return facts
}

// hasUndeclared reports whether there is a parameter that a manifest does not know. It may have been a secret one.
func hasUndeclared(params []byte, manifest *abi.Manifest) bool {
	var values map[string]json.RawMessage
	if len(params) > 0 && json.Unmarshal(params, &values) != nil {
		return true
	}
	for name := range values {
		if _, isDeclared := manifest.Params[name]; !isDeclared {
			return true
		}
	}
	return false
}

func (m *settingsMaker) addLists(made *workerpb.Settings) {
	m.Table.Each(feed.BucketBlocked, func(key string, value []byte) bool {
		if m.lists[listbucket.ListOf(key)] {
			made.Lists = append(made.Lists, &feedpb.Entry{Key: []byte(key), Value: value})
		}
		return true
	})
	slices.SortFunc(made.GetLists(), func(a, b *feedpb.Entry) int { return slices.Compare(a.GetKey(), b.GetKey()) })
}

func (m *settingsMaker) addDomains(
	made *workerpb.Settings, domains map[string]*feedpb.Domain, isHandedOn func(*feedpb.Domain) bool,
) {
	for _, name := range slices.Sorted(maps.Keys(domains)) {
		if !slices.Contains(m.asker.GetDomains(), name) {
			made.OtherDomains = append(made.OtherDomains, message.NameHash(name))
			continue
		}
		domain := &workerpb.Domain{
			Name:       name,
			Settings:   domains[name],
			HttpsUntil: m.Settings.Routing.Load().HTTPSUntil(name),
		}
		if isHandedOn(domains[name]) {
			domain = &workerpb.Domain{
				Name:     name,
				Settings: &feedpb.Domain{Default: domains[name].GetDefault()},
				HandedOn: true,
			}
		}
		made.Domains = append(made.Domains, domain)
	}
}

func (m *settingsMaker) finish(made *workerpb.Settings, withheld map[string]bool) (_ *settings, err error) {
	if keys := m.Settings.Keys.Load(); keys != nil {
		made.SplitKey = keys.VisitHash[:]
	}
	if made.Platforms, err = json.Marshal(m.Classifier.Catalog().Entries()); err != nil {
		return nil, fmt.Errorf("encode the platforms: %w", err)
	}
	made.Basis = message.NameHash(strings.Join(slices.Sorted(maps.Keys(withheld)), " "))
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(made)
	if err != nil {
		return nil, fmt.Errorf("encode the settings: %w", err)
	}
	hash := sha256.Sum256(encoded)
	answered := map[string]bool{}
	for _, domain := range made.GetDomains() {
		answered[domain.GetName()] = !domain.GetHandedOn()
	}
	return &settings{
		encoded:  encoded,
		hash:     hash[:],
		answered: answered,
		withheld: withheld,
		basis:    made.GetBasis(),
	}, nil
}
