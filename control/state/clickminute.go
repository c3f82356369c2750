package state

import (
	"encoding/binary"
	"fmt"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/raftstore"
)

// The minute in which clicks arrived is stored with their sum until that is compacted: updating
// each subject's last minutes with every sum would take longer than all other writes together.

// minuteClicks are the clicks of one minute, numbered since 1970.
type minuteClicks struct {
	minute uint32 // 0: unknown
	clicks.Count
}

// appendSum appends a sum's body as it is stored, preceded by the minute in which it arrived. Sums
// that arrive days late have no minute: they do not count for the last minutes.
func appendSum(b []byte, sum *clicks.Outline, minute uint32) []byte {
	if days := int64(minute)/(24*60) - int64(sum.Day); -1 <= days && days <= 1 {
		b = binary.BigEndian.AppendUint32(append(b, 0), minute) // bodies begin with another byte
	}
	return append(b, sum.Body...)
}

// cutMinute splits a stored sum into its minute and its body.
func cutMinute(value []byte) (minute uint32, body []byte) {
	if len(value) < 1+4 || value[0] != 0 {
		return 0, value
	}
	return binary.BigEndian.Uint32(value[1:]), value[1+4:]
}

// minutesKey is the key of the last minutes' clicks of a head's subject, without those of sums that
// are not compacted yet.
func minutesKey(head []byte) []byte { return key(prefixClickMinutes, head[2:]) }

// keepMinutes adds compacted clicks to a subject's last minutes, or deletes them if they are old.
func (a *applier) keepMinutes(head []byte, compacted []minuteClicks) error {
	now, err := a.notBefore()
	if err != nil {
		return err
	}
	k := minutesKey(head)
	value, found, err := a.batch.Get(k)
	if err != nil {
		return err
	}
	var recent clicks.Recent
	old := false
	if found {
		if old, err = isOld(value, toTime(now)); err == nil && !old {
			recent, err = clicks.DecodeRecent(value)
		}
		if err != nil {
			return fmt.Errorf("state key %q: %w", k, err)
		}
	}
	minute, added := now/int64(time.Minute), false
	for _, one := range compacted {
		if int64(one.minute)+clicks.RecentMinutes >= minute {
			recent.Add(one.minute, uint32(minute)+1, one.Count, clicks.RecentMinutes) // a node's clock may be slightly ahead of the leader's
			added = true
		}
	}
	switch {
	case added:
		a.batch.Set(k, recent.Append(nil))
	case old:
		a.batch.Delete(k)
	}
	return nil
}

// isOld reports whether all minutes of an encoded clicks.Recent are too old to be
// queried.
func isOld(value []byte, now time.Time) (old bool, err error) {
	old = true
	err = clicks.EachRecent(value, func(newest uint32, _ clicks.Count) bool {
		old = int64(newest)+clicks.RecentMinutes < now.Unix()/60
		return false
	})
	return old, err
}

// OldClickMinutes calls yield with an encoded head of each subject whose last minutes are too old
// to be queried, in key order, beginning after one, until it returns false. Compacting any day of
// the subject, even without sums, deletes them.
func OldClickMinutes(r raftstore.Reader, now time.Time, after []byte, yield func(head []byte) bool) error {
	from := []byte{prefixClickMinutes}
	if after != nil {
		from = append(minutesKey(after), 0)
	}
	for item, err := range r.Scan(from, end([]byte{prefixClickMinutes})) {
		if err != nil {
			return err
		}
		old, err := isOld(item.Value, now)
		if err != nil {
			return fmt.Errorf("state key %q: %w", item.Key, err)
		}
		if old && !yield(append(make([]byte, 2, len(item.Key)+1), item.Key[1:]...)) {
			return nil
		}
	}
	return nil
}

// ClickMinutes calls yield with a subject's clicks in the last minutes, which are numbered since
// 1970. They are unordered, and a minute may be split over several calls. Today is the day in UTC.
func ClickMinutes(r raftstore.Reader, subject clicks.Subject, today clicks.Day, yield func(minute uint32, count clicks.Count)) error {
	head := clicks.Head{Subject: subject}
	value, found, err := r.Get(minutesKey(head.Append(nil)))
	if err == nil && found {
		err = clicks.EachRecent(value, func(minute uint32, count clicks.Count) bool {
			yield(minute, count)
			return true
		})
	}
	for head.Day = today - 1; err == nil && head.Day <= today+1; head.Day++ {
		err = each(r, key(prefixClickSum, head.Append(nil)), func(k, value []byte) error {
			minute, body := cutMinute(value)
			if minute == 0 {
				return nil
			}
			count, err := clicks.TotalOf(body)
			if err != nil {
				return fmt.Errorf("state key %q: %w", k, err)
			}
			yield(minute, count)
			return nil
		})
	}
	return err
}
