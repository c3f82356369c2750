package state_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func liveLink(slug string, slots ...*statepb.Slot) *statepb.Link {
	l := newLink(slug, "https://example.org/")
	l.Kind, l.Live = uint32(link.KindLive), &statepb.Live{Keep: 7, Slots: slots}
	return l
}

func (c *cluster) leaseOf(name []byte) *feedpb.Lease {
	c.t.Helper()
	return c.done(&statepb.Operation{Operation: &statepb.Operation_LeaseVisits{LeaseVisits: &statepb.LeaseVisits{
		Edge: "e1", Edges: 1, Claims: []*feedpb.LeaseClaim{{Key: name}},
	}}}).GetLeases()[0]
}

// The places of each group are counted separately, from its last count on, and stay when the live
// code is renamed.
func TestLivePlaces(t *testing.T) {
	c := seeded(t)
	since := uint32(c.now.Unix())
	one, two := &statepb.Slot{Id: 1, Name: "one", Url: "https://a.example/1", Size: 6, Members: 4, Counted: int64(since)}, &statepb.Slot{Id: 2, Name: "two", Url: "https://a.example/2", Size: 5, Counted: int64(since)}
	c.done(createLink(liveLink("a", one, two)))
	for i := range uint64(2) {
		if l := c.leaseOf(link.AppendPlaces(slices.Clone(leasedKey), 1, since)); l.GetFrom() != i || l.GetTo() != i+1 {
			t.Fatalf("place %d: %v", i, l)
		}
	}
	if l := c.leaseOf(link.AppendPlaces(slices.Clone(leasedKey), 1, since)); !l.GetUsedUp() {
		t.Errorf("a place too many: %v", l)
	}
	for name, key := range map[string][]byte{
		"another count": link.AppendPlaces(slices.Clone(leasedKey), 1, since+1), "no such group": link.AppendPlaces(slices.Clone(leasedKey), 9, since),
		"no name": append(slices.Clone(leasedKey), "\x00x"...), "the link itself": leasedKey,
	} {
		if l := c.leaseOf(key); l.GetId() != 0 {
			t.Errorf("%s: %v", name, l)
		}
	}
	shown := func(slug string, id uint32) uint64 {
		t.Helper()
		l := c.link(slug)
		n, _, err := state.SlotShown(c, l, l.Live.FindSlot(id), 0, time.Time{})
		check(t, err)
		return n
	}
	if shown("a", 1) != 2 || shown("a", 2) != 0 {
		t.Errorf("shown %d and %d times", shown("a", 1), shown("a", 2))
	}
	renamed := liveLink("b", one, two)
	c.done(&statepb.Operation{Operation: &statepb.Operation_RenameLink{RenameLink: &statepb.RenameLink{
		Domain: "go.example.com", Slug: "a", Link: renamed,
	}}})
	if shown("b", 1) != 2 {
		t.Errorf("renamed, it was shown %d times", shown("b", 1))
	}
}

// Places that an edge holds are left until it has shown the code.
func TestHeldPlaces(t *testing.T) {
	c := seeded(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion}}})
	c.done(createLink(liveLink("a", &statepb.Slot{Id: 1, Name: "one", Url: "https://a.example/1", Size: 200})))
	l, name := c.link("a"), link.AppendPlaces(slices.Clone(leasedKey), 1, 0)
	held := c.leaseOf(name)
	now := time.Unix(0, held.GetExpiresAt()).Add(-state.LeaseTime)
	for _, served := range []uint64{0, 3, 50} {
		c.done(&statepb.Operation{Operation: &statepb.Operation_LeaseVisits{LeaseVisits: &statepb.LeaseVisits{
			Edge: "e1", Edges: 1, Claims: []*feedpb.LeaseClaim{{Key: name, Lease: held.GetId(), Next: served}},
		}}})
		if shown, left, err := state.SlotShown(c, l, &l.Live.Slots[0], 0, now); shown != served || left != 200-served || err != nil {
			t.Errorf("after %d of the %d visits held, %d are shown and %d left, %v", served, held.GetTo(), shown, left, err)
		}
	}
	if shown, left, err := state.SlotShown(c, l, &l.Live.Slots[0], 0, now.Add(2*state.LeaseTime)); shown != held.GetTo() || left != 200-held.GetTo() || err != nil {
		t.Errorf("after the edge was lost, %d are shown and %d left, %v; it held %d", shown, left, err, held.GetTo())
	}
}

