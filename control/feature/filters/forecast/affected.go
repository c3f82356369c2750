package forecast

import (
	"cmp"
	"slices"

	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// Affected is a kind of visitor whom a version would refuse or send elsewhere.
type Affected struct {
	Who    string `json:"who" doc:"Id of a platform: the visitors' app, or their operating system if they use a browser. Empty: unknown."`
	Before string `json:"before" doc:"What the active version does, such as pass."`
	After  string `json:"after" doc:"What the new version would do, such as deny."`
	Visits int    `json:"visits"`
}

// affected counts visits by who made them and what would change.
type affected map[Affected]int

func (a affected) add(who string, before, after Decision) {
	a[Affected{Who: who, Before: before.String(), After: after.String()}]++
}

// visitorOf returns Affected.Who for a recorded visit.
func visitorOf(v *abi.Visit, idOf func(uint8) string) string {
	if v.Facts&abi.FactPlatforms == 0 {
		return ""
	}
	return whoIs(v.Platform, v.OS, idOf)
}

// whoIs returns Affected.Who for the numbers of a visitor's platform and system.
func whoIs(platform, system uint8, idOf func(uint8) string) string {
	if idOf(platform) == visit.Browser {
		return idOf(system)
	}
	return idOf(platform)
}

// sorted returns the kinds, the most frequent first.
func (a affected) sorted() (all []Affected) {
	for kind, visits := range a {
		kind.Visits = visits
		all = append(all, kind)
	}
	slices.SortFunc(all, func(x, y Affected) int {
		return cmp.Or(y.Visits-x.Visits, cmp.Compare(x.Who, y.Who),
			cmp.Compare(x.Before, y.Before), cmp.Compare(x.After, y.After))
	})
	return all
}
