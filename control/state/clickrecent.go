package state

import (
	"encoding/binary"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// recentKey is the key of a link's clicks of the last days. It uses the id, which survives renaming
// and has the order that searches need.
func recentKey(id uint64) []byte {
	return binary.BigEndian.AppendUint64(append(make([]byte, 0, 1+8), prefixClickRecent), id)
}

// countLinks adds sums to the recent clicks of their links, whichever slug was clicked, and adds
// the events that webhooks want.
func (a *applier) countLinks(sums []clicks.Outline) error {
	version, err := ClusterVersion(a.batch)
	if err != nil {
		return err
	}
	tellFirst, tellAll, err := a.wantedClickEvents()
	if err != nil {
		return err
	}
	now, err := a.notBefore()
	if err != nil {
		return err
	}
	tomorrow := uint32(now/int64(24*time.Hour)) + 1 // where some time zones are already
	for i := range sums {
		sum := &sums[i]
		if sum.Kind != clicks.OfLink {
			continue
		}
		first := false
		if version >= RecentClicksVersion {
			if first, err = a.countRecent(sum, tomorrow); err != nil {
				return err
			}
		}
		if first = first && tellFirst; !first && !tellAll {
			continue
		}
		if err := a.addClickEvents(sum, tellAll, first); err != nil {
			return err
		}
	}
	return nil
}

// countRecent adds a sum to the recent clicks of its link, and reports whether people clicked it
// for the first time.
func (a *applier) countRecent(sum *clicks.Outline, tomorrow uint32) (first bool, err error) {
	there := &statepb.LinkPlace{} // an alias has the id of its link
	at := linkKey(link.Key{Domain: sum.Domain, Slug: link.Slug(sum.Name)}.Bytes())
	value, found, err := a.batch.Get(at)
	if err != nil || !found {
		return false, err
	}
	if len(value) < revisionSize {
		return false, fmt.Errorf("the value of state key %q is damaged: only %d bytes", at, len(value))
	}
	if err := (proto.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(value[revisionSize:], there); err != nil {
		return false, fmt.Errorf("state key %q: %w", at, err)
	}
	if there.GetDeletedAt() != 0 && there.GetUrl() == "" && there.GetAliasOf() == "" { // it was purged
		return false, nil
	}
	k := recentKey(there.GetId())
	before, found, err := a.batch.Get(k)
	if err != nil {
		return false, err
	}
	clicked := false
	if found {
		clicked, err = clicks.ClickedBefore(before)
	}
	if err == nil {
		a.scratch, err = clicks.AppendRecent(a.scratch[:0], before, uint32(sum.Day), tomorrow, sum.Total, clicks.RecentDays)
	}
	if err != nil {
		return false, fmt.Errorf("state key %q: %w", k, err)
	}
	a.batch.Set(k, a.scratch)
	return !clicked && sum.Total.People > 0, nil
}

// ClickedBefore reports whether people ever clicked a link, under whichever slug.
func ClickedBefore(r raftstore.Reader, id uint64) (bool, error) {
	value, found, err := r.Get(recentKey(id))
	if err != nil || !found {
		return false, err
	}
	return clicks.ClickedBefore(value)
}

// RecentClicks returns how often a link was clicked between two days, inclusive. It covers the last
// clicks.RecentDays days with clicks.
func RecentClicks(r raftstore.Reader, id uint64, from, to clicks.Day) (clicks.Count, error) {
	value, found, err := r.Get(recentKey(id))
	if err != nil || !found {
		return clicks.Count{}, err
	}
	return clicks.CountRecent(value, uint32(from), uint32(to))
}

// EachRecentDay calls yield with the last days on which a link was clicked, newest first, including
// the days between them.
func EachRecentDay(r raftstore.Reader, id uint64, yield func(day clicks.Day, count clicks.Count)) error {
	value, found, err := r.Get(recentKey(id))
	if err != nil || !found {
		return err
	}
	return clicks.EachRecent(value, func(at uint32, count clicks.Count) bool {
		yield(clicks.Day(at), count)
		return true
	})
}

// EachRecentClicks calls yield with the result of RecentClicks for every link that has any, in
// ascending order of ids, until it returns an error.
func EachRecentClicks(r raftstore.Reader, from, to clicks.Day, yield func(id uint64, count clicks.Count) error) error {
	return EachRecent(r, func(id uint64, recent []byte) error {
		count, err := clicks.CountRecent(recent, uint32(from), uint32(to))
		if err != nil {
			return fmt.Errorf("state key %q: %w", recentKey(id), err)
		}
		if count == (clicks.Count{}) {
			return nil
		}
		return yield(id, count)
	})
}

// EachRecentOf calls yield with the encoded clicks.Recent of each of the links that was ever clicked, until it returns an
// error. It is valid during the call.
func EachRecentOf(r raftstore.Reader, links []*link.Link, yield func(i int, recent []byte) error) error {
	return eachOf(r, links, recentKey, yield)
}

// EachRecent calls yield with the encoded clicks.Recent of every link that was ever clicked, in ascending
// order of ids, until it returns an error. It is valid during the call.
func EachRecent(r raftstore.Reader, yield func(id uint64, recent []byte) error) error {
	return each(r, []byte{prefixClickRecent}, func(k, value []byte) error {
		if len(k) != 1+8 {
			return fmt.Errorf("state key %q: %w", k, clicks.ErrMalformed)
		}
		return yield(binary.BigEndian.Uint64(k[1:]), value)
	})
}
