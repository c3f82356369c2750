package cluster

import (
	"cmp"
	"context"
	"errors"
	"math"
	"path/filepath"
	"slices"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
	"suodi/control/protocol/identity/rpc"
	"suodi/control/protocol/link"
)

// discardReplica is a feed replica that keeps its revision and discards the data.
type discardReplica struct {
	cluster string
	held    link.Revision
}

func (d *discardReplica) Held() (string, link.Revision) { return d.cluster, d.held }

func (d *discardReplica) Begin(cluster string, _ bool) error                { d.cluster = cluster; return nil }
func (*discardReplica) Bucket(uint16, link.Revision, []*feedpb.Entry) error { return nil }
func (d *discardReplica) End(revision link.Revision) error                  { d.held = revision; return nil }

func (d *discardReplica) Delta(delta *feedpb.Delta) error {
	d.held = feed.ToRevision(delta.GetRevision())
	return nil
}
func (*discardReplica) Heartbeat(link.Revision, time.Time) {}
func (*discardReplica) Filters() []*feedpb.FilterStatus    { return nil }
func (*discardReplica) Connected(bool, error)              {}

// clicker is an edge that has no visits and sends generated clicks. It is not safe for
// concurrent use.
type clicker struct {
	feed.ClickSender
	spool  clicks.Spool
	at     uint64        // number of the next click
	window time.Duration // that a sum covers
	made   *sums
	links  []string  // slugs, sorted
	share  []float64 // of all clicks, by index in links
}

// clicker joins the cluster as an edge that follows a node until ctx ends.
func (m *measurement) clicker(ctx context.Context, id string, follows *node) (*clicker, error) {
	token, err := m.nodes.joinToken(ctx, "edge")
	if err != nil {
		return nil, err
	}
	keys, _, err := enroll.Join(ctx, enroll.JoinConfig{
		Token: token, Addresses: []string{follows.feed}, Dir: filepath.Join(m.config.Dir, id), Node: id, Roles: []identity.Role{identity.Edge}, Version: "bench",
	})
	if err != nil {
		return nil, err
	}
	c := &clicker{spool: clicks.NewSpool(), window: clicks.MinWindow, made: newSums(uint64(len(id)) + uint64(id[len(id)-1]))}
	c.setShares(m.config.Links)
	m.followers.Go(func() {
		err := feed.Follow(ctx, feed.FollowConfig{
			EdgeID: id, Version: "bench", Upstreams: []string{follows.feed}, Clicks: &c.ClickSender,
			Credentials: rpc.Client(keys, identity.ProtocolFeed, identity.Voter, identity.Relay),
		}, &discardReplica{})
		if err != nil && ctx.Err() == nil {
			m.config.Begin("an edge lost its connection to the feed: " + err.Error())
		}
	})
	return c, await(ctx, "an edge follows the feed", c.Available)
}

// setShares sets each link's share of the clicks by Zipf's law: the n-th most popular link
// has 1/n of the first one's.
func (c *clicker) setShares(links int) {
	type popular struct {
		slug  string
		share float64
	}
	all, total := make([]popular, links), 0.0
	for n := range all {
		all[n] = popular{imported(n), 1 / float64(n+1)}
		total += all[n].share
	}
	slices.SortFunc(all, func(a, b popular) int { return cmp.Compare(a.slug, b.slug) })
	c.links, c.share = make([]string, links), make([]float64, links)
	for i, one := range all {
		c.links[i], c.share[i] = one.slug, one.share/total
	}
}

// poisson returns a random number of clicks with the expected mean: by Knuth's algorithm, and
// for large means by a normal distribution.
func (c *clicker) poisson(expected float64) int {
	if expected > 30 {
		return int(expected + math.Sqrt(expected)*c.made.random.NormFloat64() + 0.5)
	}
	n := 0
	for p, least := c.made.random.Float64(), math.Exp(-expected); p > least; n++ {
		p *= c.made.random.Float64()
	}
	return n
}

// send sends about count clicks of a day as one window, and returns the exact number.
func (c *clicker) send(ctx context.Context, day clicks.Day, count int) (sent uint64, err error) {
	head := clicks.Head{Day: day, Subject: clicks.Subject{Kind: clicks.OfDomain, Domain: domain}}
	var all [][]byte
	add := func(n int) int {
		body, has := c.made.body(n)
		all = append(all, append(head.Append(make([]byte, 0, 64+len(body))), body...))
		return has
	}
	sent = uint64(add(count))
	head.Kind = clicks.OfLink
	clicked := uint64(0)
	for i, slug := range c.links {
		if n := c.poisson(float64(count) * c.share[i]); n > 0 {
			head.Name = slug
			clicked += uint64(add(n))
		}
	}
	sent = max(sent, clicked)
	batch := &clicks.Batch{Spool: c.spool, At: clicks.Position{From: c.at, To: c.at + sent}}
	for len(all) > 0 {
		size, n := 0, 0
		for n < len(all) && size+len(all[n]) <= maxBatch {
			size += len(all[n])
			n++
		}
		batch.Sums, all = all[:n], all[n:]
		batch.Last = len(all) == 0
		receipt, err := c.Collect(ctx, "", batch)
		switch {
		case err != nil:
			return 0, err
		case receipt.Refused != "":
			return 0, errors.New("clicks were rejected: " + receipt.Refused)
		case receipt.Position.Compare(batch.End()) != 0:
			return 0, errors.New("the acknowledged position of clicks differs from the one sent")
		}
		c.window = cmp.Or(receipt.Window, c.window)
		batch.At.After = batch.End().After
	}
	c.at += sent
	return sent, nil
}

// sendUntilDone sends rate clicks a second, dated today, until ctx ends. It returns how many a
// second were counted.
func (c *clicker) sendUntilDone(ctx context.Context, rate float64) (counted float64, err error) {
	begun := time.Now()
	for last, sent := begun, uint64(0); ; {
		end := time.Now().Truncate(c.window).Add(c.window) // edges end their windows together
		repeat.Sleep(ctx, time.Until(end))
		today, _ := clicks.DayOf(end.UTC())
		n, err := c.send(ctx, today, int(end.Sub(last).Seconds()*rate))
		if ctx.Err() != nil {
			return counted, nil
		}
		if err != nil {
			return counted, err
		}
		last, sent = end, sent+n
		counted = float64(sent) / last.Sub(begun).Seconds()
	}
}

// maxBatch is the maximum size of a batch of sums in bytes, the same as that of edges.
const maxBatch = 256 << 10
