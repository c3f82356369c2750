package admission

import (
	"context"
	"fmt"
	"time"

	"suodi/control/protocol/identity"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// EnsureAuthority stores an authority and a new signing key in the state, unless it has them. It
// returns the stored authority, and may be repeated.
func (s State) EnsureAuthority(ctx context.Context, authority *identity.Authority) (*identity.Authority, error) {
	key, err := authority.Key()
	if err != nil {
		return nil, err
	}
	out, err := s.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_PutAuthority{PutAuthority: &statepb.PutAuthority{
		Authority: &statepb.Authority{Certificate: authority.Certificate(), Key: key},
	}}})
	if err != nil && out.GetRefusal() != statepb.Refusal_REFUSAL_EXISTS {
		return nil, fmt.Errorf("certificate authority: %w", err)
	}
	if authority, err = s.Authority(ctx); err != nil {
		return nil, fmt.Errorf("certificate authority: %w", err)
	}
	if err := s.ensureSigner(ctx, authority); err != nil {
		return nil, fmt.Errorf("signing key: %w", err)
	}
	return authority, nil
}

func (s State) ensureSigner(ctx context.Context, authority *identity.Authority) error {
	if signer, err := s.Signer(ctx); signer != nil || err != nil {
		return err
	}
	signer, err := authority.NewSigner("1", time.Now())
	if err != nil {
		return err
	}
	key, err := signer.Key()
	if err != nil {
		return err
	}
	_, err = s.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_PutSigner{PutSigner: &statepb.PutSigner{
		Key: &statepb.SigningKey{Certificate: signer.Certificate(), Key: key},
	}}})
	return err
}

// Signer returns the cluster's signing key, nil if it has none.
func (s State) Signer(ctx context.Context) (signer *identity.Signer, err error) {
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		stored, err := state.Signer(r)
		if err != nil || stored == nil {
			return err
		}
		signer, err = identity.LoadSigner(stored.GetCertificate(), stored.GetKey())
		return err
	})
	return signer, err
}
