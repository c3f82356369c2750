package edge

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"sync/atomic"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
)

// visitorKeys are the keys by which the visitors of a day are distinguished,
// the same on all edges once the control plane has sent them.
type visitorKeys struct {
	shared atomic.Pointer[feed.VisitorKeys] // nil: not received yet
	own    [16]byte                         // for deriving keys of days without a shared one
}

func newVisitorKeys() *visitorKeys {
	k := &visitorKeys{}
	_, _ = rand.Read(k.own[:]) // never fails
	return k
}

func (k *visitorKeys) key(day clicks.Day) [16]byte {
	if shared := k.shared.Load(); shared != nil {
		if key, found := shared.For(day); found {
			return key
		}
	}
	// One key for all days would identify visitors across days.
	own := sha256.Sum256(binary.BigEndian.AppendUint16(k.own[:len(k.own):len(k.own)], uint16(day)))
	return [16]byte(own[:16])
}

// refreshVisitors applies the shared keys in the table.
func (r *replica) refreshVisitors() {
	value, found := r.server.table.Get(feed.BucketChain, []byte(feed.VisitorsKey))
	if !found {
		return
	}
	keys, err := feed.ParseVisitorKeys(value)
	if err != nil {
		r.logger.Error("cannot read visitor keys, counting unique visitors for this edge alone", "error", err)
		return
	}
	r.server.visitors.shared.Store(&keys)
}
