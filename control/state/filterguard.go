package state

import (
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// EventRisk says that a change which refuses or diverts many visitors was made without a confirmation.
const EventRisk = "rules.risky_change"

var guardKey = key(prefixCluster, []byte{'g'})

// IsGuardStrict reports whether every risky change must be confirmed.
func IsGuardStrict(r raftstore.Reader) (bool, error) {
	guard := &statepb.PutGuard{}
	_, err := getPlain(r, guardKey, guard)
	return guard.GetStrict(), err
}

func (a *applier) putGuard(op *statepb.PutGuard) (*statepb.Outcome, error) {
	return a.done(), a.setPlain(guardKey, op)
}

func guardSummary(op *statepb.Operation, _ change) string {
	if op.GetPutGuard().GetStrict() {
		return "strict"
	}
	return "warn"
}

func (a *applier) noteRisk(op *statepb.NoteRisk) (*statepb.Outcome, error) {
	about := &statepb.Link{Domain: op.GetDomain(), Title: op.GetSubject()}
	a.events = append(a.events, event{kind: EventRisk, link: about, english: op.GetText(), chinese: op.GetChinese()})
	return a.done(), nil
}
