package state

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// PlatformFilter is the filter that enforces links' allow and guard sets. It is always first in the
// chain and cannot be taken out of force.
const PlatformFilter = "platform"

// maxHistory is how many versions back a filter can be rolled.
const maxHistory = 100

// Filter is a filter with its versions in force, on trial and staged.
type Filter struct {
	*statepb.Filter
	Revision link.Revision
}

// filterChange is an operation that stages, promotes, halts or rolls back a version of a
// filter.
type filterChange struct {
	*applier
	*statepb.Filter
	key     []byte
	placing *statepb.Placing
}

// stageFilter stores a module as the filter's next version and stages it. If the newest version has
// the same module, no new version is made.
func (a *applier) stageFilter(op *statepb.StageFilter) (*statepb.Outcome, error) {
	m := &filterChange{applier: a, Filter: &statepb.Filter{}, key: key(prefixFilter, []byte(op.GetName())), placing: op.GetPlacing()}
	revision, found, err := get(a.batch, m.key, m.Filter)
	if err != nil {
		return nil, err
	}
	if out := checkExpected(op.GetExpected(), found, revision); out != nil {
		return out, nil
	}
	m.Name = op.GetName()
	if out, err := a.checkPlacing(op.GetPlacing()); out != nil || err != nil {
		return out, err
	}
	if !validTrial(op.GetCanary()) {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "canary"), nil
	}
	version, out, err := a.newVersion(op)
	if out != nil || err != nil {
		return out, err
	}
	newest, err := getVersion(a.batch, m.GetName(), m.GetNewest())
	if err != nil {
		return nil, err
	}
	fresh := newest == nil || !bytes.Equal(newest.GetHash(), version.GetHash()) || !bytes.Equal(newest.GetSourceHash(), version.GetSourceHash())
	if !fresh {
		version = newest
	}
	if op.GetPromote() {
		if out, err := m.overBudget(version, op.GetCanary() != nil); out != nil || err != nil {
			return out, err
		}
	}
	if fresh {
		m.Newest++
		version.Number = m.GetNewest()
		m.rememberSecrets(version)
		if err := a.putVersion(op, version); err != nil {
			return nil, err
		}
		if err := m.note(&statepb.FilterEvent{What: statepb.Happened_HAPPENED_PUSHED, Version: m.GetNewest()}); err != nil {
			return nil, err
		}
	}
	m.Staged = m.GetNewest()
	if m.GetStaged() == m.GetCurrent() || m.GetStaged() == m.GetCanary().GetVersion() {
		m.Staged = 0
	}
	if op.GetPromote() {
		if err := m.promotePushed(op.GetCanary()); err != nil {
			return nil, err
		}
	}
	return m.done()
}

// promotePushed puts the newest version in force, or on trial. It ends the trial of another
// version.
func (m *filterChange) promotePushed(trial *statepb.Trial) error {
	running := m.GetCanary()
	switch {
	case m.GetNewest() == running.GetVersion() && trial != nil:
		return m.changeTrial(trial)
	case running != nil && m.GetNewest() != running.GetVersion():
		if err := m.endCanary(); err != nil {
			return err
		}
	}
	switch {
	case m.GetNewest() == m.GetCurrent():
		return nil
	case trial != nil:
		return m.startCanary(m.GetNewest(), trial)
	default:
		return m.putInForce(m.GetNewest())
	}
}

// promoteFilter puts a version in force, or starts or changes a trial: the version that is asked for,
// else the canary if one runs, else the staged one.
func (a *applier) promoteFilter(op *statepb.PromoteFilter) (*statepb.Outcome, error) {
	m, out, err := a.filterToChange(op.GetName(), op.GetExpected())
	if out != nil || err != nil {
		return out, err
	}
	m.placing = op.GetPlacing()
	if out, err := a.checkPlacing(op.GetPlacing()); out != nil || err != nil {
		return out, err
	}
	trial := op.GetCanary()
	if !validTrial(trial) {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "canary"), nil
	}
	number := op.GetVersion()
	if number == 0 {
		number = ToPromote(m.Filter)
	}
	version, err := getVersion(a.batch, m.GetName(), number)
	if err != nil {
		return nil, err
	}
	if version == nil {
		out := refuse(statepb.Refusal_REFUSAL_NO_VERSION, op.GetName())
		out.Filter = m.Filter
		return out, nil
	}
	onTrial := number == m.GetCanary().GetVersion()
	if !onTrial {
		if out, err := m.overBudget(version, trial != nil); out != nil || err != nil {
			return out, err
		}
	}
	if m.GetCanary() != nil && !onTrial {
		if err := m.endCanary(); err != nil {
			return nil, err
		}
	}
	switch {
	case onTrial && trial != nil:
		err = m.changeTrial(trial)
	case number == m.GetCurrent():
	case trial != nil:
		err = m.startCanary(number, trial)
	default:
		err = m.putInForce(number)
	}
	if err != nil {
		return nil, err
	}
	return m.done()
}

