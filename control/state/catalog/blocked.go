package catalog

import (
	"fmt"
	"slices"

	"suodi/control/protocol/link"
)

// checkBlocked refuses addresses that are on a block list, except those that the link had
// before.
func (v *View) checkBlocked(l *link.Link, had []string) (problems link.Problems) {
	EachAddress(l, func(field, url string) {
		rule, from, to := v.blocked.Match([]byte(url))
		if rule == nil || slices.Contains(had, url) {
			return
		}
		problems = append(problems, &link.FieldError{
			Field: field, Value: url, Reason: fmt.Sprintf("points to %s, which is on the block list %s", url[from:to], rule.List),
			Hint: "choose another destination",
		})
	})
	return problems
}

// IsBlocked reports whether an address is on a block list.
func (v *View) IsBlocked(url string) bool {
	rule, _, _ := v.blocked.Match([]byte(url))
	return rule != nil
}

// EachAddress calls yield with every address that a link leads to or shows, and the name of its
// field; the address is "" for fields that the link does not use.
func EachAddress(l *link.Link, yield func(field, url string)) {
	yield("url", l.URL)
	yield("fallback_url", l.FallbackURL)
	yield("refused", l.Refused)
	yield("deep_links.ios", l.DeepLinks.IOS)
	if a := l.DeepLinks.Android; a != nil {
		yield("deep_links.android.url", a.URL)
		yield("deep_links.android.fallback", a.Fallback)
	}
	for i := range l.Routes {
		yield(fmt.Sprintf("routes[%d].to", i), l.Routes[i].To)
	}
	if l.Split != nil {
		for i := range l.Split.Targets {
			yield(fmt.Sprintf("split.targets[%d].url", i), l.Split.Targets[i].URL)
		}
	}
	if l.Week != nil {
		for i := range l.Week.Entries {
			yield(fmt.Sprintf("week.entries[%d].url", i), l.Week.Entries[i].URL)
		}
	}
	if l.Page != nil {
		for i := range l.Page.Buttons {
			yield(fmt.Sprintf("page.buttons[%d].url", i), l.Page.Buttons[i].URL)
		}
	}
	if l.Live != nil {
		for i := range l.Live.Slots {
			yield(fmt.Sprintf("live.slots[%d].url", i), l.Live.Slots[i].URL)
		}
	}
}
