package state_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

const day = 24 * time.Hour

// confirmed returns a cluster of the latest version with a confirmed time.
func confirmed(t *testing.T) *cluster {
	c := guarded(t)
	c.done(putDomain("go.example.com"), &statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{
		RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion},
	}})
	c.confirm()
	return c
}

func (c *cluster) confirm() {
	c.t.Helper()
	c.done(&statepb.Operation{Operation: &statepb.Operation_ConfirmTime{ConfirmTime: &statepb.ConfirmTime{Time: c.now.UnixNano()}}})
}

// pass advances the time, with regular confirmations.
func (c *cluster) pass(by time.Duration) {
	for end := c.now.Add(by); c.now.Before(end); c.confirm() {
		c.now = c.now.Add(min(end.Sub(c.now), state.ConfirmTimeEvery))
	}
}

// created creates a link with an idempotency key, and reports whether the result was replayed.
func (c *cluster) created(key string) (replayed bool) {
	c.t.Helper()
	c.index++ // for a different slug
	command := makes(fmt.Sprintf("s%d", c.index), key)
	command.Idempotency.Request = []byte(key)
	return c.apply(command).GetReplayed()
}

// A client's retry does nothing twice, even if the leader's clock jumps in between.
func TestNothingDoneTwiceWhenClockJumps(t *testing.T) {
	for name, jump := range map[string]time.Duration{"forward": 400 * day, "back": -400 * day} {
		t.Run(name, func(t *testing.T) {
			c := confirmed(t)
			right := c.now
			c.created("before")
			c.now = right.Add(jump)
			c.created("meanwhile")
			if !c.created("before") {
				t.Error("done twice after the jump")
			}
			for range 20 { // which would evict what has expired
				c.created(fmt.Sprint(c.index))
			}
			c.now = right.Add(2 * time.Hour)
			c.confirm()
			if !c.created("before") || !c.created("meanwhile") {
				t.Error("done twice when the clock is right again")
			}
			c.pass(22 * time.Hour)
			if !c.created("before") || !c.created("meanwhile") {
				t.Error("done twice within a day")
			}
			c.pass(5 * time.Hour)
			if c.created("before") || c.created("meanwhile") {
				t.Error("results are kept for ever")
			}
		})
	}
}

// After a late or a wrong confirmation, data ages by no more than maxTimeStep.
func TestAgeAdvancesInSteps(t *testing.T) {
	c := confirmed(t)
	c.now = c.now.Add(30 * day) // without confirmations
	c.created("new")
	c.confirm()
	if !c.created("new") {
		t.Error("a new result expires with the first confirmation after a month")
	}
	c.now = c.now.Add(400 * day)
	c.confirm()
	if !c.created("new") {
		t.Error("a result expires because of a single wrong confirmation")
	}
}

// Revocations and interrupted uploads do not expire because the leader's clock jumps.
func TestRevocationOutlivesClockJump(t *testing.T) {
	c := confirmed(t)
	c.done(c.putToken(1, "edge", ""))
	serial := last(c.done(c.redeem(1, "e1", 1)))
	c.done(revokeSerial(serial))
	module := make([]byte, 2000)
	c.done(chunk(module, 1000, 0))
	before := fmt.Sprint(c.revoked())
	right := c.now
	c.now = right.Add(400 * day)
	c.done(c.putToken(2, "edge", ""))
	c.done(revokeSerial(last(c.done(c.redeem(2, "e2", 2)))))
	c.now = right
	if after := c.revoked(); len(after) != 2 {
		t.Errorf("revoked are %v; before the clock jumped %s", after, before)
	}
	c.done(chunk(module, 1000, 1000))
}

// A link that was deleted while the clock was behind stays in the trash for the full
// time.
func TestTrashOutlivesClockBehind(t *testing.T) {
	c := confirmed(t)
	c.done(createLink(newLink("a", "https://example.org/")), keepTrash(30))
	right := c.now
	c.now = right.Add(-400 * day)
	c.done(deleteLink("a", false, nil))
	c.now = right.Add(time.Hour)
	if due, err := state.TrashDue(c, c.now); due || err != nil {
		t.Errorf("due: %t, %v", due, err)
	}
	if purged := c.done(purgeTrash(&statepb.PurgeTrash{})).GetPurged(); purged != 0 {
		t.Errorf("%d links purged", purged)
	}
}