// events returns how many events were added to a webhook's outbox.
func (c *cluster) events(webhook string) uint64 {
	c.t.Helper()
	w, err := state.GetWebhook(c, webhook)
	check(c.t, err)
	return w.Outbox.GetNext() - 1
}

// The third report about a code sends one event.
func TestLiveReports(t *testing.T) {
	c := seeded(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{
		Webhook: &statepb.Webhook{Name: "h", Url: "https://hooks.example/", Events: []string{state.EventUnreachable, state.EventDue}},
	}}})
	slot := &statepb.Slot{Id: 1, Name: "one", Url: "https://a.example/1"}
	c.done(createLink(liveLink("a", slot)))
	report := link.AppendReports(slices.Clone(leasedKey), 1, []byte(slot.GetUrl()))
	for i := range 5 {
		want := uint64(0)
		if i >= link.SlotReports-1 {
			want = 1
		}
		if c.leaseOf(report); c.events("h") != want {
			t.Errorf("%d events after report %d", c.events("h"), i+1)
		}
	}
	w, err := state.GetWebhook(c, "h")
	check(t, err)
	_, e, err := state.NextEvent(c, w)
	check(t, err)
	if e.GetType() != state.EventUnreachable || e.GetLinks()[0].GetSlots()[0].GetName() != "one" {
		t.Errorf("sent %v", e)
	}

	// One reminder a day, even if two leaders propose it.
	remind := &statepb.Operation{Operation: &statepb.Operation_RemindLive{RemindLive: &statepb.RemindLive{
		Day: 7, Links: []*statepb.EventLink{{Domain: "go.example.com", Slug: "a", Slots: []*statepb.EventSlot{{Id: 1}}}, {Domain: "go.example.com", Slug: "b", Slots: []*statepb.EventSlot{{Id: 2}}}},
	}}}
	c.done(remind)
	c.done(remind)
	if c.events("h") != 2 {
		t.Errorf("%d events", c.events("h"))
	}
}

// One event is sent for each count when a live code has no places left.
func TestLiveFull(t *testing.T) {
	c := seeded(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{
		Webhook: &statepb.Webhook{Name: "h", Url: "https://hooks.example/", Events: []string{state.EventDue}},
	}}})
	groups := func(counted int64) []*statepb.Slot {
		return []*statepb.Slot{
			{Id: 1, Name: "one", Url: "https://a.example/1", Size: 2, Counted: 5},
			{Id: 2, Name: "two", Url: "https://a.example/2", Size: 3, Counted: counted},
			{Id: 3, Name: "waits", Size: 200},
			{Id: 4, Name: "paused", Url: "https://a.example/4", Paused: true},
			{Id: 5, Name: "north", Url: "https://a.example/5", Topic: "North"},
		}
	}
	fill := func(id, counted uint32) (last uint64) { // id of the last lease
		t.Helper()
		for range 9 {
			last = max(last, c.leaseOf(link.AppendPlaces(slices.Clone(leasedKey), id, counted)).GetId())
		}
		return last
	}
	c.done(createLink(liveLink("a", groups(5)...)))
	last := fill(1, 5)
	if c.events("h") != 0 {
		t.Error("an event while another group is open")
	}
	if fill(2, 5); c.events("h") != 1 {
		t.Fatalf("%d events when all are full", c.events("h"))
	}
	w, err := state.GetWebhook(c, "h")
	check(t, err)
	_, e, err := state.NextEvent(c, w)
	check(t, err)
	if slots := e.GetLinks()[0].GetSlots(); len(slots) != 2 || slots[0].GetName() != "two" || slots[1].GetName() != "one" {
		t.Errorf("the event has %v", slots)
	}
	// An edge returns a place of the first group, which is taken again.
	c.done(&statepb.Operation{Operation: &statepb.Operation_ReturnVisits{ReturnVisits: &statepb.ReturnVisits{
		Edge: "e1", Rests: []*feedpb.LeaseRest{{Key: link.AppendPlaces(slices.Clone(leasedKey), 1, 5), Lease: last, Next: 1}},
	}}})
	if fill(1, 5); c.events("h") != 1 {
		t.Errorf("%d events for one count", c.events("h"))
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_UpdateLink{UpdateLink: &statepb.UpdateLink{Link: liveLink("a", groups(6)...)}}})
	if fill(2, 6); c.events("h") != 2 {
		t.Errorf("%d events after the second count", c.events("h"))
	}
}

