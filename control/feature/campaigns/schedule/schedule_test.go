package schedule_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/campaigns/schedule"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// march returns an hour of a day in March 2026, whose Mondays are the 2nd, 9th and 16th.
func march(day, hour int) time.Time { return time.Date(2026, 3, day, hour, 0, 0, 0, time.UTC) }

func TestForCampaign(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, start, end, goal string
		day                    int
		want                   string
	}{
		{"before its start", "2026-03-10", "", "clicks", 9, ""},
		{"on its first day", "2026-03-09", "", "clicks", 9, ""},
		{"on its first Monday", "2026-03-05", "", "clicks", 9, "report tea 2026-03-05 2026-03-08"},
		{"on a later Monday", "2026-03-05", "", "", 16, "report tea 2026-03-09 2026-03-15"},
		{"on a Tuesday", "2026-03-05", "", "", 10, ""},
		{"on a Tuesday, with a goal", "2026-03-05", "", "clicks", 10, "course tea"},
		{"on its last day", "2026-03-05", "2026-03-10", "clicks", 10, "course tea"},
		{"on the Monday after its last day", "2026-03-01", "2026-03-08", "clicks", 9, "report tea"},
		{"after that", "2026-03-01", "2026-03-07", "clicks", 9, ""},
	} {
		saved := &state.Campaign{Campaign: &statepb.Campaign{Name: "tea", Start: c.start, End: c.end, Goal: c.goal}}
		got := ""
		for _, due := range schedule.ForCampaign(saved, march(c.day, 9)) {
			got += strings.TrimSpace(fmt.Sprintln(due.About, due.Filter.From, due.Filter.To))
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestDueOnceADay(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	put := &statepb.PutCampaign{Campaign: &statepb.Campaign{Name: "tea", Start: "2026-03-01"}}
	cluster.Do(&statepb.Operation{Operation: &statepb.Operation_PutCampaign{PutCampaign: put}})
	announce := func(now time.Time) (announced []string) {
		err := cluster.ReadLatest(t.Context(), func(r raftstore.Reader) error {
			view, err := catalog.NewCache().Read(r)
			if err != nil {
				return err
			}
			due, err := schedule.Due(r, view, now)
			for _, announcement := range due {
				operation, err := announcement.Operation(r, nil, schedule.Text{English: "news"})
				if err != nil {
					return err
				}
				cluster.Do(operation)
				announced = append(announced, announcement.About)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		return announced
	}
	alarm := "silent " + statetest.Domain
	for _, step := range []struct {
		now  time.Time
		want []string
	}{
		{march(9, 7), nil},
		{march(9, 8), []string{alarm, "report tea"}},
		{march(9, 23), nil},
		{march(10, 8), []string{alarm}},
	} {
		if got := announce(step.now); !slices.Equal(got, step.want) {
			t.Errorf("%v: %q, want %q", step.now, got, step.want)
		}
	}
}

func TestIsWorthSending(t *testing.T) {
	t.Parallel()
	saved := &state.Campaign{Campaign: &statepb.Campaign{Name: "tea", Start: "2026-03-01", Goal: "clicks"}}
	asked := schedule.ReportNow(saved, march(9, 9))
	weekly := schedule.ForCampaign(saved, march(9, 9))[0]
	course := schedule.ForCampaign(saved, march(10, 9))[0]
	expecting := func(clicks uint64) campaign.Results {
		return campaign.Results{Days: make([]campaign.Day, 10), Goal: &campaign.Goal{Target: 100, Expected: clicks}}
	}
	for name, c := range map[string]struct {
		announcement schedule.Announcement
		results      campaign.Results
		want         bool
	}{
		"asked for, though empty": {asked, campaign.Results{}, true},
		"two empty weeks":         {weekly, campaign.Results{}, false},
		"the first empty week":    {weekly, campaign.Results{Before: campaign.Sum{People: 1}}, true},
		"only an order":           {weekly, campaign.Results{Now: campaign.Sum{Orders: 1}}, true},
		"half of the goal":        {course, expecting(50), false},
		"less than half":          {course, expecting(49), true},
	} {
		if got := c.announcement.IsWorthSending(&c.results); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestOnlyPassingFailuresAreRetried(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		err     error
		retried bool
	}{
		{nil, false},
		{fmt.Errorf("count: %w", report.ErrTooLarge), false},
		{&question.ParameterError{Name: "domain"}, false},
		{&question.UnindexedError{}, true},
		{raftstore.ErrNotLeader, true},
		{context.DeadlineExceeded, true},
	} {
		attempts := schedule.Attempts{}
		today := &schedule.Announcement{About: "report tea", Day: 7}
		attempts.Note(today, c.err)
		if attempts.IsFinished(today) == c.retried {
			t.Errorf("after %v, want a retry: %v", c.err, c.retried)
		}
		if attempts.IsFinished(&schedule.Announcement{About: "report tea", Day: 8}) {
			t.Errorf("after %v, tomorrow's is left out", c.err)
		}
	}
}
