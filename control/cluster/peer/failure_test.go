package peer_test

import (
	"errors"
	"fmt"
	"testing"

	"suodi/control/cluster/peer"
	"suodi/raftstore"
)

// An error from another node is the same error, without repeated text.
func TestPass(t *testing.T) {
	t.Parallel()
	for _, is := range []error{
		peer.ErrInvalid, peer.ErrTaken, peer.ErrRemoved, peer.ErrBusy, peer.ErrStaleCatalog,
		raftstore.ErrTooLarge, raftstore.ErrClosed, raftstore.ErrOutcomeUnknown, raftstore.ErrNotLeader,
	} {
		if got := peer.Pass(is); !errors.Is(got, is) || got.Error() != is.Error() {
			t.Errorf("%q is received as %q", is, got)
		}
	}
	for _, is := range []error{peer.ErrInvalid, peer.ErrTaken, raftstore.ErrTooLarge, raftstore.ErrClosed, raftstore.ErrOutcomeUnknown} {
		err := fmt.Errorf("%w: node n4 leads", is)
		if got := peer.Pass(err); !errors.Is(got, is) || got.Error() != err.Error() {
			t.Errorf("%q is received as %q", err, got)
		}
	}
}
