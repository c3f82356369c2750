package cluster

import (
	"context"
	"slices"
	"time"

	"suodi/control/state/statepb"
)

// Proposer wraps a proposer whose send function does not answer the proposals.
type Proposer struct{ proposer *proposer }

// Encode returns a command encoded for proposal.
func Encode(command *statepb.Command) ([]byte, error) {
	one, err := newProposal(command)
	if err != nil {
		return nil, err
	}
	return one.Command, nil
}

// ClockJumpDetector wraps a clockJumpDetector.
type ClockJumpDetector struct{ *clockJumpDetector }

// NewClockJumpDetector returns the detector of a node that last ran at a time.
func NewClockJumpDetector(now func() time.Time, uptime func() time.Duration, lastRun time.Time) ClockJumpDetector {
	return ClockJumpDetector{newClockJumpDetector(now, uptime, &clockMark{Corrected: lastRun.Unix()})}
}

// Restart returns the detector that the node has after a restart.
func (d ClockJumpDetector) Restart(uptime func() time.Duration) ClockJumpDetector {
	mark := d.mark()
	return ClockJumpDetector{newClockJumpDetector(d.now, uptime, &mark)}
}

// TrustedTime returns the clock's time, or an error while the clock is not trusted.
func (d ClockJumpDetector) TrustedTime() (time.Time, error) { return d.trustedTime() }

// Corrected returns the clock's time without its jumps.
func (d ClockJumpDetector) Corrected() time.Time { return d.corrected() }

// NewProposer returns a Proposer. leader returns the leader's ID and how many batches may be in
// flight to it.
func NewProposer(send func(), leader func() (id string, limit int)) Proposer {
	return Proposer{newProposer(func([]*proposal) { send() }, leader)}
}

// Submit queues an empty command.
func (p Proposer) Submit() error {
	one, err := newProposal(&statepb.Command{})
	if err == nil {
		p.proposer.submit(one)
	}
	return err
}

// Resume sends waiting commands after a change of leader.
func (p Proposer) Resume() { p.proposer.resume() }

// Wait waits until no command is waiting or in flight.
func (p Proposer) Wait() { p.proposer.wait() }

// ReadBatcher wraps a readBatcher.
type ReadBatcher struct{ readBatcher }

// NewReadBatcher returns a ReadBatcher.
func NewReadBatcher(read func() error) *ReadBatcher { return &ReadBatcher{readBatcher{read: read}} }

// Join waits for a call of read that begins after Join was called, and returns its error.
func (r *ReadBatcher) Join(ctx context.Context) error { return r.join(ctx) }

// Close prevents further calls of read and waits for the current one.
func (r *ReadBatcher) Close() { r.close() }

// Keeping wraps a keeping.
type Keeping struct{ keeping }

// LeaderApplied records what the leader has applied.
func (k *Keeping) LeaderApplied(index, applied uint64, now time.Time) {
	k.leaderApplied(index, applied, now)
}

// Behind reports whether the node may lack changes.
func (k *Keeping) Behind(leads bool, applied uint64, contact, now time.Time) bool {
	return k.behind(leads, applied, contact, now)
}

// CutOff returns the nodes that cannot connect to one of them although it works. The first one asked, and leads; silent: it
// has not heard from that node for long.
func CutOff(to int, silent bool, health ...MemberHealth) []string {
	for i := range health {
		health[i].leader = health[0].ID
	}
	return cutOff(health[to], health, health[0].ID, silent)
}

// ChooseClock returns the index of the clock that the cluster's time follows, or -1. All clocks are given by how far
// they are ahead; current is nil while the cluster's time is not known.
func ChooseClock(ahead []time.Duration, voters int, current *time.Duration) int {
	now := time.Now()
	var clocks []*clockReading
	for _, by := range ahead {
		clocks = append(clocks, newClockReading(now.Add(by), now, now))
	}
	var running *clockReading
	if current != nil {
		running = newClockReading(now.Add(*current), now, now)
	}
	return slices.Index(clocks, chooseClock(clocks, voters, running))
}

// ConfirmTime returns an error unless a majority of the voters agrees with a time.
func ConfirmTime(now time.Time, health ...MemberHealth) error {
	_, err := confirmedTime(now, health)
	return err
}
