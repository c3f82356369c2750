package rollout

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

func (a affected) add(v *abi.Visit, before, after Decision, platform func(uint8) string) {
	who := ""
	if v.Facts&abi.FactPlatforms != 0 {
		if who = platform(v.Platform); who == visit.Browser {
			who = platform(v.OS)
		}
	}
	a[Affected{Who: who, Before: before.String(), After: after.String()}]++
}

// sorted returns the kinds, the most frequent first.
func (a affected) sorted() (all []Affected) {
	for kind, visits := range a {
		kind.Visits = visits
		all = append(all, kind)
	}
	slices.SortFunc(all, func(x, y Affected) int {
		return cmp.Or(y.Visits-x.Visits, cmp.Compare(x.Who, y.Who), cmp.Compare(x.Before, y.Before), cmp.Compare(x.After, y.After))
	})
	return all
}
