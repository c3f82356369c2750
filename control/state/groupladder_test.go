package state_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func leads(slug, next string, aliases ...string) *statepb.Link {
	l := liveLink(slug)
	l.Live.Next, l.Aliases = next, aliases
	return l
}

// Live codes lead from one to the next and never back; the refusal of a cycle names its links.
func TestLadder(t *testing.T) {
	c := seeded(t)
	c.done(createLink(leads("vip", "")))
	c.done(createLink(leads("flash", "vip")))
	c.done(createLink(leads("entry", "flash")))
	c.done(createLink(newLink("other", "https://example.org/")))
	out := c.refused(updateLink(leads("vip", "entry"), nil), statepb.Refusal_REFUSAL_CYCLE)
	if out.GetDetail() != "vip → entry → flash → vip" {
		t.Errorf("refused with %q", out.GetDetail())
	}
	c.refused(createLink(leads("self", "self")), statepb.Refusal_REFUSAL_CYCLE)
	c.done(updateLink(leads("vip", "other"), nil))
	ladders, err := state.Ladders(c)
	check(t, err)
	var ways []string
	for _, ladder := range ladders {
		way := ""
		for _, l := range ladder {
			way += " " + string(l.Slug)
		}
		ways = append(ways, way)
	}
	if got := strings.Join(ways, ","); got != " entry flash vip other" {
		t.Errorf("ladders:%s", got)
	}
}

// A cycle is detected whatever its length, and through aliases and folded slugs.
func TestHiddenCycle(t *testing.T) {
	c := seeded(t)
	c.done(createLink(leads("a", "old")), createLink(leads("b", "a")))
	c.refused(updateLink(leads("b", "a", "old"), nil), statepb.Refusal_REFUSAL_CYCLE)
	const ring = 40
	for i := range ring - 1 {
		c.done(createLink(leads("r"+strconv.Itoa(i), "r"+strconv.Itoa(i+1))))
	}
	c.refused(createLink(leads("r"+strconv.Itoa(ring-1), "r0")), statepb.Refusal_REFUSAL_CYCLE)
	c.done(renameLink("b", leads("c", "a"), nil), changeDomain(&statepb.Domain{Name: "go.example.com", FoldCase: true}, nil))
	c.done(createLink(leads("x", "Y")))
	c.refused(createLink(leads("y", "X")), statepb.Refusal_REFUSAL_CYCLE)
	c.refused(createLink(leads("z", "Z")), statepb.Refusal_REFUSAL_CYCLE)
}

// A domain cannot begin to fold case if that would create a cycle, and no link is lost when this is refused.
func TestFoldedCycle(t *testing.T) {
	c := seeded(t)
	c.done(createLink(leads("a", "b")), createLink(leads("B", "a")))
	folding := changeDomain(&statepb.Domain{Name: "go.example.com", FoldCase: true}, nil)
	if out := c.refused(folding, statepb.Refusal_REFUSAL_CYCLE); out.GetDetail() != "B → a → B" {
		t.Errorf("refused with %q", out.GetDetail())
	}
	c.done(updateLink(leads("a", ""), nil), folding)
	if c.link("b") == nil || c.link("a") == nil {
		t.Error("a live code is gone")
	}
}

// Daily places are renewed each day, and the counters of past days are deleted.
func TestDailyPlaces(t *testing.T) {
	c := seeded(t)
	c.done(createLink(liveLink("a", &statepb.Slot{Id: 1, Name: "anna", Url: "https://a.example/1", Daily: 2})))
	on := func(day uint32) []byte { return link.AppendDaily(slices.Clone(leasedKey), 1, day) }
	l := c.link("a")
	for day := uint32(20_000); day < 20_004; day++ {
		for i := range uint64(2) {
			if got := c.leaseOf(on(day)); got.GetFrom() != i || got.GetTo() != i+1 {
				t.Fatalf("day %d, place %d: %v", day, i, got)
			}
		}
		if got := c.leaseOf(on(day)); !got.GetUsedUp() {
			t.Errorf("day %d: a place too many: %v", day, got)
		}
	}
	for day, want := range map[int64]uint64{20_000: 0, 20_001: 0, 20_002: 2, 20_003: 2, 20_004: 0} {
		if got, _, err := state.SlotShown(c, l, &l.Live.Slots[0], day, time.Time{}); got != want || err != nil {
			t.Errorf("shown %d times on day %s, %v; want %d", got, strconv.FormatInt(day, 10), err, want)
		}
	}
}
