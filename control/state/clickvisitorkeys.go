package state

import (
	"encoding/binary"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

var (
	visitorKeysKey   = []byte{prefixSecret, 'v'}
	visitorKeysDelta = []byte{prefixSecret, 'v', 'd'}
)

// putVisitorKeys replaces the keys with which edges distinguish visitors.
func (a *applier) putVisitorKeys(op *statepb.PutVisitorKeys) (*statepb.Outcome, error) {
	if keys, err := feed.ParseVisitorKeys(op.GetKeys()); err != nil || len(keys) == 0 {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "keys"), nil
	}
	if err := a.unpublishVisitorKeys(); err != nil {
		return nil, err
	}
	a.publish(feed.BucketChain, []byte(feed.VisitorsKey), op.GetKeys())
	a.batch.Set(visitorKeysDelta, appendRevision(nil, a.revision))
	a.batch.Set(visitorKeysKey, op.GetKeys())
	return a.done(), nil
}

// unpublishVisitorKeys removes the previous keys from the changelog, which would otherwise keep
// them long after their days. Edges that read that delta get the new keys from a later one.
func (a *applier) unpublishVisitorKeys() error {
	value, found, err := a.batch.Get(visitorKeysDelta)
	if err != nil || !found {
		return err
	}
	at, delta := deltaKey(readRevision(value)), &feedpb.Delta{}
	if found, err = getPlain(a.batch, at, delta); err != nil || !found {
		return err
	}
	size, err := ChangelogSize(a.batch)
	if err != nil {
		return err
	}
	size -= min(size, uint64(proto.Size(delta)))
	for _, e := range delta.GetEntries() {
		if e.GetBucket() == feed.BucketChain && string(e.GetKey()) == feed.VisitorsKey {
			e.Value = nil
		}
	}
	a.batch.Set([]byte{prefixChangelogSize}, binary.BigEndian.AppendUint64(nil, size+uint64(proto.Size(delta))))
	return a.setPlain(at, delta)
}

// VisitorKeys returns the keys with which edges distinguish visitors, nil if there are none yet.
func VisitorKeys(r raftstore.Reader) (feed.VisitorKeys, error) {
	value, found, err := r.Get(visitorKeysKey)
	if err != nil || !found {
		return nil, err
	}
	return feed.ParseVisitorKeys(value)
}
