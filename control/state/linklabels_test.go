package state_test

import (
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// Edges get the tags and campaigns of new links at once, and those of older links bucket by bucket.
func TestLabels(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	labels := func(slug string) (said string) {
		key := link.Key{Domain: "go.example.com", Slug: link.Slug(slug)}.Bytes()
		check(t, state.Bucket(c, link.Bucket(key), func(k, value []byte) bool {
			if string(k) == string(key) {
				tags, campaign := link.Record(value).Labels()
				said = string(tags) + string(campaign)
			}
			return true
		}))
		return said
	}
	create := func(slug string) {
		l := newLink(slug, "https://example.org/"+slug)
		l.Tags, l.Campaign = []string{"spring", "tea"}, "sale"
		c.done(createLink(l))
	}
	create("old")
	if got := labels("old"); got != "" {
		t.Errorf("below its version, edges get %q", got)
	}
	c.raise()
	create("new")
	const want = "\nspring\ntea\nsale"
	if was, is := labels("old"), labels("new"); was != "" || is != want {
		t.Errorf("edges get %q of the old link, %q of the new one", was, is)
	}
	for range 3 {
		if waits, err := state.LabelsWait(c); err != nil || !waits {
			break
		}
		c.raise()
	}
	if got := labels("old"); got != want {
		t.Errorf("in the end, edges get %q of the old link", got)
	}
	if waits, err := state.LabelsWait(c); err != nil || waits {
		t.Errorf("links wait: %t, %v", waits, err)
	}
}

// A limit of a filter is leased like a quota, and anew in each period.
func TestSharedLimit(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	lease := func(of string, limit, period uint32) *feedpb.Lease {
		return c.done(&statepb.Operation{Operation: &statepb.Operation_LeaseVisits{LeaseVisits: &statepb.LeaseVisits{
			Edge: "e1", Edges: 1, Claims: []*feedpb.LeaseClaim{{Key: link.AppendDaily([]byte(of), limit, period)}},
		}}}).GetLeases()[0]
	}
	const name = "\x00tea.0.3600"
	c.done(stage("tea", "module", false))
	if l := lease(name, 2, 7); l.GetId() != 0 {
		t.Errorf("below its version: %v", l)
	}
	c.raise()
	first, second := lease(name, 2, 7), lease(name, 2, 7)
	if first.GetTo() != 1 || second.GetFrom() != 1 || second.GetTo() != 2 || !lease(name, 2, 7).GetUsedUp() {
		t.Errorf("leased %v, then %v", first, second)
	}
	if next := lease(name, 2, 8); next.GetId() == 0 || next.GetFrom() != 0 {
		t.Errorf("in the next period: %v", next)
	}
	if l := lease("\x00other.0.3600", 2, 7); l.GetId() != 0 {
		t.Errorf("for a filter that does not exist: %v", l)
	}
}
