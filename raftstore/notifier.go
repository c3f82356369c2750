package raftstore

import (
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// commitNotifier is the network transport with one addition: followers are notified of commits at
// once. The library tells them with the next entries or, if none follow, after its CommitTimeout
// of 50 to 100 ms, which every change and read through a follower would wait for. A notification
// is what the library sends after that time: a request without entries, in the same pipeline.
type commitNotifier struct {
	*raft.NetworkTransport
	distrusted func() error // Store.Distrusted

	mu   sync.Mutex
	open map[*pipeline]struct{}
}

func newCommitNotifier(distrusted func() error, t *raft.NetworkTransport) *commitNotifier {
	return &commitNotifier{NetworkTransport: t, distrusted: distrusted, open: map[*pipeline]struct{}{}}
}

// AppendEntriesPipeline implements raft.Transport.
func (t *commitNotifier) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	p := &pipeline{AppendPipeline: inner, transport: t, responses: make(chan raft.AppendFuture), closed: make(chan struct{})}
	p.owned.Go(p.relay)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open[p] = struct{}{}
	return p, nil
}

// notify notifies every follower of a leader's term that the log is committed up to an index.
func (t *commitNotifier) notify(term, commit uint64) {
	t.mu.Lock()
	open := make([]*pipeline, 0, len(t.open))
	for p := range t.open {
		open = append(open, p)
	}
	t.mu.Unlock()
	for _, p := range open {
		p.notify(term, commit)
	}
}

// pipeline remembers where the log ends that it has sent.
type pipeline struct {
	raft.AppendPipeline
	transport *commitNotifier

	wanted   atomic.Uint64 // what the follower should know to be committed
	term     atomic.Uint64 // of the leader; 0: nothing was sent
	end      atomic.Uint64 // index of the last entry that was sent
	notified atomic.Uint64 // what the follower was told to be committed

	ours      sync.Map // our own requests, whose responses the library does not expect
	responses chan raft.AppendFuture
	once      sync.Once
	closed    chan struct{}
	owned     sync.WaitGroup

	mu   sync.Mutex                // held while a request is sent
	last raft.AppendEntriesRequest // without entries
}

// AppendEntries implements raft.AppendPipeline.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	f, err := p.send(args, resp)
	if err == nil {
		p.flush() // commits that could not be notified meanwhile
	}
	return f, err
}

func (p *pipeline) send(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f, err := p.AppendPipeline.AppendEntries(args, resp)
	if err != nil {
		return nil, err
	}
	p.last = *args
	p.last.Entries = nil
	if n := len(args.Entries); n > 0 {
		p.last.PrevLogEntry, p.last.PrevLogTerm = args.Entries[n-1].Index, args.Entries[n-1].Term
	}
	p.term.Store(args.Term)
	p.end.Store(p.last.PrevLogEntry)
	p.notified.Store(args.LeaderCommitIndex)
	return f, nil
}

// notify notifies the follower if the pipeline belongs to the leader's term.
func (p *pipeline) notify(term, commit uint64) {
	if p.term.Load() == term {
		p.wanted.Store(commit)
		p.flush()
	}
}

// notifiable returns the highest commit index the follower may be sent: after the last entry
// sent through this pipeline it may have entries of another leader.
func (p *pipeline) notifiable() uint64 { return min(p.wanted.Load(), p.end.Load()) }

// flush notifies the follower of what it does not know yet. If another goroutine is sending, it
// does so afterwards.
func (p *pipeline) flush() {
	for p.notifiable() > p.notified.Load() && p.mu.TryLock() {
		next := p.last
		next.LeaderCommitIndex = p.notifiable()
		p.ours.Store(&next, nil)
		_, err := p.AppendPipeline.AppendEntries(&next, new(raft.AppendEntriesResponse))
		p.notified.Store(next.LeaderCommitIndex) // also when it failed: the library will see that as well
		p.mu.Unlock()
		if err != nil {
			return
		}
	}
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.responses }

// relay passes the responses on to the library, except those to our own
// requests. It keeps reading them when the library has stopped to, or senders
// would block in the network transport's pipeline.
func (p *pipeline) relay() {
	var waiting []raft.AppendFuture
	for {
		var to chan<- raft.AppendFuture
		var first raft.AppendFuture
		if len(waiting) > 0 {
			to, first = p.responses, waiting[0]
		}
		select {
		case f := <-p.AppendPipeline.Consumer():
			if _, ours := p.ours.LoadAndDelete(f.Request()); !ours {
				waiting = append(waiting, f)
			}
		case to <- first:
			waiting = waiting[1:]
		case <-p.closed:
			return
		}
	}
}

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.transport.mu.Lock()
	delete(p.transport.open, p)
	p.transport.mu.Unlock()
	err := p.AppendPipeline.Close() // unblocks senders
	p.once.Do(func() { close(p.closed) })
	p.owned.Wait()
	return err
}

// notifyFollowers notifies followers whenever this node, while leading, has applied something.
func (s *Store) notifyFollowers() {
	defer s.owned.Done()
	t, ok := s.transport.(*commitNotifier)
	if !ok {
		return
	}
	applied := uint64(0)
	for {
		p, changed := s.progress.wait()
		if p.state.Index > applied {
			applied = p.state.Index
			s.notifyCommitted(t)
		}
		select {
		case <-changed:
		case <-s.ctx.Done():
			return
		}
	}
}

// notifyCommitted notifies followers of what is committed in this leader's term. The commit index
// is read between two checks of the term, so it belongs to the log as this leader has sent it.
func (s *Store) notifyCommitted(t *commitNotifier) {
	term := s.raft.CurrentTerm()
	commit := s.raft.CommitIndex()
	if s.leads() && s.raft.CurrentTerm() == term {
		t.notify(term, commit)
	}
}
