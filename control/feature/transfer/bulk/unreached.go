package bulk

import (
	"suodi/control/feature/links/reach"
	"suodi/control/protocol/link"
)

// shownUnreached is how many warnings an edit keeps.
const shownUnreached = 20

// Unreached are the links of an edit whose visitors, or some of them, go where they went. They are not among the job's
// notes, where many of them would leave no room for the links that failed.
type Unreached struct {
	Nobody, Some uint64
	First        []LinkWarning
}

// LinkWarning is a warning about one link of an edit.
type LinkWarning struct {
	Link string `json:"link" doc:"Domain and slug."`
	reach.Gap
}

func (u *Unreached) add(before, after *link.Link) {
	warning := reach.Check(before, after)
	if warning == nil {
		return
	}
	if warning.Code == reach.Nobody {
		u.Nobody++
	} else {
		u.Some++
	}
	if len(u.First) < shownUnreached {
		u.First = append(u.First, LinkWarning{Link: after.Key().String(), Gap: *warning})
	}
}
