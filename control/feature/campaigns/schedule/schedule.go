// Package schedule decides when the reports of campaigns and the alarms are due, whether they are worth sending, who
// gets them, and whether one that failed is tried again. It must know neither HTTP nor how results are worked out.
//
// All nodes announce what is due, and the state takes each announcement once a day. So none is lost or sent twice when
// the leader changes.
package schedule

import (
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

const (
	// firstHour is the hour of the day from which on announcements are sent, in their domain's time zone.
	firstHour = 8
	// reportDay is the day on which campaigns report on the week before.
	reportDay   = time.Monday
	daysPerWeek = 7
)

// Announcement is a report or an alarm for webhooks.
type Announcement struct {
	// About is the name under which the state remembers the last Day on which it was sent.
	About string
	Day   int64
	// Event is state.EventReport, state.EventOffCourse or state.EventSilent.
	Event string
	// Domain is empty for a campaign on several domains. Only recipients who see all domains are told about that.
	Domain link.Domain
	// Campaign is the one whose results for Filter are announced. It is nil for state.EventSilent, the alarm that
	// visits from an app such as WeChat have stopped coming to a domain.
	Campaign *state.Campaign
	Filter   question.Filter
}

// ReportNow returns the report that somebody has asked for. Its Day is the present second, so that it is sent even
// if another has been on the same day.
func ReportNow(c *state.Campaign, now time.Time) Announcement {
	report := aboutCampaign(c, "now", state.EventReport)
	report.Day = now.Unix()
	return report
}

// aboutCampaign returns an announcement of a whole campaign's results, without its day.
func aboutCampaign(c *state.Campaign, subject, event string) Announcement {
	itsLinks := question.Filter{Saved: c.GetName()} // A campaign is a saved choice of links.
	return Announcement{
		About:    subject + " " + c.GetName(),
		Event:    event,
		Domain:   link.Domain(c.OnDomain()),
		Campaign: c,
		Filter:   itsLinks,
	}
}

// IsWorthSending reports whether the results for an announcement about a campaign are news.
func (a *Announcement) IsWorthSending(results *campaign.Results) bool {
	isWeekly := a.Filter.From != ""
	switch {
	case a.Event == state.EventOffCourse:
		return results.Goal.OffCourse(len(results.Days))
	case isWeekly: // A campaign without an end may be long forgotten.
		return results.Now.People > 0 || results.Before.People > 0 || results.Now.Orders > 0
	default:
		return true
	}
}

// Due returns what has not been announced today, on the domains where it is late enough. If the campaigns cannot be
// read, it returns the alarms of the domains along with the error.
func Due(r raftstore.Reader, view *catalog.View, now time.Time) ([]Announcement, error) {
	zoneOf := view.TimeZones()
	var candidates []Announcement
	for domain := range view.Domains {
		alarm := Announcement{About: "silent " + string(domain), Event: state.EventSilent, Domain: domain}
		candidates = append(candidates, alarm)
	}
	campaigns, campaignsErr := reportingCampaigns(r, now)
	for _, c := range campaigns {
		candidates = append(candidates, ForCampaign(c, now.In(zoneOf(link.Domain(c.OnDomain()))))...)
	}
	var due []Announcement
	for _, candidate := range candidates {
		local := now.In(zoneOf(candidate.Domain))
		candidate.Day = link.DayOf(local)
		lastSent, err := state.Announced(r, candidate.About)
		if err != nil {
			return due, err
		}
		if lastSent < candidate.Day && local.Hour() >= firstHour {
			due = append(due, candidate)
		}
	}
	return due, campaignsErr
}

// ForCampaign returns what is announced about a campaign on the day of a time, which is in the campaign's time zone.
// That is a report on the day after its end, and while it runs, a weekly report and on other days a check of its goal.
func ForCampaign(c *state.Campaign, local time.Time) []Announcement {
	daysAgo := func(days int) string { return local.AddDate(0, 0, -days).Format(time.DateOnly) }
	today, yesterday := daysAgo(0), daysAgo(1)
	firstDay := question.FirstDay(c, local.Location())
	isRunning := firstDay < today && (c.GetEnd() == "" || c.GetEnd() >= today)
	switch {
	case c.GetEnd() == yesterday:
		return []Announcement{aboutCampaign(c, "report", state.EventReport)}
	case isRunning && local.Weekday() == reportDay:
		weekly := aboutCampaign(c, "report", state.EventReport)
		weekly.Filter.From = max(firstDay, daysAgo(daysPerWeek))
		weekly.Filter.To = yesterday
		return []Announcement{weekly}
	case isRunning && c.GetGoal() != "":
		return []Announcement{aboutCampaign(c, "course", state.EventOffCourse)}
	default:
		return nil
	}
}

// reportingCampaigns returns the campaigns whose mandates hold: their authors may still see their results. The reports
// and alarms of the others are paused.
func reportingCampaigns(r raftstore.Reader, now time.Time) ([]*state.Campaign, error) {
	all, err := state.Campaigns(r, "", 0, func(*state.Campaign) bool { return true })
	if err != nil {
		return nil, err
	}
	mandates := state.NewMandates(r, now)
	var reporting []*state.Campaign
	for i := range all {
		holds, err := mandates.Holds(all[i].Mandate())
		if err != nil {
			return nil, err
		}
		if holds {
			reporting = append(reporting, &all[i])
		}
	}
	return reporting, nil
}

// Attempts has the days on which one node has finished with announcements, by their About. The state does not know of
// those that had nothing to say, or could not be worked out.
type Attempts map[string]int64

// IsFinished reports whether the node is done with an announcement for its day.
func (a Attempts) IsFinished(announcement *Announcement) bool {
	return a[announcement.About] == announcement.Day
}

// Note records how an attempt has ended. After an error it is repeated, unless the question itself is at fault.
func (a Attempts) Note(announcement *Announcement, err error) {
	if err == nil || question.IsInvalid(err) {
		a[announcement.About] = announcement.Day
	}
}
