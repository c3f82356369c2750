package link

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// The limits of old addresses. Changing the first breaks compatibility.
const (
	MaxAddress           = 2000 // bytes, in canonical form
	maxAddressParameters = 16
	maxAddressNames      = 256 // bytes of the names of several parameters together
)

// What stays percent-encoded in the parts of an old address, besides what is unfit or not UTF-8. Changing these breaks
// compatibility.
const (
	escapedInPath  = `%?#\`
	escapedInQuery = `%#\&=+*`
)

// IsOldAddress reports whether a slug has what only old addresses may have: more than MaxSlug bytes, an escape, a
// query, or a slash at its end.
func (s Slug) IsOldAddress() bool { return isOldAddress(s) }

func isOldAddress[T ~string | []byte](slug T) bool {
	if len(slug) > MaxSlug {
		return true
	}
	for i := range len(slug) {
		if slug[i] == '%' || slug[i] == '?' {
			return true
		}
	}
	return len(slug) > 0 && slug[len(slug)-1] == '/'
}

// MaxLength returns how many bytes a slug may have and remain of its kind.
func (s Slug) MaxLength() int {
	if s.IsOldAddress() {
		return MaxAddress
	}
	return MaxSlug
}

// HasQuery reports whether a slug is an old address with a query.
func (s Slug) HasQuery() bool { return strings.Contains(string(s), "?") }

// WithQuery returns a short URL with more parameters, which are encoded. That of an old address may have some already.
func WithQuery(shortURL, parameters string) string {
	if strings.Contains(shortURL, "?") {
		return shortURL + "&" + parameters
	}
	return shortURL + "?" + parameters
}

// CanonicalPath returns the path of a URL as an old address spells it.
func CanonicalPath(path string) string {
	var speller addressSpeller
	return string(speller.appendPath(make([]byte, 0, len(path)), []byte(path)))
}

// canonicalAddress returns the canonical form of a slug that has escapes or a query.
func canonicalAddress(s string) (string, *FieldError) {
	var speller addressSpeller
	if slices.ContainsFunc(speller.decode([]byte(s), '+'), func(c byte) bool { return c < ' ' || c == 0x7f }) {
		return "", Refuse("slug", s, "has a percent-encoded control character", "remove it")
	}
	path, query, hasQuery := strings.Cut(s, "?")
	address := speller.appendPath(nil, []byte(path))
	if !hasQuery {
		return string(address), nil
	}
	parameters := speller.readQuery([]byte(query), maxAddressParameters+1)
	switch {
	case len(parameters) == 0:
		return "", Refuse("slug", s, "has no parameter after its question mark",
			"remove the mark, or write it as %3F if it belongs to the path")
	case strings.Count(query, "&") >= maxAddressParameters:
		return "", Refuse("slug", s, "has too many parameters", fmt.Sprintf("use at most %d", maxAddressParameters))
	}
	separator := byte('?')
	for _, p := range parameters {
		address = p.appendTo(append(address, separator))
		separator = '&'
	}
	if form, _ := Slug(address).Form(); len(form) > maxAddressNames {
		return "", Refuse("slug", s, "has parameters whose names are too long",
			fmt.Sprintf("use at most %d bytes", maxAddressNames))
	}
	return string(address), nil
}

// parameter is one of a query, in canonical form.
type parameter struct{ name, value []byte }

func (p parameter) appendTo(dst []byte) []byte {
	dst = append(dst, p.name...)
	if len(p.value) == 0 {
		return dst
	}
	return append(append(dst, '='), p.value...)
}

func (p parameter) compare(other parameter) int {
	return cmp.Or(bytes.Compare(p.name, other.name), bytes.Compare(p.value, other.value))
}

// addressSpeller brings the parts of addresses into their canonical form. It reuses its memory.
type addressSpeller struct {
	decoded    []byte
	texts      []byte // of the parameters
	parameters []parameter
}

// decode returns a part of a URL without its escapes and in NFC, which is valid until the next call. A percent sign
// that begins no escape stands for itself, and a plus sign for the given byte.
func (s *addressSpeller) decode(part []byte, plus byte) []byte {
	s.decoded = s.decoded[:0]
	var allBits byte
	for i := 0; i < len(part); i++ {
		c := part[i]
		switch {
		case c == '+':
			c = plus
		case c == '%' && i+2 < len(part) && isHex(part[i+1]) && isHex(part[i+2]):
			c = hexValue(part[i+1])<<4 | hexValue(part[i+2])
			i += 2
		}
		allBits |= c
		s.decoded = append(s.decoded, c)
	}
	if allBits < utf8.RuneSelf || norm.NFC.QuickSpan(s.decoded) == len(s.decoded) {
		return s.decoded
	}
	return norm.NFC.Bytes(s.decoded)
}

