package identity

import (
	"crypto/sha256"
	"crypto/x509"
	"fmt"
	"slices"
	"sync/atomic"
	"time"
)

// Peer is the other end of a connection, as its certificate says.
type Peer struct {
	ID
	Serial   string // of its certificate, as NewSerial writes it
	NotAfter time.Time
	// Invalid says that the certificate had expired, or was not valid yet, when it
	// connected, as a Policy with Grace allows.
	Invalid bool
	// Key is the SHA-256 of its public key.
	Key [sha256.Size]byte
}

// Revocation revokes one certificate by its serial number, or all of a node.
type Revocation struct {
	Serial string // or
	Role   Role   // of Node
	Node   string
}

// trust verifies peers. Its fields other than revoked never change.
type trust struct {
	roots   *x509.CertPool
	ca      *x509.Certificate
	cluster string
	now     func() time.Time
	revoked atomic.Pointer[map[Revocation]struct{}] // never nil
}

func newTrust(ca *x509.Certificate, cluster string, now func() time.Time) *trust {
	t := &trust{roots: x509.NewCertPool(), ca: ca, cluster: cluster, now: now}
	t.roots.AddCert(ca)
	t.revoked.Store(&map[Revocation]struct{}{})
	return t
}

// revoke replaces the revocation list.
func (t *trust) revoke(all []Revocation) {
	revoked := make(map[Revocation]struct{}, len(all))
	for _, r := range all {
		revoked[r] = struct{}{}
	}
	t.revoked.Store(&revoked)
}

// isRevoked reports whether a peer's certificate, or all of its node, were
// revoked.
func (t *trust) isRevoked(p *Peer) bool {
	revoked := *t.revoked.Load()
	if _, found := revoked[Revocation{Serial: p.Serial}]; found {
		return true
	}
	_, found := revoked[Revocation{Role: p.Role, Node: p.Node}]
	return found
}

// requirements are the requirements on a peer's certificate.
type requirements struct {
	roles []Role
	usage x509.ExtKeyUsage
	grace time.Duration // of edges and relays; see Policy
}

// verify verifies the certificates that a peer has presented, its own first.
func (t *trust) verify(shown []*x509.Certificate, d requirements) (*Peer, error) {
	if len(shown) == 0 {
		return nil, fmt.Errorf("%w: it must be from this cluster (%s); join with a token to get one", ErrNoCertificate, t.cluster)
	}
	leaf, now := shown[0], t.now()
	claimed, claimErr := idOf(leaf)
	// Validity is checked below, which gives a more precise error.
	_, err := leaf.Verify(x509.VerifyOptions{Roots: t.roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}, CurrentTime: leaf.NotAfter})
	switch {
	case err != nil && claimErr == nil && claimed.Cluster != t.cluster:
		return nil, fmt.Errorf("%w: it is for %s, but this is cluster %s: %w", ErrUntrusted, claimed, t.cluster, err)
	case err != nil:
		return nil, fmt.Errorf("%w: it must be from cluster %s (pin %s): %w", ErrUntrusted, t.cluster, pinOf(t.ca), err)
	case claimErr != nil:
		return nil, fmt.Errorf("%w: %w", ErrUntrusted, claimErr)
	case claimed.Cluster != t.cluster:
		return nil, fmt.Errorf("%w: it is for %s, but this is cluster %s", ErrWrongCluster, claimed, t.cluster)
	case !slices.Contains(d.roles, claimed.Role):
		return nil, fmt.Errorf("%w: %s instead of %s", ErrWrongRole, claimed, roleNames(d.roles))
	case !slices.Contains(leaf.ExtKeyUsage, d.usage):
		return nil, fmt.Errorf("%w: the key usage in the certificate of %s does not permit this side of a connection", ErrWrongRole, claimed)
	}
	p, grace := peerOf(leaf, claimed, now), d.grace
	if p.Role == Voter { // it signs for itself
		grace = 0
	}
	switch {
	case t.isRevoked(p):
		return nil, fmt.Errorf("%w: %s, serial number %s", ErrRevoked, p.ID, p.Serial)
	case now.Before(leaf.NotBefore.Add(-grace)):
		return nil, fmt.Errorf("%w: the certificate of %s is valid from %s, but it is %s here, so one of the two clocks is wrong",
			ErrNotYet, p.ID, formatTime(leaf.NotBefore), formatTime(now))
	case now.After(leaf.NotAfter.Add(grace)):
		return nil, fmt.Errorf("%w: the certificate of %s was valid until %s, and it is %s here", ErrExpired, p.ID, formatTime(leaf.NotAfter), formatTime(now))
	}
	return p, nil
}

func peerOf(leaf *x509.Certificate, id ID, now time.Time) *Peer {
	return &Peer{
		ID: id, Serial: formatSerial(leaf.SerialNumber), NotAfter: leaf.NotAfter,
		Invalid: now.Before(leaf.NotBefore) || now.After(leaf.NotAfter), Key: sha256.Sum256(leaf.RawSubjectPublicKeyInfo),
	}
}

func formatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func roleNames(roles []Role) string {
	if len(roles) == 0 {
		return "nobody"
	}
	text := string(roles[0])
	for _, r := range roles[1:] {
		text += " or " + string(r)
	}
	return text
}
