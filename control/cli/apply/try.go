package apply

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"suodi/control/cli/command"
	"suodi/control/cli/filters"
	"suodi/control/cli/output"
	"suodi/control/client"
)

// maxMistakes is how many mistakes are shown.
const maxMistakes = 50

// isRefusal reports whether the API refused a request for what it asks, so that others may still be accepted.
func isRefusal(err error) bool {
	return slices.ContainsFunc([]error{client.ErrInvalid, client.ErrForbidden, client.ErrNotFound, client.ErrConflict}, func(one error) bool { return errors.Is(err, one) })
}

// try asks the control plane whether it would accept each change, before anything is changed, and notes all that it
// would refuse. Of control planes that cannot tell, only the fields' names are known.
func (a *applying) try(ctx context.Context) error {
	if len(a.changes)+len(a.adopted) == 0 {
		return nil
	}
	if err := a.readAPI(ctx); err != nil {
		return err
	}
	a.trying = true
	defer func() { a.trying = false }()
	changes := slices.Concat(a.changes, a.announcements())
	found := make([]error, len(changes))
	err := command.Parallel(ctx, command.MaxParallel, len(changes), func(ctx context.Context, i int) error {
		c := changes[i]
		if found[i] = c.wrong; c.declared != nil && c.wrong == nil {
			found[i] = a.unknownField(c)
		}
		if found[i] != nil || !a.api.tries("create-link") {
			return nil
		}
		err := a.asOwnerOf(c).tryOne(ctx, c)
		if err == nil {
			return nil
		}
		err = a.failed(c, err)
		if !isRefusal(err) {
			return err
		}
		found[i] = err
		return nil
	})
	if err == nil && a.api.tries("create-link") {
		for things := range slices.Chunk(a.adopted, maxTaken) {
			if err := a.changeOwnership(ctx, "take", things); isRefusal(err) {
				a.note(a.Explain(err))
			} else if err != nil {
				return a.Explain(err)
			}
		}
	}
	a.mistakes = append(a.mistakes, slices.DeleteFunc(found, func(err error) bool { return err == nil })...)
	return err
}

// readAPI reads what the control plane knows.
func (a *applying) readAPI(ctx context.Context) error {
	_, err := a.Session.Do(ctx, client.Call{Method: http.MethodGet, Path: "/openapi.json"}, &a.api)
	return a.Explain(err)
}

// asOwnerOf returns who may try a change. What is to be adopted cannot be changed in the declaration's name yet.
func (a *applying) asOwnerOf(c *change) *applying {
	if !c.adopts {
		return a
	}
	nobody := *a
	nobody.owner = ""
	return &nobody
}

// tryOne asks whether a change would be accepted. Of what the same files change before, such as the platforms that
// a filter names, the control plane does not know yet.
func (a *applying) tryOne(ctx context.Context, c *change) error {
	kind, _, _ := strings.Cut(c.Thing, " ")
	switch {
	case c.Action == removal:
		return a.tryRemoval(ctx, c)
	case kind == allLinks:
		return a.announce(ctx, c)
	case kind == blocklistKind.name:
		if err := a.save(ctx, c); err != nil {
			return err
		}
		return a.heedBlocked(ctx, c)
	case kind == "chain":
		if len(a.changesOf(filterKind.name)) > 0 {
			return nil
		}
		return a.putChain(ctx, c)
	case kind == filterKind.name:
		if len(a.changesOf("platform")) > 0 {
			return nil
		}
		err := a.putInForce(ctx, c)
		if p := (*client.Problem)(nil); len(a.changesOf("chain")) > 0 && errors.Is(err, client.ErrConflict) && errors.As(err, &p) && p.Type != client.NeedsConfirmation {
			return nil // for parameters that the chain gives it first
		}
		return err
	}
	return a.save(ctx, c)
}

// tryRemoval asks whether a removal would be accepted. A list goes only after the rules that use it.
func (a *applying) tryRemoval(ctx context.Context, c *change) error {
	refusal := a.remove(ctx, c)
	name, isList := strings.CutPrefix(c.Thing, listKind.name+" ")
	if !isList || !errors.Is(refusal, client.ErrConflict) {
		return refusal
	}
	list, _, err := a.GetList(ctx, client.GetListRequest{Name: name})
	if err != nil {
		return err
	}
	for _, filter := range list.UsedBy {
		if !a.frees(filter, name) {
			return refusal
		}
	}
	return nil
}

// frees reports whether a filter is removed, or gets rules that do not name a list. A module may still ask for it.
func (a *applying) frees(filter, list string) bool {
	return slices.ContainsFunc(a.changes, func(c *change) bool {
		if c.Thing != filterKind.name+" "+filter {
			return false
		}
		if c.Action == removal {
			return true
		}
		source := c.declared.source
		return !filters.IsModule(source) && !bytes.Contains(source, []byte("lists."+list))
	})
}

// mistakes returns one error for all; nil for none.
func mistakes(found []error) error {
	if len(found) < 2 {
		return errors.Join(found...)
	}
	p := &client.Problem{Title: "failed", Detail: output.Count(len(found), "mistake") + "; nothing was changed"}
	lines := []string{p.Detail + ":"}
	for _, err := range found {
		p.Errors = append(p.Errors, client.FieldError{Message: err.Error()})
		lines = append(lines, "  "+err.Error())
	}
	if more := len(lines) - 1 - maxMistakes; more > 0 {
		lines = append(lines[:maxMistakes+1], fmt.Sprintf("  and %d more", more))
	}
	return command.Refuse(p, strings.Join(lines, "\n"))
}

// references are the fields that name other things, with their kinds.
var references = map[string]string{
	"domain": "domain ", "domains": "domain ", "template": "template ", "space": "space ", "allow": "platform ", "guard": "platform ", "filters": "filter ",
}

// alone returns a thing's fields without references to things that the same files create: until those exist,
// the control plane would refuse them.
func (a *applying) alone(fields map[string]any) map[string]any { return without(fields, a.creations()) }

// creations reports for each thing that changes whether it is created.
func (a *applying) creations() map[string]bool {
	created := map[string]bool{}
	for _, c := range a.changes {
		created[c.Thing] = c.Action == creation
	}
	return created
}

func without(fields map[string]any, created map[string]bool) map[string]any {
	fields = maps.Clone(fields)
	for field, value := range fields {
		kind := references[field]
		switch value := value.(type) {
		case string:
			if kind != "" && created[kind+value] {
				delete(fields, field)
			}
		case map[string]any:
			if field == "fields" { // of a template
				fields[field] = without(value, created)
			}
		case []any:
			list := []any{}
			for _, one := range value {
				inner, ok := one.(map[string]any)
				switch {
				case ok && field == "filters" && created[kind+fmt.Sprint(inner["name"])], !ok && kind != "" && created[kind+fmt.Sprint(one)]:
				case ok && field == "roles":
					list = append(list, without(inner, created))
				default:
					list = append(list, one)
				}
			}
			fields[field] = list
		}
	}
	return fields
}
