package raftstore

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
)

type metrics struct {
	apply     prometheus.Histogram
	commit    prometheus.Histogram
	snapshots prometheus.Counter
	installs  prometheus.Counter
	sent      prometheus.Counter
	elections prometheus.Counter
	damaged   prometheus.Counter

	all        []prometheus.Collector
	registerer prometheus.Registerer  // nil when there is none
	registered []prometheus.Collector // by register, for unregister
}

func newMetrics(s *Store) *metrics {
	m := &metrics{
		apply: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "suodi_raftstore_apply_seconds", Help: "Time to apply one entry to the state.",
			Buckets: prometheus.ExponentialBuckets(10e-6, 4, 9),
		}),
		commit: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "suodi_raftstore_commit_seconds", Help: "Time from proposing an entry on this node, as the leader, until it is replicated and applied.",
			Buckets: prometheus.ExponentialBuckets(0.5e-3, 2, 14),
		}),
		snapshots: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "suodi_raftstore_snapshots_total", Help: "Snapshots taken (the state was flushed and the log may be truncated).",
		}),
		installs: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "suodi_raftstore_snapshots_installed_total", Help: "Snapshots received from a leader and installed.",
		}),
		sent: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "suodi_raftstore_snapshots_sent_total", Help: "Snapshots opened to be sent to a follower.",
		}),
		elections: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "suodi_raftstore_elections_total", Help: "Elections of a leader that this node has learned of, including hand-overs.",
		}),
		damaged: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "suodi_raftstore_damaged_entries_total", Help: "Damaged entries found in the log that this node could do without.",
		}),
	}
	applied := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "suodi_raftstore_applied_index", Help: "Index of the last entry applied to the state.",
	}, func() float64 { return float64(s.Applied()) })
	leader := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "suodi_raftstore_is_leader", Help: "1 while this node is the leader.",
	}, func() float64 { return oneIf(s.leads()) })
	halted := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "suodi_raftstore_halted", Help: "1 when this node can no longer apply entries.",
	}, func() float64 { return oneIf(s.halted.load() != nil) })
	hung := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "suodi_raftstore_disk_hung", Help: "1 while a write to this node's disk has been pending for several seconds.",
	}, func() float64 { return oneIf(s.Hung() != nil) })
	slow := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "suodi_raftstore_disk_slow", Help: "1 while writes to this node's disk keep taking more than a second.",
	}, func() float64 { return oneIf(s.slow.Load()) })
	m.all = []prometheus.Collector{
		m.apply, m.commit, m.snapshots, m.installs, m.sent, m.elections, m.damaged, applied, leader, halted, hung, slow,
	}
	return m
}

// register puts the metrics on the registry; to may be nil.
func (m *metrics) register(to prometheus.Registerer) error {
	if to == nil {
		return nil
	}
	m.registerer = to
	for _, c := range m.all {
		if err := to.Register(c); err != nil {
			return fmt.Errorf("register metrics: %w", err)
		}
		m.registered = append(m.registered, c)
	}
	return nil
}

func (m *metrics) unregister() {
	for _, c := range m.registered {
		m.registerer.Unregister(c)
	}
}

func oneIf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
