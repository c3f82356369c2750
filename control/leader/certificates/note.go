package certificates

import (
	"context"
	"math/rand/v2"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// unsavedOrder is the progress of an order that could not be stored in the replicated state, as while
// disks are full. Without it each check would start a new order, until the ACME server's rate limit is
// reached.
type unsavedOrder struct {
	since link.Revision // of the name's record; a newer record takes precedence
	order *statepb.CertificateOrder
}

// orderOf returns the progress of a name's order, which the caller must not
// modify.
func (m *Manager) orderOf(c *state.Certificate) *statepb.CertificateOrder {
	m.mu.Lock()
	defer m.mu.Unlock()
	if last, found := m.unsaved[c.GetName()]; found && last.since == c.Revision {
		return last.order
	}
	return c.GetOrder()
}

// prune drops what is kept in memory for names that need no certificate.
func (m *Manager) prune(wanted map[string]bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for name := range m.unsaved {
		if !wanted[name] {
			delete(m.unsaved, name)
		}
	}
	for name := range m.nextRenewalCheck {
		if !wanted[name] {
			delete(m.nextRenewalCheck, name)
		}
	}
}

// write stores the order's progress in the replicated state, or in memory if that fails.
func (o *order) write(ctx context.Context, renewAt int64) error {
	m := o.manager
	revision, err := m.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_NoteOrder{
		NoteOrder: &statepb.NoteOrder{Name: o.name, Order: o.progress, RenewAt: renewAt},
	}})
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil {
		m.unsaved[o.name] = unsavedOrder{since: o.state.Revision, order: proto.CloneOf(o.progress)}
		return err
	}
	delete(m.unsaved, o.name)
	o.state.Revision = revision
	return nil
}

// recordFailure stores why there is no certificate, and when the next attempt
// is.
func (o *order) recordFailure(ctx context.Context, why *failure) error {
	now := o.manager.config.Store.Now()
	o.progress.Failures++
	retry := now.Add(retryPause(o.progress.GetFailures()))
	if o.server != nil {
		if until := o.server.transport.retryAt(); until.After(retry) {
			retry = until.Add(rand.N(firstRetryPause))
		}
		o.manager.backOff(o.server, why, retry)
	}
	if o.pendingChallenge != "" && why.problem != state.ProblemUnreachable {
		o.progress.LastChallenge = o.pendingChallenge
	}
	return o.pause(ctx, why, retry)
}

// pause stores the failure and the time of the next attempt.
func (o *order) pause(ctx context.Context, why *failure, until time.Time) error {
	o.progress.Problem, o.progress.Detail = why.problem, why.detail
	o.progress.FailedAt, o.progress.RetryAt = o.manager.config.Store.Now().UnixNano(), until.UnixNano()
	return o.write(ctx, 0)
}

// isPaused reports whether the next attempt at an order is not due yet. A pause that began while the
// leader's clock was ahead does not count: it could last for years.
func isPaused(o *statepb.CertificateOrder, now time.Time) bool {
	return now.UnixNano() < o.GetRetryAt() && !isAhead(time.Unix(0, o.GetFailedAt()), now)
}

// isRequested reports whether a user requested the certificate immediately, regardless of any
// pause.
func (o *order) isRequested() bool {
	return o.progress.GetRetryAt() == 0 && (o.progress.GetProblem() != "" || len(o.state.GetChain()) > 0 && o.state.GetRenewAt() == 0)
}

// serverBackoff is a pause for all names of an ACME server.
type serverBackoff struct {
	settings     link.Revision // that configured the server; with other settings the pause does not apply
	since, until time.Time
	why          *failure
}

// backOff remembers a failure that affects every name: there is no account, or the server is
// temporarily unavailable.
func (m *Manager) backOff(s *server, why *failure, until time.Time) {
	if s.account.Location != "" && !s.transport.isUnavailable() {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.backoff = serverBackoff{s.settings, m.config.Store.Now(), until, why}
}

// backedOff returns until when requests to the ACME server of some settings are paused, and why;
// a nil reason: they are not.
func (m *Manager) backedOff(settings link.Revision) (why *failure, until time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.config.Store.Now()
	if m.backoff.settings != settings || !now.Before(m.backoff.until) || isAhead(m.backoff.since, now) {
		return nil, time.Time{}
	}
	return m.backoff.why, m.backoff.until
}
