package vetting

import (
	"fmt"
	"strings"

	"suodi/control/feature/filters/namedlist"
	"suodi/control/protocol/feed"
)

// CheckEdgesRun refuses to put a candidate in force that a connected edge is too old to run. That edge would keep
// another version, or follow the fail mode.
func (a *Admitter) CheckEdgesRun(candidate *Candidate) error {
	novelties := namedlist.ManifestOf(candidate.Manifest).Novelties()
	if len(novelties) == 0 {
		return nil
	}
	return a.CheckEdgesKnow(strings.Join(novelties, ", "))
}

// CheckEdgesKnow refuses something of feed.LevelAnswers while an older edge is connected.
func (a *Admitter) CheckEdgesKnow(what string) error {
	old := feed.LevelAnswers.Below(a.Backend.Edges())
	if len(old) == 0 {
		return nil
	}
	return refuse(Conflict, fmt.Sprintf("these edges or their relays are too old for %s: %s; upgrade them first",
		what, strings.Join(old, ", ")))
}
