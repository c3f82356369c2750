package people

import (
	"context"
	"net/http"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/sealing"
)

// SealingKeys has the key that secrets are stored encrypted with.
type SealingKeys interface {
	// MakeSealingKey returns the cluster's key, a new one if there is none.
	MakeSealingKey(ctx context.Context) (*sealing.Key, error)
	// FindSealingKey returns the key with an id, nil when no node has it.
	FindSealingKey(ctx context.Context, id sealing.ID) (*sealing.Key, error)
}

// seal encrypts a secret; empty stays empty.
func (s *Service) seal(ctx context.Context, purpose, secret string) ([]byte, error) {
	if secret == "" {
		return nil, nil
	}
	key, err := s.keys.MakeSealingKey(ctx)
	if err != nil {
		return nil, endpoint.Problem(http.StatusServiceUnavailable,
			"the secret cannot be encrypted, because other nodes do not respond; try again in a few seconds")
	}
	return key.Seal(purpose, []byte(secret)), nil
}

// unseal returns a secret that seal encrypted.
func (s *Service) unseal(ctx context.Context, purpose string, sealed []byte) (string, error) {
	if len(sealed) == 0 {
		return "", nil
	}
	id, err := sealing.KeyOf(sealed)
	if err != nil {
		return "", err
	}
	key, err := s.keys.FindSealingKey(ctx, id)
	if err != nil {
		return "", err
	}
	if key == nil {
		return "", endpoint.Problem(http.StatusServiceUnavailable,
			"the stored secret cannot be decrypted, for example after a restore; an owner has to enter it again")
	}
	secret, err := key.Open(purpose, sealed)
	return string(secret), err
}
