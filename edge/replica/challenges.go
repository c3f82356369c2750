package replica

import (
	"crypto/tls"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
)

// refreshChallenges applies the ACME challenges in the table: those over HTTP, which visits answer, and those over TLS,
// which the handshake does.
func (r *Replica) refreshChallenges() {
	proofs := answer.Challenges{}
	certificates := map[string]*tls.Certificate{}
	r.table.Each(feed.BucketChain, func(key string, value []byte) bool {
		name, isChallenge := feed.ChallengeName([]byte(key))
		if !isChallenge {
			return true
		}
		challenge, certificate, err := parseChallenge(value)
		if err != nil {
			r.logger.Error("cannot apply ACME challenge", "name", name, "error", err)
			return true
		}
		if certificate != nil {
			certificates[name] = certificate
		}
		if challenge.GetToken() != "" {
			proofs[challenge.GetToken()] = []byte(challenge.GetKeyAuthorization())
		}
		return true
	})
	r.config.Settings.Challenges.Store(&proofs)
	if r.config.Certificates != nil {
		r.config.Certificates.SetChallenges(certificates)
	}
}

// parseChallenge decodes a challenge, and its certificate if it has one.
func parseChallenge(value []byte) (*feedpb.AcmeChallenge, *tls.Certificate, error) {
	challenge := &feedpb.AcmeChallenge{}
	if err := proto.Unmarshal(value, challenge); err != nil {
		return nil, nil, err
	}
	if len(challenge.GetCertificate()) == 0 {
		return challenge, nil, nil
	}
	certificate, err := newCertificate([][]byte{challenge.GetCertificate()}, challenge.GetKey())
	return challenge, certificate, err
}
