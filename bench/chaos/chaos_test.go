package chaos_test

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"suodi/bench/chaos"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// TestLinearizable checks the model with histories that are linearizable and others that are not.
func TestLinearizable(t *testing.T) {
	t.Parallel()
	type op = chaos.Operation
	create := op{Kind: "create", URL: "a", Outcome: "done", Call: 0, Return: 10}
	for _, c := range []struct {
		name string
		ops  []op
		want bool
	}{
		{"read what was created", []op{create, {Kind: "read", Outcome: "done", Got: "a", Call: 20, Return: 30}}, true},
		{"an acknowledged write is lost", []op{create, {Kind: "read", Outcome: "missing", Call: 20, Return: 30}}, false},
		{"a read while it is created misses it", []op{create, {Kind: "read", Outcome: "missing", Call: 5, Return: 30}}, true},
		{"two create the same", []op{create, {Kind: "create", URL: "b", Outcome: "done", Call: 20, Return: 30}}, false},
		{"a stale read", []op{
			create, {Kind: "update", URL: "b", Outcome: "done", Call: 20, Return: 30}, {Kind: "read", Outcome: "done", Got: "a", Call: 40, Return: 50},
		}, false},
		{"an unknown update happens late", []op{
			create,
			{Kind: "update", URL: "b", Outcome: "unknown", Call: 20, Return: 30},
			{Kind: "read", Outcome: "done", Got: "a", Call: 40, Return: 50},
			{Kind: "read", Outcome: "done", Got: "b", Call: 60, Return: 70},
		}, true},
		{"an unknown update happens twice", []op{
			create,
			{Kind: "update", URL: "b", Outcome: "unknown", Call: 20, Return: 30},
			{Kind: "read", Outcome: "done", Got: "b", Call: 40, Return: 50},
			{Kind: "update", URL: "a", Outcome: "done", Call: 60, Return: 70},
			{Kind: "read", Outcome: "done", Got: "b", Call: 80, Return: 90},
		}, false},
		{"the slug of a link in the trash is taken", []op{
			create,
			{Kind: "delete", Outcome: "done", Call: 20, Return: 30},
			{Kind: "create", URL: "b", Outcome: "exists", Call: 40, Return: 50},
			{Kind: "release", Outcome: "done", Call: 60, Return: 70},
			{Kind: "create", URL: "b", Outcome: "done", Call: 80, Return: 90},
		}, true},
		{"a write that was refused is seen", []op{
			create, {Kind: "create", URL: "b", Outcome: "exists", Call: 20, Return: 30}, {Kind: "read", Outcome: "done", Got: "b", Call: 40, Return: 50},
		}, false},
	} {
		if got := chaos.Linearizable(c.ops...); got != c.want {
			t.Errorf("%s: linearizable %t", c.name, got)
		}
	}
}

func at(index uint64) link.Revision { return link.Revision{Epoch: 1, Index: index} }

// delta changes one link.
func delta(t *testing.T, previous, revision uint64, to string) *feedpb.Delta {
	t.Helper()
	key := link.Key{Domain: "go.example", Slug: "a"}.Bytes()
	e := &feedpb.Entry{Bucket: uint32(link.Bucket(key)), Key: key}
	if to != "" {
		value, err := link.EncodeRecord(link.RecordFields{Kind: link.KindRedirect, State: link.StateActive, Status: 302, Destination: to, Revision: at(revision)})
		if err != nil {
			t.Fatal(err)
		}
		e.Value = value
	}
	return &feedpb.Delta{Previous: feed.FromRevision(at(previous)), Revision: feed.FromRevision(at(revision)), Entries: []*feedpb.Entry{e}}
}

