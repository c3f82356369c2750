package state

import (
	"math"
	"time"

	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// No data expires because of a single wrong clock. Commands carry the leader's time, which may be
// days off; so expiry goes by the time that the leader has had confirmed by others, and until there
// is one, nothing expires.

// ConfirmTimeEvery is how often the leader has the time confirmed.
const ConfirmTimeEvery = 10 * time.Minute

// maxTimeStep is how much data ages at most between two confirmations, and so how much longer than
// its retention it may be kept. It must be the same on all nodes.
const maxTimeStep = 2 * ConfirmTimeEvery

var confirmedTimeKey = key(prefixCluster, []byte{'t'})

// TimeConfirmed returns the time that was confirmed last, zero if none was.
func TimeConfirmed(r raftstore.Reader) (time.Time, error) {
	confirmed := &statepb.ConfirmedTime{}
	found, err := getPlain(r, confirmedTimeKey, confirmed)
	if err != nil || !found {
		return time.Time{}, err
	}
	return toTime(confirmed.GetTime()), nil
}

// CertificateTime returns the time by which certificates and their revocations expire. It is behind the clock when
// the cluster was off for long.
func CertificateTime(r raftstore.Reader, now time.Time) (time.Time, error) {
	known, _, err := readRetention(r, now.UnixNano())
	if err != nil || known.ended == math.MinInt64 || known.ended > now.UnixNano() {
		return now, err
	}
	return time.Unix(0, known.ended), nil
}

// confirmTime stores a time that a majority's clocks agree on.
func (a *applier) confirmTime(op *statepb.ConfirmTime) (*statepb.Outcome, error) {
	confirmed := &statepb.ConfirmedTime{}
	found, err := getPlain(a.batch, confirmedTimeKey, confirmed)
	if err != nil {
		return nil, err
	}
	age, ended := op.GetTime(), op.GetTime()
	if found {
		ended = min(ended, confirmed.GetEnded()+int64(maxTimeStep))
		passed := min(max(0, op.GetTime()-confirmed.GetTime()), int64(maxTimeStep))
		age = max(confirmed.GetAge()+passed, a.stamp(confirmed))
	}
	a.cache.retention = nil
	if err := a.noteDeletions(op.GetTime()); err != nil {
		return nil, err
	}
	return a.done(), a.setPlain(confirmedTimeKey, &statepb.ConfirmedTime{Time: op.GetTime(), Age: age, Index: a.revision.Index, Ended: ended})
}

// stamp returns a number for the data that this entry stores, higher than those of earlier entries.
func (a *applier) stamp(confirmed *statepb.ConfirmedTime) int64 {
	return confirmed.GetAge() + int64(a.revision.Index-min(a.revision.Index, confirmed.GetIndex()))
}

// retention holds the times by which an entry lets data expire. Below ConfirmedTimeVersion they are
// the command's time.
type retention struct {
	time  int64 // Unix nanoseconds; expired leases are deleted relative to this
	ended int64 // the same for certificates, revocations and join tokens; it never jumps ahead
	stamp int64 // for data that the entry stores or uses
	age   int64 // the age of stamped data is this minus its stamp; math.MinInt64: nothing is old
}

// readRetention returns the retention for a command with this time.
func readRetention(r raftstore.Reader, now int64) (*retention, *statepb.ConfirmedTime, error) {
	version, err := ClusterVersion(r)
	if err != nil {
		return nil, nil, err
	}
	if version < ConfirmedTimeVersion {
		return &retention{time: now, ended: now, stamp: now, age: now}, nil, nil
	}
	confirmed := &statepb.ConfirmedTime{}
	found, err := getPlain(r, confirmedTimeKey, confirmed)
	if err != nil {
		return nil, nil, err
	}
	if !found {
		return &retention{time: math.MinInt64, ended: math.MinInt64, stamp: now, age: math.MinInt64}, nil, nil
	}
	return &retention{time: confirmed.GetTime(), ended: confirmed.GetEnded(), age: confirmed.GetAge() - int64(maxTimeStep)}, confirmed, nil
}

// retention returns the retention for the command at hand.
func (a *applier) retention() (*retention, error) {
	if a.cache.retention != nil {
		return a.cache.retention, nil
	}
	known, confirmed, err := readRetention(a.batch, a.command.GetTime())
	if err != nil {
		return nil, err
	}
	if confirmed != nil {
		known.stamp = a.stamp(confirmed)
	}
	a.cache.retention = known
	return known, nil
}

// before returns the stamp below which data that is kept for some time has expired.
func (r *retention) before(keep time.Duration) int64 {
	if r.age == math.MinInt64 {
		return math.MinInt64
	}
	return r.age - int64(keep)
}

// notBefore returns the command's time, or the confirmed time if the leader's clock is behind it.
// It is for things that are kept for some time after they happen.
func (a *applier) notBefore() (int64, error) {
	known, err := a.retention()
	if err != nil {
		return 0, err
	}
	return max(a.command.GetTime(), known.time), nil
}

// notBeyond returns the command's time, limited to shortly after the confirmed time if the leader's
// clock is ahead of it; math.MinInt64 while no time is confirmed.
func (a *applier) notBeyond() (int64, error) {
	known, err := a.retention()
	if err != nil || known.time == math.MinInt64 {
		return math.MinInt64, err
	}
	return min(a.command.GetTime(), known.time+int64(maxTimeStep)), nil
}
