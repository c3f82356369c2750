package feed_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// askLeases sends requests for leases and returns when the server has received
// them.
func askLeases(e *edge, server *feed.Server, count int) {
	e.t.Helper()
	for i := range count {
		check(e.t, e.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_LeaseRequest{LeaseRequest: &feedpb.LeaseRequest{Id: uint64(i) + 1}}}))
	}
	check(e.t, e.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Report{Report: &feedpb.Report{Visits: 1}}}))
	for {
		changed := server.Changed()
		if edges := server.Edges(); len(edges) == 1 && edges[0].Reported {
			return
		}
		<-changed
	}
}

// An edge that receives a snapshot keeps serving, so it gets leases meanwhile.
func TestLeasesDuringASnapshot(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		for i := range 40 {
			s.change(uint16(i), "k", strings.Repeat("v", 100<<10))
		}
		server := newServer(s)
		address, _ := serve(t, "", server)
		e := dial(t, address)
		e.hello(sealedHello("e", "", link.Revision{}))
		until(e, (*feedpb.ControlMessage).GetWelcome)
		askLeases(e, server, 1)
		until(e, func(m *feedpb.ControlMessage) *feedpb.LeaseGrant {
			if m.GetSnapshotEnd() != nil {
				t.Fatal("the answer arrives after the snapshot")
			}
			return m.GetLeaseGrant()
		})
	})
}

// An edge that sends endless requests without reading the answers uses a
// limited amount of memory.
func TestBudgetLeaseRequestsOfADeafEdge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		for i := range 40 {
			s.change(uint16(i), "k", strings.Repeat("v", 100<<10))
		}
		server := newServer(s)
		address, _ := serve(t, "", server)
		e := dial(t, address)
		e.hello(sealedHello("e", "", link.Revision{}))
		until(e, (*feedpb.ControlMessage).GetWelcome) // then read no more
		before := heap()
		askLeases(e, server, 50_000)
		grown := heap() - before
		t.Logf("the heap grew by %d KiB", grown>>10)
		if grown > 3<<20 {
			t.Error("it grew with the number of requests")
		}
	})
}
