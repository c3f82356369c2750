package state_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

const clickDay clicks.Day = 20_000

func linkDay(slug string) clicks.Head {
	return clicks.Head{Day: clickDay, Subject: clicks.Subject{Kind: clicks.OfLink, Domain: "go.example.com", Name: slug}}
}

// clicked returns the sum of some clicks on a link.
func clicked(slug string, people, bots int) []byte {
	s := &clicks.Sum{Head: linkDay(slug)}
	for i := range people + bots {
		c := clicks.Click{Hour: i % 24, Visitor: uint32(i)}
		c.Values[clicks.Country] = "CN"
		if i >= people {
			c.Values[clicks.Bot] = "crawler"
		}
		s.Count(&c)
	}
	return s.Append(nil)
}

func progress(spool string, from, to uint64) *statepb.ClickProgress {
	return &statepb.ClickProgress{
		Spool: []byte(spool + "-0123456789abcde")[:16], From: &feedpb.ClickPosition{From: from}, To: &feedpb.ClickPosition{From: to},
	}
}

func addClicks(spools []*statepb.ClickProgress, sums ...[]byte) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_AddClicks{AddClicks: &statepb.AddClicks{Spools: spools, Sums: sums}}}
}

func compactClicks(head clicks.Head, sums uint32) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_CompactClicks{CompactClicks: &statepb.CompactClicks{
		Compactions: []*statepb.ClickCompaction{{Head: head.Append(nil), Sums: sums}},
	}}}
}

// counts checks the clicks of a link, by day and in total.
func (c *cluster) counts(slug string, people, bots uint64) {
	c.t.Helper()
	want := clicks.Count{People: people, Bots: bots}
	day, err := state.ClickDay(c, linkDay(slug))
	check(c.t, err)
	total, err := state.ClickTotal(c, linkDay(slug).Subject, clickDay)
	check(c.t, err)
	if day.Total() != want || total != want {
		c.t.Errorf("%s: the day counts %+v, the total %+v; want %+v", slug, day.Total(), total, want)
	}
}

func TestAddClicks(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	first := addClicks([]*statepb.ClickProgress{progress("a", 0, 5)}, clicked("x", 3, 1), clicked("y", 1, 0))
	c.done(first)
	c.counts("x", 3, 1)
	c.counts("y", 1, 0)

	for _, test := range []struct {
		name   string
		spools []*statepb.ClickProgress
	}{
		{"the same again", first.GetAddClicks().GetSpools()},
		{"one that overlaps", []*statepb.ClickProgress{progress("a", 4, 9)}},
		{"one with a gap", []*statepb.ClickProgress{progress("a", 6, 9)}},
		{"two spools, one of them old", []*statepb.ClickProgress{progress("b", 0, 9), progress("a", 0, 5)}},
	} {
		out := c.refused(addClicks(test.spools, clicked("x", 1, 0)), statepb.Refusal_REFUSAL_CHANGED)
		last := len(test.spools) - 1
		if at := out.GetClickPositions(); len(at) != last+1 || at[last].GetFrom() != 5 {
			t.Errorf("%s: returned the positions %v", test.name, at)
		}
	}
	c.counts("x", 3, 1)

	lost := progress("a", 8, 9)
	lost.Gap = true
	c.done(addClicks([]*statepb.ClickProgress{lost, progress("b", 0, 2)}, clicked("x", 1, 1)))
	c.counts("x", 4, 2)
	c.refused(addClicks([]*statepb.ClickProgress{lost}, clicked("x", 1, 1)), statepb.Refusal_REFUSAL_CHANGED)

	for name, op := range map[string]*statepb.Operation{
		"no sum":          addClicks([]*statepb.ClickProgress{progress("a", 9, 10)}, clicked("z", 1, 0), []byte("x")),
		"a day twice":     addClicks([]*statepb.ClickProgress{progress("a", 9, 10)}, clicked("z", 1, 0), clicked("z", 1, 0)),
		"a spool twice":   addClicks([]*statepb.ClickProgress{progress("a", 9, 10), progress("a", 10, 11)}, clicked("z", 1, 0)),
		"a nameless one":  addClicks([]*statepb.ClickProgress{{}}, clicked("z", 1, 0)),
		"too much to add": addClicks(nil, make([][]byte, state.MaxClickSums+1)...),
	} {
		c.refused(op, statepb.Refusal_REFUSAL_MALFORMED)
		if c.counts("z", 0, 0); t.Failed() {
			t.Fatalf("%s was counted", name)
		}
	}
	if at, err := state.ClickPosition(c, clicks.Spool(lost.GetSpool())); err != nil || at.From != 9 {
		t.Errorf("the spool is counted up to %+v (%v)", at, err)
	}
}

