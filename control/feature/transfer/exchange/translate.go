package exchange

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"suodi/control/feature/transfer/patterns"
	"suodi/control/lib/shape"
)

// hasPatterns reports whether the format's redirects may be more than links can represent.
func (f Format) hasPatterns() bool { return f.firstWins() || f == VercelJSON || f == FirebaseJSON }

// translate returns exactly what a record of such a format does, as one rule or as alternatives. With an error the
// rules are incomplete.
func (r *Reader) translate(record Record) (rules []patterns.Rule, err error) {
	defer func() { // Files come from anywhere: none may end the process.
		if recover() != nil {
			rules, err = nil, patterns.ErrNotRedirect
		}
	}()
	text := strings.TrimSpace(strings.TrimPrefix(string(record.data), "\ufeff"))
	if record.err != nil || text == "" || text[0] == '#' || !utf8.ValidString(text) {
		return nil, patterns.ErrNotRedirect
	}
	var rule patterns.Rule
	switch r.format {
	case Htaccess:
		return translateApache(text)
	case NginxConf:
		rule, err = translateNginx(string(record.data))
	case NginxMap:
		rule, err = translateMapEntry(text)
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
	rewrite := patterns.Rewrite{Base: "/", Arguments: words[1:]}
	for _, line := range lines[:len(lines)-1] {
		limit := apacheWords(line)
		switch {
		case strings.EqualFold(limit[0], "RewriteBase") && len(limit) > 1:
			rewrite.Base = strings.TrimSuffix(limit[1], "/") + "/"
		case strings.EqualFold(limit[0], "RewriteCond"):
			rewrite.Conditions = append(rewrite.Conditions, limit[1:])
		default:
			return nil, patterns.ErrNotRedirect
		}
	}
	if name != "rewriterule" {
		return nil, patterns.ErrNotRedirect
	}
	return rewrite.Rules()
}

// translateNginx translates a record of nginxBlocks.
func translateNginx(text string) (patterns.Rule, error) {
	parts := strings.Split(text, "\n\n")
	var blocks [][]string
	for _, block := range parts[1 : len(parts)-1] {
		blocks = append(blocks, strings.Split(block, "\n"))
	}
	rule, err := patterns.Nginx(blocks, strings.Split(parts[len(parts)-1], "\n"))
	rule.Hosts = hostsOf(parts[0])
	return rule, err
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

// translateMapEntry translates a line of a map, which does not say of which variable.
func translateMapEntry(text string) (patterns.Rule, error) {
	key, value := nginxWord(text)
	value, rest := nginxWord(value)
	if next, isEnded := strings.CutPrefix(strings.TrimSpace(rest), ";"); !isEnded || !endsNginxLine(next) {
		return patterns.Rule{}, patterns.ErrNotRedirect
	}
	variable := "$uri"
	if strings.Contains(key, `\?`) || !strings.HasPrefix(key, "~") && strings.Contains(key, "?") {
		variable = "$request_uri"
	}
	return patterns.NginxEntry(variable, []string{key, value})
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

// translateNetlify translates a rule: from, query parameters, to, status, conditions.
func translateNetlify(text string) (patterns.Rule, error) {
	text, _, _ = strings.Cut(text, " #")
	words := slices.DeleteFunc(strings.Fields(text), func(word string) bool { return word == "->" || word == "=>" })
	to := 1
	for to < len(words) && strings.Contains(words[to], "=") && !isURL(words[to]) && !isPath(words[to]) {
		to++
	}
	if to >= len(words) || len(words) > to+2 || checkWords(words[0], words[to]) != nil {
		return patterns.Rule{}, patterns.ErrNotRedirect
	}
	// What is not a number is no status of a redirect.
	status, _ := strconv.Atoi(cmp.Or(strings.TrimSuffix(strings.Join(words[to+1:], ""), "!"), "301"))
	return patterns.Netlify{From: words[0], Query: words[1:to], To: words[to], Status: status}.Rule()
}
