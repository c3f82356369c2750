package edge_test

import (
	"bytes"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// places is a control plane that leases the places of groups in decreasing blocks.
type places struct {
	mu    sync.Mutex
	left  map[string]uint64 // by lease key
	given map[string]uint64
	last  uint64
}

func (*places) Available() bool { return true }
func (*places) Epoch() uint32   { return 1 }

func (*places) Return(context.Context, string, []*feedpb.LeaseRest) error { return nil }

func (p *places) Lease(_ context.Context, _ string, claims []*feedpb.LeaseClaim) (leases []*feedpb.Lease, _ error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range claims {
		name := string(c.GetKey())
		if p.left[name] == 0 {
			leases = append(leases, &feedpb.Lease{UsedUp: true})
			continue
		}
		n, from := (p.left[name]+3)/4, p.given[name]
		p.left[name], p.given[name], p.last = p.left[name]-n, from+n, p.last+1
		leases = append(leases, &feedpb.Lease{Id: p.last, From: from, To: from + n, ExpiresAt: time.Now().Add(time.Hour).UnixNano()})
	}
	return leases, nil
}

func (p *places) put(s link.SlotFields, n uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.left[string(link.AppendPlaces(liveKey(), s.ID, s.Counted))] = n
}

func lendPlaces(t *testing.T) (*edge.Server, *places) {
	t.Helper()
	server := newSiteWith(t, func(c *edge.Config) { c.LeaseWait = 10 * time.Second })
	putChain(t, server, &feedpb.Chain{})
	p := &places{left: map[string]uint64{}, given: map[string]uint64{}}
	t.Cleanup(server.LendFrom(p))
	return server, p
}

func groupsOf(n int, size uint32) (slots []link.SlotFields) {
	for i := range n {
		slots = append(slots, link.SlotFields{ID: uint32(i + 1), Size: size, Counted: 9, Since: 5, URL: fmt.Sprint("https://weixin.qq.com/g/", i+1)})
	}
	return slots
}

// However many groups are full, a visitor is shown the first that is not.
func TestLiveManyFullGroups(t *testing.T) {
	t.Parallel()
	synctest.Test(t, manyFullGroups) // waits time out, and other tests use the processors
}

func manyFullGroups(t *testing.T) {
	server, p := lendPlaces(t)
	slots := groupsOf(20, 200)
	putLive(t, server, slots...)
	p.put(slots[19], 10)
	if id := shownGroup(t, server, "?_g=code", map[string]string{}, request{}); id != "20" {
		t.Errorf("shown group %q", id)
	}

	// The page, which takes no place, detects places that other edges return.
	few := slots[:1]
	putLive(t, server, few...)
	if got := fetch(t, server, "/live", request{}); got.status != 302 {
		t.Fatalf("a full group's page: %d", got.status)
	}
	p.put(few[0], 3)
	await.Until(t, "the group has places", func() bool { return fetch(t, server, "/live", request{}).status == 200 })
}

// Concurrent visitors fill each group to its last place and no further.
func TestLiveRush(t *testing.T) {
	t.Parallel()
	synctest.Test(t, rush) // as above
}

func rush(t *testing.T) {
	server, p := lendPlaces(t)
	slots := groupsOf(3, 50)
	putLive(t, server, slots...)
	for _, s := range slots {
		p.put(s, 50)
	}
	var shown [4]atomic.Int64
	var visiting sync.WaitGroup
	for range 200 {
		visiting.Go(func() {
			got := answerTo(t, server, "/live?_g=code", "User-Agent: "+agent(t, "chrome-android"))
			group := 0
			for i := range slots {
				if bytes.Contains([]byte(got.Header.Get("Set-Cookie")), fmt.Appendf(nil, "=%d.5;", i+1)) {
					group = i + 1
				}
			}
			shown[group].Add(1)
		})
	}
	visiting.Wait()
	for i := range shown {
		if n := shown[i].Load(); n != 50 {
			t.Errorf("group %d is shown to %d visitors", i, n)
		}
	}
}
