package state_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func routedLink(visit string) *statepb.Link {
	l := newLink("a", "https://example.org/")
	l.Routes = []*statepb.Route{{Countries: []string{"CN"}, To: "https://example.org/cn"}, {Visit: visit, To: "https://example.org/b"}}
	return l
}

func (c *cluster) nextVisit() uint64 {
	c.t.Helper()
	n, err := state.NextVisit(c, link.Key{Domain: "go.example.com", Slug: "a"})
	check(c.t, err)
	return n
}

// A link whose routes match on the number of a visit counts as many visits as the routes
// distinguish.
func TestLeasesForRoutes(t *testing.T) {
	c := seeded(t)
	c.done(createLink(newLink("a", "https://example.org/")))
	if l := c.lease("e1", 1, 0); l.GetId() != 0 || l.GetCreatedAt() != 0 || c.nextVisit() != 0 {
		t.Errorf("a link that counts nothing gives %v", l)
	}
	c.done(updateLink(routedLink("9-"), nil))
	if c.nextVisit() != 1 {
		t.Errorf("the next visit is %d", c.nextVisit())
	}
	if l := c.lease("e1", 1, 0); l.GetFrom() != 0 || l.GetTo() != 2 || c.nextVisit() != 3 {
		t.Errorf("of 8 visits %v, the next is %d", l, c.nextVisit())
	}
	l := c.lease("e2", 100, 0)
	for l.GetId() != 0 {
		l = c.lease("e2", 100, 0)
	}
	if !l.GetUsedUp() || l.GetEnded() || c.nextVisit() != 9 {
		t.Errorf("all are leased: %v, the next is %d", l, c.nextVisit())
	}
	c.now = c.now.Add(state.LeaseTime)
	if l := c.lease("e2", 100, 0); !l.GetUsedUp() || !l.GetEnded() {
		t.Errorf("all are spent: %v", l)
	}
	c.done(updateLink(routedLink("1-10"), nil))
	if l := c.lease("e1", 1, 0); l.GetFrom() != 8 {
		t.Errorf("of two more %v", l)
	}
}

// fleet simulates edges that serve leased visits.
type fleet struct {
	*cluster
	random *rand.Rand
	served map[uint64]bool
	edges  map[string]*lessee
}

type lessee struct {
	lease      *feedpb.Lease // nil: none
	next       uint64
	until      time.Time
	known      uint64 // the highest visit that it knows to be leased
	unreported bool   // known has not been reported in this epoch
	created    int64
}

func (f *fleet) act(name string, e *lessee) {
	if e.lease != nil && !f.now.Before(e.until) {
		e.lease = nil
	}
	switch choice := f.random.IntN(10); {
	case e.lease == nil && choice < 5:
		granted := f.lease(name, uint32(len(f.edges)), 0)
		if granted.GetId() == 0 {
			return
		}
		e.lease, e.next, e.until = granted, granted.GetFrom(), time.Unix(0, granted.GetExpiresAt())
		e.known, e.created = max(e.known, granted.GetTo()), granted.GetCreatedAt()
	case e.lease != nil && choice < 7:
		if e.next < e.lease.GetTo() {
			if f.served[e.next] {
				f.t.Fatalf("visit %d is served twice, the second time by %s in epoch %d", e.next, name, f.epoch)
			}
			f.served[e.next] = true
			e.next++
		}
	case e.lease != nil && choice == 7:
		f.do(returnVisits(name, e.lease.GetId(), e.next)) // refused when it is of an earlier epoch
		e.lease = nil
	case e.lease != nil && choice == 8:
		if kept := f.lease(name, 1, e.lease.GetId()); kept.GetId() == e.lease.GetId() {
			e.until = time.Unix(0, kept.GetExpiresAt())
		} else {
			e.lease = nil
		}
	case e.unreported:
		f.report(name, e)
	}
}

