package clicks_test

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"suodi/control/protocol/clicks"
)

func TestRecent(t *testing.T) {
	t.Parallel()
	const today = 20_000
	var r clicks.Recent
	for _, add := range []struct {
		day          uint32
		people, bots uint64
	}{{today - 1, 1, 0}, {today - 70, 9, 9}, {today - 5, 0, 3}, {today, 300, 2}, {today - 61, 7, 0}, {today - 62, 8, 0}, {today - 1, 1, 0}, {today + 9, 0, 0}} {
		r.Add(add.day, today+1, clicks.Count{People: add.people, Bots: add.bots}, clicks.RecentDays)
		var err error
		if r, err = clicks.DecodeRecent(r.Append(nil)); err != nil {
			t.Fatal(err)
		}
	}
	for _, test := range []struct {
		from, to     uint32
		people, bots uint64
	}{{today, today, 300, 2}, {today - 5, today - 1, 2, 3}, {0, today + 5, 309, 5}, {today + 1, today + 5, 0, 0}, {today - 90, today - 62, 0, 0}} {
		got, err := clicks.CountRecent(r.Append(nil), test.from, test.to)
		if want := (clicks.Count{People: test.people, Bots: test.bots}); err != nil || got != want {
			t.Errorf("%d to %d days from today: %+v (%v), want %+v", int(test.from)-int(today), int(test.to)-int(today), got, err, want)
		}
	}
	r.Add(today+500, today+500, clicks.Count{Bots: 1}, clicks.RecentDays)
	b := r.Append(nil)
	if len(b) != 6 {
		t.Errorf("%d bytes for one day", len(b))
	}
	if clicked, err := clicks.ClickedBefore(b); err != nil || !clicked {
		t.Errorf("the people who clicked before that day are forgotten (%v)", err)
	}
	for _, bad := range []string{"", "xyz", "xxxx\x80", "xxxx\x03", "xxxx\x03\x80", "\x00\x00\x00\x00\x02\x02"} {
		if r, err := clicks.DecodeRecent([]byte(bad)); err == nil {
			t.Errorf("%q is read as %+v", bad, r)
		}
	}
}

// A clock that was ahead for a moment only loses the counts that it cut off, and later clicks count.
func TestRecentFromTheFuture(t *testing.T) {
	t.Parallel()
	const today, keep = 20_000, clicks.RecentDays
	one := clicks.Count{People: 1}
	for ahead, want := range map[uint32]uint64{3: 4, 400: 2} {
		var r clicks.Recent
		r.Add(today-keep+2, today+1, one, keep) // three days ahead cut it off
		r.Add(today-1, today+1, one, keep)
		r.Add(today, today+1, one, keep)
		r.Add(today+ahead, today+ahead+1, one, keep) // the clock is wrong
		r.Add(today, today+1, one, keep)
		r.Add(today+1, today+1, one, keep)
		got, err := clicks.CountRecent(r.Append(nil), 0, today+ahead)
		if err != nil || got.People != want {
			t.Errorf("%d days ahead: %d clicks are left (%v), want %d", ahead, got.People, err, want)
		}
	}
}

// AppendRecent is equivalent to decoding, adding and encoding.
func TestAppendRecent(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	var encoded []byte
	for i := range 2000 {
		var r clicks.Recent
		var err error
		if i > 0 {
			r, err = clicks.DecodeRecent(encoded)
		}
		if err != nil {
			t.Fatal(err)
		}
		at, latest := uint32(20_000+i/20-random.IntN(3)*random.IntN(70)), uint32(20_001+i/20)
		if random.IntN(100) == 0 {
			at, latest = at+30, latest+30 // a clock is wrong
		}
		count := clicks.Count{People: uint64(random.IntN(3) * random.IntN(100)), Bots: uint64(random.IntN(2))}
		r.Add(at, latest, count, clicks.RecentDays)
		if encoded, err = clicks.AppendRecent(nil, encoded, at, latest, count, clicks.RecentDays); err != nil || !bytes.Equal(encoded, r.Append(nil)) {
			t.Fatalf("%+v on day %d makes %x (%v), want %x", count, at, encoded, err, r.Append(nil))
		}
	}
}
