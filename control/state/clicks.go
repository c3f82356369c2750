package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Limits on the click operations of one command, because applying it blocks all others. They must
// be the same on all nodes.
const (
	// MaxClickSums is how many sums, and how many spools, AddClicks has at most.
	MaxClickSums = 512
	// MaxCompactedSums is how many sums CompactClicks adds up at most.
	MaxCompactedSums = 256
	// maxExpiredSpools is how many spools one command deletes at most.
	maxExpiredSpools = 4096
)

func clickDayKey(head []byte) []byte   { return key(prefixClickDay, head) }
func clickTotalKey(head []byte) []byte { return key(prefixClickTotal, head[2:]) } // without the day
func spoolKey(spool []byte) []byte     { return key(prefixClickSpool, spool) }

// uncompactedKey holds a day before which all sums have been compacted into records. It saves scans
// from passing over the tombstones of all compacted sums.
var uncompactedKey = []byte{prefixClickSpool, 'u'}

// addClicks stores sums beside the records of their days: rewriting the records each time would
// block all other changes.
func (a *applier) addClicks(op *statepb.AddClicks) (*statepb.Outcome, error) {
	if err := unpackSums(op); err != nil {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, err.Error()), nil
	}
	if len(op.GetSums()) > MaxClickSums || len(op.GetSpools()) > MaxClickSums {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "too many sums or spools"), nil
	}
	if refused, err := a.checkSpools(op.GetSpools()); refused != nil || err != nil {
		return refused, err
	}
	sums := make([]clicks.Outline, len(op.GetSums()))
	for i, encoded := range op.GetSums() {
		var err error
		// Otherwise a malformed sum would only fail when it is compacted, on all nodes.
		if sums[i], err = clicks.Look(encoded); err != nil {
			return refuse(statepb.Refusal_REFUSAL_MALFORMED, err.Error()), nil
		}
		if i > 0 && bytes.Equal(sums[i-1].Place, sums[i].Place) {
			return refuse(statepb.Refusal_REFUSAL_MALFORMED, "two sums of one day"), nil
		}
	}
	if err := a.countLinks(sums); err != nil {
		return nil, err
	}
	now, err := a.notBefore()
	if err != nil {
		return nil, err
	}
	for _, spool := range op.GetSpools() {
		if err := a.setPlain(spoolKey(spool.GetSpool()), &statepb.ClickSpool{Position: spool.GetTo(), UpdatedAt: now}); err != nil {
			return nil, err
		}
	}
	for i := range sums {
		a.scratch = appendSum(a.scratch[:0], &sums[i], op.GetMinute())
		a.batch.Set(appendRevision(key(prefixClickSum, sums[i].Place), a.revision), a.scratch)
	}
	a.keepRows(op.GetRows())
	return a.done(), errors.Join(a.noteUncompacted(sums), a.noteAdded(op))
}

// checkSpools returns a refusal unless each spool's progress begins where the spool has been
// counted to.
func (a *applier) checkSpools(spools []*statepb.ClickProgress) (*statepb.Outcome, error) {
	changed, seen := false, map[string]bool{}
	refused := refuse(statepb.Refusal_REFUSAL_CHANGED, "")
	for _, spool := range spools {
		if name := string(spool.GetSpool()); len(name) != len(clicks.Spool{}) || seen[name] {
			return refuse(statepb.Refusal_REFUSAL_MALFORMED, "a spool without a name, or the same spool twice"), nil
		}
		seen[string(spool.GetSpool())] = true
		at, err := clickSpool(a.batch, spool.GetSpool())
		if err != nil {
			return nil, err
		}
		refused.ClickPositions = append(refused.ClickPositions, at)
		if !follows(at, spool) {
			changed = true
		}
	}
	if changed {
		return refused, nil
	}
	return nil, nil
}

// follows reports whether progress continues a spool that has been counted up to a position.
func follows(at *feedpb.ClickPosition, progress *statepb.ClickProgress) bool {
	from := progress.GetFrom()
	switch {
	case progress.GetGap() && from.GetFrom() > at.GetFrom():
		return len(from.GetAfter()) == 0
	case from.GetFrom() != at.GetFrom() || !bytes.Equal(from.GetAfter(), at.GetAfter()):
		return false
	}
	return len(at.GetAfter()) == 0 || from.GetTo() == at.GetTo() // a position within a window continues in the same one
}

