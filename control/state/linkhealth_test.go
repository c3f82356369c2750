package state_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// deliver delivers the waiting events of a webhook and returns them. The first call only creates the
// webhook.
func (c *cluster) deliver(kind string) string {
	c.t.Helper()
	w, err := state.GetWebhook(c, "w")
	check(c.t, err)
	if w == nil {
		c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{
			Webhook: &statepb.Webhook{Name: "w", Events: []string{kind}},
		}}})
		return ""
	}
	var events []string
	for {
		w, err := state.GetWebhook(c, "w")
		check(c.t, err)
		number, event, err := state.NextEvent(c, w)
		check(c.t, err)
		if event == nil {
			return strings.Join(events, " ")
		}
		events = append(events, event.GetType()+" "+event.GetLinks()[0].GetSlug())
		c.done(&statepb.Operation{Operation: &statepb.Operation_NoteDelivery{NoteDelivery: &statepb.NoteDelivery{
			Name: "w", Number: number, Delivery: &statepb.Delivery{Event: event}, Done: true,
		}}})
	}
}

// checked returns the links to be checked, by slug.
func (c *cluster) checked() map[string]state.Checked {
	c.t.Helper()
	found := map[string]state.Checked{}
	all := make([]uint16, link.Buckets)
	for bucket := range all {
		all[bucket] = uint16(bucket)
	}
	check(c.t, state.EachChecked(c, all, func(one state.Checked) bool {
		key, err := link.ParseKey(one.Key)
		check(c.t, err)
		found[string(key.Slug)] = one
		return true
	}))
	return found
}

func checked(one state.Checked, failure string) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_NoteHealth{NoteHealth: &statepb.NoteHealth{
		Checkups: []*statepb.Checkup{{Key: one.Key, Revision: feed.FromRevision(one.Revision), Failure: failure}},
	}}}
}

func (c *cluster) dead() []string {
	c.t.Helper()
	slugs, _ := c.list(state.LinkQuery{Dead: true, Limit: 10})
	return slugs
}

