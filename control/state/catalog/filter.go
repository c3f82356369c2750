package catalog

import (
	"encoding/json"
	"errors"
	"slices"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// Filter is a filter that the chain, domains and links can bind by name, with parameters that apply
// to whichever of its versions runs.
type Filter struct {
	name    string
	secrets []string // parameters that any version ever declared secret
	// running has the version in force and the canary, in this order, if they exist.
	running []*statepb.FilterVersion
	// next is the staged version; if there is none and no version runs, the newest; else nil.
	next *statepb.FilterVersion
}

// ReadFilters returns the filters that may be bound, by name.
func ReadFilters(r raftstore.Reader) (map[string]Filter, error) {
	stored, err := state.Filters(r)
	if err != nil {
		return nil, err
	}
	filters := make(map[string]Filter, len(stored))
	for _, f := range stored {
		if filters[f.GetName()], err = readFilter(r, f.Filter); err != nil {
			return nil, err
		}
	}
	return filters, nil
}

func readFilter(r raftstore.Reader, stored *statepb.Filter) (f Filter, err error) {
	f = Filter{name: stored.GetName(), secrets: stored.GetSecrets()}
	for _, number := range [2]uint32{stored.GetCurrent(), stored.GetCanary().GetVersion()} {
		if number == 0 {
			continue
		}
		version, err := state.GetVersion(r, f.name, number)
		if err != nil {
			return f, err
		}
		f.running = append(f.running, version)
	}
	next := stored.GetStaged()
	if next == 0 && len(f.running) == 0 {
		next = stored.GetNewest()
	}
	if next != 0 {
		f.next, err = state.GetVersion(r, f.name, next)
	}
	return f, err
}

// params returns the parameters that each running version declares, and all parameters that may be
// given, including those that only next declares. In all, none is required or has a default.
func (f Filter) params() (running []map[string]abi.Param, all map[string]abi.Param, err error) {
	versions := f.running
	if f.next != nil {
		versions = append(slices.Clip(versions), f.next)
	}
	all = map[string]abi.Param{}
	for i, v := range versions {
		params, err := DeclaredParams(v.GetManifest(), f.secrets)
		if err != nil {
			return nil, nil, err
		}
		if i < max(len(f.running), 1) {
			running = append(running, params)
		}
		for name, p := range params {
			if _, ok := all[name]; !ok {
				p.Required, p.Default = false, nil
				all[name] = p
			}
		}
	}
	return running, all, nil
}

// NormalizeParams returns parameters in their canonical form, or what is wrong with them. They must
// be valid for the version in force and the canary or, if there is neither, for the version that
// would be promoted next. Parameters that only the staged version declares may be given in advance:
// running versions ignore them. A secret given as *** keeps its value from stored.
func (f Filter) NormalizeParams(field string, given, stored []byte) ([]byte, *link.FieldError) {
	running, all, err := f.params()
	if err != nil {
		return nil, &link.FieldError{Field: field, Reason: "cannot be checked: " + err.Error(), Hint: "push the filter again"}
	}
	params, wrong := restoreSecrets(field, all, given, stored)
	if wrong != nil {
		return nil, wrong
	}
	if params, err = abi.CanonicalParams(all, params); err != nil {
		return nil, f.paramError(field, err)
	}
	for _, declared := range running {
		if params, err = CompleteParams(declared, params); err != nil {
			return nil, f.paramError(field, err)
		}
	}
	return params, nil
}

func (f Filter) paramError(field string, err error) *link.FieldError {
	hint := "GET /v1/filters/" + f.name + " shows its parameters"
	var one *abi.ParamError
	if errors.As(err, &one) {
		return &link.FieldError{Field: field + "." + one.Name, Reason: one.Reason, Hint: hint}
	}
	return &link.FieldError{Field: field, Reason: err.Error(), Hint: hint}
}

// ShowParams returns stored parameters with *** for those that are secret in any version.
func (f Filter) ShowParams(stored []byte) json.RawMessage {
	if len(stored) == 0 {
		return nil
	}
	_, all, err := f.params()
	if err != nil {
		return json.RawMessage(`{}`)
	}
	shown, err := abi.HideSecrets(all, stored)
	if err != nil {
		return json.RawMessage(`{}`)
	}
	return shown
}
