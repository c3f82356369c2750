package catalog

import (
	"fmt"
	"slices"

	"suodi/control/protocol/link"
	"suodi/wasm/visit"
)

// checkRoutes checks the platform ids of routes: each must exist, be in the field for its kind, and
// not be a crawler. Search engines, scanners and previews must get the same as people.
func (c *Checker) checkRoutes(routes, had []link.Route) (problems link.Problems) {
	var known []string
	for _, route := range had {
		known = slices.Concat(known, route.When.Platforms, route.When.OS, route.When.Devices)
	}
	for i, route := range routes {
		in := fmt.Sprintf("routes[%d].when.", i)
		problems = append(problems, c.checkPlatforms(in+"platforms", route.When.Platforms, known)...)
		problems = append(problems, c.checkPlatforms(in+"os", route.When.OS, known)...)
		problems = append(problems, c.checkPlatforms(in+"devices", route.When.Devices, known)...)
		for _, id := range slices.Concat(route.When.Platforms, route.When.OS, route.When.Devices) {
			if visit.IsRobot(id, c.platforms[id]) {
				problems = append(problems, &link.FieldError{
					Field: in + "platforms", Value: id, Reason: "is a crawler, and routes cannot test for crawlers",
					Hint: "list platforms that people use: crawlers and previews are redirected in the same way as people on that platform",
				})
			}
		}
		problems = append(problems, c.checkKind(in+"os", route.When.OS, visit.OS)...)
		problems = append(problems, c.checkKind(in+"devices", route.When.Devices, visit.Form)...)
	}
	return problems
}

// checkKind refuses platforms of another kind than the field's.
func (c *Checker) checkKind(field string, ids []string, want visit.Kind) (problems link.Problems) {
	for _, id := range ids {
		if kind, ok := c.platforms[id]; ok && kind != want && !visit.IsRobot(id, kind) {
			problems = append(problems, &link.FieldError{
				Field: field, Value: id, Reason: fmt.Sprintf("is a platform of kind %s, not %s", kind, want), Hint: "move it to platforms",
			})
		}
	}
	return problems
}
