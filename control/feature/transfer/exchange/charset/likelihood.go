package charset

import (
	_ "embed" // lists of characters
	"math"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// han lists the most frequent characters of Chinese, simplified and traditional,
// and Japanese, and hangul the syllables of Korean, both by descending frequency.
var (
	//go:embed han.txt
	han string
	//go:embed hangul.txt
	hangul string
)

// ranks returns the positions of characters in these lists.
var ranks = sync.OnceValue(func() map[rune]int {
	all := make(map[rune]int, 4000)
	for _, list := range []string{han, hangul} {
		place := 0
		for _, r := range list {
			if r != '\n' {
				all[r] = place
				place++
			}
		}
	}
	return all
})

// Costs of characters, in nats: roughly the negative logarithm of their frequency in
// texts of their kind.
const (
	costASCII   = 3
	costInvalid = 25
	costNever   = 20
)

// cost returns how unlikely a text is, in nats.
func cost(text string) (sum float64) { return costs(text, costASCII) }

// foreignCost is the cost of the non-ASCII characters.
func foreignCost(text string) float64 { return costs(text, 0) }

// allowed is the highest plausible cost of a text's non-ASCII characters.
func allowed(text string) (sum float64) {
	for _, r := range text {
		switch {
		case r < utf8.RuneSelf:
		case unicode.In(r, unicode.Han, unicode.Hangul):
			sum += 10.5
		default:
			sum += 6.5
		}
	}
	return sum
}

func costs(text string, ascii float64) (sum float64) {
	before := ' '
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		text = text[size:]
		if r < utf8.RuneSelf {
			sum += ascii
		} else {
			after, _ := utf8.DecodeRuneInString(text)
			sum += costOfRune(before, r, after)
		}
		before = r
	}
	return sum
}

func costOfRune(before, r, after rune) float64 {
	switch {
	case r == utf8.RuneError:
		return costInvalid
	case unicode.Is(unicode.Han, r):
		return costOfEastern(before, r, after, 13)
	case unicode.Is(unicode.Hangul, r):
		return costOfEastern(before, r, after, 10)
	case r >= 0xff61 && r <= 0xff9f: // half-width katakana
		return costOfNarrowKana(before, r, after)
	case unicode.In(r, unicode.Hiragana, unicode.Katakana) || r == 'ー':
		return 4.5 + alone(before, after)
	case r >= 0x3000 && r < 0x3020 || r > 0xff00 && r < 0xff5f:
		return 5.5
	case unicode.Is(unicode.Latin, r) && r != 'ª' && r != 'º':
		return costOfLetter(before, r, after, costOfLatin(r), unicode.Latin)
	case r >= 0x0410 && r <= 0x0451:
		c := 3.5
		if before == r && strings.ContainsRune("абгуфхцчшщъыьэюя", r) {
			c += 7
		}
		return costOfLetter(before, r, after, c, unicode.Cyrillic)
	case strings.ContainsRune("–—‘’“”„…•·«»€", r):
		return costOfMark(before, r, after)
	case r == '\u00a0' && before != r:
		return 4
	case strings.ContainsRune("°§®©™×½¼²³·ªº¿¡", r) && !isLetter(before):
		return 6.5
	case r < 0xa0 || unicode.In(r, unicode.Co, unicode.Cc):
		return costNever
	case r < 0x100:
		return 9 + inside(before, after)
	}
	return 13
}

// costNarrow is the extra cost of a text with half-width katakana: two Chinese characters have
// the same bytes as four of them, and are much likelier.
const costNarrow = 6

func isNarrowKana(r rune) bool { return r >= 0xff61 && r <= 0xff9f }

