package rules

import (
	"slices"
	"strconv"
	"strings"

	"suodi/wasm/abi"
)

// kind is an expression's type in the generator. CEL has fewer: country, platform and
// device are strings there.
type kind uint8

const (
	boolean  kind = iota // i32, 0 or 1
	integer              // i64
	text                 // i32: offset from visitAddress and, times 2^16, length
	country              // i32: the two letters as in the visit
	platform             // i32: a platform's number, 0 = none
	device               // i32: an abi.Device
	set                  // 256 bits; no code of its own, operations read words
	list                 // literals in brackets; no code of its own
	address              // an IP address; no code of its own, operations read words
	tags                 // as text, each between line breaks
)

var kindNames = [...]string{"a bool", "an int", "a string", "a country", "a platform", "a device", "a set of platforms", "a list", "an address", "the link's tags"}

func (k kind) String() string { return kindNames[k] }

// fact is a fact about a visit or its link that conditions may test.
type fact struct {
	name string // in CEL
	kind kind

	english, chinese string      // a few words for the console's completion
	numbers          numberRange // of an integer
	words            []string    // the values of a text, if they are known
	hasOtherWords    bool        // those are only the usual ones

	// The rest concerns facts in the visit's head.
	need abi.Facts
	off  uint32 // from the visit's start
	load opcode // for kinds that are read by one load
	drop int64  // number of low bits to drop
	host bool   // only the host of the URL there

	encoded bool // browsers send it percent-encoded
	version bool // it is compared as a version
}

// extent says how long a fact that is a string can be.
func (f *fact) extent() extent {
	switch {
	case f.kind == country:
		return extent{most: 2}
	case f.host:
		return extent{most: maxFact, fact: "visit.referrer"}
	}
	return extent{most: maxFact, fact: f.name}
}

// asked returns how the fact is asked for; nil if it is in the visit's head.
func (f *fact) asked() *abi.AskedFact {
	return abi.AskedFactNamed(strings.TrimPrefix(f.name, "visit."))
}

// numberRange is the values of a number, and what warnings say about them.
type numberRange struct {
	domain
	says string // empty: it may have any value
}

func ranging(low, high int64, says string) numberRange {
	return numberRange{domain{low: low, high: high}, says}
}

// rangeOf returns the range of a visit's fact, or of the function with the same name, such as hour.
func rangeOf(name string) numberRange {
	if f := factNamed("visit." + name); f != nil {
		return f.numbers
	}
	return numberRange{}
}

// meantWord says which of the fact's words were meant by one that no visit has; it is empty if a visit may have it.
func (f *fact) meantWord(word string) string {
	isSame := func(known string) bool { return strings.EqualFold(known, word) }
	i := slices.IndexFunc(f.words, isSame)
	switch {
	case len(f.words) == 0, slices.Contains(f.words, word), i < 0 && f.hasOtherWords:
		return ""
	case i >= 0:
		return strconv.Quote(f.words[i])
	}
	return `"` + strings.Join(f.words, `", "`) + `"`
}

// Fact describes a fact of the language, for editors.
type Fact struct {
	Name             string // such as visit.path
	English, Chinese string // a few words about it
}

// Facts returns all facts that conditions may test.
func Facts() []Fact {
	all := make([]Fact, len(facts))
	for i, f := range facts {
		all[i] = Fact{Name: f.name, English: f.english, Chinese: f.chinese}
	}
	return all
}

// app is what visit.platform reads in rules that may not test for bots: the most specific
// platform that is not a crawler, so that visit.platform == "browser" holds for a crawler
// as it does for a person with that browser.
var app = fact{name: "visit.platform", kind: platform, need: abi.FactPlatforms, off: abi.OffApp, load: opI32Load16}

// factNamed returns the fact of that name, or nil.
func factNamed(name string) *fact {
	if i := slices.IndexFunc(facts, func(f fact) bool { return f.name == name }); i >= 0 {
		return &facts[i]
	}
	return nil
}

func factNames() []string {
	names := make([]string, len(facts))
	for i, f := range facts {
		names[i] = f.name
	}
	return names
}

// deviceNames are the names of the devices, in the order of their numbers.
var deviceNames = []string{"unknown", "mobile", "tablet", "desktop"}
