package rules

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"suodi/wasm/visit"
)

// otherWords maps words of other languages to what conditions use instead.
var otherWords = map[string]string{
	"and": "&&", "or": "||", "not": "!", "AND": "&&", "OR": "||", "NOT": "!", "And": "&&", "Or": "||", "Not": "!",
	"like": "startsWith or matches", "between": ">= and <=, joined with &&,", "is": "==", "eq": "==", "ne": "!=", "True": "true", "False": "false", "TRUE": "true", "FALSE": "false",
}

// otherSigns does the same for signs; longer ones precede those that they begin with.
var otherSigns = []struct{ sign, write string }{
	{"===", "=="},
	{"!==", "!="},
	{"==", ""},
	{"!=", ""},
	{"<=", ""},
	{">=", ""},
	{"&&", ""},
	{"||", ""},
	{"<>", "!="},
	{"=~", "matches"},
	{"~", "matches"},
	{"=", "=="},
	{"&", "&&"},
	{"|", "||"},
	{"“", `"`},
	{"”", `"`},
	{"‘", `"`},
	{"’", `"`},
	{"（", "("},
	{"）", ")"},
	{"，", ","},
	{"！", "!"},
	{"｜", "|"},
	{"＝", "="},
}

var bareVersion = regexp.MustCompile(`^[0-9]+\.[0-9]+\.[0-9]`)

// otherLanguage searches a condition that is not valid CEL for the first sign or word of
// another language, outside of texts.
func (c *condition) otherLanguage() error {
	quote := rune(0)
	for i := 0; i < len(c.text); i++ {
		r := c.text[i]
		switch {
		case quote != 0:
			switch r {
			case '\\':
				i++
				if i < len(c.text) && strings.ContainsRune("dDwWsSB.-+*()[]{}^$|/", c.text[i]) {
					return c.errorAt(i-1, `write a backslash twice in a string, or once with an r in front of the string: r"\d+"`)
				}
			case quote:
				quote = 0
			}
		case r == '"' || r == '\'':
			quote = r
		case unicode.IsLetter(r) || r == '_' || unicode.IsDigit(r):
			start := i
			for i+1 < len(c.text) && (unicode.IsLetter(c.text[i+1]) || c.text[i+1] == '_' || unicode.IsDigit(c.text[i+1])) {
				i++
			}
			word := string(c.text[start : i+1])
			if word == "if" {
				return c.errorAt(start, "write only the condition; to choose between two values write a ? b : c")
			}
			if unicode.IsDigit(r) && i+2 < len(c.text) && unicode.IsDigit(c.text[i+2]) && c.text[i+1] == ':' {
				return c.errorAt(start, "hours are whole numbers: visit.hour >= 22 means from 22:00 on, and visit.hour * 100 + visit.minute >= 2230 from 22:30")
			}
			if unicode.IsDigit(r) && strings.HasPrefix(string(c.text[i+1:min(i+3, len(c.text))]), "..") {
				return c.errorAt(start, "a range has two ends: write 8 <= visit.hour && visit.hour <= 20")
			}
			if unicode.IsDigit(r) && bareVersion.MatchString(string(c.text[start:])) {
				return c.errorAt(
					start,
					`a version or an address is written in quotation marks, as in visit.app_version < "8.0.30"`,
				)
			}
			if word == "in" && strings.HasPrefix(strings.TrimLeft(string(c.text[i+1:]), " "), "(") {
				return c.errorAt(start, "a list needs square brackets: write in [ ], not in ( )")
			}
			if write := otherWords[word]; write != "" && (start == 0 || c.text[start-1] != '.') {
				return c.errorAt(start, "write %s for %q", write, word)
			}
		default:
			rest := string(c.text[i:min(i+3, len(c.text))])
			for _, other := range otherSigns {
				if strings.HasPrefix(rest, other.sign) {
					if other.write != "" {
						return c.errorAt(i, "write %s for %s", other.write, other.sign)
					}
					i++ // its second character
					break
				}
			}
		}
	}
	return nil
}

