package link_test

import (
	"fmt"
	"testing"
	"time"

	"suodi/control/protocol/link"
)

// Each step changes the topics of the three groups of a live code.
func TestFormerTopics(t *testing.T) {
	t.Parallel()
	before := &link.Link{}
	for _, step := range []struct {
		topics [3]string
		want   string
	}{
		{[3]string{"North", "North", "South"}, "[]"},
		{[3]string{"North", "East", "South"}, "[]"}, // North still has a group.
		{[3]string{" Gate ", "East", "South"}, "[{North Gate}]"},
		{[3]string{"Tower", "East", "South"}, "[{North Tower} {Gate Tower}]"},
		{[3]string{"North", "East", "South"}, "[{Gate North} {Tower North}]"},
		{[3]string{"North", "South", "East"}, "[{Gate North} {Tower North}]"},
		{[3]string{"", "South", "East"}, "[]"},
	} {
		l := &link.Link{Domain: "go.example.com", Slug: "chain", URL: "https://example.org/", Live: &link.Live{}}
		for i, topic := range step.topics {
			l.Live.Slots = append(l.Live.Slots, link.Slot{ID: uint32(i + 1), Topic: topic})
		}
		l.InheritLive(before, time.Now())
		if problems := l.Normalize(link.DestinationPolicy{}); len(problems) > 0 {
			t.Fatal(problems)
		}
		if got := fmt.Sprint(l.Live.FormerTopics); got != step.want {
			t.Errorf("%q: got %s, want %s", step.topics, got, step.want)
		}
		before = l
	}
}
