package collect

import (
	"github.com/prometheus/client_golang/prometheus"
)

// metrics are a Collector's metrics.
type metrics struct {
	batches *prometheus.CounterVec // by outcome
	sums    prometheus.Counter
}

func newMetrics() *metrics {
	return &metrics{
		prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "suodi_clicks_batches_total",
			Help: "Batches of clicks that edges sent to this node, by outcome: counted; refused (invalid, never counted); failed (edges send them again).",
		}, []string{"outcome"}),
		prometheus.NewCounter(prometheus.CounterOpts{
			Name: "suodi_clicks_sums_total", Help: "Click counts written by this node: one per link, day and window.",
		}),
	}
}

func (m *metrics) register(to prometheus.Registerer, c *Collector) {
	to.MustRegister(m.batches, m.sums,
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "suodi_clicks_window_seconds", Help: "How long edges aggregate clicks before sending them.",
		}, func() float64 { return c.pace.window().Seconds() }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "suodi_clicks_waiting", Help: "Batches of clicks waiting to be counted.",
		}, func() float64 {
			c.mu.Lock()
			defer c.mu.Unlock()
			return float64(len(c.waiting))
		}),
	)
}

// count records the outcome of a batch.
func (m *metrics) count(refused string, err error) {
	outcome := "counted"
	switch {
	case err != nil:
		outcome = "failed"
	case refused != "":
		outcome = "refused"
	}
	m.batches.WithLabelValues(outcome).Inc()
}
