package state_test

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/identitypb"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// guarded returns a cluster with a certificate authority.
func guarded(t *testing.T) *cluster {
	t.Helper()
	c := newCluster(t)
	authority, err := identity.NewAuthority("c1", c.now)
	check(t, err)
	key, err := authority.Key()
	check(t, err)
	put := &statepb.Operation{Operation: &statepb.Operation_PutAuthority{PutAuthority: &statepb.PutAuthority{
		Authority: &statepb.Authority{Certificate: authority.Certificate(), Key: key},
	}}}
	c.done(put)
	c.refused(put, statepb.Refusal_REFUSAL_EXISTS)
	return c
}

func hash(b byte) []byte { return bytes.Repeat([]byte{b}, 32) }

func (c *cluster) putToken(b byte, role, node string) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutJoinToken{PutJoinToken: &statepb.PutJoinToken{
		Token: &statepb.JoinToken{Hash: hash(b), Role: role, Node: node, ExpiresAt: c.now.Add(time.Hour).UnixNano()},
	}}}
}

// certificate returns a certificate to be signed for key b.
func (c *cluster) certificate(b byte) *statepb.NodeCertificate {
	return &statepb.NodeCertificate{Serial: identity.NewSerial(), NotAfter: c.now.Add(identity.Lifetime).UnixNano(), Key: hash(b)}
}

func (c *cluster) redeem(token byte, node string, key byte) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_RedeemJoinToken{RedeemJoinToken: &statepb.RedeemJoinToken{
		Hash: hash(token), Node: node, Certificate: c.certificate(key),
	}}}
}

func (c *cluster) issue(role, node, previous string, key byte) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_IssueCertificate{IssueCertificate: &statepb.IssueCertificate{
		Role: role, Node: node, Previous: previous, Certificate: c.certificate(key), Admit: role == "voter",
	}}}
}

func revokeNode(role, node string) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_RevokeIdentity{RevokeIdentity: &statepb.RevokeIdentity{Role: role, Node: node, Reason: "lost"}}}
}

func revokeSerial(serial string) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_RevokeIdentity{RevokeIdentity: &statepb.RevokeIdentity{Serial: serial}}}
}

func last(out *statepb.Outcome) string {
	all := out.GetIdentity().GetCertificates()
	return all[len(all)-1].GetSerial()
}

// revoked returns the revocations that edges get in a snapshot.
func (c *cluster) revoked() (all []string) {
	c.t.Helper()
	var fromBucket []byte
	check(c.t, state.Bucket(c, feed.BucketChain, func(key, value []byte) bool {
		if string(key) == feed.RevokedKey {
			fromBucket = value
		}
		return true
	}))
	revoked := &identitypb.Revocations{}
	check(c.t, proto.Unmarshal(fromBucket, revoked))
	for _, r := range revoked.GetRevocations() {
		all = append(all, r.GetSerial()+r.GetRole()+r.GetNode())
	}
	slices.Sort(all)
	return all
}

func TestJoinTokenIsUsedOnce(t *testing.T) {
	c := guarded(t)
	c.done(c.putToken(1, "edge", ""))
	c.refused(c.putToken(1, "edge", ""), statepb.Refusal_REFUSAL_EXISTS)
	c.refused(c.putToken(2, "signer", ""), statepb.Refusal_REFUSAL_MALFORMED)
	c.refused(c.putToken(2, "", ""), statepb.Refusal_REFUSAL_MALFORMED)
	c.refused(c.redeem(9, "edge-1", 1), statepb.Refusal_REFUSAL_NOT_FOUND)
	c.refused(c.redeem(1, "", 1), statepb.Refusal_REFUSAL_MALFORMED)
	first := c.done(c.redeem(1, "edge-1", 1))
	if node := first.GetIdentity(); node.GetRole() != "edge" || node.GetNode() != "edge-1" || node.GetJoinedBy() != identity.TokenID(hash(1)) {
		t.Errorf("joined as %v", node)
	}
	out := c.refused(c.redeem(1, "edge-2", 2), statepb.Refusal_REFUSAL_JOIN_SPENT)
	if out.GetDetail() != "edge-1" {
		t.Errorf("spent by %q", out.GetDetail())
	}
	c.refused(c.redeem(1, "edge-2", 1), statepb.Refusal_REFUSAL_JOIN_SPENT)
	// The response was lost, and the node retries with the same key.
	if again := c.done(c.redeem(1, "edge-1", 1)); len(again.GetIdentity().GetCertificates()) != 2 {
		t.Errorf("joined again as %v", again.GetIdentity())
	}
	c.done(revokeNode("edge", "edge-1"))
	c.refused(c.redeem(1, "edge-1", 1), statepb.Refusal_REFUSAL_IDENTITY_REVOKED)
}

func TestJoinTokenEnds(t *testing.T) {
	c := guarded(t)
	c.done(c.putToken(1, "edge", ""), c.putToken(2, "edge", ""), c.putToken(3, "edge", "edge-7"))
	c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteJoinToken{DeleteJoinToken: &statepb.DeleteJoinToken{Id: identity.TokenID(hash(2))}}})
	c.refused(c.redeem(2, "edge-1", 1), statepb.Refusal_REFUSAL_NOT_FOUND)
	c.refused(c.redeem(3, "edge-1", 1), statepb.Refusal_REFUSAL_NAME_TAKEN)
	c.now = c.now.Add(time.Hour + time.Second)
	c.refused(c.redeem(1, "edge-1", 1), statepb.Refusal_REFUSAL_JOIN_EXPIRED)
	c.now = c.now.Add(8 * 24 * time.Hour)
	c.done(c.putToken(4, "edge", ""))
	tokens, err := state.JoinTokens(c)
	check(t, err)
	if len(tokens) != 1 {
		t.Errorf("%d join tokens are kept, want the newest alone", len(tokens))
	}
}

