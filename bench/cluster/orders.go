package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"suodi/bench/peer"
	"suodi/bench/report"
	"suodi/control/client"
	"suodi/control/lib/repeat"
	"suodi/control/protocol/link"
)

const (
	// sellers is how many orders are reported at once at most.
	sellers = 2048
	// ordersPerClick is how many orders a seller reports for the same click, fewer than an edge accepts.
	ordersPerClick = 10
)

// Orders starts nodes and an edge, and reports orders at a rate: in turn to a node, to a node with a click's id, and to the
// edge as browsers do. Every tenth is reported twice. The error says whether any counted twice or not at all.
func Orders(ctx context.Context, config Config, out *report.Report) error {
	return run(ctx, config, out, func(m *measurement) []step { return []step{m.importLinks, m.edge, m.orders} })
}

// shop reports orders. It is safe for concurrent use.
type shop struct {
	*measurement
	next atomic.Int64

	mu      sync.Mutex
	stored  uint64
	unknown uint64            // that may count: there was no answer, or it says so
	refused map[string]uint64 // by answer
	endless int               // refusals that do not say when to report the order again
}

func (m *measurement) orders(ctx context.Context) error {
	m.config.Begin(fmt.Sprintf("reporting %d orders a second for %s", m.config.OrderRate, m.config.Creates))
	leader, _, err := m.nodes.leader(ctx)
	if err != nil {
		return err
	}
	if _, _, err := leader.control.UpdateLink(ctx, client.UpdateLinkRequest{
		Domain: domain, Slug: link.Slug(imported(0)), Change: client.Change{WaitEdges: true}, Body: client.LinkPatch{ClickParameter: client.Set("sclid")},
	}); err != nil {
		return err
	}
	profiled := m.profile(ctx, leader, m.config.Creates)
	s := &shop{measurement: m, refused: map[string]uint64{}}
	began, selling := time.Now(), sync.WaitGroup{}
	for range sellers {
		selling.Go(func() { s.sell(ctx, began) })
	}
	for ctx.Err() == nil && time.Since(began) < m.config.Creates {
		repeat.Sleep(ctx, time.Second)
		for _, n := range m.nodes.list {
			if usage, err := peer.UsageOf(n.cmd.Process.Pid); err == nil {
				m.result.Memory = max(m.result.Memory, usage.Memory)
			}
		}
	}
	selling.Wait()
	m.result.Orders, m.result.OrderSeconds = s.stored, time.Since(began).Seconds()
	for _, n := range s.refused {
		m.result.OrdersRefused += n
	}
	if s.endless > 0 {
		err = fmt.Errorf("%d orders were refused without Retry-After: %v", s.endless, s.refused)
	}
	return errors.Join(err, s.judge(ctx), s.sendFile(ctx, leader), <-profiled)
}

// sendFile reports all orders again in a file, those included that the generator was too slow for.
func (s *shop) sendFile(ctx context.Context, to *node) error {
	file := []byte("order,value,currency\n")
	all := s.config.OrderRate * int(s.config.Creates.Seconds())
	for n := range all {
		file = fmt.Appendf(file, "%d,29.9,EUR\n", n)
	}
	s.config.Begin(fmt.Sprintf("reporting %d orders in a file", all))
	began := time.Now()
	call := client.Call{Method: http.MethodPost, Path: "/v1/conversions/file", Body: client.Content{Reader: bytes.NewReader(file), Type: "text/csv"}, NoKey: true, Endless: true}
	if _, err := to.control.Do(ctx, call, nil); err != nil {
		return err
	}
	s.result.OrderFile, s.stored, s.unknown = float64(all)/time.Since(began).Seconds(), uint64(all), 0
	return s.judge(ctx)
}

