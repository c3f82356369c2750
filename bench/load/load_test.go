package load_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/bench/load"
	"suodi/bench/report"
)

// TestClusterClosedLoop drives connections in every way and compares the recorded visits with
// those that the server answered.
func TestClusterClosedLoop(t *testing.T) {
	t.Parallel()
	modes(t, func(t *testing.T, secure *tls.Config, config load.Config) {
		var served atomic.Int64
		s := newServer(t, secure, func(w http.ResponseWriter, r *http.Request) {
			served.Add(1)
			redirect(w, r)
		})
		config.Address, config.Host, config.Connections, config.Duration = s.address, "go.example", 4, 400*time.Millisecond
		round := put(t, config)
		if err := round.Err(); err != nil || round.Failed != 0 {
			t.Fatalf("%v, %d failed", err, round.Failed)
		}
		if round.Visits != uint64(served.Load()) {
			t.Errorf("%d visits; the server answered %d", round.Visits, served.Load())
		}
		h, err := round.Latency.Histogram()
		check(t, err)
		if h.Count() != int64(round.Visits) || round.Latency.P50 <= 0 || round.Latency.P99 < round.Latency.P50 {
			t.Errorf("latency %+v of %d", round.Latency, h.Count())
		}
		sum := uint64(0)
		for _, piece := range round.Series {
			sum += piece.Visits
		}
		if sum != round.Visits {
			t.Errorf("the intervals have %d visits of %d", sum, round.Visits)
		}
		if len(s.hosts) != 1 || s.hosts["go.example"] == 0 {
			t.Errorf("hosts %v", s.hosts)
		}
		known := load.DefaultAgents().Names()
		if want := min(len(known)/2, int(round.Visits)/4); len(s.agents) < want { // a busy machine makes few visits
			t.Errorf("%d of %d user agents in %d visits", len(s.agents), len(known), round.Visits)
		}
	})
}

// TestClusterOpenLoopRate checks that visits begin at the requested rate, and none too early.
func TestClusterOpenLoopRate(t *testing.T) {
	t.Parallel()
	modes(t, func(t *testing.T, secure *tls.Config, config load.Config) {
		config.Duration, config.Warmup = time.Second, 100*time.Millisecond
		config.Connections = 8
		for config.Rate = 200; ; config.Rate /= 4 {
			if keepsRate(t, secure, config) || config.Rate < 10 {
				return
			}
		}
	})
}

// keepsRate checks an open loop. It returns false when the machine was too busy for the rate.
func keepsRate(t *testing.T, secure *tls.Config, config load.Config) bool {
	t.Helper()
	rate := config.Rate
	var early, served atomic.Int64
	s := newServer(t, secure, redirect)
	config.Address = s.address
	begun := time.Now()
	s.handle(func(w http.ResponseWriter, r *http.Request) {
		if due := float64(served.Add(1)-1) / rate; time.Since(begun).Seconds() < due-.001 {
			early.Add(1)
		}
		redirect(w, r)
	})
	round := put(t, config)
	if round.Failed > 0 && rate >= 10 {
		return false
	}
	check(t, round.Err())
	if total := float64(round.Visits + round.Failed); total < rate-1 || total > rate+1 {
		t.Errorf("%v visits in a second at %v a second", total, rate)
	}
	if round.Rate > rate+1 || round.Target != rate {
		t.Errorf("rate %v, target %v", round.Rate, round.Target)
	}
	if n := early.Load(); n > 0 {
		t.Errorf("%d of %d visits began too early", n, served.Load())
	}
	return true
}

// TestClusterBacklog checks that every visit is counted, as served or failed, when a run ends before the server has caught up.
func TestClusterBacklog(t *testing.T) {
	t.Parallel()
	modes(t, func(t *testing.T, secure *tls.Config, config load.Config) {
		s := newServer(t, secure, func(w http.ResponseWriter, r *http.Request) {
			time.Sleep(150 * time.Millisecond) // 4 connections need 4 s for all
			redirect(w, r)
		})
		config.Address, config.Links, config.Connections = s.address, made(t, 10, elsewhere), 4
		config.Rate, config.Duration, config.Timeout = 200, 500*time.Millisecond, time.Second
		round, err := load.Run(t.Context(), config)
		check(t, err)
		if round.Visits+round.Failed != 100 || round.Failed == 0 {
			t.Errorf("of 100 visits, %d were served and %d failed", round.Visits, round.Failed)
		}
	})
}

