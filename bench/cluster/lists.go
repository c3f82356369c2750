package cluster

import (
	"context"
	"fmt"
	"strconv"
	"syscall"
	"time"

	"suodi/bench/peer"
	"suodi/bench/report"
	"suodi/control/client"
	"suodi/control/lib/repeat"
)

// Lists starts a node with many links. It adds to the report how soon they can be searched after an import
// and after a restart, how long lists and searches take, and the node's memory.
func Lists(ctx context.Context, config Config, into *report.Report) error {
	config.Nodes = 1
	return run(ctx, config, into, func(m *measurement) []step {
		m.described = true
		return []step{m.importLinks, m.indexed, m.lists}
	})
}

// listWords are in the titles of imported links, each in many.
var listWords = [...]string{"spring", "summer", "winter", "sale", "guide", "春节", "活动", "Frühling"}

// appendDescription appends a title and tags to the n-th row of an import: one of 5,000 tags, and for
// every 50th link one more.
func appendDescription(b []byte, n int) []byte {
	mixed := n * 7919 % 5000
	b = append(b, `,"title":"`+listWords[n%len(listWords)]+" "+listWords[mixed%7]+" "...)
	b = strconv.AppendInt(b, int64(n), 10)
	b = strconv.AppendInt(append(b, `","tags":["tag`...), int64(mixed), 10)
	if n%50 == 0 {
		b = append(b, `","fiftieth`...)
	}
	return append(b, `"]`...)
}

// indexed measures how long it takes until all links are listed, after the import and after a restart.
func (m *measurement) indexed(ctx context.Context) error {
	n := m.nodes.list[0]
	var err error
	if m.result.Indexed, err = m.listed(ctx, "after the import", n); err != nil {
		return err
	}
	repeat.Sleep(ctx, m.config.Settle)
	if err := n.stop(syscall.SIGTERM); err != nil {
		return err
	}
	if err := n.start(m.config.Program); err != nil {
		return err
	}
	m.result.IndexedAgain, err = m.listed(ctx, "after a restart", n)
	return err
}

// listed waits until nodes list all links.
func (m *measurement) listed(ctx context.Context, when string, nodes ...*node) (seconds float64, err error) {
	m.config.Begin("waiting until all links are listed " + when)
	started := time.Now()
	for _, n := range nodes {
		if err := n.await(ctx, "all links are listed "+when, func() bool {
			list, _, err := n.control.ListLinks(ctx, client.ListLinksRequest{Limit: 1})
			return err == nil && !list.Preparing && list.Total >= m.config.Links
		}); err != nil {
			return 0, err
		}
	}
	return time.Since(started).Seconds(), nil
}

// lists measures lists, searches and figures of a tag.
func (m *measurement) lists(ctx context.Context) error {
	n := m.nodes.list[0]
	m.config.Begin("requesting lists")
	for _, of := range []client.ListLinksRequest{
		{}, {Tag: "fiftieth"}, {Query: "summer"}, {Query: strconv.Itoa(m.config.Links - 1)}, {Query: "in no link"}, {Query: "春节", Tag: "tag7"},
	} {
		for _, of.Sort = range []string{"newest", "slug", "clicks"} {
			err := m.request(fmt.Sprintf("links by %s, tag %q, text %q", of.Sort, of.Tag, of.Query), func(int) error {
				_, _, err := n.control.ListLinks(ctx, of)
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	err := m.request("totals for a tag on every 50th link", func(int) error {
		_, _, err := n.control.GetClickTotals(ctx, client.GetClickTotalsRequest{Tag: "fiftieth"})
		return err
	})
	if err != nil {
		return err
	}
	usage, err := peer.UsageOf(n.cmd.Process.Pid)
	m.result.Memory = usage.Memory
	return err
}
