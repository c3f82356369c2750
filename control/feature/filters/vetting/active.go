package vetting

import (
	"encoding/json"
	"errors"

	"suodi/control/feature/filters/namedlist"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm"
	"suodi/wasm/abi"
)

// Active is the version of a filter that is in force. Without one, its module passes every visit.
type Active struct {
	// Binding has the parameters that the chain gives it.
	wasm.Binding
	Manifest abi.Manifest
	// IsOutsideChain says that it runs only where it is bound by name.
	IsOutsideChain bool
}

// ReadActive returns the version of a filter that is in force.
func ReadActive(r raftstore.Reader, name string) (*Active, error) {
	filter, _, err := state.GetFilter(r, name)
	if err != nil {
		return nil, err
	}
	chain, err := state.GetChain(r)
	if err != nil {
		return nil, err
	}
	place := chain.Place(name)
	active := &Active{Binding: wasm.Binding{Name: name, Module: state.PassModule(), Params: place.GetParams()}}
	if filter.GetCurrent() == 0 {
		return active, nil
	}
	version, err := state.GetVersion(r, name, filter.GetCurrent())
	if err != nil {
		return nil, err
	}
	active.Version = filter.GetCurrent()
	active.Manifest = namedlist.ManifestOf(version.GetManifest())
	active.IsOutsideChain = place == nil
	active.Module, err = state.Module(r, version.GetHash())
	return active, err
}

// ParamsFor returns the parameters that a candidate would get in place of the active version. They are nil if required
// ones are lacking: then it is bound by name, with parameters that differ by binding.
func (a *Active) ParamsFor(candidate *Candidate) ([]byte, error) {
	declared, err := catalog.DeclaredParams(candidate.Manifest, nil)
	if err != nil {
		return nil, err
	}
	params, err := catalog.CompleteParams(declared, a.Params)
	if err != nil {
		return nil, nil //nolint:nilerr // A filter that lacks parameters can still be tried.
	}
	return params, nil
}

// Place completes the placing of a candidate with the parameters that it gets in the chain: the filter's current ones,
// and the candidate's defaults. A filter that requires parameters and has none in the chain runs only where it is bound
// by name.
func Place(r raftstore.Reader, candidate *Candidate, placing *statepb.Placing) error {
	chain, err := state.GetChain(r)
	if err != nil {
		return err
	}
	filter, _, err := state.GetFilter(r, candidate.Name)
	if err != nil {
		return err
	}
	declared, err := catalog.DeclaredParams(candidate.Manifest, filter.GetSecrets())
	if err != nil {
		return err
	}
	place := chain.Place(candidate.Name)
	placing.Chain = feed.FromRevision(chain.Revision)
	placing.Params, err = catalog.CompleteParams(declared, place.GetParams())
	param, isAboutParam := errors.AsType[*abi.ParamError](err)
	switch {
	case err == nil:
		return nil
	case place == nil && !placing.GetAppend() && isAboutParam:
		placing.Params = nil
		placing.Lacking = true
		return nil
	case place == nil:
		return refuse(Conflict,
			"the filter cannot be appended to the chain without its required parameters ("+err.Error()+"); use PUT /v1/chain with the filter and its params")
	case isAboutParam && hasParam(place.GetParams(), param.Name):
		return refuse(Conflict,
			"the filter's parameters in the chain do not fit this version ("+err.Error()+"); rename parameters whose type has changed, or remove the filter from the chain with PUT /v1/chain while you promote it")
	}
	return refuse(Conflict,
		"the filter's parameters in the chain do not fit this version ("+err.Error()+"); correct them with PUT /v1/chain, then promote it")
}

// hasParam reports whether stored parameters contain the one with a name.
func hasParam(stored []byte, name string) bool {
	var values map[string]json.RawMessage
	if json.Unmarshal(stored, &values) != nil {
		return false
	}
	_, found := values[name]
	return found
}
