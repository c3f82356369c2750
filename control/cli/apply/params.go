package apply

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"suodi/control/cli/command"
	"suodi/control/cli/filters"
	"suodi/control/client"
	"suodi/wasm/meter"
)

// The API shows a filter's secret parameters as ***. So apply cannot compare them itself, and must not show what the
// files have for them.

const maskedValue = "***"

// chainParams begins the name of the chain's field with one filter's parameters.
const chainParams = "params."

// mapParams returns a copy of a field's value in which each parameter of a filter has been replaced.
func mapParams(field string, value any, replace func(filter, param string, value any) any) any {
	object, _ := value.(map[string]any)
	list, _ := value.([]any)
	filter, isParams := strings.CutPrefix(field, chainParams)
	switch {
	case isParams && object != nil:
		params := map[string]any{}
		for name, one := range object {
			params[name] = replace(filter, name, one)
		}
		return params
	case field == "fields" && object["filters"] != nil: // of a template
		fields := maps.Clone(object)
		fields["filters"] = mapParams("filters", object["filters"], replace)
		return fields
	case field == "filters" && list != nil:
		bindings := slices.Clone(list)
		for i, one := range list {
			if binding, _ := one.(map[string]any); binding["params"] != nil {
				binding = maps.Clone(binding)
				name, _ := binding["name"].(string)
				binding["params"] = mapParams(chainParams+name, binding["params"], replace)
				bindings[i] = binding
			}
		}
		return bindings
	}
	return value
}

// paramName names a parameter of a filter.
type paramName struct{ filter, param string }

// maskedParams returns the parameters that the API has masked in a field.
func (d difference) maskedParams() map[paramName]bool {
	masked := map[paramName]bool{}
	mapParams(d.Field, d.Is, func(filter, param string, value any) any {
		if value == maskedValue {
			masked[paramName{filter, param}] = true
		}
		return value
	})
	return masked
}

// wantedWithout returns a field's wanted value with *** for some parameters.
func (d difference) wantedWithout(isSecret func(paramName) bool) any {
	return mapParams(d.Field, d.Wanted, func(filter, param string, value any) any {
		if isSecret(paramName{filter, param}) {
			return maskedValue
		}
		return value
	})
}

// isOnlyMasked reports whether a field of a change differs in nothing but what the API has masked.
func (a *applying) isOnlyMasked(c *change, found difference) bool {
	masked := found.maskedParams()
	if len(masked) == 0 || c.Action != alteration {
		return false
	}
	wanted := found.wantedWithout(func(name paramName) bool { return masked[name] })
	if c.declared == nil {
		return equal(wanted, found.Is)
	}
	alike := *c.declared
	alike.fields = map[string]any{found.Field: wanted}
	return len(a.differences(&alike, c.is)) == 0
}

// dropSameSecrets takes the fields out of the plan that only seem to differ, because they have secret parameters.
func (a *applying) dropSameSecrets(ctx context.Context) error {
	hasSecrets := func(c *change) bool {
		return slices.ContainsFunc(c.Fields, func(found difference) bool { return a.isOnlyMasked(c, found) })
	}
	doubtful := slices.DeleteFunc(slices.Clone(a.changes), func(c *change) bool { return !hasSecrets(c) })
	if len(doubtful) == 0 {
		return nil
	}
	if err := a.readAPI(ctx); err != nil || !a.api.tries("create-link") {
		return err
	}
	err := command.Parallel(ctx, command.MaxParallel, len(doubtful), func(ctx context.Context, i int) error {
		return a.keepDifferent(ctx, doubtful[i])
	})
	planned := len(a.changes)
	a.changes = slices.DeleteFunc(a.changes, func(c *change) bool {
		isRenamed := c.declared != nil && c.declared.from != ""
		return c.Action == alteration && len(c.Fields) == 0 && !isRenamed
	})
	a.different -= planned - len(a.changes)
	return err
}