// If an app reports members of a group that visitors no longer see, no event is sent: its code need
// not be replaced.
func TestLiveFullUnseen(t *testing.T) {
	for name, test := range map[string]struct {
		hide func(c *cluster, l *statepb.Link)
		sent uint64
	}{
		"open":     {func(*cluster, *statepb.Link) {}, 1},
		"ends":     {func(c *cluster, l *statepb.Link) { l.NotAfter = c.now.Add(time.Hour).Unix() }, 1},
		"ended":    {func(c *cluster, l *statepb.Link) { l.NotAfter = c.now.Add(-time.Hour).Unix() }, 0},
		"archived": {func(_ *cluster, l *statepb.Link) { l.State = uint32(link.StateArchived) }, 0},
		"paused":   {func(_ *cluster, l *statepb.Link) { l.Live.Slots[0].Paused = true }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := seeded(t)
			c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{
				Webhook: &statepb.Webhook{Name: "h", Url: "https://hooks.example/", Events: []string{state.EventDue}},
			}}})
			l := liveLink("a", &statepb.Slot{Id: 1, Name: "one", Url: "https://a.example/1", Size: 2, Counted: 5})
			test.hide(c, l)
			c.done(createLink(l))
			c.done(&statepb.Operation{Operation: &statepb.Operation_PutGroupMembers{PutGroupMembers: &statepb.PutGroupMembers{
				Domain: "go.example.com", Slug: "a", Slot: 1, Members: []byte("member-1member-2"),
			}}})
			if got := c.events("h"); got != test.sent {
				t.Errorf("%d events, want %d", got, test.sent)
			}
		})
	}
}

func TestLiveDue(t *testing.T) {
	c := seeded(t)
	soon, later := c.now.Add(20*time.Hour).Unix(), c.now.Add(72*time.Hour).Unix()
	c.done(createLink(liveLink(
		"a",
		&statepb.Slot{Id: 9, Name: "ended", Url: "https://a.example/9", Ends: c.now.Add(-time.Hour).Unix()}, &statepb.Slot{Id: 3, Name: "waits"},
		&statepb.Slot{Id: 5, Name: "nearly full", Url: "https://a.example/5", Size: 200, Members: 180, Topic: "North"},
		&statepb.Slot{Id: 1, Name: "ends soon", Url: "https://a.example/1", Ends: soon, Topic: "South"}, &statepb.Slot{Id: 2, Name: "ends later", Url: "https://a.example/2", Ends: later, Topic: "South"},
		&statepb.Slot{Id: 4, Name: "paused", Paused: true}, &statepb.Slot{Id: 6, Name: "has places", Url: "https://a.example/6", Size: 200, Topic: "South"},
		&statepb.Slot{Id: 7, Name: "full, and another is open", Url: "https://a.example/7", Size: 200, Members: 200, Topic: "South"},
		&statepb.Slot{Id: 8, Name: "small", Url: "https://a.example/8", Size: 20, Topic: "West"},
	)))
	c.done(createLink(newLink("b", "https://example.org/")))
	codes, err := state.LiveCodes(c)
	check(t, err)
	if len(codes) != 1 {
		t.Fatalf("%d live codes", len(codes))
	}
	due, err := state.Due(c, codes[0], c.now)
	check(t, err)
	var names []string
	for _, s := range due {
		names = append(names, s.GetName())
		if crowded := state.IsCrowded(s, c.now); crowded != (s.GetName() == "nearly full") {
			t.Errorf("%s: crowded is %t", s.GetName(), crowded)
		}
	}
	if got := strings.Join(names, ", "); got != "ends soon, nearly full, ended, waits" {
		t.Errorf("due are %s", got)
	}
	for name, hide := range map[string]func(*link.Link){
		"paused": func(l *link.Link) { l.State = link.StatePaused }, "expired": func(l *link.Link) { l.NotAfter = &c.now },
	} {
		l := *codes[0]
		hide(&l)
		if due, err := state.Due(c, &l, c.now); len(due) > 0 || err != nil {
			t.Errorf("%s: %d groups are due, %v", name, len(due), err)
		}
	}
}

