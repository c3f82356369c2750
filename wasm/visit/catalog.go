package visit

import (
	"bytes"
	"cmp"
	_ "embed" // the shipped catalog
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"gopkg.in/yaml.v3"

	"suodi/wasm/abi"
)

// The entries that every catalog must have, because platform sets are built with them.
const (
	Browser = "browser" // when no app is recognised
	WebView = "webview" // takes the place of an app that does not name itself
	Bot     = "bot"     // accompanies every crawler
	OtherOS = "otheros" // when no operating system is recognised
	Mobile  = "mobile"  // abi.DeviceMobile
	Tablet  = "tablet"  // abi.DeviceTablet
	Desktop = "desktop" // abi.DeviceDesktop, and when no form is recognised
)

// OtherBot is the entry of robots that are recognised only by their shape. In a catalog
// without it, they are just Bot.
const OtherBot = "otherbot"

// The entries of AI agents by what they fetch pages for. They are general ones, so that an agent is also the crawler
// that it is named as.
const (
	AITraining  = "ai-training"
	AISearch    = "ai-search"
	AIAssistant = "ai-assistant"
)

// IsRobot reports whether only robots have the platform with this id and kind. What sends visitors elsewhere may not
// test for those.
func IsRobot(id string, kind Kind) bool {
	return kind == Crawler || id == Bot || kind == General && (id == AITraining || id == AISearch || id == AIAssistant)
}

// required lists the kind of each of those entries.
var required = []struct {
	id   string
	kind Kind
}{
	{Browser, General},
	{WebView, General},
	{Bot, General},
	{OtherOS, OS},
	{Mobile, Form},
	{Tablet, Form},
	{Desktop, Form},
}

//go:embed catalog.yaml
var shippedCatalog []byte

// Catalog is a set of platforms and the matcher built from them. It never
// changes; a changed catalog is another one. All methods may be called
// concurrently.
type Catalog struct {
	entries  []Entry // by kind, order and number
	byID     map[string]int
	byNumber [256]int16 // index into entries, -1 = none
	matcher  *matcher
	tokensOf [256][][]byte // of each app by its number, for its version
}

// NewCatalog makes a catalog of entries, in whatever order they are given. It
// fails, naming the entry, when one is invalid, when two share a number, an id
// or a package name, and when one of the entries that every catalog has is
// missing, retired or of another kind. It keeps no reference to its argument. Unchanged
// entries of earlier releases are replaced by those shipped today.
func NewCatalog(entries []Entry) (*Catalog, error) { return newCatalog(followShipped(entries)) }

// newCatalog is NewCatalog without that replacement.
func newCatalog(entries []Entry) (*Catalog, error) {
	c := &Catalog{
		entries: make([]Entry, 0, len(entries)),
		byID:    make(map[string]int, len(entries)),
	}
	for i := range entries {
		if err := entries[i].Validate(); err != nil {
			return nil, err
		}
		c.entries = append(c.entries, clone(&entries[i]))
	}
	slices.SortFunc(c.entries, func(a, b Entry) int {
		return cmp.Or(
			cmp.Compare(slices.Index(kinds[:], a.Kind), slices.Index(kinds[:], b.Kind)),
			cmp.Compare(a.Order, b.Order),
			cmp.Compare(a.Number, b.Number),
		)
	})
	if err := c.index(); err != nil {
		return nil, err
	}
	m, err := newMatcher(c)
	if err != nil {
		return nil, fmt.Errorf("platform catalog: %w", err)
	}
	c.matcher = m
	return c, nil
}

