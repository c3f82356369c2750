package state_test

import (
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

var leasedKey = link.Key{Domain: "go.example.com", Slug: "a"}.Bytes()

func (c *cluster) lease(edge string, edges uint32, keep uint64) *feedpb.Lease {
	c.t.Helper()
	return c.done(&statepb.Operation{Operation: &statepb.Operation_LeaseVisits{LeaseVisits: &statepb.LeaseVisits{
		Edge: edge, Edges: edges, Claims: []*feedpb.LeaseClaim{{Key: leasedKey, Lease: keep}},
	}}}).GetLeases()[0]
}

func returnVisits(edge string, lease, next uint64) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_ReturnVisits{ReturnVisits: &statepb.ReturnVisits{
		Edge: edge, Rests: []*feedpb.LeaseRest{{Key: leasedKey, Lease: lease, Next: next}},
	}}}
}

func (c *cluster) left() uint64 {
	c.t.Helper()
	n, ok, err := state.VisitsLeft(c, c.link("a"))
	check(c.t, err)
	if !ok {
		c.t.Fatal("the link has no quota")
	}
	return n
}

func quotaLink(visits uint64) *statepb.Link {
	l := newLink("a", "https://example.org/")
	l.Quota = &statepb.Quota{Visits: visits}
	return l
}

func TestLeases(t *testing.T) {
	c := seeded(t)
	if l := c.lease("e1", 1, 0); l.GetId() != 0 || l.GetUsedUp() {
		t.Errorf("a lease of a missing link: %v", l)
	}
	c.done(createLink(quotaLink(100)))
	first := c.lease("e1", 5, 0) // a quarter of a fifth of 100
	second := c.lease("e2", 5, 0)
	if first.GetFrom() != 0 || first.GetTo() != 5 || second.GetFrom() != 5 || second.GetTo() != 9 || c.left() != 91 {
		t.Fatalf("leases %v and %v, %d left", first, second, c.left())
	}
	if first.GetExpiresAt() != c.now.Add(state.LeaseTime).UnixNano() || first.GetCreatedAt() != c.now.Unix() {
		t.Errorf("the first lease %v", first)
	}

	// A lease can be returned once, by its edge; returned visits are leased again before new ones.
	c.refused(returnVisits("e2", first.GetId(), 2), statepb.Refusal_REFUSAL_NO_LEASE)
	c.done(returnVisits("e1", first.GetId(), 2))
	c.refused(returnVisits("e1", first.GetId(), 2), statepb.Refusal_REFUSAL_NO_LEASE)
	if again := c.lease("e3", 1, 0); again.GetFrom() != 2 || again.GetTo() != 5 || c.left() != 91 {
		t.Errorf("returned visits are leased as %v, %d left", again, c.left())
	}

	// A lease can be renewed in time; too late, its visits count as spent.
	c.now = c.now.Add(state.LeaseTime - time.Second)
	if kept := c.lease("e2", 5, second.GetId()); kept.GetId() != second.GetId() || kept.GetFrom() != 5 || kept.GetExpiresAt() != c.now.Add(state.LeaseTime).UnixNano() {
		t.Errorf("renewed %v", kept)
	}
	c.now = c.now.Add(state.LeaseTime)
	if late := c.lease("e2", 5, second.GetId()); late.GetId() != 0 || late.GetUsedUp() {
		t.Errorf("renewed too late %v", late)
	}
	c.refused(returnVisits("e2", second.GetId(), 6), statepb.Refusal_REFUSAL_NO_LEASE)
	if c.left() != 91 {
		t.Errorf("%d left", c.left())
	}

	// No visit is leased twice, to the last.
	given := map[uint64]bool{}
	for range 200 {
		l := c.lease("e4", 2, 0)
		if l.GetUsedUp() {
			break
		}
		for n := l.GetFrom(); n < l.GetTo(); n++ {
			if given[n] || n < 9 || n >= 100 {
				t.Errorf("visit %d is leased again", n)
			}
			given[n] = true
		}
	}
	if len(given) != 91 || c.left() != 0 || !c.lease("e1", 1, 0).GetUsedUp() {
		t.Errorf("%d visits leased in the end, %d left", len(given), c.left())
	}
	c.done(updateLink(quotaLink(120), nil))
	if l := c.lease("e1", 1, 0); l.GetFrom() != 100 || l.GetTo() != 105 {
		t.Errorf("of a larger quota %v", l)
	}
	c.done(updateLink(quotaLink(50), nil))
	if l := c.lease("e1", 1, 0); !l.GetUsedUp() || c.left() != 0 {
		t.Errorf("of a smaller quota %v, %d left", l, c.left())
	}

	// A new link with the same slug starts over.
	c.done(deleteLink("a", false, nil))
	if l := c.lease("e1", 1, 0); l.GetId() != 0 || l.GetUsedUp() {
		t.Errorf("of a link in the trash %v", l)
	}
	c.done(deleteLink("a", true, nil))
	c.done(createLink(quotaLink(8)))
	if l := c.lease("e1", 1, 0); l.GetFrom() != 0 || l.GetTo() != 2 {
		t.Errorf("of the next link %v", l)
	}
}

// Visits can be returned while their link is in the trash, and do not affect a new link with the
// same slug.
func TestLeaseOfDeletedLink(t *testing.T) {
	c := seeded(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: 2}}})
	c.done(createLink(quotaLink(100)))
	first := c.lease("e1", 1, 0)
	c.done(deleteLink("a", false, nil), returnVisits("e1", first.GetId(), 5), restoreLink("a"))
	if c.left() != 95 {
		t.Errorf("of 100 visits %d are left after 5", c.left())
	}
	if again := c.lease("e1", 1, 0); again.GetFrom() != 5 {
		t.Errorf("returned visits are leased as %v", again)
	}

	old := c.lease("e1", 1, 0)
	c.done(deleteLink("a", true, nil))
	c.refused(returnVisits("e1", old.GetId(), old.GetTo()), statepb.Refusal_REFUSAL_NO_LEASE)
	c.done(createLink(quotaLink(1000)))
	for range 3 { // the same number as before
		c.lease("e1", 1, 0)
	}
	left := c.left()
	for id := first.GetId(); id <= old.GetId(); id++ {
		c.refused(returnVisits("e1", id, 900), statepb.Refusal_REFUSAL_NO_LEASE)
	}
	if c.left() != left {
		t.Errorf("leases of the earlier link change the visits left from %d to %d", left, c.left())
	}
}
