package edge

import (
	"strconv"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"suodi/edge/answer"
)

// metrics is the edge's Prometheus collector.
type metrics struct {
	server  *Server
	refused [unreadables]atomic.Uint64 // requests that could not be read

	visits, platforms, unreadable, duration       *prometheus.Desc
	links, saving, complete, connected, stale     *prometheus.Desc
	revision, head                                *prometheus.Desc
	verdicts, erred, tripped, filterBad           *prometheus.Desc
	cacheMisses, parsed, dropped                  *prometheus.Desc
	open, turnedAway, unlogged, ring              *prometheus.Desc
	certExpiry, certBad, identityExpiry           *prometheus.Desc
	managedExpiry, handshakes                     *prometheus.Desc
	tableBytes, changed, compactions, quarantined *prometheus.Desc
	repaired, silence                             *prometheus.Desc
	clicks, clicksUnsent, clickBytes              *prometheus.Desc
	clicksSaved, diskHung                         *prometheus.Desc
}

func newMetrics(s *Server) *metrics {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("suodi_edge_"+name, help, labels, nil)
	}
	return &metrics{
		server:         s,
		visits:         desc("visits_total", "Visits by outcome.", "answer"),
		platforms:      desc("platform_visits_total", "Visits by the visitor's most specific platform.", "platform"),
		duration:       desc("visit_seconds", "Time from reading a request until its response is ready to send. One visit in eight is timed, and counts eight times.", "answer"),
		unreadable:     desc("unreadable_requests_total", "Requests that could not be read; timeout also counts connections that sent nothing.", "reason"),
		links:          desc("links", "Links in the table."),
		saving:         desc("table_saved", "1 when the table on disk is up to date with the one in memory."),
		complete:       desc("table_whole", "1 when the table is complete; 0 while it is empty, has lost changes or has a damaged link."),
		connected:      desc("feed_connected", "1 when connected to the feed."),
		stale:          desc("feed_stale", "1 when the edge is not known to have been current in the last 10 seconds."),
		revision:       desc("revision_index", "Index of the revision in use."),
		head:           desc("feed_head_index", "Index of the newest revision that the feed announced."),
		verdicts:       desc("filter_verdicts_total", "Filter verdicts on visits; failed when a filter failed or was not called.", "filter", "version", "verdict"),
		erred:          desc("filter_erred_total", "Verdicts for which a condition could not be evaluated.", "filter", "version"),
		tripped:        desc("filter_tripped", "1 when a filter is not called because it failed too often.", "filter", "version"),
		filterBad:      desc("filters_refused", "1 when the edge keeps an older filter, domain or catalog because it could not apply the current one."),
		tableBytes:     desc("table_bytes", "Size of the table in bytes: its segment file (base), the mapped part of that file, the index and changes in memory, and the log of changes on disk.", "part"),
		changed:        desc("table_changed_links", "Links changed since the last compaction."),
		compactions:    desc("table_folds_total", "Compactions of changes into a new segment.", "result"),
		repaired:       desc("feed_repaired_buckets_total", "Buckets that differed from the control plane's and were fetched again."),
		silence:        desc("feed_silence_seconds", "Time since the last heartbeat."),
		quarantined:    desc("table_quarantines_total", "Damaged table files that were quarantined."),
		cacheMisses:    desc("classifier_misses_total", "User agents that were not in the cache."),
		parsed:         desc("classifier_parsed_total", "User agents parsed for browser and system versions."),
		open:           desc("connections", "Open connections from visitors."),
		ring:           desc("io_uring", "1 when connections are served over io_uring."),
		turnedAway:     desc("connections_refused_total", "Connections refused because of a limit."),
		unlogged:       desc("access_log_dropped_total", "Access log lines that were dropped."),
		certExpiry:     desc("certificate_expiry_seconds", "Expiry of a certificate in use, in Unix time.", "file"),
		managedExpiry:  desc("managed_certificate_expiry_seconds", "Expiry of a certificate that the cluster ordered, in Unix time.", "name"),
		identityExpiry: desc("identity_expiry_seconds", "Expiry of the certificate with which the edge authenticates to control nodes, in Unix time; absent unless it has joined."),
		handshakes:     desc("tls_handshakes_total", "TLS handshakes by key exchange and resumption.", "group", "resumed"),
		certBad:        desc("certificate_refused", "1 when a certificate's files could not be applied and an older certificate is in use.", "file"),
		clicks:         desc("clicks_total", "Clicks by outcome: counted by the control plane; dropped, because neither disk nor memory had room for them; lost, recorded but never sent, also by an earlier process.", "fate"),
		clicksUnsent:   desc("clicks_unsent", "Clicks that are aggregated but not yet received by the control plane."),
		clickBytes:     desc("clicks_bytes", "Bytes of aggregated clicks on disk."),
		clicksSaved:    desc("clicks_saved", "1 when clicks are written to disk, 0 when they are only in memory."),
		diskHung:       desc("disk_hung_seconds", "How long the disk of the data has not responded; 0 unless it is 5 seconds or more.", "dir"),
		dropped:        desc("classifier_dropped_total", "User agents not parsed because the queue was full."),
	}
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		m.visits, m.platforms, m.unreadable, m.duration, m.links, m.saving, m.complete, m.connected, m.stale, m.revision, m.head,
		m.verdicts, m.erred, m.tripped, m.filterBad, m.cacheMisses, m.parsed, m.dropped,
		m.open, m.ring, m.turnedAway, m.unlogged, m.certExpiry, m.certBad, m.managedExpiry, m.identityExpiry,
		m.clicks, m.clicksUnsent, m.clickBytes, m.clicksSaved, m.diskHung, m.handshakes,
		m.tableBytes, m.changed, m.compactions, m.quarantined, m.repaired, m.silence,
	} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (m *metrics) Collect(to chan<- prometheus.Metric) {
	s := m.server
	counter := func(d *prometheus.Desc, value uint64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(value), labels...)
	}
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	flag := func(d *prometheus.Desc, on bool, labels ...string) {
		if on {
			gauge(d, 1, labels...)
		} else {
			gauge(d, 0, labels...)
		}
	}
	counts := s.answerer.Counts()
	for outcome, visits := range counts.ByOutcome {
		counter(m.visits, visits, outcome)
	}
	for platform, visits := range counts.ByPlatform {
		counter(m.platforms, visits, platform)
	}
	for label, took := range map[string]answer.Histogram{"redirected": counts.Redirects, "other": counts.Others} {
		to <- prometheus.MustNewConstHistogram(m.duration, took.Visits, took.Sum.Seconds(), took.Within, label)
	}
	for u, name := range unreadableNames {
		counter(m.unreadable, m.refused[u].Load(), name)
	}
	gauge(m.open, float64(s.connections.Open()))
	flag(m.ring, s.ring.loops != nil)
	counter(m.turnedAway, s.connections.Refused())
	if s.log != nil {
		counter(m.unlogged, s.log.dropped.Load())
	}
	if s.clicks != nil {
		stats := s.clicks.Stats()
		counter(m.clicks, stats.Sent, "counted")
		counter(m.clicks, stats.Dropped, "dropped")
		counter(m.clicks, stats.Lost, "lost")
		gauge(m.clicksUnsent, float64(stats.Unsent))
		gauge(m.clickBytes, float64(stats.DiskBytes))
		flag(m.clicksSaved, !stats.DiskFull && !stats.DiskHangs)
	}
	if s.certs != nil {
		for kind, count := range s.certs.Handshakes() {
			counter(m.handshakes, count, kind.Group.String(), strconv.FormatBool(kind.IsResumed))
		}
		for _, c := range s.certs.Status() {
			gauge(m.certExpiry, float64(c.NotAfter.Unix()), c.Pair.Certificate)
			flag(m.certBad, c.Err != nil, c.Pair.Certificate)
		}
		for name, until := range s.replica.CertificateExpiries() {
			gauge(m.managedExpiry, float64(until.Unix()), name)
		}
	}
	if s.identity != nil {
		gauge(m.identityExpiry, float64(s.identity.NotAfter().Unix()))
	}
	gauge(m.diskHung, s.disk.hungFor().Seconds(), s.config.Dir)
	gauge(m.links, float64(s.table.Links()))
	flag(m.saving, s.table.Saving() == nil)
	flag(m.complete, s.table.Whole())
	m.collectTable(counter, gauge)
	health := s.replica.Health()
	flag(m.connected, health.Connected)
	flag(m.stale, health.Stale)
	counter(m.repaired, s.replica.RepairedBuckets())
	gauge(m.silence, health.Silence.Seconds())
	flag(m.filterBad, health.Outdated != nil)
	_, held := s.table.Held()
	gauge(m.revision, float64(held.Index))
	gauge(m.head, float64(health.Head.Index))
	m.collectFilters(counter, flag)
	stats := s.classifier.Stats()
	counter(m.cacheMisses, stats.Misses)
	counter(m.parsed, stats.Parsed)
	counter(m.dropped, stats.Dropped)
}

