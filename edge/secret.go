package edge

import (
	"bytes"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
)

// keys are derived from the fleet's secret. They are immutable.
type keys struct {
	secret    []byte
	visitHash [16]byte
	explain   []byte
	password  []byte
	click     []byte
	own       clicks.OwnKey // opens customers' own links
}

// refreshSecret applies the fleet's secret. Without one, visits have no hash,
// explanations cannot be requested by header, and unlocked links and TLS
// sessions are only recognized by this edge.
func (r *replica) refreshSecret() {
	secret, found := r.server.table.Get(feed.BucketChain, []byte(feed.SecretKey))
	if old := r.server.keys.Load(); !found || old != nil && bytes.Equal(old.secret, secret) {
		return
	}
	k := &keys{secret: bytes.Clone(secret)}
	for _, derived := range []struct {
		purpose string
		use     func([]byte)
	}{
		{feed.PurposeVisitHash, func(key []byte) { copy(k.visitHash[:], key) }},
		{feed.PurposeExplain, func(key []byte) { k.explain = key }},
		{feed.PurposeClick, func(key []byte) { k.click = key }},
		{feed.PurposeOwnLink, func(key []byte) { k.own, _ = clicks.NewOwnKey(key) }}, // it has the right length
		{feed.PurposePassword, func(key []byte) { k.password = key }},
		{feed.PurposeTickets, func(key []byte) {
			if r.server.certs != nil {
				r.server.certs.SetSecret(key)
			}
		}},
	} {
		key, err := feed.DeriveKey(secret, derived.purpose)
		if err != nil {
			r.logger.Error("cannot use the fleet's secret", "error", err)
			return
		}
		derived.use(key)
	}
	r.server.keys.Store(k)
}
