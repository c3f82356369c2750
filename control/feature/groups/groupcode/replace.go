package groupcode

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/feature/groups/livecode"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// Code is a new code for a group.
type Code struct {
	URL  string
	Ends *time.Time // nil: within seven days for a WeChat group, otherwise never
}

// Replacement is what staff confirm for a group.
type Replacement struct {
	// Codes has at least the group's own. Further ones are for the groups after it that wait for a code, and then for
	// new groups.
	Codes []Code
	// Members is how many the group has today; nil: counting continues.
	Members *uint32
	// Another says that the code is of a different group, so that counting starts again.
	Another bool
}

// ReplacementError refuses a replacement because of one of its fields.
type ReplacementError struct {
	Reason string // the whole sentence
	Field  string // such as codes[1].ends
	Note   string // what is wrong with the field, in a few words
	Value  any
}

func (e *ReplacementError) Error() string { return e.Reason }

// Replace gives a group its new QR code, which Inspect has accepted before. The link must have a group with that id. If
// the link has closed itself when its last group was given up, it opens again.
func Replace(r raftstore.Reader, l *link.Link, slotID uint32, replacement Replacement, now time.Time) error {
	const anyDay = 0 // The day matters only for a group with a daily limit, which is never full for good.
	_, placesLeft, err := state.SlotShown(r, l, l.Live.FindSlot(slotID), anyDay, now)
	if err != nil {
		return err
	}
	return livecode.Change(r, l, now, func(live *link.Live) error {
		if err := replacement.recount(live.FindSlot(slotID), uint32(placesLeft), now); err != nil {
			return err
		}
		codes, err := withEnds(replacement.Codes, now)
		if err != nil {
			return err
		}
		distribute(live, slotID, codes)
		return nil
	})
}

// recount sets the members of a group that has some places left. A new code must not lead to a group that is full.
func (p Replacement) recount(slot *link.Slot, left uint32, now time.Time) error {
	counted := now.UTC().Truncate(time.Second)
	switch {
	case p.Another:
		// Another group takes the slot from now on, and its members are counted anew.
		slot.Since, slot.Counted = &counted, &counted
		slot.Members = 0
		// Care is the last action that staff took because the former group was quiet, and Cared its time.
		slot.Care, slot.Cared = "", nil
	case p.Members == nil && state.HasFewPlaces(slot, left):
		return &ReplacementError{
			Reason: fmt.Sprintf("the group has few places left (%d); enter how many members it has today, or say that the code is for a different group", left),
			Field:  "members",
			Note:   "is required, unless you set another=true",
		}
	}
	if p.Members == nil {
		return nil
	}
	slot.Members = *p.Members
	slot.Counted = &counted
	if slot.Size > 0 && slot.Places() == 0 {
		return &ReplacementError{
			Reason: fmt.Sprintf("a group with %d members can no longer be joined with a code; choose another group's code", slot.Members),
			Field:  "members",
			Note:   "leaves no places",
			Value:  slot.Members,
		}
	}
	return nil
}

// withEnds returns codes in which those of WeChat groups have an end, and refuses any that has expired.
func withEnds(codes []Code, now time.Time) ([]Code, error) {
	codes = slices.Clone(codes)
	for i := range codes {
		code := &codes[i]
		if code.Ends == nil && isWeChatGroup(code.URL) {
			code.Ends = new(now.UTC().Truncate(time.Second).Add(wechatLife))
		}
		if code.Ends != nil && !code.Ends.After(now) {
			return nil, &ReplacementError{
				Reason: "the code has already expired; save the group's new code",
				Field:  fmt.Sprintf("codes[%d].ends", i),
				Note:   "is in the past",
				Value:  code.Ends,
			}
		}
	}
	return codes, nil
}

// distribute gives the first code to a group. The others go to the groups behind it that wait for one and have its
// topic, the branch or subject that visitors choose, and then to new groups that are modelled on it.
func distribute(live *link.Live, slotID uint32, codes []Code) {
	at := slices.IndexFunc(live.Slots, func(slot link.Slot) bool { return slot.ID == slotID })
	live.Slots[at].URL, live.Slots[at].Ends = codes[0].URL, codes[0].Ends
	live.Slots[at].Paused = false

	model := live.Slots[at]
	name := model.Name
	isWaiting := func(slot link.Slot) bool { return slot.URL == "" && !slot.Paused && slot.Topic == model.Topic }
	for _, code := range codes[1:] {
		at++
		if skipped := slices.IndexFunc(live.Slots[at:], isWaiting); skipped >= 0 {
			at += skipped
		} else {
			name = nextFreeName(live, name)
			added := link.Slot{Name: name, Topic: model.Topic, Size: model.Size, Daily: model.Daily}
			live.Slots = slices.Insert(live.Slots, at, added)
		}
		live.Slots[at].URL, live.Slots[at].Ends = code.URL, code.Ends
	}
}

// nextFreeName counts up from a name to one that no group has.
func nextFreeName(live *link.Live, name string) string {
	for {
		name = nextName(name)
		if !slices.ContainsFunc(live.Slots, func(slot link.Slot) bool { return slot.Name == name }) {
			return name
		}
	}
}

// nextName increments the number at the end of a group's name.
func nextName(name string) string {
	stem := strings.TrimRight(name, "0123456789")
	number, err := strconv.Atoi(name[len(stem):])
	if err != nil {
		return name + " 2"
	}
	return stem + strconv.Itoa(number+1)
}
