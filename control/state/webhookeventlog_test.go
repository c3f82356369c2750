package state_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"suodi/control/state"
	"suodi/control/state/statepb"
)

func putHook(name string, keepOrder bool) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{
		Webhook: &statepb.Webhook{Name: name, Url: "https://hooks.example/", Events: state.DefaultEventTypes()}, KeepOrder: keepOrder,
	}}}
}

// logged returns the events after an id as their types and slugs, and the id of the last.
func (c *cluster) logged(after string) (events, last string) {
	c.t.Helper()
	check(c.t, state.EventsAfter(c, after, func(e *statepb.Event) bool {
		events += fmt.Sprintf(" %s %s", strings.TrimPrefix(e.GetType(), "link."), e.GetLinks()[0].GetSlug())
		last = e.GetId()
		return true
	}))
	return strings.TrimSpace(events), last
}

// The log has what webhooks get, under the same ids, in the order in which it happened.
func TestEventLog(t *testing.T) {
	c := confirmed(t)
	c.done(putHook("h", true))
	_, start := c.logged("")
	c.done(createLink(newLink("a", "https://example.org/")), createLink(newLink("b", "https://example.org/")))
	c.done(createLink(newLink("c", "https://example.org/")))
	events, last := c.logged(start)
	if events != "created a created b created c" {
		t.Errorf("logged %q", events)
	}
	w, err := state.GetWebhook(c, "h")
	check(t, err)
	waiting, err := state.WaitingEvents(c, w, 0, 100)
	check(t, err)
	if len(waiting) != 3 || waiting[2].Event.GetId() != last || !w.GetParallel() {
		t.Fatalf("%v wait, and the log ends with %s", waiting, last)
	}
	if events, _ := c.logged(waiting[0].Event.GetId()); events != "created b created c" {
		t.Errorf("after the first: %q", events)
	}
	if id, err := state.LastEvent(c); id != last || err != nil {
		t.Errorf("the newest is %s, %v", id, err)
	}
	for id, want := range map[string]error{
		"0000000000000-link.created-0": state.ErrEventGone,  // from before the log
		"vvvvvvvvvvvvv-link.created-0": state.ErrEventGone,  // from before a restore
		"hello":                        state.ErrBadEventID, //
		last[:13] + "-link.eaten-1":    state.ErrBadEventID,
	} {
		if err := state.EventsAfter(c, id, func(*statepb.Event) bool { return true }); !errors.Is(err, want) {
			t.Errorf("after %s: %v, want %v", id, err, want)
		}
	}
}

// Many events of a command are one, whose links are all in the log.
func TestCombinedEvents(t *testing.T) {
	c := confirmed(t)
	var operations []*statepb.Operation
	for i := range 40 {
		operations = append(operations, createLink(newLink(fmt.Sprintf("x%d", i), "https://example.org/")))
	}
	c.done(operations...)
	var last *statepb.Event
	check(t, state.EventsAfter(c, "", func(e *statepb.Event) bool { last = e; return true }))
	if last.GetCount() != 40 || len(last.GetLinks()) != 16 || len(last.GetAll()) != 1 || len(last.GetAll()[0].GetSlugs()) != 40 {
		t.Errorf("%v", last)
	}
	// Who got single ones for some of them gets the whole again.
	if events, _ := c.logged(last.GetId()[:14] + "link.created-7"); events != "created x0" {
		t.Errorf("after a part: %q", events)
	}
}

// Old events leave the log, and only the last of their ids still has a complete answer.
func TestEventsExpire(t *testing.T) {
	c := confirmed(t)
	c.done(createLink(newLink("old", "https://example.org/")))
	_, older := c.logged("")
	c.done(createLink(newLink("last", "https://example.org/")))
	_, removed := c.logged("")
	c.pass(state.KeepEvents + time.Hour)
	c.done(createLink(newLink("new", "https://example.org/")))
	if events, _ := c.logged(""); events != "created new" {
		t.Errorf("%q are kept", events)
	}
	if events, _ := c.logged(removed); events != "created new" {
		t.Errorf("after the last that was removed: %q", events)
	}
	if err := state.EventsAfter(c, older, func(*statepb.Event) bool { return true }); !errors.Is(err, state.ErrEventGone) {
		t.Errorf("after an older one: %v", err)
	}
}

// Events of a webhook may be removed in any order. Two leaders may remove the same one, and those of a
// deleted webhook remove none of its successor's.
func TestNoteDeliveries(t *testing.T) {
	c := confirmed(t)
	c.done(putHook("h", true))
	for _, slug := range []string{"a", "b", "c", "d"} {
		c.done(createLink(newLink(slug, "https://example.org/")))
	}
	hook, err := state.GetWebhook(c, "h")
	check(t, err)
	note := func(made int64, delivered, givenUp []uint64) string {
		c.do(&statepb.Operation{Operation: &statepb.Operation_NoteDeliveries{NoteDeliveries: &statepb.NoteDeliveries{
			Name: "h", CreatedAt: made, Delivered: delivered, GivenUp: givenUp, Deliveries: []*statepb.Delivery{{Event: &statepb.Event{Id: "x"}}},
		}}})
		w, err := state.GetWebhook(c, "h")
		check(t, err)
		return fmt.Sprintf("%d wait, %d done, %d given up, bytes %t", w.Waiting(), w.Outbox.GetDone(), w.Outbox.GetGivenUp(), w.Outbox.GetBytes() > 0)
	}
	made := hook.GetCreatedAt()
	for _, test := range []struct {
		made               int64
		delivered, givenUp []uint64
		want               string
	}{
		{made, []uint64{3}, nil, "3 wait, 0 done, 0 given up, bytes true"},
		{made, []uint64{3, 9}, nil, "3 wait, 0 done, 0 given up, bytes true"},
		{made - 1, []uint64{1}, nil, "3 wait, 0 done, 0 given up, bytes true"},
		{made, []uint64{1}, []uint64{2}, "1 wait, 3 done, 1 given up, bytes true"},
		{made, []uint64{4}, nil, "0 wait, 4 done, 1 given up, bytes false"},
	} {
		if got := note(test.made, test.delivered, test.givenUp); got != test.want {
			t.Errorf("after removing %v and %v: %s, want %s", test.delivered, test.givenUp, got, test.want)
		}
	}
}

// An event that is being sent is known, with the time when that began, until a note no longer names it.
func TestSending(t *testing.T) {
	c := confirmed(t)
	c.done(putHook("h", true))
	since := int64(0)
	for i, sending := range []uint64{4, 4, 0, 4} {
		c.now = c.now.Add(time.Second)
		hook, err := state.GetWebhook(c, "h")
		check(t, err)
		c.done(&statepb.Operation{Operation: &statepb.Operation_NoteDeliveries{NoteDeliveries: &statepb.NoteDeliveries{Name: "h", CreatedAt: hook.GetCreatedAt(), Sending: sending}}})
		hook, err = state.GetWebhook(c, "h")
		check(t, err)
		if at := hook.Outbox.GetSendingAt(); hook.Outbox.GetSending() != sending || (at == since) != (i == 1) {
			t.Errorf("note %d: %v", i, hook.Outbox)
		}
		since = hook.Outbox.GetSendingAt()
	}
}