// index fills the maps and checks the entries against each other.
func (c *Catalog) index() error {
	for n := range c.byNumber {
		c.byNumber[n] = -1
	}
	packages := map[string]string{}
	for i := range c.entries {
		e := &c.entries[i]
		if other, taken := c.byID[e.ID]; taken {
			return fmt.Errorf("platform %q: id: used by numbers %d and %d", e.ID, c.entries[other].Number, e.Number)
		}
		if other := c.byNumber[e.Number]; other >= 0 {
			return fmt.Errorf("platform %q: number: %d belongs to %q", e.ID, e.Number, c.entries[other].ID)
		}
		for _, name := range e.Packages {
			if other, taken := packages[name]; taken {
				return fmt.Errorf("platform %q: packages: %q belongs to %q", e.ID, name, other)
			}
			packages[name] = e.ID
		}
		c.byID[e.ID] = i
		c.byNumber[e.Number] = int16(i)
		if e.Kind == App {
			c.tokensOf[e.Number] = requiredTokens(e)
		}
	}
	for _, want := range required {
		e, ok := c.ByID(want.id)
		switch {
		case !ok:
			return fmt.Errorf("platform %q: is missing, but every catalog needs it", want.id)
		case e.Kind != want.kind:
			return fmt.Errorf("platform %q: kind: %q: must be %q", want.id, e.Kind, want.kind)
		case e.Retired:
			return fmt.Errorf("platform %q: cannot be retired: every catalog needs it", want.id)
		}
	}
	return nil
}

// Shipped returns the catalog shipped with Suodi.
func Shipped() *Catalog { return shipped() }

// shipped parses the embedded catalog once.
var shipped = sync.OnceValue(func() *Catalog {
	entries, err := ParseEntries(shippedCatalog)
	if err != nil {
		panic(err) // a test reads the same bytes
	}
	c, err := newCatalog(entries)
	if err != nil {
		panic(err)
	}
	return c
})

// ParseEntries reads a YAML list of entries, the form of catalog.yaml.
// Unknown fields and a second document are errors; the entries are not yet
// validated.
func ParseEntries(data []byte) ([]Entry, error) {
	var entries []Entry
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	decoder.KnownFields(true)
	if err := decoder.Decode(&entries); err != nil {
		return nil, fmt.Errorf("platform catalog: %w", err)
	}
	if err := decoder.Decode(new(any)); !errors.Is(err, io.EOF) {
		return nil, errors.New("platform catalog: more than one YAML document")
	}
	return entries, nil
}

// ByID returns the entry with that id, including retired ones.
func (c *Catalog) ByID(id string) (Entry, bool) {
	i, ok := c.byID[id]
	if !ok {
		return Entry{}, false
	}
	return clone(&c.entries[i]), true
}

// ByNumber returns the entry with that number, including retired ones.
func (c *Catalog) ByNumber(n uint8) (Entry, bool) {
	i := c.byNumber[n]
	if i < 0 {
		return Entry{}, false
	}
	return clone(&c.entries[i]), true
}

// Entries returns all entries, including retired ones: apps, general ones, operating
// systems, forms, crawlers, each kind in order of precedence.
func (c *Catalog) Entries() []Entry {
	entries := make([]Entry, len(c.entries))
	for i := range c.entries {
		entries[i] = clone(&c.entries[i])
	}
	return entries
}

// IDs returns the ids of a set's platforms, sorted. Numbers that are not in the catalog
// are left out.
func (c *Catalog) IDs(set abi.Set) []string {
	ids := []string{}
	for i := range c.entries {
		if set.Has(c.entries[i].Number) {
			ids = append(ids, c.entries[i].ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// Judge returns the result of Match as ids, for display: the most specific platform, and
// all platforms sorted.
func (c *Catalog) Judge(userAgent string) (platform string, platforms []string) {
	p := c.Match([]byte(userAgent))
	return c.entries[c.byNumber[p.Platform]].ID, c.IDs(p.Set)
}

// clone copies an entry so that no caller can change the catalog's.
func clone(e *Entry) Entry {
	copied := *e
	copied.Match = slices.Clone(e.Match)
	for i := range copied.Match {
		copied.Match[i].All = slices.Clone(copied.Match[i].All)
		copied.Match[i].None = slices.Clone(copied.Match[i].None)
	}
	copied.Packages = slices.Clone(e.Packages)
	return copied
}