// clickSpool returns how far a spool is counted.
func clickSpool(r raftstore.Reader, spool []byte) (*feedpb.ClickPosition, error) {
	stored := &statepb.ClickSpool{}
	_, err := getPlain(r, spoolKey(spool), stored)
	return cmp.Or(stored.GetPosition(), &feedpb.ClickPosition{}), err
}

// ClickPosition returns how far the clicks of a spool are counted.
func ClickPosition(r raftstore.Reader, spool clicks.Spool) (clicks.Position, error) {
	at, err := clickSpool(r, spool[:])
	return feed.ToClickPosition(at), err
}

// AddedClickSums returns how many sums were ever added, from which their rate follows, and the
// window for which edges were last configured to aggregate clicks; 0: unknown.
func AddedClickSums(r raftstore.Reader) (added uint64, window time.Duration, err error) {
	value, found, err := r.Get([]byte{prefixClickSpool})
	if err != nil || !found {
		return 0, 0, err
	}
	switch len(value) {
	case 8 + 4:
		window = time.Duration(binary.BigEndian.Uint32(value[8:])) * time.Second
	case 8:
	default:
		return 0, 0, fmt.Errorf("the stored number of click sums is damaged: %d bytes instead of 8 or 12", len(value))
	}
	return binary.BigEndian.Uint64(value), window, nil
}

// noteAdded records how many sums were added, and the window sent to edges.
func (a *applier) noteAdded(op *statepb.AddClicks) error {
	added, window, err := AddedClickSums(a.batch)
	if err != nil {
		return err
	}
	value := binary.BigEndian.AppendUint64(nil, added+uint64(len(op.GetSums())))
	if seconds := cmp.Or(op.GetWindow(), uint32(window/time.Second)); seconds != 0 {
		value = binary.BigEndian.AppendUint32(value, seconds)
	}
	a.batch.Set([]byte{prefixClickSpool}, value)
	return nil
}

// compactClicks adds sums to the records of their days and to the totals.
func (a *applier) compactClicks(op *statepb.CompactClicks) (*statepb.Outcome, error) {
	sums := uint64(0)
	for _, day := range op.GetCompactions() {
		if _, rest, err := clicks.CutHead(day.GetHead()); err != nil || len(rest) > 0 {
			return refuse(statepb.Refusal_REFUSAL_MALFORMED, "no head of a sum"), nil
		}
		sums += uint64(day.GetSums())
	}
	if sums > MaxCompactedSums {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "too many sums"), nil
	}
	for _, day := range op.GetCompactions() {
		if err := a.compactDay(day.GetHead(), int(day.GetSums())); err != nil {
			return nil, err
		}
	}
	return a.done(), a.findUncompacted()
}

func (a *applier) compactDay(head []byte, limit int) error {
	if limit == 0 {
		return a.keepMinutes(head, nil)
	}
	added := &clicks.Body{}
	var compacted []minuteClicks
	var last []byte
	prefix := key(prefixClickSum, head)
	for item, err := range a.batch.Scan(prefix, end(prefix)) {
		if err != nil {
			return err
		}
		if len(compacted) == limit {
			break
		}
		minute, body := cutMinute(item.Value)
		count, err := clicks.TotalOf(body)
		if err != nil {
			return fmt.Errorf("state key %q: %w", item.Key, err)
		}
		if err := mergeClicks(added, item.Key, body, clicks.Whole); err != nil {
			return err
		}
		last, compacted = append(last[:0], item.Key...), append(compacted, minuteClicks{minute, count})
	}
	if err := a.keepMinutes(head, compacted); err != nil || len(compacted) == 0 { // another command has compacted them
		return err
	}
	if clicks.Kind(head[2]) == clicks.OfLink { // visitors can invent campaigns, whose names must expire with their days
		if err := a.addTotal(head, added.Total()); err != nil {
			return err
		}
	}
	if err := readClickDay(a.batch, head, added, clicks.Whole); err != nil {
		return err
	}
	a.batch.DeleteRange(prefix, append(last, 0))
	a.batch.Set(clickDayKey(head), added.Append(nil))
	return nil
}

// addTotal adds clicks to the total of a link's slug.
func (a *applier) addTotal(head []byte, count clicks.Count) error {
	total := &statepb.ClickTotal{}
	if _, err := getPlain(a.batch, clickTotalKey(head), total); err != nil {
		return err
	}
	count.Add(clicks.Count{People: total.GetPeople(), Bots: total.GetBots()})
	total.People, total.Bots = count.People, count.Bots
	return a.setPlain(clickTotalKey(head), total)
}

