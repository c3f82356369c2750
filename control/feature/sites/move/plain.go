package move

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

var (
	// ownLetters replaces the Latin letters that are not another one with a mark, and the German ones in Latin-1, as
	// old servers have encoded them.
	ownLetters = strings.NewReplacer(
		"ß", "ss", "æ", "a", "œ", "o", "ø", "o", "ł", "l", "đ", "d", "ð", "d", "þ", "th", "ı", "i",
		"%e4", "a", "%f6", "o", "%fc", "u", "%c4", "a", "%d6", "o", "%dc", "u", "%df", "ss",
	)
	// digraphs makes one of the two ways in which ä, ö, ü and å are written without their marks.
	digraphs = strings.NewReplacer("ae", "a", "oe", "o", "ue", "u", "aa", "a")
)

// withoutMarks returns a text with ASCII in place of its other Latin letters. In other scripts marks make other words.
func withoutMarks(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf || r == '%' }) {
		return text
	}
	var plain strings.Builder
	isLatin := false
	for _, r := range ownLetters.Replace(norm.NFD.String(text)) {
		if !unicode.IsMark(r) {
			isLatin = r < utf8.RuneSelf
		} else if isLatin {
			continue
		}
		plain.WriteRune(r)
	}
	return norm.NFC.String(plain.String())
}

// plain returns what is the same for all transliterations of a text: grüner, gruener and gruner.
func plain(text string) string { return digraphs.Replace(withoutMarks(text)) }

// transliterates reports whether one of two texts with the same plain form is the other without its marks. Poet and
// pot have the same plain form too.
func transliterates(one, other string) bool {
	return withoutMarks(one) != one || withoutMarks(other) != other
}

// plainFolders returns the plain forms of a shape's folders.
func (s shape) plainFolders() []string {
	folders := slices.Clone(s.folders())
	for i, folder := range folders {
		folders[i] = plain(folder)
	}
	return folders
}

var (
	// number matches 123, and p123 as shops write it.
	number = regexp.MustCompile(`^(?:id|[apcit])?\d+$`)
	// At the end of a name, a short number is a model, a size or a part. A year is never taken for an id.
	shortNumber = regexp.MustCompile(`^[aict]?\d{1,2}$`)
	year        = regexp.MustCompile(`^(?:19|20)\d\d$`)
)

// stem is a shape without a number at one end of its name.
type stem struct {
	shape
	// isOfID says that the number looks like the key of a database, which says nothing about the page.
	isOfID bool
}

// stems returns what is left of green-tea-123, 123-green-tea and green-tea/123 without the number.
func (s shape) stems() (stems []stem) {
	name := s.name()
	if !strings.ContainsAny(name, "0123456789") {
		return nil
	}
	named := func(name string) shape { return shape{append(slices.Clone(s.folders()), name), s.kind} }
	endsID := func(word string) bool { return !year.MatchString(word) && !shortNumber.MatchString(word) }
	first, last := strings.Index(name, "-"), strings.LastIndex(name, "-")
	if first < 0 && len(s.folders()) > 0 && number.MatchString(name) {
		return []stem{{shape{s.folders(), s.kind}, endsID(name)}}
	}
	if last > 0 && number.MatchString(name[last+1:]) {
		stems = append(stems, stem{named(name[:last]), endsID(name[last+1:])})
	}
	if first > 0 && first < len(name)-1 && number.MatchString(name[:first]) {
		stems = append(stems, stem{named(name[first+1:]), !year.MatchString(name[:first])})
	}
	return stems
}
