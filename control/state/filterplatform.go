package state

import (
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/visit"
)

// lastNumber is the largest platform number. Numbers from visit.FirstAssigned on are for entries
// that admins add, smaller ones for the built-in catalog, which defines them. Numbers are never
// reused: entries are retired, not removed.
const lastNumber = 255

// Platform is an entry of the catalog.
type Platform struct {
	*feedpb.Platform
	Revision link.Revision
}

// putPlatform adds or changes an entry of the catalog.
func (a *applier) putPlatform(op *statepb.PutPlatform) (*statepb.Outcome, error) {
	p := op.GetPlatform()
	idKey := key(prefixPlatformID, []byte(p.GetId()))
	value, found, err := a.batch.Get(idKey)
	if err != nil {
		return nil, err
	}
	var revision link.Revision
	if found {
		old := &feedpb.Platform{}
		if revision, _, err = get(a.batch, key(prefixPlatform, value), old); err != nil {
			return nil, err
		}
		p.Number = old.GetNumber()
	}
	if out := checkExpected(op.GetExpected(), found, revision); out != nil {
		return out, nil
	}
	if checked := op.GetCatalog(); checked != nil {
		platforms, err := Platforms(a.batch)
		if err != nil {
			return nil, err
		}
		if newest := NewestPlatform(platforms); newest != feed.ToRevision(checked) {
			out := refuse(statepb.Refusal_REFUSAL_CHANGED, p.GetId())
			out.Revision = feed.FromRevision(newest)
			return out, nil
		}
	}
	if !found {
		number, err := a.newNumber(p.GetNumber())
		if err != nil {
			return nil, err
		}
		if number == 0 {
			return refuse(statepb.Refusal_REFUSAL_FULL, p.GetId()), nil
		}
		p.Number = number
		a.batch.Set(idKey, []byte{byte(number)})
	}
	published, err := proto.MarshalOptions{Deterministic: true}.Marshal(p)
	if err != nil {
		return nil, err
	}
	a.publish(feed.BucketPlatforms, []byte{byte(p.GetNumber())}, published)
	out := a.done()
	out.Platform = p
	return out, a.set(key(prefixPlatform, []byte{byte(p.GetNumber())}), p)
}

// newNumber returns the wanted number if it is free, or, if wanted is 0, the lowest number that no
// entry ever had; 0 if there is none.
func (a *applier) newNumber(wanted uint32) (uint32, error) {
	first, last := uint32(visit.FirstAssigned), uint32(lastNumber)
	if wanted != 0 {
		first, last = wanted, wanted
	}
	for n := first; n <= min(last, lastNumber); n++ {
		_, taken, err := a.batch.Get(key(prefixPlatform, []byte{byte(n)}))
		if err != nil || !taken {
			return n, err
		}
	}
	return 0, nil
}

// NewestPlatform returns the revision of the catalog's last change.
func NewestPlatform(platforms []Platform) (newest link.Revision) {
	for _, p := range platforms {
		if p.Revision.Compare(newest) > 0 {
			newest = p.Revision
		}
	}
	return newest
}

// Platforms returns the catalog by number.
func Platforms(r raftstore.Reader) ([]Platform, error) {
	var platforms []Platform
	err := each(r, []byte{prefixPlatform}, func(k, value []byte) error {
		p := &feedpb.Platform{}
		revision, err := decode(k, value, p)
		platforms = append(platforms, Platform{Platform: p, Revision: revision})
		return err
	})
	return platforms, err
}
