package care_test

import (
	"testing"

	"suodi/control/feature/groups/care"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/link"
)

func TestCompare(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name           string
		change         func(group, peer *care.Group)
		level, suggest string
	}{
		{"less than a quarter", func(_, _ *care.Group) {}, "quiet", "revive"},
		{"a quarter", func(group, _ *care.Group) { group.Clicks = 10 }, "active", ""},
		{"clicks that may be its own", func(group, _ *care.Group) { group.Others = 1 }, "active", ""},
		{"one day old", func(group, _ *care.Group) { group.Days = 1 }, "active", ""},
		{"still filling up", func(group, _ *care.Group) { group.People = 24 }, "active", ""},
		{"too few clicks to tell", func(group, peer *care.Group) { group.Clicks, peer.Clicks = 0, 3 }, "active", ""},
		{"another kind", func(_, peer *care.Group) { peer.Link.Live.Kind = "vip" }, "active", ""},
		{"a paused peer", func(_, peer *care.Group) { peer.Open = false }, "active", ""},
		{"paused itself", func(group, _ *care.Group) { group.Open = false }, "quiet", ""},
		{"just cared for", func(group, _ *care.Group) { group.Done = &report.Care{} }, "quiet", ""},
		{"cared for in vain", func(group, _ *care.Group) { group.Done = &report.Care{Over: true} }, "quiet", "revive"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			group, peer := activeGroup("join.1", 9), activeGroup("join.2", 40)
			test.change(&group, &peer)
			at := 1
			if test.suggest != "" {
				at = 0 // Groups with a suggestion come first.
			}
			got := care.Compare([]care.Group{peer, group})[at]
			if got.Source != group.Source || got.Level != test.level || got.Suggest != test.suggest {
				t.Errorf("%s is %s, with the suggestion %q", got.Source, got.Level, got.Suggest)
			}
		})
	}
}

func activeGroup(source string, clicks uint64) care.Group {
	return care.Group{
		Activity: report.Activity{Clicks: clicks, Level: "active"},
		Link:     &link.Link{Live: &link.Live{}},
		Source:   source,
		Days:     7,
		People:   100,
		Open:     true,
	}
}
