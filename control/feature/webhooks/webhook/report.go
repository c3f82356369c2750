package webhook

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// reportInterval is the least time between two log lines about one webhook.
const reportInterval = time.Minute

// report is what the log has said about a webhook.
type report struct {
	dropped, givenUp uint64
	lost, failed     time.Time // when it last told of lost events, and of a failure
	failures         int       // since then
}

func (d *Dispatcher) reportOf(name string) *report {
	r := d.reports[name]
	if r == nil {
		r = &report{}
		d.reports[name] = r
	}
	return r
}

// report logs how many events were lost since the last time, and keeps the figures for metrics.
func (d *Dispatcher) report(outboxes []Outbox) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.config.Now()
	known := d.outboxes != nil // a new leader repeats nothing
	d.outboxes = outboxes
	for _, o := range outboxes {
		r := d.reportOf(o.Webhook.GetName())
		dropped, givenUp := o.Dropped-min(r.dropped, o.Dropped), o.GivenUp-min(r.givenUp, o.GivenUp)
		if known && (dropped+givenUp == 0 || now.Sub(r.lost) < reportInterval) {
			continue
		}
		r.dropped, r.givenUp = o.Dropped, o.GivenUp
		if known {
			r.lost = now
			d.config.Logger.Warn("webhook events were lost; GET /v1/events still has the events of the last few days",
				"webhook", o.Webhook.GetName(), "dropped", dropped, "given_up", givenUp, "waiting", o.Waiting)
		}
	}
}

// reportFailure logs failed attempts, at most once a minute for a webhook.
func (d *Dispatcher) reportFailure(name string, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	r, now := d.reportOf(name), d.config.Now()
	r.failures++
	if !r.failed.IsZero() && now.Sub(r.failed) < reportInterval {
		return
	}
	d.config.Logger.Warn("webhook deliveries are failing", "webhook", name, "error", err, "failures", r.failures)
	r.failed, r.failures = now, 0
}

var (
	waitingEvents = prometheus.NewDesc("suodi_webhook_waiting_events", "Events waiting to be delivered to a webhook. Only reported by the leader.", []string{"webhook"}, nil)
	lostEvents    = prometheus.NewDesc("suodi_webhook_lost_events_total",
		"Events that will never reach a webhook, by reason: dropped (too many were pending) or given_up (not delivered within a day, or permanently rejected). Only reported by the leader.", []string{"webhook", "reason"}, nil)
)

// Describe implements prometheus.Collector.
func (d *Dispatcher) Describe(to chan<- *prometheus.Desc) { to <- waitingEvents; to <- lostEvents }

// Collect implements prometheus.Collector.
func (d *Dispatcher) Collect(to chan<- prometheus.Metric) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, o := range d.outboxes {
		name := o.Webhook.GetName()
		to <- prometheus.MustNewConstMetric(waitingEvents, prometheus.GaugeValue, float64(o.Waiting), name)
		to <- prometheus.MustNewConstMetric(lostEvents, prometheus.CounterValue, float64(o.Dropped), name, "dropped")
		to <- prometheus.MustNewConstMetric(lostEvents, prometheus.CounterValue, float64(o.GivenUp), name, "given_up")
	}
}