// A window may be split between two sums, and then continues there.
func TestAddClicksWithinAWindow(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	x, y := clicked("x", 1, 0), clicked("y", 2, 0)
	within := &feedpb.ClickPosition{From: 0, To: 3, After: linkDay("x").Append(nil)}
	part := progress("a", 0, 0)
	part.To = within
	c.done(addClicks([]*statepb.ClickProgress{part}, x))
	rest := progress("a", 0, 4)
	c.refused(addClicks([]*statepb.ClickProgress{rest}, x, y), statepb.Refusal_REFUSAL_CHANGED)
	rest.From = &feedpb.ClickPosition{From: 0, To: 4, After: within.GetAfter()}
	c.refused(addClicks([]*statepb.ClickProgress{rest}, y), statepb.Refusal_REFUSAL_CHANGED)
	rest.From, rest.To = within, &feedpb.ClickPosition{From: 3}
	c.done(addClicks([]*statepb.ClickProgress{rest}, y))
	c.counts("x", 1, 0)
	c.counts("y", 2, 0)
}

// The counts do not depend on when sums are compacted.
func TestCompactClicks(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	random, people, at := rand.New(rand.NewPCG(3, 4)), uint64(0), uint64(0)
	for range 60 {
		n := random.IntN(4) + 1
		c.done(addClicks([]*statepb.ClickProgress{progress("a", at, at+uint64(n))}, clicked("x", n, 0)))
		at, people = at+uint64(n), people+uint64(n)
		if random.IntN(5) == 0 {
			c.done(compactClicks(linkDay("x"), uint32(random.IntN(9)+1)))
		}
		c.counts("x", people, 0)
	}
	before, err := state.ClickDay(c, linkDay("x"))
	check(t, err)
	c.done(compactClicks(linkDay("x"), 100))
	c.done(compactClicks(linkDay("x"), 100)) // there is nothing left
	after, err := state.ClickDay(c, linkDay("x"))
	check(t, err)
	if !bytes.Equal(before.Append(nil), after.Append(nil)) {
		t.Error("compacting changed what is counted")
	}
	c.counts("x", people, 0)
	check(t, state.UncompactedClicks(c, nil, func(day state.UncompactedDay) bool {
		t.Errorf("%q is uncompacted", day.Head)
		return true
	}))
	c.refused(compactClicks(linkDay("x"), state.MaxCompactedSums+1), statepb.Refusal_REFUSAL_MALFORMED)
}

// No edge can halt nodes: a sum is either refused or can be compacted, whatever its
// counts.
func TestCompactHugeClicks(t *testing.T) {
	t.Parallel()
	for _, counts := range [][]uint64{{math.MaxUint64, 1}, {1 << 63, 1 << 63}, {1 << 62, 1 << 62, 1 << 62, 1 << 62}} {
		c := newCluster(t)
		for i, n := range counts {
			sum, err := clicks.Decode(clicked("x", 1, 1))
			check(t, err)
			for hour := range sum.Hours {
				sum.Hours[hour] = clicks.Count{Bots: n}
			}
			for list := range sum.Lists {
				sum.Lists[list].Values[0].Count = clicks.Count{Bots: n}
			}
			out := c.do(addClicks([]*statepb.ClickProgress{progress(string(rune('a'+i)), 0, 1)}, sum.Append(nil)))
			if refused := out[0].GetRefusal() != 0; refused != (n > 1<<62) {
				t.Errorf("%d clicks: %v", n, out)
			}
			c.do(compactClicks(linkDay("x"), 9))
		}
		_, err := state.ClickDay(c, linkDay("x"))
		check(t, err)
	}
}

