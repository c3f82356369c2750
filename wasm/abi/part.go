package abi

import (
	"bytes"
	"fmt"
	"regexp"
	"regexp/syntax"
)

const (
	// MaxPatterns is how many patterns templates can name, and maxPattern the size of one, in steps of its
	// program, about: it runs outside of the filter's fuel.
	MaxPatterns = 10
	maxPattern  = 2000
)

// Pattern is an expression whose groups a template has, as {group.PATTERN.GROUP}: the pattern's place in the
// manifest, from 0, and the group's number, from 1.
type Pattern struct {
	Of      string `json:"of"`                // the text, as Ask writes it; it is matched as it was sent
	Matches string `json:"matches"`           // in RE2 syntax
	Decoded bool   `json:"decoded,omitempty"` // it is matched after decoding, as Ask's answers are

	of         Ask
	expression *regexp.Regexp
}

func (p *Pattern) compile() (err error) {
	if p.of, err = ParseAsk(p.Of); err != nil {
		return err
	}
	if !p.of.MayLeave() {
		return fmt.Errorf("%q cannot be sent to other sites", p.Of)
	}
	tree, err := syntax.Parse(p.Matches, syntax.Perl)
	if err != nil {
		return err
	}
	if steps(tree) > maxPattern {
		return fmt.Errorf("%.100q is too large; use fewer repetitions", p.Matches)
	}
	p.expression, err = regexp.Compile(p.Matches)
	return err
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

// group returns what a group matched, percent-encoded as in a path; nil for nothing.
func (p *Pattern) group(v *Visit, number int) []byte {
	if p.expression == nil && p.compile() != nil {
		return nil
	}
	var text []byte
	switch {
	case p.Decoded:
		text = v.text(&p.of, make([]byte, MaxAsked))
	case p.of.From == "path":
		text = v.Path
	case p.of.From == "value":
		text = queryValue(v.Query, p.of.Name)
	default:
		text = v.text(&p.of, nil)
	}
	found := p.expression.FindSubmatch(text)
	switch {
	case number >= len(found):
		return nil
	case p.Decoded:
		return bytes.ReplaceAll(found[number], []byte("%"), []byte("%25"))
	case p.of.From == "value":
		return bytes.ReplaceAll(found[number], []byte("+"), []byte("%20"))
	}
	return found[number]
}

// partName matches placeholders of parts: path.2, path.2- and group.0.1.
var partName = regexp.MustCompile(`^(?:path\.([1-9])(-?)|group\.([0-9])\.([1-9]))$`)

// IsPart reports whether a placeholder is a part of the path.
func IsPart(name string) bool { return partName.MatchString(name) && name[0] == 'p' }

// part returns the part of the visit that a placeholder names.
func (v *Visit) part(name []byte) (value []byte, ok bool) {
	found := partName.FindSubmatch(name)
	switch {
	case found == nil:
		return nil, false
	case found[1] == nil:
		if at := int(found[3][0] - '0'); at < len(v.Patterns) {
			value = v.Patterns[at].group(v, int(found[4][0]-'0'))
		}
		return value, true
	case v.Facts&FactPath == 0:
		return nil, true
	}
	rest := bytes.TrimPrefix(v.Path, []byte("/"))
	for range found[1][0] - '1' {
		_, rest, _ = bytes.Cut(rest, []byte("/"))
	}
	if len(found[2]) == 0 {
		rest, _, _ = bytes.Cut(rest, []byte("/"))
	}
	return rest, true
}
