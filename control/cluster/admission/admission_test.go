package admission_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"suodi/control/cluster/admission"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

func refused(t *testing.T, err, want error) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want.Error()) { // errors from a server are only text
		t.Errorf("error %v, want %q", err, want)
	}
}

func TestClusterJoin(t *testing.T) {
	n := open(t)
	token := n.token(identity.Edge, "").Text()
	dir := filepath.Join(t.TempDir(), "identity")
	keys, err := n.join(token, "edge-1", dir)
	check(t, err)
	if id := keys.ID(); id != (identity.ID{Cluster: "c1", Role: identity.Edge, Node: "edge-1"}) {
		t.Errorf("joined as %v", id)
	}
	if left := keys.NotAfter().Sub(n.Now()); left < identity.Lifetime-time.Minute || left > identity.Lifetime {
		t.Errorf("the certificate is valid for %v", left)
	}
	again, err := identity.Open(dir, n.Now)
	check(t, err)
	if again.Serial() != keys.Serial() {
		t.Errorf("the folder contains certificate %s, want %s", again.Serial(), keys.Serial())
	}
	_, err = n.join(token, "edge-2", t.TempDir())
	refused(t, err, enroll.ErrSpentToken)
	_, err = n.join(n.token(identity.Edge, "").Text(), "edge-1", t.TempDir())
	refused(t, err, enroll.ErrNameTaken)
	nameless := n.token(identity.Edge, "")
	keys, err = n.join(nameless.Text(), "", t.TempDir())
	check(t, err)
	if want := "edge-" + nameless.ID(); keys.ID().Node != want {
		t.Errorf("an edge without a name is named %q, want %q", keys.ID().Node, want)
	}
	relay, err := n.join(n.token(identity.Relay, "r1").Text(), "", t.TempDir())
	check(t, err)
	if relay.ID().Role != identity.Relay || relay.ID().Node != "r1" {
		t.Errorf("joined as %v", relay.ID())
	}
}

// newcomer is a node that has joined the cluster, but not received its state yet.
type newcomer struct {
	*backend
	empty *backend
}

func (n newcomer) ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error {
	return n.empty.ReadLocal(ctx, read)
}

func TestClusterAuthorityOfNewNode(t *testing.T) {
	n := open(t)
	store, err := raftstore.Open(t.Context(), raftstore.Config{
		Dir: t.TempDir(), NodeID: "n2", Bind: "127.0.0.1:0", StateMachine: state.Machine{}, Logger: slog.New(slog.DiscardHandler),
	})
	check(t, err)
	defer func() { check(t, store.Close()) }()
	late := admission.State{Backend: newcomer{n.backend, &backend{clock: n.clock, store: store}}}
	authority, err := late.Authority(t.Context())
	check(t, err)
	if authority.Pin() != n.authority.Pin() {
		t.Errorf("the authority's pin is %s, want %s", authority.Pin(), n.authority.Pin())
	}
}

func TestClusterJoinRefuses(t *testing.T) {
	n := open(t)
	text := n.token(identity.Edge, "").Text()
	unknown, err := identity.NewToken("c1", n.authority.Pin())
	check(t, err)
	stranger, err := identity.NewAuthority("c1", n.Now())
	check(t, err)
	foreign, err := identity.NewToken("c1", stranger.Pin())
	check(t, err)
	expired := n.token(identity.Edge, "")
	letter := "0"
	if text[10] == '0' {
		letter = "1"
	}
	for _, test := range []struct {
		name, token, node string
		after             time.Duration
		want              error
	}{
		{"cut off", text[:len(text)-1], "e", 0, identity.ErrMistyped},
		{"garbled", text[:10] + letter + text[11:], "e", 0, identity.ErrMistyped},
		{"no join token", "suodi_x", "e", 0, errors.New("begins with sdj_")},
		{"unknown", unknown.Text(), "e", 0, enroll.ErrUnknownToken},
		{"of another authority", foreign.Text(), "e", 0, identity.ErrUntrusted},
		{"a bad name", text, "a\x00b", 0, errors.New("control characters")},
		{"expired", expired.Text(), "e", time.Hour + time.Second, enroll.ErrTokenEnded},
	} {
		n.advance(test.after)
		_, err := n.join(test.token, test.node, t.TempDir())
		if err == nil || !strings.Contains(err.Error(), test.want.Error()) {
			t.Errorf("%s: error %v, want %q", test.name, err, test.want)
		}
	}
}

