package backup

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

var (
	lastFull    = prometheus.NewDesc("suodi_backup_last_timestamp_seconds", "Start time of the newest full backup that was restored as a test, in Unix time; 0 if there is none. Only reported by the node that makes the backups.", nil, nil)
	lastSize    = prometheus.NewDesc("suodi_backup_last_size_bytes", "Size of the newest full backup that was restored as a test.", nil, nil)
	nextFull    = prometheus.NewDesc("suodi_backup_every_seconds", "Time between full backups, as configured.", nil, nil)
	lastChanges = prometheus.NewDesc("suodi_backup_changes_timestamp_seconds", "Time up to which changes are backed up, in Unix time; 0 without a full backup.", nil, nil)
	restorable  = prometheus.NewDesc("suodi_backup_restorable", "1 if the backup store has a full backup that was restored as a test, and all changes since; 0 if it does not, or cannot be reached. Only reported by the node that makes the backups.", nil, nil)
)

// Describe implements prometheus.Collector.
func (k *Keeper) Describe(to chan<- *prometheus.Desc) {
	to <- lastFull
	to <- lastSize
	to <- nextFull
	to <- lastChanges
	to <- restorable
}

// Collect implements prometheus.Collector.
func (k *Keeper) Collect(to chan<- prometheus.Metric) {
	n := k.now()
	if !n.mine {
		return
	}
	values := map[*prometheus.Desc]int64{
		lastFull: unix(n.last.At), lastSize: n.last.Size, nextFull: int64(k.Every.Seconds()), lastChanges: 0,
	}
	if !n.last.At.IsZero() { // Changes alone restore nothing.
		values[lastChanges] = unix(n.changes.At)
	}
	if n.restorable() {
		values[restorable] = 1
	} else if n.looked {
		values[restorable] = 0
	}
	for desc, value := range values {
		to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(value))
	}
}

func unix(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.Unix()
}