// TestClusterOmission stalls the server. An open loop must charge it with every visit that should
// have begun meanwhile; a closed loop has only one such visit per connection.
func TestClusterOmission(t *testing.T) {
	t.Parallel()
	const (
		stall       = 400 * time.Millisecond
		connections = 4
	)
	var waited atomic.Int64 // visits that waited for the end of the stall
	run := func(rate float64, duration time.Duration) *report.Round {
		waited.Store(0)
		var served atomic.Int64
		var gate sync.RWMutex // held while the server stalls
		s := newServer(t, nil, func(w http.ResponseWriter, r *http.Request) {
			if served.Add(1) == 5 {
				gate.Lock()
				time.AfterFunc(stall, gate.Unlock)
			}
			if !gate.TryRLock() {
				waited.Add(1)
				gate.RLock()
			}
			defer gate.RUnlock()
			redirect(w, r)
		})
		return atLeast(t, 5, load.Config{Address: s.address, Rate: rate, Duration: duration, Connections: connections}) // the fifth stalls the server
	}
	// A fifth of the visits falls into the stall; they wait half of it on average.
	rate := 100.0
	open := run(rate, 2*time.Second)
	for open.Failed > 0 && rate > 20 { // a busy machine keeps up with fewer
		rate /= 2
		open = run(rate, 2*time.Second)
	}
	check(t, open.Err())
	if total := float64(open.Visits); total < 2*rate-1 || total > 2*rate+1 {
		t.Errorf("open loop: %v visits at %v a second in 2 s", total, rate)
	}
	if stalled := float64(stall.Microseconds()); open.Latency.P99 < .85*stalled || open.Latency.P90 < .3*stalled {
		t.Errorf("open loop: p90 %v, p99 %v µs; the server stalled for %v", open.Latency.P90, open.Latency.P99, stall)
	}
	closed := run(0, time.Second)
	check(t, closed.Err())
	if n := waited.Load(); n < 1 || n > connections || closed.Latency.Max < .85*float64(stall.Microseconds()) {
		t.Errorf("closed loop: the server stalled for %v, %d visits of %d connections waited, at most %v µs", stall, n, connections, closed.Latency.Max)
	}
}

// TestClusterServerDies stops the server during a run.
func TestClusterServerDies(t *testing.T) {
	t.Parallel()
	modes(t, func(t *testing.T, secure *tls.Config, config load.Config) {
		for _, rate := range []float64{0, 300} {
			for timeout := time.Second; ; timeout *= 4 {
				round := whileServerDies(t, secure, config, rate, timeout)
				err := round.Err()
				if err != nil && strings.Contains(err.Error(), "no response for "+timeout.String()) && round.Failed > 0 && round.Visits > 0 {
					break
				}
				if timeout > time.Minute { // a busy server may not answer for a while without being down
					t.Errorf("rate %v: %d visits, %d failed: %v", rate, round.Visits, round.Failed, err)
					break
				}
			}
		}
	})
}

// whileServerDies puts load on a server that stops after 50 visits.
func whileServerDies(t *testing.T, secure *tls.Config, config load.Config, rate float64, timeout time.Duration) *report.Round {
	t.Helper()
	var served atomic.Int64
	s := newServer(t, secure, redirect)
	s.handle(func(w http.ResponseWriter, r *http.Request) {
		if served.Add(1) == 50 {
			go func() { _ = s.http.Close() }()
		}
		redirect(w, r)
	})
	config.Address, config.Rate, config.Timeout, config.Duration, config.Connections = s.address, rate, timeout, 30*timeout, 4
	return put(t, config)
}