func TestUncompactedClicks(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.done(addClicks([]*statepb.ClickProgress{progress("a", 0, 2)}, clicked("x", 1, 0), clicked("xy", 1, 0)))
	c.done(addClicks([]*statepb.ClickProgress{progress("a", 2, 3)}, clicked("x", 1, 0)))
	var sums []int
	note := func(day state.UncompactedDay) bool {
		sums = append(sums, day.Sums)
		return true
	}
	check(t, state.UncompactedClicks(c, nil, note))
	check(t, state.UncompactedClicks(c, linkDay("xy").Append(nil), note))
	if len(sums) != 3 || sums[0] != 2 || sums[1] != 1 || sums[2] != 1 {
		t.Errorf("the days have %v sums; want 2 and 1, then 1", sums)
	}
}

// Late clicks of a day that was compacted long ago are counted immediately, whichever days have
// been compacted since.
func TestClicksOfCompactedDays(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	seen := func(want uint64) {
		t.Helper()
		days, err := state.NewClickDays(c)
		check(t, err)
		day, err := days.Read(linkDay("x"), clicks.Whole)
		check(t, err)
		if day.Total().People != want {
			t.Errorf("%+v clicks are seen, want %d", day.Total(), want)
		}
	}
	later, err := clicks.Decode(clicked("x", 1, 0))
	check(t, err)
	later.Day += 5
	for n := range uint64(4) {
		c.done(addClicks([]*statepb.ClickProgress{progress("a", n, n+1)}, clicked("x", 1, 0)))
		seen(n + 1)
		c.done(addClicks([]*statepb.ClickProgress{progress("b", n, n+1)}, later.Append(nil)))
		c.done(compactClicks(linkDay("x"), 9))
		seen(n + 1)
		if n%2 == 1 {
			c.done(compactClicks(later.Head, 9))
		}
	}
}

// Days expire, totals stay.
func TestExpireClicks(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.done(addClicks([]*statepb.ClickProgress{progress("a", 0, 2)}, clicked("x", 2, 0)))
	c.done(compactClicks(linkDay("x"), 9))
	expire := func(before clicks.Day, spools int64) {
		c.done(&statepb.Operation{Operation: &statepb.Operation_ExpireClicks{
			ExpireClicks: &statepb.ExpireClicks{Before: uint32(before), SpoolsBefore: spools},
		}})
	}
	expire(clickDay, 0)
	c.counts("x", 2, 0)
	expire(clickDay+1, math.MaxInt64)
	day, err := state.ClickDay(c, linkDay("x"))
	check(t, err)
	total, err := state.ClickTotal(c, linkDay("x").Subject, clickDay)
	check(t, err)
	if day.Total() != (clicks.Count{}) || total.People != 2 {
		t.Errorf("the day has %+v, the total is %+v", day.Total(), total)
	}
	if at, err := state.ClickPosition(c, clicks.Spool(progress("a", 0, 0).GetSpool())); err != nil || at.From != 0 {
		t.Errorf("the spool is at %+v (%v)", at, err)
	}
}

// Clicks are recorded neither in the audit log nor in the changelog.
func TestClicksLeaveNoTrace(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	head, err := state.Head(c)
	check(t, err)
	command := &statepb.Command{Operations: []*statepb.Operation{addClicks([]*statepb.ClickProgress{progress("a", 0, 2)}, clicked("x", 2, 0))}}
	if !state.InBackground(command) || state.RequiredVersion(command) < state.ClicksVersion {
		t.Error("it delays other commands, or halts older nodes")
	}
	c.done(command.GetOperations()[0])
	if after, err := state.Head(c); err != nil || after != head {
		t.Errorf("it moved the head: %v became %v (%v)", head, after, err)
	}
	if state.InBackground(&statepb.Command{}) || proto.Size(command) == 0 {
		t.Error("a command without operations is held up")
	}
}

// raise raises the cluster to the latest version.
func (c *cluster) raise() {
	c.t.Helper()
	c.done(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion}}})
}

