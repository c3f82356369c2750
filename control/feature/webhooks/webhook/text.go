package webhook

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"suodi/control/state/statepb"
)

const (
	// word begins every message: a robot of DingTalk or Feishu may accept only texts with a keyword.
	word = "Suodi"
	// maxText is how long a list in a message may become, in bytes.
	maxText = 1800
)

// longest is how long a robot's text may be, in bytes. WeCom refuses longer ones; the others accept
// about ten times as much.
var longest = map[string]int{WeCom: 2048, DingTalk: 6000, Feishu: 6000, Slack: 6000, Mail: 60_000}

// messageOf returns the message about an event as a chat's robot accepts it: short enough, and
// notifying nobody by mentions, since a slug may be <!channel>.
func messageOf(format string, e *statepb.Event, now time.Time) string {
	text := textOf(format, e, now)
	switch format {
	case Slack: // only these three characters are special
		return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(shortenText(text, longest[format]))
	case WeCom, Feishu: // they have tags, <@user> and <at user_id="all">, but no escapes; URLs contain no <
		text = strings.ReplaceAll(text, "<", "＜")
	}
	return shortenText(text, longest[format])
}

// textOf returns the text about an event for a chat.
func textOf(format string, e *statepb.Event, now time.Time) string {
	if len(e.GetLinks()) > 0 && len(e.GetLinks()[0].GetSlots()) > 0 {
		return word + " · " + groupsText(format, e, now)
	}
	if len(e.GetLinks()) > 0 && len(e.GetLinks()[0].GetPosts()) > 0 {
		return word + " · " + postsText(format, e)
	}
	if len(e.GetLinks()) > 0 && e.GetLinks()[0].GetText() != "" {
		if isChinese(format) {
			return word + " · " + e.GetLinks()[0].GetChinese()
		}
		return word + " · " + e.GetLinks()[0].GetText()
	}
	var b strings.Builder
	b.WriteString(word + ": " + e.GetType())
	if e.GetCount() > 1 {
		fmt.Fprintf(&b, " (%d links)", e.GetCount())
	}
	for i, l := range e.GetLinks() {
		line := fmt.Sprintf("\n%s/%s", l.GetDomain(), l.GetSlug())
		if l.GetUrl() != "" {
			line += " → " + l.GetUrl()
		}
		if l.GetPeople()+l.GetBots() > 0 {
			line += fmt.Sprintf(": %d people, %d bots", l.GetPeople(), l.GetBots())
		}
		if i > 0 && b.Len()+len(line) > maxText {
			fmt.Fprintf(&b, "\n… and %d more", e.GetCount()-uint64(i))
			break
		}
		b.WriteString(line)
	}
	return b.String()
}

// shortenText returns a text of at most the given number of bytes, which ends with … if it was cut. A
// character that consists of several runes, such as a family of emoji, is kept or left out as a whole.
func shortenText(text string, most int) string {
	const mark = "…"
	if len(text) <= most {
		return text
	}
	at := most - len(mark)
	for at > 0 && !beginsCharacter(text, at) {
		at--
	}
	return text[:at] + mark
}

// beginsCharacter reports whether a character of a text may begin at a byte.
func beginsCharacter(text string, at int) bool {
	if !utf8.RuneStart(text[at]) {
		return false
	}
	const joiner = '\u200d'
	before, _ := utf8.DecodeLastRuneInString(text[:at])
	r, _ := utf8.DecodeRuneInString(text[at:])
	if before == joiner || r == joiner || unicode.In(r, unicode.Mn, unicode.Me, unicode.Mc) || r >= 0x1f3fb && r <= 0x1f3ff { // skin colours
		return false
	}
	flags := 0 // letters of flags come in pairs
	for rest := text[:at]; isFlagLetter(r); flags++ {
		last, size := utf8.DecodeLastRuneInString(rest)
		if !isFlagLetter(last) {
			break
		}
		rest = rest[:len(rest)-size]
	}
	return flags%2 == 0
}

func isFlagLetter(r rune) bool { return r >= 0x1f1e6 && r <= 0x1f1ff }
