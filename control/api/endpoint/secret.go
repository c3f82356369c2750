package endpoint

import (
	"context"

	"suodi/control/state"
	"suodi/control/state/statepb"
)

// LiveSecret returns the secret that signs links for groups. The first call creates it.
func (s *Core) LiveSecret(ctx context.Context) ([]byte, error) {
	secret, err := Latest(ctx, s, state.LiveSecret)
	if err != nil || secret != nil {
		return secret, err
	}
	if err := s.PutLiveSecret(ctx, nil); err != nil {
		return nil, err
	}
	return Latest(ctx, s, state.LiveSecret)
}

// PutLiveSecret replaces the secret if it is still the old one, which ends everything that was signed with that.
func (s *Core) PutLiveSecret(ctx context.Context, old []byte) error {
	operations := []*statepb.Operation{state.NewLiveSecret(old)}
	_, err := s.Backend.Propose(ctx, &statepb.Command{Actor: Actor(ctx), Operations: operations})
	return err
}
