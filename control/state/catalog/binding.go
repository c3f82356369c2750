package catalog

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"suodi/control/protocol/link"
	"suodi/control/state"
)

// Bind checks syntactically valid filter bindings against the filters, and normalizes their
// parameters. A binding that equals one of old is accepted unchanged: the filter may have changed
// its parameters since.
func (v *View) Bind(bindings, old []link.Binding) (problems link.Problems) {
	for i := range bindings {
		if wrong := v.bind(fmt.Sprintf("filters[%d]", i), &bindings[i], old); wrong != nil {
			problems = append(problems, wrong)
		}
	}
	return problems
}

func (v *View) bind(field string, b *link.Binding, old []link.Binding) *link.FieldError {
	var stored []byte
	if at := slices.IndexFunc(old, func(o link.Binding) bool { return o.Filter == b.Filter }); at >= 0 {
		if stored = old[at].Params; bytes.Equal(stored, b.Params) {
			return nil
		}
	}
	if b.Filter == state.PlatformFilter {
		return &link.FieldError{Field: field + ".name", Value: b.Filter, Reason: "already runs on every visit", Hint: "leave it out"}
	}
	f, ok := v.filters[b.Filter]
	if !ok {
		return &link.FieldError{
			Field: field + ".name", Value: b.Filter, Reason: "is not a filter",
			Hint: didYouMean(b.Filter, slices.Collect(maps.Keys(v.filters))) + "GET /v1/filters lists them",
		}
	}
	params, wrong := f.NormalizeParams(field+".params", b.Params, stored)
	if wrong == nil {
		b.Params = params
	}
	return wrong
}

// ShowBindings returns bindings with *** for secret parameters.
func (v *View) ShowBindings(bindings []link.Binding) []link.Binding {
	shown := make([]link.Binding, len(bindings))
	for i, b := range bindings {
		shown[i] = link.Binding{Filter: b.Filter, Params: v.filters[b.Filter].ShowParams(b.Params)}
	}
	return shown
}
