package apply

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"suodi/control/cli/command"
	"suodi/control/cli/filters"
	"suodi/control/cli/platforms"
	"suodi/control/client"
	"suodi/control/feature/filters/vetting"
	"suodi/wasm/visit"
)

// identify sets the name under which the API stores a thing, and adds to a
// filter's fields the source or hash of the version in force.
func (d *declared) identify(ctx context.Context, s *command.Session, is map[string]any) error {
	switch d.kind.name {
	case "link": // whose domain may fold case
		d.name = fmt.Sprintf("%v/%v", is["domain"], is["slug"])
	case filterKind.name:
		if is["current"] == 0.0 {
			return nil // no version is in force
		}
		var version struct{ Source, Hash string }
		if _, err := s.Do(ctx, client.Call{Method: http.MethodGet, Path: fmt.Sprintf("%s/versions/%v", d.path(), is["current"])}, &version); err != nil {
			return err
		}
		is["rules"], is["module"] = version.Source, version.Hash
	}
	return nil
}

// compareChain plans the change of the chain: its order and the filters'
// parameters.
func (a *applying) compareChain(ctx context.Context) error {
	gone := map[string]bool{} // from the chain
	_, removals := a.removals()
	for _, c := range removals {
		if name, ok := filterOf(c.Thing); ok {
			gone[name] = true
		}
	}
	for _, d := range a.things {
		if name, ok := filterOf(d.String()); ok && a.chain != nil && a.chain.at(name) < 0 {
			gone[name] = true
		}
	}
	if a.chain == nil && len(gone) == 0 {
		return nil // the chain does not change
	}
	var is struct {
		Filters []string
		Params  map[string]any
	}
	got, err := a.Session.Do(ctx, client.Call{Method: http.MethodGet, Path: chainPath}, &is)
	if err != nil {
		return a.Explain(err)
	}
	c := &change{Action: alteration, Thing: "chain", etag: got.ETag(), order: is.Filters}
	wanted := a.chain.order(is.Filters, func(name string) bool { return gone[name] })
	if !slices.Equal(wanted, is.Filters) {
		c.Fields = append(c.Fields, difference{Field: "filters", Is: is.Filters, Wanted: wanted})
	}
	params := map[string]any{}
	if a.chain != nil {
		c.Place = a.chain.place
		for _, one := range a.chain.places {
			if one.Params != nil && !equal(one.Params, is.Params[one.Name]) {
				params[one.Name] = one.Params
				found := difference{Field: chainParams + one.Name, Is: is.Params[one.Name], Wanted: one.Params}
				c.Fields = append(c.Fields, found)
			}
		}
	}
	if len(c.Fields) > 0 {
		c.is = map[string]any{"filters": wanted, "params": params}
		a.different++
		a.changes = append(a.changes, c)
	}
	return nil
}

// checkRules compiles the rule sets to push and runs their tests, so that
// mistakes are found before anything is changed. If platforms change as well,
// which rules may name, the control plane does this.
func (a *applying) checkRules(ctx context.Context) error {
	changed := a.changesOf(filterKind.name)
	if len(changed) == 0 || len(a.changesOf("platform")) > 0 {
		return nil
	}
	catalog, err := platforms.Catalog(ctx, a.Line)
	if err != nil {
		return err
	}
	for _, c := range changed {
		if !filters.IsModule(c.declared.source) {
			c.wrong = checkRuleSet(ctx, c, catalog)
		}
	}
	return nil
}

func checkRuleSet(ctx context.Context, c *change, catalog *visit.Catalog) error {
	set, err := vetting.Compile(c.declared.source, catalog)
	if err != nil {
		return filters.Mistaken(c.Place, "", err)
	}
	failures, err := set.Test(ctx)
	if err != nil {
		return filters.Mistaken(c.Place, "", err)
	}
	if len(failures) == 0 {
		return nil
	}
	p := &client.Problem{Title: "failed", Detail: "the rule set fails its own tests"}
	for _, f := range failures {
		p.Errors = append(p.Errors, client.FieldError{Location: fmt.Sprintf("body:%d", f.Line), Message: fmt.Sprintf("test %q: expected %s, got %s", f.Name, f.Want, f.Got)})
	}
	return command.Refuse(p, filters.DescribeMistakes(p, c.Place))
}
