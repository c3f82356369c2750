package blocklist

import (
	"cmp"
	"context"

	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/raftstore"
)

// shownLinks is how many of the links that a change affects are listed.
const shownLinks = 20

// BlockEffect is the effect of a block list change on links.
type BlockEffect struct {
	Blocked int           `json:"blocked" doc:"Links that would become blocked."`
	Freed   int           `json:"freed" doc:"Links that would no longer be blocked."`
	Links   []BlockedLink `json:"links" doc:"The first few links of each kind."`
}

// BlockedLink is a link whose visits are answered differently after a change.
type BlockedLink struct {
	Link string `json:"link" doc:"Domain and slug."`
	URL  string `json:"url" doc:"The address that is on a list."`
	Was  string `json:"was" enum:"served,refuse,ban" doc:"How visits to it are handled now."`
	Will string `json:"will" enum:"served,refuse,ban" doc:"How visits to it would be handled after the change."`
}

// How visits to a destination are answered.
const (
	Served  = "served"
	Refused = "refuse"
	Banned  = "ban"
)

// EffectOf finds the links that a change would affect. The set has the current entries of all lists
// in r.
func EffectOf(ctx context.Context, r raftstore.Reader, set *safety.Set, change *state.BlocklistChange) (*BlockEffect, error) {
	changed, err := state.BlockedWith(r, change)
	if err != nil {
		return nil, err
	}
	effect := &BlockEffect{Links: []BlockedLink{}}
	err = state.EachLink(r, state.LinkQuery{}, link.Key{}, func(l *link.Link) bool {
		for _, url := range l.URLs() {
			was, will := Action(set, url), Action(changed, url)
			if was == will {
				continue
			}
			effect.add(BlockedLink{Link: l.Key().String(), URL: url, Was: was, Will: will})
			break // a link counts once
		}
		return ctx.Err() == nil
	})
	return effect, cmp.Or(err, ctx.Err())
}

func (e *BlockEffect) add(affected BlockedLink) {
	if affected.Will == Served {
		e.Freed++
	} else {
		e.Blocked++
	}
	if len(e.Links) < shownLinks {
		e.Links = append(e.Links, affected)
	}
}

// Action returns how visits to a canonical URL are answered.
func Action(set *safety.Set, url string) string {
	rule, _, _ := set.Match([]byte(url))
	switch {
	case rule == nil:
		return Served
	case rule.Ban:
		return Banned
	}
	return Refused
}
