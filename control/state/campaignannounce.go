package state

import (
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The types of events about campaigns and domains.
const (
	// EventReport has the report of a campaign: each Monday, and after its last day.
	EventReport = "campaign.report"
	// EventOffCourse says that a campaign will miss most of its goal.
	EventOffCourse = "campaign.off_course"
	// EventSilent says that visits from an app have stopped, which may block the domain.
	EventSilent = "app_silent"
)

func announcedKey(about string) []byte { return key(prefixCluster, []byte{'a'}, []byte(about)) }

// Announced returns the day, in Unix days, on which something was last announced; 0: never.
func Announced(r raftstore.Reader, about string) (int64, error) {
	last := &statepb.Announce{}
	_, err := getPlain(r, announcedKey(about), last)
	return last.GetDay(), err
}

// announce adds an event, once a day however many nodes propose it.
func (a *applier) announce(op *statepb.Announce) (*statepb.Outcome, error) {
	last, err := Announced(a.batch, op.GetAbout())
	if err != nil || op.GetDay() <= last {
		return a.done(), err
	}
	reported, err := a.reportedCampaign(op)
	if err != nil {
		return nil, err
	}
	l := op.GetLink()
	if reported != nil {
		if err := a.mailReport(reported, l); err != nil {
			return nil, err
		}
	}
	a.events = append(a.events, event{
		kind: op.GetType(), link: &statepb.Link{Domain: l.GetDomain(), Slug: l.GetSlug(), Title: l.GetTitle(), Tags: op.GetTags()}, english: l.GetText(), chinese: l.GetChinese(),
		campaign: reported,
	})
	return a.done(), a.setPlain(announcedKey(op.GetAbout()), &statepb.Announce{Day: op.GetDay()})
}
