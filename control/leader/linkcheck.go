package leader

import (
	"context"
	"net/netip"
	"time"

	"suodi/control/cluster"
	"suodi/control/feature/stats/report"
	"suodi/control/leader/linkcheck"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// checkedLinks implements linkcheck.Store with the cluster's links, while this node
// leads.
type checkedLinks struct{ node *cluster.Node }

// Links implements linkcheck.Store.
func (l checkedLinks) Links(ctx context.Context, buckets []uint16) ([]state.Checked, error) {
	return l.read(ctx, func(r raftstore.Reader, yield func(state.Checked) bool) error {
		return state.EachChecked(r, buckets, yield)
	})
}

// Visited implements linkcheck.Store.
func (l checkedLinks) Visited(ctx context.Context) ([]state.Checked, error) {
	return l.read(ctx, func(r raftstore.Reader, yield func(state.Checked) bool) error {
		return eachVisited(ctx, r, time.Now(), yield)
	})
}

// maxVisited is how many links are checked more often than others.
const maxVisited = 500

// eachVisited calls yield with the links to be checked that had the most clicks since yesterday.
func eachVisited(ctx context.Context, r raftstore.Reader, now time.Time, yield func(state.Checked) bool) error {
	today, _ := clicks.DayOf(now.UTC())
	asked := report.Question{From: today - 1, To: today + 1} // days of domains may have begun earlier or later
	domains, err := state.Domains(r)
	for _, d := range domains {
		if d.GetCheckDestinations() {
			asked.Subjects = append(asked.Subjects, report.Always(clicks.Subject{Kind: clicks.OfDomain, Domain: link.Domain(d.GetName())}))
		}
	}
	if len(asked.Subjects) == 0 || err != nil {
		return err
	}
	top, err := asked.Most(ctx, r, clicks.Slug, maxVisited)
	if err != nil {
		return err
	}
	keys := make([][]byte, len(top.Rows))
	for i, row := range top.Rows {
		keys[i] = link.Key{Domain: row.Domain, Slug: link.Slug(row.Value)}.Bytes()
	}
	links, err := state.CheckedAmong(r, keys)
	for _, one := range links {
		if !yield(one) {
			break
		}
	}
	return err
}

// Corrected implements linkcheck.Store.
func (l checkedLinks) Corrected(ctx context.Context) ([]state.Checked, error) {
	return l.read(ctx, state.EachCorrected)
}

func (l checkedLinks) read(ctx context.Context, each func(raftstore.Reader, func(state.Checked) bool) error) (links []state.Checked, err error) {
	if !l.node.Leads() {
		return nil, nil // the leader checks
	}
	err = l.node.ReadLocal(ctx, func(r raftstore.Reader) error {
		return each(r, func(one state.Checked) bool {
			links = append(links, one)
			return true
		})
	})
	return links, err
}

// Note implements linkcheck.Store.
func (l checkedLinks) Note(ctx context.Context, checks []*statepb.Checkup) error {
	_, err := l.node.Propose(ctx, &statepb.Command{Operations: []*statepb.Operation{{
		Operation: &statepb.Operation_NoteHealth{NoteHealth: &statepb.NoteHealth{Checkups: checks}},
	}}})
	return err
}

// newLinkChecker returns the checker of links' destinations.
func newLinkChecker(config Config) *linkcheck.Checker {
	transport := config.transport(func(netip.AddrPort) bool { return config.PrivateDestinations })
	transport.MaxIdleConns = 100 // there are many hosts, and few get another request soon
	return linkcheck.New(linkcheck.Config{
		Store: checkedLinks{config.Node}, Transport: transport, Agent: "Suodi/" + config.Version,
		Every: config.CheckEvery, Pause: config.CheckPause, Timeout: config.OutgoingTimeout, Logger: config.Logger.With("part", "link-check"),
		Registerer: config.Registerer,
	})
}
