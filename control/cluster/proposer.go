package cluster

import (
	"context"
	"fmt"
	"hash/fnv"
	"sync"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"suodi/control/cluster/peer"
	"suodi/control/cluster/peer/peerpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// proposeTimeout bounds a proposal even if its context allows more.
	proposeTimeout = 10 * time.Second
	// leaderTimeout is how long a command that was not proposed yet waits for a leader:
	// longer than most elections take.
	leaderTimeout = 2500 * time.Millisecond

	// entriesInFlight is how many entries a leader commits at once; commands that arrive
	// meanwhile share the next entry. Measured: with 1, a single slow entry delays all
	// others; with more than 2, entries are small and each costs the disks a write.
	entriesInFlight = 2
	// batchesInFlight is how many batches a follower sends to the leader at once. The
	// leader combines them with others, so this only bounds the calls.
	batchesInFlight = 16
	// maxBatch and maxBatchBytes bound a batch, because large entries delay heartbeats.
	maxBatch      = 512
	maxBatchBytes = raftstore.SuggestedEntrySize
	// maxTouches is how many things a command may change and still share an entry. One
	// that changes more is large enough for an entry of its own.
	maxTouches = 32
	// maxWaiting and maxWaitingBytes bound the queue of waiting commands.
	maxWaiting      = 16_384
	maxWaitingBytes = 64 << 20
)

// proposal is one command to commit.
type proposal struct {
	peerpb.Proposal
	forwarded bool // received from another node, so not forwarded again
	done      chan answer
}

// answer is the outcome of a proposal.
type answer struct {
	result *statepb.Result
	index  uint64 // of its entry
	err    error
}

// newProposal encodes a command and determines which others it may share an entry with. Commands
// in one entry get the same revision, which identifies versions of a thing, so they must not
// change the same thing.
func newProposal(command *statepb.Command) (*proposal, error) {
	command.Time = 0 // the leader sets it
	data, err := proto.Marshal(command)
	if err != nil { // the only possible cause is text that is not UTF-8
		cleanText(command.ProtoReflect())
		if data, err = proto.Marshal(command); err != nil {
			return nil, fmt.Errorf("encode command: %w", err)
		}
	}
	if len(data) > raftstore.MaxEntrySize-64 {
		return nil, fmt.Errorf("%w: %d bytes", raftstore.ErrTooLarge, len(data))
	}
	p := &proposal{done: make(chan answer, 1)}
	p.Command = data
	p.Touches, p.Alone = touches(command)
	p.Background = state.InBackground(command)
	return p, nil
}

// touches returns hashes of the things that a command changes; alone is true if it must
// not share an entry.
func touches(command *statepb.Command) (hashes []uint64, alone bool) {
	if len(command.GetOperations()) > maxTouches {
		return nil, true
	}
	if id := command.GetIdempotency(); id != nil {
		// A repeated command must be applied after the first, to return its result.
		hashes = append(hashes, hashOf("key", string(id.GetKey())))
	}
	links, alone := state.Touches(command)
	for _, l := range links {
		hashes = append(hashes, hashOf(string(l.Domain), string(l.Slug)))
	}
	return hashes, alone
}

// hashOf returns the same hash on every node, as the leader compares hashes from others.
func hashOf(domain, name string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(domain)) // never fails
	_, _ = h.Write([]byte{0})
	_, _ = h.Write([]byte(name))
	return h.Sum64()
}

// proposer queues commands while others are in flight, and sends them in batches.
type proposer struct {
	send func(batch []*proposal) // answers every proposal
	// leader returns the ID of the current leader, and how many batches may be in flight to
	// it. Batches in flight to a former leader, which may never answer, do not count.
	leader func() (id string, limit int)

	mu       sync.Mutex
	waiting  []*proposal
	bytes    int            // of the waiting commands
	inFlight map[string]int // number of batches by leader; no zeros
	done     *sync.Cond     // signaled when a batch is no longer in flight
}

func newProposer(send func([]*proposal), leader func() (id string, limit int)) *proposer {
	p := &proposer{send: send, leader: leader, inFlight: map[string]int{}}
	p.done = sync.NewCond(&p.mu)
	return p
}

