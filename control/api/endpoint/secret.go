package endpoint

import (
	"context"

	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// LiveSecret returns the secret that signs links for groups. The first call creates it.
func (s *Core) LiveSecret(ctx context.Context) (secret []byte, err error) {
	read := func(r raftstore.Reader) (err error) {
		secret, err = state.LiveSecret(r)
		return err
	}
	if err := s.Backend.ReadLatest(ctx, read); err != nil || secret != nil {
		return secret, err
	}
	if err := s.PutLiveSecret(ctx, nil); err != nil {
		return nil, err
	}
	err = s.Backend.ReadLatest(ctx, read)
	return secret, err
}

func (s *Core) PutLiveSecret(ctx context.Context, old []byte) error {
	_, err := s.Backend.Propose(ctx, &statepb.Command{Actor: Actor(ctx), Operations: []*statepb.Operation{state.NewLiveSecret(old)}})
	return err
}
