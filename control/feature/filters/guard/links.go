package guard

import (
	"context"
	"slices"

	"suodi/control/feature/filters/forecast"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// LinkChange returns a link as it would be, or nil if it would be deleted. It leaves its argument as it is.
type LinkChange func(*link.Link) *link.Link

// missesAll reports whether a change is only about links that none of some visits went to.
func (c Change) missesAll(visits []forecast.Sample) bool {
	return c.Make == nil && len(c.visitedLinks(visits)) == 0
}

// visitedLinks returns the links that a change is about and some visits went to, each once.
func (c Change) visitedLinks(visits []forecast.Sample) (keys []link.Key) {
	for i := range visits {
		if key := visits[i].Link; c.Links[key] != nil && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// make makes the change on a draft. Of its links, those that the state refuses stay as they are.
func (c *comparison) make(ctx context.Context, draft rehearsal, recent []forecast.Sample) error {
	if c.change.Make != nil {
		return c.change.Make(ctx, draft)
	}
	c.deleted = map[link.Key]bool{}
	keys := c.change.visitedLinks(recent)
	command := &statepb.Command{}
	err := state.GetLinks(draft, keys, func(i int, stored *link.Link) {
		changed := c.change.Links[keys[i]](stored)
		c.deleted[keys[i]] = changed == nil
		command.Operations = append(command.Operations, operationOn(stored, changed))
	})
	if err != nil || len(command.GetOperations()) == 0 {
		return err
	}
	_, err = draft.Propose(ctx, command)
	return err
}

func operationOn(stored, changed *link.Link) *statepb.Operation {
	if changed == nil {
		deletion := &statepb.DeleteLink{Domain: string(stored.Domain), Slug: string(stored.Slug)}
		return &statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: deletion}}
	}
	update := &statepb.UpdateLink{Link: state.FromLink(changed), Expected: feed.FromRevision(stored.Revision)}
	return &statepb.Operation{Operation: &statepb.Operation_UpdateLink{UpdateLink: update}}
}

// harmOfLoss returns the harm to a visit that does not find its link any more. It gets another link, or else nothing
// that it came for, even if an origin or the domain's fallback answers.
func (c *comparison) harmOfLoss(before, after *fate) (harm, cause) {
	var why string
	switch {
	case c.deleted[before.link]:
		why = deletedLink
	case c.change.Links != nil:
		why = otherPath
	case c.rerouting == nil: // AssessRerouting finds it, and only what filters do to it is of interest here.
		if after.isRefused && after.by.filter != "" {
			return refused, after.by
		}
		return unharmed, cause{}
	case c.rerouting.StopsFolding && before.link.Domain == c.rerouting.Domain:
		why = otherCase
	default:
		why = otherDomain
	}
	if after.link == (link.Key{}) && after.detour == "" {
		return refused, cause{noFilter: why}
	}
	return diverted, cause{noFilter: why}
}
