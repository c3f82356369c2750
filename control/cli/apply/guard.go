package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"suodi/control/cli/output"
	"suodi/control/client"
)

// The control plane questions neither a change of one link nor a block list. A declaration may have many of both, which
// nobody looks at one by one.

const (
	// allLinks is the thing that stands for the changes of all links, and the name that confirms them.
	allLinks = "links"
	// maxAnnounced is how many changes of links the control plane judges together.
	maxAnnounced = 5000
)

// decidingFields are those of a link that decide whose visits are let through.
var decidingFields = []string{
	"state", "not_before", "not_after", "fallback_url", "aliases", "forward",
	"allow", "guard", "tags", "campaign", "filters",
}

// announcements returns the requests that tell the guard about the changes of existing links. An older control plane
// gets none.
func (a *applying) announcements() (all []*change) {
	if a.api == nil || !a.api.hasParameter("announce-link-changes", "strict") {
		return nil
	}
	var missing map[string]bool
	if a.trying {
		missing = a.creations()
	}
	var links []map[string]any
	for _, c := range a.changes {
		if announced := announcementOf(c); announced != nil {
			links = append(links, without(announced, missing))
		}
	}
	for some := range slices.Chunk(links, maxAnnounced) {
		all = append(all, &change{Action: alteration, Thing: allLinks, is: map[string]any{"links": some}})
	}
	return all
}

// announcementOf returns what a change does to the visits of an existing link, or nil if it does nothing to them.
func announcementOf(c *change) map[string]any {
	kind, name, _ := strings.Cut(c.Thing, " ")
	if kind != "link" || c.Action == creation || c.Action == restoration {
		return nil
	}
	announced := map[string]any{}
	if c.Action == removal {
		announced["deleted"] = true
	} else {
		name = cmp.Or(strings.TrimPrefix(c.declared.from, "link "), name)
	}
	for _, f := range c.Fields {
		if slices.Contains(decidingFields, f.Field) {
			announced[f.Field] = f.Wanted
		}
	}
	if c.declared != nil && c.declared.from != "" {
		delete(announced, "aliases") // They go with the new slug, which the link does not have yet.
	}
	if len(announced) == 0 {
		return nil
	}
	key := keyOf(name)
	announced["domain"], announced["slug"] = key.Domain, key.Slug
	return announced
}

// announce has the guard judge changes of links. If it cannot, as for a token that is limited to a domain, that stops
// only a strict run.
func (a *applying) announce(ctx context.Context, c *change) error {
	call := client.Call{Method: http.MethodPost, Path: "/v1/guard/links", Body: c.is, NoKey: true, Repeatable: true}
	err := a.guardedChange(ctx, c, func() client.Call { return call })
	problem, isProblem := errors.AsType[*client.Problem](err)
	if !isProblem || problem.Type == client.NeedsConfirmation {
		return err
	}
	isWarnedLater := a.trying && !a.dry && !a.caution.Strict
	isMistake := a.trying && errors.Is(err, client.ErrInvalid) // The link that has it names it.
	if isWarnedLater || isMistake {
		return nil
	}
	risk := fmt.Sprintf("it is unknown whether these changes would refuse many visitors; %s", a.Explain(err))
	return a.caution.Heed(a.Line, allLinks, risk, false)
}

// heedBlocked asks or warns if a block list would block existing links by new entries.
func (a *applying) heedBlocked(ctx context.Context, c *change) error {
	changesEntries := slices.ContainsFunc(c.Fields, func(f difference) bool { return f.Field == "entries" })
	hasNewEntries := c.Action == creation || changesEntries
	if !hasNewEntries || !a.api.hasParameter("put-blocklist", "dry_run") {
		return nil
	}
	call := c.declared.request(c.wanted(), "")
	call.Query.Set("dry_run", "true")
	call.Endless = true // It reads all links.
	var answer struct{ Effect client.BlockEffect }
	_, err := a.Session.Do(ctx, call, &answer)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		risk := fmt.Sprintf("it is unknown whether it blocks links; %s", a.Explain(err))
		return a.caution.Heed(a.Line, c.declared.name, risk, false)
	}
	if answer.Effect.Blocked == 0 {
		return nil
	}
	risk := "it blocks " + output.Count(answer.Effect.Blocked, "existing link")
	return a.caution.Heed(a.Line, c.declared.name, risk, !a.dry)
}