func (f *fleet) report(name string, e *lessee) {
	f.done(&statepb.Operation{Operation: &statepb.Operation_ReturnVisits{ReturnVisits: &statepb.ReturnVisits{
		Edge: name, Rests: []*feedpb.LeaseRest{{Key: leasedKey, Next: e.known, CreatedAt: e.created}},
	}}})
	e.unreported = false
}

// No visit is served twice, whatever edges do, even if the cluster is restored from a backup,
// provided that edges report in time.
func TestBudgetNoVisitIsServedTwice(t *testing.T) {
	for seed := range uint64(30) {
		f := &fleet{cluster: seeded(t), random: rand.New(rand.NewPCG(seed, 1)), served: map[uint64]bool{}, edges: map[string]*lessee{}}
		for _, name := range []string{"e1", "e2", "e3"} {
			f.edges[name] = &lessee{}
		}
		f.done(createLink(routedLink("1-300")))
		var backup *memory
		for step := range 3000 {
			if step == 500+int(seed) {
				backup = &memory{keys: slices.Clone(f.keys), values: maps.Clone(f.values)}
			}
			if step == 1500 {
				f.memory, f.epoch = backup, f.epoch+1
				for _, e := range f.edges {
					e.unreported = true
				}
				f.lease("e1", 1, 0) // starts ReportTime
			}
			if step == 1600 { // the last moment
				for name, e := range f.edges {
					f.report(name, e)
				}
				f.now = f.now.Add(state.ReportTime)
			}
			name := []string{"e1", "e2", "e3"}[f.random.IntN(3)]
			f.act(name, f.edges[name])
			if f.random.IntN(20) == 0 {
				f.now = f.now.Add(time.Duration(f.random.IntN(20)) * time.Second / 10)
			}
		}
		if len(f.served) < 100 {
			t.Errorf("seed %d: only %d visits were served", seed, len(f.served))
		}
	}
}

// After a restore, edges report the leased visits, which only counts in time and for the same link.
func TestLeasesAfterRestore(t *testing.T) {
	c := seeded(t)
	c.done(createLink(quotaLink(100)))
	first := c.lease("e1", 1, 0)
	c.epoch++
	if l := c.lease("e2", 1, 0); l.GetId() != 0 || l.GetUsedUp() || l.GetCreatedAt() == 0 {
		t.Errorf("at once it leases %v", l)
	}
	mark := func(next uint64, created int64) {
		c.done(&statepb.Operation{Operation: &statepb.Operation_ReturnVisits{ReturnVisits: &statepb.ReturnVisits{
			Edge: "e1", Rests: []*feedpb.LeaseRest{{Key: leasedKey, Next: next, CreatedAt: created}},
		}}})
	}
	mark(60, first.GetCreatedAt())
	mark(50, first.GetCreatedAt())
	mark(99, first.GetCreatedAt()+1) // of another link
	c.refused(returnVisits("e1", first.GetId(), 0), statepb.Refusal_REFUSAL_NO_LEASE)
	b := newLink("b", "https://example.org/")
	b.Quota = &statepb.Quota{Visits: 4}
	c.done(createLink(b))
	young := c.done(&statepb.Operation{Operation: &statepb.Operation_LeaseVisits{LeaseVisits: &statepb.LeaseVisits{
		Edge: "e1", Edges: 1, Claims: []*feedpb.LeaseClaim{{Key: link.Key{Domain: "go.example.com", Slug: "b"}.Bytes()}},
	}}}).GetLeases()[0]
	if young.GetId() == 0 {
		t.Error("a link of this epoch has to wait")
	}
	c.now = c.now.Add(state.ReportTime)
	l := c.lease("e2", 1, 0)
	if l.GetFrom() != 60 || l.GetTo() != 70 || l.GetId() == first.GetId() {
		t.Errorf("after the reports it leases %v", l)
	}
	mark(1<<40, first.GetCreatedAt())
	if l := c.lease("e2", 1, 0); !l.GetUsedUp() {
		t.Errorf("after a late report it leases %v", l)
	}
}
