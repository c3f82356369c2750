package leader

import (
	"context"
	"log/slog"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"suodi/control/cluster"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// fleetCheckInterval is how often the leader checks which edges are connected.
	fleetCheckInterval = 5 * time.Second
	// lostAfter is how long an edge must be away to count as lost: longer than it takes to restart, or
	// to find another control node.
	lostAfter = 10 * time.Second
	// lostKept is how long a lost edge stays listed.
	lostKept = 30 * 24 * time.Hour
	// maxNoted is how many edges are recorded in one entry.
	maxNoted = 1000
)

// fleetKeeper records which edges the cluster has and which of them are lost, while this node leads.
// Edges that stay connected, move between nodes or restart cause no entry.
type fleetKeeper struct {
	node   *cluster.Node
	logger *slog.Logger
	fleet  fleet
}

// register registers the metric of lost edges, which every node has.
func (k *fleetKeeper) register(to prometheus.Registerer) {
	to.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "suodi_lost_edges", Help: "Edges that disappeared without being shut down properly.",
	}, func() float64 {
		lost := 0
		err := k.node.View(func(v *raftstore.View) error {
			known, err := state.KnownEdges(v)
			for _, edge := range known {
				if edge.GetLostSince() != 0 {
					lost++
				}
			}
			return err
		})
		if err != nil {
			return math.NaN()
		}
		return float64(lost)
	}), prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "suodi_stale_edges", Help: "Edges connected to this node that may have been out of date for 10 seconds or more.",
	}, func() float64 { return float64(k.node.StaleEdges()) }))
}

// run ends with ctx.
func (k *fleetKeeper) run(ctx context.Context) {
	runEvery(ctx, fleetCheckInterval, k.logger, "cannot record lost edges, retrying", k.check)
}

func (k *fleetKeeper) check(ctx context.Context) error {
	if !k.node.Leads() {
		k.fleet = fleet{}
		return nil
	}
	var known []*statepb.KnownEdge
	err := k.node.ReadLocal(ctx, func(r raftstore.Reader) error {
		version, err := state.ClusterVersion(r)
		if err != nil || version < state.LostEdgesVersion {
			return raftstore.ErrNotLeader // nothing can be recorded yet
		}
		known, err = state.KnownEdges(r)
		return err
	})
	if err != nil {
		return err
	}
	census := k.node.Census()
	connected, left := census.Edges, census.Left
	now := k.node.Now()
	news := k.fleet.compare(known, connected, left, now)
	if len(news.GetGone()) > 0 { // perhaps by this node's clock alone
		if now, err = k.node.ConfirmedTime(ctx); err != nil {
			return err
		}
		news = k.fleet.compare(known, connected, left, now)
	}
	if len(news.GetEdges())+len(news.GetGone()) == 0 {
		return nil
	}
	for _, edge := range news.GetEdges() {
		if edge.GetLostSince() != 0 {
			k.logger.Warn("edge is lost", "edge", edge.GetId(), "since", time.Unix(0, edge.GetLostSince()))
		}
	}
	_, err = k.node.Propose(ctx, &statepb.Command{Actor: system, Operations: []*statepb.Operation{
		{Operation: &statepb.Operation_NoteEdges{NoteEdges: news}},
	}})
	return err
}

// fleet is what a leader has seen of the edges since it leads.
type fleet struct {
	began time.Time            // zero: it has seen nothing yet
	seen  map[string]time.Time // when each edge was last connected
}

// compare returns what has changed since it was last recorded: edges that are new, lost or back, and
// those to forget.
func (f *fleet) compare(known []*statepb.KnownEdge, connected []feed.Edge, left []string, now time.Time) *statepb.NoteEdges {
	if f.began.IsZero() {
		f.began, f.seen = now, map[string]time.Time{}
	}
	here, stopped, news := map[string]string{}, map[string]bool{}, &statepb.NoteEdges{}
	for i := range connected {
		here[connected[i].ID], f.seen[connected[i].ID] = connected[i].Version, now
	}
	for _, id := range left {
		stopped[id] = true
	}
	recorded := map[string]bool{}
	for _, edge := range known {
		id := edge.GetId()
		recorded[id] = true
		version, isHere := here[id]
		last, seen := f.seen[id]
		if !seen { // another node led when it was lost
			last = f.began
		}
		switch {
		case isHere && edge.GetLostSince() != 0:
			news.Edges = append(news.Edges, &statepb.KnownEdge{Id: id, Version: version})
		case isHere:
		case stopped[id], edge.GetLostSince() != 0 && now.Sub(time.Unix(0, edge.GetLostSince())) > lostKept:
			news.Gone = append(news.Gone, id)
		case edge.GetLostSince() == 0 && now.Sub(last) >= lostAfter:
			news.Edges = append(news.Edges, &statepb.KnownEdge{Id: id, Version: edge.GetVersion(), LostSince: last.UnixNano()})
		}
	}
	for id, version := range here {
		if !recorded[id] {
			news.Edges = append(news.Edges, &statepb.KnownEdge{Id: id, Version: version})
		}
	}
	for id, last := range f.seen {
		if now.Sub(last) > lostKept || !recorded[id] && here[id] == "" {
			delete(f.seen, id)
		}
	}
	news.Edges, news.Gone = news.Edges[:min(len(news.Edges), maxNoted)], news.Gone[:min(len(news.Gone), maxNoted)]
	return news
}
