package raftstore_test

import (
	"syscall"
	"testing"

	"github.com/hashicorp/raft"

	"suodi/raftstore"
)

// A disk that always has a write pending is only busy, as long as each of them ends.
func TestBusyDiskDoesNotHang(t *testing.T) {
	t.Parallel()
	var writes raftstore.PendingWrites
	older := writes.Begin()
	for range 100 {
		writes.Tick()
		newer := writes.Begin()
		if age := writes.Tick(); age > 3 {
			t.Fatalf("the oldest write is %d ticks old", age)
		}
		writes.End(older)
		older = newer
	}
	for range 50 {
		writes.End(writes.Begin())
		writes.Tick()
	}
	if age := writes.Tick(); age != 52 {
		t.Errorf("a write that others overtake is %d ticks old, want 52", age)
	}
	writes.End(older)
	if age := writes.Tick(); age != 0 {
		t.Errorf("without writes, the oldest is %d ticks old", age)
	}
}

// Only this node's own failures are logged as errors.
func TestSeverity(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		msg  string
		err  error
		want string
	}{
		{"failed to get log", raft.ErrLogNotFound, "debug"},
		{"failed to get log", syscall.EIO, "error"},
		{"peer has newer term, stopping replication", nil, "info"},
		{"failed to heartbeat to", syscall.ECONNREFUSED, "warn"},
		{"failed to append to logs", syscall.ENOSPC, "error"},
	} {
		if got := raftstore.Severity(test.msg, "index", uint64(1), "error", test.err); got != test.want {
			t.Errorf("%s: %v: logged as %s, want %s", test.msg, test.err, got, test.want)
		}
	}
}

// Ticks are quarters of a second.
func TestSlowDisk(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name          string
		ticks, writes int
		want          bool
	}{
		{"busy, with writes of a second", 4, 100, false},
		{"one stall of five seconds", 20, 1, false},
		{"writes of two seconds", 8, 10, true},
		{"two writes of four seconds", 16, 2, true},
	} {
		var disk raftstore.Slowness
		slow := false
		for tick := range test.ticks * test.writes {
			slow = disk.Tick(tick%test.ticks + 1)
		}
		if slow != test.want {
			t.Errorf("%s: slow is %t", test.name, slow)
		}
		for range 80 {
			slow = disk.Tick(0)
		}
		if slow {
			t.Errorf("%s: still slow after 20 quiet seconds", test.name)
		}
	}
}
