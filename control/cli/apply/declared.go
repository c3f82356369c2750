package apply

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"suodi/control/cli/command"
	"suodi/control/protocol/link"
	"suodi/wasm/guest"
)

// kind is a kind of thing that can be declared.
type kind struct {
	name, list string // as in "link" and "links:"
	id         string // field that identifies one; of links the slug
	// read-only fields, which are not sent back
	shown []string
	made  string // operation of the API that creates one
	// free things belong to no declaration: files change them, and --prune keeps them.
	free bool
}

// kinds are in the order in which they are shown, dependencies first, and removed in the opposite order: the
// token that removes things may be among them.
var kinds = []kind{
	tokenKind,
	{"space", "spaces", "name", []string{"name", "created_at", "updated_at", "updated_by", "updated_by_name", "revision"}, "put-space", true},
	{"platform", "platforms", "id", []string{"id", "number", "revision"}, "put-platform", false},
	listKind,
	filterKind,
	{"domain", "domains", "name", []string{"name", "revision"}, "put-domain", false},
	{"template", "templates", "name", []string{"name", "created_at", "updated_at", "updated_by", "updated_by_name", "revision"}, "put-template", false},
	{"provider", "providers", "name", []string{"name", "has_client_secret", "needs_approval", "redirect_url", "created_at", "updated_at", "updated_by", "updated_by_name", "revision"}, "put-provider", true},
	{"user", "users", "address", []string{"id", "initials", "address", "address_confirmed", "role", "has_password", "created_at", "updated_at", "updated_by", "updated_by_name", "revision"}, "put-user", true},
	{"link", "links", "slug", nil, "create-link", false},
	blocklistKind,
	{"campaign", "campaigns", "name", []string{"name", "place", "orphaned", "created_at", "created_by", "updated_at", "updated_by", "updated_by_name", "revision"}, "put-campaign", false},
	{"partner", "partners", "name", []string{"name", "tag", "url", "orphaned", "created_at", "updated_at", "updated_by", "updated_by_name", "revision"}, "put-partner", false},
	{"webhook", "webhooks", "name", []string{"name", "has_secret", "secret_id", "orphaned", "waiting", "dropped", "given_up", "created_at", "updated_at", "updated_by", "updated_by_name", "revision"}, "put-webhook", false},
}

// declared is one thing as files declare it.
type declared struct {
	kind   kind
	name   string // of a link: domain/slug
	fields map[string]any
	place  string // file and line, for messages
	source []byte // of a filter: the rule set or module; of a block list: its entries
	title  string // of a token, which is called by its id
	secret string // of a token: its text
	// formerly is the slug that a link had; from is the link that gets a new slug, as in "link a.example/old".
	formerly, from string
}

// declaration is everything that the files declare.
type declaration struct {
	things []*declared // in the order in which they are created
	chain  *declaredChain
	// listed says that some file has a list, even an empty one, which declares
	// that nothing of that kind is left.
	listed bool
	// hollow maps the name of a list without any value to its file: its entries may only be
	// commented out for a while.
	hollow map[string]string
	// vacant is a file without any list, "" if there is none: it may not have been written
	// completely.
	vacant string
	// mistakes are those of all files: one does not hide the others.
	mistakes []error
}

func (all *declaration) note(err error) {
	if err != nil {
		all.mistakes = append(all.mistakes, err)
	}
}

// declaresNothing reports whether nothing is declared, not even an empty list.
func (all *declaration) declaresNothing() bool {
	return len(all.things) == 0 && all.chain == nil && !all.listed
}

func (d *declared) String() string { return d.kind.name + " " + d.name }

// path returns the thing's path in the API.
func (d *declared) path() string { return thingPath(d.kind, d.name) }

func thingPath(k kind, name string) string {
	if k.name == "link" {
		return command.LinkPath(keyOf(name))
	}
	return "/v1/" + k.list + "/" + url.PathEscape(name)
}

// keyOf returns the key of a declared link.
func keyOf(name string) link.Key {
	domain, slug, _ := strings.Cut(name, "/")
	return link.Key{Domain: link.Domain(domain), Slug: link.Slug(slug)}
}

