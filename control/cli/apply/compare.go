package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"suodi/control/cli/command"
	"suodi/control/cli/links"
	"suodi/control/cli/output"
	"suodi/control/client"
)

// change is what apply does to one thing.
type change struct {
	Action string       `json:"action"`
	Thing  string       `json:"thing"`
	Fields []difference `json:"fields,omitempty"`
	Place  string       `json:"declared_at,omitempty"`

	declared *declared
	etag     string
	is       map[string]any // as the API has it; of the chain: the request's body
	order    []string       // of the chain: its filters so far
	wrong    error          // why it cannot be made
	adopts   bool           // the thing belongs to no declaration yet
}

// compareAll plans the changes of all declared things.
func (a *applying) compareAll(ctx context.Context) error {
	existing, err := a.readExisting(ctx)
	if err != nil {
		return err
	}
	a.existing = existing
	found, adopts := make([]*change, len(a.things)), make([]bool, len(a.things))
	err = command.Parallel(ctx, command.MaxParallel, len(a.things), func(ctx context.Context, i int) (err error) {
		found[i], adopts[i], err = a.compare(ctx, a.things[i])
		return err
	})
	for i, c := range found {
		if adopts[i] {
			a.adopted = append(a.adopted, cmp.Or(a.things[i].from, a.things[i].String()))
		}
		if c == nil {
			continue
		}
		if c.wrong != nil {
			a.note(c.wrong)
			continue
		}
		c.adopts = adopts[i]
		a.changes = append(a.changes, c)
		if c.Action == alteration {
			a.different++
		} else {
			a.created++
		}
	}
	return err
}

// compare plans the change of a declared thing, nil when it is up to date. It
// reports whether the thing is adopted, having had no owner.
func (a *applying) compare(ctx context.Context, d *declared) (c *change, adopts bool, err error) {
	is, etag, err := a.get(ctx, d)
	if d.formerly != "" && (errors.Is(err, client.ErrNotFound) || err == nil && a.existing.nameOf(d.former()) == fmt.Sprintf("%v/%v", is["domain"], is["slug"])) {
		if was, tag, missing := a.get(ctx, d.former()); missing == nil {
			is, etag, err, d.from = was, tag, nil, fmt.Sprintf("link %v/%v", was["domain"], was["slug"])
		}
	}
	if errors.Is(err, client.ErrNotFound) {
		c, err = a.compareMissing(ctx, d)
		return c, false, err
	}
	asked := d.name
	if err == nil && d.from == "" {
		err = d.identify(ctx, a.Session, is)
	}
	if err != nil && !isRefusal(err) {
		return nil, false, fmt.Errorf("%s: %w", d.place, a.Explain(err))
	}
	if err != nil {
		return wrong(fmt.Errorf("%s: %w", d.place, a.Explain(err)))
	}
	if err := d.complete(is); err != nil {
		return wrong(err)
	}
	owner := a.owned[cmp.Or(d.from, d.String())]
	switch {
	case d.kind.free:
		owner = a.owner
	case owner != a.owner && d.kind.name == "link" && d.from == "" && keyOf(asked).Slug.Fold() != keyOf(d.name).Slug.Fold():
		return wrong(fmt.Errorf("%s: %s is an alias of %s; declare the link by its own slug, or remove the alias", d.place, asked, d))
	case owner != "" && owner != a.owner:
		return wrong(fmt.Errorf("%s: %s already belongs to the declaration %s; remove it from one of the two", d.place, d, owner))
	case owner == "" && !a.adopt:
		return wrong(fmt.Errorf("%s: %s already exists and does not belong to a declaration; add --adopt to take it over", d.place, cmp.Or(d.from, d.String())))
	}
	if d.kind.name == "link" {
		d.fields = keepPictures(keepGroups(d.fields, is), is)
	}
	if fields := a.differences(d, is); len(fields) > 0 || d.from != "" {
		c = &change{Action: alteration, Thing: d.String(), Fields: fields, Place: d.place, declared: d, etag: etag, is: is}
	}
	return c, owner == "", nil
}

// wrong returns a mistake as a change that cannot be made.
func wrong(err error) (*change, bool, error) { return &change{wrong: err}, false, nil }

// compareMissing plans how a thing that does not exist is created. A link in the
// trash, such as a pruned one, still holds its slug: it is restored.
func (a *applying) compareMissing(ctx context.Context, d *declared) (*change, error) {
	c := &change{Action: creation, Thing: d.String(), Place: d.place, declared: d}
	if d.kind.name == "link" && (!a.existing.knows(d) || a.existing.trash[a.existing.nameOf(d)]) {
		is := map[string]any{}
		got, err := a.Session.Do(ctx, client.Call{Method: http.MethodGet, Path: command.PathOf(links.TrashPath, keyOf(d.name))}, &is)
		switch {
		case err == nil:
			d.fields = keepPictures(keepGroups(d.fields, is), is)
			c.Action, c.Fields, c.etag, c.is = restoration, a.differences(d, is), got.ETag(), is
		case !errors.Is(err, client.ErrNotFound):
			return nil, fmt.Errorf("%s: %w", d.place, a.Explain(err))
		}
	}
	return c, nil
}

// collectRemovals finds owned things that are not declared any more. If the files, or one of
// them, declare nothing at all, that is taken for a mistake, such as a failed checkout.
func (a *applying) collectRemovals() error {
	still := map[string]bool{}
	for _, d := range a.things {
		still[d.String()], still[d.from] = true, true
	}
	for thing, owner := range a.owned {
		if owner == a.owner && !still[thing] {
			a.left = append(a.left, thing)
		}
	}
	// Dependents are removed first.
	slices.SortFunc(a.left, func(x, y string) int { return cmp.Or(rank(y)-rank(x), strings.Compare(x, y)) })
	if !a.prune {
		return nil
	}
	if len(a.left) > 0 && a.declaresNothing() {
		return fmt.Errorf("%s declares nothing, and --prune would remove everything that belongs to %s (%s): are its files missing? "+
			"To remove everything, add a file with the line `links: []`", strings.Join(a.roots, ", "), a.owner, output.Count(len(a.left), "object"))
	}
	if len(a.left) > 0 && a.vacant != "" {
		return fmt.Errorf("%s declares nothing, and --prune would remove %s: is the file complete? If this is intended, delete the file or write `links: []` in it",
			a.vacant, output.Count(len(a.left), "object"))
	}
	for _, thing := range a.left {
		if list := kinds[max(rank(thing), 0)].list; a.hollow[list] != "" {
			return fmt.Errorf("%s: %s has no entries, and --prune would remove %s; if this is intended, write `%s: []`", a.hollow[list], list, thing, list)
		}
		a.changes = append(a.changes, &change{Action: removal, Thing: thing})
	}
	return nil
}
