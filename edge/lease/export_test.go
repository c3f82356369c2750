package lease

import (
	"context"
	"io/fs"
	"math"
	"sync"
	"time"

	"suodi/control/lib/durable"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
)

// Probe is Leases with their inner steps exported.
type Probe struct{ *Leases }

// machineClock is a cluster's clock that is this machine's.
type machineClock struct{}

func (machineClock) Now() time.Time { return time.Now() }
func (machineClock) SetBack()       {}

// NewProbe returns empty leases with a lender.
func NewProbe(dir string, lender Lender) Probe { return NewProbeWithWait(dir, lender, time.Second) }

// NewProbeWithWait is NewProbe with a given longest wait of visits.
func NewProbeWithWait(dir string, lender Lender, wait time.Duration) Probe {
	return Probe{New(Config{Dir: dir, Lender: lender, Clock: machineClock{}, Wait: wait})}
}

// Request asks for a lease of a link.
func (p Probe) Request(ctx context.Context, key string) error {
	return p.request(ctx, []*countedLink{p.findOrAdd([]byte(key))})
}

// GiveLease gives a link a lease, as the control plane would.
func (p Probe) GiveLease(key []byte, reply *feedpb.Lease) { p.findOrAdd(key).settle(reply, time.Now()) }

// TakeVisit takes one visit of a link's quota, and reports whether there was one.
func (p Probe) TakeVisit(key []byte, quota uint64, created int64) bool {
	return p.Take(answer.Demand{Key: key, Total: quota, Created: created}, time.Now()).Result == answer.LeaseTaken
}

// Visit takes one visit of a link.
func (p Probe) Visit(key string, now time.Time) bool {
	return p.Take(answer.Demand{Key: []byte(key), Total: math.MaxInt64}, now).Result == answer.LeaseTaken
}

// Await takes one visit of a link, waiting for a lease as real visits do.
func (p Probe) Await(key string) bool {
	for since := time.Now(); ; {
		grant := p.Take(answer.Demand{Key: []byte(key), Total: math.MaxInt64}, time.Now())
		if grant.Result != answer.LeasePending || time.Since(since) >= p.config.Wait || !grant.Queue.Wait(since) {
			return grant.Result == answer.LeaseTaken
		}
	}
}

// Start requests and renews leases until stop is called.
func (p Probe) Start() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { p.Run(ctx) })
	return func() { cancel(); running.Wait() }
}

// Renew renews the leases in use and returns the others.
func (p Probe) Renew(ctx context.Context, now time.Time) error { return p.renew(ctx, now) }

// Repeated repeats unanswered requests and returns how many wait to be sent.
func (p Probe) Repeated() int {
	p.askAgain()
	return len(p.requests)
}

// Waiting returns how many requests wait to be sent.
func (p Probe) Waiting() int { return len(p.requests) }

// Links returns how many links are remembered.
func (p Probe) Links() int { return len(p.all()) }

// Ledger returns the ledger of served visits.
func (p Probe) Ledger() Ledger { return Ledger{p.ledger} }

// UnusedVisits exports unusedVisits.
type UnusedVisits struct{ unused unusedVisits }

// Add adds the unused visits of a lease of an epoch.
func (u *UnusedVisits) Add(epoch uint32, lease uint64) {
	u.unused.add(epoch, &feedpb.LeaseRest{Lease: lease})
}

// Take returns the leases whose visits can be returned in an epoch.
func (u *UnusedVisits) Take(epoch uint32) (leases []uint64) {
	for _, rest := range u.unused.take(epoch) {
		leases = append(leases, rest.GetLease())
	}
	return leases
}

// Ledger exports ledger.
type Ledger struct{ *ledger }

// OpenLedger opens the ledger in a directory.
func OpenLedger(dir string) (Ledger, error) {
	l := newLedger(dir, time.Minute)
	_, err := l.load()
	return Ledger{l}, err
}

// Record records how many of a link's visits were handed out.
func (l Ledger) Record(key string, created int64, next uint64) error {
	return l.record(ledgerEntry{Key: []byte(key), Created: created, Next: next})
}

// Compact replaces the file if it has become long.
func (l Ledger) Compact() error { return l.compact() }

// SlowDisk lets replacing the file wait for resume; begun is closed when it does.
func (l Ledger) SlowDisk() (begun <-chan struct{}, resume func()) {
	waits, goOn := make(chan struct{}), make(chan struct{})
	l.replace = func(name string, data []byte, mode fs.FileMode, rename func(part string) error) error {
		close(waits)
		<-goOn
		return durable.WriteFileBy(name, data, mode, rename)
	}
	return waits, func() { close(goOn) }
}

// Reported records that the control plane of an epoch has all entries.
func (l Ledger) Reported(epoch uint32) error { return l.record(ledgerEntry{Epoch: epoch}) }

// Unreported returns the entries to report to the control plane of an epoch, by
// link.
func (l Ledger) Unreported(epoch uint32) map[string]uint64 {
	rests, needed := l.unreported(epoch)
	if !needed {
		return nil
	}
	entries := map[string]uint64{}
	for _, r := range rests {
		entries[string(r.GetKey())] = r.GetNext()
	}
	return entries
}
