package charset

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
)

const (
	// maxSample is how much non-ASCII text is examined, in bytes.
	maxSample = 32 << 10
	// margin is how much likelier the best reading of a text must be than any
	// other, in nats: e³ is about 20 times.
	margin = 3
	// rareText is the average cost per character, in nats, from which a Chinese, Japanese or
	// Korean text consists of rare characters.
	rareText = 7.7
)

// AmbiguousError reports a text that is not UTF-8 and about equally likely in two
// encodings.
type AmbiguousError struct {
	Encodings [2]string
	Readings  [2]string // the same part of the text in each
}

func (e *AmbiguousError) Error() string {
	return fmt.Sprintf("the file is not UTF-8 and could be %s (%s) or %s (%s); save it as UTF-8, or specify its encoding",
		e.Encodings[0], e.Readings[0], e.Encodings[1], e.Readings[1])
}

// Detect returns the encoding of a file from its first lines, which must be complete. If none fits, it
// is UTF-8 with invalid lines.
func Detect(head []byte) (Encoding, error) {
	lines := foreign(head)
	if len(lines) == 0 || hasOnlyCurrencySigns(lines) {
		return UTF8, nil
	}
	type reading struct {
		Encoding
		cost float64
	}
	var best, second reading
	for i, e := range append([]Encoding{UTF8}, legacy...) {
		r := reading{e, e.costOf(lines)}
		switch {
		case i == 0 || r.cost < best.cost:
			best, second = r, best
		case (second.cost == 0 || r.cost < second.cost) && !sameText(best.Encoding, e, lines):
			second = r
		}
	}
	if best.table == nil || !best.makesSense(lines) {
		return UTF8, nil
	}
	if second.cost-best.cost < best.marginFor(lines) && !sameText(best.Encoding, second.Encoding, lines) {
		line := lines[firstDifference(best.Encoding, second.Encoding, lines)]
		return UTF8, &AmbiguousError{
			Encodings: [2]string{best.String(), second.String()}, Readings: [2]string{best.excerpt(line), second.excerpt(line)},
		}
	}
	return best.Encoding, nil
}

// hasOnlyCurrencySigns reports whether lines are UTF-8 with nothing else beyond ASCII. The bytes of ¥ are also those of
// a common Chinese character, but no Chinese text consists of that alone.
func hasOnlyCurrencySigns(lines [][]byte) bool {
	isOther := func(r rune) bool { return r >= utf8.RuneSelf && !unicode.Is(unicode.Sc, r) }
	return !slices.ContainsFunc(lines, func(line []byte) bool { return bytes.ContainsFunc(line, isOther) })
}

// foreign returns the lines of a text that contain non-ASCII characters, up to
// maxSample.
func foreign(text []byte) (lines [][]byte) {
	size := 0
	for len(text) > 0 && size < maxSample {
		end := bytes.IndexAny(text, "\r\n")
		line := text
		if end < 0 {
			text = nil
		} else {
			line, text = line[:end], text[end+1:]
		}
		if len(line) > maxSample {
			line = line[:maxSample]
		}
		if !IsASCII(line) {
			lines = append(lines, line)
			size += len(line)
		}
	}
	return lines
}

// costOf returns how unlikely lines are as text in UTF-8 or in the encoding, in nats.
func (e Encoding) costOf(lines [][]byte) float64 {
	sum, letters, narrow := e.rare, map[rune]int{}, 0.0
	for _, line := range lines {
		best := cost(string(line))
		if e.table != nil {
			if text, err := e.table.NewDecoder().Bytes(line); err == nil {
				if c := cost(string(text)) + e.unusual(text); c < best {
					best, line = c, text
				}
			}
		}
		sum += best
		for _, r := range string(line) {
			if r >= utf8.RuneSelf && unicode.Is(unicode.Latin, r) {
				letters[unicode.ToLower(r)]++
			}
			if isNarrowKana(r) {
				narrow = costNarrow
			}
		}
	}
	return sum + narrow + costOfMixing(letters)
}

// unusual is the extra cost of characters that an encoding has but its users
// hardly write: Chinese ones in Korean, Japanese ones in Chinese.
func (e Encoding) unusual(text []byte) (sum float64) {
	var scripts []*unicode.RangeTable
	switch e.table {
	case korean.EUCKR:
		scripts = []*unicode.RangeTable{unicode.Han, unicode.Hiragana, unicode.Katakana}
	case traditionalchinese.Big5, simplifiedchinese.GB18030:
		scripts = []*unicode.RangeTable{unicode.Hiragana, unicode.Katakana}
	default:
		return 0
	}
	for _, r := range string(text) {
		if r >= utf8.RuneSelf && unicode.In(r, scripts...) {
			sum += 5
		}
	}
	return sum
}

// makesSense reports whether the lines in the encoding are plausible text.
func (e Encoding) makesSense(lines [][]byte) bool {
	sense := 0.0
	for _, line := range lines {
		if text, ok := e.Decode(line); ok && !bytes.Equal(text, line) {
			sense += allowed(string(text)) - foreignCost(string(text))
		}
	}
	return sense >= 0
}

// marginFor returns how much likelier the best reading must be than any other, in nats. In a
// rarely used encoding, a text of rare characters is probably one in another encoding: there
// the margin grows with each character.
func (e Encoding) marginFor(lines [][]byte) float64 {
	if e.rare == 0 {
		return margin
	}
	sum, characters := 0.0, 0
	for _, line := range lines {
		text, _ := e.Decode(line)
		sum += foreignCost(string(text))
		for _, r := range string(text) {
			if unicode.In(r, unicode.Han, unicode.Hangul, unicode.Hiragana, unicode.Katakana) {
				characters++
			}
		}
	}
	if sum > rareText*float64(characters) {
		return max(margin, margin*float64(characters))
	}
	return margin
}

func sameText(x, y Encoding, lines [][]byte) bool { return firstDifference(x, y, lines) < 0 }

// firstDifference returns the index of the first line that decodes differently in
// two encodings, -1 for none.
func firstDifference(x, y Encoding, lines [][]byte) int {
	for i, line := range lines {
		one, _ := x.Decode(line)
		other, _ := y.Decode(line)
		if !bytes.Equal(one, other) {
			return i
		}
	}
	return -1
}

// excerpt returns the first non-ASCII part of a line.
func (e Encoding) excerpt(line []byte) string {
	text, _ := e.Decode(line)
	return Excerpt(string(text))
}

// Excerpt returns the first part between separators that contains non-ASCII
// characters, shortened; "" for none.
func Excerpt(text string) string {
	const most = 24
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(",;\t|\"\r\n", r) }) {
		if IsASCII([]byte(part)) {
			continue
		}
		runes := []rune(strings.TrimSpace(strings.ToValidUTF8(part, "�")))
		first := slices.IndexFunc(runes, func(r rune) bool { return r >= utf8.RuneSelf })
		begin, end := "", ""
		if len(runes) > most && first > most/2 {
			runes, begin = runes[first-most/4:], "…"
		}
		if len(runes) > most {
			runes, end = runes[:most], "…"
		}
		return begin + string(runes) + end
	}
	return ""
}
