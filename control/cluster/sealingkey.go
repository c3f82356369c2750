package cluster

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/sealing"
)

// sealingKeyFile holds the key for secrets that the replicated state stores encrypted, mode 0600.
// It is outside the state, and not in backups.
const sealingKeyFile = "sealing-key"

// sealingKeyTimeout bounds sending the key to other nodes, or asking them for it.
const sealingKeyTimeout = 3 * time.Second

// ErrKeyElsewhere says that a node which may have the sealing key does not answer.
var ErrKeyElsewhere = errors.New("the encryption key may be on a node that does not respond")

// sealingKey is the node's copy of the key.
type sealingKey struct {
	path string
	mu   sync.Mutex // one change at a time
	key  atomic.Pointer[sealing.Key]
}

func (n *Node) openSealingKey() error {
	n.sealing.path = filepath.Join(n.config.Dir, sealingKeyFile)
	key, err := sealing.ReadFile(n.sealing.path)
	n.sealing.key.Store(key)
	return err
}

// keep saves a key to disk and uses it from then on.
func (s *sealingKey) keep(key *sealing.Key) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if old := s.key.Load(); old != nil && old.ID() == key.ID() {
		return nil
	}
	if err := key.WriteFile(s.path); err != nil {
		return err
	}
	s.key.Store(key)
	return nil
}

// SealingKey returns the key for secrets in the replicated state; nil: this node has none.
func (n *Node) SealingKey() *sealing.Key { return n.sealing.key.Load() }

// SealingKey implements peer.Node.
func (s *peerService) SealingKey(received []byte) ([]byte, error) {
	if len(received) > 0 {
		key, err := sealing.ParseKey(received)
		if err != nil {
			return nil, err
		}
		if err := s.sealing.keep(key); err != nil {
			return nil, err
		}
	}
	if key := s.Node.SealingKey(); key != nil {
		return key.Bytes(), nil
	}
	return nil, nil
}

// MakeSealingKey returns the key for new secrets: the one that nodes have, or a new one. It stores the key
// on a majority of the nodes, so that secrets encrypted with it survive the loss of this node.
func (n *Node) MakeSealingKey(ctx context.Context) (*sealing.Key, error) {
	key := n.SealingKey()
	if key == nil {
		// The error does not matter: a majority must answer below.
		_, _ = n.askSealingKeys(ctx, nil, func(answer []byte) {
			if found, err := sealing.ParseKey(answer); err == nil {
				key = found
			}
		})
	}
	if key == nil {
		key = sealing.NewKey()
	}
	have := 1
	members := len(n.store.Members())
	_, err := n.askSealingKeys(ctx, key.Bytes(), func([]byte) { have++ })
	if have <= members/2 {
		return nil, fmt.Errorf("only %d of %d nodes have stored the encryption key: %w", have, members, err)
	}
	return key, n.sealing.keep(key)
}

// FindSealingKey returns the key with an ID, from this node or any other. It returns nil if no
// node has the key, and ErrKeyElsewhere if one that does not answer may have it.
func (n *Node) FindSealingKey(ctx context.Context, id sealing.ID) (*sealing.Key, error) {
	if key := n.SealingKey(); key != nil && key.ID() == id {
		return key, nil
	}
	var found *sealing.Key
	silent, err := n.askSealingKeys(ctx, nil, func(answer []byte) {
		if key, err := sealing.ParseKey(answer); err == nil && key.ID() == id {
			found = key
		}
	})
	switch {
	case found != nil:
		return found, n.sealing.keep(found)
	case silent > 0:
		return nil, fmt.Errorf("%w: %w", ErrKeyElsewhere, err)
	}
	return nil, nil
}

// askSealingKeys sends a key to the other nodes, or asks them for theirs if key is nil. It calls
// receive with the key of each node that answers, one at a time. silent is how many did not answer.
func (n *Node) askSealingKeys(ctx context.Context, key []byte, receive func(key []byte)) (silent int, err error) {
	ctx, cancel := context.WithTimeout(ctx, sealingKeyTimeout)
	defer cancel()
	var mu sync.Mutex
	var requests sync.WaitGroup
	for _, m := range n.others() {
		requests.Go(func() {
			answer, failed := n.peers.SealingKey(ctx, m.Address, key)
			mu.Lock()
			defer mu.Unlock()
			if failed != nil {
				silent, err = silent+1, errors.Join(err, fmt.Errorf("node %s: %w", m.ID, failed))
				return
			}
			receive(answer)
		})
	}
	requests.Wait()
	return silent, err
}
