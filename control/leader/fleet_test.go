package leader_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"suodi/control/leader"
	"suodi/control/protocol/feed"
	"suodi/control/state/statepb"
)

// Only edges that are new, lost, back or gone for good are recorded.
func TestLostEdges(t *testing.T) {
	t.Parallel()
	start := time.Unix(1_800_000_000, 0)
	stored := map[string]*statepb.KnownEdge{}
	fleet := &leader.Fleet{}
	for _, step := range []struct {
		name      string
		after     time.Duration // since start
		newLeader bool
		connected []string
		left      []string
		want      []string // what is recorded
	}{
		{"new", 0, false, []string{"a", "b", "c"}, nil, []string{"a", "b", "c"}},
		{"all stay", 5 * time.Second, false, []string{"a", "b", "c"}, nil, nil},
		{"one moves or restarts", 10 * time.Second, false, []string{"a", "c"}, nil, nil},
		{"and is back", 12 * time.Second, false, []string{"a", "b", "c"}, nil, nil},
		{"one is stopped in order", 20 * time.Second, false, []string{"a", "b"}, []string{"c"}, []string{"-c"}},
		{"one dies", 25 * time.Second, false, []string{"a"}, nil, nil},
		{"and is lost", 30 * time.Second, false, []string{"a"}, nil, []string{"b lost since 20s"}},
		{"which is recorded once", 10 * time.Minute, false, []string{"a"}, nil, nil},
		{"a new leader waits for edges", time.Hour, true, nil, nil, nil},
		{"that do not come", time.Hour + 10*time.Second, false, nil, nil, []string{"a lost since 1h0m0s"}},
		{"both are back", 2 * time.Hour, false, []string{"a", "b"}, nil, []string{"a", "b"}},
		{"both die", 2*time.Hour + time.Minute, false, nil, nil, []string{"a lost since 2h0m0s", "b lost since 2h0m0s"}},
		{"and are forgotten", 31 * 24 * time.Hour, true, nil, nil, []string{"-a", "-b"}},
	} {
		if step.newLeader {
			fleet = &leader.Fleet{}
		}
		var known []*statepb.KnownEdge
		for _, id := range []string{"a", "b", "c"} {
			if stored[id] != nil {
				known = append(known, stored[id])
			}
		}
		var connected []feed.Edge
		for _, id := range step.connected {
			connected = append(connected, feed.Edge{ID: id, Version: "1"})
		}
		news := fleet.Compare(known, connected, step.left, start.Add(step.after))
		var got []string
		for _, edge := range news.GetEdges() {
			stored[edge.GetId()] = edge
			text := edge.GetId()
			if edge.GetLostSince() != 0 {
				text += fmt.Sprintf(" lost since %s", time.Unix(0, edge.GetLostSince()).Sub(start))
			}
			got = append(got, text)
		}
		for _, id := range news.GetGone() {
			delete(stored, id)
			got = append(got, "-"+id)
		}
		slices.Sort(got)
		if !slices.Equal(got, step.want) {
			t.Errorf("%s: recorded %q; want %q", step.name, got, step.want)
		}
	}
}
