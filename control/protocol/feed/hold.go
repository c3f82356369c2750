package feed

import (
	"errors"
	"sync"

	"suodi/control/protocol/feed/feedpb"
)

// Hold stops a follower from changing its replica, while leases can still be requested:
// for an edge whose files another process takes over. The follower then acknowledges
// nothing and drops all changes, so Follow must be called again to continue. The zero
// value does not hold.
type Hold struct {
	mu   sync.Mutex
	held bool
}

// Begin stops changes of the replica, and returns when a running one is
// complete.
func (h *Hold) Begin() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.held = true
}

// unless calls change, or instead while changes are stopped.
func (h *Hold) unless(change, instead func() error) error {
	if h == nil {
		return change()
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.held {
		return instead()
	}
	return change()
}

// skipWhileHeld drops a message that would change the replica.
func (f *follower) skipWhileHeld(message *feedpb.ControlMessage) error {
	welcome := message.GetWelcome()
	switch {
	case welcome == nil:
	case welcome.GetSnapshot():
		return errors.New("cannot receive a snapshot: another process is taking over the edge's files")
	default:
		f.beginCalls(welcome)
	}
	return nil
}
