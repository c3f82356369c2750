// Package reach says whom a change of a link's destination does not reach. A link's url is only the last of several
// places that decide where a visitor goes: a live code's groups, a page's buttons, routes, a week, a split and app
// links all come before it. The package knows no HTTP, and nothing of filters, which may send anybody anywhere.
package reach

import (
	"reflect"
	"slices"

	"suodi/control/protocol/link"
)

// The codes of warnings.
const (
	Nobody = "reaches_nobody"
	Some   = "reaches_some"
)

// Gap is the warning that visitors will go where they went, in spite of a change.
type Gap struct {
	Code  string `json:"code" enum:"reaches_nobody,reaches_some" doc:"Whether the change reaches no visitor, or only some."`
	Field string `json:"field" doc:"The field that was changed: url or deep_links."`
	Cause string `json:"cause" enum:"live,page,split,routes,week,deep_links,preview" doc:"The field that takes precedence."`
	Text  string `json:"text" doc:"The same in words, with the way out."`
}

// detour is a field that sends visitors to other addresses than the link's url.
type detour struct {
	field     string
	addresses func(*link.Link) []string
	// nobody is the text if the detour takes all visitors; empty: it never does. some is the text otherwise.
	nobody, some string
}

// detours has those first that take all visitors.
var detours = []detour{
	{
		field: "live", addresses: groupAddresses,
		nobody: "reaches nobody while a group is open: visitors get the group's code; change the groups instead",
	},
	{
		field: "page", addresses: buttonAddresses,
		nobody: "reaches nobody while the page shows a button; change the buttons, or remove the page",
		some:   "reaches only some visitors: other buttons of the page lead where they did; change them too",
	},
	{
		field: "split", addresses: shareAddresses,
		nobody: "reaches nobody: the A/B split sends visitors elsewhere; change its destinations, or end it",
		some:   "reaches only some visitors: the A/B split sends the others where it did; change its destinations too",
	},
	{
		field: "routes", addresses: routeAddresses,
		some: "reaches only some visitors: routes send the others where they did; change them too",
	},
	{
		field: "week", addresses: weekAddresses,
		some: "reaches visitors only at some times: the weekly schedule has addresses of its own; change them too",
	},
	{
		field: "deep_links", addresses: appAddresses,
		some: "reaches only some visitors: on phones, the app links lead where they did; change them too",
	},
}

// Check returns the warning about a change from one normalized version of a link to the next; nil: there is none.
// Addresses that the same change sets are no cause for one: whoever sets them knows of them.
func Check(before, after *link.Link) *Gap {
	if before.URL != after.URL {
		if warning := checkURL(before, after); warning != nil {
			return warning
		}
	}
	return checkAppLinks(before, after)
}

// HasDetours reports whether Check can have a warning for a change that leads to this version.
func HasDetours(l *link.Link) bool {
	return l.Live != nil || l.Page != nil || l.Split != nil || l.Week != nil || len(l.Routes) > 0 || hasAppLinks(l)
}

func checkURL(before, after *link.Link) *Gap {
	for _, d := range detours {
		old, addresses := d.addresses(before), d.addresses(after)
		staying := 0
		for _, address := range addresses {
			if address != after.URL && slices.Contains(old, address) {
				staying++
			}
		}
		switch {
		case staying == 0:
		case staying == len(addresses) && d.nobody != "":
			return &Gap{Code: Nobody, Field: "url", Cause: d.field, Text: d.nobody}
		case d.some != "":
			return &Gap{Code: Some, Field: "url", Cause: d.field, Text: d.some}
		}
	}
	return nil
}

// checkAppLinks warns of app links that are set although nobody gets them, or that nobody gets from now on.
func checkAppLinks(before, after *link.Link) *Gap {
	cause := appLinksHiddenBy(after)
	isKnown := reflect.DeepEqual(before.DeepLinks, after.DeepLinks) && appLinksHiddenBy(before) != ""
	if !hasAppLinks(after) || cause == "" || isKnown {
		return nil
	}
	return &Gap{
		Code: Nobody, Field: "deep_links", Cause: cause,
		Text: "reach nobody beside an A/B split, a preview card, a page or groups; remove one or the other",
	}
}

func hasAppLinks(l *link.Link) bool { return l.DeepLinks != link.DeepLinks{} }

// appLinksHiddenBy returns the field because of which edges do not use a link's app links, if there is one.
func appLinksHiddenBy(l *link.Link) string {
	switch {
	case l.Live != nil:
		return "live"
	case l.Page != nil:
		return "page"
	case l.Split != nil:
		return "split"
	case l.Preview != nil:
		return "preview"
	}
	return ""
}

func groupAddresses(l *link.Link) (addresses []string) {
	if l.Live == nil {
		return nil
	}
	for _, slot := range l.Live.Slots {
		addresses = append(addresses, slot.URL)
	}
	return addresses
}

func buttonAddresses(l *link.Link) (addresses []string) {
	if l.Page == nil {
		return nil
	}
	for _, button := range l.Page.Buttons {
		addresses = append(addresses, button.URL)
	}
	return addresses
}

func shareAddresses(l *link.Link) (addresses []string) {
	if l.Split == nil {
		return nil
	}
	for _, share := range l.Split.Targets {
		if share.Weight > 0 {
			addresses = append(addresses, share.URL)
		}
	}
	return addresses
}

func routeAddresses(l *link.Link) (addresses []string) {
	for _, route := range l.Routes {
		addresses = append(addresses, route.To)
	}
	return addresses
}

func weekAddresses(l *link.Link) (addresses []string) {
	if l.Week == nil {
		return nil
	}
	for _, entry := range l.Week.Entries {
		if entry.URL != "" {
			addresses = append(addresses, entry.URL)
		}
	}
	return addresses
}

// appAddresses leaves out an Android app that opens the link's url, and so follows it.
func appAddresses(l *link.Link) []string {
	if appLinksHiddenBy(l) != "" {
		return nil
	}
	addresses := []string{l.DeepLinks.IOS}
	if android := l.DeepLinks.Android; android != nil {
		addresses = append(addresses, android.URL, android.Fallback)
	}
	return slices.DeleteFunc(addresses, func(address string) bool { return address == "" })
}