// ToPromote returns the number of the version that a promotion is about which names none; 0: there is none.
func ToPromote(f *statepb.Filter) uint32 {
	if canary := f.GetCanary(); canary != nil {
		return canary.GetVersion()
	}
	return f.GetStaged()
}

// filterToChange returns a filter to change, or the refusal if it cannot be changed.
func (a *applier) filterToChange(name string, expected *feedpb.Revision) (m *filterChange, refusal *statepb.Outcome, err error) {
	m = &filterChange{applier: a, Filter: &statepb.Filter{}, key: key(prefixFilter, []byte(name))}
	revision, found, err := get(a.batch, m.key, m.Filter)
	if err == nil && !found {
		return nil, refuse(statepb.Refusal_REFUSAL_UNKNOWN_FILTER, name), nil
	}
	return m, checkExpected(expected, found, revision), err
}

// putInForce puts a version in force everywhere, and ends the canary.
func (m *filterChange) putInForce(version uint32) error {
	previous := m.GetCurrent()
	if previous != 0 {
		m.History = append(m.History, previous)
		m.History = m.History[max(0, len(m.History)-maxHistory):]
	}
	if err := m.place(); err != nil {
		return err
	}
	m.Current, m.Canary = version, nil
	if m.GetStaged() == version {
		m.Staged = 0
	}
	return m.note(&statepb.FilterEvent{What: statepb.Happened_HAPPENED_PROMOTED, Version: version, Previous: previous})
}

// rollbackFilter ends the canary. If none runs, it puts the previous version in force again; after
// the first version, none is in force. Who rolls back after a halt means the canary: see acknowledgeHalt.
func (a *applier) rollbackFilter(op *statepb.RollbackFilter) (*statepb.Outcome, error) {
	name := op.GetName()
	m, out, err := a.filterToChange(name, op.GetExpected())
	if out != nil || err != nil {
		return out, err
	}
	if m.GetCanary() != nil {
		if err := m.endCanary(); err != nil {
			return nil, err
		}
		return m.done()
	}
	meantCanary, err := m.acknowledgeHalt()
	if err != nil {
		return nil, err
	}
	if meantCanary {
		return m.done()
	}
	previous := m.GetCurrent()
	last := len(m.GetHistory()) - 1
	switch {
	case previous == 0:
		return refuse(statepb.Refusal_REFUSAL_NO_VERSION, name), nil
	case last < 0 && name == PlatformFilter:
		return refuse(statepb.Refusal_REFUSAL_KEPT, name), nil
	case last < 0:
		m.Current = 0
	default:
		m.Current, m.History = m.GetHistory()[last], m.GetHistory()[:last]
	}
	if m.GetStaged() == m.GetCurrent() {
		m.Staged = 0
	}
	err = m.note(&statepb.FilterEvent{What: statepb.Happened_HAPPENED_ROLLED_BACK, Version: m.GetCurrent(), Previous: previous})
	if err != nil {
		return nil, err
	}
	return m.done()
}

// done stores the filter, deletes versions that can no longer be put in force, and returns the
// outcome.
func (m *filterChange) done() (*statepb.Outcome, error) {
	if err := m.set(m.key, m.Filter); err != nil {
		return nil, err
	}
	if err := m.deleteVersions(m.leadsTo); err != nil {
		return nil, err
	}
	out := m.applier.done()
	out.Filter = m.Filter
	return out, nil
}

// leadsTo reports whether a version is in force or may still be put in force.
func (m *filterChange) leadsTo(version uint32) bool {
	switch version {
	case m.GetCurrent(), m.GetStaged(), m.GetCanary().GetVersion():
		return true
	}
	return version+keepNewest > m.GetNewest() || slices.Contains(m.GetHistory(), version)
}

// GetFilter returns a filter; found is false when there is none.
func GetFilter(r raftstore.Reader, name string) (f Filter, found bool, err error) {
	f.Filter = &statepb.Filter{}
	f.Revision, found, err = get(r, key(prefixFilter, []byte(name)), f.Filter)
	return f, found, err
}

// Filters returns the filters by name.
func Filters(r raftstore.Reader) ([]Filter, error) {
	var filters []Filter
	err := each(r, []byte{prefixFilter}, func(k, value []byte) error {
		f := &statepb.Filter{}
		revision, err := decode(k, value, f)
		filters = append(filters, Filter{Filter: f, Revision: revision})
		return err
	})
	return filters, err
}

// started returns the revision that identifies a canary which begins with this command.
func (a *applier) started() *feedpb.Revision { return feed.FromRevision(a.revision) }

// hashOf returns the SHA-256 of bytes, nil for none.
func hashOf(b []byte) []byte {
	if len(b) == 0 {
		return nil
	}
	sum := sha256.Sum256(b)
	return sum[:]
}
