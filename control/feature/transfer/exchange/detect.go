package exchange

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

// detect recognises formats other than tables from the beginning of a file and its
// name; "" for none.
func detect(head []byte, name string) Format {
	text := strings.TrimSpace(withNewlines(head))
	switch {
	case text == "":
		return ""
	case tomlRedirect.MatchString(text), strings.EqualFold(name, "netlify.toml"):
		return NetlifyTOML
	case text[0] == '{' && firebaseHosting.MatchString(text):
		return FirebaseJSON
	case text[0] == '{' || text[0] == '[':
		return detectJSON([]byte(text))
	case insertInto.MatchString(text):
		return YOURLSSQL
	case strings.EqualFold(name, "_redirects"):
		return NetlifyRules
	case strings.EqualFold(name, "Caddyfile"), redirDirective.MatchString(text):
		return Caddyfile
	case nginxDirective.MatchString(text):
		return NginxConf
	case strings.EqualFold(name, ".htaccess"), apacheDirective.MatchString(text):
		return Htaccess
	}
	return ""
}

// insertInto matches the beginning of a statement that inserts links: the name of
// YOURLS' table ends in url, after a configurable prefix.
var insertInto = regexp.MustCompile("(?i)\\binsert\\s+(?:ignore\\s+)?into\\s+(?:[`\"'\\[]?\\w+[`\"'\\]]?\\.)?[`\"'\\[]?\\w*url[`\"'\\]]?(?:\\s|\\(|$)")

// apacheDirective matches a redirect directive of an Apache configuration, and not a column such as Redirect from.
var apacheDirective = regexp.MustCompile(`(?im)^\s*(?:` +
	`(?:Rewrite(?:Engine|Rule|Cond|Base)|Redirect(?:Match|Permanent|Temp))\s+\S|` +
	`Redirect[ \t]+(?:["'/\d]|https?:|(?:permanent|temp|seeother|gone)[ \t]))`)

// detectJSON recognises a JSON format by the field names of the first link.
func detectJSON(head []byte) Format {
	scanner := newScanner(bytes.NewReader(head))
	object, _, err := scanner.next()
	var names []string
	if err == nil {
		names, _ = topNames(object)
	} else { // cut off: names that can be found anyway
		for _, m := range jsonName.FindAllSubmatch(head, 64) {
			names = append(names, string(m[1]))
		}
	}
	has := func(want ...string) bool {
		return !slices.ContainsFunc(want, func(n string) bool { return !slices.Contains(names, n) })
	}
	switch {
	case has("shortCode"):
		return ShlinkJSON
	case has("source", "destination"):
		return VercelJSON
	case has("slashtag"):
		return RebrandlyJSON
	case has("originalURL"):
		return ShortIOJSON
	case has("long_url"):
		return BitlyJSON
	case has("address", "target"):
		return KuttJSON
	case has("key", "url"), has("shortLink"):
		return DubJSON
	case has("url"):
		return NDJSON
	}
	return ""
}

// commentedJSON matches the beginning of JSON after lines of comments.
var commentedJSON = regexp.MustCompile(`^\s*(?:(?://|#)[^\r\n]*\s+|/\*(?s:.*?)\*/\s*)+[{\[]`)

var jsonName = regexp.MustCompile(`"(\w+)"\s*:`)

// detectNames recognises the format of a table by its column names, which include the
// destination.
func detectNames(names []string) Format {
	normal := make([]string, len(names))
	for i := range names {
		normal[i] = normalName(names[i])
	}
	has := func(want ...string) bool {
		return !slices.ContainsFunc(want, func(n string) bool { return !slices.Contains(normal, n) })
	}
	switch {
	case has("source", "target", "regex"):
		return RedirectionCSV
	case has("source", "target", "hits"):
		return YOURLSPlugin
	case has("keyword", "url"):
		return YOURLSCSV
	case has("shortcode", "longurl"):
		return ShlinkCSV
	case has("bitlink", "longurl"), has("longurl", "link"):
		return BitlyCSV
	case has("shortlink", "destinationurl"):
		return DubCSV
	case slices.ContainsFunc(normal, func(n string) bool { return cloudflareNames[n] > 2 }):
		return CloudflareCSV
	}
	return CSV
}

// detectRules recognises formats with one rule per line; "" for none.
func detectRules(head []byte) Format {
	rules, ended, rooted := 0, 0, 0
	for line := range strings.Lines(withNewlines(wholeLines(head))) {
		line, _, _ = strings.Cut(" "+line, " #")
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		words := strings.Fields(line)
		if len(words) < 2 && line != "}" && line != "{" && !strings.HasSuffix(line, ";") {
			return ""
		}
		rules++
		if strings.HasSuffix(line, ";") || strings.HasSuffix(line, "{") || line == "}" {
			ended++
		} else if !isDestination(words[1]) && (len(words) == 2 || !isDestination(words[2])) {
			return "" // prose
		}
		if line[0] == '/' || strings.HasPrefix(line, "http") || len(words) > 1 && strings.HasSuffix(words[1], "/:splat") {
			rooted++
		}
		if rules == 100 {
			break
		}
	}
	switch {
	case rules == 0:
		return ""
	case 2*ended > rules:
		return NginxMap
	case 2*rooted > rules:
		return NetlifyRules
	}
	return ApacheMap
}

// withNewlines converts all line ends to \n.
func withNewlines(text []byte) string {
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text))
}

// isDestination reports whether a word may be a rule's destination.
func isDestination(word string) bool {
	return strings.HasPrefix(word, "/") || strings.Contains(word, ":") || strings.Contains(word, "：")
}

// isObject reports whether a JSON value is an object.
func isObject(raw json.RawMessage) bool {
	raw = bytes.TrimSpace(raw)
	return len(raw) > 0 && raw[0] == '{'
}
