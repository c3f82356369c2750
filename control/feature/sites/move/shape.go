package move

import (
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// shape is a path without what a relaunch changes in passing: case, separators, a slash at the end, .html, index.php.
type shape struct {
	// segments are its folders and then its name. The root has none.
	segments []string
	// kind is the extension of a file that is no page, such as .pdf.
	kind string
}

var pageExtensions = []string{".html", ".htm", ".shtml", ".xhtml", ".php", ".asp", ".aspx", ".jsp", ".cfm"}

// withHyphens returns a segment with a hyphen for each of the other separators.
func withHyphens(segment string) string {
	for _, separator := range []string{"_", " ", "%20", "."} {
		segment = strings.ReplaceAll(segment, separator, "-")
	}
	return segment
}

func shapeOf(text string) shape {
	s := shape{segments: strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return r == '/' })}
	if last := len(s.segments) - 1; last >= 0 && !strings.HasSuffix(text, "/") {
		extension := path.Ext(s.segments[last])
		name := strings.TrimSuffix(s.segments[last], extension)
		isPage := slices.Contains(pageExtensions, extension)
		switch {
		case isPage && (name == "index" || name == "default"):
			s.segments = s.segments[:last]
		case isPage:
			s.segments[last] = name
		case isExtension(extension):
			s.segments[last], s.kind = name, extension
		}
	}
	for i, segment := range s.segments {
		s.segments[i] = withHyphens(segment)
	}
	return s
}

// isExtension tells .pdf and .mp4 from the end of version-1.5.
func isExtension(text string) bool {
	const shortest, longest = len(".js"), len(".woff2")
	return len(text) >= shortest && len(text) <= longest && text[1] >= 'a' && text[1] <= 'z' &&
		!strings.ContainsAny(text, "-_")
}

func (s shape) name() string {
	if len(s.segments) == 0 {
		return ""
	}
	return s.segments[len(s.segments)-1]
}

func (s shape) folders() []string { return s.segments[:max(len(s.segments)-1, 0)] }

// key is the same for paths with the same shape, and nameKey for those with the same name.
func (s shape) key() string     { return strings.Join(s.segments, "/") + s.kind }
func (s shape) nameKey() string { return s.name() + s.kind }

// class is what kind of word a character belongs to.
type class uint8

const (
	noWord class = iota
	letters
	digits
	unspaced // of a script without spaces between words
)

func classOf(r rune) class {
	switch {
	case unicode.IsDigit(r):
		return digits
	case r >= utf8.RuneSelf && unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai):
		return unspaced
	case unicode.IsLetter(r), unicode.IsMark(r):
		return letters
	}
	return noWord
}

// wordsOf returns the different words and numbers of some segments. In a script without spaces, each two characters
// in a row are a word.
func wordsOf(segments ...string) []string {
	var words []string
	for _, segment := range segments {
		for segment != "" {
			first, _ := utf8.DecodeRuneInString(segment)
			kind := classOf(first)
			end := strings.IndexFunc(segment, func(r rune) bool { return classOf(r) != kind })
			if end < 0 {
				end = len(segment)
			}
			words = appendWords(words, segment[:end], kind)
			segment = segment[end:]
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}

func appendWords(words []string, run string, kind class) []string {
	switch {
	case kind == noWord:
		return words
	case kind != unspaced || utf8.RuneCountInString(run) == 1:
		return append(words, run)
	}
	characters := []rune(run)
	for i := range len(characters) - 1 {
		words = append(words, string(characters[i:i+2]))
	}
	return words
}

func isNumber(word string) bool {
	first, _ := utf8.DecodeRuneInString(word)
	return unicode.IsDigit(first)
}

func numbersOf(segments ...string) []string {
	return slices.DeleteFunc(wordsOf(segments...), func(word string) bool { return !isNumber(word) })
}

// spellingLikeness returns a share from 0 to 1: what is left of the longer of two names after the letters that have to
// be added, removed, replaced or swapped to make one of the other (the optimal string alignment distance).
func spellingLikeness(one, other string) float64 {
	const longest = 100
	a, b := []rune(one), []rune(other)
	if len(a) == 0 || len(b) == 0 || len(a) > longest || len(b) > longest {
		return 0
	}
	var rows [3][longest + 1]int
	for j := range len(b) + 1 {
		rows[0][j] = j
	}
	for i := 1; i <= len(a); i++ {
		row, above, earlier := &rows[i%3], &rows[(i+2)%3], &rows[(i+1)%3]
		row[0] = i
		for j := 1; j <= len(b); j++ {
			row[j] = 1 + min(above[j], row[j-1], above[j-1])
			if a[i-1] == b[j-1] {
				row[j] = min(row[j], above[j-1])
			}
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				row[j] = min(row[j], earlier[j-2]+1)
			}
		}
	}
	return 1 - float64(rows[len(a)%3][len(b)])/float64(max(len(a), len(b)))
}
