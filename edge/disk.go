package edge

import (
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sys/unix"

	"suodi/edge/stall"
)

// diskMetrics collects the space of the disk that holds the edge's data. Control nodes use the same
// names and texts, so that one alert covers both.
type diskMetrics struct {
	dir        string
	guard      *stall.Guard
	free, size *prometheus.Desc
}

func newDiskMetrics(dir string) *diskMetrics {
	return &diskMetrics{
		dir:   dir,
		guard: stall.NewGuard(time.Second / 2),
		free:  prometheus.NewDesc("suodi_disk_free_bytes", "Free space on the disk that holds the node's data.", nil, nil),
		size:  prometheus.NewDesc("suodi_disk_size_bytes", "Size of the disk that holds the node's data.", nil, nil),
	}
}

// Describe implements prometheus.Collector.
func (m *diskMetrics) Describe(to chan<- *prometheus.Desc) {
	to <- m.free
	to <- m.size
}

// Collect implements prometheus.Collector. Blocks reserved for root do not count as free.
func (m *diskMetrics) Collect(to chan<- prometheus.Metric) {
	disk, err := stall.Get(m.guard, func() (disk unix.Statfs_t, err error) {
		err = unix.Statfs(m.dir, &disk)
		return disk, err
	}, nil)
	if err != nil {
		to <- prometheus.MustNewConstMetric(m.free, prometheus.GaugeValue, math.NaN())
		return
	}
	block := float64(disk.Bsize)
	to <- prometheus.MustNewConstMetric(m.free, prometheus.GaugeValue, float64(disk.Bavail)*block)
	to <- prometheus.MustNewConstMetric(m.size, prometheus.GaugeValue, float64(disk.Blocks)*block)
}
