package posting_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"suodi/control/access/auth"
	"suodi/control/feature/groups/posting"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// monday is one o'clock in the night from Sunday.
var monday = time.Date(2030, 5, 6, 1, 0, 0, 0, time.UTC)

func newWeek() *link.Week {
	return &link.Week{Entries: []link.Entry{
		{Title: "past", Date: "2030-01-01"},
		{Title: "tomorrow", Days: []string{"tue"}, URL: "https://shop.example/tue"},
		{Title: "tonight", Days: []string{"mon"}, Hours: "20:00-22:00"},
		{Title: "since yesterday", Days: []string{"sun"}, Hours: "23:00-02:00"},
	}}
}

func TestEntries(t *testing.T) {
	t.Parallel()
	week := posting.Week{Entries: posting.Entries(newWeek(), monday)}
	var got []string
	for _, entry := range week.Entries {
		got = append(got, fmt.Sprint(entry.Title, ": ", entry.Today))
	}
	want := []string{"since yesterday: true", "tonight: true", "tomorrow: false", "past: false"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if due := week.Due("23:00-02:00"); due == nil || due.Day != link.DayOf(monday)-1 {
		t.Errorf("the entry that continues from yesterday is %+v", due)
	}
	if due := week.Due(""); due != nil {
		t.Errorf("%q is due", due.Title)
	}
}

// newCluster returns a cluster with two live codes in different spaces, and a week.
func newCluster(t *testing.T, week link.Link) *statetest.Cluster {
	t.Helper()
	slots := []link.Slot{
		{ID: 1, Name: "Current", URL: "https://chat.example/current", Size: 200},
		{ID: 2, Name: "Empty", URL: "https://chat.example/empty", Size: 200},
		{ID: 3, Name: "Colleague", URL: "https://chat.example/colleague", Daily: 10},
	}
	week.Slug, week.Week = "week", newWeek()
	cluster := statetest.New(t)
	for _, l := range []link.Link{
		{Slug: "north", Space: "north", Tags: []string{"tea"}, Live: &link.Live{Slots: slices.Clone(slots)}},
		{Slug: "south", Space: "south", Live: &link.Live{Slots: slices.Clone(slots)}},
		week,
	} {
		l.Domain, l.URL = statetest.Domain, "https://shop.example/"
		if problems := l.Normalize(link.DestinationPolicy{}); len(problems) > 0 {
			t.Fatal(problems)
		}
		create := &statepb.CreateLink{Link: state.FromLink(&l)}
		cluster.Do(&statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: create}})
	}
	return cluster
}

func TestWeeksFor(t *testing.T) {
	t.Parallel()
	south := auth.Grant{See: auth.NewReach(auth.Place{Space: "south"})}
	tea := []string{"tea"}
	for _, test := range []struct {
		name  string
		week  link.Link
		grant auth.Grant
		want  string // its groups, those that it is for, and how many entries are shown
	}{
		{"for all", link.Link{}, auth.Grant{}, "[north.1 south.1] [north.1 south.1] 4"},
		{"for a tag", link.Link{Tags: tea}, auth.Grant{}, "[north.1 south.1] [north.1] 4"},
		{"in a space", link.Link{Space: "south", Tags: tea}, auth.Grant{}, "[south.1] [south.1] 4"},
		{"a hidden week shows today", link.Link{}, south, "[south.1] [south.1] 2"},
		{"for hidden groups", link.Link{Tags: tea}, south, "[south.1] [] 2"},
		{"in another space", link.Link{Space: "north"}, south, ""},
		{"hidden and paused", link.Link{State: link.StatePaused}, south, ""},
		{"on another domain", link.Link{}, auth.Grant{Domains: []string{"other.example"}}, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			got := ""
			err := newCluster(t, test.week).ReadLatest(t.Context(), func(r raftstore.Reader) error {
				view, err := catalog.NewCache().Read(r)
				if err != nil {
					return err
				}
				weeks, err := posting.WeeksFor(r, view, test.grant, monday)
				for _, week := range weeks {
					slices.Sort(week.Groups)
					slices.Sort(week.For)
					got += fmt.Sprint(week.Groups, week.For, len(week.Entries))
				}
				return err
			})
			if err != nil || got != test.want {
				t.Errorf("got %q, %v; want %q", got, err, test.want)
			}
		})
	}
}