// submit queues proposals, and sends them as soon as the limit allows. Each is answered on its
// done channel, with peer.ErrBusy if the queue is full.
func (p *proposer) submit(proposals ...*proposal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, one := range proposals {
		if len(p.waiting) >= maxWaiting || p.bytes+len(one.Command) > maxWaitingBytes {
			one.done <- answer{err: peer.ErrBusy}
			continue
		}
		p.waiting = append(p.waiting, one)
		p.bytes += len(one.Command)
	}
	p.launch()
}

// withdraw removes a proposal from the queue. It reports false if the proposal was already sent.
func (p *proposer) withdraw(one *proposal) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, w := range p.waiting {
		if w == one {
			p.waiting = append(p.waiting[:i:i], p.waiting[i+1:]...)
			p.bytes -= len(one.Command)
			return true
		}
	}
	return false
}

// resume sends waiting proposals after the leader has changed.
func (p *proposer) resume() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.launch()
}

// launch sends as many batches as the limit allows; the mutex is held.
func (p *proposer) launch() {
	for leader, limit := p.leader(); p.inFlight[leader] < limit && len(p.waiting) > 0; {
		batch := p.take()
		p.inFlight[leader]++
		go func() {
			p.send(batch)
			p.mu.Lock()
			defer p.mu.Unlock()
			if p.inFlight[leader]--; p.inFlight[leader] == 0 {
				delete(p.inFlight, leader)
			}
			p.launch()
			p.done.Broadcast()
		}()
	}
}

// take removes a batch from the front of the queue: the first proposals that can share an entry.
func (p *proposer) take() []*proposal {
	first := p.waiting[0]
	n, size, operationsLeft := 1, len(first.Command), state.MaxOperations-maxTouches
	if !first.Alone {
		touched := map[uint64]bool{}
		add := func(one *proposal) bool {
			for _, t := range one.Touches {
				if touched[t] {
					return false
				}
			}
			for _, t := range one.Touches {
				touched[t] = true
			}
			operationsLeft -= len(one.Touches)
			return true
		}
		add(first)
		for n < len(p.waiting) && n < maxBatch {
			next := p.waiting[n]
			// 16 bytes suffice for the header of each command.
			if next.Alone || size+len(next.Command)+16 > maxBatchBytes ||
				len(next.Touches) > operationsLeft || !add(next) {
				break
			}
			size += len(next.Command) + 16
			n++
		}
	}
	batch := append([]*proposal(nil), p.waiting[:n]...)
	p.waiting = append(p.waiting[:0], p.waiting[n:]...)
	for _, one := range batch {
		p.bytes -= len(one.Command)
	}
	return batch
}

// wait waits until no proposal is waiting or in flight.
func (p *proposer) wait() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.inFlight) > 0 || len(p.waiting) > 0 {
		p.done.Wait()
	}
}

// Fields of statepb.Command that are appended without decoding the command.
const (
	fieldTime  protowire.Number = 1
	fieldBatch protowire.Number = 40
)

// encodeEntry encodes a batch as one command with the given time.
func encodeEntry(batch []*proposal, now time.Time) []byte {
	size := 16
	for _, one := range batch {
		size += len(one.Command) + 16
	}
	b := make([]byte, 0, size)
	if len(batch) == 1 {
		b = append(b, batch[0].Command...)
	} else {
		for _, one := range batch {
			b = protowire.AppendTag(b, fieldBatch, protowire.BytesType)
			b = protowire.AppendBytes(b, one.Command)
		}
	}
	b = protowire.AppendTag(b, fieldTime, protowire.VarintType)
	return protowire.AppendVarint(b, uint64(now.UnixNano()))
}

// answerAll answers every proposal of a batch with the same error.
func answerAll(batch []*proposal, err error) {
	for _, one := range batch {
		one.done <- answer{err: err}
	}
}

// await waits for the answer of a proposal, and withdraws the proposal if ctx ends before it was sent.
func (p *proposer) await(ctx context.Context, one *proposal) (*statepb.Result, uint64, error) {
	select {
	case a := <-one.done:
		return a.result, a.index, a.err
	case <-ctx.Done():
		if p.withdraw(one) {
			return nil, 0, ctx.Err()
		}
	}
	select { // it may have been answered at the same moment
	case a := <-one.done:
		return a.result, a.index, a.err
	default:
		return nil, 0, fmt.Errorf("%w: %w", raftstore.ErrOutcomeUnknown, ctx.Err())
	}
}
