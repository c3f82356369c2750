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

// MaxSlug is the length in bytes of the longest slug that is not an old address.
// Changing this breaks compatibility.
const MaxSlug = 128

// DefaultSlugLength is the length of a generated slug when none is given: 56^7
// is 1.7 trillion, so among ten million links one try in 170,000 collides.
const DefaultSlugLength = 7

// slugAlphabet holds the characters of generated slugs: letters and digits
// except those that are easily confused (0 O o, 1 l I).
const slugAlphabet = "23456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnpqrstuvwxyz"

// Slug is the path of a link below its domain, without the leading slash:
// NFC UTF-8 of 1 to MaxSlug bytes, or an old address as the package comment
// specifies it. Slashes separate segments.
type Slug string

// ParseSlug normalises s to NFC and checks it. The error is a *FieldError. jira/%s is
// accepted for jira/*. Percent-encoding is read as in a URL.
//
// Besides invalid UTF-8 and slugs that are too long, it refuses: control,
// bidirectional and invisible characters, U+FFFD (a sign of damaged text, which
// nobody can type), white space and joiners at either end, a plus at the end
// (it requests the preview), a slash at the beginning, empty, "." and ".."
// segments (clients remove them), \ and # (clients do not send them), and
// reserved paths: those that begin with a dot, favicon.ico and robots.txt in any
// case.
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
	if len(s) > 4*MaxAddress { // skip normalizing a huge text
		return "", Refuse("slug", s, "is too long", fmt.Sprintf("use at most %d bytes", MaxAddress))
	}
	if !utf8.ValidString(s) {
		return "", Refuse("slug", s, "is not valid UTF-8", "write it in UTF-8")
	}
	if head, found := strings.CutSuffix(s, "/"+Placeholder); found && head != "" {
		s = head + "/*" // the notation of the services that made such links popular
	}
	isEncoded := strings.ContainsAny(s, "%?")
	if !isEncoded {
		s = norm.NFC.String(s)
	}
	err := checkSlugText(s)
	if err == nil && isEncoded {
		s, err = canonicalAddress(s)
	}
	if err == nil {
		err = checkSlugPath(s)
	}
	if err != nil {
		return "", err
	}
	return Slug(s), nil
}

// checkSlugText checks the characters of a slug as it was written.
func checkSlugText(s string) *FieldError {
	if reason := firstOf(s, unfit); reason != "" {
		return Refuse("slug", s, reason, "remove it")
	}
	if i := strings.IndexAny(s, `\#`); i >= 0 {
		return Refuse("slug", s, fmt.Sprintf("contains %q", s[i:i+1]), `leave out \ and #, which browsers do not send`)
	}
	last, _ := utf8.DecodeLastRuneInString(s)
	switch {
	case isBlank(last):
		return refuseBlankEnd(s)
	case last == '+' && !Slug(s).HasQuery():
		return Refuse("slug", s, "ends with +, which shows a link's preview", "choose another ending")
	}
	return nil
}

func refuseBlankEnd(s string) *FieldError {
	return Refuse("slug", s, "begins or ends with a space or an invisible character", "remove it")
}

// checkSlugPath checks the length and the path of a slug in canonical form.
func checkSlugPath(s string) *FieldError {
	path, _, _ := strings.Cut(s, "?")
	first, _ := utf8.DecodeRuneInString(s)
	switch {
	case len(s) > MaxAddress:
		return Refuse(
			"slug",
			s,
			fmt.Sprintf("is %d bytes long", len(s)),
			fmt.Sprintf("use at most %d bytes", MaxAddress),
		)
	case path == "": // the bare domain with a query
		return nil
	case isBlank(first):
		return refuseBlankEnd(s)
	case first == '/':
		return Refuse("slug", s, "starts with a slash", "remove it; slashes go between segments")
	case first == '.', strings.EqualFold(path, "favicon.ico"), strings.EqualFold(path, "robots.txt"):
		return Refuse("slug", s, "is reserved", "choose one that is not favicon.ico or robots.txt and does not begin with a dot")
	case Slug(path).IsPrefix() && Slug(s).IsOldAddress():
		return Refuse("slug", s, "cannot match the paths below it", "use at most 128 bytes without % or ? for that")
	}
	for segment := range strings.SplitSeq(strings.TrimSuffix(path, "/"), "/") {
		if segment == "" || segment == "." || segment == ".." {
			return Refuse(
				"slug",
				s,
				fmt.Sprintf("has a segment %q, which browsers remove", segment),
				"give every segment a name",
			)
		}
	}
	return nil
}

// isBlank reports whether r is invisible at the beginning or end of a slug.
func isBlank(r rune) bool {
	return unicode.IsSpace(r) || r == 0x200c || r == 0x200d || r == 0x2800
}

// Escaped returns the slug percent-encoded for a URL; slashes are kept. As in
// net/url, the unreserved characters and $&+,/:;=@ are not encoded, nor is the *
// at the end of a prefix link. An old address keeps its escapes and its query.
func (s Slug) Escaped() string { return escapePath(string(s), "%?") }

// escapePath percent-encodes a path, except for some more characters than usual.
func escapePath(path, kept string) string {
	var b strings.Builder
	b.Grow(len(path))
	rest := ""
	if Slug(path).IsPrefix() {
		path, rest = path[:len(path)-1], "*"
	}
	for i := range len(path) {
		c := path[i]
		isAlphanumeric := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9'
		if isAlphanumeric || strings.IndexByte("-._~$&+,/:;=@", c) >= 0 || strings.IndexByte(kept, c) >= 0 {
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
