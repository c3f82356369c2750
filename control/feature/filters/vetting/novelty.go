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
	manifest := namedlist.ManifestOf(candidate.Manifest)
	for _, fact := range manifest.AskedFacts() {
		if err := a.checkLevel(feed.Level(fact.Level), "visit."+fact.Name); err != nil {
			return err
		}
	}
	if novelties := manifest.SiteNovelties(); len(novelties) > 0 {
		if err := a.checkLevel(feed.LevelPools, strings.Join(novelties, ", ")); err != nil {
			return err
		}
	}
	novelties := manifest.Novelties()
	if len(novelties) == 0 {
		return nil
	}
	return a.CheckEdgesKnow(strings.Join(novelties, ", "))
}

// CheckEdgesKnow refuses something of feed.LevelAnswers while an older edge is connected.
func (a *Admitter) CheckEdgesKnow(what string) error { return a.checkLevel(feed.LevelAnswers, what) }

// checkLevel refuses something while an edge below its level is connected.
func (a *Admitter) checkLevel(level feed.Level, what string) error {
	old := level.Below(a.Backend.Edges())
	if len(old) == 0 {
		return nil
	}
	return refuse(Conflict, fmt.Sprintf("these edges or their relays are too old for %s: %s; upgrade them first",
		what, strings.Join(old, ", ")))
}
