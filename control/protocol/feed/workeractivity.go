package feed

import (
	"time"

	"suodi/control/protocol/feed/feedpb"
)

// WorkerActivity is what edges know of a worker, over all its instances, since their programs started.
type WorkerActivity struct {
	Version          string // of the module that asked last
	Level            Level  // of that module; 0 before LevelPools
	Visits, HandedOn uint64
	AskedAt          time.Time // when it last asked for changes; zero: it has not
	// DataFrom is until when it has all changes. It is before AskedAt if the edges that it asked were behind.
	DataFrom time.Time
}

// WorkerActivities sums the reports of edges, by the workers' names. An edge that is listed twice because it has just
// moved counts with its first entry.
func WorkerActivities(edges []Edge) map[string]WorkerActivity {
	type process struct {
		id   string
		boot uint64
	}
	counted := map[process]bool{}
	activities := map[string]WorkerActivity{}
	for i := range edges {
		edge := &edges[i]
		if len(edge.Workers) == 0 || counted[process{edge.ID, edge.Boot}] {
			continue
		}
		counted[process{edge.ID, edge.Boot}] = true
		for _, report := range edge.Workers {
			sum := activities[report.GetName()]
			sum.Visits += report.GetVisits()
			sum.HandedOn += report.GetHandedOn()
			if report.GetAskedAt() != 0 {
				sum.noteAsking(edge, report)
			}
			activities[report.GetName()] = sum
		}
	}
	return activities
}

func (a *WorkerActivity) noteAsking(edge *Edge, report *feedpb.WorkerReport) {
	at := time.Unix(0, report.GetAskedAt())
	if at.After(a.AskedAt) {
		a.AskedAt = at
		a.Version = report.GetVersion()
		a.Level = Level(report.GetLevel())
	}
	complete := at
	for _, lacksSince := range []time.Time{edge.BehindSince, edge.StaleSince} {
		if !lacksSince.IsZero() && lacksSince.Before(complete) {
			complete = lacksSince
		}
	}
	if complete.After(a.DataFrom) {
		a.DataFrom = complete
	}
}
