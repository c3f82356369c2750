package state

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/identitypb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Keys that hold a single value.
var (
	authorityKey = []byte{prefixIdentity, 'a'}
	signerKey    = []byte{prefixIdentity, 's'}
	revokedAtKey = []byte{prefixIdentity, 'r'}
)

// putAuthority stores the cluster's certificate authority, which never changes.
func (a *applier) putAuthority(op *statepb.PutAuthority) (*statepb.Outcome, error) {
	authority := op.GetAuthority()
	if _, err := identity.LoadAuthority(authority.GetCertificate(), authority.GetKey()); err != nil {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, err.Error()), nil
	}
	if old, err := Authority(a.batch); err != nil || old != nil {
		return refuse(statepb.Refusal_REFUSAL_EXISTS, "certificate authority"), err
	}
	return a.done(), a.setPlain(authorityKey, authority)
}

// putSigner puts a signing key in force. Its certificate is published to edges, and the chain
// signed with it.
func (a *applier) putSigner(op *statepb.PutSigner) (*statepb.Outcome, error) {
	key := op.GetKey()
	if _, err := identity.LoadSigner(key.GetCertificate(), key.GetKey()); err != nil {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, err.Error()), nil
	}
	a.publish(feed.BucketChain, []byte(feed.SignerKey), key.GetCertificate())
	return a.done(), a.setPlain(signerKey, key)
}

// Authority returns the cluster's certificate authority, nil when it has none.
func Authority(r raftstore.Reader) (*statepb.Authority, error) {
	authority := &statepb.Authority{}
	found, err := getPlain(r, authorityKey, authority)
	if !found {
		return nil, err
	}
	return authority, nil
}

// Signer returns the cluster's signing key, nil when it has none.
func Signer(r raftstore.Reader) (*statepb.SigningKey, error) {
	signer := &statepb.SigningKey{}
	found, err := getPlain(r, signerKey, signer)
	if !found {
		return nil, err
	}
	return signer, nil
}

// Revocations returns all revocations.
func Revocations(r raftstore.Reader) (*identitypb.Revocations, error) {
	all := &identitypb.Revocations{}
	err := each(r, []byte{prefixRevoked}, func(_, value []byte) error {
		revoked := &statepb.Revoked{}
		if err := proto.Unmarshal(value, revoked); err != nil {
			return fmt.Errorf("revoked: %w", err)
		}
		all.Revocations = append(all.Revocations, &identitypb.Revocation{
			Serial: revoked.GetSerial(), Role: revoked.GetRole(), Node: revoked.GetNode(),
		})
		return nil
	})
	return all, err
}

// RevokedAt returns the revision of the last change to the revocations.
func RevokedAt(r raftstore.Reader) (link.Revision, error) {
	value, found, err := r.Get(revokedAtKey)
	if err != nil || !found {
		return link.Revision{}, err
	}
	if len(value) != revisionSize {
		return link.Revision{}, fmt.Errorf("the revision of the revocations is damaged: %d bytes instead of %d", len(value), revisionSize)
	}
	return readRevision(value), nil
}

// identityEntries calls yield with the entries about identities in the chain's bucket, as edges
// hold them, until it returns false.
func identityEntries(r raftstore.Reader, yield func(key, value []byte) bool) error {
	revoked, err := Revocations(r)
	if err != nil {
		return err
	}
	if len(revoked.GetRevocations()) > 0 {
		value, err := proto.MarshalOptions{Deterministic: true}.Marshal(revoked)
		if err != nil || !yield([]byte(feed.RevokedKey), value) {
			return err
		}
	}
	signer, err := Signer(r)
	if err == nil && signer != nil {
		yield([]byte(feed.SignerKey), signer.GetCertificate())
	}
	return err
}

// publishRevocations publishes the revocations to edges, once per command.
func (a *applier) publishRevocations() error {
	revoked, err := Revocations(a.batch)
	if err != nil {
		return err
	}
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(revoked)
	if err != nil {
		return err
	}
	if len(value) == 0 {
		value = nil // as in a snapshot
	}
	a.batch.Set(revokedAtKey, appendRevision(nil, a.revision))
	a.entries = slices.DeleteFunc(a.entries, func(e *feedpb.Entry) bool {
		return string(e.GetKey()) == feed.RevokedKey && e.GetBucket() == feed.BucketChain
	})
	a.publish(feed.BucketChain, []byte(feed.RevokedKey), value)
	return nil
}
