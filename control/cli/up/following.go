package up

import (
	"context"
	"path/filepath"
	"time"

	"suodi/control/lib/configfile"
	"suodi/control/protocol/identity"
)

// followWait is how long the edge may take to follow the control node: it may renew its certificate
// before.
const followWait = 20 * time.Second

// awaitEdge waits until the edge follows the cluster, and says so if it does not: new links would not
// work.
func (u *up) awaitEdge(ctx context.Context, at places) error {
	has, err := configfile.Values(at.edgeFile)
	if err != nil || u.followWait == 0 {
		return err
	}
	id := has["id"]
	if keys, err := identity.Open(filepath.Join(has["data"], "identity"), nil); err == nil {
		id = keys.ID().Node
	}
	ctx, cancel := context.WithTimeout(ctx, u.followWait)
	defer cancel()
	for {
		fleet, _, err := u.session.ListFleet(ctx)
		if err == nil {
			for i := range fleet.Edges {
				if id == "" || fleet.Edges[i].ID == id {
					return nil
				}
			}
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			u.behind = true
			u.Say("to do: the edge %s is not following the cluster, so new links do not work here yet; its log says why, and `suodi fleet` shows whether it has to join again", id)
			return nil
		}
	}
}
