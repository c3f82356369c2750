package vetting

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
	"suodi/wasm/rules"
	"suodi/wasm/visit"
)

// Candidate is a version of a filter that has been admitted, and may be put in force.
type Candidate struct {
	Name string
	// Number is that of a stored version; 0 leaves it to the state which one is meant.
	Number uint32
	Module []byte
	// Source and Rules are nil for a module that was uploaded as such.
	Source []byte
	Rules  *RuleSet
	// Manifest is JSON. It is empty for a module without one.
	Manifest []byte
	// Memory is how many pages one instance takes.
	Memory   uint32
	Warnings []Remark
	// Needs are the facts that it reads.
	Needs abi.Facts
}

// Asks returns the lists, headers and cookies that the candidate asks for.
func (c *Candidate) Asks() []abi.Ask { return namedlist.ManifestOf(c.Manifest).Asked() }

// Binding returns the candidate as a model edge runs it, with some parameters.
func (c *Candidate) Binding(params []byte) wasm.Binding {
	return wasm.Binding{Name: c.Name, Module: c.Module, Params: params}
}

// MayRunOutOfFuel reports whether the longest requests can make a rule set fail. A stored one keeps its module, which
// has the usual fuel if an older compiler made it.
func (c *Candidate) MayRunOutOfFuel() bool {
	if c.Rules == nil {
		return false
	}
	module, err := meter.Admit(c.Module, meter.Options{Compiled: true})
	return err == nil && c.Rules.Module.Fuel > module.Fuel
}

// CheckFuel refuses a rule set that the longest requests can make run out of fuel.
func (c *Candidate) CheckFuel() error {
	if c.Rules == nil || c.Rules.Module.Excess == nil {
		return nil
	}
	refusal := refuse(Invalid, "the rule set can run out of fuel")
	refusal.Remarks = remarksOn([]*rules.Error{c.Rules.Module.Excess})
	return refusal
}

// AdmitRules compiles a filter's rule set, runs its tests, and checks the result as edges do.
func (a *Admitter) AdmitRules(ctx context.Context, name string, source []byte) (*Candidate, error) {
	if limit := rules.SourceLimit(source); len(source) > limit {
		return nil, refuse(TooLarge, fmt.Sprintf("the rule set is %d bytes long; the limit is %d", len(source), limit))
	}
	platforms, err := latest(ctx, a, model.ReadPlatforms)
	if err != nil {
		return nil, err
	}
	set, err := Compile(source, platforms)
	if err != nil {
		return nil, refuseRules(err)
	}
	if set.Name != name {
		return nil, refuse(Invalid, fmt.Sprintf(
			"the rule set is named %q, but was pushed as %q; use the same name in both places", set.Name, name))
	}
	if err := runTests(ctx, set); err != nil {
		return nil, err
	}
	warnings, err := latest(ctx, a, func(r raftstore.Reader) ([]*rules.Error, error) {
		return withoutServedPaths(r, set.Module.Warnings)
	})
	if err != nil {
		return nil, err
	}
	candidate := &Candidate{
		Name:     name,
		Module:   set.Module.Wasm,
		Source:   source,
		Rules:    set,
		Warnings: remarksOn(warnings),
	}
	return candidate, a.admit(ctx, candidate, meter.Options{Compiled: true})
}

// runTests refuses a rule set that fails the tests in it.
func runTests(ctx context.Context, set *RuleSet) error {
	failures, err := set.Test(ctx)
	if err != nil {
		return refuseRules(err)
	}
	if len(failures) == 0 {
		return nil
	}
	refusal := refuse(Invalid, "the rule set fails its own tests")
	for _, failure := range failures {
		refusal.Reason += "; " + failure.String()
		refusal.Remarks = append(refusal.Remarks, Remark{
			Place:   strconv.Itoa(failure.Line),
			Message: fmt.Sprintf("test %q: expected %s, got %s", failure.Name, failure.Want, failure.Got),
		})
	}
	return refusal
}

// AdmitModule checks a filter's uploaded module as edges do.
func (a *Admitter) AdmitModule(ctx context.Context, name string, module []byte) (*Candidate, error) {
	var options meter.Options
	options.Limits.Weight = meter.UploadWeight
	candidate := &Candidate{Name: name, Module: module}
	return candidate, a.admit(ctx, candidate, options)
}

