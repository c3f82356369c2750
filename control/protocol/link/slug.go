package link

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// MaxSlug is the length of the longest slug in bytes. Changing this breaks
// compatibility.
const MaxSlug = 128

// DefaultSlugLength is the length of a generated slug when none is given: 56^7
// is 1.7 trillion, so among ten million links one try in 170,000 collides.
const DefaultSlugLength = 7

// slugAlphabet holds the characters of generated slugs: letters and digits
// except those that are easily confused (0 O o, 1 l I).
const slugAlphabet = "23456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnpqrstuvwxyz"

// Slug is the path of a link below its domain, without the leading slash:
// NFC UTF-8 of 1 to MaxSlug bytes. Slashes separate segments.
type Slug string

// ParseSlug normalises s to NFC and checks it. The error is a *FieldError. jira/%s is
// accepted for jira/*.
//
// Besides invalid UTF-8 and slugs that are too long, it refuses: control,
// bidirectional and invisible characters, U+FFFD (a sign of damaged text, which
// nobody can type), white space and joiners at either end, a plus at the end
// (it requests the preview), slashes at either end, empty, "." and ".."
// segments (clients remove them), \ ? # and % (they have another meaning in
// URLs), and reserved paths: those that begin with a dot, favicon.ico and
// robots.txt in any case.
func ParseSlug(s string) (Slug, error) {
	slug, err := parseSlug(s)
	if err != nil {
		return "", err
	}
	return slug, nil
}

func parseSlug(s string) (Slug, *FieldError) {
	if s == "" {
		return "", Refuse("slug", s, "is empty", "enter one, or leave the field out to have one generated")
	}
	if len(s) > 4*MaxSlug { // skip normalizing a huge text; NFC shrinks one to a third at most
		return "", Refuse("slug", s, "is too long", fmt.Sprintf("use at most %d bytes", MaxSlug))
	}
	if !utf8.ValidString(s) {
		return "", Refuse("slug", s, "is not valid UTF-8", "write it in UTF-8")
	}
	if head, found := strings.CutSuffix(s, "/"+Placeholder); found && head != "" {
		s = head + "/*" // the notation of the services that made such links popular
	}
	s = norm.NFC.String(s)
	if len(s) > MaxSlug {
		return "", Refuse("slug", s, fmt.Sprintf("is %d bytes long", len(s)), fmt.Sprintf("use at most %d bytes", MaxSlug))
	}
	if reason := firstOf(s, unfit); reason != "" {
		return "", Refuse("slug", s, reason, "remove it")
	}
	if i := strings.IndexAny(s, `\?#%`); i >= 0 {
		return "", Refuse("slug", s, fmt.Sprintf("contains %q", s[i:i+1]),
			`leave out \ ? # and %; write other characters as they are, not percent-encoded`)
	}
	first, _ := utf8.DecodeRuneInString(s)
	last, _ := utf8.DecodeLastRuneInString(s)
	switch {
	case isBlank(first) || isBlank(last):
		return "", Refuse("slug", s, "begins or ends with a space or an invisible character", "remove it")
	case last == '+':
		return "", Refuse("slug", s, "ends with +, which shows a link's preview", "choose another ending")
	case first == '/' || last == '/':
		return "", Refuse("slug", s, "starts or ends with a slash", "remove it; slashes go between segments")
	case first == '.', strings.EqualFold(s, "favicon.ico"), strings.EqualFold(s, "robots.txt"):
		return "", Refuse("slug", s, "is reserved", "choose one that is not favicon.ico or robots.txt and does not begin with a dot")
	}
	for segment := range strings.SplitSeq(s, "/") {
		if segment == "" || segment == "." || segment == ".." {
			return "", Refuse("slug", s, fmt.Sprintf("has a segment %q, which browsers remove", segment), "give every segment a name")
		}
	}
	return Slug(s), nil
}

// isBlank reports whether r is invisible at the beginning or end of a slug.
func isBlank(r rune) bool {
	return unicode.IsSpace(r) || r == 0x200c || r == 0x200d || r == 0x2800
}

// Escaped returns the slug percent-encoded for the path of a URL; slashes are
// kept. As in net/url, the unreserved characters and $&+,/:;=@ are not encoded,
// nor is the * at the end of a prefix link.
func (s Slug) Escaped() string {
	var b strings.Builder
	b.Grow(len(s))
	rest := ""
	if s.IsPrefix() {
		s, rest = s[:len(s)-1], "*"
	}
	for i := range len(s) {
		c := s[i]
		if c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || strings.IndexByte("-._~$&+,/:;=@", c) >= 0 {
			b.WriteByte(c)
		} else {
			b.WriteByte('%')
			b.WriteByte(upperHex[c>>4])
			b.WriteByte(upperHex[c&15])
		}
	}
	b.WriteString(rest)
	return b.String()
}

const upperHex = "0123456789ABCDEF"

// GenerateSlug makes a slug of length characters (0: DefaultSlugLength; at most
// MaxSlug), each uniformly drawn from an unambiguous alphabet of 56, and without
// rude words. random must be a source of unpredictable bytes, such as
// crypto/rand.Reader.
func GenerateSlug(random io.Reader, length int) (Slug, error) {
	if length == 0 {
		length = DefaultSlugLength
	}
	if length < 0 || length > MaxSlug {
		return "", Refuse("slug", "", fmt.Sprintf("cannot be %d characters long", length), fmt.Sprintf("use 1 to %d", MaxSlug))
	}
	for range 64 {
		slug, err := drawSlug(random, length)
		if err != nil {
			return "", err
		}
		if length > maxRudeCheck || !isRude(slug) {
			return Slug(slug), nil
		}
	}
	return "", errSlugRandom
}

// maxRudeCheck is the length of the longest slug that is searched for rude words:
// nobody reads longer ones.
const maxRudeCheck = 32

var errSlugRandom = errors.New("generate slug: the random source is broken")

// drawSlug returns random characters of slugAlphabet.
func drawSlug(random io.Reader, length int) ([]byte, error) {
	// Bytes from fair on, one in eight, are rejected: they would favour the
	// beginning of the alphabet.
	const fair = 256 - 256%len(slugAlphabet)
	slug := make([]byte, 0, MaxSlug)
	var drawn [MaxSlug]byte
	for range 64 { // a reader that never returns a usable byte must not cause an endless loop
		part := drawn[:length-len(slug)]
		if _, err := io.ReadFull(random, part); err != nil {
			return nil, fmt.Errorf("generate slug: %w", err)
		}
		for _, c := range part {
			if int(c) < fair {
				slug = append(slug, slugAlphabet[int(c)%len(slugAlphabet)])
			}
		}
		if len(slug) == length {
			return slug, nil
		}
	}
	return nil, errSlugRandom
}
