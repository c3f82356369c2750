package replica

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/identity/enroll"
	"suodi/control/protocol/identity/identitypb"
	"suodi/edge/answer"
)

// refreshSecret applies the fleet's secret, if the table has one. Without it, TLS sessions are only resumed by this
// edge; answer.Keys says what visits lack.
func (r *Replica) refreshSecret() {
	secret, found := r.table.Get(feed.BucketChain, []byte(feed.SecretKey))
	if !found || r.secret != nil && bytes.Equal(r.secret, secret) {
		return
	}
	derived := map[string][]byte{}
	for _, purpose := range []string{
		feed.PurposeVisitHash, feed.PurposeExplain, feed.PurposePassword, feed.PurposeClick, feed.PurposeOwnLink,
		feed.PurposeTickets,
	} {
		key, err := feed.DeriveKey(secret, purpose)
		if err != nil {
			r.logger.Error("cannot use the fleet's secret", "error", err)
			return
		}
		derived[purpose] = key
	}
	ownLinks, _ := clicks.NewOwnKey(derived[feed.PurposeOwnLink]) // it has the right length
	r.config.Settings.Keys.Store(&answer.Keys{
		VisitHash: [16]byte(derived[feed.PurposeVisitHash]),
		Explain:   derived[feed.PurposeExplain],
		Password:  derived[feed.PurposePassword],
		Click:     derived[feed.PurposeClick],
		OwnLinks:  ownLinks,
	})
	if r.config.Certificates != nil {
		r.config.Certificates.SetSecret(derived[feed.PurposeTickets])
	}
	r.secret = bytes.Clone(secret)
}

// visitorKeys are the keys by which the visitors of a day are distinguished.
type visitorKeys struct {
	shared atomic.Pointer[feed.VisitorKeys] // by all edges; nil: they have not been received yet
	own    [16]byte                         // derives the keys of days without a shared one
}

// VisitorKey returns the key by which the visitors of a day are distinguished. It is the same on all edges once the
// control plane has sent it.
func (r *Replica) VisitorKey(day clicks.Day) [16]byte {
	if shared := r.visitors.shared.Load(); shared != nil {
		if key, found := shared.For(day); found {
			return key
		}
	}
	// One key for all days would identify visitors across days.
	own := sha256.Sum256(binary.BigEndian.AppendUint16(r.visitors.own[:], uint16(day)))
	return [16]byte(own[:16])
}

// refreshVisitorKeys applies the shared keys in the table.
func (r *Replica) refreshVisitorKeys() {
	value, found := r.table.Get(feed.BucketChain, []byte(feed.VisitorsKey))
	if !found {
		return
	}
	keys, err := feed.ParseVisitorKeys(value)
	if err != nil {
		r.logger.Error("cannot read visitor keys, counting unique visitors for this edge alone", "error", err)
		return
	}
	r.visitors.shared.Store(&keys)
}

// refreshRevoked applies the revoked certificates in the table. If they cannot be read, the known ones stay revoked.
func (r *Replica) refreshRevoked() {
	if r.config.Identity == nil {
		return
	}
	revoked := &identitypb.Revocations{}
	if value, found := r.table.Get(feed.BucketChain, []byte(feed.RevokedKey)); found {
		if err := proto.Unmarshal(value, revoked); err != nil {
			r.logger.Error("cannot apply revoked certificates", "error", err)
			return
		}
	}
	r.config.Identity.Revoke(enroll.Revocations(revoked))
}
