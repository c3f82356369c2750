package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"suodi/bench/report"
)

// driver makes visits and records them.
type driver interface {
	// run returns when the load is over, with the reason if that is early; an error
	// says that no load could be generated.
	run(ctx context.Context) (stopped string, err error)
}

// Run generates the load and returns the measured round. An error says that the run could
// not be done; failed visits are in the round, whose Err says whether its figures are
// valid.
func Run(ctx context.Context, config Config) (*report.Round, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	workers := config.Workers
	if !config.usesLoops() {
		workers = 1 // each connection has a goroutine
	}
	pieces, free := make(chan *piece, 4*workers), make(chan *piece, 4*workers)
	begin, end := int64(config.Warmup), int64(config.Warmup+config.Duration)
	var schedules []*schedule
	var recorders []*recorder
	var drivers []driver
	for n := range workers {
		s := newSchedule(&config, n, workers)
		schedules = append(schedules, s)
		r := newRecorder(begin, end, int64(config.interval()), pieces, free)
		recorders = append(recorders, r)
		if !config.usesLoops() {
			drivers = append(drivers, newDialer(&config, s, r))
			continue
		}
		lanes := (config.Connections + workers - 1 - n) / workers
		l, err := newLoop(&config, s, r, n, lanes)
		if err != nil {
			return nil, err
		}
		drivers = append(drivers, l)
	}
	sum := newCollector(config, workers)
	var collecting, driving sync.WaitGroup
	collecting.Go(func() { sum.run(pieces, free) })
	stopped, errs := make([]string, workers), make([]error, workers)
	clock := time.Now()
	for _, s := range schedules {
		s.clock = clock
	}
	for n, d := range drivers {
		driving.Go(func() { stopped[n], errs[n] = d.run(ctx) })
	}
	driving.Wait()
	elapsed := time.Since(clock)
	close(pieces)
	collecting.Wait()
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	round := roundOf(config, sum, recorders, elapsed)
	round.Started = clock.Add(config.Warmup).UTC()
	for _, reason := range stopped {
		if reason != "" {
			round.Stopped = reason
		}
	}
	return round, nil
}

// roundOf summarizes a run.
func roundOf(config Config, sum *collector, recorders []*recorder, elapsed time.Duration) *report.Round {
	round := &report.Round{
		Target:  config.meanRate(),
		Visits:  sum.visits,
		Failed:  sum.failed,
		Latency: sum.total.Latency(),
		Series:  sum.series,
	}
	last, busy := int64(0), int64(0)
	lag, clean := recorders[0].lag, recorders[0].clean // the others' are added
	generator := &report.Generator{}
	handshakes, resumed := uint64(0), uint64(0)
	for n, r := range recorders {
		last = max(last, r.last)
		busy += r.busy
		if n > 0 {
			lag.Add(r.lag)
			clean.Add(r.clean)
		}
		generator.Reconnects += r.reconnects
		handshakes += r.handshakes
		resumed += r.resumed
		round.KeyExchange = cmp.Or(round.KeyExchange, r.keyExchange)
		for _, e := range r.failures {
			at := slices.IndexFunc(round.Errors, func(o report.Error) bool { return o.Class == e.Class })
			switch {
			case e.Count == 0: // in the warm-up only
			case at < 0:
				round.Errors = append(round.Errors, e)
			default:
				round.Errors[at].Count += e.Count
			}
		}
	}
	seconds := max(config.Duration, time.Duration(last)-config.Warmup)
	if elapsed < config.Warmup+config.Duration { // it stopped early
		seconds = max(elapsed-config.Warmup, 0)
	}
	round.Seconds = seconds.Seconds()
	if round.Seconds > 0 {
		round.Rate = float64(round.Visits) / round.Seconds
	}
	generator.Busy = float64(busy) / float64(elapsed) / float64(len(recorders))
	generator.Lag = lag.Quantile(.99)
	if clean.Count() > 0 {
		latency := clean.Latency()
		generator.Undisturbed, generator.Disturbed = &latency, 1-float64(clean.Count())/float64(max(round.Visits, 1))
	}
	round.Generator = generator
	if config.TLS != nil {
		round.ToResume = config.TLS.Resume
	}
	if handshakes > 0 {
		share := float64(resumed) / float64(handshakes)
		round.Resumed = &share
	}
	return round
}

// busy is the processor use from which a generator counts as the bottleneck.
const busy = .9

// saturated is the processor use from which a server counts as the bottleneck.
const saturated = .93

// Doubts returns reasons why a round's figures may be unreliable.
func Doubts(round *report.Round) (doubts []string) {
	g := round.Generator
	// If the server was saturated too, it is the bottleneck, however busy the generator was.
	if g != nil && g.Busy > busy && (round.Server == nil || round.Server.CPU < saturated) {
		doubts = append(doubts, "the load generator was busy throughout, so the figures may show its limit and not the server's; "+
			"give it more cores (--workers), or compare the server's processor time per visit")
	}
	if round.Resumed != nil && *round.Resumed < .8*round.ToResume {
		doubts = append(doubts, fmt.Sprintf("%.0f%% of the connections resumed a session instead of the requested %.0f%%: the server does not accept its own tickets, "+
			"or there were few visits per connection (--connections), and the first on each has nothing to resume", 100**round.Resumed, 100*round.ToResume))
	}
	if round.Target > 0 && round.Rate < .99*round.Target && round.Err() == nil {
		doubts = append(doubts, "fewer visits per second were served than requested: the server was overloaded, or all connections were waiting (--connections)")
	}
	// A delay that is small beside the latencies does not explain them.
	if g != nil && g.Lag > 1000 && g.Lag > round.Latency.P99/4 {
		doubts = append(doubts, "the load generator began visits more than 1 ms late because it shares its core or cannot keep up; the latencies shown are too high")
	}
	return doubts
}
