package site

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics are those of all origins.
type metrics struct {
	requests    *prometheus.CounterVec
	seconds     *prometheus.HistogramVec
	connections *prometheus.CounterVec
	open        *prometheus.Desc
	places      *prometheus.Desc
	up          *prometheus.Desc
}

func newMetrics() *metrics {
	return &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "suodi_edge_origin_requests_total",
			Help: "Requests passed to origins, by the class of the origin's status, such as 2xx, or by what went wrong.",
		}, []string{"domain", "result"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "suodi_edge_origin_seconds",
			Help:    "Time from passing a request until the origin's headers have arrived.",
			Buckets: []float64{.001, .005, .025, .1, .25, .5, 1, 2.5, 10, 60},
		}, []string{"domain"}),
		connections: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "suodi_edge_origin_connections_total",
			Help: "Connections that were opened to origins.",
		}, []string{"domain"}),
		open: prometheus.NewDesc("suodi_edge_origin_open_requests",
			"Requests that are with origins, including downloads and WebSockets.", nil, nil),
		places: prometheus.NewDesc("suodi_edge_origin_open_requests_limit",
			"Requests that may be with origins at a time, by the edge's memory and file descriptors.", nil, nil),
		up: prometheus.NewDesc("suodi_edge_origin_server_up",
			"1 while a server of an origin gets requests, 0 while it is left out.",
			[]string{"domain", "path", "server"}, nil),
	}
}

// originMetrics are those of one origin.
type originMetrics struct {
	requests    *prometheus.CounterVec // by result
	successes   prometheus.Counter     // most requests need no look-up
	seconds     prometheus.Observer
	connections prometheus.Counter
}

func (m *metrics) of(domain string) *originMetrics {
	requests := m.requests.MustCurryWith(prometheus.Labels{"domain": domain})
	return &originMetrics{
		requests:    requests,
		successes:   requests.WithLabelValues("2xx"),
		seconds:     m.seconds.WithLabelValues(domain),
		connections: m.connections.WithLabelValues(domain),
	}
}

// forget removes the series of a domain that is no longer a site.
func (m *metrics) forget(domain string) {
	labels := prometheus.Labels{"domain": domain}
	m.requests.DeletePartialMatch(labels)
	m.seconds.DeletePartialMatch(labels)
	m.connections.DeletePartialMatch(labels)
}

func (m *originMetrics) count(outcome *Outcome) {
	class := outcome.OriginStatus / 100
	switch {
	case outcome.Result != Answered:
		m.requests.WithLabelValues(string(outcome.Result)).Inc()
	case class == 2:
		m.successes.Inc()
	default:
		m.requests.WithLabelValues(strconv.Itoa(class) + "xx").Inc()
	}
}

// Describe implements prometheus.Collector.
func (p *Proxy) Describe(to chan<- *prometheus.Desc) {
	p.metrics.requests.Describe(to)
	p.metrics.seconds.Describe(to)
	p.metrics.connections.Describe(to)
	to <- p.metrics.open
	to <- p.metrics.places
	to <- p.metrics.up
}

// Collect implements prometheus.Collector.
func (p *Proxy) Collect(to chan<- prometheus.Metric) {
	p.metrics.requests.Collect(to)
	p.metrics.seconds.Collect(to)
	p.metrics.connections.Collect(to)
	to <- prometheus.MustNewConstMetric(p.metrics.open, prometheus.GaugeValue, float64(p.open.Load()))
	to <- prometheus.MustNewConstMetric(p.metrics.places, prometheus.GaugeValue, float64(p.shares.places.Load()))
	for _, s := range p.knownServers() {
		up := 0.0
		if s.GetFailingSince() == 0 {
			up = 1
		}
		labels := []string{s.GetDomain(), s.GetPath(), s.GetUrl()}
		to <- prometheus.MustNewConstMetric(p.metrics.up, prometheus.GaugeValue, up, labels...)
	}
}
