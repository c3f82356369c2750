package edge

import (
	"bytes"
	"crypto/tls"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
)

// pathChallenge begins where ACME servers look for proof of a name (RFC 8555, 8.3).
var pathChallenge = []byte("/.well-known/acme-challenge/")

// challenges are the answers to ACME servers by token. They are immutable.
type challenges map[string][]byte

// refreshChallenges applies the ACME challenges in the table.
func (r *replica) refreshChallenges() {
	answers, shown := challenges{}, map[string]*tls.Certificate{}
	r.server.table.Each(feed.BucketChain, func(key string, value []byte) bool {
		name, ok := feed.ChallengeName([]byte(key))
		if !ok {
			return true
		}
		pb := &feedpb.AcmeChallenge{}
		err := proto.Unmarshal(value, pb)
		if err == nil && len(pb.GetCertificate()) > 0 {
			c := &tls.Certificate{Certificate: [][]byte{pb.GetCertificate()}}
			if err = complete(c, pb.GetKey()); err == nil {
				shown[name] = c
			}
		}
		if err != nil {
			r.logger.Error("cannot apply ACME challenge", "name", name, "error", err)
			return true
		}
		if pb.GetToken() != "" {
			answers[pb.GetToken()] = []byte(pb.GetKeyAuthorization())
		}
		return true
	})
	r.server.challenges.Store(&answers)
	if r.server.certs != nil {
		r.server.certs.SetChallenges(shown)
	}
}

// answerChallenge answers an ACME server's request for a token.
func (v *visitState) answerChallenge(path []byte) bool {
	token, ok := bytes.CutPrefix(path, pathChallenge)
	if !ok {
		return false
	}
	known := v.server.challenges.Load()
	if known == nil {
		return false
	}
	answer, found := (*known)[string(token)]
	if !found {
		return false
	}
	v.sendFile(&file{kind: textType, body: answer})
	v.ctx.Response.Header.SetCanonical(headerCacheControl, valueNoStore)
	return true
}
