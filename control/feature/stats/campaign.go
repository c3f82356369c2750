package stats

import (
	"slices"
	"time"

	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// FirstDay returns the first day of a campaign; empty: it is not known, since somebody saved it after it had ended.
func FirstDay(c *state.Campaign, zone *time.Location) string {
	if created := DayIn(time.Unix(0, c.GetCreatedAt()), zone).String(); c.GetStart() == "" && (c.GetEnd() == "" || created <= c.GetEnd()) {
		return created
	}
	return c.GetStart()
}

// isNow reports whether a link that was saved by a former name has this one now.
func isNow(r raftstore.Reader, saved, name string) bool {
	key, err := link.ParseName(saved)
	if err != nil {
		return false
	}
	found, err := state.GetLink(r, key)
	return err == nil && found != nil && found.Key().String() == name
}

// Owned says whether the orders that came from a link belong to a question, and under which key it is known now.
type Owned struct {
	link.Key
	Mine bool
}

func (a *ClicksAsked) Owned(read func(link.Key) (*link.Link, error), of link.Key) (o Owned, err error) {
	var l *link.Link
	if of.Slug != "" {
		if l, err = read(of); err != nil {
			return o, err
		}
	}
	if o.Key = of; l != nil {
		o.Key = l.Key()
	}
	switch {
	case a.Query == nil:
		o.Mine = slices.ContainsFunc(a.Subjects, func(s report.Subject) bool {
			return s.Domain == of.Domain && s.Kind == clicks.OfLink && (s.Name == string(of.Slug) || s.Name == string(o.Slug))
		})
	case l != nil:
		o.Mine = a.Query.Admits(l)
	default:
		whole := a.Query.Tag+a.Query.Space == "" && a.Query.See == nil
		o.Mine = whole && (a.Query.Domain == "" || a.Query.Domain == of.Domain) && (len(a.Query.Within) == 0 || slices.Contains(a.Query.Within, string(of.Domain)))
	}
	return o, nil
}