// The trash is not emptied early if a node whose clock is ahead becomes the leader.
func TestTrashOutlivesNextLeader(t *testing.T) {
	c := confirmed(t)
	c.done(createLink(newLink("a", "https://example.org/")), keepTrash(30), deleteLink("a", false, nil))
	c.now = c.now.Add(400 * day)
	if purged := c.done(purgeTrash(&statepb.PurgeTrash{})).GetPurged(); purged != 0 {
		t.Errorf("%d links purged", purged)
	}
}

// Links that were deleted while the clock was ahead do not keep others in the trash, however many
// they are, and stay for at most a day too long.
func TestTrashOutlivesClockAhead(t *testing.T) {
	for _, days := range []uint32{0, 30} {
		c := confirmed(t)
		c.done(keepTrash(days))
		right := c.now
		remove := func(slugs ...string) {
			var operations []*statepb.Operation
			for _, slug := range slugs {
				operations = append(operations, createLink(newLink(slug, "https://example.org/")), deleteLink(slug, false, nil))
			}
			c.done(operations...)
		}
		c.now = right.Add(400 * day)
		const ahead = 1200 // more than two commands examine
		var slugs []string
		for i := range ahead {
			slugs = append(slugs, fmt.Sprintf("ahead-%d", i))
		}
		for some := range slices.Chunk(slugs, 100) {
			remove(some...)
		}
		c.now = right.Add(time.Hour)
		remove("right")
		c.pass(29 * day)
		collect := func() (purged uint32) {
			t.Helper()
			for {
				if due, err := state.TrashDue(c, c.now); err != nil || !due {
					return purged
				}
				n := c.done(purgeTrash(&statepb.PurgeTrash{})).GetPurged()
				if purged += n; n == 0 {
					return purged
				}
			}
		}
		if n := collect(); n != 0 {
			t.Errorf("%d links are purged early", n)
		}
		c.pass(2 * day)
		want := uint32(ahead + 1)
		if days == 0 { // until they are purged by hand
			want = 0
		}
		if n := collect(); n != want {
			t.Errorf("%d links are purged after a month, not %d", n, want)
		}
		if n, err := state.CountTrash(c, c.now, nil); err != nil || n != ahead+1-int(want) {
			t.Errorf("%d links stay in the trash, %v", n, err)
		}
	}
}

// Visits of older links are leased a minute after a restore, even if the clock was ahead at that
// time.
func TestLeasesAfterRestoreByWrongClock(t *testing.T) {
	c := confirmed(t)
	c.done(createLink(quotaLink(100)))
	c.epoch++
	right := c.now
	c.now = right.Add(400 * day)
	if l := c.claim("e1", 1); l.GetId() != 0 {
		t.Errorf("before edges could report: %v", l)
	}
	c.now = right
	if l := c.claim("e1", 2); l.GetId() != 0 {
		t.Errorf("when the clock is set right: %v", l)
	}
	c.now = right.Add(state.ReportTime)
	if l := c.claim("e1", 3); l.GetId() == 0 {
		t.Errorf("a minute later: %v", l)
	}
}

func (c *cluster) claim(edge string, nonce uint64) *feedpb.Lease {
	c.t.Helper()
	return c.done(&statepb.Operation{Operation: &statepb.Operation_LeaseVisits{LeaseVisits: &statepb.LeaseVisits{
		Edge: edge, Edges: 1, Claims: []*feedpb.LeaseClaim{{Key: leasedKey, Nonce: nonce}},
	}}}).GetLeases()[0]
}

// A lease that did not reach its edge is granted again to the same edge only.
func TestLostLease(t *testing.T) {
	c := confirmed(t)
	c.done(createLink(quotaLink(100)))
	lost := c.claim("e1", 7)
	c.now = c.now.Add(2 * state.LeaseTime)
	if other := c.claim("e2", 7); other.GetFrom() != lost.GetTo() {
		t.Errorf("another edge has %v", other)
	}
	if again := c.claim("e1", 7); again.GetId() != lost.GetId() || again.GetFrom() != 0 || again.GetExpiresAt() != c.now.Add(state.LeaseTime).UnixNano() {
		t.Errorf("repeated %v, at first %v", again, lost)
	}
	if next := c.claim("e1", 8); next.GetFrom() < lost.GetTo() {
		t.Errorf("the next is %v", next)
	}
}