// collectFilters collects the verdicts of the active filters; the counts of a
// filter that is activated again continue.
func (m *metrics) collectFilters(
	counter func(d *prometheus.Desc, value uint64, labels ...string), flag func(d *prometheus.Desc, on bool, labels ...string),
) {
	for _, use := range m.server.host.Chain().Uses() {
		tally, version := use.Tally(), strconv.FormatUint(uint64(use.Version), 10)
		for verdict, count := range map[string]uint64{
			"pass": tally.Passed, "allow": tally.Allowed, "deny": tally.Denied, "guide": tally.Guided, "route": tally.Routed,
			"failed": tally.Failed,
		} {
			counter(m.verdicts, count, use.Name, version, verdict)
		}
		counter(m.erred, tally.Erred, use.Name, version)
		flag(m.tripped, use.Filter.Tripped(), use.Name, version)
	}
}

// collectTable collects the statistics of the table.
func (m *metrics) collectTable(
	counter func(d *prometheus.Desc, value uint64, labels ...string), gauge func(d *prometheus.Desc, value float64, labels ...string),
) {
	stats := m.server.table.Stats()
	gauge(m.tableBytes, float64(stats.SegmentBytes), "base")
	gauge(m.tableBytes, float64(stats.MappedBytes), "mapped")
	gauge(m.tableBytes, float64(stats.IndexBytes), "index")
	gauge(m.tableBytes, float64(stats.MemtableBytes), "changes")
	gauge(m.tableBytes, float64(stats.LogBytes), "log")
	gauge(m.changed, float64(stats.MemtableEntries))
	counter(m.compactions, stats.Compactions, "folded")
	counter(m.compactions, stats.CompactionFailures, "failed")
	counter(m.quarantined, stats.Quarantines)
}
