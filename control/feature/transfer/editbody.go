package transfer

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
)

// editBody selects links and describes how to change them.
type editBody struct {
	Links  links.LinkFilter  `json:"links,omitempty" doc:"Selects the links that match all of these conditions."`
	Only   []string          `json:"only,omitempty" maxItems:"10000" uniqueItems:"true" doc:"Selects the links listed here, each as domain/slug; if \"links\" is also set, only those that match its conditions."`
	All    bool              `json:"all,omitempty" doc:"Selects every link. If it is not set, \"links\" or \"only\" must narrow the selection."`
	Set    catalog.LinkPatch `json:"set,omitempty" doc:"Fields and their new values, as when you PATCH a single link."`
	Add    bulk.WordLists    `json:"add,omitempty" doc:"Values to add to list fields, such as tags."`
	Remove bulk.WordLists    `json:"remove,omitempty" doc:"Values to remove from list fields, such as tags."`
	Move   *bulk.URLMove     `json:"move,omitempty" doc:"Replaces the beginning of every destination URL in the links."`
	Delete bool              `json:"delete,omitempty" doc:"Move the links to the trash; cannot be combined with other changes."`
	AsOf   string            `json:"as_of,omitempty" doc:"The value of as_of from a dry run: links created or changed since then are skipped."`
}

// change returns what the edit does to each link.
func (b *editBody) change() bulk.Change {
	return bulk.Change{Set: b.Set, Add: b.Add, Remove: b.Remove, Move: b.Move, Delete: b.Delete}
}

// asOf returns the revision after which changed links are skipped; zero: none are.
func (b *editBody) asOf() (revision link.Revision, err error) {
	if b.AsOf == "" {
		return revision, nil
	}
	revision, err = link.ParseRevision(b.AsOf)
	if err != nil {
		return revision, endpoint.InvalidField("as_of", b.AsOf, "is not a revision; specify the as_of from a dry run")
	}
	return revision, nil
}

// namedKeys returns the links listed in Only; nil: none.
func (b *editBody) namedKeys(grant auth.Grant) ([]link.Key, error) {
	var keys []link.Key
	for _, name := range b.Only {
		domain, slug, _ := strings.Cut(name, "/")
		key, err := links.LinkPath{Domain: domain, Slug: slug}.Key()
		if err != nil {
			return nil, endpoint.InvalidField("only", name,
				"does not name a link; specify domain and slug, such as go.example.com/spring")
		}
		if err := grant.Permit(string(key.Domain)); err != nil {
			return nil, err
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// summarize refuses an edit that is contradictory or selects no links or changes, and returns a summary of a valid one.
// It needs the body as it was sent, to tell fields that are null or empty from those that were left out.
func (b *editBody) summarize(sent []byte) (string, error) {
	var given struct {
		Links map[string]any
		Set   map[string]json.RawMessage
	}
	if err := json.Unmarshal(sent, &given); err != nil {
		return "", err
	}
	selection, err := b.summarizeSelection(given.Links)
	if err != nil {
		return "", err
	}
	changes, err := b.summarizeChanges(slices.Sorted(maps.Keys(given.Set)))
	if err != nil {
		return "", err
	}
	return selection + ": " + changes, nil
}

func (b *editBody) summarizeSelection(filter map[string]any) (string, error) {
	var conditions []string
	for _, name := range slices.Sorted(maps.Keys(filter)) {
		value := filter[name]
		if value == nil { // It may come from an unset variable, and must not select every link.
			return "", endpoint.InvalidField("links."+name, "null",
				"does not exclude any links; specify a value or leave it out")
		}
		list, isList := value.([]any)
		isEmpty := value == "" || isList && len(list) == 0
		if !isEmpty {
			conditions = append(conditions, fmt.Sprintf("%s=%v", name, value))
		}
	}
	if len(b.Only) > 0 {
		conditions = append(conditions, fmt.Sprintf("%d named", len(b.Only)))
	}
	switch {
	case b.All && len(conditions) > 0:
		return "", endpoint.InvalidField("all", "", "selects every link; leave out `links` and `only`, which select some")
	case b.All:
		return "all links", nil
	case len(conditions) == 0:
		return "", endpoint.InvalidField("links", "", `must select some links; use "all": true for every link`)
	}
	return strings.Join(conditions, " "), nil
}

// summarizeChanges gets the sorted names of the fields in Set. It also normalizes Move.
func (b *editBody) summarizeChanges(setFields []string) (string, error) {
	for _, name := range setFields {
		if !isSettable(name) {
			return "", endpoint.InvalidField("set."+name, "", "is not a field that can be changed")
		}
	}
	changes := append(summarizeWords("add", b.Add), summarizeWords("remove", b.Remove)...)
	if len(setFields) > 0 {
		changes = append(changes, "set "+strings.Join(setFields, ", "))
	}
	slices.Sort(changes)
	if b.Move != nil {
		if err := b.Move.Normalize(); err != nil {
			return "", err
		}
		changes = append(changes, "move "+b.Move.From+" to "+b.Move.To)
	}
	switch {
	case b.Delete && len(changes) > 0:
		return "", endpoint.InvalidField("delete", "", "cannot be combined with other changes")
	case b.Delete:
		return "delete", nil
	case len(changes) == 0:
		return "", endpoint.InvalidField("set", "", "must contain a change, unless you use add, remove, move or delete")
	}
	return strings.Join(changes, "; "), nil
}

// isSettable reports whether a field of an existing link can be changed.
func isSettable(name string) bool {
	field := link.FieldNamed(name)
	return name == "password" || field != nil && field.Set == link.SetAlways
}

func summarizeWords(verb string, lists bulk.WordLists) []string {
	var changes []string
	for _, words := range [][]string{lists.Tags, lists.Allow, lists.Guard} {
		if len(words) > 0 {
			changes = append(changes, verb+" "+strings.Join(words, ", "))
		}
	}
	return changes
}
