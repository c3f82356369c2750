package state

import (
	"regexp"

	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// importedHead matches the beginning of a rule set that an import has written for a domain. Its first rule lets the
// visits of all other domains pass, whatever people have made of the rest. Changing this breaks compatibility.
var importedHead = regexp.MustCompile(`^(?:#[ -~]*\n)*name: [\w-]+\npaths: all\nrules:\n  - name: links come first\n` +
	`    when: '!link\.missing \|\| visit\.host != "([a-z0-9._-]+)"'\n    then: pass\n(?:  - |tests:)`)

// onlyDomainOf returns the domain that all running versions of a filter were imported for; empty if there is none.
func onlyDomainOf(r raftstore.Reader, f *statepb.Filter) (only string, err error) {
	isKnown, err := hasVersion(r, followedVersion)
	if err != nil || !isKnown {
		return "", err
	}
	for _, number := range []uint32{f.GetCurrent(), f.GetCanary().GetVersion()} {
		if number == 0 {
			continue
		}
		domain, err := importedDomain(r, f.GetName(), number)
		if err != nil || domain == "" || only != "" && domain != only {
			return "", err
		}
		only = domain
	}
	return only, nil
}

// importedDomain returns the domain that a version of a filter was imported for; empty if it was not imported.
func importedDomain(r raftstore.Reader, filter string, number uint32) (string, error) {
	version, err := GetVersion(r, filter, number)
	if err != nil || len(version.GetSourceHash()) == 0 {
		return "", err
	}
	source, _, err := r.Get(key(prefixModule, version.GetSourceHash()))
	found := importedHead.FindSubmatch(source)
	if err != nil || found == nil {
		return "", err
	}
	return string(found[1]), nil
}
