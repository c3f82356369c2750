package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"suodi/control/cli/command"
	"suodi/control/cli/filters"
	"suodi/control/cli/links"
	"suodi/control/cli/output"
	"suodi/control/client"
)

// maxTaken is how many things one request may assign to a declaration.
const maxTaken = 1000

// execute makes the changes, dependencies first. After an interruption,
// applying again does the rest.
func (a *applying) execute(ctx context.Context) error {
	for things := range slices.Chunk(a.adopted, maxTaken) {
		if err := a.changeOwnership(ctx, "take", things); err != nil {
			return a.Explain(err)
		}
	}
	links, others := a.removals()
	for _, step := range []struct {
		changes []*change
		do      func(context.Context, *change) error
		most    int // in parallel
	}{
		{a.changesOf("space"), a.save, 1},
		{a.changesOf("platform"), a.save, 1},
		{a.changesOf("list"), a.save, 1},
		// The chain sets the parameters of filters after they are staged and
		// before they are in force.
		{a.changesOf("filter"), a.stage, 1},
		{a.changesOf("chain"), a.putChain, 1},
		{a.changesOf("filter"), a.putInForce, 1},
		{a.changesOf("domain"), a.save, 1},
		{a.changesOf("template"), a.save, 1},
		{a.changesOf("provider"), a.save, 1},
		{a.changesOf("user"), a.save, 1},
		{a.announcements(), a.announce, 1},
		{a.changesOf("link"), a.save, command.MaxParallel},
		{a.changesOf("campaign"), a.save, 1},
		{a.changesOf("partner"), a.save, 1},
		{a.changesOf("blocklist"), a.save, 1},
		{a.changesOf("webhook"), a.save, 1},
		{a.changesOf("token"), a.save, 1},
		{links, a.remove, command.MaxParallel},
		{others, a.remove, 1},
	} {
		if err := command.Parallel(ctx, step.most, len(step.changes), func(ctx context.Context, i int) error {
			if err := step.do(ctx, step.changes[i]); err != nil {
				return a.failed(step.changes[i], err)
			}
			return nil
		}); err != nil {
			return err
		}
	}
	a.Say("done")
	return nil
}

// changesOf returns the changes of a kind other than removals.
func (a *applying) changesOf(kind string) (changes []*change) {
	for _, c := range a.changes {
		if of, _, _ := strings.Cut(c.Thing, " "); of == kind && c.Action != removal {
			changes = append(changes, c)
		}
	}
	return changes
}

// removals returns the removals: links, which are independent of each other, and the
// others in their order.
func (a *applying) removals() (links, others []*change) {
	for _, c := range a.changes {
		switch {
		case c.Action != removal:
		case strings.HasPrefix(c.Thing, "link "):
			links = append(links, c)
		default:
			others = append(others, c)
		}
	}
	return links, others
}

// failed explains why a change could not be made, and where it is declared.
func (a *applying) failed(c *change, err error) error {
	if p := (*client.Problem)(nil); c.declared != nil && c.declared.source != nil && errors.As(err, &p) && filters.IsMistake(p) {
		return command.Refuse(p, filters.DescribeMistakes(p, c.Place))
	}
	where := c.Thing
	if c.Place != "" {
		where = c.Place + ": " + c.Thing
	}
	return fmt.Errorf("%s: %w", where, a.Explain(err))
}

// change sends a request in the declaration's name, so that it cannot touch what
// another one owns.
func (a *applying) change(ctx context.Context, request client.Call) error {
	_, err := a.send(ctx, request)
	return err
}

func (a *applying) send(ctx context.Context, request client.Call) (*client.Response, error) {
	request.Change.Owner, request.Change.DryRun = a.owner, a.trying
	got, err := a.Session.Do(ctx, request, nil)
	if a.trying && errors.Is(err, client.ErrDryRun) {
		return &client.Response{}, nil
	}
	return got, err
}

// decidingKinds are those whose changes decide visits.
var decidingKinds = []string{filterKind.name, listKind.name, "platform", "domain", "chain", allLinks}

// guardedChange is change for a thing that may decide visits. It makes the request anew for each try, because a body
// is read only once.
func (a *applying) guardedChange(ctx context.Context, c *change, request func() client.Call) error {
	kind, name, _ := strings.Cut(c.Thing, " ")
	if !slices.Contains(decidingKinds, kind) {
		return a.change(ctx, request())
	}
	guarded := a.caution.Send
	if a.dry {
		guarded = a.caution.Preview
	}
	_, err := guarded(a.Line, cmp.Or(name, kind), func(guard command.Guard) (*client.Response, error) {
		call := request()
		call.Query = guard.AddTo(call.Query)
		return a.send(ctx, call)
	})
	return err
}

func (a *applying) changeOwnership(ctx context.Context, how string, things []string) error {
	return a.change(ctx, client.Call{Method: http.MethodPatch, Path: "/v1/ownerships/" + url.PathEscape(a.owner), Body: map[string]any{how: things}})
}

// wanted returns all fields that a thing is to have: declared ones override the current ones.
func (c *change) wanted() map[string]any {
	fields := map[string]any{}
	maps.Copy(fields, c.is)
	for _, field := range c.declared.kind.shown {
		delete(fields, field)
	}
	maps.Copy(fields, c.declared.fields)
	return fields
}