// Webhooks get events for first clicks, and for all clicks if they ask for them.
func TestClickEvents(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.raise()
	put := func(name string, events ...string) {
		c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{Webhook: &statepb.Webhook{Name: name, Events: events}}}})
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{Webhook: &statepb.Webhook{
		Name: "z", Events: state.EventTypes(), Domain: "go.example.com", Slug: "z",
	}}}})
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{Webhook: &statepb.Webhook{
		Name: "tag", Events: state.EventTypes(), Tag: "t",
	}}}})
	put("first", state.DefaultEventTypes()...)
	put("all", state.EventClicks)
	c.done(putDomain("go.example.com"))
	c.done(createLink(aliased("x", "https://example.org/", "z")), createLink(newLink("y", "https://example.org/")))
	waiting := func(name string) (events []*statepb.Event) {
		w, err := state.GetWebhook(c, name)
		check(c.t, err)
		for {
			number, event, err := state.NextEvent(c, w)
			check(c.t, err)
			if event == nil {
				return events
			}
			c.done(&statepb.Operation{Operation: &statepb.Operation_NoteDelivery{NoteDelivery: &statepb.NoteDelivery{
				Name: name, Number: number, Delivery: &statepb.Delivery{Event: event}, Done: true,
			}}})
			events = append(events, event)
			w, err = state.GetWebhook(c, name)
			check(c.t, err)
		}
	}
	waiting("first") // they were created
	c.done(addClicks([]*statepb.ClickProgress{progress("a", 0, 3)}, clicked("x", 2, 1), clicked("y", 0, 1), clicked("gone", 1, 0)))
	if events := waiting("first"); len(events) != 1 || events[0].GetType() != state.EventFirstClick || events[0].GetLinks()[0].GetSlug() != "x" {
		t.Errorf("the first click brings %v", events)
	}
	if events := waiting("all"); len(events) != 1 || len(events[0].GetLinks()) != 2 || events[0].GetLinks()[0].GetPeople() != 2 || events[0].GetLinks()[1].GetBots() != 1 {
		t.Errorf("clicks bring %v", events)
	}
	c.done(compactClicks(linkDay("x"), 1))
	c.done(addClicks([]*statepb.ClickProgress{progress("a", 3, 5)}, clicked("x", 1, 0), clicked("y", 1, 0)))
	if events := waiting("first"); len(events) != 1 || events[0].GetLinks()[0].GetSlug() != "y" {
		t.Errorf("the second clicks bring %v", events)
	}
	c.done(addClicks([]*statepb.ClickProgress{progress("a", 5, 6)}, clicked("z", 1, 0)))
	if events := waiting("first"); len(events) != 0 {
		t.Errorf("a click by way of an alias brings %v", events)
	}
	if events := waiting("tag"); len(events) != 0 {
		t.Errorf("a webhook for one tag gets %v", events)
	}
	events := waiting("z")
	for _, event := range events {
		if len(event.GetLinks()) != 1 || event.GetLinks()[0].GetSlug() != "x" {
			t.Errorf("a webhook for one link gets %v", event)
		}
	}
	if len(events) < 3 {
		t.Errorf("a webhook for one link only gets %v", events)
	}
}

// Whether a click is the first follows from the first sum with people: the other sums, of which a
// busy link has many, are not read.
func TestFirstClickReadsLittle(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{Webhook: &statepb.Webhook{
		Name: "first", Events: []string{state.EventFirstClick},
	}}}})
	c.done(putDomain("go.example.com"))
	c.done(createLink(newLink("x", "https://example.org/")))
	sum := clicked("x", 1, 0)
	c.done(addClicks([]*statepb.ClickProgress{progress("a", 0, 1)}, sum))
	var next []byte // where a second sum would be
	for item, err := range c.Scan(nil, nil) {
		check(t, err)
		if len(item.Value) > 0 && bytes.HasSuffix(sum, item.Value) && bytes.Contains(item.Key, linkDay("x").Append(nil)) {
			next = bytes.Clone(item.Key)
		}
	}
	next[len(next)-1]++
	c.Set(next, []byte("unread"))
	c.done(addClicks([]*statepb.ClickProgress{progress("a", 1, 2)}, sum))
}

