package exchange

import (
	"regexp"
	"strings"
)

const mapIsForAllPaths = "is in a map by which no server redirects outside of its locations; " +
	"check that it takes no page"

// nginxMap is a map in a configuration.
type nginxMap struct {
	variable string // which it sets
	uses     *mapUses
}

// mapUses says how the servers of a file use its maps.
type mapUses struct {
	hasLocations bool
	// forAllPaths has the variables that a server redirects to before it chooses a location.
	forAllPaths map[string]bool
}

// maxMapUses is how many variables are remembered. The entries of further maps get a note.
const maxMapUses = 1000

var nginxVariable = regexp.MustCompile(`\$\{?(\w{1,200})`)

// note takes a directive that is in no location.
func (u *mapUses) note(words []string) {
	if words[0] != "return" && words[0] != "rewrite" {
		return
	}
	for _, found := range nginxVariable.FindAllStringSubmatch(strings.Join(words, " "), maxMapUses) {
		if len(u.forAllPaths) < maxMapUses {
			u.forAllPaths["$"+found[1]] = true
		}
	}
}

// mayBeForSomePaths reports whether the map is used only in some locations, or not for redirects. It may be nil.
func (m *nginxMap) mayBeForSomePaths() bool {
	return m != nil && m.uses.hasLocations && !m.uses.forAllPaths[m.variable]
}