// A node with a valid certificate keeps its name, unless another joins with a token for that name.
func TestNodeNames(t *testing.T) {
	c := guarded(t)
	c.done(c.putToken(1, "edge", ""), c.putToken(2, "relay", ""), c.putToken(3, "edge", "a"), c.putToken(4, "relay", "a"))
	old := last(c.done(c.redeem(1, "a", 1)))
	c.refused(c.redeem(2, "a", 2), statepb.Refusal_REFUSAL_NAME_TAKEN)
	fresh := last(c.done(c.redeem(3, "", 3)))
	if got := c.revoked(); !slices.Equal(got, []string{old}) {
		t.Errorf("revoked are %q, want %s", got, old)
	}
	c.refused(c.issue("edge", "a", old, 4), statepb.Refusal_REFUSAL_SUPERSEDED)
	c.done(c.redeem(4, "", 5))
	if got := c.revoked(); !slices.Equal(got, slices.Sorted(slices.Values([]string{old, "edgea"}))) {
		t.Errorf("revoked are %q, want %s and edge a", got, old)
	}
	c.refused(c.issue("edge", "a", fresh, 6), statepb.Refusal_REFUSAL_IDENTITY_REVOKED)

	// A name is free once its certificates have expired.
	c.done(c.putToken(5, "edge", ""), c.putToken(6, "edge", ""))
	c.done(c.redeem(5, "b", 7))
	c.now = c.now.Add(identity.Lifetime + time.Minute)
	c.done(c.putToken(7, "edge", ""))
	c.done(c.redeem(7, "b", 8))
}

func TestRenewal(t *testing.T) {
	c := guarded(t)
	c.done(c.putToken(1, "edge", ""))
	first := last(c.done(c.redeem(1, "a", 1)))
	c.refused(c.issue("edge", "b", first, 2), statepb.Refusal_REFUSAL_NOT_FOUND)
	second := last(c.done(c.issue("edge", "a", first, 2)))
	c.done(c.issue("edge", "a", first, 2)) // the response was lost
	third := last(c.done(c.issue("edge", "a", second, 2)))
	c.refused(c.issue("edge", "a", first, 3), statepb.Refusal_REFUSAL_SUPERSEDED) // a copy
	c.done(revokeSerial(third))
	c.refused(c.issue("edge", "a", third, 4), statepb.Refusal_REFUSAL_IDENTITY_REVOKED)
	c.refused(revokeSerial(identity.NewSerial()), statepb.Refusal_REFUSAL_NOT_FOUND)
	c.refused(revokeNode("edge", "b"), statepb.Refusal_REFUSAL_NOT_FOUND)
	if got := c.revoked(); !slices.Equal(got, []string{third}) {
		t.Errorf("revoked are %q, want %s", got, third)
	}
	// Expired revocations are deleted.
	c.now = c.now.Add(identity.Lifetime + identity.Grace + time.Minute)
	c.done(revokeNode("edge", "a"))
	if got := c.revoked(); !slices.Equal(got, []string{"edgea"}) {
		t.Errorf("revoked are %q, want the node alone", got)
	}
	// Voters issue their own certificates.
	c.done(c.issue("voter", "n1", "", 5))
	c.done(c.issue("voter", "n1", "", 6))
	c.done(revokeNode("voter", "n1"))
	c.refused(c.issue("voter", "n1", "", 7), statepb.Refusal_REFUSAL_IDENTITY_REVOKED)
}

// The number of stored certificates of a node that renews in a loop is bounded, and removed ones
// are revoked.
func TestRenewalIsBounded(t *testing.T) {
	c := guarded(t)
	c.done(c.putToken(1, "edge", ""))
	out := c.done(c.redeem(1, "a", 1))
	first := last(out)
	for range 64 {
		out = c.done(c.issue("edge", "a", last(out), 1))
	}
	if n := len(out.GetIdentity().GetCertificates()); n != 64 {
		t.Errorf("%d certificates are kept", n)
	}
	if got := c.revoked(); !slices.Equal(got, []string{first}) {
		t.Errorf("revoked are %q, want the first", got)
	}
}

func TestWithoutAuthority(t *testing.T) {
	c := newCluster(t)
	c.refused(c.putToken(1, "edge", ""), statepb.Refusal_REFUSAL_NOT_FOUND)
	c.refused(&statepb.Operation{Operation: &statepb.Operation_PutAuthority{PutAuthority: &statepb.PutAuthority{
		Authority: &statepb.Authority{Certificate: []byte("x"), Key: []byte("y")},
	}}}, statepb.Refusal_REFUSAL_MALFORMED)
}

// Join tokens end with the right to make them.
func TestJoinTokensOfFormerOwner(t *testing.T) {
	t.Parallel()
	c := guarded(t)
	owner := &statepb.Role{Role: "owner"}
	c.done(raise(state.PeopleVersion), putUser("uolga", "Olga", owner), putUser("umia", "Mia", owner))
	c.apply(&statepb.Command{Actor: "uolga", Operations: []*statepb.Operation{c.putToken(1, "voter", "")}})
	c.apply(&statepb.Command{Actor: "umia", Operations: []*statepb.Operation{c.putToken(2, "voter", "")}})
	c.done(putUser("uolga", "Olga", &statepb.Role{Role: "editor"}))
	tokens, err := state.JoinTokens(c)
	if err != nil || len(tokens) != 1 || tokens[0].GetCreatedBy() != "umia" {
		t.Errorf("left are %v (%v)", tokens, err)
	}
}
