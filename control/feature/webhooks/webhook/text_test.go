package webhook

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"suodi/control/state/statepb"
)

// Every message begins with the same word, which a robot may ask for, and fits into what it accepts,
// however long users' texts are.
func TestMessagesAreAccepted(t *testing.T) {
	t.Parallel()
	family := strings.Repeat("👨‍👩‍👧‍👦", 500)
	for name, links := range map[string][]*statepb.EventLink{
		"test":   nil,
		"url":    {{Domain: "go.example.com", Slug: "a", Url: "https://example.org/" + strings.Repeat("x", 8000)}},
		"slug":   {{Domain: "go.example.com", Slug: strings.Repeat("<", 2000)}},
		"groups": {{Domain: "go.example.com", Slug: "a", Title: family, Slots: []*statepb.EventSlot{{Id: 1, Name: family, Waits: true}}}},
		"posts":  {{Domain: "go.example.com", Slug: "a", Posts: []*statepb.EventPost{{Title: "直播", Text: family}}}},
	} {
		for _, kind := range []string{"live.due", "live.unreachable", "week.today", "link.created"} {
			for format, most := range map[string]int{WeCom: 2048, DingTalk: 20_000, Feishu: 20_000, Slack: 40_000} {
				text := messageOf(format, &statepb.Event{Type: kind, Count: uint64(len(links)), Links: links}, time.Unix(0, 0))
				if !strings.HasPrefix(text, "Suodi") || len(text) > most || !utf8.ValidString(text) {
					t.Errorf("%s, %s to %s: %d bytes: %.60q", name, kind, format, len(text), text)
				}
			}
		}
	}
}

// A text is cut between characters as people see them.
func TestShortenText(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		text string
		most int
		want string
	}{
		{"short", 5, "short"},
		{"abcdef", 5, "ab…"},
		{"群码群码", 10, "群码…"},
		{"a👨‍👩‍👧‍👦b", 20, "a…"},
		{"ae\u0301xyz", 5, "a…"},
		{"🇩🇪🇨🇳!", 16, "🇩🇪…"},
		{"👍🏽👍🏽", 15, "👍🏽…"},
	} {
		if got := shortenText(c.text, c.most); got != c.want {
			t.Errorf("%q in %d bytes: %q, want %q", c.text, c.most, got, c.want)
		}
	}
}
