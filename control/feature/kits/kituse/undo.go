package kituse

import (
	"slices"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// regretTime is for how long after the use of a kit its links are unlikely to have been printed or sent to anybody.
const regretTime = time.Hour

// IsRecent reports whether undoing a use may free its slugs, provided that nobody has visited them.
func IsRecent(usedAt, now time.Time) bool { return now.Sub(usedAt) < regretTime }

// Undo deletes what one use of a kit has created.
type Undo struct {
	ID string
	// Revision is that of the use. Whatever has another one has been changed since, and is kept.
	Revision  link.Revision
	Campaigns []string
	Links     []link.Key
	// FreeSlugs deletes the links for good. Otherwise they go to the trash.
	FreeSlugs bool
}

// Operations returns the operations that delete the campaigns, the links, and the record of the use.
func (u *Undo) Operations() []*statepb.Operation {
	unchanged := feed.FromRevision(u.Revision)
	var operations []*statepb.Operation
	for _, name := range u.Campaigns {
		remove := &statepb.DeleteCampaign{Name: name, Expected: unchanged}
		operation := &statepb.Operation{Operation: &statepb.Operation_DeleteCampaign{DeleteCampaign: remove}}
		operations = append(operations, operation)
	}
	for _, key := range u.Links {
		remove := &statepb.DeleteLink{
			Domain:   string(key.Domain),
			Slug:     string(key.Slug),
			Expected: unchanged,
			Release:  u.FreeSlugs,
		}
		operation := &statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: remove}}
		operations = append(operations, operation)
	}
	forget := &statepb.Operation_DeleteKitUse{DeleteKitUse: &statepb.DeleteKitUse{Name: u.ID}}
	return append(operations, &statepb.Operation{Operation: forget})
}

// Kept returns the names of the campaigns and links that are still there, given the result of Operations.
func (u *Undo) Kept(result *statepb.Result) []string {
	names := slices.Clone(u.Campaigns)
	for _, key := range u.Links {
		names = append(names, key.String())
	}
	kept := []string{}
	for i, outcome := range result.GetOutcomes() {
		wasGone := outcome.GetRefusal() == statepb.Refusal_REFUSAL_NOT_FOUND
		if i < len(names) && state.Refused(outcome) != nil && !wasGone {
			kept = append(kept, names[i])
		}
	}
	return kept
}