// readClickDay adds the record of a day to a body.
func readClickDay(r raftstore.Reader, head []byte, to *clicks.Body, part clicks.Part) error {
	k := clickDayKey(head)
	value, found, err := r.Get(k)
	if err != nil || !found {
		return err
	}
	return mergeClicks(to, k, value, part)
}

func mergeClicks(to *clicks.Body, k, value []byte, part clicks.Part) error {
	var sum clicks.Body
	if err := sum.DecodePart(value, part); err != nil {
		return fmt.Errorf("state key %q: %w", k, err)
	}
	to.Merge(&sum)
	return nil
}

// expireClicks deletes old days and spools.
func (a *applier) expireClicks(op *statepb.ExpireClicks) (*statepb.Outcome, error) {
	day := binary.BigEndian.AppendUint16(nil, uint16(min(op.GetBefore(), 1<<16-1)))
	for _, prefix := range []byte{prefixClickSum, prefixClickDay} {
		a.batch.DeleteRange([]byte{prefix}, key(prefix, day))
	}
	if before := op.GetRowsBefore(); before > 0 {
		a.batch.DeleteRange([]byte{prefixClickRows}, rowsKey(clicks.Day(min(before, 1<<16-1))))
	}
	var old [][]byte
	err := each(a.batch, []byte{prefixClickSpool}, func(k, value []byte) error {
		spool := &statepb.ClickSpool{}
		if len(k) != len(spoolKey(make([]byte, len(clicks.Spool{})))) { // the number of sums, the first uncompacted day
			return nil
		}
		if err := proto.Unmarshal(value, spool); err != nil {
			return fmt.Errorf("state key %q: %w", k, err)
		}
		if spool.GetUpdatedAt() < op.GetSpoolsBefore() && len(old) < maxExpiredSpools {
			old = append(old, bytes.Clone(k))
		}
		return nil
	})
	for _, k := range old {
		a.batch.Delete(k)
	}
	return a.done(), err
}

// ClickDays reads the clicks of subjects by day.
type ClickDays struct {
	r           raftstore.Reader
	uncompacted clicks.Day // earlier days have no uncompacted sums; looking for some costs more than reading a record
}

// NewClickDays returns the days of a state.
func NewClickDays(r raftstore.Reader) (ClickDays, error) {
	uncompacted, _, err := uncompactedSince(r)
	return ClickDays{r, uncompacted}, err
}

// ClickDay returns a subject's clicks of a day.
func ClickDay(r raftstore.Reader, head clicks.Head) (*clicks.Body, error) {
	return ClickDays{r: r}.Read(head, clicks.Whole)
}

// Read returns a part of a subject's clicks of a day.
func (d ClickDays) Read(head clicks.Head, part clicks.Part) (*clicks.Body, error) {
	r, body, encoded := d.r, &clicks.Body{}, head.Append(nil)
	if err := readClickDay(r, encoded, body, part); err != nil || head.Day < d.uncompacted {
		return body, err
	}
	return body, each(r, key(prefixClickSum, encoded), func(k, value []byte) error {
		_, sum := cutMinute(value)
		return mergeClicks(body, k, sum, part)
	})
}

// recentDays is how many days usually have sums that are not compacted yet; in another time zone it
// may already be tomorrow.
const recentDays = 3

// ClickTotal returns how often a slug was ever clicked. To cost only a few reads, it leaves out
// clicks of days long past that an edge sends late until they are compacted. Today is the day in
// UTC.
func ClickTotal(r raftstore.Reader, subject clicks.Subject, today clicks.Day) (total clicks.Count, err error) {
	stored := &statepb.ClickTotal{}
	head := clicks.Head{Subject: subject}
	if _, err := getPlain(r, clickTotalKey(head.Append(nil)), stored); err != nil {
		return total, err
	}
	total = clicks.Count{People: stored.GetPeople(), Bots: stored.GetBots()}
	for head.Day = today + 1; head.Day+recentDays > today; head.Day-- {
		err := each(r, key(prefixClickSum, head.Append(nil)), func(k, value []byte) error {
			_, sum := cutMinute(value)
			count, err := clicks.TotalOf(sum)
			if err != nil {
				return fmt.Errorf("state key %q: %w", k, err)
			}
			total.Add(count)
			return nil
		})
		if err != nil {
			return total, err
		}
	}
	return total, nil
}
