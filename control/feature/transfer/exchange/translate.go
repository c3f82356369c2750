package exchange

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"suodi/control/feature/transfer/patterns"
	"suodi/control/lib/shape"
)

// hasPatterns reports whether the format's redirects may be more than links can represent.
func (f Format) hasPatterns() bool {
	return f.firstWins() || f == VercelJSON || f == FirebaseJSON || f == RedirectionCSV
}

// mergesSlashes reports whether the format's server reads several slashes in a row as one.
func (f Format) mergesSlashes() bool { return f == Htaccess || f == NginxConf || f == NginxMap }

// textOf returns the text of a record, unless it is a comment or cannot be read.
func textOf(record Record) (text string, isRule bool) {
	text = strings.TrimSpace(strings.TrimPrefix(string(record.data), "\ufeff"))
	return text, record.err == nil && text != "" && text[0] != '#' && utf8.ValidString(text)
}

// exceptionsOf returns what a record keeps later redirects from, as alternatives; none if it is not of that kind.
func (r *Reader) exceptionsOf(record Record) (exceptions []patterns.Exception) {
	defer func() { // Files come from anywhere: none may end the process.
		if recover() != nil {
			exceptions = []patterns.Exception{{Doubt: errNoRule}}
		}
	}()
	text, isRule := textOf(record)
	var e patterns.Exception
	var isException bool
	switch {
	case !isRule:
	case r.format == Htaccess:
		return readRewrite(strings.Split(text, "\n")).Exceptions()
	case r.format == NginxConf:
		hosts, blocks, words := readNginx(string(record.data))
		e, isException = patterns.NginxException(blocks, words)
		e.Hosts = hosts
	case r.format == NginxMap:
		e, isException = patterns.NginxEntryException(readMapEntry(text))
	case r.format == NetlifyRules || r.format == NetlifyTOML:
		rule, isConditional := readNetlify(text)
		e, isException = rule.Exception(isConditional)
	case r.format == RedirectionCSV:
		row, action, isUsed := r.readRedirection(text)
		e, isException = row.Exception(), isUsed && (action == "nothing" || action == "pass")
	}
	if !isException {
		return nil
	}
	return []patterns.Exception{e}
}

// translate returns exactly what a record of such a format does, as one rule or as alternatives. With an error the
// rules are incomplete.
func (r *Reader) translate(record Record) (rules []patterns.Rule, err error) {
	defer func() { // Files come from anywhere: none may end the process.
		if recover() != nil {
			rules, err = nil, patterns.ErrNotRedirect
		}
	}()
	text, isRule := textOf(record)
	if !isRule {
		return nil, patterns.ErrNotRedirect
	}
	var rule patterns.Rule
	switch r.format {
	case Htaccess:
		return translateApache(text)
	case NginxConf:
		return translateNginx(record)
	case NginxMap:
		rule, err = patterns.NginxEntry(readMapEntry(text))
	case RedirectionCSV:
		rule, err = r.translateRedirection(text)
	case Caddyfile:
		rule, err = translateRedir(string(record.data))
	case NetlifyRules, NetlifyTOML:
		rule, err = translateNetlify(text)
	default:
		rule, err = r.translateObject(record.data)
	}
	return []patterns.Rule{rule}, err
}

func (r *Reader) translateObject(object []byte) (patterns.Rule, error) {
	switch {
	case shape.CheckJSON(object, shape.MaxValues) != nil:
		return patterns.Rule{}, patterns.ErrNotRedirect
	case r.format == FirebaseJSON:
		return patterns.Firebase(object)
	}
	return patterns.Vercel(object)
}

// translateApache translates a directive after the lines that restrict it.
func translateApache(text string) ([]patterns.Rule, error) {
	lines := strings.Split(text, "\n")
	words := apacheWords(lines[len(lines)-1])
	name := strings.ToLower(words[0])
	if strings.HasPrefix(name, "redirect") && len(lines) == 1 {
		rule, err := patterns.ApacheRedirect(words)
		return []patterns.Rule{rule}, err
	}
	return readRewrite(lines).Rules()
}