// An edge can return unserved visits even after their lease has expired: the leader's clock may have jumped.
func TestExpiredLeaseIsReturned(t *testing.T) {
	c := confirmed(t)
	c.done(createLink(quotaLink(100)))
	first, second := c.claim("e1", 1), c.claim("e2", 2)
	c.now = c.now.Add(400 * day)
	c.claim("e3", 3)
	c.done(returnVisits("e1", first.GetId(), 5))
	if again := c.claim("e3", 4); again.GetFrom() != 5 {
		t.Errorf("what came back is leased as %v", again)
	}
	if kept := c.lease("e2", 1, second.GetId()); kept.GetId() != second.GetId() {
		t.Errorf("kept longer is %v", kept)
	}
	for n := range uint64(2000) { // edges that die
		c.claim("e4", 10+n)
		c.now = c.now.Add(2 * state.LeaseTime)
	}
	c.done(updateLink(quotaLink(1_000_000), nil))
	for n := range uint64(200) {
		c.claim("e5", 10_000+n)
		c.now = c.now.Add(2 * state.LeaseTime)
	}
	size := 0
	for k, v := range c.values {
		if k[0] == 'q' {
			size += len(v)
		}
	}
	if size > 8<<10 {
		t.Errorf("a link's leases take %d bytes", size)
	}
}

// Visits that were leased while the leader's clock was wrong are neither lost nor leased for ever
// when the clock is corrected.
func TestLeaseOfWrongClock(t *testing.T) {
	for name, wrong := range map[string]time.Duration{"behind": -400 * day, "ahead": 400 * day} {
		t.Run(name, func(t *testing.T) {
			c := confirmed(t)
			c.deliver(state.EventQuota)
			c.done(createLink(quotaLink(3)))
			right := c.now
			c.now = right.Add(wrong)
			c.claim("dies", 1)
			first := c.claim("e1", 1)
			if first.GetExpiresAt() != c.now.Add(state.LeaseTime).UnixNano() {
				t.Errorf("by the clock that edges use, it expires at %d", first.GetExpiresAt())
			}
			c.now = right.Add(time.Second)
			second := c.claim("e2", 1)
			c.done(returnVisits("e1", first.GetId(), first.GetFrom()))
			if again := c.claim("e3", 1); again.GetFrom() != first.GetFrom() || again.GetTo() != first.GetTo() {
				t.Errorf("what came back is leased as %v", again)
			}
			c.now = c.now.Add(2 * state.LeaseTime)
			if l := c.claim("e4", 1); !l.GetUsedUp() || !l.GetResting() {
				t.Errorf("when the edges are gone: %v", l)
			}
			c.pass(2 * time.Hour)
			c.done(&statepb.Operation{Operation: &statepb.Operation_ExpireLinks{ExpireLinks: &statepb.ExpireLinks{}}})
			if events := c.deliver(state.EventQuota); events != "link.quota_reached a" {
				t.Errorf("events %q", events)
			}
			// By then nothing can be returned: there would be no second event.
			c.refused(returnVisits("e2", second.GetId(), second.GetFrom()), statepb.Refusal_REFUSAL_NO_LEASE)
		})
	}
}

// However many edges have leases of a link, one that was cut off can still return its visits.
func TestExpiredLeaseAmongMany(t *testing.T) {
	c := confirmed(t)
	c.done(createLink(quotaLink(100_000)))
	first := c.claim("e1", 1)
	c.now = c.now.Add(state.LeaseTime)
	for n := range 100 {
		c.lease(fmt.Sprint("live-", n), 1000, 0)
	}
	c.done(returnVisits("e1", first.GetId(), 5))
	if again := c.claim("e2", 1); again.GetFrom() != 5 || !again.GetRecalls() {
		t.Errorf("what came back is leased as %v", again)
	}
}