// If clicks arrive faster than a webhook accepts events, waiting clicks are merged, except for the
// event that may be in flight, and other events still fit into the outbox.
func TestClickEventsAreMerged(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{Webhook: &statepb.Webhook{
		Name: "all", Events: []string{state.EventClicks, state.EventDeleted},
	}}}})
	c.done(putDomain("go.example.com"))
	c.done(createLink(newLink("x", "https://example.org/")), createLink(newLink("y", "https://example.org/")))
	at := uint64(0)
	add := func(sums ...[]byte) {
		c.done(addClicks([]*statepb.ClickProgress{progress("a", at, at+1)}, sums...))
		at++
	}
	for range 10 {
		add(clicked("x", 2, 1))
	}
	add(clicked("y", 1, 0))
	c.done(deleteLink("y", false, nil))
	add(clicked("x", 1, 0))
	var got []string
	for {
		w, err := state.GetWebhook(c, "all")
		check(t, err)
		number, event, err := state.NextEvent(c, w)
		check(t, err)
		if event == nil {
			break
		}
		said := event.GetType()
		for _, l := range event.GetLinks() {
			said += fmt.Sprintf(" %s %d+%d %s", l.GetSlug(), l.GetPeople(), l.GetBots(), l.GetUrl())
		}
		got = append(got, said)
		c.done(&statepb.Operation{Operation: &statepb.Operation_NoteDelivery{NoteDelivery: &statepb.NoteDelivery{
			Name: "all", Number: number, Delivery: &statepb.Delivery{Event: event}, Done: true,
		}}})
	}
	want := []string{"clicks x 2+1 ", "clicks x 19+9  y 1+0 ", "link.deleted y 0+0 https://example.org/"}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

// The visitor key of a past day is deleted everywhere in the state, including the changelog.
func TestVisitorKeysAreDeleted(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	old := feed.VisitorKeys{}.Renew(c.now, c.now)
	put := func(keys feed.VisitorKeys) {
		c.done(&statepb.Operation{Operation: &statepb.Operation_PutVisitorKeys{PutVisitorKeys: &statepb.PutVisitorKeys{Keys: keys.Bytes()}}})
	}
	put(old)
	c.done(putDomain("go.example.com"))
	fresh := old.Renew(c.now.Add(24*time.Hour), c.now.Add(24*time.Hour))
	put(fresh)
	found, size := map[string]bool{}, 0
	for item, err := range c.Scan(nil, nil) {
		check(t, err)
		for _, key := range slices.Concat(old, fresh) {
			if bytes.Contains(item.Value, key.Key[:]) {
				found[key.Day.String()] = true
			}
		}
		if item.Key[0] == 'C' {
			size += len(item.Value)
		}
	}
	if found[old[0].Day.String()] || len(found) != len(fresh) {
		t.Errorf("the state has the keys of %v", found)
	}
	if value, _, err := c.Get([]byte{'b'}); err != nil || binary.BigEndian.Uint64(value) != uint64(size) {
		t.Errorf("the changelog has %d bytes and says %x (%v)", size, value, err)
	}
	var last []byte // for edges that follow from the beginning
	check(t, state.Deltas(c, link.Revision{}, func(delta *feedpb.Delta) bool {
		for _, e := range delta.GetEntries() {
			if string(e.GetKey()) == feed.VisitorsKey {
				last = e.GetValue()
			}
		}
		return true
	}))
	if !bytes.Equal(last, fresh.Bytes()) {
		t.Errorf("edges have the keys %x", last)
	}
}

