package abi

import (
	"bytes"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strconv"
	"sync"
)

const (
	// MaxPatterns is how many patterns templates can name.
	MaxPatterns = 10
	// MaxSitePatterns is the same in a filter that sees all paths, where a rule may take groups from the path and from
	// the query.
	MaxSitePatterns = 10_000
	// maxPattern is the size of one, in steps of its program, about: it runs outside of the filter's fuel.
	maxPattern = 2000
)

// OfQuery is Pattern.Of for the whole query, as it was sent.
const OfQuery = "query"

// Pattern is an expression whose groups a template has, as {group.PATTERN.GROUP}: the pattern's place in the
// manifest, from 0, and the group's number, from 1 to 9.
type Pattern struct {
	Of      string `json:"of"`                // the text, as Ask writes it, or OfQuery; it is matched as it was sent
	Matches string `json:"matches"`           // in RE2 syntax
	Decoded bool   `json:"decoded,omitempty"` // it is matched after decoding, as Ask's answers are

	ready *readyPattern
}

// readyPattern is a pattern that has been checked. Of a site's thousands, only those that visits match are compiled.
type readyPattern struct {
	of         Ask
	compile    sync.Once
	expression *regexp.Regexp // guarded by compile
}

// Check returns why hosts would refuse the pattern, or nil.
func (p Pattern) Check() error { return p.prepare() }

func (p *Pattern) prepare() error {
	of := Ask{From: OfQuery, source: &source{fact: FactQuery}}
	if p.Of != OfQuery {
		var err error
		if of, err = ParseAsk(p.Of); err != nil {
			return err
		}
	}
	if !of.MayLeave() {
		return fmt.Errorf("%q cannot be sent to other sites", p.Of)
	}
	tree, err := syntax.Parse(p.Matches, syntax.Perl)
	if err != nil {
		return err
	}
	if steps(tree) > maxPattern {
		return fmt.Errorf("%.100q is too large; use fewer repetitions", p.Matches)
	}
	p.ready = &readyPattern{of: of}
	return nil
}

// steps returns about how many steps the program of an expression has, more than maxPattern if there are more.
func steps(e *syntax.Regexp) (n int) {
	n = 1
	if e.Op == syntax.OpLiteral {
		n = len(e.Rune)
	}
	for _, part := range e.Sub {
		n += steps(part)
	}
	if e.Op == syntax.OpRepeat {
		n *= max(1, e.Min, e.Max)
	}
	return min(n, maxPattern+1)
}

// MayLeave reports whether a URL may have the text: cookies and headers, such as the visitor's address from a
// proxy, cannot be sent to other sites.
func (a Ask) MayLeave() bool { return a.From != "header" && a.From != "cookie" }

// fact returns the fact that the pattern reads.
func (p *Pattern) fact() Facts {
	if p.Of == OfQuery {
		return FactQuery
	}
	if of, err := ParseAsk(p.Of); err == nil {
		return of.fact
	}
	return 0
}

// match is the groups of a pattern in one visit. A URL may have several of them.
type match struct {
	of     *Pattern
	groups [][]byte
}

// match returns the pattern's groups; none if it does not match.
func (p *Pattern) match(v *Visit) match {
	if p.ready == nil && p.prepare() != nil {
		return match{of: p}
	}
	p.ready.compile.Do(func() { p.ready.expression = regexp.MustCompile(p.Matches) }) // What can be parsed compiles.
	text := p.text(v)
	groups := p.ready.expression.FindSubmatch(text)
	if groups == nil && p.Decoded && len(text) > MaxAsked { // The filter has seen only so much of it.
		groups = p.ready.expression.FindSubmatch(text[:MaxAsked])
	}
	return match{of: p, groups: groups}
}

// group returns what a group matched, percent-encoded as in a path; nil for nothing.
func (m *match) group(number int) []byte {
	switch {
	case number >= len(m.groups):
		return nil
	case m.of.Decoded:
		return bytes.ReplaceAll(m.groups[number], []byte("%"), []byte("%25"))
	case m.of.ready.of.From == "value":
		return bytes.ReplaceAll(m.groups[number], []byte("+"), []byte("%20"))
	}
	return m.groups[number]
}

// text returns the whole text that the pattern is for.
func (p *Pattern) text(v *Visit) []byte {
	of := &p.ready.of
	var text []byte
	switch of.From {
	case "path":
		text = v.Path
	case AskMergedPath:
		return mergedPath(v.Path, make([]byte, len(v.Path)))
	case "value":
		text = queryValue(v.Query, of.Name)
	case OfQuery:
		return v.Query
	default:
		return v.text(of, nil)
	}
	if p.Decoded {
		return decoded(text, make([]byte, len(text)), of.From == "value")
	}
	return text
}

// IsPart reports whether a placeholder is a part of the path.
func IsPart(name string) bool {
	_, _, isPart := pathPart([]byte(name))
	return isPart
}

// pathPart reads a placeholder such as path.2, or path.2- for what follows that part too.
func pathPart(name []byte) (number int, withRest, isPart bool) {
	name, withRest = bytes.CutSuffix(name, []byte("-"))
	digit, isPart := bytes.CutPrefix(name, []byte("path."))
	if !isPart || !isOneToNine(digit) {
		return 0, false, false
	}
	return int(digit[0] - '0'), withRest, true
}

// groupPart reads a placeholder such as group.0.1.
func groupPart(name []byte) (pattern, group int, isGroup bool) {
	numbers, isGroup := bytes.CutPrefix(name, []byte("group."))
	place, digit, _ := bytes.Cut(numbers, []byte("."))
	if !isGroup || !isOneToNine(digit) {
		return 0, 0, false
	}
	at, err := strconv.ParseUint(string(place), 10, 16)
	return int(at), int(digit[0] - '0'), err == nil
}

func isOneToNine(text []byte) bool { return len(text) == 1 && text[0] >= '1' && text[0] <= '9' }

// part returns the part of the visit that a placeholder names. One that is taken from the query may be several
// parameters. The last match is kept for the next placeholder.
func (v *Visit) part(name []byte, last *match) (value []byte, isQuery, ok bool) {
	if at, number, isGroup := groupPart(name); isGroup {
		if at >= len(v.Patterns) {
			return nil, false, true
		}
		if last.of != &v.Patterns[at] {
			*last = v.Patterns[at].match(v)
		}
		return last.group(number), last.of.Of == OfQuery, true
	}
	number, withRest, isPart := pathPart(name)
	if !isPart || v.Facts&FactPath == 0 {
		return nil, false, isPart
	}
	rest := bytes.TrimPrefix(v.Path, []byte("/"))
	for range number - 1 {
		_, rest, _ = bytes.Cut(rest, []byte("/"))
	}
	if !withRest {
		rest, _, _ = bytes.Cut(rest, []byte("/"))
	}
	return rest, false, true
}
