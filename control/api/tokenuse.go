package api

import (
	"context"
	"slices"
	"sync"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// uses tracks when tokens were last used, until that is stored, and the requests in flight.
type uses struct {
	mu      sync.Mutex
	last    map[string]time.Time // by the token's hash
	flights map[*flight]struct{}
}

// flight is a request in flight.
type flight struct {
	hash   string
	cancel context.CancelCauseFunc
}

// begin registers a request with a token until done is called. Its context is cancelled when the
// token is revoked. Requests with a signed link have no token and are not registered.
func (u *uses) begin(ctx context.Context, hash []byte, now time.Time) (_ context.Context, done func()) {
	if hash == nil {
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	f := &flight{hash: string(hash), cancel: cancel}
	u.note(hash, now)
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.flights == nil {
		u.flights = map[*flight]struct{}{}
	}
	u.flights[f] = struct{}{}
	return ctx, func() {
		u.mu.Lock()
		delete(u.flights, f)
		u.mu.Unlock()
		cancel(nil)
	}
}

// note records when a token was used.
func (u *uses) note(hash []byte, now time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.last == nil {
		u.last = map[string]time.Time{}
	}
	u.last[string(hash)] = now
}

// take removes and returns the recorded uses, sorted by hash.
func (u *uses) take() []*statepb.TokenUse {
	u.mu.Lock()
	last := u.last
	u.last = nil
	u.mu.Unlock()
	taken := make([]*statepb.TokenUse, 0, len(last))
	for hash, at := range last {
		taken = append(taken, &statepb.TokenUse{Hash: []byte(hash), At: at.UnixNano()})
	}
	slices.SortFunc(taken, func(a, b *statepb.TokenUse) int { return slices.Compare(a.GetHash(), b.GetHash()) })
	return taken
}

// restore records uses again that could not be stored.
func (u *uses) restore(back []*statepb.TokenUse) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.last == nil {
		u.last = map[string]time.Time{}
	}
	for _, use := range back {
		if at := time.Unix(0, use.GetAt()); at.After(u.last[string(use.GetHash())]) {
			u.last[string(use.GetHash())] = at
		}
	}
}

// endRevoked cancels the requests in flight whose token was revoked. That is for those that wait or
// stream; others fail when they next read or propose.
func (s *service) endRevoked(ctx context.Context) error {
	s.uses.mu.Lock()
	flights := make(map[string][]*flight, len(s.uses.flights))
	for f := range s.uses.flights {
		flights[f.hash] = append(flights[f.hash], f)
	}
	s.uses.mu.Unlock()
	if len(flights) == 0 {
		return nil
	}
	return s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		for hash, of := range flights {
			valid, err := endpoint.IsValid(r, []byte(hash))
			if err != nil {
				return err
			}
			for _, f := range of {
				if !valid {
					f.cancel(endpoint.ErrRevoked)
				}
			}
		}
		return nil
	})
}

// storeUses stores the uses of tokens and the refused requests since the last call, in one
// command. Each node replicates its own through Raft, so that all nodes show the same, even
// after a restart. If storing fails, they are kept for the next call.
func (s *service) storeUses(ctx context.Context) error {
	var ops []*statepb.Operation
	taken := s.uses.take()
	if len(taken) > 0 {
		touch := &statepb.TouchTokens{Uses: taken}
		ops = append(ops, &statepb.Operation{Operation: &statepb.Operation_TouchTokens{TouchTokens: touch}})
	}
	note := s.Refused.Take()
	if note != nil {
		ops = append(ops, &statepb.Operation{Operation: &statepb.Operation_NoteRefused{NoteRefused: note}})
	}
	if len(ops) == 0 {
		return nil
	}
	command := &statepb.Command{Actor: "system", Origin: &statepb.Origin{Operation: "note-refused"}, Operations: ops}
	if _, err := s.Backend.Propose(ctx, command); err != nil {
		s.uses.restore(taken)
		if note != nil {
			s.Refused.Restore(note)
		}
		return err
	}
	return nil
}
