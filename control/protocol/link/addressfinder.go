package link

import (
	"bytes"
	"cmp"
	"hash/crc32"
	"slices"
	"strings"
)

// MaxForms is how many forms the old addresses of a domain may have.
const MaxForms = 1000

// The bounds of one search, whose query a visitor chooses.
const (
	maxVisitParameters = 100  // the later ones are ignored
	maxTries           = 4096 // parameters that are tried in a place of a form
)

// Form says what has to be looked up to find an old address: it is "/" for one without a query, "?" for one with a
// single parameter, and else "?" and the names of its parameters with "&" between them. A domain's many old addresses
// have few forms, so that a visit takes few look-ups however many variants its path has. Changing this breaks
// compatibility.
type Form string

const (
	formPath      Form = "/"
	formParameter Form = "?"
)

// Form returns the form of a slug if it is an old address.
func (s Slug) Form() (form Form, isOldAddress bool) {
	_, query, hasQuery := strings.Cut(string(s), "?")
	switch {
	case !hasQuery:
		return formPath, s.IsOldAddress()
	case !strings.Contains(query, "&"):
		return formParameter, true
	}
	names := strings.Split(query, "&")
	for i, pair := range names {
		names[i], _, _ = strings.Cut(pair, "=")
	}
	return Form("?" + strings.Join(names, "&")), true
}

// Forms are those of a domain's old addresses. They are immutable.
type Forms struct {
	combinations []combination // those with most names first
	hasParameter bool
	hasPath      bool
}

// combination is a form with several parameters.
type combination struct {
	names []string
	bits  uint64 // of its names, to rule it out quickly
}

func bitOf(name []byte) uint64 { return 1 << (crc32.Checksum(name, castagnoli) % 64) }

// NewForms returns a domain's forms; nil if it has none.
func NewForms(list []string) *Forms {
	if len(list) == 0 {
		return nil
	}
	forms := &Forms{}
	for _, form := range list {
		switch Form(form) {
		case formPath:
			forms.hasPath = true
		case formParameter:
			forms.hasParameter = true
		default:
			c := combination{names: strings.Split(strings.TrimPrefix(form, "?"), "&")}
			for _, name := range c.names {
				c.bits |= bitOf([]byte(name))
			}
			forms.combinations = append(forms.combinations, c)
		}
	}
	slices.SortFunc(forms.combinations, func(a, b combination) int {
		return cmp.Or(cmp.Compare(len(b.names), len(a.names)), slices.Compare(a.names, b.names))
	})
	return forms
}

// MayMatch reports whether a request target could be one of the old addresses. It takes much less time than a search.
func (f *Forms) MayMatch(target []byte) bool {
	path, query, _ := bytes.Cut(target, []byte{'?'})
	if len(query) > 0 && f.hasQueries() {
		return true
	}
	return f.hasPath && len(path) > 1 && (isOldAddress(path[1:]) || slices.ContainsFunc(path, isRespelled))
}

// isRespelled reports whether a byte of a path may be another in its canonical form.
func isRespelled(c byte) bool { return c <= ' ' || c >= 0x7f || c == '+' || c == '#' || c == '\\' }

func (f *Forms) hasQueries() bool { return f.hasParameter || len(f.combinations) > 0 }

// AddressFinder finds old addresses. It reuses its memory, so that it soon allocates no more. The zero value is ready.
type AddressFinder struct {
	speller addressSpeller
	path    []byte
	slug    []byte
	tries   int // that are left
}

// Find returns the old address that answers a request target, or nil: of those with its path, the one with most
// parameters that the target has all of. exists is asked for slugs until it knows one. The result is valid until the
// next call.
func (f *AddressFinder) Find(forms *Forms, foldCase bool, target []byte, exists func(slug []byte) bool) []byte {
	path, query, _ := bytes.Cut(target, []byte{'?'})
	f.path = f.speller.appendPath(f.path[:0], bytes.TrimPrefix(path, []byte{'/'}))
	if foldCase {
		f.slug = appendFoldedAddress(f.slug[:0], f.path)
	} else {
		f.slug = append(f.slug[:0], f.path...)
	}
	if len(f.slug) > MaxAddress {
		return nil
	}
	if len(query) > 0 && forms.hasQueries() && f.findVariant(forms, query, exists) {
		return f.slug
	}
	if forms.hasPath && isOldAddress(f.slug) && exists(f.slug) {
		return f.slug
	}
	return nil
}

// Path returns the canonical form of a request's path, without its first slash.
func (f *AddressFinder) Path(path []byte) string {
	return string(f.speller.appendPath(nil, bytes.TrimPrefix(path, []byte{'/'})))
}

// findVariant adds the parameters of the best variant to the path in f.slug, if there is one.
func (f *AddressFinder) findVariant(forms *Forms, query []byte, exists func(slug []byte) bool) bool {
	parameters := f.speller.readQuery(query, maxVisitParameters)
	var bits uint64
	for _, p := range parameters {
		bits |= bitOf(p.name)
	}
	f.tries = maxTries
	for _, c := range forms.combinations {
		if c.bits&^bits == 0 && f.fill('?', c.names, parameters, exists) {
			return true
		}
	}
	if !forms.hasParameter {
		return false
	}
	pathEnd := len(f.slug)
	for _, p := range parameters {
		f.slug = p.appendTo(append(f.slug, '?'))
		if exists(f.slug) {
			return true
		}
		f.slug = f.slug[:pathEnd]
	}
	return false
}

// fill adds parameters with the given names to f.slug so that it exists. If there are none, it leaves f.slug as it
// was. A name may occur several times, in both lists.
func (f *AddressFinder) fill(separator byte, names []string, parameters []parameter, exists func([]byte) bool) bool {
	if len(names) == 0 {
		return exists(f.slug)
	}
	end := len(f.slug)
	for i, p := range parameters {
		if string(p.name) != names[0] || f.tries == 0 {
			continue
		}
		f.tries--
		f.slug = p.appendTo(append(f.slug, separator))
		if f.fill('&', names[1:], parameters[i+1:], exists) {
			return true
		}
		f.slug = f.slug[:end]
	}
	return false
}