// A node that is given a token for another role does not use it up, and writes no identity.
func TestClusterJoinInAnotherRole(t *testing.T) {
	n := open(t)
	text, dir := n.token(identity.Voter, "").Text(), t.TempDir()
	join := func(roles ...identity.Role) (*identity.Keys, error) {
		keys, _, err := enroll.Join(t.Context(), enroll.JoinConfig{
			Token: text, Addresses: []string{n.address}, Dir: dir, Node: "x1", Roles: roles, Now: n.Now,
		})
		return keys, err
	}
	_, err := join(identity.Edge, identity.Relay)
	refused(t, err, enroll.ErrTokenRole)
	if _, err := identity.Open(dir, n.Now); !errors.Is(err, identity.ErrNone) {
		t.Errorf("a refused node has an identity: %v", err)
	}
	keys, err := join(identity.Voter)
	check(t, err)
	if keys.ID().Role != identity.Voter {
		t.Errorf("joined as %s", keys.ID())
	}
}

func TestClusterRenew(t *testing.T) {
	n := open(t)
	dir, stolen := t.TempDir(), t.TempDir()
	keys, err := n.join(n.token(identity.Edge, "").Text(), "edge-1", dir)
	check(t, err)
	copyFolder(t, dir, stolen)
	n.advance(16 * time.Hour)
	before := keys.Serial()
	check(t, n.renew(keys))
	if keys.Serial() == before || keys.NotAfter().Sub(n.Now()) < identity.Lifetime-time.Minute {
		t.Errorf("renewed to %s until %v", keys.Serial(), keys.NotAfter())
	}
	// A copy of the folder made before the renewal contains an old certificate.
	thief, err := identity.Open(stolen, n.Now)
	check(t, err)
	refused(t, n.renew(thief), enroll.ErrSuperseded)

	// An edge that was offline can renew an expired certificate during the grace period.
	n.advance(identity.Lifetime + 29*24*time.Hour)
	refused(t, n.renew(keys), identity.ErrExpired) // the control node's own certificate
	n.renewVoter()
	check(t, n.renew(keys))
	// Later it must join again, also if it seems to be on the control node's own machine: a proxy may be in front.
	n.advance(identity.Lifetime + identity.Grace + time.Minute)
	n.renewVoter()
	if err := n.renew(keys); err == nil {
		t.Error("a certificate was renewed after the grace period")
	}
	// Time in which the cluster was off, too, does not count.
	n.idle.Store(int64(time.Hour))
	check(t, n.renew(keys))
}

// A clock that was ahead locks nobody out after it was corrected.
func TestClusterRenewAfterClockWasAhead(t *testing.T) {
	n := open(t)
	keys, err := n.join(n.token(identity.Edge, "").Text(), "edge-1", t.TempDir())
	check(t, err)
	n.advance(16 * time.Hour)
	n.renewVoter()
	check(t, n.renew(keys))
	n.advance(-16 * time.Hour)
	n.renewVoter()
	check(t, n.renew(keys))
	if left := keys.NotAfter().Sub(n.Now()); left > identity.Lifetime {
		t.Errorf("the certificate is valid for %v", left)
	}
}

