package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"suodi/bench/load"
	"suodi/bench/report"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

const (
	// countedSlug is the slug of a link with a quota that is never used up.
	countedSlug  = "counted"
	countedQuota = 1_000_000_000
	// takeOverRound is the shortest time that the edge is visited during a take-over, and
	// readyEvery the interval of a load balancer's health checks.
	takeOverRound = time.Second
	readyEvery    = 20 * time.Millisecond
)

// takeOvers repeatedly replaces the edge by a new process while it is visited. No visit may
// fail or get a fallback, and no health check may fail.
func (m *measurement) takeOvers(ctx context.Context) error {
	if m.result.EdgeStart == 0 || m.config.TakeOvers < 0 {
		return nil
	}
	m.config.Begin(fmt.Sprintf("replacing the edge %d times, with %g visits per second", m.config.TakeOvers, m.config.TakeOverRate))
	links, err := m.countedLink(ctx)
	if err != nil {
		return err
	}
	subject := report.Subject{Name: "an edge", Scenario: "a new connection for every visit, while it is taken over"}
	for range m.config.TakeOvers {
		over := make(chan error, 1)
		go func() { over <- m.takeOver(ctx) }()
		for taken := false; !taken; {
			round, err := load.Run(ctx, load.Config{
				Address: m.edgeNode.feed, Host: domain, Links: links, Fresh: true, Rate: m.config.TakeOverRate, Duration: takeOverRound, Statuses: []int{http.StatusFound},
			})
			select {
			case failed := <-over:
				err, taken = errors.Join(err, failed), true
			default:
			}
			if err != nil {
				return err
			}
			round.Series = nil // the round is too short for a useful series
			subject.Rounds = append(subject.Rounds, *round)
			m.result.TakeOverVisits += round.Visits + round.Failed
			m.result.TakeOverFailed += round.Failed
		}
	}
	m.report.Subjects = append(m.report.Subjects, subject)
	return nil
}

// countedLink makes a link with a quota and waits until the edge serves it. It returns that
// link and one without a quota.
func (m *measurement) countedLink(ctx context.Context) (*load.Links, error) {
	to := target + countedSlug
	if err := retry(ctx, "a link with a quota is created", func() error {
		_, _, err := m.nodes.list[0].control.CreateLink(ctx, client.CreateLinkRequest{
			Change: client.Change{IdempotencyKey: countedSlug}, Body: client.NewLink{Slug: new(countedSlug), URL: to, Quota: &link.Quota{Visits: countedQuota}},
		})
		return err
	}); err != nil {
		return nil, err
	}
	links, err := load.ReadLinks(strings.NewReader(fmt.Sprintf("/%s\t1\t%s\n/%s\t1\t%s\n", countedSlug, to, imported(0), target+imported(0))), load.Popularity{})
	if err != nil {
		return nil, err
	}
	return links, m.edgeNode.await(ctx, "the edge serves the link with a quota", func() bool { return m.redirects(ctx, countedSlug) })
}

// takeOver starts a process that replaces the edge, and waits until the previous one has
// ended.
func (m *measurement) takeOver(ctx context.Context) error {
	program, err := find("suodi-edge")
	if err != nil {
		return err
	}
	before, started := m.edgeNode.done, time.Now()
	if err := m.edgeNode.run(program, append(m.flags, "--take-over")...); err != nil {
		return err
	}
	ready := time.NewTicker(readyEvery)
	defer ready.Stop()
	for deadline := time.After(waitTimeout); ; {
		select {
		case <-before:
			m.result.TakeOvers = append(m.result.TakeOvers, time.Since(started).Seconds())
			return nil
		case <-ready.C:
			if !m.readyNow(ctx) {
				m.result.NotReady++
			}
		case <-deadline:
			return fmt.Errorf("the edge that was replaced is still running after %s", waitTimeout)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// readyNow does one health check on a new connection.
func (m *measurement) readyNow(ctx context.Context) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, m.edgeNode.url("/readyz"), nil)
	if err != nil {
		return false
	}
	request.Close = true
	response, err := m.client.Do(request)
	if err != nil {
		return false
	}
	_ = response.Body.Close() // only the status matters
	return response.StatusCode == http.StatusOK
}
