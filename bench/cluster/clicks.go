package cluster

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"suodi/bench/report"
	"suodi/control/client"
	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
)

const (
	// clickEdges is how many edges send clicks at once.
	clickEdges = 3
)

// Clicks starts nodes with links and clicks of past days. It adds to the report how long
// statistics take, and how long it takes to make links with and without clicks arriving.
func Clicks(ctx context.Context, config Config, out *report.Report) error {
	return run(ctx, config, out, func(m *measurement) []step {
		return []step{m.importLinks, m.pastClicks, m.pages, m.creates, m.createsWithClicks}
	})
}

// pastClicks sends the clicks of several days, up to today, and measures their size on disk.
func (m *measurement) pastClicks(ctx context.Context) error {
	if m.config.Clicks < 1 {
		return nil
	}
	before, err := m.stateSize(ctx)
	if err != nil {
		return err
	}
	if err := m.countPast(ctx); err != nil {
		return err
	}
	after, err := m.stateSize(ctx)
	m.result.ClickBytes = float64(after-before) / float64(m.result.Clicks)
	return err
}

// countPast sends the clicks of pastClicks and measures how long that takes.
func (m *measurement) countPast(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer m.followers.Wait()
	defer cancel()
	leader, _, err := m.nodes.leader(ctx)
	if err != nil {
		return err
	}
	edge, err := m.clicker(ctx, "past", leader)
	if err != nil {
		return err
	}
	today, _ := clicks.DayOf(time.Now().UTC())
	started := time.Now()
	for ago := m.config.Days - 1; ago >= 0; ago-- {
		m.config.Begin(fmt.Sprintf("counting clicks for %d days, %d left", m.config.Days, ago+1))
		sent, err := edge.send(ctx, today-clicks.Day(ago), m.config.Clicks/m.config.Days)
		if err != nil {
			return err
		}
		m.result.Clicks += sent
	}
	m.result.ClickSeconds = time.Since(started).Seconds()
	return nil
}

// stateSize returns the size of the state on disk in bytes, without the log. It restarts a node
// to flush what is only in memory.
func (m *measurement) stateSize(ctx context.Context) (size int64, err error) {
	n := m.nodes.list[len(m.nodes.list)-1]
	if err := n.stop(syscall.SIGTERM); err != nil {
		return 0, err
	}
	err = filepath.WalkDir(filepath.Join(n.dir, "raft", "state"), func(_ string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			size += info.Size()
		}
		return err
	})
	if err != nil {
		return 0, err
	}
	if err := n.start(m.config.Program); err != nil {
		return 0, err
	}
	if err := n.ready(ctx, m.client); err != nil {
		return 0, err
	}
	return size, m.nodes.complete(ctx)
}

// pages measures the requests behind the console's statistics.
func (m *measurement) pages(ctx context.Context) error {
	if m.config.Clicks < 1 {
		return nil
	}
	leader, _, err := m.nodes.leader(ctx)
	if err != nil {
		return err
	}
	m.config.Begin("requesting statistics")
	err = await(ctx, "the node can list its links", func() bool {
		_, _, err := leader.control.ListLinks(ctx, client.ListLinksRequest{Sort: "clicks", Limit: 1})
		return err == nil
	})
	if err != nil {
		return err
	}
	const days = 30
	totals := func(slug string) error {
		_, _, err := leader.control.GetClickTotals(ctx, client.GetClickTotalsRequest{Days: days, Slug: slug})
		return err
	}
	series := func(slug string) error {
		_, _, err := leader.control.GetClickSeries(ctx, client.GetClickSeriesRequest{Days: days, Slug: slug})
		return err
	}
	top := func(dimension string) func(string) error {
		return func(slug string) error {
			_, _, err := leader.control.GetTopClicks(ctx, client.GetTopClicksRequest{Days: days, Slug: slug, By: dimension})
			return err
		}
	}
	byClicks := func(string) error {
		_, _, err := leader.control.ListLinks(ctx, client.ListLinksRequest{Sort: "clicks", Limit: 50})
		return err
	}
	all := func(int) string { return "" }
	first := func(int) string { return imported(0) }
	each := func(n int) string { return imported(n * n % m.config.Links) } // from the most popular to rare ones
	for _, page := range []struct {
		name string
		load func(slug string) error
		slug func(n int) string // of the n-th request
	}{
		{"overview: totals", totals, all},
		{"overview: days", series, all},
		{"overview: top links", top("slug"), all},
		{"overview: platforms", top("platform"), all},
		{"links by clicks, 30 days", byClicks, all},
		{"the most popular link: days", series, first},
		{"links: totals", totals, each},
		{"links: days", series, each},
		{"links: referrers", top("referrer"), each},
	} {
		if err := m.request(page.name, func(n int) error { return page.load(page.slug(n)) }); err != nil {
			return err
		}
	}
	return nil
}

// request sends a request Config.Requests times and adds the latencies to the report.
func (m *measurement) request(name string, send func(n int) error) error {
	took, started := report.NewHistogram(), time.Now()
	for n := range m.config.Requests {
		begun := time.Now()
		if err := send(n); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		took.Record(int64(time.Since(begun)))
	}
	seconds := time.Since(started).Seconds()
	m.report.Subjects = append(m.report.Subjects, report.Subject{
		Name: name, Scenario: "one client requesting one page after another", Rounds: []report.Round{{
			Started: started.UTC(), Seconds: seconds, Visits: uint64(m.config.Requests), Rate: float64(m.config.Requests) / seconds, Latency: took.Latency(),
		}},
	})
	return nil
}

// createsWithClicks measures single creates while edges send clicks.
func (m *measurement) createsWithClicks(ctx context.Context) error {
	if m.config.Creates < 0 || m.config.ClickRate < 1 {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer m.followers.Wait()
	defer cancel()
	var sending sync.WaitGroup
	var failed [clickEdges]error
	var rates [clickEdges]float64 // clicks a second
	m.config.Begin(fmt.Sprintf("%d edges send %d clicks per second", clickEdges, m.config.ClickRate))
	for i := range clickEdges {
		edge, err := m.clicker(ctx, fmt.Sprintf("edge-%d", i+1), m.nodes.list[i%len(m.nodes.list)])
		if err != nil {
			return err
		}
		sending.Go(func() { rates[i], failed[i] = edge.sendUntilDone(ctx, float64(m.config.ClickRate)/clickEdges) })
	}
	repeat.Sleep(ctx, m.config.Settle)
	leader, _, err := m.nodes.leader(ctx)
	if err == nil {
		err = m.create(ctx, 1, "the leader, while clicks arrive", []*node{leader})
	}
	cancel()
	sending.Wait()
	for _, rate := range rates {
		m.result.ClickRate += rate
	}
	return errors.Join(append(failed[:], err)...)
}