// A restored state lacks certificates that were issued after the backup, and nodes that joined
// after it.
func TestClusterRenewAfterRestore(t *testing.T) {
	n := open(t)
	join := func(name string) (keys *identity.Keys, dir string) {
		dir = t.TempDir()
		keys, err := n.join(n.token(identity.Edge, "").Text(), name, dir)
		check(t, err)
		return keys, dir
	}
	copyOf := func(dir string) *identity.Keys {
		other := t.TempDir()
		copyFolder(t, dir, other)
		keys, err := identity.Open(other, n.Now)
		check(t, err)
		return keys
	}
	before, dir := join("before")
	revoked, _ := join("revoked")
	n.revoke("edge", "revoked")
	backup, _, err := n.store.Backup()
	check(t, err)
	old := copyOf(dir)
	n.advance(16 * time.Hour)
	n.renewVoter()
	check(t, n.renew(before))
	renewed := copyOf(dir)
	after, dir := join("after")
	joined := copyOf(dir)

	restored := filepath.Join(t.TempDir(), "raft")
	_, err = raftstore.Restore(raftstore.RestoreConfig{Dir: restored, Self: raftstore.Peer{ID: "n1", Address: "127.0.0.1:0"}, From: backup})
	check(t, err)
	check(t, backup.Close())
	n.advance(16 * time.Hour)
	n = openIn(t, restored, n.clock)
	check(t, n.renew(before))
	check(t, n.renew(after))
	for _, outdated := range []*identity.Keys{old, renewed, joined} {
		refused(t, n.renew(outdated), enroll.ErrSuperseded)
	}
	if err := n.renew(revoked); err == nil {
		t.Error("a revoked edge was renewed")
	}
	n.advance(16 * time.Hour)
	n.renewVoter()
	check(t, n.renew(before))
	check(t, n.renew(after))
	tokens, err := n.joinTokens()
	check(t, err)
	if len(tokens) != 2 {
		t.Errorf("%d join tokens, want those of the backup alone", len(tokens))
	}
}

func TestClusterRevoke(t *testing.T) {
	n := open(t)
	keys, err := n.join(n.token(identity.Edge, "").Text(), "edge-1", t.TempDir())
	check(t, err)
	n.revoke("edge", "edge-1")
	if err := n.renew(keys); err == nil {
		t.Error("a revoked edge was renewed")
	}
	_, err = n.join(n.token(identity.Edge, "").Text(), "edge-1", t.TempDir())
	refused(t, err, enroll.ErrNameTaken)
	back, err := n.join(n.token(identity.Edge, "edge-1").Text(), "", t.TempDir())
	check(t, err)
	// The control node learns of it from its log.
	for end := time.Now().Add(2 * time.Minute); ; {
		if err = n.renew(back); err == nil {
			break
		}
		if time.Now().After(end) {
			t.Fatalf("an edge that joined again is refused: %v", err)
		}
	}
	if err := n.renew(keys); err == nil {
		t.Error("the revoked edge with the same name was renewed")
	}
	// A revoked voter can no longer sign its own certificate.
	_, request := draft(t)
	n.revoke("voter", "n1")
	if _, err := n.server.Self(t.Context(), n.keys.ID(), request); !errors.Is(err, identity.ErrRevoked) {
		t.Errorf("a revoked voter signed its own certificate: %v", err)
	}
}

// After a lost answer the same key can use the token again, and no other can.
func TestClusterJoinAgainAfterLostAnswer(t *testing.T) {
	n := open(t)
	token := n.token(identity.Edge, "")
	dir := t.TempDir()
	_, request := draftIn(t, dir)
	key, err := identity.RequestKey(request)
	check(t, err)
	_, err = n.state.Redeem(t.Context(), token.Hash(), enroll.Applicant{Node: "edge-1"}, enroll.Issue{
		Serial: identity.NewSerial(), NotAfter: n.Now().Add(identity.Lifetime), Key: key,
	})
	check(t, err)
	_, err = n.join(token.Text(), "edge-1", t.TempDir())
	refused(t, err, enroll.ErrSpentToken)
	_, err = n.join(token.Text(), "edge-1", dir)
	check(t, err)
}

// EnsureAuthority does not replace an existing authority.
func TestClusterEnsureAuthorityAgain(t *testing.T) {
	n := open(t)
	other, err := identity.NewAuthority("c2", n.Now())
	check(t, err)
	got, err := n.state.EnsureAuthority(t.Context(), other)
	check(t, err)
	if got.Pin() != n.authority.Pin() {
		t.Error("the authority was replaced")
	}
	signer, err := n.state.Signer(t.Context())
	check(t, err)
	verifier, err := n.keys.Verifier(signer.Certificate())
	check(t, err)
	check(t, verifier.Verify([]byte("message"), signer.Sign([]byte("message"))))
}

func draft(t *testing.T) (*identity.Draft, []byte) {
	t.Helper()
	return draftIn(t, t.TempDir())
}

