package feed_test

import (
	"context"
	"fmt"
	"os"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// timed is a replica that records only when each revision arrived.
type timed struct {
	mu       sync.Mutex
	revision link.Revision
	gaps     int
	came     []time.Time // by index, from first on
	first    uint64
	arrived  chan<- struct{}
	last     uint64
}

func (r *timed) Held() (string, link.Revision) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return "cluster-1", r.revision
}
func (r *timed) Begin(string, bool) error                            { return nil }
func (r *timed) Bucket(uint16, link.Revision, []*feedpb.Entry) error { return nil }
func (r *timed) End(link.Revision) error                             { return nil }
func (r *timed) Heartbeat(link.Revision, time.Time)                  {}
func (r *timed) Filters() []*feedpb.FilterStatus                     { return nil }
func (r *timed) Connected(bool, error)                               {}

func (r *timed) Delta(d *feedpb.Delta) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	next := feed.ToRevision(d.GetRevision())
	if next.Index != r.revision.Index+1 {
		r.gaps++
	}
	r.revision = next
	if next.Index >= r.first {
		r.came = append(r.came, time.Now())
	}
	if next.Index == r.last {
		r.arrived <- struct{}{}
	}
	return nil
}

// BenchmarkFanOut measures how long a change takes from the source to every one
// of many edges, 100 changes a second with ten edges and 10 with 1,000, and what
// that costs. All edges run in this process, which therefore does their work as
// well; in a profile, the label side distinguishes them. Deaf edges read
// nothing.
//
//	go test ./control/protocol/feed -run '^$' -bench FanOut -benchtime 1x
func BenchmarkFanOut(b *testing.B) {
	for _, count := range []struct{ edges, deaf int }{{10, 0}, {1000, 0}, {10, 1000}} {
		for _, window := range []time.Duration{time.Microsecond, 10 * time.Millisecond, 20 * time.Millisecond} {
			name := fmt.Sprintf("edges=%d,deaf=%d/window=%s", count.edges, count.deaf, window)
			b.Run(name, func(b *testing.B) { benchmarkFanOut(b, count.edges, count.deaf, window) })
		}
	}
}

func benchmarkFanOut(b *testing.B, edges, deaf int, window time.Duration) {
	changes, pause := 200, 10*time.Millisecond
	if edges >= 1000 { // the edges cause most of the load here
		changes, pause = 50, 100*time.Millisecond
	}
	for b.Loop() {
		memory := watchMemory(b)
		s := newSource()
		s.change(1, "k", "v")
		server := feed.NewServer(feed.ServerConfig{Source: s, Window: window})
		side("server")
		address, stop := servePort(b, "127.0.0.1:0", server)
		side("edge")
		arrived := make(chan struct{}, edges)
		ctx, cancel := context.WithCancel(context.Background())
		var following sync.WaitGroup
		replicas := make([]*timed, edges)
		for i := range replicas {
			replicas[i] = &timed{revision: at(1), first: 2, last: uint64(changes) + 1, arrived: arrived}
			following.Go(func() {
				err := feed.Follow(ctx, feed.FollowConfig{Dial: connect, Upstreams: []string{address}, EdgeID: fmt.Sprint("edge-", i), Credentials: loopback()}, replicas[i])
				if err != nil {
					b.Error(err)
				}
			})
		}
		for i := range deaf {
			deafen(b, address, sealedHello(fmt.Sprint("deaf-", i), "cluster-1", at(1)))
		}
		awaitEdges(b, server, edges+deaf)
		side("source")
		began := processorTime(b)
		made := make([]time.Time, changes)
		ticker := time.NewTicker(pause)
		for i := range made {
			<-ticker.C
			made[i] = time.Now()
			s.change(uint16(i), "k", "a destination of about a hundred bytes, which is what links in the field have, more or less, all in all")
		}
		ticker.Stop()
		for range replicas {
			<-arrived
		}
		b.ReportMetric(float64((processorTime(b)-began).Microseconds())/float64(edges*changes), "cpu-µs/edge/change")
		reportArrivals(b, replicas, made)
		memory.report(b, edges+deaf)
		cancel()
		following.Wait()
		stop()
	}
}

func reportArrivals(b *testing.B, replicas []*timed, made []time.Time) {
	var took []time.Duration
	for _, r := range replicas {
		if r.gaps > 0 || len(r.came) != len(made) {
			b.Errorf("%d gaps, %d changes", r.gaps, len(r.came))
		}
		for i, at := range r.came {
			took = append(took, at.Sub(made[i]))
		}
	}
	slices.Sort(took)
	ms := func(share float64) float64 { return took[int(share*float64(len(took)-1))].Seconds() * 1000 }
	b.ReportMetric(ms(0.5), "p50-ms")
	b.ReportMetric(ms(0.99), "p99-ms")
	b.ReportMetric(ms(1), "max-ms")
}

// side sets the profiler label of this goroutine and those that it starts.
func side(name string) {
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("side", name)))
}

// processorTime returns the CPU time used by this process.
func processorTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	check(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// memory measures the peak memory use of this process.
type memory struct {
	before int // heap
	most   func() int
}

func watchMemory(b *testing.B) *memory {
	debug.FreeOSMemory() // memory of earlier benchmarks
	// This resets Linux's peak counter.
	check(b, os.WriteFile("/proc/self/clear_refs", []byte("5"), 0))
	return &memory{before: heap(), most: peakHeap()}
}

func (m *memory) report(b *testing.B, edges int) {
	b.ReportMetric(float64(m.most())/(1<<20), "peak-heap-MiB")
	b.ReportMetric(float64(heap()-m.before)/float64(edges)/1024, "heap-KiB/edge")
	status, err := os.ReadFile("/proc/self/status")
	check(b, err)
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	var kilobytes float64
	_, err = fmt.Sscan(peak, &kilobytes)
	check(b, err)
	b.ReportMetric(kilobytes/1024, "peak-rss-MiB")
}
