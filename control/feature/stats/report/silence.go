package report

import (
	"cmp"
	"context"
	"slices"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/raftstore"
)

const (
	// silentDays is for how many days a platform must have had no visits: today, which may
	// have just begun, and yesterday.
	silentDays = 2
	// activeDays is the number of days before these that are examined, and minActiveDays on how
	// many of them the platform must have had visits, which excludes single popular posts.
	activeDays    = 7
	minActiveDays = 4
	// minClicks is the minimum number of clicks on these days: seven per day do not stop by
	// chance.
	minClicks = 50
)

// Silence is a platform whose visits have stopped while those of others continue: its app may
// have blocked the domain.
type Silence struct {
	Domain   link.Domain
	Platform string
	Last     clicks.Day // with visits from it
	Clicks   uint64     // of people, in the week before
}

// Silences returns the platforms whose visits on a domain have stopped, those with most
// clicks first.
func Silences(ctx context.Context, r raftstore.Reader, domain link.Domain, today clicks.Day) ([]Silence, error) {
	first := today - min(today, activeDays+silentDays-1)
	type platform struct {
		Silence
		often, lately uint64
	}
	platforms := map[string]*platform{}
	var before, lately uint64
	q := Question{Subjects: []Subject{Always(clicks.Subject{Kind: clicks.OfDomain, Domain: domain})}, From: first, To: today + 1}
	err := q.each(ctx, r, clicks.Platform.Of(), func(_ *Subject, head clicks.Head, body *clicks.Body) {
		late := head.Day+silentDays > today
		for _, value := range body.List(clicks.Platform).Values {
			if value.People == 0 {
				continue
			}
			p := platforms[value.Name]
			if p == nil {
				p = &platform{Silence: Silence{Domain: domain, Platform: value.Name}}
				platforms[value.Name] = p
			}
			p.Last = head.Day
			if late {
				p.lately += value.People
				lately += value.People
				continue
			}
			p.often++
			p.Clicks += value.People
			before += value.People
		}
	})
	var silent []Silence
	for _, p := range platforms {
		// The other platforms must have at least half of their previous visits per day,
		// judged by one full day.
		if p.lately == 0 && p.often >= minActiveDays && p.Clicks >= minClicks && lately > 0 && 2*activeDays*lately >= before-p.Clicks {
			silent = append(silent, p.Silence)
		}
	}
	slices.SortFunc(silent, func(a, b Silence) int {
		return cmp.Or(cmp.Compare(b.Clicks, a.Clicks), cmp.Compare(a.Platform, b.Platform))
	})
	return silent, err
}
