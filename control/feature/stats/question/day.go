package question

import (
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/state"
)

// The years in which the dates of a filter may be.
const firstYear, lastYear = 1970, 2100

// DayIn returns the day of a time in a time zone.
func DayIn(at time.Time, zone *time.Location) clicks.Day {
	day, _ := clicks.DayOf(at.In(zone))
	return day
}

// ParseDay reads a date, or a time, which selects its day. Its error is a ParameterError with the given name.
func ParseDay(name, value string, zone *time.Location) (clicks.Day, error) {
	at, err := time.Parse(time.DateOnly, value)
	if err == nil {
		at = clicks.BeginOfDay(at.Year(), at.Month(), at.Day(), zone)
	} else {
		at, err = time.Parse(time.RFC3339, value)
	}
	if err != nil || at.Year() < firstYear || at.Year() > lastYear {
		return 0, invalid(name, value, "is not a date like 2026-12-01")
	}
	return DayIn(at, zone), nil
}

// FirstDay returns the first day of a campaign: its start, or else the day on which it was saved. It is empty for a
// campaign without a start that was saved after its end.
func FirstDay(campaign *state.Campaign, zone *time.Location) string {
	if campaign.GetStart() != "" {
		return campaign.GetStart()
	}
	created := DayIn(time.Unix(0, campaign.GetCreatedAt()), zone).String()
	if campaign.GetEnd() != "" && campaign.GetEnd() < created {
		return ""
	}
	return created
}