// save creates or changes a thing.
func (a *applying) save(ctx context.Context, c *change) error {
	if c.declared.kind.name == "link" {
		return a.putLink(ctx, c)
	}
	body := c.wanted()
	if a.trying {
		body = a.alone(body)
	}
	return a.guardedChange(ctx, c, func() client.Call { return c.declared.request(body, c.etag) })
}

func (a *applying) putLink(ctx context.Context, c *change) error {
	body := map[string]any{}
	if c.Action == creation {
		maps.Copy(body, c.declared.fields)
		body["domain"], body["slug"], _ = strings.Cut(c.declared.name, "/")
		if a.trying {
			body = a.alone(body)
		}
		err := a.change(ctx, client.Call{Method: http.MethodPost, Path: "/v1/links", Body: body})
		if p := (*client.Problem)(nil); errors.As(err, &p) && p.Status == http.StatusConflict && p.Field("body.slug") != nil {
			return links.SlugTaken(ctx, a.Session, p, body)
		}
		return err
	}
	etag, path := c.etag, c.declared.path()
	if from, renamed := strings.CutPrefix(c.declared.from, "link "); renamed {
		old := thingPath(c.declared.kind, from)
		request := client.Call{Method: http.MethodPost, Path: old + "/rename", Body: map[string]any{"slug": keyOf(c.declared.name).Slug}, IfMatch: etag}
		if err := a.change(ctx, request); err != nil || len(c.Fields) == 0 {
			return err
		}
		if etag = ""; a.trying {
			path = old
		}
	}
	if c.Action == restoration {
		if err := a.change(ctx, client.Call{Method: http.MethodPost, Path: path + "/restore", IfMatch: etag}); err != nil || len(c.Fields) == 0 {
			return err
		}
		etag = "" // restoring changed it
	}
	for _, f := range c.Fields {
		body[f.Field] = f.Wanted
	}
	if a.trying {
		body = a.alone(body)
	}
	if a.trying && c.Action == restoration { // it cannot be changed yet; a new link may have the same fields
		body["url"], body["domain"] = cmp.Or(body["url"], c.is["url"]), keyOf(c.declared.name).Domain
		return a.change(ctx, client.Call{Method: http.MethodPost, Path: "/v1/links", Body: body})
	}
	return a.change(ctx, client.Call{Method: http.MethodPatch, Path: path, Body: body, IfMatch: etag})
}

// stage pushes a filter that the chain is about to name.
func (a *applying) stage(ctx context.Context, c *change) error {
	if len(a.changesOf("chain")) == 0 {
		return nil
	}
	return a.change(ctx, pushOf(c, url.Values{}))
}

// putInForce pushes a filter and puts it in force everywhere or on trial, even while
// another version is a canary.
func (a *applying) putInForce(ctx context.Context, c *change) error {
	query := url.Values{"promote": {"all"}}
	if a.canary != "" {
		query = url.Values{"promote": {"canary"}, "percent": {fmt.Sprint(a.percent)}}
	}
	if a.chain != nil && a.chain.at(c.declared.name) < 0 {
		query.Set("chain", "no")
	}
	err := a.guardedChange(ctx, c, func() client.Call { return pushOf(c, query) })
	if err == nil && a.canary != "" && !a.trying {
		a.Say("%s is a canary on %s of visits; apply again without --canary to activate it", c.Thing, output.Percent(a.percent))
	}
	return err
}

func pushOf(c *change, query url.Values) client.Call {
	query.Set("forecast", "0")
	source := c.declared.source
	return client.Call{
		Method: http.MethodPost,
		Path:   c.declared.path(),
		Query:  query,
		Body:   client.Bytes(source, filters.MediaType(source)),
	}
}

// chainPath is the chain's path in the API.
const chainPath = "/v1/chain"

func (a *applying) putChain(ctx context.Context, c *change) error {
	put := client.Call{Method: http.MethodPut, Path: chainPath, Body: c.is, IfMatch: c.etag}
	return a.guardedChange(ctx, c, func() client.Call { return put })
}

// remove removes a thing that is not declared any more, if it still exists.
func (a *applying) remove(ctx context.Context, c *change) error {
	name, of, _ := strings.Cut(c.Thing, " ")
	at := slices.IndexFunc(kinds, func(k kind) bool { return k.name == name })
	if at < 0 {
		return fmt.Errorf("this version of suodi cannot remove %s; upgrade to a newer one", c.Thing)
	}
	path := thingPath(kinds[at], of)
	switch name {
	case "domain":
		a.stays(c, "apply does not delete domains")
	case "platform":
		is, etag, err := a.ReadWhole(ctx, path, kinds[at].shown...)
		if err != nil {
			return err
		}
		is["retired"] = true
		put := client.Call{Method: http.MethodPut, Path: path, Body: is, IfMatch: etag}
		if err := a.guardedChange(ctx, c, func() client.Call { return put }); err != nil {
			return err
		}
	default:
		err := a.change(ctx, client.Call{Method: http.MethodDelete, Path: path})
		if p := (*client.Problem)(nil); name == filterKind.name && errors.As(err, &p) && p.Status == http.StatusConflict {
			a.stays(c, p.Detail)
			break
		}
		if !errors.Is(err, client.ErrNotFound) { // otherwise it is gone
			return err
		}
	}
	return a.changeOwnership(ctx, "release", []string{c.Thing})
}

// stays tells why a thing is not removed.
func (a *applying) stays(c *change, why string) {
	if !a.trying {
		a.Say("%s was kept: %s", c.Thing, why)
	}
}