// instead says what to write for facts that the language has by another name or not at
// all.
var instead = map[string]string{
	"headers":    `write visit.header("X-Name"); some headers are facts of their own: visit.referrer, visit.user_agent, visit.language`,
	"referer":    "write visit.referrer",
	"ua":         "write visit.user_agent",
	"cookies":    `write visit.cookie("name")`,
	"url":        "its parts are visit.host, visit.path and visit.query",
	"system":     "write visit.os",
	"app":        "write visit.platform",
	"day":        "write visit.weekday, or visit.date % 100 for the day of the month",
	"month":      "write visit.date / 100 % 100",
	"year":       "write visit.date / 10000",
	"now":        "write visit.time",
	"city":       "write visit.country or visit.region",
	"mobile":     `write visit.device == "mobile"`,
	"is_mobile":  `write visit.device == "mobile"`,
	"address":    "write visit.ip",
	"lang":       "write visit.language",
	"domain":     "write visit.host",
	"parameters": `write visit.query.value("name")`,
	"args":       `write visit.query.value("name")`,
	"request":    "the facts of a visit begin with visit., such as visit.path",
	"tablet":     `write visit.device == "tablet"`,
	"desktop":    `write visit.device == "desktop"`,
	"version":    "write visit.app_version, visit.os_version or visit.browser_version, as in visit.app_version < \"8.0.30\"",
	"continent":  "write visit.country or visit.region",
	"network":    `write visit.ip in lists.NAME, or inCIDR(visit.ip, "192.0.2.0/24")`,
	"zone":       `times are in the domain's zone; write hour(visit.time, "Asia/Shanghai") for another zone`,
	"visits":     "a filter cannot count visits; links have a quota",
	"fragment":   "browsers do not send the part after #",
	"protocol":   "write visit.scheme",
	"link":       "the link's facts are link.tags, link.campaign, link.allow and link.guard; its address is in visit.slug, visit.host and visit.path",
}

// synonyms maps other spellings to the keys of instead.
var synonyms = map[string]string{
	"header":           "headers",
	"useragent":        "ua",
	"userAgent":        "ua",
	"agent":            "ua",
	"cookie":           "cookies",
	"uri":              "url",
	"port":             "url",
	"operating_system": "system",
	"dayOfWeek":        "day",
	"timestamp":        "now",
	"remote_addr":      "address",
	"ip_address":       "address",
	"req":              "request",
	"http":             "request",
	"is_tablet":        "tablet",
	"isTablet":         "tablet",
	"is_desktop":       "desktop",
	"isDesktop":        "desktop",
	"geo":              "continent",
	"location":         "continent",
	"isp":              "network",
	"timezone":         "zone",
	"time_zone":        "zone",
	"tz":               "zone",
	"clicks":           "visits",
	"count":            "visits",
	"hits":             "visits",
	"quota":            "visits",
	"hash_fragment":    "fragment",
	"anchor":           "fragment",
	"tls":              "protocol",
	"https":            "protocol",
	"link.slug":        "link",
	"link.url":         "link",
	"link.host":        "link",
	"link.domain":      "link",
	"link.path":        "link",
	"isMobile":         "is_mobile",
	"app_major":        "version",
	"os_minor":         "version",
	"browser_minor":    "version",
	"hostname":         "domain",
	"params":           "parameters",
	"query_params":     "args",
}

// insteadOf returns what to write for a fact that does not exist, or "".
func insteadOf(fact string) string {
	fact = strings.TrimPrefix(fact, "visit.")
	if object, _, ok := strings.Cut(fact, "."); ok && object != "link" {
		fact = object
	}
	if other := synonyms[fact]; other != "" {
		fact = other
	}
	if strings.HasPrefix(fact, "utm_") {
		return fmt.Sprintf("write visit.query.value(%q)", fact)
	}
	return instead[fact]
}

