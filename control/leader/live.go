package leader

import (
	"context"
	"time"

	"suodi/control/access/auth"
	"suodi/control/cluster"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// remind notifies staff each morning, through webhooks, which groups of live codes need a new
// code. The morning is in the default domain's time zone.
func remind(r raftstore.Reader, now time.Time) (*statepb.Operation, error) {
	op, err := state.Reminder(r, now)
	if err != nil || op == nil {
		return nil, err
	}
	return &statepb.Operation{Operation: &statepb.Operation_RemindLive{RemindLive: op}}, nil
}

// slotLinks returns a function that makes the links, at the console's address, with
// which staff replace a group's code.
func slotLinks(node *cluster.Node, console string) func(ctx context.Context, domain, slug string, slot uint32) string {
	return func(ctx context.Context, domain, slug string, slot uint32) string {
		var secret []byte
		var code *link.Link
		read := func(r raftstore.Reader) (err error) {
			if code, err = state.GetLink(r, link.Key{Domain: link.Domain(domain), Slug: link.Slug(slug)}); err == nil {
				secret, err = state.LiveSecret(r)
			}
			return err
		}
		if err := node.ReadLocal(ctx, read); err == nil && secret == nil {
			if _, err := node.Propose(ctx, &statepb.Command{Actor: "system", Operations: []*statepb.Operation{state.NewLiveSecret(nil)}}); err == nil {
				_ = node.ReadLocal(ctx, read) // without a secret the link leads to the list of groups
			}
		}
		if secret == nil || code == nil {
			return console + "/groups"
		}
		return console + "/replace#" + auth.SlotPass{Domain: domain, Slug: slug, Link: code.ID, Slot: slot, Expires: node.Now().Add(auth.SlotPassTime)}.Sign(secret)
	}
}
