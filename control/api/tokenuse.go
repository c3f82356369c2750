package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"suodi/control/access/auth"
	"suodi/control/cluster"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// errRevoked means that the token of a request was revoked, or has expired, since authentication.
var errRevoked = errors.New("the token has been revoked or has expired in the meantime")

// errDryRun ends a request that only tries whether it is valid, where it would change something.
var errDryRun = errors.New("the request is valid; nothing was changed because of Suodi-Dry-Run")

// guarded is the backend that requests use: commands contain their caller, and reads fail when
// the caller's token is not valid in the view that is read.
type guarded struct{ Backend }

func (g guarded) Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error) {
	return g.ProposeOn(ctx, nil, command)
}

// ProposeOn adds the caller to a command, and records in it that the request may have changed
// something.
func (g guarded) ProposeOn(ctx context.Context, catalog []byte, command *statepb.Command) (*statepb.Result, error) {
	c := callerOf(ctx)
	if c.hash != nil || c.id == guest {
		command.Token = c.hash
		command.Origin = &statepb.Origin{Token: c.name, Address: c.address.String(), Request: c.request, Operation: c.operation}
	}
	if c.dryRun {
		return g.dryRun(ctx, command)
	}
	result, err := g.Backend.ProposeOn(ctx, catalog, command)
	if c.changed != nil && (err == nil || errors.Is(err, raftstore.ErrOutcomeUnknown)) {
		c.changed.Store(true)
	}
	return result, err
}

// dryRun returns errDryRun with the result if a command would be accepted as a whole, or else what it would be refused
// for.
func (g guarded) dryRun(ctx context.Context, command *statepb.Command) (result *statepb.Result, err error) {
	command.Time = time.Now().UnixNano()
	err = g.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		version, err := state.ClusterVersion(r)
		if err == nil && state.RequiredVersion(command) > version {
			return fmt.Errorf("%w: run `suodi cluster finalize` first", cluster.ErrNotFinalized)
		}
		if err == nil {
			result, err = state.DryRun(r, command)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, out := range result.GetOutcomes() {
		if refused := state.Refused(out); refused != nil {
			if len(command.GetOperations()) > 1 || callerOf(ctx).operation == "create-links" {
				return nil, refused // the answer would be that something was done
			}
			return result, nil
		}
	}
	return result, errDryRun
}

// ReadLatest implements Backend.
func (g guarded) ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error {
	return g.Backend.ReadLatest(ctx, asCaller(ctx, read))
}

// ReadLocal implements Backend.
func (g guarded) ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error {
	return g.Backend.ReadLocal(ctx, asCaller(ctx, read))
}

// asCaller returns read for a request's caller: it fails if their token is not valid in the view, and leaves out the
// links that they may not see.
func asCaller(ctx context.Context, read func(raftstore.Reader) error) func(raftstore.Reader) error {
	c := callerOf(ctx)
	return func(r raftstore.Reader) error {
		if c.hash != nil {
			valid, err := isValid(r, c.hash)
			if err != nil {
				return err
			}
			if !valid {
				return errRevoked
			}
		}
		return read(state.Seen(r, c.grant.See))
	}
}

// ReadFunc is a way to read the state: ReadLatest or ReadLocal.
type ReadFunc func(ctx context.Context, read func(raftstore.Reader) error) error

// readAsAsked returns the way to read that a request's parameter stale asks for.
func (s *service) readAsAsked(stale string) ReadFunc {
	if stale != "" {
		return s.backend.ReadLocal
	}
	return s.backend.ReadLatest
}

// localThenLatest returns the ways to read something that is nearly always there already, but may be new.
func (s *service) localThenLatest() []ReadFunc {
	return []ReadFunc{s.backend.ReadLocal, s.backend.ReadLatest}
}

// isValid reports whether the token with a hash is valid, and the user or token that it depends on.
func isValid(r raftstore.Reader, hash []byte) (bool, error) {
	token, err := state.GetToken(r, hash)
	if err != nil || token == nil || state.Expired(token, time.Now().UnixNano()) {
		return false, err
	}
	by, err := state.HolderOf(r, token, time.Now().UnixNano())
	return by != nil, err
}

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
	return s.backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		for hash, of := range flights {
			valid, err := isValid(r, []byte(hash))
			if err != nil {
				return err
			}
			for _, f := range of {
				if !valid {
					f.cancel(errRevoked)
				}
			}
		}
		return nil
	})
}

// refusedRequests counts the requests that were refused since the counts were last written to the
// audit log. Only counts are logged, so that refused requests cannot flood the log.
type refusedRequests struct {
	mu     sync.Mutex
	counts map[refusedKind]uint32
	more   uint32
}

// refusedKind is the key that refused requests are counted by.
type refusedKind struct{ action, name, why string }

