package bulk

import (
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// linkCounts reads the counts that exports add to the fields of links.
type linkCounts struct {
	reader raftstore.Reader
	today  clicks.Day
	hidden bool // all clicks are 0, and quotas unused
}

func today() clicks.Day {
	day, _ := clicks.DayOf(time.Now().UTC())
	return day
}

// Clicks returns how often people have clicked a link under its slug. For links that were never
// clicked, which are most, a single read is enough.
func (c linkCounts) Clicks(l *link.Link) (uint64, error) {
	id, err := state.ParseID(l.ID)
	if err != nil || c.hidden {
		return 0, err
	}
	if clicked, err := state.ClickedBefore(c.reader, id); err != nil || !clicked {
		return 0, err
	}
	total, err := state.ClickTotal(c.reader, clicks.Subject{Kind: clicks.OfLink, Domain: l.Domain, Name: string(l.Slug)}, c.today)
	return total.People, err
}

// VisitsLeft returns how many visits of a link's quota have been neither leased to an edge nor
// served.
func (c linkCounts) VisitsLeft(l *link.Link) (uint64, error) {
	if c.hidden {
		return l.Quota.Visits, nil
	}
	left, _, err := state.VisitsLeft(c.reader, l)
	return left, err
}