// Staff are reminded once a day, and have at least half a day before a code expires.
func TestLiveDueInTime(t *testing.T) {
	c := seeded(t)
	today := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	tomorrow := today.AddDate(0, 0, 1)
	for hours := range 24 {
		ends := tomorrow.Add(time.Duration(hours) * time.Hour)
		l := &link.Link{State: link.StateActive, Live: &link.Live{Slots: []link.Slot{{ID: 1, URL: "https://a.example/1", Ends: &ends}}}}
		sent := tomorrow
		if due, err := state.Due(c, l, today); err != nil {
			t.Fatal(err)
		} else if len(due) > 0 {
			sent = today
		}
		if notice := ends.Sub(sent); notice < 12*time.Hour {
			t.Errorf("staff are reminded of a code that expires at %s only %s before", ends.Format(time.TimeOnly), notice)
		}
	}
}

// Staff are reminded in the morning, in the time zone of the domain, and only once that day.
func TestReminder(t *testing.T) {
	c := seeded(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{
		Domain: &statepb.Domain{Name: "go.example.com", Default: true, TimeZone: "Asia/Shanghai"},
	}}})
	at := func(utc string) *statepb.RemindLive {
		t.Helper()
		now, err := time.Parse(time.DateTime, utc)
		check(t, err)
		op, err := state.Reminder(c, now)
		check(t, err)
		return op
	}
	if op := at("2027-03-01 02:00:00"); op != nil {
		t.Errorf("without a live code: %v", op)
	}
	c.done(createLink(liveLink("a", &statepb.Slot{Id: 1, Name: "waits"})))
	if op := at("2027-03-01 00:59:00"); op != nil {
		t.Errorf("before nine: %v", op)
	}
	op := at("2027-03-01 01:00:00")
	if len(op.GetLinks()) != 1 || op.GetLinks()[0].GetTimeZone() != "Asia/Shanghai" || len(op.GetLinks()[0].GetSlots()) != 1 {
		t.Fatalf("at nine: %v", op)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_RemindLive{RemindLive: op}})
	if op := at("2027-03-01 10:00:00"); op != nil {
		t.Errorf("again: %v", op)
	}
	if op := at("2027-03-02 01:00:00"); op == nil {
		t.Error("not on the next day")
	}
}

// Each domain's staff are reminded in their own morning of the entries of links' weeks until the
// next reminder.
func TestReminderOfWeeks(t *testing.T) {
	c := seeded(t)
	for name, zone := range map[string]string{"go.example.com": "Asia/Shanghai", "ny.example.com": "America/New_York"} {
		c.done(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{
			Domain: &statepb.Domain{Name: name, Default: name == "go.example.com", TimeZone: zone},
		}}})
	}
	week := func(domain, slug string, change func(*statepb.Link)) {
		l := newLink(slug, "https://example.org/")
		l.Domain = domain
		l.Week = &statepb.Week{}
		for _, e := range [][2]string{{"evening", "20:00-22:00"}, {"early", "07:00-08:30"}, {"all", ""}} {
			l.Week.Entries = append(l.Week.Entries, &statepb.Entry{Days: []string{"mon", "tue"}, Title: e[0], Hours: e[1], Url: "https://example.org/"})
		}
		change(l)
		c.done(createLink(l))
	}
	week("go.example.com", "w", func(*statepb.Link) {})
	week("go.example.com", "later", func(l *statepb.Link) { l.NotBefore = c.now.AddDate(9, 0, 0).Unix() })
	week("ny.example.com", "w", func(*statepb.Link) {})
	sent := func(utc string) string {
		t.Helper()
		now, err := time.Parse(time.DateTime, utc)
		check(t, err)
		op, err := state.Reminder(c, now)
		check(t, err)
		if op == nil {
			return "nothing"
		}
		c.done(&statepb.Operation{Operation: &statepb.Operation_RemindLive{RemindLive: op}})
		var posts []string
		for _, l := range op.GetLinks() {
			for _, p := range l.GetPosts() {
				posts = append(posts, fmt.Sprintf("%s %s %t", l.GetDomain()[:2], p.GetTitle(), p.GetTomorrow()))
			}
		}
		slices.Sort(posts)
		return strings.Join(posts, ", ")
	}
	for _, test := range [][2]string{
		{"2027-02-28 14:00:00", "go early true"}, // a Sunday: ten in the evening, and nine in the morning
		{"2027-02-28 14:00:00", "ny early true"},
		{"2027-03-01 01:00:00", "go all false, go early true, go evening false"}, // a Monday
		{"2027-03-01 01:00:00", "nothing"},
		{"2027-03-01 14:00:00", "ny all false, ny early true, ny evening false"},
		{"2027-03-01 14:00:00", "nothing"},
		{"2027-03-02 01:00:00", "go all false, go evening false"},
	} {
		if got := sent(test[0]); got != test[1] {
			t.Errorf("at %s: %s, want %s", test[0], got, test[1])
		}
	}
}