// TestClusterBadAnswers checks which answers count as failed, and that they are reported.
func TestClusterBadAnswers(t *testing.T) {
	t.Parallel()
	raw := func(answer string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			conn, buffered, err := w.(http.Hijacker).Hijack()
			if err != nil {
				return
			}
			_, _ = buffered.WriteString(answer)
			_ = buffered.Flush()
			_ = conn.Close()
		}
	}
	for _, c := range []struct {
		name    string
		handler http.HandlerFunc
		class   string // expected class of failure
		says    string
	}{
		{"not found", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(404) }, "unexpected status", "returned status 404"},
		{"wrong place", func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", "https://evil.example/")
			w.WriteHeader(302)
		}, "unexpected Location", `redirects to "https://evil.example/", expected "` + elsewhere},
		{"no place", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(302) }, "unexpected Location", `redirects to ""`},
		{"hangs up", raw(""), "closed without a response", "closed"},
		{"half a head", raw("HTTP/1.1 302 Found\r\nLoc"), "closed without a response", "closed"},
		{"half a body", raw("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhalf"), "unexpected status", "200"},
		{"nonsense", raw("SSH-2.0-OpenSSH_9.2\r\n\r\n"), "malformed answer", "SSH-2.0"},
		{"until it closes", raw("HTTP/1.0 302 Found\r\nLocation: " + elsewhere + "\r\n\r\na body"), "unexpected Location", ""},
		{"stalls", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, "timed out", "no response"},
	} {
		for _, config := range []load.Config{{}, {TLS: &load.TLS{}, Fresh: true}} {
			name, config := c.name+" in a loop", config
			var secure *tls.Config
			if config.TLS != nil {
				name = c.name + " with TLS"
				secure = &tls.Config{Certificates: []tls.Certificate{certificate(t)}}
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				s := newServer(t, secure, c.handler)
				config.Address, config.Connections, config.Duration, config.Timeout = s.address, 2, 200*time.Millisecond, time.Minute
				if c.class == "timed out" {
					config.Timeout = 300 * time.Millisecond
				}
				round := atLeast(t, 1, config)
				err := round.Err()
				if err == nil || !strings.Contains(err.Error(), "nothing was measured") || round.Visits != 0 {
					t.Fatalf("%d visits; %v", round.Visits, err)
				}
				if len(round.Errors) != 1 || round.Errors[0].Class != c.class || config.TLS == nil && !strings.Contains(round.Errors[0].Example, c.says) {
					t.Errorf("errors %+v", round.Errors)
				}
				if c.class == "timed out" && round.Latency.Max < 200_000 {
					t.Errorf("visits that timed out count %v µs", round.Latency.Max)
				}
			})
		}
	}
}

// TestClusterNobodyThere visits an address where nothing listens.
func TestClusterNobodyThere(t *testing.T) {
	t.Parallel()
	for _, secure := range []*load.TLS{nil, {}} {
		round := put(t, load.Config{Address: "127.0.0.1:1", TLS: secure, Connections: 2, Duration: time.Minute, Timeout: 200 * time.Millisecond})
		err := round.Err()
		if err == nil || !strings.Contains(err.Error(), "could not connect") || !strings.Contains(err.Error(), "refused") {
			t.Errorf("TLS %v: %v", secure != nil, err)
		}
		if round.Stopped != "no response for 200ms" {
			t.Errorf("TLS %v: stopped because %q", secure != nil, round.Stopped)
		}
	}
}

// TestClusterBodies reads bodies with every framing, in pieces, on kept connections.
func TestClusterBodies(t *testing.T) {
	t.Parallel()
	for name, handler := range map[string]http.HandlerFunc{
		"length":  func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, strings.Repeat("a", 200)) },
		"chunked": func(w http.ResponseWriter, _ *http.Request) { pieces(w, 1, 100, 40_000, 3) },
		"one":     func(w http.ResponseWriter, _ *http.Request) { pieces(w, 1) },
		"large": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "100000")
			pieces(w, 50_000, 50_000)
		},
		"closes": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Connection", "close")
			_, _ = io.WriteString(w, "body")
		},
	} {
		for _, secure := range []*load.TLS{nil, {}} {
			t.Run(fmt.Sprintf("%s, TLS %t", name, secure != nil), func(t *testing.T) {
				t.Parallel()
				var config *tls.Config
				if secure != nil {
					config = &tls.Config{Certificates: []tls.Certificate{certificate(t)}}
				}
				s := newServer(t, config, handler)
				round := atLeast(t, 2, load.Config{
					Address: s.address, TLS: secure, Connections: 2, Duration: 200 * time.Millisecond, Statuses: []int{200},
				})
				if err := round.Err(); err != nil || round.Failed > 0 || round.Visits < 2 {
					t.Errorf("%d visits, %d failed: %v %+v", round.Visits, round.Failed, err, round.Errors)
				}
			})
		}
	}
}

// pieces writes a body in pieces and flushes each.
func pieces(w http.ResponseWriter, sizes ...int) {
	for _, n := range sizes {
		_, _ = io.WriteString(w, strings.Repeat("x", n))
		w.(http.Flusher).Flush()
	}
}