// admit checks a candidate's module, and completes the candidate with what that says of itself.
func (a *Admitter) admit(ctx context.Context, candidate *Candidate, options meter.Options) error {
	module, err := meter.Admit(candidate.Module, options)
	if err != nil {
		return refuseModule(err)
	}
	if module.Claim != 0 && !options.Compiled {
		return refuse(Invalid, fmt.Sprintf(
			"the module has a section %s, which only compiled rule sets may have; push the rule set itself", meter.ClaimSection))
	}
	if err := a.load(ctx, candidate); err != nil {
		return refuse(Invalid, "the module fails its first test: "+err.Error())
	}
	candidate.Memory = Memory(module)
	candidate.Needs = abi.AllFacts
	if !module.HasManifest {
		return nil
	}
	manifest := module.Manifest
	if manifest.Name != candidate.Name {
		return refuse(Invalid, fmt.Sprintf(
			"the module's manifest names it %q, but it was pushed as %q; use the same name in both places",
			manifest.Name, candidate.Name))
	}
	candidate.Needs = manifest.Facts()
	candidate.Manifest, err = json.Marshal(manifest.Summary())
	if err != nil {
		return fmt.Errorf("encode manifest: %w", err)
	}
	aboutLists, err := a.warnOfLists(ctx, candidate)
	candidate.Warnings = slices.Concat(candidate.Warnings, aboutLists, a.warnOfUnknownFacts(ctx, candidate))
	return err
}

// load has a model edge load a candidate, which runs it on an empty visit.
func (a *Admitter) load(ctx context.Context, candidate *Candidate) error {
	setup := model.Alone(visit.Shipped()).WithOnly(candidate.Binding(nil))
	edge, err := model.Open(ctx, setup, model.Config{RefusesGo: !a.GoFilters})
	if err != nil {
		return err
	}
	return edge.Close()
}

// ToPromote returns the stored version of a filter that would be promoted, or nil if there is none. Number 0 is the
// canary, or else the staged one.
func ToPromote(r raftstore.Reader, name string, number uint32) (*Candidate, error) {
	filter, found, err := state.GetFilter(r, name)
	if err != nil || !found {
		return nil, err
	}
	version, err := FindVersion(r, name, cmp.Or(number, state.ToPromote(filter.Filter)))
	if err != nil || version == nil {
		return nil, err
	}
	candidate := &Candidate{
		Name: name, Manifest: version.GetManifest(), Memory: version.GetMemory(), Needs: abi.AllFacts,
	}
	if len(candidate.Manifest) > 0 {
		var manifest abi.Manifest
		if err := json.Unmarshal(candidate.Manifest, &manifest); err != nil {
			return nil, fmt.Errorf("manifest of version %d: %w", version.GetNumber(), err)
		}
		candidate.Needs = manifest.Facts()
	}
	candidate.Source, err = SourceOf(r, version)
	if err != nil {
		return nil, err
	}
	candidate.Module, err = state.Module(r, version.GetHash())
	if err != nil {
		return nil, err
	}
	// Older nodes only know how to promote the canary or the staged version.
	clusterVersion, err := state.ClusterVersion(r)
	if clusterVersion >= state.FilterReturnVersion {
		candidate.Number = version.GetNumber()
	}
	return candidate, err
}

// FindVersion returns a version of a filter, or nil if it is not kept.
func FindVersion(r raftstore.Reader, name string, number uint32) (*statepb.FilterVersion, error) {
	versions, err := state.Versions(r, name)
	for _, version := range versions {
		if version.GetNumber() == number {
			return version, err
		}
	}
	return nil, err
}

// SourceOf returns the rule set of a stored version, or nil for a module that was uploaded as such.
func SourceOf(r raftstore.Reader, version *statepb.FilterVersion) ([]byte, error) {
	if len(version.GetSourceHash()) == 0 {
		return nil, nil
	}
	return state.Module(r, version.GetSourceHash())
}

// Recompile gives a stored candidate its Rules, so that a forecast can say what each of them does. If the platforms
// have changed too much for that, it stays without: its module still runs.
func (a *Admitter) Recompile(ctx context.Context, candidate *Candidate) error {
	if candidate.Source == nil {
		return nil
	}
	platforms, err := latest(ctx, a, model.ReadPlatforms)
	if err != nil {
		return err
	}
	if set, err := Compile(candidate.Source, platforms); err == nil {
		candidate.Rules = set
	}
	return nil
}
