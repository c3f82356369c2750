package visit

import (
	"bytes"
	"slices"
	"strings"

	"suodi/wasm/visit/tokens"
)

// BotReason says why a visit is taken for a robot's. Statistics show it, so that readers
// can judge the number of robots.
type BotReason uint8

// The reasons, the strongest first. Their numbers are stored with visits: changing one
// breaks compatibility.
const (
	NotABot      BotReason = iota
	InCatalog              // a crawler of the catalog
	NamesItself            // has a word such as bot, spider or crawler
	LinkPreview            // says that it creates link previews
	GivesAddress           // contains an address of its owner, which no browser does
	NoBrowser              // names a program that is not a browser
	ManyLinks              // opens many links within seconds, as scanners of mail and previews of chats do
)

// String returns the reason in words.
func (r BotReason) String() string {
	switch r {
	case NotABot:
		return ""
	case InCatalog:
		return "known by its name"
	case NamesItself:
		return "names itself a bot"
	case LinkPreview:
		return "link preview"
	case GivesAddress:
		return "gives its owner's address"
	case NoBrowser:
		return "names no browser"
	case ManyLinks:
		return "opens many links at once"
	}
	return "unknown"
}

// robotWords are words by which robots name themselves: a robot's word is or ends in one
// of these, ignoring case. previewWords do the same for link previews.
var (
	robotWords = []string{
		"bot", "bots", "spider", "spiders", "crawl", "crawler", "crawling", "fetch", "fetcher", "scrape", "scraper", "scrapper", "scraping",
		"slurp", "archiver", "archive", "indexer", "harvester", "extractor", "retriever", "downloader", "feedparser",
		"validator", "checker", "linkcheck", "sitecheck", "scan", "scanner", "scanning", "monitor", "monitoring", "probe", "inspector",
		"analyzer", "verification", "verifier", "watcher", "synthetics", "headless", "selenium", "prerender", "lighthouse", "pagespeed",
		"screenshot", "screenshots", "thumbnail", "thumbnails", "favicon", "favicons", "imageproxy", "mailproxy",
	}
	previewWords = []string{"preview", "previews", "previewer", "unfurl", "unfurler", "unfurling", "onebox", "cardyb", "opengraph", "urllookup", "expander"}
)

// sureWords name a robot even when another word is joined to them, as in BotService; an
// ArchiverPlus may be a person's program.
var sureWords = []string{"bot", "spider", "crawler", "fetcher", "scraper"}

// devicesLikeBots are phone brands whose names end in bot. Apps include them in many
// places.
var devicesLikeBots = []string{"cubot", "fossibot"}

// addresses are the beginnings of web and mail addresses.
var addresses = []string{"http://", "https://", "mailto:", "www."}

// marks are tokens of which byShape needs at least one. Hardly any person's user agent
// contains one, so for people the single pass over the user agent is the whole cost.
func marks() (all []tokens.Token) {
	words := slices.Concat(robotWords, previewWords)
	for _, word := range words {
		if slices.ContainsFunc(words, func(w string) bool { return w != word && strings.Contains(word, w) }) {
			continue // found by the shorter one
		}
		for _, text := range []string{word, strings.ToUpper(word[:1]) + word[1:], strings.ToUpper(word)} {
			all = append(all, tokens.Token{Text: text})
		}
	}
	for _, text := range append([]string{"@", "ompatible;", "ompatible,"}, addresses...) {
		all = append(all, tokens.Token{Text: text})
	}
	return all
}

// byShape recognises unlisted robots by the shape of their user agent. Most robots name
// themselves or contain an address for complaints; words that describe a device are
// ignored, since phones have names like Cubot.
func byShape(agent []byte) BotReason {
	reason := NotABot
	old := bytes.Contains(agent, []byte("MSIE ")) // toolbars left their makers' addresses there
	for i := 0; i < len(agent); {
		switch c := agent[i]; {
		case c == '(' || c == '[':
			i += 1 + deviceLength(agent[:i], agent[i+1:])
		case isLetter(c):
			n := 1
			for i+n < len(agent) && isLetter(agent[i+n]) {
				n++
			}
			if isDeviceKey(agent[i:], n) {
				i += deviceValue(agent[i:])
				continue
			}
			if found := wordsReason(agent[i : i+n]); found != NotABot && (reason == NotABot || found < reason) {
				reason = found
			}
			if reason == NotABot && isAddress(agent[i:]) && (!old || i > 0 && agent[i-1] == '+') {
				reason = GivesAddress
			}
			i += n
		case c == '@' && reason == NotABot && i > 0 && isLetter(agent[i-1]) && i+1 < len(agent) && isLetter(agent[i+1]):
			reason = GivesAddress
			i++
		default:
			i++
		}
	}
	if reason == NotABot && claimsCompatibility(agent) {
		reason = NoBrowser
	}
	return reason
}

