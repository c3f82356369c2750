package state_test

import (
	"crypto/sha256"
	"encoding/hex"
	"testing"
	"time"

	"suodi/control/state"
	"suodi/control/state/statepb"
)

// In the morning of the domain's time zone, staff get the day's entries with the text to post; a
// paused link has none.
func TestWeekReminder(t *testing.T) {
	c := seeded(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{
		Domain: &statepb.Domain{Name: "go.example.com", Default: true, TimeZone: "Asia/Shanghai", BaseUrl: "https://s.example.com"},
	}}})
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{
		Webhook: &statepb.Webhook{Name: "h", Url: "https://hooks.example/", Events: []string{state.EventWeek}},
	}}})
	l := newLink("w", "https://example.org/")
	l.Week = &statepb.Week{Entries: []*statepb.Entry{
		{Days: []string{"mon"}, Title: "Coupon", Url: "https://example.org/c", Text: "Take it: {link}"},
		{Days: []string{"tue"}, Hours: "20:00-22:00", Title: "Show", Url: "https://example.org/s"},
	}}
	c.done(createLink(l))
	remind := func(utc string) *statepb.RemindLive {
		t.Helper()
		now, err := time.Parse(time.DateTime, utc)
		check(t, err)
		op, err := state.Reminder(c, now)
		check(t, err)
		return op
	}
	op := remind("2027-03-01 01:00:00") // nine on Monday there
	if len(op.GetLinks()) != 1 || len(op.GetLinks()[0].GetPosts()) != 1 || op.GetLinks()[0].GetPosts()[0].GetText() != "Take it: https://s.example.com/w" {
		t.Fatalf("on Monday: %v", op)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_RemindLive{RemindLive: op}})
	w, err := state.GetWebhook(c, "h")
	check(t, err)
	_, e, err := state.NextEvent(c, w)
	check(t, err)
	if e.GetType() != state.EventWeek || e.GetLinks()[0].GetPosts()[0].GetTitle() != "Coupon" {
		t.Errorf("sent %v", e)
	}
	if op := remind("2027-03-03 01:00:00"); len(op.GetLinks()) != 0 {
		t.Errorf("on Wednesday: %v", op)
	}
	l.State = 2 // paused
	c.done(updateLink(l, nil))
	if op := remind("2027-03-02 01:00:00"); len(op.GetLinks()) != 0 {
		t.Errorf("a paused link: %v", op)
	}

	// An entry for tonight is posted, although last night's has not ended yet.
	night := newLink("n", "https://example.org/")
	night.Week = &statepb.Week{Entries: []*statepb.Entry{{Days: []string{"mon", "tue", "wed"}, Hours: "21:00-10:00", Title: "Night", Url: "https://example.org/n"}}}
	c.done(createLink(night))
	if links := remind("2027-03-02 01:00:00").GetLinks(); len(links) != 1 || links[0].GetSlug() != "n" || len(links[0].GetPosts()) != 1 {
		t.Errorf("on Tuesday: %v", links)
	}
}

// The last pictures that a week no longer uses are kept for undo, and those of a deleted link are
// removed.
func TestWeekPictures(t *testing.T) {
	c := seeded(t)
	l := newLink("w", "https://example.org/")
	l.Week = &statepb.Week{Entries: []*statepb.Entry{
		{Days: []string{"mon"}, Title: "a", Url: "https://example.org/"}, {Days: []string{"tue"}, Title: "b", Url: "https://example.org/"},
	}}
	c.done(createLink(l))
	put := func(picture []byte) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_PutWeekPicture{PutWeekPicture: &statepb.PutWeekPicture{Domain: l.GetDomain(), Slug: "w", Picture: picture}}}
	}
	name := func(entry int, picture byte) string {
		sum := sha256.Sum256([]byte{picture})
		l.Week.Entries[entry].Picture = hex.EncodeToString(sum[:])
		c.done(&statepb.Operation{Operation: &statepb.Operation_UpdateLink{UpdateLink: &statepb.UpdateLink{Link: l}}})
		return l.GetWeek().GetEntries()[entry].GetPicture()
	}
	c.refused(put([]byte{0}), statepb.Refusal_REFUSAL_CHANGED)
	first := name(0, 0)
	c.done(put([]byte{0}))
	const days = 40
	for day := byte(1); day <= days; day++ {
		name(1, day)
		c.done(put([]byte{day}))
	}
	if n := c.countKeys('W'); n != 2+2+16 { // the marker, the list, and pictures in use and unused
		t.Errorf("%d pictures are kept of %d, of which two are in use", n-2, 1+days)
	}
	name(0, days)
	name(1, days+1)
	c.done(put([]byte{days + 1})) // the first one was replaced before it
	if picture, err := state.WeekPicture(c, c.link("w"), first); len(picture) != 1 || err != nil {
		t.Errorf("the picture that was replaced last is %q, %v", picture, err)
	}
	for _, picture := range [][]byte{nil, make([]byte, state.MaxWeekPicture+1)} {
		c.refused(put(picture), statepb.Refusal_REFUSAL_MALFORMED)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{Domain: l.GetDomain(), Slug: "w", Release: true}}})
	if n := c.countKeys('W'); n != 0 {
		t.Errorf("%d pictures of a deleted link are left", n)
	}
}
