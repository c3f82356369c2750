package edge_test

import (
	"strings"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// A branch's poster outlives its name, and its visitors learn where they are, and what to do if it is full.
func TestBranches(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	putLink(t, server, "live", func(f *link.RecordFields) {
		f.Kind = link.KindLive
		f.Live = &link.LiveFields{
			Title: "Bakery", Keep: 7, FormerTopics: []link.FormerTopic{{Name: "Old gate", Topic: "North"}},
			Slots: []link.SlotFields{
				{ID: 1, Topic: "North", URL: "https://chat.example/north"},
				{ID: 2, Topic: "South", URL: "https://chat.example/south", Size: 200, Members: 200},
			},
		}
	})
	north, south := topicName("North"), topicName("South")
	const full = "The group of South is full. Ask the staff there to add you"
	for query, want := range map[string]string{
		"?_s=Old+gate":      `src="?_g=code.` + north,
		"?_s=North":         "North · Bakery",
		"?_s=South":         full,
		"":                  `href="?_g=` + south,
		"?_g=" + south:      full,
		"?_g=code." + south: "This group is full or closed.",
		"?_g=code.12345":    "This group is full or closed.",
	} {
		if page := fetch(t, server, "/live"+query, request{}).body; !strings.Contains(page, want) {
			t.Errorf("%q lacks %q:\n%s", query, want, page)
		}
	}
}
