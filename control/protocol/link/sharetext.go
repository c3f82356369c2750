package link

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// miniProgramMark begins what WeChat copies for a page of a mini program.
const miniProgramMark = "#小程序://"

// CutShareText takes apart what an app's share button copies: words, a web address, and perhaps more words. The title
// is what the words call it. A text that begins with its address is not one, because addresses may contain spaces.
func CutShareText(text string) (address, title string, found bool) {
	start := webAddressStart(text)
	if start < 0 || !isWords(text[:start]) {
		return "", "", false
	}
	address = leadingAddress(text[start:])
	return address, titleOf(text[:start], text[start+len(address):]), true
}

// refuseShareText returns the error for a text that an app has copied in place of an address; nil: it is none.
func refuseShareText(text string) *FieldError {
	if address, _, found := CutShareText(text); found {
		return refuseURL(text, "has words around its address", shorten("write "+withoutUserinfo(address)))
	}
	if strings.Contains(text, miniProgramMark) {
		return refuseURL(text, "is the code of a WeChat mini program, which opens only when it is sent in a WeChat chat",
			"ask the mini program's owner for its URL Link, which begins with https://")
	}
	return nil
}

// webAddressStart returns where the first http:// or https:// is, or -1.
func webAddressStart(text string) int {
	for i := range len(text) {
		if strings.HasPrefix(text[i:], "https://") || strings.HasPrefix(text[i:], "http://") {
			return i
		}
	}
	return -1
}

// isWords tells prose from the beginning of an address that has another in its query.
func isWords(text string) bool {
	text = strings.TrimLeftFunc(text, unicode.IsSpace)
	isProse := func(r rune) bool { return r == ' ' || r == '\n' || r >= utf8.RuneSelf }
	return !strings.Contains(text, "://") && strings.ContainsFunc(text, unicode.IsLetter) &&
		strings.ContainsFunc(text, isProse)
}

// leadingAddress returns the address that a text begins with. Chinese has no spaces, so an address also ends where
// its characters follow a Latin letter or a digit.
func leadingAddress(text string) string {
	previous := ' '
	for i, r := range text {
		isMark := r >= utf8.RuneSelf && !unicode.IsLetter(r) || strings.ContainsRune(`"<>`, r)
		followsLatin := previous < utf8.RuneSelf && (unicode.IsLetter(previous) || unicode.IsDigit(previous))
		if unicode.IsSpace(r) || isMark || unicode.Is(unicode.Han, r) && followsLatin {
			text = text[:i]
			break
		}
		previous = r
	}
	ends := ".,;:!?'"
	if !strings.Contains(text, "(") {
		ends += ")"
	}
	return strings.TrimRight(text, ends)
}

// titleOf returns what the words around an address call it: Taobao quotes that after the address, others put it first.
func titleOf(before, after string) string {
	title := before
	if _, quoted, found := strings.Cut(after, "「"); found {
		title, _, _ = strings.Cut(quoted, "」")
	} else if _, rest, found := strings.Cut(before, "复制打开抖音，看看"); found {
		title = rest
	}
	title = strings.Join(strings.Fields(title), " ")
	title = strings.TrimRight(title, " ,，:：;；-–—(（👉戳")
	runes := []rune(title)
	return string(runes[:min(len(runes), MaxTitle)])
}