// isDeviceKey reports whether the first n letters of text are a key whose value names the
// device, as in "model/Spider 8 build/1".
func isDeviceKey(text []byte, n int) bool {
	return n < len(text) && text[n] == '/' && (hasSuffixFold(text[:n], "model") || hasSuffixFold(text[:n], "device"))
}

// deviceValue returns the end of the value of the key at the start of text: at the last
// space before the next key, or at a bracket.
func deviceValue(text []byte) int {
	space := len(text)
	for i := bytes.IndexByte(text, '/') + 1; i < len(text); i++ {
		switch text[i] {
		case ' ':
			space = i
		case '(', '[':
			return i
		case '/':
			if space < i {
				return space
			}
		}
	}
	return len(text)
}

func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

// isAddress reports whether text begins with an address.
func isAddress(text []byte) bool {
	return slices.ContainsFunc(addresses, func(a string) bool { return len(text) > len(a) && string(text[:len(a)]) == a })
}

// deviceLength returns how many bytes of a comment describe a device: Android's own
// comment, the "Android (…)" that apps add, and Facebook's list, which begins with FB. A
// robot may follow after "compatible;".
func deviceLength(before, comment []byte) int {
	end := len(comment)
	for i, depth := 0, 1; i < len(comment) && depth > 0; i++ {
		switch comment[i] {
		case '(', '[':
			depth++
		case ')', ']':
			depth--
			end = i
		}
	}
	comment = comment[:end]
	if !bytes.Contains(comment, []byte("Android")) && !bytes.HasSuffix(before, []byte("Android ")) && !bytes.HasPrefix(comment, []byte("FB")) {
		return 0
	}
	if at := bytes.Index(comment, []byte("compatible;")); at >= 0 {
		return at
	}
	return end
}

// wordsReason returns the reason that a run of letters gives, which may be several words:
// LinkPreviewService.
func wordsReason(letters []byte) BotReason {
	for i := 1; i < len(letters); i++ {
		if letters[i] < 'a' && letters[i-1] >= 'a' {
			switch reason := wordReason(letters[:i]); {
			case reason == LinkPreview, reason == NamesItself && slices.ContainsFunc(sureWords, func(w string) bool { return hasSuffixFold(letters[:i], w) }):
				return reason
			}
		}
	}
	return wordReason(letters)
}

// wordReason returns the reason that a word gives.
func wordReason(word []byte) BotReason {
	for _, list := range []struct {
		words  []string
		reason BotReason
	}{{robotWords, NamesItself}, {previewWords, LinkPreview}} {
		for _, w := range list.words {
			if !hasSuffixFold(word, w) {
				continue
			}
			for _, device := range devicesLikeBots {
				if hasSuffixFold(word, device) {
					return NotABot
				}
			}
			return list.reason
		}
	}
	return NotABot
}

func hasSuffixFold(word []byte, suffix string) bool {
	if len(word) < len(suffix) {
		return false
	}
	for i, c := range word[len(word)-len(suffix):] {
		if c|0x20 != suffix[i] {
			return false
		}
	}
	return true
}

// claimsCompatibility reports whether agent contains "(compatible; Name/1.0" with a name
// that is not a browser's.
func claimsCompatibility(agent []byte) bool {
	_, name, found := bytes.Cut(agent, []byte("compatible"))
	if !found || len(name) == 0 || name[0] != ';' && name[0] != ',' {
		return false
	}
	name = bytes.TrimLeft(name[1:], " ")
	return !slices.ContainsFunc(compatibleBrowsers, func(browser string) bool { return bytes.HasPrefix(name, []byte(browser)) })
}

// compatibleBrowsers are browsers that claim to be compatible with another one.
var compatibleBrowsers = []string{"MSIE", "Konqueror", "Opera", "Windows", "Trident", "Linux", "Netgem", "Lotus-Notes"}

// namesNoBrowser reports whether an agent is not a browser's, given that it names no
// system of the catalog and does not begin like a browser's or has no comment in
// brackets. All browsers send one.
func namesNoBrowser(agent []byte) bool {
	return !slices.ContainsFunc(unlikeBrowsers, func(mark string) bool { return bytes.Contains(agent, []byte(mark)) })
}

// unlikeBrowsers are marks of browsers that do not begin like the others: on old phones,
// televisions and consoles, and in terminals.
var unlikeBrowsers = []string{
	"MIDP", "CLDC", "UP.Browser", "UP.Link", "WAP", "BREW", "Obigo", "Teleca", "NetFront", "Openwave", "BlackBerry", "Nokia", "SonyEricsson",
	"SAMSUNG", "SEC-", "LG-", "LGE-", "MOT-", "SIE-", "ZTE-", "HUAWEI", "ALCATEL", "DoCoMo/", "KDDI-", "SoftBank/", "Vodafone/", "J-PHONE/",
	"HbbTV/", "SmartTV", "SMART-TV", "Roku/", "Nintendo", "PLAYSTATION", "PlayStation", "iOS", "tvOS", "watchOS", "android",
	"Lynx/", "w3m/", "Links (", "ELinks", "Dillo/", "NetSurf/", "Mosaic",
}