// maxKinds is how many kinds of refused requests one record distinguishes.
const maxKinds = 64

func (q *refusedRequests) note(c caller, why string) {
	kind := refusedKind{action: cmp.Or(c.operation, "authenticate"), name: c.id, why: why}
	if kind.name == "" {
		kind.name = auth.Network(c.address).String()
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.counts[kind] == 0 && len(q.counts) >= maxKinds {
		q.more++
		return
	}
	if q.counts == nil {
		q.counts = map[refusedKind]uint32{}
	}
	q.counts[kind]++
}

// take removes and returns the counts; nil: there are none.
func (q *refusedRequests) take() *statepb.NoteRefused {
	q.mu.Lock()
	counts, more := q.counts, q.more
	q.counts, q.more = nil, 0
	q.mu.Unlock()
	if len(counts) == 0 {
		return nil
	}
	note := &statepb.NoteRefused{More: more}
	for kind, n := range counts {
		note.Refused = append(note.Refused, &statepb.AuditEntity{Action: kind.action, Name: kind.name, Refusal: kind.why, Count: n})
	}
	slices.SortFunc(note.Refused, func(a, b *statepb.AuditEntity) int {
		return cmp.Or(cmp.Compare(b.GetCount(), a.GetCount()), cmp.Compare(a.GetName(), b.GetName()), cmp.Compare(a.GetAction(), b.GetAction()), cmp.Compare(a.GetRefusal(), b.GetRefusal()))
	})
	return note
}

// storeUses stores the uses of tokens and the refused requests since the last call, in one
// command. Each node replicates its own through Raft, so that all nodes show the same, even
// after a restart. If storing fails, they are kept for the next call.
func (s *service) storeUses(ctx context.Context) error {
	var ops []*statepb.Operation
	taken := s.uses.take()
	if len(taken) > 0 {
		ops = append(ops, &statepb.Operation{Operation: &statepb.Operation_TouchTokens{TouchTokens: &statepb.TouchTokens{Uses: taken}}})
	}
	note := s.refused.take()
	if note != nil {
		ops = append(ops, &statepb.Operation{Operation: &statepb.Operation_NoteRefused{NoteRefused: note}})
	}
	if len(ops) == 0 {
		return nil
	}
	command := &statepb.Command{Actor: "system", Origin: &statepb.Origin{Operation: "note-refused"}, Operations: ops}
	if _, err := s.backend.Propose(ctx, command); err != nil {
		s.uses.restore(taken)
		if note != nil {
			s.refused.restore(note)
		}
		return err
	}
	return nil
}

// restore adds counts again whose storing failed. They may have been stored nevertheless: counting
// a request twice is better than not at all.
func (q *refusedRequests) restore(note *statepb.NoteRefused) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.more += note.GetMore()
	for _, e := range note.GetRefused() {
		kind := refusedKind{action: e.GetAction(), name: e.GetName(), why: e.GetRefusal()}
		if q.counts[kind] == 0 && len(q.counts) >= maxKinds {
			q.more += e.GetCount()
			continue
		}
		if q.counts == nil {
			q.counts = map[refusedKind]uint32{}
		}
		q.counts[kind] += e.GetCount()
	}
}

const (
	// checkFlights is how often the tokens of requests in flight are checked.
	checkFlights = time.Second
	// lastNote is how long storing may take when Run ends.
	lastNote = 2 * time.Second
)

// Run stores the uses of tokens and refused requests, cancels requests whose token is revoked,
// and updates the search index, until ctx ends.
func (a *API) Run(ctx context.Context) {
	var indexing sync.WaitGroup
	defer indexing.Wait()
	indexing.Go(func() {
		a.service.search.Run(ctx, func(ctx context.Context, read func(raftstore.Reader) error) error {
			return a.service.backend.ReadLocal(ctx, read)
		}, a.service.logger)
	})
	indexing.Go(func() { a.service.sendLetters(ctx) })
	indexing.Go(func() { a.service.announceUntil(ctx) })
	indexing.Go(func() { a.service.readAudiences(ctx) })
	indexing.Go(func() { a.service.readOwed(ctx) })
	flights, notes := time.NewTicker(checkFlights), time.NewTicker(a.noteEvery)
	defer flights.Stop()
	defer notes.Stop()
	for {
		var err error
		select {
		case <-flights.C:
			err = a.service.endRevoked(ctx)
		case <-notes.C:
			err = a.service.storeUses(ctx)
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastNote)
			defer cancel()
			if err := a.service.storeUses(last); err != nil {
				a.service.logger.Warn("cannot store token uses and refused requests", "error", err)
			}
			return
		}
		if err != nil && ctx.Err() == nil {
			a.service.logger.Warn("cannot store when tokens were last used, retrying", "error", err)
		}
	}
}