// A reminder that is too large for one command is split, without repeating links.
func TestReminderInParts(t *testing.T) {
	c := seeded(t)
	const links = 300
	for i := range links {
		l := newLink(fmt.Sprintf("w%03d", i), "https://example.org/")
		l.Week = &statepb.Week{Entries: []*statepb.Entry{{Days: []string{"mon"}, Title: "a", Url: "https://example.org/", Text: strings.Repeat("好", 500)}}}
		c.done(createLink(l))
	}
	now := time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)
	sent := map[string]int{}
	parts := 0
	for {
		op, err := state.Reminder(c, now)
		check(t, err)
		if op == nil {
			break
		}
		parts++
		for _, l := range op.GetLinks() {
			sent[l.GetSlug()]++
		}
		for range 2 { // by two leaders
			c.done(&statepb.Operation{Operation: &statepb.Operation_RemindLive{RemindLive: op}})
		}
	}
	if parts != 2 || len(sent) != links {
		t.Errorf("%d parts have %d links", parts, len(sent))
	}
	for slug, times := range sent {
		if times != 1 {
			t.Errorf("%s is sent %d times", slug, times)
		}
	}
}

// countKeys returns the number of keys with a prefix.
func (c *cluster) countKeys(prefix byte) (n int) {
	c.t.Helper()
	for item, err := range c.Scan([]byte{prefix}, []byte{prefix + 1}) {
		check(c.t, err)
		if len(item.Key) > 1 {
			n++
		}
	}
	return n
}

// The counters of groups and the index of staff links are deleted when neither the link nor a
// stored version of it needs them.
func TestLiveLeavesNothing(t *testing.T) {
	c := seeded(t)
	const counters, tended = 'q', 'j'
	slot := func(counted int) *statepb.Slot {
		return &statepb.Slot{Id: 1, Name: "one", Url: "https://a.example/1", Size: 5, Counted: int64(counted)}
	}
	live := func(slug string, counted int) *statepb.Link {
		l := liveLink(slug, slot(counted))
		l.LastSlot = 1
		return l
	}
	update := func(l *statepb.Link) {
		c.done(&statepb.Operation{Operation: &statepb.Operation_UpdateLink{UpdateLink: &statepb.UpdateLink{Link: l}}})
	}
	c.done(createLink(live("a", 1)))
	for counted := 1; counted <= state.MaxVersions+50; counted++ {
		update(live("a", counted))
		c.leaseOf(link.AppendPlaces(slices.Clone(leasedKey), 1, uint32(counted)))
	}
	if n := c.countKeys(counters); n < state.MaxVersions || n > state.MaxVersions+20 {
		t.Errorf("%d counters of a group that is counted for the %dth time, of which %d are kept", n, state.MaxVersions+50, state.MaxVersions)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_RenameLink{RenameLink: &statepb.RenameLink{Domain: "go.example.com", Slug: "a", Link: live("b", 1)}}})
	if n := c.countKeys(tended); n != 1 {
		t.Errorf("renamed, %d staff links are indexed", n)
	}
	remove := &statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{Domain: "go.example.com", Slug: "b"}}}
	c.done(remove)
	if n := c.countKeys(tended); n != 0 {
		t.Errorf("in the trash, %d staff links are indexed", n)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_RestoreLink{RestoreLink: &statepb.RestoreLink{Domain: "go.example.com", Slug: "b"}}})
	if codes, err := state.LiveCodes(c); len(codes) != 1 || err != nil {
		t.Errorf("restored, there are %d live codes: %v", len(codes), err)
	}
	plain := newLink("b", "https://example.org/")
	plain.LastSlot = 1
	update(plain)
	c.done(remove)
	c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{Domain: "go.example.com", Slug: "b", Purge: true}}})
	if n, m := c.countKeys(counters), c.countKeys(tended); n+m != 0 {
		t.Errorf("of a live code that became a link and was purged, %d counters and %d index entries are left", n, m)
	}
}