func TestHealth(t *testing.T) {
	c := seeded(t)
	c.done(createLink(newLink("a", "https://a.example/")))
	several := newLink("b", "https://b.example/")
	several.FallbackUrl, several.Refused = "https://over.example/", "404"
	several.DeepLinks = &statepb.DeepLinks{Ios: "https://b.example/"}
	several.Routes = []*statepb.Route{{Os: []string{"ios"}, To: "https://ios.example/"}}
	c.done(createLink(several))
	paused := newLink("c", "https://c.example/")
	paused.State = uint32(link.StatePaused)
	c.done(createLink(paused))
	if all := c.checked(); len(all) != 0 {
		t.Errorf("%v are checked, though no domain enables checks", all)
	}
	c.done(createLink(newLink("docs/*", "https://docs.example/")))
	c.done(changeDomain(&statepb.Domain{Name: "go.example.com", CheckDestinations: true}, nil))
	all := c.checked()
	if len(all) != 2 || !slices.Equal(all["a"].URLs, []string{"https://a.example/"}) {
		t.Fatalf("%v are checked", all)
	}
	if got := all["b"].URLs; !slices.Equal(got, []string{"https://b.example/", "https://over.example/", "https://ios.example/"}) {
		t.Errorf("of b %q are checked", got)
	}
	for slug, url := range map[string]string{"app": "weixin://dl/x", "home": "https://go.example.com/"} { // nothing to request
		c.done(createLink(newLink(slug, url)))
		if got := c.checked()[slug].URLs; !slices.Equal(got, []string{""}) {
			t.Errorf("of %s %q are checked", url, got)
		}
		c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{Domain: "go.example.com", Slug: slug}}})
	}
	c.deliver(state.EventDead)

	// Dead after several failed checks in a row, with one event and the time of the first failure.
	first := c.now
	for range state.DeadAfter - 1 {
		c.done(checked(all["a"], "answered 404"))
		c.now = c.now.Add(time.Hour)
	}
	if len(c.dead()) != 0 || c.checked()["a"].Failures != state.DeadAfter-1 {
		t.Errorf("dead too soon: %v", c.dead())
	}
	c.done(checked(all["a"], "answered 410"))
	c.done(checked(all["a"], "answered 410"))
	if got := c.deliver(state.EventDead); got != "link.dead a" || !slices.Equal(c.dead(), []string{"a"}) {
		t.Errorf("events %q, dead are %v", got, c.dead())
	}
	h, err := state.Health(c, c.link("a").ID)
	check(t, err)
	if h.GetReason() != "answered 410" || h.GetSince() != first.UnixNano() {
		t.Errorf("health %v", h)
	}

	// A dead link is checked again when it is changed.
	corrected := func() (keys int) {
		check(t, state.EachCorrected(c, func(one state.Checked) bool {
			keys++
			return one.URLs[len(one.URLs)-1] == "https://over.example/"
		}))
		return keys
	}
	if n := corrected(); n != 0 {
		t.Errorf("%d links were corrected without a change", n)
	}
	changed := newLink("a", "https://a.example/")
	changed.FallbackUrl = "https://over.example/"
	c.done(updateLink(changed, nil))
	if n := corrected(); n != 1 || !slices.Equal(c.dead(), []string{"a"}) {
		t.Errorf("%d links were corrected; dead are %v", n, c.dead())
	}
	all = c.checked()

	// When the destination is back, the count starts over.
	c.done(checked(all["a"], ""))
	c.done(checked(all["a"], "answered 404"))
	if len(c.dead()) != 0 || c.checked()["a"].Failures != 1 {
		t.Errorf("dead are %v, %v", c.dead(), c.checked())
	}

	// Results for an earlier version or a deleted link are ignored.
	for range state.DeadAfter {
		c.done(checked(all["b"], "answered 404"))
	}
	c.done(updateLink(newLink("b", "https://new.example/"), nil))
	if len(c.dead()) != 0 {
		t.Error("a link with a new destination is dead")
	}
	for range state.DeadAfter {
		c.done(checked(all["b"], "answered 404"))
	}
	if len(c.dead()) != 0 || c.checked()["b"].Failures != 0 {
		t.Error("a check of another version counts")
	}
	b := c.checked()["b"]
	for range state.DeadAfter {
		c.done(checked(b, "answered 404"))
	}
	c.done(deleteLink("b", false, nil))
	c.done(checked(b, "answered 404"))
	if len(c.dead()) != 0 {
		t.Error("a deleted link is dead")
	}
	if h, err := state.Health(c, c.link("a").ID); err != nil || h.GetFailures() != 1 {
		t.Errorf("health %v %v", h, err)
	}
}

func TestQuotaReached(t *testing.T) {
	c := seeded(t)
	c.deliver(state.EventQuota)
	c.done(createLink(quotaLink(2)))
	expire := &statepb.Operation{Operation: &statepb.Operation_ExpireLinks{ExpireLinks: &statepb.ExpireLinks{}}}
	look := func(when, want string) {
		t.Helper()
		if got := c.deliver(state.EventQuota); got != want {
			t.Errorf("%s: events %q, want %q", when, got, want)
		}
	}
	first, second := c.lease("e1", 1, 0), c.lease("e2", 1, 0)
	c.done(expire)
	look("both visits are leased", "")
	c.done(returnVisits("e1", first.GetId(), first.GetFrom())) // unspent
	if next, err := state.NextExpiry(c); err != nil || next == 0 {
		t.Fatalf("no further check is due: %d %v", next, err)
	}
	c.now = c.now.Add(2 * state.LeaseTime)
	c.done(expire)
	look("one is left", "")

	last := c.lease("e1", 1, 0)
	c.done(returnVisits("e1", last.GetId(), last.GetTo()))
	look("both are spent", "link.quota_reached a")
	c.lease("e1", 1, 0)
	look("another claim", "")

	c.done(updateLink(quotaLink(5), nil))
	c.lease("e1", 1, 0)
	c.lease("e2", 1, 0)
	last = c.lease("e2", 1, 0)
	c.done(returnVisits("e2", last.GetId(), last.GetTo()))
	look("another edge holds one", "")
	c.done(updateLink(quotaLink(6), nil))
	c.lease("e2", 1, 0)
	look("a larger quota", "")
	c.now = c.now.Add(2 * state.LeaseTime)
	c.done(expire)
	look("the last lease has expired", "link.quota_reached a")
	if next, err := state.NextExpiry(c); err != nil || next != 0 || second.GetId() == 0 {
		t.Errorf("another check is due at %d, %v", next, err)
	}
}
