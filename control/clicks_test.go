package control_test

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"google.golang.org/grpc/credentials/insecure"

	"suodi/control/lib/await"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// revisionReplica is a replica that stores only the revision it has received, no entries.
type revisionReplica struct {
	cluster string
	held    link.Revision
}

func (r *revisionReplica) Held() (string, link.Revision) { return r.cluster, r.held }

func (r *revisionReplica) Begin(cluster string, _ bool) error                { r.cluster = cluster; return nil }
func (*revisionReplica) Bucket(uint16, link.Revision, []*feedpb.Entry) error { return nil }
func (r *revisionReplica) End(revision link.Revision) error                  { r.held = revision; return nil }

func (r *revisionReplica) Delta(d *feedpb.Delta) error {
	r.held = feed.ToRevision(d.GetRevision())
	return nil
}
func (*revisionReplica) Heartbeat(link.Revision, time.Time) {}
func (*revisionReplica) Filters() []*feedpb.FilterStatus    { return nil }
func (*revisionReplica) Connected(bool, error)              {}

// clicker sends the clicks of a spool. The click at each position is on the link that is named
// after the position's last digit.
type clicker struct {
	feed.ClickSender
	spool clicks.Spool
	day   clicks.Day
}

func (c *clicker) batch(at clicks.Position, until uint64) *clicks.Batch {
	if at.To == 0 {
		at.To = until
	}
	b := &clicks.Batch{Spool: c.spool, At: at, Last: true}
	for digit := range uint64(10) {
		sum := clicks.Sum{Head: clicks.Head{Day: c.day, Subject: clicks.Subject{
			Kind: clicks.OfLink, Domain: "go.example.com", Name: fmt.Sprintf("l%d", digit),
		}}}
		for n := at.From; n < at.To; n++ {
			if n%10 == digit {
				sum.Count(&clicks.Click{Visitor: uint32(n)})
			}
		}
		if sum.Total().People > 0 && string(sum.Head.Append(nil)) > string(at.After) {
			b.Sums = append(b.Sums, sum.Append(nil))
		}
	}
	return b
}

// send sends clicks until those before position until are counted.
func (c *clicker) send(t *testing.T, at *clicks.Position, until uint64) {
	t.Helper()
	await.Until(t, fmt.Sprintf("%d clicks are counted", until), func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		// With 7 clicks a window ends at any digit.
		receipt, err := c.Collect(ctx, "", c.batch(*at, min(at.From+7, until)))
		if err == nil {
			*at = receipt.Position
		}
		return at.From >= until
	})
}

// Every click is counted exactly once and on every node, even while the leader and the node that
// the edge is connected to are restarted.
func TestClusterClicks(t *testing.T) {
	c := newCluster(t, 3, false)
	for digit := range 10 {
		c.ask(0, "POST", "/v1/links", fmt.Sprintf(`{"slug":"l%d","url":"https://example.org/"}`, digit), 201)
	}
	edge := &clicker{spool: clicks.NewSpool()}
	edge.day, _ = clicks.DayOf(time.Now().UTC())
	var upstreams []string
	for _, node := range c.configs {
		upstreams = append(upstreams, node.Feed)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() {
		ended <- feed.Follow(ctx, feed.FollowConfig{
			EdgeID: "e", Version: "test", Upstreams: upstreams, Credentials: insecure.NewCredentials(), Clicks: &edge.ClickSender, MaxBackoff: 100 * time.Millisecond,
		}, &revisionReplica{})
	}()
	defer func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()

	var at clicks.Position
	counted := uint64(0)
	more := func() {
		t.Helper()
		counted += 100
		edge.send(t, &at, counted)
	}
	more()
	for _, stop := range []int{0, c.leader()} {
		c.stop(stop)
		more()
		c.start(stop)
		more()
	}
	at = clicks.Position{} // as if the edge had lost its position
	more()
	for i := range c.nodes {
		var total struct{ People uint64 }
		if err := json.Unmarshal([]byte(c.ask(i, "GET", "/v1/stats/totals?slug=l3", "", 200)), &total); err != nil {
			t.Fatal(err)
		}
		if total.People != counted/10 {
			t.Errorf("node %d counts %d clicks, want %d", i+1, total.People, counted/10)
		}
	}
}
