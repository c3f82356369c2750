package admission

import (
	"bytes"
	"context"
	"log/slog"
	"sync/atomic"

	"suodi/control/protocol/identity"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Signing signs with the cluster's signing key, as soon as this node's state contains one; a node
// that joins receives it with the state. It is a feed.Signer, and safe for concurrent use.
type Signing struct {
	Backend Backend
	Logger  *slog.Logger // required
	current atomic.Pointer[identity.Signer]
}

// Certificate returns the signer's certificate, nil while there is none.
func (s *Signing) Certificate() []byte {
	if signer := s.signer(); signer != nil {
		return signer.Certificate()
	}
	return nil
}

// Sign signs a message; the signature is empty while there is no signer.
func (s *Signing) Sign(message []byte) []byte {
	if signer := s.signer(); signer != nil {
		return signer.Sign(message)
	}
	return nil
}

// signer returns the current signer, and reloads it when the key in the state has changed.
func (s *Signing) signer() *identity.Signer {
	known := s.current.Load()
	var stored *statepb.SigningKey
	err := s.Backend.ReadLocal(context.Background(), func(r raftstore.Reader) (err error) {
		stored, err = state.Signer(r)
		return err
	})
	if err != nil || stored == nil || known != nil && bytes.Equal(known.Certificate(), stored.GetCertificate()) {
		return known // if the state cannot be read, the last signer stays in use
	}
	signer, err := identity.LoadSigner(stored.GetCertificate(), stored.GetKey())
	if err != nil {
		s.Logger.Error("cannot load cluster's signing key", "error", err)
		return known
	}
	s.current.Store(signer)
	return signer
}