// readRewrite reads a RewriteRule after the lines that restrict it. It has no arguments for other directives.
func readRewrite(lines []string) patterns.Rewrite {
	words := apacheWords(lines[len(lines)-1])
	if !strings.EqualFold(words[0], "RewriteRule") {
		return patterns.Rewrite{}
	}
	rewrite := patterns.Rewrite{Base: "/", Arguments: words[1:]}
	for _, line := range lines[:len(lines)-1] {
		limit := apacheWords(line)
		switch {
		case strings.EqualFold(limit[0], "RewriteBase") && len(limit) > 1:
			rewrite.Base = strings.TrimSuffix(limit[1], "/") + "/"
		case strings.EqualFold(limit[0], "RewriteCond"):
			rewrite.Conditions = append(rewrite.Conditions, limit[1:])
		default:
			rewrite.IsEnclosed = true
		}
	}
	return rewrite
}

// readNginx reads a record of nginxBlocks.
func readNginx(text string) (hosts []string, blocks [][]string, words []string) {
	parts := strings.Split(text, "\n\n")
	for _, block := range parts[1 : len(parts)-1] {
		blocks = append(blocks, strings.Split(block, "\n"))
	}
	return hostsOf(parts[0]), blocks, strings.Split(parts[len(parts)-1], "\n")
}

func translateNginx(record Record) ([]patterns.Rule, error) {
	hosts, blocks, words := readNginx(string(record.data))
	rules, err := patterns.Nginx(record.location, blocks, words)
	for i := range rules {
		rules[i].Hosts = hosts
	}
	return rules, err
}

// hostsOf returns the hosts among the names of a site, none unless the first is one.
func hostsOf(names string) (hosts []string) {
	for i, name := range strings.Split(names, " ") {
		host := strings.ToLower(siteOf(name))
		if host == "" && i == 0 {
			return nil
		}
		hosts = append(hosts, host)
	}
	return hosts
}

// readMapEntry reads a line of a map, which does not say of which variable. It returns no words for other lines.
func readMapEntry(text string) (variable string, words []string) {
	key, value := nginxWord(text)
	value, rest := nginxWord(value)
	if next, isEnded := strings.CutPrefix(strings.TrimSpace(rest), ";"); !isEnded || !endsNginxLine(next) {
		return "", nil
	}
	variable = "$uri"
	if strings.Contains(key, `\?`) || !strings.HasPrefix(key, "~") && strings.Contains(key, "?") {
		variable = "$request_uri"
	}
	return variable, []string{key, value}
}

// translateRedir translates a record of sites.
func translateRedir(text string) (patterns.Rule, error) {
	parsed := readRedir(text)
	if parsed.err != nil {
		return patterns.Rule{}, patterns.ErrNotRedirect
	}
	rule, err := patterns.Redir{Matchers: parsed.matchers, To: parsed.to, Status: parsed.status}.Rule()
	rule.Hosts = hostsOf(parsed.site)
	return rule, err
}

func translateNetlify(text string) (patterns.Rule, error) {
	rule, isConditional := readNetlify(text)
	if isConditional {
		return patterns.Rule{}, patterns.ErrNotRedirect
	}
	return rule.Rule()
}

// readNetlify reads a rule: from, query parameters, to, status, conditions. It has no status if it cannot be read.
func readNetlify(text string) (rule patterns.Netlify, isConditional bool) {
	text, _, _ = strings.Cut(text, " #")
	words := slices.DeleteFunc(strings.Fields(text), func(word string) bool { return word == "->" || word == "=>" })
	to := 1
	for to < len(words) && strings.Contains(words[to], "=") && !isURL(words[to]) && !isPath(words[to]) {
		to++
	}
	if to >= len(words) || checkWords(words[0], words[to]) != nil {
		return rule, false
	}
	rule = patterns.Netlify{From: words[0], Query: words[1:to], To: words[to], Status: http.StatusMovedPermanently}
	if to+1 < len(words) {
		var status string
		status, rule.IsForced = strings.CutSuffix(words[to+1], "!")
		rule.Status, _ = strconv.Atoi(status) // What is not a number is not a status either.
	}
	return rule, len(words) > to+2
}
