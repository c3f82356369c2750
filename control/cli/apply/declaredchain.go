package apply

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"suodi/control/cli/filters"
	"suodi/control/cli/output"
	"suodi/wasm/abi"
	"suodi/wasm/guest"
	"suodi/wasm/meter"
)

// filterKind is the kind of filters, which are files of their own and not
// entries of lists.
var filterKind = kind{name: "filter", list: "filters"}

// platformFilter stands first in every chain.
const platformFilter = "platform"

// filterOf returns the filter's name if a thing is one.
func filterOf(thing string) (name string, ok bool) {
	return strings.CutPrefix(thing, filterKind.name+" ")
}

// isRuleSet reports whether a file is a rule set, not lists of things.
func isRuleSet(source []byte) bool {
	var head map[string]yaml.Node
	return yaml.Unmarshal(source, &head) == nil && head["rules"].Kind != 0
}

// isProject reports whether a folder is the project of one filter, as filter new
// makes it.
func isProject(folder string) bool {
	_, known := filters.LanguageOf(folder)
	_, err := os.Stat(filepath.Join(folder, guest.ManifestFile))
	return known && err == nil
}

// readFilter reads a rule set, or a module with the manifest beside it.
func (all *declaration) readFilter(path string) error {
	source, err := filters.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s has not been built yet; run `suodi filter build %s`", path, output.ShellQuote(filepath.Dir(path)))
	}
	if err != nil {
		return err
	}
	d := &declared{kind: filterKind, name: filters.NameOf(source, path), place: path, source: source}
	if !abi.ValidName(d.name) {
		return fmt.Errorf("%s: %q is not a valid filter name; set one in the module's %s", path, d.name, guest.ManifestFile)
	}
	d.fields = map[string]any{"rules": string(source)}
	if filters.IsModule(source) {
		if _, err := meter.Admit(source, meter.Options{}); err != nil {
			return fmt.Errorf("%s is not a valid filter: %w", path, err)
		}
		d.fields = map[string]any{"module": fmt.Sprintf("%x", sha256.Sum256(source))}
	}
	all.things = append(all.things, d)
	return nil
}

// declaredChain is the order in which the declaration's filters run on every
// visit.
type declaredChain struct {
	places []chainPlace
	place  string // file, for messages
}

type chainPlace struct {
	Name   string         `yaml:"name"`
	Params map[string]any `yaml:"params"`
}

func (all *declaration) readChain(path string, nodes []yaml.Node) error {
	if all.chain != nil {
		return fmt.Errorf("%s: the chain is already declared in %s; remove one of the two", path, all.chain.place)
	}
	all.chain = &declaredChain{place: path}
	for i := range nodes {
		var one chainPlace
		if nodes[i].Decode(&one.Name) != nil && nodes[i].Decode(&one) != nil || one.Name == "" {
			return fmt.Errorf("%s:%d: the chain must be a list of filter names, or of {name: …, params: {…}}", path, nodes[i].Line)
		}
		plain, err := json.Marshal(one.Params) // so that values have the types of decoded JSON
		if err == nil {
			one.Params = nil
			err = json.Unmarshal(plain, &one.Params)
		}
		if err != nil {
			return fmt.Errorf("%s:%d: the params of %s cannot be converted to JSON: %w", path, nodes[i].Line, one.Name, err)
		}
		all.chain.places = append(all.chain.places, one)
	}
	return nil
}

// check rejects a chain that names an undeclared filter, or one twice.
func (c *declaredChain) check(declared map[string]string) error {
	if c == nil {
		return nil
	}
	for i, one := range c.places {
		switch {
		case one.Name == platformFilter && i > 0:
			return fmt.Errorf("%s: %s must come first in the chain", c.place, platformFilter)
		case c.at(one.Name) != i:
			return fmt.Errorf("%s: the chain lists %s twice", c.place, one.Name)
		case one.Name != platformFilter && declared[filterKind.name+" "+one.Name] == "":
			return fmt.Errorf("%s: the chain lists the filter %s, which is not declared here; leave out filters from other declarations, because they keep their places", c.place, one.Name)
		}
	}
	return nil
}

// at returns a filter's index in the chain, or -1.
func (c *declaredChain) at(name string) int {
	if c == nil {
		return -1
	}
	return slices.IndexFunc(c.places, func(p chainPlace) bool { return p.Name == name })
}

// order returns the wanted chain: declared filters share their present places
// in the declared order, new ones are appended, removed ones are dropped, and
// all others keep their places.
func (c *declaredChain) order(is []string, gone func(string) bool) []string {
	var next []string // declared filters not placed yet
	if c != nil {
		for _, one := range c.places {
			next = append(next, one.Name)
		}
	}
	wanted := []string{}
	for _, name := range is {
		switch {
		case c.at(name) >= 0:
			wanted, next = append(wanted, next[0]), next[1:]
		case !gone(name) || name == platformFilter:
			wanted = append(wanted, name)
		}
	}
	return append(wanted, next...)
}