// TestClusterResumption checks the share of resumed sessions.
func TestClusterResumption(t *testing.T) {
	t.Parallel()
	s := newServer(t, &tls.Config{Certificates: []tls.Certificate{certificate(t)}, NextProtos: []string{"http/1.1"}}, redirect)
	for share, visits := range map[float64]uint64{0: 100, .5: 400, 1: 100} { // with fewer the share may differ by chance, or because first connections have no session
		round := atLeast(t, visits, load.Config{
			Address: s.address, Host: "go.example", TLS: &load.TLS{Resume: share}, Fresh: true, Connections: 4, Duration: 500 * time.Millisecond,
		})
		check(t, round.Err())
		if doubts := load.Doubts(round); slices.ContainsFunc(doubts, resumedLess) {
			t.Errorf("share %v: %q", share, doubts)
		}
		if got := *round.Resumed; math.Abs(got-share) > .15 {
			t.Errorf("share %v: %v of %d resumed", share, got, round.Visits)
		}
	}
}

func resumedLess(doubt string) bool {
	return strings.Contains(doubt, "resumed a session instead of the requested 50%")
}

// TestClusterNoResumption checks the warning for a server that resumes no sessions.
func TestClusterNoResumption(t *testing.T) {
	t.Parallel()
	s := newServer(t, &tls.Config{
		Certificates: []tls.Certificate{certificate(t)}, NextProtos: []string{"http/1.1"}, SessionTicketsDisabled: true,
	}, redirect)
	round := atLeast(t, 5, load.Config{
		Address: s.address, Host: "go.example", TLS: &load.TLS{Resume: .5}, Fresh: true, Connections: 2, Duration: 200 * time.Millisecond,
	})
	check(t, round.Err())
	if doubts := load.Doubts(round); *round.Resumed != 0 || !slices.ContainsFunc(doubts, resumedLess) {
		t.Errorf("resumed %v, doubts %q", *round.Resumed, doubts)
	}
}

// TestClusterInterrupted cancels a run.
func TestClusterInterrupted(t *testing.T) {
	t.Parallel()
	for _, secure := range []*load.TLS{nil, {}} {
		var config *tls.Config
		if secure != nil {
			config = &tls.Config{Certificates: []tls.Certificate{certificate(t)}}
		}
		ctx, cancel := context.WithCancel(t.Context())
		var once sync.Once
		s := newServer(t, config, func(w http.ResponseWriter, r *http.Request) {
			once.Do(cancel)
			redirect(w, r)
		})
		round, err := load.Run(ctx, load.Config{Address: s.address, TLS: secure, Links: made(t, 10, ""), Duration: time.Minute})
		check(t, err)
		if err := round.Err(); err == nil || !strings.Contains(err.Error(), ": interrupted") {
			t.Errorf("TLS %t: %v", secure != nil, err)
		}
	}
}

// TestConfig checks which configurations are rejected.
func TestConfig(t *testing.T) {
	t.Parallel()
	for says, change := range map[string]func(*load.Config){
		"must be host:port":                func(c *load.Config) { c.Address = "nowhere" },
		"links: must contain at least one": func(c *load.Config) { c.Links = nil },
		"connections: must":                func(c *load.Config) { c.Connections = -1 },
		"workers: must":                    func(c *load.Config) { c.Workers = 65 },
		"rate: must":                       func(c *load.Config) { c.Rate = math.NaN() },
		"duration: must":                   func(c *load.Config) { c.Duration = time.Millisecond },
		"warm-up: must":                    func(c *load.Config) { c.Warmup = -1 },
		"resume: must":                     func(c *load.Config) { c.TLS, c.Fresh = &load.TLS{Resume: 2}, true },
		"only new connections":             func(c *load.Config) { c.TLS = &load.TLS{Resume: 1} },
		"an ASCII name":                    func(c *load.Config) { c.Host = "a b" },
	} {
		config := load.Config{Address: "127.0.0.1:1", Links: made(t, 1, "")}
		change(&config)
		if _, err := load.Run(t.Context(), config); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("want %q, got %v", says, err)
		}
	}
}

// TestClusterManyConnections opens more connections at once than fit into one submission.
func TestClusterManyConnections(t *testing.T) {
	t.Parallel()
	s := newServer(t, nil, redirect)
	round := atLeast(t, 1500, load.Config{Address: s.address, Connections: 1500, Duration: 100 * time.Millisecond})
	if check(t, round.Err()); round.Failed > 0 {
		t.Errorf("%d failed: %v", round.Failed, round.Errors)
	}
}
