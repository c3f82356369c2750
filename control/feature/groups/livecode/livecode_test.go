package livecode_test

import (
	"errors"
	"testing"
	"time"

	"suodi/control/feature/groups/livecode"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

var now = time.Date(2030, 5, 6, 12, 0, 0, 0, time.UTC)

// world is a cluster with the live code "join", which has two groups and leads to the link "shop".
type world struct {
	*statetest.Cluster
	t *testing.T
}

func newWorld(t *testing.T, next link.Slug) world {
	t.Helper()
	w := world{Cluster: statetest.New(t), t: t}
	w.AddLink("shop", "https://shop.example/")
	w.AddLink("join", "https://shop.example/full")
	w.change(func(_ raftstore.Reader, l *link.Link) error {
		l.Kind = link.KindLive
		l.Live = &link.Live{Keep: 7, Next: next, Slots: []link.Slot{
			{ID: 1, Name: "One", URL: "https://chat.example/1"},
			{ID: 2, Name: "Two", URL: "https://chat.example/2"},
		}}
		return nil
	})
	return w
}

func (w world) read(read func(raftstore.Reader, *link.Link) error) (l *link.Link) {
	w.t.Helper()
	err := w.ReadLatest(w.t.Context(), func(r raftstore.Reader) (err error) {
		l, err = state.GetLink(r, link.Key{Domain: statetest.Domain, Slug: "join"})
		if err != nil {
			return err
		}
		return read(r, l)
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return l
}

// change stores what a rule makes of the live code, and returns the state that it has then.
func (w world) change(rule func(raftstore.Reader, *link.Link) error) link.State {
	w.t.Helper()
	l := w.read(rule)
	update := &statepb.UpdateLink{Link: state.FromLink(l)}
	w.Do(&statepb.Operation{Operation: &statepb.Operation_UpdateLink{UpdateLink: update}})
	return l.State
}

func (w world) update(slotID uint32, settings livecode.Settings) link.State {
	w.t.Helper()
	return w.change(func(r raftstore.Reader, l *link.Link) error {
		return livecode.Update(r, l, slotID, settings, now)
	})
}

func TestClosing(t *testing.T) {
	t.Parallel()
	giveUp := livecode.Settings{Care: new("close")}
	for _, test := range []struct {
		name string
		next link.Slug
		last livecode.Settings
		want link.State
	}{
		{"the last group is given up", "shop", giveUp, link.StateArchived},
		{"there is no successor", "", giveUp, link.StateActive},
		{"the last group is only paused", "shop", livecode.Settings{Paused: new(true)}, link.StateActive},
		{"the last group is revived", "shop", livecode.Settings{Care: new(livecode.Revive)}, link.StateActive},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, test.next)
			if got := w.update(1, giveUp); got != link.StateActive {
				t.Errorf("with a group left it is %v", got)
			}
			if got := w.update(2, test.last); got != test.want {
				t.Errorf("it is %v, want %v", got, test.want)
			}
			if got := w.update(1, livecode.Settings{Paused: new(false)}); got != link.StateActive {
				t.Errorf("with a group that takes visitors again it is %v", got)
			}
		})
	}
}

func TestClosedByHandStaysClosed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "shop")
	w.update(1, livecode.Settings{Paused: new(true)})
	w.update(2, livecode.Settings{Paused: new(true)})
	w.change(func(_ raftstore.Reader, l *link.Link) error {
		l.State = link.StateArchived
		return nil
	})
	if got := w.update(1, livecode.Settings{Paused: new(false)}); got != link.StateArchived {
		t.Errorf("it is %v", got)
	}
}

func TestStatuses(t *testing.T) {
	t.Parallel()
	const url = "https://chat.example/g"
	tests := []struct {
		slot    link.Slot
		want    livecode.State
		current bool
	}{
		{link.Slot{Name: "paused without a code", Paused: true}, livecode.Paused, false},
		{link.Slot{Name: "without a code"}, livecode.Waiting, false},
		{link.Slot{Name: "ends this instant", URL: url, Ends: &now}, livecode.Ended, false},
		{link.Slot{Name: "full", URL: url, Size: 200, Members: 200}, livecode.Full, false},
		{link.Slot{Name: "first of a topic", URL: url, Topic: "tea", Size: 200}, livecode.Open, true},
		{link.Slot{Name: "second of a topic", URL: url, Topic: "tea"}, livecode.Open, false},
		{link.Slot{Name: "first for all", URL: url, Ends: new(now.Add(time.Second))}, livecode.Open, true},
		{link.Slot{Name: "behind one for all", URL: url, Topic: "cups"}, livecode.Open, false},
	}
	var statuses []livecode.Status
	newWorld(t, "").read(func(r raftstore.Reader, l *link.Link) error {
		l.Live.Slots = nil
		for i, test := range tests {
			test.slot.ID = uint32(i + 1)
			l.Live.Slots = append(l.Live.Slots, test.slot)
		}
		view, err := catalog.NewCache().Read(r)
		if err != nil {
			return err
		}
		statuses, err = livecode.Statuses(r, view, l, now)
		return err
	})
	for i, test := range tests {
		if got := statuses[i]; got.State != test.want || got.Current != test.current {
			t.Errorf("%s: %s, current %t; want %s, %t", got.Name, got.State, got.Current, test.want, test.current)
		}
	}
}

func TestFillKind(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "")
	for _, test := range []struct {
		kind, given string
		lasts       int
		pass        bool
	}{
		{kind: " paid ", given: `{}`, pass: true},
		{kind: "paid", given: `{"live": {"pass": false}}`},
		{kind: "flash", given: `{}`, lasts: 72},
		{kind: "flash", given: `{"live": {"lasts": 0}}`},
		{kind: "book club", given: `{}`},
	} {
		live := &link.Live{Kind: test.kind}
		w.read(func(r raftstore.Reader, _ *link.Link) error {
			presets, err := livecode.Presets(r, func(*state.Template) bool { return true })
			return errors.Join(err, livecode.FillKind(presets, live, []byte(test.given)))
		})
		if live.Lasts != test.lasts || live.Pass != test.pass {
			t.Errorf("%q with %s lasts %d hours, pass %t", test.kind, test.given, live.Lasts, live.Pass)
		}
	}
}