func hexValue(digit byte) byte {
	if digit <= '9' {
		return digit - '0'
	}
	return digit | 0x20 - 'a' + 10
}

// appendPath appends the canonical form of a path.
func (s *addressSpeller) appendPath(dst, path []byte) []byte {
	for text := s.decode(path, '+'); len(text) > 0; {
		r, size := utf8.DecodeRune(text)
		isLostAtEnd := size == len(text) && (r == '+' || isBlank(r))
		dst = appendCharacter(dst, text[:size], isLostAtEnd || needsEscape(r, escapedInPath))
		text = text[size:]
	}
	return dst
}

// readQuery returns the first parameters of a query in canonical form, sorted and each once. They are valid until the
// next call.
func (s *addressSpeller) readQuery(query []byte, most int) []parameter {
	s.texts, s.parameters = s.texts[:0], s.parameters[:0]
	for len(query) > 0 && len(s.parameters) < most {
		var pair []byte
		pair, query, _ = bytes.Cut(query, []byte{'&'})
		name, value, _ := bytes.Cut(pair, []byte{'='})
		if len(name)+len(value) > 0 {
			s.parameters = append(s.parameters, parameter{s.keepText(name), s.keepText(value)})
		}
	}
	slices.SortFunc(s.parameters, parameter.compare)
	return slices.CompactFunc(s.parameters, func(a, b parameter) bool { return a.compare(b) == 0 })
}

// keepText returns the canonical form of a parameter's name or value.
func (s *addressSpeller) keepText(part []byte) []byte {
	start := len(s.texts)
	for text := s.decode(part, ' '); len(text) > 0; {
		r, size := utf8.DecodeRune(text)
		s.texts = appendCharacter(s.texts, text[:size], isBlank(r) || needsEscape(r, escapedInQuery))
		text = text[size:]
	}
	return s.texts[start:]
}

// needsEscape reports whether a character is one of some special ones, or unfit. Bytes that are not UTF-8 are decoded
// as the replacement character, which is unfit.
func needsEscape(r rune, special string) bool {
	isAlphanumeric := r|0x20 >= 'a' && r|0x20 <= 'z' || r >= '0' && r <= '9'
	return !isAlphanumeric && (strings.ContainsRune(special, r) || unfit(r) != "")
}

func appendCharacter(dst, character []byte, escape bool) []byte {
	if !escape {
		return append(dst, character...)
	}
	for _, c := range character {
		dst = append(dst, '%', upperHex[c>>4], upperHex[c&15])
	}
	return dst
}

// appendFoldedAddress is AppendFold for an old address, whose escapes and query stay as they are.
func appendFoldedAddress(dst, address []byte) []byte {
	for {
		at := bytes.IndexAny(address, "%?")
		if at < 0 {
			return AppendFold(dst, address)
		}
		end := len(address)
		if address[at] == '%' {
			end = min(at+len("%00"), end)
		}
		dst = append(AppendFold(dst, address[:at]), address[at:end]...)
		address = address[end:]
	}
}

// HasOldAddress reports whether the link's slug or one of its aliases is an old address.
func (l *Link) HasOldAddress() bool { return l.hasSlug(Slug.IsOldAddress) }

func (l *Link) hasSlug(is func(Slug) bool) bool {
	return is(l.Slug) || slices.ContainsFunc(l.Aliases, func(alias string) bool { return is(Slug(alias)) })
}

// checkOldAddresses refuses what a link cannot do at an old address.
func (l *Link) checkOldAddresses(p *Problems) {
	if !l.HasOldAddress() {
		return
	}
	const reason = "cannot be combined with an old address"
	const hint = "use a slug of at most 128 bytes without %, ? or a slash at its end"
	if l.Forward.Path {
		p.add("forward.path", "", reason, hint)
	}
	if l.Live != nil {
		p.add("live", "", reason, hint)
	}
	if l.Page != nil {
		p.add("page", "", reason, hint)
	}
	if l.Preview != nil {
		p.add("preview", "", reason, hint)
	}
}