// costOfNarrowKana is the cost of a half-width katakana. Texts of old systems have whole
// words of them, with sound marks only after letters that take one.
func costOfNarrowKana(before, r, after rune) float64 {
	small := func(r rune) bool { return r >= 'ｧ' && r <= 'ｮ' }
	voiced := func(r rune) bool { return r >= 'ｶ' && r <= 'ﾄ' || r >= 'ﾊ' && r <= 'ﾎ' || r == 'ｳ' }
	switch {
	case !isNarrowKana(before) && !isNarrowKana(after), small(r) && (small(before) || !isNarrowKana(before)):
		return 14
	case r < 'ｦ':
		return 7
	case r == 'ﾞ' && !voiced(before), r == 'ﾟ' && (before < 'ﾊ' || before > 'ﾎ'):
		return 14
	case r == 'ﾞ' || r == 'ﾟ':
		return 2.5
	}
	return 4.2
}

// costOfEastern is the cost of a character by its rank.
func costOfEastern(before, r, after rune, unranked float64) float64 {
	c := unranked
	if rank, ok := ranks()[r]; ok {
		c = math.Log(float64(rank+30)) + 1.2
	}
	return c + alone(before, after)
}

// alone is the extra cost of a single East Asian character within a Latin word: it
// is probably two letters decoded as one character.
func alone(before, after rune) float64 {
	switch {
	case isLetter(before) && isLetter(after):
		return 10
	case isLetter(after) && unicode.IsLower(after) && before < utf8.RuneSelf, isLetter(before) && unicode.IsLower(before) && after < utf8.RuneSelf:
		return 6
	}
	return 0
}

// inside is the extra cost of a mark between Latin letters.
func inside(before, after rune) float64 {
	if isLetter(before) && isLetter(after) {
		return 10
	}
	return 0
}

func isLetter(r rune) bool { return unicode.Is(unicode.Latin, r) }

// costOfLetter is the cost of a non-ASCII letter: low within a word of its
// script.
func costOfLetter(before, r, after rune, c float64, script *unicode.RangeTable) float64 {
	if unicode.IsUpper(r) {
		if unicode.IsLower(before) || unicode.IsUpper(before) && unicode.IsLower(after) {
			return c + 8
		}
		if !unicode.IsUpper(before) {
			c += 2
		}
	}
	for _, next := range [2]rune{before, after} {
		switch {
		case !unicode.IsLetter(next):
		case !unicode.Is(script, next):
			c += 5
		case script == unicode.Latin && next >= utf8.RuneSelf:
			c += 2
		}
	}
	return c
}

// alphabets are the non-ASCII letters of languages that use the Latin encodings.
var alphabets = []string{
	"äöüß", "àâæçéèêëîïôœùûü", "áéíñóúüªº", "ãáàâçéêíõóôúü", "àèéìîòù", "åäöæøéü", "áéëïíóöúü", "áðéíóúýþæö", // Windows-1252
	"áčďéěíňóřšťúůýžäľĺôŕ", "ąćęłńóśźż", "áéíóöőúüű", "ăâîșțşţ", "čćđšž", // Windows-1250
}

// costOfLatin is the cost of an accented letter, lower if any of the languages has it.
func costOfLatin(r rune) float64 {
	r = unicode.ToLower(r)
	for _, alphabet := range alphabets {
		if strings.ContainsRune(alphabet, r) {
			return 4.5
		}
	}
	return 8
}

// costOfMixing is the extra cost of a text whose accented letters do not fit any
// single language. One in ten may be foreign, for names.
func costOfMixing(letters map[rune]int) float64 {
	all, least := 0, -1
	for _, n := range letters {
		all += n
	}
	for _, alphabet := range alphabets {
		foreign := 0
		for r, n := range letters {
			if !strings.ContainsRune(alphabet, r) {
				foreign += n
			}
		}
		if least < 0 || foreign < least {
			least = foreign
		}
	}
	return 2.5 * float64(max(0, least-all/10))
}

// costOfMark is the cost of non-ASCII punctuation. Only apostrophes are
// expected within words.
func costOfMark(before, r, after rune) float64 {
	if r == '’' {
		return 5
	}
	return 6 + inside(before, after)
}