// While the remaining leases of a used-up quota have only expired, edges are told to retry rarely,
// and their claims write nothing. The event is sent once no lease can be returned any more.
func TestUsedUpByExpiredLease(t *testing.T) {
	c := confirmed(t)
	c.deliver(state.EventQuota)
	c.done(createLink(quotaLink(1)))
	expire := &statepb.Operation{Operation: &statepb.Operation_ExpireLinks{ExpireLinks: &statepb.ExpireLinks{}}}
	counter := func() string {
		for k, v := range c.values {
			if k[0] == 'q' {
				return string(v)
			}
		}
		return ""
	}
	held := c.claim("e1", 1)
	if l := c.claim("e2", 1); !l.GetUsedUp() || l.GetResting() || l.GetEnded() {
		t.Errorf("while it is held: %v", l)
	}
	c.now = c.now.Add(2 * state.LeaseTime)
	before := counter()
	if l := c.claim("e2", 1); !l.GetUsedUp() || !l.GetResting() || l.GetEnded() {
		t.Errorf("when it has expired: %v", l)
	}
	c.done(expire)
	if events := c.deliver(state.EventQuota); events != "" || counter() != before {
		t.Errorf("while it may be returned: events %q; the counter is written: %t", events, counter() != before)
	}
	c.done(returnVisits("e1", held.GetId(), 0))
	if held = c.claim("e2", 2); held.GetId() == 0 {
		t.Fatalf("what came back is leased as %v", held)
	}
	events, end := "", c.now.Add(time.Hour)
	for events == "" && c.now.Before(end) {
		c.pass(time.Minute)
		c.done(expire)
		events = c.deliver(state.EventQuota)
	}
	if events != "link.quota_reached a" {
		t.Errorf("events within an hour: %q", events)
	}
	if next, err := state.NextExpiry(c); err != nil || next != 0 {
		t.Errorf("another check is due at %d, %v", next, err)
	}
	if l := c.claim("e1", 3); !l.GetEnded() {
		t.Errorf("in the end: %v", l)
	}
}

// A single wrong confirmation does not make revoked certificates valid again.
func TestRevocationOutlivesWrongConfirmation(t *testing.T) {
	c := confirmed(t)
	revoke := func(token int) {
		t.Helper()
		c.done(c.putToken(byte(token), "edge", ""))
		c.done(revokeSerial(last(c.done(c.redeem(byte(token), fmt.Sprint("e", token), byte(token))))))
	}
	revoke(1)
	right := c.now
	c.now = right.Add(400 * day)
	c.confirm()
	revoke(2)
	c.now = right.Add(time.Hour)
	c.confirm()
	if all := c.revoked(); len(all) != 2 {
		t.Errorf("revoked are %v", all)
	}
}

// New uploads evict interrupted ones, the one that was interrupted longest ago first.
func TestInterruptedUploadsAreEvicted(t *testing.T) {
	c := confirmed(t)
	half := func(i int) []byte { return []byte{byte(i), 1} }
	for i := range 65 {
		c.done(chunk(half(i), 1, 0))
	}
	c.refused(chunk(half(0), 1, 1), statepb.Refusal_REFUSAL_UNKNOWN_MODULE)
	if c.count('U') != 64 || c.count('u') != 64 {
		t.Errorf("%d uploads of %d chunks", c.count('U'), c.count('u'))
	}
	c.done(chunk(half(1), 1, 1))
	c.done(chunk(half(65), 1, 0)) // of the one that is whole now
	c.done(chunk(half(2), 1, 1))
}

// Certificates expire by the time in which the cluster ran, like their revocations: those of a machine that was off
// for 40 days can still be renewed.
func TestCertificateTime(t *testing.T) {
	c := confirmed(t)
	off := c.now
	c.now = off.Add(40 * day)
	c.confirm()
	if at, err := state.CertificateTime(c.memory, c.now); err != nil || at.Sub(off) < 0 || at.Sub(off) > time.Hour {
		t.Errorf("after 40 days without the cluster: %s, %v", at.Sub(off), err)
	}
	c.pass(41 * day)
	if at, err := state.CertificateTime(c.memory, c.now); err != nil || !at.Equal(c.now) {
		t.Errorf("41 days later: %s behind, %v", c.now.Sub(at), err)
	}
}
