package cluster_test

import (
	"strings"
	"testing"
	"time"

	"suodi/control/cluster"
	"suodi/control/cluster/peer/peerpb"
	"suodi/raftstore"
)

// One clock does not move the cluster's time. The first clock of each row is the leader's.
func TestChooseClock(t *testing.T) {
	t.Parallel()
	type clocks = []time.Duration
	const wrong, none = 2 * time.Hour, -1
	right := new(time.Duration)
	for _, test := range []struct {
		name    string
		clocks  clocks
		voters  int
		current *time.Duration
		want    int
	}{
		{"all agree", clocks{0, time.Second, -time.Second}, 3, right, 0},
		{"a follower is wrong", clocks{0, wrong, 0}, 3, right, 0},
		{"the leader is ahead", clocks{wrong, 0, 0}, 3, right, 1},
		{"the leader is behind", clocks{-wrong, 0, 0}, 3, right, 1},
		{"the leader has started with a wrong clock", clocks{wrong, 0, 0}, 3, nil, 1},
		{"two of five are wrong", clocks{wrong, wrong, 0, 0, 0}, 5, right, 2},
		{"most were set", clocks{0, wrong, wrong}, 3, right, 1},
		{"the leader jumps while a voter is down", clocks{wrong, 0}, 3, right, 1},
		{"a follower jumps while a voter is down", clocks{0, wrong}, 3, right, 0},
		{"the leader jumps while nobody answers", clocks{wrong}, 3, right, none},
		{"a node starts alone", clocks{wrong}, 3, nil, none},
		{"nobody knows the time, and the leader is ahead", clocks{wrong, 0}, 3, nil, 1},
		{"nobody knows the time, and a follower is ahead", clocks{0, wrong}, 3, nil, 0},
		{"no clock has kept the time", clocks{2 * wrong, wrong}, 3, right, 1},
		{"the only voter", clocks{wrong}, 1, right, 0},
	} {
		if got := cluster.ChooseClock(test.clocks, test.voters, test.current); got != test.want {
			t.Errorf("%s: clock %d is followed, want %d", test.name, got, test.want)
		}
	}
}

// Nothing is deleted by a time that only a minority of the voters has.
func TestTimeNeedsMajority(t *testing.T) {
	t.Parallel()
	right := time.Unix(1_800_000_000, 0)
	wrong := right.AddDate(1, 0, 0)
	voter := func(clock time.Time) cluster.MemberHealth {
		return cluster.MemberHealth{Member: raftstore.Member{Voter: true}, Status: &peerpb.StatusResponse{Time: clock.UnixNano()}}
	}
	voters := []cluster.MemberHealth{voter(wrong), voter(right), voter(right)}
	if err := cluster.ConfirmTime(wrong, voters...); err == nil || !strings.Contains(err.Error(), "only 1 of 3 voters agree") {
		t.Errorf("the time of one voter: %v", err)
	}
	if err := cluster.ConfirmTime(right, voters...); err != nil {
		t.Errorf("the time of two voters: %v", err)
	}
}
