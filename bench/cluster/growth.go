package cluster

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"suodi/control/lib/repeat"
)

// writerCount is how many clients make links while something else is measured.
const writerCount = 8

// snapshot measures the longest time without an acknowledgement while links are made and the
// leader takes a snapshot.
func (m *measurement) snapshot(ctx context.Context) error {
	if m.config.Links < 1 || m.config.Gap < 0 {
		return nil
	}
	m.config.Begin("creating links until the leader has taken a snapshot")
	leader, _, err := m.nodes.leader(ctx)
	if err != nil {
		return err
	}
	before, err := m.snapshots(ctx, leader)
	if err != nil {
		return err
	}
	w := startWriters("s", writerCount, m.nodes.list...)
	defer func() { m.acked = append(m.acked, w.finish()...) }()
	w.longestGap() // discards the time that starting took
	for deadline := time.Now().Add(m.config.Gap); time.Now().Before(deadline) && ctx.Err() == nil; {
		repeat.Sleep(ctx, 500*time.Millisecond)
		now, err := m.snapshots(ctx, leader)
		if err != nil {
			return err
		}
		if now > before {
			repeat.Sleep(ctx, time.Second) // the second after it counts as well
			m.result.SnapshotGap = w.longestGap().Seconds()
			return ctx.Err()
		}
	}
	m.report.Warn(fmt.Sprintf("the leader did not take a snapshot within %s, so the effect on changes was not measured", m.config.Gap))
	return ctx.Err()
}

// snapshots returns how many snapshots a node has taken since its start.
func (m *measurement) snapshots(ctx context.Context, n *node) (int, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.url("/metrics"), nil)
	if err != nil {
		return 0, err
	}
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := m.client.Do(request)
	if err != nil {
		return 0, err
	}
	defer func() { _ = response.Body.Close() }() // only read
	for lines := bufio.NewScanner(response.Body); lines.Scan(); {
		if value, found := strings.CutPrefix(lines.Text(), "suodi_raftstore_snapshots_total "); found {
			return strconv.Atoi(value)
		}
	}
	return 0, fmt.Errorf("the metrics of node %s do not include the number of snapshots: %s", n.id, response.Status)
}

// join measures how long a new node takes to catch up while links are made.
func (m *measurement) join(ctx context.Context) error {
	if m.config.Links < 1 {
		return nil
	}
	m.config.Begin("adding a node and waiting until it has caught up")
	flags, err := m.nodes.joinFlags(ctx)
	if err != nil {
		return err
	}
	w := startWriters("j", writerCount, m.nodes.list...)
	defer func() { m.acked = append(m.acked, w.finish()...) }()
	n, err := m.nodes.add()
	if err != nil {
		return err
	}
	started := time.Now()
	if err := n.start(m.config.Program, flags...); err != nil {
		return err
	}
	if err := n.ready(ctx, m.client); err != nil {
		return err
	}
	m.result.Join = time.Since(started).Seconds()
	return nil
}
