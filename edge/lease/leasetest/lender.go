// Package leasetest has control planes that lease visits in tests. It must know nothing of edges.
package leasetest

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"suodi/control/protocol/feed/feedpb"
)

// Leaser leases visits, ten at a time, and records returned ones.
type Leaser struct {
	mu      sync.Mutex
	last    uint64
	rests   []*feedpb.LeaseRest
	Nonces  []uint64  // of claims
	Lose    int       // how many replies get lost
	Until   time.Time // when leases expire; zero: in a minute
	Places  uint64    // per lease; 0: ten
	Created int64     // creation time of the link, Unix seconds
}

// Lease implements feed.Leaser.
func (l *Leaser) Lease(_ context.Context, _ string, claims []*feedpb.LeaseClaim) (leases []*feedpb.Lease, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, claim := range claims {
		l.Nonces = append(l.Nonces, claim.GetNonce())
	}
	if l.Lose > 0 {
		l.Lose--
		return nil, errors.New("the leader was lost: it may have granted them")
	}
	until := l.Until
	if until.IsZero() {
		until = time.Now().Add(time.Minute)
	}
	places := cmp.Or(l.Places, 10)
	for range claims {
		l.last++
		leases = append(leases, &feedpb.Lease{
			Id:        l.last,
			From:      places * (l.last - 1),
			To:        places * l.last,
			CreatedAt: l.Created,
			ExpiresAt: until.UnixNano(),
		})
	}
	return leases, nil
}

// Return implements feed.Leaser.
func (l *Leaser) Return(_ context.Context, _ string, rests []*feedpb.LeaseRest) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rests = append(l.rests, rests...)
	return nil
}

// Returned returns the rests that were returned so far.
func (l *Leaser) Returned() []*feedpb.LeaseRest {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.rests
}

// Lender is a Leaser that is always available, without a feed.
type Lender struct {
	Leaser
	Recalls bool // a repeated request gets the lost lease again
	Hangs   int  // how many requests for leases are not answered
	Resting bool // the quota is used up by expired leases
	Delay   time.Duration
}

// Available implements lease.Lender.
func (l *Lender) Available() bool { return true }

// Epoch implements lease.Lender.
func (l *Lender) Epoch() uint32 { return 1 }

// Lease implements lease.Lender.
func (l *Lender) Lease(ctx context.Context, edge string, claims []*feedpb.LeaseClaim) ([]*feedpb.Lease, error) {
	l.mu.Lock()
	l.Hangs--
	hangs := l.Hangs >= 0
	l.mu.Unlock()
	if hangs {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	select {
	case <-time.After(l.Delay):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if l.Resting {
		return []*feedpb.Lease{{UsedUp: true, Resting: true}}, nil
	}
	leases, err := l.Leaser.Lease(ctx, edge, claims)
	for _, one := range leases {
		one.Recalls = l.Recalls
	}
	return leases, err
}

// Return implements lease.Lender.
func (l *Lender) Return(ctx context.Context, edge string, rests []*feedpb.LeaseRest) error {
	select {
	case <-time.After(l.Delay):
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return l.Leaser.Return(ctx, edge, rests)
}