// defaults apply to links that do not say otherwise.
type defaults struct {
	domain string
	zone   func(link.Domain) (*time.Location, error) // of times without a zone
	getenv func(string) string
}

// readDeclared reads files and folders of files. With mistakes in them it also returns what it could read.
func readDeclared(roots []string, standard defaults) (*declaration, error) {
	all := &declaration{hollow: map[string]string{}}
	for _, root := range roots {
		if err := all.readRoot(root, standard); err != nil {
			return nil, err
		}
	}
	all.check()
	slices.SortStableFunc(all.things, func(x, y *declared) int { return rank(x.kind.name) - rank(y.kind.name) })
	return all, mistakes(all.mistakes)
}

func (all *declaration) readRoot(root string, standard defaults) error {
	if info, err := os.Stat(root); err == nil && info.IsDir() {
		root = filepath.Clean(root) + string(filepath.Separator) // follows a link, which WalkDir would not
	}
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case path != root && strings.HasPrefix(entry.Name(), ".") && entry.IsDir():
			return fs.SkipDir
		case path != root && strings.HasPrefix(entry.Name(), "."):
			return nil
		case path != root && entry.Type()&fs.ModeSymlink != 0:
			if err := checkLinked(path); err != nil {
				all.note(err)
				return nil
			}
		}
		switch {
		case entry.IsDir() && isProject(path):
			all.note(all.readFilter(filepath.Join(path, guest.ModuleFile)))
			return fs.SkipDir // sources and build output
		case entry.IsDir():
			return nil
		case filepath.Ext(path) == ".wasm":
			all.note(all.readFilter(path))
			return nil
		case entry.Name() == guest.ManifestFile, path != root && !slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(path)):
			return nil
		}
		all.note(all.readFile(path, standard))
		return nil
	})
}

// checkLinked rejects a symbolic link that leads to a folder, or nowhere. If it were skipped,
// --prune would remove everything that the folder declares. A name with an extension is a file's.
func checkLinked(path string) error {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) && filepath.Ext(path) != "" {
		return nil
	}
	if err == nil && info.IsDir() {
		err = fmt.Errorf("%s is a symbolic link to a folder, and apply does not follow those; put the folder itself there, or remove the link and pass both folders with --owner", path)
	}
	return err
}

// rank returns the index of a thing's kind in kinds, -1 for an unknown one.
func rank(thing string) int {
	name, _, _ := strings.Cut(thing, " ")
	return slices.IndexFunc(kinds, func(k kind) bool { return k.name == name })
}

// check finds duplicates, and a chain with filters that are not declared.
func (all *declaration) check() {
	seen := map[string]string{}
	for _, d := range all.things {
		if before := seen[d.String()]; before != "" {
			all.note(fmt.Errorf("%s: %s is already declared at %s; remove one of the two", d.place, d, before))
		}
		seen[d.String()] = d.place
	}
	for _, d := range all.things {
		if d.formerly != "" && seen[d.former().String()] != "" {
			all.note(fmt.Errorf("%s: %s was formerly %s, which is also declared at %s; remove one of the two", d.place, d, d.formerly, seen[d.former().String()]))
		}
	}
	if len(all.mistakes) == 0 { // otherwise its filters may be in a file with a mistake
		all.note(all.chain.check(seen))
	}
}

// readFile reads a rule set, or the documents of a file with lists of things.
func (all *declaration) readFile(path string, standard defaults) error {
	source, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if isRuleSet(source) {
		return all.readFilter(path)
	}
	lists := 0
	for documents := yaml.NewDecoder(bytes.NewReader(source)); ; {
		var document map[string][]yaml.Node
		err := documents.Decode(&document)
		if errors.Is(err, io.EOF) {
			if lists == 0 {
				all.vacant = path
			}
			return nil
		}
		if err != nil {
			return explain(path, source, err)
		}
		lists += len(document)
		for list, nodes := range document {
			all.note(all.readList(path, list, nodes, standard))
		}
	}
}