// judge waits until all nodes have the stored orders, and says whether they have others.
func (s *shop) judge(ctx context.Context) error {
	for _, n := range s.nodes.list {
		var counted uint64
		if err := n.await(ctx, "all orders are counted", func() bool {
			if results, _, err := n.control.GetResults(ctx, client.GetResultsRequest{Days: 2}); err == nil {
				counted = uint64(results.Now.Orders)
			}
			return counted >= s.stored
		}); err != nil || counted > s.stored+s.unknown {
			return errors.Join(err, fmt.Errorf("node %s counts %d orders; %d were accepted, and %d more may have been; refused: %v", n.id, counted, s.stored, s.unknown, s.refused))
		}
	}
	return nil
}

// sell reports one order after the other, each at its time.
func (s *shop) sell(ctx context.Context, began time.Time) {
	click, left := "", 0
	for ctx.Err() == nil {
		n := s.next.Add(1) - 1
		at := time.Duration(n) * time.Second / time.Duration(s.config.OrderRate)
		if at >= s.config.Creates || time.Since(began) > s.config.Creates {
			return
		}
		repeat.Sleep(ctx, time.Until(began.Add(at)))
		if left--; left < 0 {
			click, left = s.click(ctx), ordersPerClick
		}
		tries := 1
		if n%10 == 0 {
			tries = 2
		}
		stored, unknown := false, false
		for range tries {
			done, may := s.report(ctx, n, click)
			stored, unknown = stored || done, unknown || may
		}
		s.mu.Lock()
		if stored {
			s.stored++
		} else if unknown {
			s.unknown++
		}
		s.mu.Unlock()
	}
}

// click visits a link and returns the id that its destination gets.
func (s *shop) click(ctx context.Context) string {
	got, err := s.request(ctx, http.MethodGet, "http://"+s.edgeNode.feed+"/"+imported(0), "", 0)
	if err != nil {
		return ""
	}
	to, _ := url.Parse(got.Get("Location")) // nil without an error
	return to.Query().Get("sclid")
}

// report reports an order, and returns whether it is stored, or may be.
func (s *shop) report(ctx context.Context, n int64, click string) (stored, unknown bool) {
	method, to, body := http.MethodPost, s.nodes.list[n%int64(len(s.nodes.list))].url("/v1/conversions"), fmt.Sprintf(`{"order":"%d","value":29.9,"currency":"EUR"}`, n)
	switch n / int64(len(s.nodes.list)) % 3 {
	case 1:
		body = strings.Replace(body, "{", `{"click":"`+click+`",`, 1)
	case 2:
		method, to, body = http.MethodGet, fmt.Sprintf("http://%s/.conversion?order=%d&value=29.9&currency=EUR&click=%s", s.edgeNode.feed, n, click), ""
	}
	got, err := s.request(ctx, method, to, body, n)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		s.refused["no answer"]++
		return false, true
	}
	if stored, unknown = got.status[0] == '2', strings.Contains(got.body, "outcome-unknown"); unknown {
		s.refused[got.status+", outcome unknown"]++
	} else if !stored {
		s.refused[got.status]++
	}
	if !stored && got.Get("Retry-After") == "" {
		s.endless++
	}
	return stored, unknown
}

// response is an HTTP response whose body has been read.
type response struct {
	http.Header
	status, body string
}

// request sends a request from one of many visitors.
func (s *shop) request(ctx context.Context, method, to, body string, visitor int64) (response, error) {
	request, err := http.NewRequestWithContext(ctx, method, to, strings.NewReader(body))
	if err != nil {
		return response{}, err
	}
	if request.Header.Set("Content-Type", "application/json"); method == http.MethodGet {
		request.Host = domain
		request.Header.Set("X-Forwarded-For", fmt.Sprintf("198.18.%d.%d", visitor>>8&255, visitor&255))
	} else {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	got, err := s.client.Transport.RoundTrip(request)
	if err != nil {
		return response{}, err
	}
	defer func() { _ = got.Body.Close() }()
	text, err := io.ReadAll(got.Body)
	return response{got.Header, got.Status, string(text)}, err
}
