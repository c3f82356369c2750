package api

import (
	"cmp"
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics counts requests. Streams last as long as their clients listen, so only averages over all
// operations would suffer from them: durations are kept for each.
type metrics struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
}

func newMetrics(to prometheus.Registerer) *metrics {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "suodi_api_requests_total",
			Help: "Requests to the API, by operation and status. 409 and 422: a change was refused; 503: there is no leader; 507: there is no disk space.",
		}, []string{"operation", "status"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "suodi_api_request_seconds",
			Help:    "Time taken to respond to API requests.",
			Buckets: []float64{0.01, 0.1, 1, 10},
		}, []string{"operation"}),
	}
	if to != nil {
		to.MustRegister(m.requests, m.seconds)
	}
	return m
}

// observe counts the request that was answered with w.
func (m *metrics) observe(w *boundedWriter, began time.Time) {
	if w.request == "" {
		return
	}
	m.requests.WithLabelValues(w.request, strconv.Itoa(cmp.Or(w.status, http.StatusOK))).Inc()
	m.seconds.WithLabelValues(w.request).Observe(time.Since(began).Seconds())
}
