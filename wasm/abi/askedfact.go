package abi

import (
	"encoding/binary"
	"slices"
)

// AskedFact is a fact that has no place in the visit's head: a filter that needs it asks for it by its name. All new
// facts are such, so that the layout and the guests' SDKs never change. wasm/DESIGN.md says how to add one.
type AskedFact struct {
	Name string // in a manifest's asks, and after "visit." in rules
	// Level is the feed.Level of the first edges that know it. Earlier ones refuse a filter that asks for it.
	Level uint32

	// One of these returns where a visit holds the fact. A number is answered by eight bytes, little-endian, and a
	// bool as the number 0 or 1.
	Text   func(v *Visit) *[]byte
	Number func(v *Visit) *int64
	// Usual is the text for a visit that has none, such as that of a test which does not mention it.
	Usual string
}

// AskedValues are the asked facts of one visit.
type AskedValues struct {
	Method []byte // as sent, such as GET
	Scheme []byte // http or https
}

// The names of the facts that other packages treat on their own.
const (
	AskMethod = "method"
	AskScheme = "scheme"
)

var askedFacts = []AskedFact{
	{Name: AskMethod, Level: 4, Usual: "GET", Text: func(v *Visit) *[]byte { return &v.Asked.Method }},
	{Name: AskScheme, Level: 4, Usual: "https", Text: func(v *Visit) *[]byte { return &v.Asked.Scheme }},
}

// AskedFacts returns all facts that must be asked for.
func AskedFacts() []AskedFact { return slices.Clone(askedFacts) }

// AskedFactNamed returns the fact that is asked for by a name; nil if there is none. It must not be changed.
func AskedFactNamed(name string) *AskedFact {
	if i := slices.IndexFunc(askedFacts, func(f AskedFact) bool { return f.Name == name }); i >= 0 {
		return &askedFacts[i]
	}
	return nil
}

// Value returns the fact of a visit, as a string or an int64.
func (f *AskedFact) Value(v *Visit) any {
	if f.Number != nil {
		return *f.Number(v)
	}
	return string(f.answer(v, make([]byte, MaxAsked)))
}

// answer returns the fact as a filter gets it. What the visit does not hold in that form is written into room.
func (f *AskedFact) answer(v *Visit, room []byte) []byte {
	if f.Number != nil {
		return binary.LittleEndian.AppendUint64(room[:0], uint64(*f.Number(v)))
	}
	if text := *f.Text(v); len(text) > 0 {
		return text
	}
	return append(room[:0], f.Usual...)
}

// AskedFacts returns those that a filter asks for, also in its patterns.
func (m Manifest) AskedFacts() (facts []*AskedFact) {
	asks := m.Asked()
	for _, pattern := range m.Patterns {
		if of, err := ParseAsk(pattern.Of); err == nil {
			asks = append(asks, of)
		}
	}
	for _, ask := range asks {
		if ask.asked != nil && !slices.Contains(facts, ask.asked) {
			facts = append(facts, ask.asked)
		}
	}
	return facts
}