// TestFollower checks that a follower reports changes that no feed may send.
func TestFollower(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name   string
		deltas func(t *testing.T) []*feedpb.Delta
		want   string // property that is violated
	}{
		{"in order", func(t *testing.T) []*feedpb.Delta {
			return []*feedpb.Delta{delta(t, 5, 6, "https://x.example/1"), delta(t, 6, 9, "https://x.example/2")}
		}, ""},
		{"a gap", func(t *testing.T) []*feedpb.Delta { return []*feedpb.Delta{delta(t, 6, 7, "https://x.example/1")} }, chaos.Order},
		{"twice", func(t *testing.T) []*feedpb.Delta {
			return []*feedpb.Delta{delta(t, 5, 6, "https://x.example/1"), delta(t, 5, 6, "https://x.example/1")}
		}, chaos.Travel},
		{"another change than another follower received", func(t *testing.T) []*feedpb.Delta {
			return []*feedpb.Delta{delta(t, 5, 6, "https://x.example/other")}
		}, chaos.Same},
	} {
		ledger := chaos.NewLedger()
		var violated []string
		first := chaos.NewFollower("first", ledger, func(string) {})
		f := chaos.NewFollower("f", ledger, func(p string) { violated = append(violated, p) })
		for _, each := range []*chaos.Follower{first, f} {
			take(t, each.Begin("cluster", true))
			take(t, each.End(at(5)))
		}
		take(t, first.Delta(delta(t, 5, 6, "https://x.example/1")))
		for _, d := range c.deltas(t) {
			take(t, f.Delta(proto.CloneOf(d)))
		}
		if c.want == "" && len(violated) > 0 || c.want != "" && !slices.Contains(violated, c.want) {
			t.Errorf("%s: violated %q, want %q", c.name, violated, c.want)
		}
	}
}

// TestFollowerGetsLaterKeys checks that visitor keys may be missing from a change: the next keys remove them.
func TestFollowerGetsLaterKeys(t *testing.T) {
	t.Parallel()
	ledger := chaos.NewLedger()
	for name, value := range map[string][]byte{"in time": []byte("keys"), "later": nil} {
		f := chaos.NewFollower(name, ledger, func(p string) { t.Errorf("%s: violated %q", name, p) })
		take(t, f.Begin("cluster", true))
		take(t, f.End(at(5)))
		d := delta(t, 5, 6, "")
		d.Entries = []*feedpb.Entry{{Bucket: feed.BucketChain, Key: []byte(feed.VisitorsKey), Value: value}}
		take(t, f.Delta(d))
	}
}

// TestFollowerGoesBack checks that a follower may go back once for each backup that is restored, and not otherwise.
func TestFollowerGoesBack(t *testing.T) {
	t.Parallel()
	violated := 0
	f := chaos.NewFollower("f", chaos.NewLedger(), func(string) { violated++ })
	for _, step := range []struct {
		revision uint64
		reverts  bool
		want     int // violations so far
	}{{5, false, 0}, {3, true, 0}, {2, false, 1}, {4, true, 1}, {1, false, 2}} {
		if step.reverts {
			f.Revert()
		}
		take(t, f.Begin("cluster", true))
		take(t, f.End(at(step.revision)))
		if violated != step.want {
			t.Errorf("given a snapshot of %d, reverted %t: %d violations so far, want %d", step.revision, step.reverts, violated, step.want)
		}
	}
}

// TestFollowerHolds compares what a follower holds with the changes it received.
func TestFollowerHolds(t *testing.T) {
	t.Parallel()
	f := chaos.NewFollower("f", chaos.NewLedger(), func(p string) { t.Error(p) })
	take(t, f.Begin("cluster", true))
	take(t, f.End(at(5)))
	_, empty, _ := f.Digests()
	take(t, f.Delta(delta(t, 5, 6, "https://x.example/1")))
	if _, links, err := f.Links(); err != nil || links["a"] != "https://x.example/1" {
		t.Errorf("links %v, %v", links, err)
	}
	take(t, f.Delta(delta(t, 6, 7, "https://x.example/2")))
	take(t, f.Delta(delta(t, 7, 8, "")))
	revision, links, err := f.Links()
	if err != nil || len(links) > 0 || revision != at(8) {
		t.Errorf("after the link was deleted: %v at %s, %v", links, revision, err)
	}
	if _, hashes, known := f.Digests(); !known || !slices.Equal(hashes, empty) {
		t.Error("the hashes differ from the first ones although the contents do not")
	}
}

func take(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
