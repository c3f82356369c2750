package state_test

import (
	"testing"

	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// However many nodes propose a report, it is sent once a day.
func TestAnnounce(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	for _, day := range []int64{20_000, 20_000, 19_999, 20_001} {
		c.Do(&statepb.Operation{Operation: &statepb.Operation_Announce{Announce: &statepb.Announce{
			About: "report spring", Day: day, Type: state.EventReport, Link: &statepb.EventLink{Domain: statetest.Domain, Title: "Spring", Text: "30 visits", Chinese: "访问 30 次"},
		}}})
	}
	var told []*statepb.Event
	if err := c.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		return state.EventsAfter(r, "", func(e *statepb.Event) bool { told = append(told, e); return true })
	}); err != nil {
		t.Fatal(err)
	}
	if len(told) != 2 || told[0].GetType() != state.EventReport || told[0].GetLinks()[0].GetChinese() != "访问 30 次" {
		t.Errorf("events: %v", told)
	}
}