// There is one event for the first click of each link, whichever link had its slug before and
// whichever slug is clicked.
func TestFirstClickOfEachLink(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.raise()
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{Webhook: &statepb.Webhook{
		Name: "first", Events: []string{state.EventFirstClick},
	}}}})
	c.done(putDomain("go.example.com"), createLink(newLink("x", "https://example.org/")))
	at, sent := uint64(0), 0
	add := func(want int, sums ...[]byte) {
		t.Helper()
		c.done(addClicks([]*statepb.ClickProgress{progress("a", at, at+1)}, sums...))
		at++
		w, err := state.GetWebhook(c, "first")
		check(t, err)
		if got := int(w.Outbox.GetNext()) - 1; got != sent+want {
			t.Errorf("%d events for first clicks, want %d", got-sent, want)
		}
		sent += want
	}
	tomorrow, err := clicks.Decode(clicked("x", 1, 0))
	check(t, err)
	tomorrow.Day++
	add(0, clicked("x", 0, 1))
	add(1, clicked("x", 1, 0), tomorrow.Append(nil))
	c.done(renameLink("x", newLink("y", "https://example.org/"), nil))
	add(0, clicked("y", 1, 0))
	c.done(deleteLink("y", true, nil))
	c.done(createLink(newLink("y", "https://example.com/")))
	add(1, clicked("y", 1, 0))
	later, err := clicks.Decode(clicked("y", 0, 1)) // after that, the day of the first click has expired
	check(t, err)
	later.Day += 100
	add(0, later.Append(nil))
	add(0, clicked("y", 1, 0))
}

// Waiting clicks for a receiver that is down take a bounded amount of space per link, are all
// delivered, and are split into events with a limited number of links.
func TestClicksWaitWithinBounds(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{Webhook: &statepb.Webhook{
		Name: "all", Events: []string{state.EventClicks},
	}}}})
	c.done(putDomain("go.example.com"))
	const links, rounds = 1200, 3
	for i := range links {
		c.done(createLink(newLink(fmt.Sprintf("s%04d", i), "https://example.org/")))
	}
	at := uint64(0)
	for range rounds {
		for i := 0; i < links; i += 400 {
			var sums [][]byte
			for n := range 400 {
				sums = append(sums, clicked(fmt.Sprintf("s%04d", i+n), 1, 0))
			}
			c.done(addClicks([]*statepb.ClickProgress{progress("a", at, at+400)}, sums...))
			at += 400
		}
	}
	var sizes []int
	people := uint64(0)
	for {
		w, err := state.GetWebhook(c, "all")
		check(t, err)
		number, event, err := state.NextEvent(c, w)
		check(t, err)
		if event == nil {
			break
		}
		sizes = append(sizes, len(event.GetLinks()))
		givenUp := len(sizes) == 1 // its clicks are delivered again
		for _, l := range event.GetLinks() {
			if !givenUp {
				people += l.GetPeople()
			}
		}
		c.done(&statepb.Operation{Operation: &statepb.Operation_NoteDelivery{NoteDelivery: &statepb.NoteDelivery{
			Name: "all", Number: number, Delivery: &statepb.Delivery{Event: event, GivenUp: givenUp}, Done: true,
		}}})
	}
	if want := []int{400, 1000, 200}; !slices.Equal(sizes, want) || people != links*rounds {
		t.Errorf("events of %v links have %d clicks, want %v and %d", sizes, people, want, links*rounds)
	}
}

// Names that visitors invented are deleted with their days.
func TestNamesOfCampaignsAreDeleted(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.now = clickDay.Begin(time.UTC).Add(12 * time.Hour)
	sum := &clicks.Sum{Head: clicks.Head{Day: clickDay, Subject: clicks.Subject{Kind: clicks.OfCampaign, Domain: "go.example.com", Name: "somebody@example.org"}}}
	sum.Count(&clicks.Click{})
	add := addClicks([]*statepb.ClickProgress{progress("a", 0, 1)}, sum.Append(nil))
	add.GetAddClicks().Minute = uint32(c.now.Unix() / 60)
	c.done(add)
	c.done(compactClicks(sum.Head, 9))
	c.now = c.now.Add(5 * time.Hour)
	check(t, state.OldClickMinutes(c, c.now, nil, func(head []byte) bool {
		of, _, err := clicks.CutHead(head)
		check(t, err)
		c.done(compactClicks(of, 0))
		return true
	}))
	c.done(&statepb.Operation{Operation: &statepb.Operation_ExpireClicks{ExpireClicks: &statepb.ExpireClicks{Before: uint32(clickDay + 1)}}})
	for item, err := range c.Scan(nil, nil) {
		check(t, err)
		if bytes.Contains(item.Key, []byte("somebody")) || bytes.Contains(item.Value, []byte("somebody")) {
			t.Errorf("%q is left", item.Key)
		}
	}
}
