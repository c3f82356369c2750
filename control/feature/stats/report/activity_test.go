package report_test

import (
	"testing"
	"time"

	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// TestActivity compares groups with their own last weeks.
func TestActivity(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	today := clicks.Day(20_000)
	now := today.Begin(time.UTC).Add(12 * time.Hour)
	add := &statepb.AddClicks{}
	for _, ago := range []clicks.Day{29, 22, 15, 8, 1} {
		sum := &clicks.Sum{Head: clicks.Head{Day: today - ago, Subject: clicks.Subject{Kind: clicks.OfDomain, Domain: inLondon}}}
		for source, people := range map[string][2]int{"m.active": {10, 10}, "m.quiet": {10, 4}, "m.silent": {10, 0}} {
			n := people[0]
			if ago == 1 || ago == 8 && source == "m.silent" {
				n = people[1]
			}
			for range n {
				click := clicks.Click{}
				click.Values[clicks.Source] = source
				sum.Count(&click)
			}
		}
		add.Sums = append(add.Sums, sum.Append(nil))
	}
	spool := clicks.NewSpool()
	add.Spools = []*statepb.ClickProgress{{Spool: spool[:], From: &feedpb.ClickPosition{}, To: &feedpb.ClickPosition{From: 1}}}
	c.Do(&statepb.Operation{Operation: &statepb.Operation_AddClicks{AddClicks: add}})
	recently := now.AddDate(0, 0, -3)
	for _, test := range []struct {
		name, source   string
		slot           link.Slot
		closed, leads  bool
		level, suggest string
	}{
		{name: "as usual", source: "m.active", level: "active"},
		{name: "less than half", source: "m.quiet", level: "quiet", suggest: "revive"},
		{name: "none for two weeks", source: "m.silent", level: "silent", suggest: "close"},
		{name: "none, with another group", source: "m.silent", leads: true, level: "silent", suggest: "migrate"},
		{name: "never any", source: "m.new", level: "new"},
		{name: "too young", source: "m.quiet", slot: link.Slot{Since: &recently}, level: "active"},
		{name: "paused", source: "m.quiet", slot: link.Slot{Paused: true}, level: "quiet"},
		{name: "closed", source: "m.quiet", closed: true, level: "quiet"},
		{name: "just revived", source: "m.quiet", slot: link.Slot{Care: "revive", Cared: &recently}, level: "quiet"},
	} {
		ask(t, c, func(r raftstore.Reader) error {
			got, err := report.NewGroups(r).Activity(t.Context(), report.Group{
				Domain: inLondon, Slot: &test.slot, Sources: []string{test.source}, Open: !test.closed, LeadsOn: test.leads,
			}, now)
			if got.Level != test.level || got.Suggest != test.suggest || (got.Done != nil) != (test.slot.Cared != nil) {
				t.Errorf("%s: %+v, want %s and %q", test.name, got, test.level, test.suggest)
			}
			return err
		})
	}
}
