package webhook

import (
	"fmt"
	"strings"
	"time"

	"suodi/control/state/statepb"
)

// groupWords are the phrases of messages about groups whose codes need attention.
type groupWords struct {
	due, unreachable               string // first line; due with the number of groups
	crowded                        string // with the number of groups that are only nearly full
	ends, ended, left, waits, more string
	clock, date                    string // layouts of a time today and of another day
}

var englishGroups = groupWords{
	due: "Group codes to replace today: %d", unreachable: "Visitors cannot join a group: check its code",
	ends: "ends %s", ended: "ended %s", left: "%d places left", waits: "has no code yet", more: "… and %d more",
	crowded: "Groups that are nearly full and need a spare group: %d",
	clock:   "today 15:04", date: "2 January 15:04",
}

var chineseGroups = groupWords{
	due: "今天有 %d 个群码要换", unreachable: "有访客反映进不了群，请检查群码",
	ends: "%s 停用", ended: "%s 已停用", left: "还剩 %d 个名额", waits: "还没有群码", more: "……还有 %d 个",
	crowded: "有 %d 个群快满了，请加备用群",
	clock:   "今天 15:04", date: "1月2日 15:04",
}

// groupsText returns a message, in a chat's language, that lists the groups whose codes need
// attention, each with the link to replace its code.
func groupsText(format string, e *statepb.Event, now time.Time) string {
	words := &englishGroups
	if isChinese(format) {
		words = &chineseGroups
	}
	count, crowded := countGroups(e, now)
	var b strings.Builder
	if e.GetType() == "live.due" {
		b.WriteString(words.head(count-crowded, crowded))
	} else {
		b.WriteString(words.unreachable)
	}
	listed := 0
	for _, l := range e.GetLinks() {
		zone, err := time.LoadLocation(l.GetTimeZone())
		if err != nil {
			zone = time.UTC
		}
		for _, s := range l.GetSlots() {
			text := "\n\n" + s.GetName()
			if l.GetTitle() != "" {
				text = "\n\n" + l.GetTitle() + " · " + s.GetName()
			}
			if why := words.why(s, now.In(zone)); why != "" {
				text += ": " + why
			}
			text += "\n" + s.GetReplaceUrl()
			if b.Len()+len(text) > maxText {
				fmt.Fprintf(&b, "\n\n"+words.more, count-listed)
				if console, _, found := strings.Cut(s.GetReplaceUrl(), "/replace#"); found {
					b.WriteString("\n" + console + "/groups")
				}
				return b.String()
			}
			b.WriteString(text)
			listed++
		}
	}
	return b.String()
}

// countGroups returns how many groups an event lists, and how many of them a new code would not help.
func countGroups(e *statepb.Event, now time.Time) (all, crowded int) {
	for _, l := range e.GetLinks() {
		for _, s := range l.GetSlots() {
			all++
			if !s.GetWaits() && !endsSoon(s, now) && s.GetLeft() > 0 {
				crowded++
			}
		}
	}
	return all, crowded
}

func endsSoon(s *statepb.EventSlot, now time.Time) bool {
	return s.GetEnds() != 0 && time.Unix(s.GetEnds(), 0).Before(now.Add(48*time.Hour))
}

// head says how many codes are to be replaced, and how many other groups are nearly full.
func (w *groupWords) head(codes, crowded int) string {
	var lines []string
	if codes > 0 || crowded == 0 {
		lines = append(lines, fmt.Sprintf(w.due, codes))
	}
	if crowded > 0 {
		lines = append(lines, fmt.Sprintf(w.crowded, crowded))
	}
	return strings.Join(lines, "\n")
}

// why returns why a group needs attention; empty: not because of its end or its places.
func (w *groupWords) why(s *statepb.EventSlot, now time.Time) string {
	ends := time.Unix(s.GetEnds(), 0).In(now.Location())
	layout := w.date
	if y, m, d := ends.Date(); y == now.Year() && m == now.Month() && d == now.Day() {
		layout = w.clock
	}
	switch {
	case s.GetWaits():
		return w.waits
	case s.GetEnds() != 0 && !ends.After(now):
		return fmt.Sprintf(w.ended, ends.Format(layout))
	case endsSoon(s, now):
		return fmt.Sprintf(w.ends, ends.Format(layout))
	case s.GetCounted():
		return fmt.Sprintf(w.left, s.GetLeft())
	}
	return ""
}
