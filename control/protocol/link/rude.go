package link

import "strings"

// rudeWords must not occur in generated slugs. They are in lower case and
// contain only letters of the slug alphabet. Slugs chosen by users are not
// checked.
var rudeWords = []string{
	"anus", "arse", "ass", "bitch", "btch", "cao", "cnm", "crap", "cum", "cunt", "damn", "dick", "dyke", "fag", "fck", "fuck", "fuk",
	"hate", "jb", "jizz", "kike", "kkk", "kys", "nazi", "nig", "nmb", "piss", "rape", "sb", "sex", "shit", "sht", "suck", "tit", "tmd",
	"turd", "twat", "vag", "wank", "wtf", "xxx",
}

// rudeReader replaces digits that look like letters.
var rudeReader = strings.NewReplacer("3", "e", "4", "a", "5", "s", "6", "g", "7", "t", "8", "b", "9", "g")

// isRude reports whether a generated slug contains a rude word, in any case and
// with digits for letters.
func isRude(slug []byte) bool {
	text := rudeReader.Replace(lowerASCII(string(slug)))
	for _, word := range rudeWords {
		if strings.Contains(text, word) {
			return true
		}
	}
	return false
}