// insteadOfCall says the same for functions.
var insteadOfCall = map[string]string{
	"uint":         "write int",
	"number":       "write int",
	"parseInt":     "write int",
	"toInt":        "write int",
	"share":        `write hash(visit.cookie("id")) % 100 < 5 for five visitors of a hundred`,
	"bucket":       `write hash(visit.cookie("id")) % 100 < 5 for five visitors of a hundred`,
	"version":      `versions are compared as they are: visit.app_version < "8.0.30"`,
	"semver":       `versions are compared as they are: visit.app_version < "8.0.30"`,
	"getMinutes":   `write visit.minute, or minute(visit.time, "Asia/Shanghai")`,
	"double":       "only whole numbers are supported",
	"string":       "numbers are compared with numbers: visit.hour == 8",
	"bool":         `strings are compared with strings: visit.query.value("on") == "true"`,
	"has":          `an unknown fact is empty: visit.referrer != ""`,
	"exists_one":   "write exists, or the conditions with && and !",
	"map":          "use exists or all, which test a condition on each item",
	"filter":       "use exists or all, which test a condition on each item",
	"indexOf":      "write contains, or startsWith",
	"lastIndexOf":  "write contains, or endsWith",
	"replace":      "write matches with a pattern that allows both",
	"split":        `write visit.query.value("name") for one parameter, or matches for the whole query`,
	"substring":    "write startsWith, endsWith or matches",
	"charAt":       "write startsWith, endsWith or matches",
	"trim":         "write matches with a pattern that allows spaces",
	"join":         "compare the parts, joined with &&",
	"format":       "compare the parts, joined with &&",
	"upperAscii":   "write lowerAscii and compare with lower-case letters",
	"toLowerCase":  "write lowerAscii",
	"toLower":      "write lowerAscii",
	"lower":        "write lowerAscii",
	"includes":     "write contains, or in",
	"duration":     "times are in seconds: visit.time + 3600",
	"now":          "write visit.time",
	"getHours":     `write visit.hour, or hour(visit.time, "Asia/Shanghai")`,
	"getDayOfWeek": `write visit.weekday, or weekday(visit.time, "Asia/Shanghai")`,
	"getDate":      `write visit.date, or date(visit.time, "Asia/Shanghai")`,
	"getFullYear":  "write visit.date / 10000",
	"getMonth":     "write visit.date / 100 % 100",
	"ip":           `write inCIDR(visit.ip, "192.0.2.7")`,
	"cidr":         `write inCIDR(visit.ip, "192.0.2.0/24")`,
	"containsIP":   `write inCIDR(visit.ip, "192.0.2.0/24")`,
	"test":         "write matches",
	"search":       "write matches",
	"upper":        "write lowerAscii and compare with lower-case letters",
	"toUpperCase":  "write lowerAscii and compare with lower-case letters",
	"get":          `write visit.query.value("name")`,
	"param":        `write visit.query.value("name")`,
	"any":          "write exists",
	"some":         "write exists",
	"every":        "write all",
	"isEmpty":      `write == ""`,
	"empty":        `write == ""`,
	"not":          "write ! in front",
	"random":       "write visit.hash % 100 < 50 for half of the visitors",
	"rand":         "write visit.hash % 100 < 50 for half of the visitors",
	"abs":          "write both comparisons, joined with ||",
	"min":          "write both comparisons, joined with &&",
	"max":          "write both comparisons, joined with ||",
	"isInRange":    `write inCIDR(visit.ip, "192.0.2.0/24")`,
	"len":          "write size",
	"length":       "write size",
	"regex":        "write matches",
	"match":        "write matches",
}

// meantPlatform returns the end of a message about an unknown platform id: the one that
// was probably meant, by id, by name or by a common name.
func (g *generator) meantPlatform(id string) string {
	if word := strings.ToLower(id); word == "ipad" || word == "ipados" {
		return `; write visit.os == "ios" && visit.device == "tablet" (an iPad that asks for desktop websites looks like a Mac)`
	}
	ids := g.platforms.IDs()
	if meant := visit.Meant(id, ids); meant != "" {
		return fmt.Sprintf("; did you mean %q?", meant)
	}
	return didYouMean(id, ids)
}

// insteadOfField says the same for a field of a fact; facts have no fields.
func insteadOfField(fact, field string) string {
	switch {
	case field == "length" || field == "size":
		return "; write size(" + fact + ")"
	case fact == "visit.query":
		return fmt.Sprintf("; write visit.query.value(%q)", field)
	case fact == "visit.platforms":
		return fmt.Sprintf("; write %q in visit.platforms", field)
	case field == "version" || field == "major":
		return "; write visit.app_version, visit.os_version or visit.browser_version"
	case field == "name":
		return "; write " + fact
	case field == "os":
		return "; write visit.os"
	case fact == "visit.referrer":
		return `; write visit.referrer_host == "example.org"`
	case instead[field] != "" && (fact == "visit.date" || fact == "visit.time"):
		return "; " + instead[field]
	}
	return ""
}
