package cluster

import (
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// collector collects the metrics of a node and, while it leads, of its cluster.
type collector struct{ node *Node }

// voterCount is how many voters a cluster has, and how many of them are healthy.
type voterCount struct{ all, healthy int }

var (
	buildInfo      = prometheus.NewDesc("suodi_build_info", "Always 1; the label contains the program's version.", []string{"version"}, nil)
	clusterVersion = prometheus.NewDesc("suodi_cluster_version", "The active cluster version.", nil, nil)
	diskFree       = prometheus.NewDesc("suodi_disk_free_bytes", "Free space on the disk that holds the node's data.", nil, nil)
	diskSize       = prometheus.NewDesc("suodi_disk_size_bytes", "Size of the disk that holds the node's data.", nil, nil)
	voters         = prometheus.NewDesc("suodi_voters", "Voters in the cluster. Only reported by the leader.", nil, nil)
	healthyVoters  = prometheus.NewDesc("suodi_healthy_voters", "Healthy voters. Only reported by the leader.", nil, nil)
	ready          = prometheus.NewDesc("suodi_node_ready", "1 while this node works, and leads or has its leader's newest changes.", nil, nil)
	stateDiverged  = prometheus.NewDesc("suodi_state_diverged", "1 while a majority of the voters has another state than that control node.", []string{"node"}, nil)
	stateDisputed  = prometheus.NewDesc("suodi_state_disputed", "1 while this node's state differs from another's and no majority decides.", nil, nil)
	clockSkew      = prometheus.NewDesc("suodi_clock_skew_seconds", "How far this node's clock is from the cluster's time, in either direction.", nil, nil)
	clusterTime    = prometheus.NewDesc("suodi_cluster_time_seconds", "The cluster's time, by which links open and close, in Unix time.", nil, nil)
	edgeBehind     = prometheus.NewDesc("suodi_connected_edge_behind_seconds", "Age of the oldest change that an edge connected to this node has not acknowledged; 0 if the edge is up to date.", []string{"edge"}, nil)
)

// Describe implements prometheus.Collector.
func (c collector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		buildInfo, clusterVersion, diskFree, diskSize, voters, healthyVoters, ready, clockSkew, clusterTime, edgeBehind,
		stateDiverged, stateDisputed,
	} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (c collector) Collect(to chan<- prometheus.Metric) {
	n := c.node
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	gauge(buildInfo, 1, n.config.Version)
	if version, err := n.ClusterVersion(); err == nil {
		gauge(clusterVersion, float64(version))
	}
	free, size, err := n.config.DiskSpace(n.config.Dir)
	if err != nil {
		gauge(diskFree, math.NaN())
	} else {
		gauge(diskFree, float64(free))
		gauge(diskSize, float64(size))
	}
	status := n.status()
	gauge(ready, oneIf(status.GetError() == "" && !status.GetCatchingUp()))
	for id, isWrong := range n.examined.Load().diverged {
		gauge(stateDiverged, oneIf(isWrong), id)
	}
	gauge(stateDisputed, oneIf(status.GetDispute() != ""))
	gauge(clockSkew, n.clock.ownSkew().Abs().Seconds())
	gauge(clusterTime, float64(n.Now().UnixMilli())/1e3)
	if count := n.voters.Load(); count != nil {
		gauge(voters, float64(count.all))
		gauge(healthyVoters, float64(count.healthy))
	}
	behind := map[string]float64{} // an edge that reconnects may be listed twice
	for _, edge := range n.feed.Edges() {
		behind[edge.ID] = 0
		if !edge.BehindSince.IsZero() {
			behind[edge.ID] = time.Since(edge.BehindSince).Seconds()
		}
	}
	for id, seconds := range behind {
		gauge(edgeBehind, seconds, id)
	}
}

func countVoters(members []MemberHealth) *voterCount {
	count := &voterCount{}
	for _, h := range members {
		if h.Voter {
			count.all++
		}
		if h.Voter && h.Healthy() {
			count.healthy++
		}
	}
	return count
}

func oneIf(holds bool) float64 {
	if holds {
		return 1
	}
	return 0
}