// keepDifferent leaves a change the fields of which the control plane does not say that they are the same.
func (a *applying) keepDifferent(ctx context.Context, c *change) error {
	var different []difference
	for _, found := range c.Fields {
		if !a.isOnlyMasked(c, found) {
			different = append(different, found)
			continue
		}
		call := c.settingOnly(found)
		call.Change.DryRun, call.Change.Owner = true, a.asOwnerOf(c).owner
		got, err := a.Session.Do(ctx, call, nil)
		if err != nil && !errors.As(err, new(*client.Problem)) { // A refusal comes again when the change is tried.
			return a.failed(c, err)
		}
		if !got.HasSameParams() {
			different = append(different, found)
		}
	}
	c.Fields = different
	return nil
}

// settingOnly returns the request that makes one of a change's fields what it is to be.
func (c *change) settingOnly(found difference) client.Call {
	if c.declared == nil {
		params := map[string]any{strings.TrimPrefix(found.Field, chainParams): found.Wanted}
		body := map[string]any{"filters": c.order, "params": params}
		return client.Call{Method: http.MethodPut, Path: chainPath, Body: body}
	}
	alone := *c.declared
	alone.fields = map[string]any{found.Field: found.Wanted}
	if alone.kind.name != "link" {
		return alone.request((&change{declared: &alone, is: c.is}).wanted(), "")
	}
	if from, isRenamed := strings.CutPrefix(alone.from, "link "); isRenamed {
		alone.name = from
	}
	return client.Call{Method: http.MethodPatch, Path: alone.path(), Body: alone.fields}
}

// shownChanges returns the planned changes without the values of secret parameters.
func (a *applying) shownChanges(ctx context.Context) []*change {
	plain := map[string]map[string]bool{}
	isPlain := func(name paramName) bool {
		if plain[name.filter] == nil {
			plain[name.filter] = a.plainParams(ctx, name.filter)
		}
		return plain[name.filter][name.param]
	}
	shown := make([]*change, len(a.changes))
	for i, c := range a.changes {
		shown[i] = new(*c)
		shown[i].Fields = nil
		for _, found := range c.Fields {
			if a.isOnlyMasked(c, found) {
				found = difference{Field: found.Field, Hidden: true}
			}
			masked := found.maskedParams()
			found.Wanted = found.wantedWithout(func(name paramName) bool { return masked[name] || !isPlain(name) })
			shown[i].Fields = append(shown[i].Fields, found)
		}
	}
	return shown
}

// plainParams returns the parameters of a filter that are known not to be secret, in the cluster and in the files.
func (a *applying) plainParams(ctx context.Context, filter string) map[string]bool {
	plain := map[string]bool{}
	for _, d := range a.things {
		if d.kind.name == filterKind.name && d.name == filter {
			plain = plainParamsOf(d.source)
		}
	}
	stored, _, err := a.GetFilter(ctx, client.GetFilterRequest{Name: filter})
	if errors.Is(err, client.ErrNotFound) {
		return plain
	}
	if err != nil { // Not everybody may read filters.
		return map[string]bool{}
	}
	for name, param := range stored.Params {
		isPlain, isDeclared := plain[name]
		plain[name] = !param.Secret && (isPlain || !isDeclared)
	}
	return plain
}

// plainParamsOf says of each parameter of a rule set or a module whether it is not secret. An invalid one has none.
func plainParamsOf(source []byte) map[string]bool {
	plain := map[string]bool{}
	if filters.IsModule(source) {
		admitted, err := meter.Admit(source, meter.Options{})
		if err != nil {
			return plain
		}
		for name, param := range admitted.Manifest.Summary().Params {
			plain[name] = !param.Secret
		}
		return plain
	}
	var rules struct {
		Params map[string]struct{ Secret bool }
	}
	if yaml.Unmarshal(source, &rules) != nil {
		return plain
	}
	for name, param := range rules.Params {
		plain[name] = !param.Secret
	}
	return plain
}
