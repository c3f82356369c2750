package edge

import (
	"context"
	"time"

	shared "suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/replica"
)

// reporter is the edge as the feed sees it: its replica, and what the control plane may ask about its visits.
type reporter struct {
	*replica.Replica
	server *Server
	bootID uint64
}

// The feed finds out by itself which of these a replica implements, so the compiler has to be asked.
var _ interface {
	feed.Replica
	feed.Reporter
	feed.Counter
	feed.Dater
	feed.Preparer
	feed.Answerer
	feed.Opener
	feed.Resumer
	feed.Salvager
	feed.Observer
	feed.ClickWaiter
	feed.AddressTrier
	feed.Supplier
	feed.Passer
} = (*reporter)(nil)

// Boot implements feed.Reporter.
func (r *reporter) Boot() uint64 { return r.bootID }

// Tallies implements feed.Reporter.
func (r *reporter) Tallies() []*feedpb.FilterTally {
	var tallies []*feedpb.FilterTally
	for _, use := range r.server.host.Chain().Uses() {
		tally, hash := use.Tally(), use.Filter.Hash()
		tallies = append(tallies, &feedpb.FilterTally{
			Name:    use.Name,
			Version: use.Version,
			Hash:    hash[:],
			Tripped: use.Filter.Tripped(),
			Passed:  tally.Passed,
			Allowed: tally.Allowed,
			Denied:  tally.Denied,
			Guided:  tally.Guided,
			Routed:  tally.Routed,
			Failed:  tally.Failed,
			Erred:   tally.Erred,
			Led:     tally.Led[:],
			Noted:   tally.Noted[:2*len(use.Filter.Manifest().Counts)],
		})
	}
	return tallies
}

// RedirectTime implements feed.Counter.
func (r *reporter) RedirectTime() time.Duration { return r.server.answerer.RedirectTime() }

// Counts implements feed.Counter.
func (r *reporter) Counts() (visits, failures, repaired uint64, lastError string) {
	counts := r.server.answerer.Counts()
	return counts.Visits, counts.Failures, r.RepairedBuckets(), r.worstTrouble()
}

// worstTrouble returns what the list of edges says is wrong with this one; it is empty if nothing is.
func (r *reporter) worstTrouble() string {
	s := r.server
	if !s.table.Complete() {
		return lostChanges
	}
	if trouble := s.diskTrouble(); trouble != "" {
		return trouble
	}
	if err := r.Health().Outdated; err != nil {
		return err.Error()
	}
	if len(r.DamagedBuckets()) > 0 {
		return damagedLinks
	}
	if err := s.table.Saving(); err != nil {
		return "cannot save links to disk: " + err.Error()
	}
	if s.clicks != nil && s.clicks.Stats().DiskFull {
		return "cannot write clicks to disk: if the process ends, unsent ones are lost"
	}
	if err := s.certificateError(); err != nil {
		return "serving the last good certificate until its files are replaced: " + err.Error()
	}
	if trouble := s.origins.Trouble(); trouble != "" {
		return trouble
	}
	if proxy, seen := s.answerer.HidingProxy(); seen {
		return "the proxy " + proxy.String() + " hides visitors' addresses: add its network to the edge's proxies setting"
	}
	return ""
}

// certificateError returns why the files of a certificate are not in use; nil if all are.
func (s *Server) certificateError() error {
	if s.certs == nil {
		return nil
	}
	for _, status := range s.certs.Status() {
		if status.Err != nil {
			return status.Err
		}
	}
	return nil
}

// Explain implements feed.Answerer.
func (r *reporter) Explain(ctx context.Context, assumed *feedpb.ExplainVisit) (*feed.Explanation, error) {
	return r.server.answerer.Explain(ctx, assumed)
}

// Sample implements feed.Answerer.
func (r *reporter) Sample(_ context.Context, ask *feedpb.SampleVisits) (visits []feed.SampledVisit, _ error) {
	for _, sample := range r.server.answerer.Samples(int(ask.GetCount()), ask.GetOf()) {
		visits = append(visits, feed.SampledVisit(sample))
	}
	return visits, nil
}

// ClicksWait implements feed.ClickWaiter.
func (r *reporter) ClicksWait() bool { return r.server.clicks != nil && r.server.clicks.Waits() }

// WaitingClicks implements feed.ClickWaiter.
func (r *reporter) WaitingClicks(ctx context.Context, subjects []shared.Subject) []shared.Waiting {
	if r.server.clicks == nil {
		return nil
	}
	return r.server.clicks.Waiting(ctx, subjects)
}

// Workers implements feed.Supplier.
func (r *reporter) Workers() []*feedpb.WorkerReport { return r.server.supply.Reports() }

// OriginServers implements feed.Passer.
func (r *reporter) OriginServers() []*feedpb.OriginServer { return r.server.origins.Servers() }