func (all *declaration) readList(path, list string, nodes []yaml.Node, standard defaults) error {
	at := slices.IndexFunc(kinds, func(k kind) bool { return k.list == list })
	switch {
	case list == "chain":
		return all.readChain(path, nodes)
	case list == filterKind.list:
		return fmt.Errorf("%s: filters cannot be listed here; each needs a file of its own: a rule set (NAME.yaml), or a module (NAME.wasm) with its %s", path, guest.ManifestFile)
	case at < 0:
		return fmt.Errorf("%s: %q cannot be declared; use spaces, platforms, domains, templates, providers, users, links, campaigns, partners, blocklists, lists, webhooks, tokens or chain", path, list)
	}
	if nodes == nil {
		all.hollow[list] = path
		return nil
	}
	all.listed = true
	for i := range nodes {
		d, err := readThing(kinds[at], &nodes[i], standard)
		if err == nil && d.hasEntries() {
			err = d.readEntries(filepath.Dir(path))
		}
		if err != nil {
			all.note(fmt.Errorf("%s:%d: %w", path, nodes[i].Line, err))
			continue
		}
		d.place = fmt.Sprintf("%s:%d", path, nodes[i].Line)
		all.things = append(all.things, d)
	}
	return nil
}

func readThing(k kind, node *yaml.Node, standard defaults) (*declared, error) {
	d := &declared{kind: k}
	y := typing{zone: func() (*time.Location, error) {
		var own struct{ Domain string }
		if err := node.Decode(&own); err != nil || own.Domain == "" {
			return standard.zone("")
		}
		domain, err := link.ParseDomain(own.Domain)
		if err != nil {
			return nil, err
		}
		return standard.zone(domain)
	}}
	types := map[string]reflect.Type{k.id: reflect.TypeFor[string]()}
	switch k.name {
	case "link":
		types = linkTypes
	case "template":
		types["fields"] = reflect.TypeFor[link.Link]()
	case "domain":
		types["headers"] = reflect.TypeFor[map[string]string]()
	case "campaign":
		types["start"], types["end"] = reflect.TypeFor[day](), reflect.TypeFor[day]()
	case "blocklist", "list":
		types["entries"] = reflect.TypeFor[[]string]()
	}
	fields, err := y.fields(node, types)
	if err != nil && node.Kind == yaml.MappingNode {
		return nil, fmt.Errorf("%s: %w", k.name, err)
	}
	if err != nil {
		return nil, fmt.Errorf("a %s must have fields and values: %w", k.name, err)
	}
	if d.fields, err = plain(fields); err != nil {
		return nil, fmt.Errorf("a %s has values that JSON cannot represent: %w", k.name, err)
	}
	if err := d.readSecrets(standard.getenv); err != nil {
		return nil, err
	}
	id, _ := d.fields[k.id].(string)
	if id == "" {
		return nil, fmt.Errorf("a %s has no %s", k.name, k.id)
	}
	delete(d.fields, k.id)
	switch k.name {
	case "link":
		return d, d.address(id, standard.domain)
	case "domain":
		domain, err := link.ParseDomain(id)
		if err != nil {
			return nil, err
		}
		id = string(domain)
	case "token":
		return d, d.identifyToken(id)
	}
	d.name = id
	return d, nil
}

// address sets the name of a link from its domain and slug.
func (d *declared) address(slug, standard string) error {
	for _, field := range []string{"password", "find_or_create", "template"} {
		if _, there := d.fields[field]; there {
			return fmt.Errorf("link %s: %s cannot be declared; remove it", slug, field)
		}
	}
	s, err := link.ParseSlug(slug)
	if err != nil {
		return err
	}
	name, _ := d.fields["domain"].(string)
	delete(d.fields, "domain")
	domain, err := link.ParseDomain(cmp.Or(name, standard))
	if err != nil {
		return err
	}
	d.name = string(domain) + "/" + string(s)
	if former, _ := d.fields["formerly"].(string); former != "" {
		delete(d.fields, "formerly")
		s, err = link.ParseSlug(former)
		d.formerly = string(s)
	}
	return err
}

// former returns the link that this one was before it got its slug.
func (d *declared) former() *declared {
	return &declared{kind: d.kind, name: string(keyOf(d.name).Domain) + "/" + d.formerly}
}
