package apply

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"suodi/control/cli/filters"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/wasm/visit"
)

// withoutCluster stands in for what a cluster and the environment would say. Rules depend on none of it.
var withoutCluster = defaults{
	domain: "default.invalid",
	zone:   func(link.Domain) (*time.Location, error) { return time.UTC, nil },
	getenv: func(name string) string { return name },
}

// ReadRules returns what files and folders declare for rules. It needs no control plane and no secrets.
func ReadRules(roots []string) (*filters.Declared, error) {
	all, err := readDeclared(roots, withoutCluster)
	if all == nil {
		return nil, err
	}
	found := &filters.Declared{Lists: map[string]list.Kind{}, Mistakes: all.mistakes}
	for _, thing := range all.things {
		switch thing.kind.name {
		case filterKind.name:
			if !filters.IsModule(thing.source) {
				found.RuleSets = append(
					found.RuleSets,
					filters.DeclaredRuleSet{File: thing.place, Source: thing.source},
				)
			}
		case listKind.name:
			kind, _ := thing.fields["kind"].(string)
			found.Lists[thing.name] = cmp.Or(list.Kind(kind), list.Guess(thing.source))
		case "platform":
			entry, err := thing.platform()
			if err != nil {
				found.Mistakes = append(found.Mistakes, fmt.Errorf("%s: %s: %w", thing.place, thing, err))
				continue
			}
			found.Platforms = append(found.Platforms, entry)
		}
	}
	return found, nil
}

// platform returns a declared platform. Fields that are left out are those of the built-in one with its id.
func (d *declared) platform() (visit.Entry, error) {
	entry, _ := visit.Shipped().ByID(d.name)
	entry.ID = d.name
	if _, isDeclared := d.fields["match"]; isDeclared {
		entry.Match = nil // Decoding would write into those of the catalog.
	}
	if _, isDeclared := d.fields["packages"]; isDeclared {
		entry.Packages = nil
	}
	fields, err := json.Marshal(d.fields)
	if err == nil {
		err = json.Unmarshal(fields, &entry)
	}
	entry.Zh, entry.En = cmp.Or(entry.Zh, entry.En), cmp.Or(entry.En, entry.Zh)
	return entry, err
}
