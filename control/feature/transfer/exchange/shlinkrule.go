package exchange

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"suodi/control/protocol/link"
)

// shlinkRule is a redirect rule of Shlink: the destination of visits that meet
// all conditions. Package pull reads them from GET
// /rest/v3/short-urls/{shortCode}/redirect-rules and adds them to the link as
// redirectRules.
type shlinkRule struct {
	LongURL    string            `json:"longUrl"`
	Priority   int               `json:"priority"` // lower ones are tried first
	Conditions []shlinkCondition `json:"conditions"`
}

type shlinkCondition struct {
	Type  string `json:"type"`
	Value string `json:"matchValue"`
}

// shlinkDevices maps Shlink's devices to operating systems.
var shlinkDevices = map[string][]string{
	"android": {"android"}, "ios": {"ios"}, "windows": {"windows"}, "linux": {"linux"}, "macos": {"macos"}, "chromeos": {"chromeos"},
	"mobile": {"android", "ios"}, "desktop": {"windows", "linux", "macos", "chromeos"},
}

// shlinkRules converts redirect rules to routes.
func (p *picked) shlinkRules() {
	raw, there := p.object["redirectRules"]
	if !there {
		p.losses("are redirect rules, which the list does not include", "hasRedirectRules")
		return
	}
	var rules []shlinkRule
	if err := json.Unmarshal(raw, &rules); err != nil {
		p.row.lose("redirectRules", "cannot be read")
		return
	}
	slices.SortStableFunc(rules, func(x, y shlinkRule) int { return cmp.Compare(x.Priority, y.Priority) })
	for i, rule := range rules {
		when, misfit := rule.when()
		if misfit != "" {
			p.row.lose(fmt.Sprintf("redirectRules[%d]", i), misfit)
			continue
		}
		p.row.Link.Routes = append(p.row.Link.Routes, link.Route{When: when, To: rule.LongURL})
	}
}

// when returns the equivalent conditions of a route, or why there are none: a
// clause whose subject is the rule.
func (r shlinkRule) when() (when link.When, misfit string) {
	if len(r.Conditions) == 0 {
		return when, "has no condition"
	}
	for _, c := range r.Conditions {
		switch c.Type {
		case "device":
			systems := shlinkDevices[strings.ToLower(c.Value)]
			if when.OS == nil {
				when.OS = slices.Clone(systems)
			} else {
				when.OS = slices.DeleteFunc(when.OS, func(os string) bool { return !slices.Contains(systems, os) })
			}
			if len(when.OS) == 0 {
				return when, fmt.Sprintf("tests for the device %q, which routes cannot do", c.Value)
			}
		case "language":
			if misfit = one(&when.Languages, strings.ReplaceAll(c.Value, "_", "-"), "languages"); misfit != "" {
				return when, misfit
			}
		case "geolocation-country-code":
			if misfit = one(&when.Countries, strings.ToUpper(c.Value), "countries"); misfit != "" {
				return when, misfit
			}
		default:
			return when, fmt.Sprintf("tests for %s, which routes cannot do", c.Type)
		}
	}
	return when, ""
}

// one sets a list to a single value, unless it has another one: a route matches
// any of its values, a rule requires all.
func one(list *[]string, value, what string) (misfit string) {
	if len(*list) > 0 && (*list)[0] != value {
		return "tests for several " + what + " at once, which routes cannot do"
	}
	*list = []string{value}
	return ""
}
