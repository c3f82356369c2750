package listing

import (
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// Death says since when and why a link's destination is considered dead.
type Death struct {
	Since  time.Time
	Reason string
}

// DeathOf returns nil unless a link's destination is dead. Old results are ignored once the domain's checks are turned
// off.
func DeathOf(r raftstore.Reader, view *catalog.View, l *link.Link) (*Death, error) {
	if !view.Domains[l.Domain].GetCheckDestinations() {
		return nil, nil
	}
	health, err := state.Health(r, l.ID)
	if err != nil || health.GetFailures() < state.DeadAfter {
		return nil, err
	}
	return &Death{Since: time.Unix(0, health.GetSince()).UTC(), Reason: health.GetReason()}, nil
}

// stillDead returns those of some links whose destinations are dead.
func (s Source) stillDead(candidates []*link.Link) ([]*link.Link, error) {
	var dead []*link.Link
	for _, l := range candidates {
		death, err := DeathOf(s.Reader, s.View, l)
		if err != nil {
			return nil, err
		}
		if death != nil {
			dead = append(dead, l)
		}
	}
	return dead, nil
}
