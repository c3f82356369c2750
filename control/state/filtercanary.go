package state

import (
	"slices"

	"suodi/control/protocol/feed"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// FullShare is the share of a canary that gets every visit.
const FullShare = 10_000

// maxTrialEdges bounds the edges that a canary names.
const maxTrialEdges = 1000

// validTrial reports whether a trial selects its visits either by edge or by share; no trial is
// valid too.
func validTrial(t *statepb.Trial) bool {
	if t == nil {
		return true
	}
	if len(t.GetEdges()) > 0 {
		return t.GetShare() == 0 && len(t.GetEdges()) <= maxTrialEdges
	}
	return t.GetShare() >= 1 && t.GetShare() <= FullShare
}

// startCanary puts a version on trial. If no version is in force, it is compared with a filter that
// passes every visit.
func (m *filterChange) startCanary(version uint32, trial *statepb.Trial) error {
	if m.GetCurrent() == 0 {
		if err := m.place(); err != nil {
			return err
		}
	}
	m.Canary = m.newCanary(version, trial)
	if m.GetStaged() == version {
		m.Staged = 0
	}
	return m.note(&statepb.FilterEvent{
		What: statepb.Happened_HAPPENED_CANARY_STARTED, Version: version, Previous: m.GetCurrent(), Trial: trial,
	})
}

// changeTrial changes which visits the canary gets. Its judgement starts over.
func (m *filterChange) changeTrial(trial *statepb.Trial) error {
	version := m.GetCanary().GetVersion()
	m.Canary = m.newCanary(version, trial)
	return m.note(&statepb.FilterEvent{
		What: statepb.Happened_HAPPENED_CANARY_CHANGED, Version: version, Previous: m.GetCurrent(), Trial: trial,
	})
}

func (m *filterChange) newCanary(version uint32, trial *statepb.Trial) *statepb.Canary {
	return &statepb.Canary{
		Version: version, Trial: trial, Started: m.started(), StartedAt: m.command.GetTime(), StartedBy: m.command.GetActor(),
	}
}

// endCanary takes the canary out of force on request.
func (m *filterChange) endCanary() error {
	version := m.GetCanary().GetVersion()
	m.Canary = nil
	return m.note(&statepb.FilterEvent{
		What: statepb.Happened_HAPPENED_CANARY_ENDED, Version: version, Previous: m.GetCurrent(),
	})
}

// haltCanary takes a canary out of force because it does harm, but only the very one that was
// judged.
func (a *applier) haltCanary(op *statepb.HaltCanary) (*statepb.Outcome, error) {
	m, out, err := a.filterToChange(op.GetName(), nil)
	if out != nil || err != nil {
		return out, err
	}
	canary := m.GetCanary()
	if canary == nil || feed.ToRevision(canary.GetStarted()) != feed.ToRevision(op.GetStarted()) {
		return refuse(statepb.Refusal_REFUSAL_CHANGED, op.GetName()), nil
	}
	m.Canary = nil
	err = m.note(&statepb.FilterEvent{
		What: statepb.Happened_HAPPENED_CANARY_HALTED, Version: canary.GetVersion(), Previous: m.GetCurrent(),
		Reason: op.GetReason(), Trial: canary.GetTrial(),
	})
	if err != nil {
		return nil, err
	}
	return m.done()
}

// Halt is the halt of a filter's last canary.
type Halt struct {
	*statepb.FilterEvent
	// IsAcknowledged says that somebody has asked for a rollback since, and was told that the canary had ended.
	IsAcknowledged bool
}

// LastHalt returns the halt of a filter's canary, or nil if there was none or another version has run since.
func LastHalt(r raftstore.Reader, name string) (*Halt, error) {
	events, err := Events(r, name)
	if err != nil {
		return nil, err
	}
	isAcknowledged := false
	for _, event := range slices.Backward(events) {
		switch event.GetWhat() {
		case statepb.Happened_HAPPENED_PUSHED:
		case statepb.Happened_HAPPENED_CANARY_ENDED:
			isAcknowledged = true
		case statepb.Happened_HAPPENED_CANARY_HALTED:
			return &Halt{FilterEvent: event, IsAcknowledged: isAcknowledged}, nil
		default:
			return nil, nil
		}
	}
	return nil, nil
}

// acknowledgeHalt takes a rollback for the end of a canary that was halted, once. A halt comes sooner than a person
// reacts, and their rollback would otherwise take the good version out of force.
func (m *filterChange) acknowledgeHalt() (done bool, err error) {
	version, err := ClusterVersion(m.batch)
	if err != nil || version < haltedVersion {
		return false, err
	}
	halt, err := LastHalt(m.batch, m.GetName())
	if err != nil || halt == nil || halt.IsAcknowledged {
		return false, err
	}
	return true, m.note(&statepb.FilterEvent{
		What: statepb.Happened_HAPPENED_CANARY_ENDED, Version: halt.GetVersion(), Previous: m.GetCurrent(),
	})
}
