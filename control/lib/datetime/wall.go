package datetime

import (
	"fmt"
	"time"
)

// A wall is a local time without its zone, stored as a time in UTC with the same
// fields. When clocks change, some local times occur twice, and some never.

// readings returns the instants of a local time in a zone, in order, and the instants
// computed with the offsets before and after a change on that day.
func readings(wall time.Time, zone *time.Location) (instants []time.Time, nearby [2]time.Time) {
	for i, near := range [2]time.Time{wall.Add(-day), wall.Add(day)} {
		_, offset := near.In(zone).Zone()
		nearby[i] = wall.Add(-time.Duration(offset) * time.Second)
		_, there := nearby[i].In(zone).Zone()
		if there == offset && (len(instants) == 0 || !instants[0].Equal(nearby[i])) {
			instants = append(instants, nearby[i])
		}
	}
	return instants, nearby
}

// instant returns the instant of a local time in a zone, and an error unless
// there is exactly one.
func instant(wall time.Time, zone *time.Location) (time.Time, error) {
	instants, nearby := readings(wall, zone)
	if len(instants) == 1 {
		return instants[0], nil
	}
	first, second := nearby[0], nearby[1]
	reason := "occurs twice in " + zone.String() + ", because clocks go back"
	if len(instants) == 0 {
		first, second = second, first
		reason = "does not exist in " + zone.String() + ", because clocks go forward"
	}
	return time.Time{}, &ZoneError{refusal{reason, fmt.Sprintf("write %s or %s", first.In(zone).Format(time.RFC3339), second.In(zone).Format(time.RFC3339))}}
}

// dayIn returns the instant at which a day begins in a zone, or with end the next day.
// This may not be midnight, if clocks change then.
func dayIn(wall time.Time, zone *time.Location, end bool) time.Time {
	if end {
		wall = wall.AddDate(0, 0, 1)
	}
	instants, nearby := readings(wall, zone)
	if len(instants) == 0 {
		return nearby[0]
	}
	return instants[0]
}