func draftIn(t *testing.T, dir string) (*identity.Draft, []byte) {
	t.Helper()
	d, err := identity.NewDraft(dir)
	check(t, err)
	request, err := d.Request()
	check(t, err)
	return d, request
}

// A node signs with the current key in its state, and not at all without one.
func TestClusterSigning(t *testing.T) {
	n := open(t)
	signing := &admission.Signing{Backend: n.backend, Logger: slog.New(slog.DiscardHandler)}
	check(t, n.keys.Verify(signing.Certificate(), []byte("message"), signing.Sign([]byte("message"))))
	first := signing.Certificate()
	next, err := n.authority.NewSigner("2", n.Now())
	check(t, err)
	key, err := next.Key()
	check(t, err)
	n.apply(&statepb.Operation{Operation: &statepb.Operation_PutSigner{PutSigner: &statepb.PutSigner{
		Key: &statepb.SigningKey{Certificate: next.Certificate(), Key: key},
	}}})
	if bytes.Equal(signing.Certificate(), first) {
		t.Error("the replaced key is still in use")
	}
	check(t, n.keys.Verify(signing.Certificate(), []byte("message"), signing.Sign([]byte("message"))))
	empty := &admission.Signing{Backend: closedBackend{}, Logger: slog.New(slog.DiscardHandler)}
	if len(empty.Certificate()) != 0 || len(empty.Sign([]byte("message"))) != 0 {
		t.Error("something was signed without a key")
	}
}

// closedBackend is a state that cannot be read.
type closedBackend struct{ admission.Backend }

func (closedBackend) ReadLatest(context.Context, func(raftstore.Reader) error) error {
	return raftstore.ErrClosed
}

func (b closedBackend) ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error {
	return b.ReadLatest(ctx, read)
}

// Whoever has the cluster's secret may join, but takes no name from a node that lives.
func TestClusterJoinBySecret(t *testing.T) {
	n := open(t)
	join := func(secret, name string, role identity.Role) (*identity.Keys, error) {
		keys, _, err := enroll.Join(t.Context(), enroll.JoinConfig{
			Secret: secret, Addresses: []string{n.down, n.address}, Dir: t.TempDir(), Node: name, Roles: []identity.Role{role}, Now: n.Now,
		})
		return keys, err
	}
	_, err := join(edgeSecret+"x", "e1", identity.Edge)
	refused(t, err, errors.New("a different edge-cluster-secret"))
	first, err := join(edgeSecret, "e1", identity.Edge)
	check(t, err)
	if id := first.ID(); id != (identity.ID{Cluster: "c1", Role: identity.Edge, Node: "e1"}) {
		t.Errorf("joined as %v", id)
	}
	n.advance(time.Minute)
	_, err = join(edgeSecret, "e1", identity.Edge) // it has lost its disk
	check(t, err)
	if n.renew(first) == nil {
		t.Error("the certificate on the lost disk can still be renewed")
	}
	n.apply(&statepb.Operation{Operation: &statepb.Operation_NoteEdges{NoteEdges: &statepb.NoteEdges{Edges: []*statepb.KnownEdge{{Id: "e1"}}}}})
	_, err = join(edgeSecret, "e1", identity.Edge)
	refused(t, err, enroll.ErrNameTaken)
	for role, other := range map[identity.Role]string{identity.Voter: edgeSecret, identity.Edge: secret} {
		_, err = join(other, "n2", role)
		refused(t, err, errors.New("a different"))
	}
	voter, err := join(secret, "n2", identity.Voter)
	check(t, err)
	if voter.ID().Role != identity.Voter {
		t.Errorf("joined as %v", voter.ID())
	}
	_, err = join(secret, "n2", identity.Voter)
	refused(t, err, enroll.ErrNameTaken)

	// Nor does it help to ask as an edge and join as a control node.
	token := identity.SecretToken(edgeSecret, "c1", n.authority.Pin())
	_, _, err = enroll.Join(t.Context(), enroll.JoinConfig{
		Token: token.Text(), Addresses: []string{n.address}, Dir: t.TempDir(), Node: "n3", Roles: []identity.Role{identity.Voter}, Now: n.Now,
	})
	refused(t, err, enroll.ErrUnknownToken)
}
