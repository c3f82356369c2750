package exchange

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"suodi/control/protocol/link"
)

// sites is a source of the redir directives of a Caddyfile. A record has a line each for the site's addresses, the
// innermost block around the directive, the directive, and the matchers of these. Tabs separate their words.
type sites struct {
	from    *framer
	site    string     // its address, followed by any others that it has
	blocks  [][]string // open ones within the site
	nesting nesting
	inside  bool // the braces of a site
	// matchers has the lines of the site's named matchers, which take matcherBytes.
	matchers     map[string]string
	matcherBytes int

	handles *caddyHandles // of the site; nil: it has none so far
	handle  *caddyHandle  // the outermost open block, if it is one
}

// redirDirective matches a redirect in a Caddyfile.
var redirDirective = regexp.MustCompile(`(?m)^\s*redir\s+\S`)

// caddyWord matches a word, which may be quoted.
var caddyWord = regexp.MustCompile(`"(?:\\.|[^"\\])*"|` + "`[^`]*`" + `|\S+`)

// caddyWords splits a line, up to its comment.
func caddyWords(line string) (words []string) {
	for _, word := range caddyWord.FindAllString(line, -1) {
		if word[0] == '#' {
			break
		}
		if quote := word[0]; (quote == '"' || quote == '`') && len(word) > 1 && word[len(word)-1] == quote {
			word = strings.NewReplacer(`\"`, `"`, "\t", " ").Replace(word[1 : len(word)-1])
		}
		words = append(words, word)
	}
	return words
}

func (s *sites) next() (Record, error) {
	for {
		data, line, err, end := s.from.next()
		if end != nil {
			return Record{}, end
		}
		if err != nil {
			return Record{Number: uint64(line), err: err}, nil
		}
		words := caddyWords(string(data))
		switch {
		case len(words) == 0:
		case words[0] == "}":
			s.leave()
		case words[len(words)-1] == "{":
			if err := s.enter(uint64(line), words[:len(words)-1], len(data)); err != nil {
				return Record{}, err
			}
		case words[0] == "redir":
			return Record{Number: uint64(line), data: s.record(words), handle: s.handle}, nil
		default:
			s.note(words)
		}
	}
}

func (s *sites) enter(row uint64, words []string, size int) error {
	// In a file without braces around its only site, blocks begin with a directive or a matcher.
	if s.inside || s.site != "" && len(words) > 0 && !strings.ContainsAny(words[0], ".:") {
		if len(s.blocks) == 0 {
			s.enterHandle(row, words)
		}
		s.blocks = append(s.blocks, append(words, ""))
		return s.nesting.enter(size)
	}
	s.inside, s.site, s.matchers, s.handles = true, "", nil, nil
	if len(words) > 0 {
		s.site = strings.Join(append([]string{siteOf(words[0])}, words[1:]...), " ")
	}
	return nil
}

func (s *sites) leave() {
	if len(s.blocks) == 0 {
		s.inside, s.site = false, ""
		return
	}
	s.blocks = s.blocks[:len(s.blocks)-1]
	s.nesting.leave()
	if len(s.blocks) == 0 {
		s.handle = nil
	}
}

// note keeps what another line than a redirect says about matchers or the site.
func (s *sites) note(words []string) {
	at := slices.IndexFunc(s.blocks, func(block []string) bool { return strings.HasPrefix(block[0], "@") })
	switch {
	case strings.HasPrefix(words[0], "@"):
		s.addMatcher(words[0], words[1:])
	case at >= 0 && at == len(s.blocks)-1:
		s.addMatcher(s.blocks[at][0], words)
	case at >= 0: // What is nested, such as not { … }, is not carried over.
		s.addMatcher(s.blocks[at][0], s.blocks[at+1][:1])
	case !s.inside && s.site == "" && len(words) == 1:
		s.site = siteOf(words[0]) // the only site of a file without braces
	}
}

func (s *sites) addMatcher(name string, words []string) {
	if s.matchers == nil {
		s.matchers = map[string]string{}
	}
	line := "\n" + strings.Join(words, "\t")
	s.matcherBytes += len(name) + len(line)
	if s.matcherBytes > maxAheadBytes || len(s.matchers[name])+len(line) > MaxRecord {
		delete(s.matchers, name) // An incomplete one would match too much.
		s.matcherBytes = maxAheadBytes
		return
	}
	s.matchers[name] += line
}

// matcherLines returns the lines for a path, a named matcher or the star.
func (s *sites) matcherLines(matcher string) string {
	switch {
	case strings.HasPrefix(matcher, "@"):
		return cmp.Or(s.matchers[matcher], "\n"+matcher)
	case matcher == "" || matcher == "*":
		return ""
	}
	return "\npath\t" + matcher
}

func (s *sites) record(words []string) []byte {
	within, matchers := "", ""
	for _, block := range s.blocks {
		name := strings.TrimSpace(strings.Join(block, " "))
		if name != "route" { // which only keeps the order
			within = name
		}
		if block[0] == "route" || block[0] == "handle" {
			matchers += s.matcherLines(block[1])
		} else {
			matchers += "\n" + block[0]
		}
		if len(matchers) > MaxRecord {
			matchers = "\n" + block[0]
			break
		}
	}
	matcher, _ := cutMatcher(words[1:])
	if s.handle != nil && len(s.blocks) == 1 && s.matcherLines(matcher) == "" {
		s.handle.answers = true
	}
	return []byte(s.site + "\n" + within + "\n" + strings.Join(words, "\t") + matchers + s.matcherLines(matcher))
}

// cutMatcher returns the matcher that the arguments of redir begin with, if any, and the others.
func cutMatcher(arguments []string) (matcher string, rest []string) {
	if len(arguments) > 1 && strings.IndexAny(arguments[0], "/*@") == 0 && redirStatus(arguments[1]) == 0 {
		return arguments[0], arguments[1:]
	}
	return "", arguments
}

// redir is a record of sites: redir [matcher] destination [status].
type redir struct {
	site, within string
	matcher, to  string
	status       int
	matchers     [][]string
	err          error
}

func readRedir(text string) redir {
	lines := strings.Split(text, "\n")
	r := redir{site: lines[0], within: lines[1], status: http.StatusFound}
	for _, line := range lines[3:] {
		r.matchers = append(r.matchers, strings.Split(line, "\t"))
	}
	var words []string
	r.matcher, words = cutMatcher(strings.Split(lines[2], "\t")[1:])
	if len(words) == 0 || len(words) > 2 {
		r.err = errNoRule
		return r
	}
	r.to = words[0]
	if len(words) == 2 {
		r.status = redirStatus(words[1])
	}
	if r.status == 0 {
		r.err = link.Refuse("status", words[1], "is not a redirect status", "use 301, 302, 307 or 308")
	}
	return r
}

// setSiteOf sets the domain of a rule from the names of its site. A link has one domain.
func setSiteOf(row *Row, names string) {
	host, others, _ := strings.Cut(names, " ")
	if row.Link.Domain = link.Domain(host); others != "" {
		row.lose("site", "also applies to "+others+"; import the file for each of these domains, too")
	}
}

// siteOf returns the host of a site's address, "" for one without a single host.
func siteOf(address string) string {
	_, host, found := strings.Cut(strings.TrimSuffix(address, ","), "://")
	if !found {
		host = strings.TrimSuffix(address, ",")
	}
	host, _, _ = strings.Cut(host, "/")
	host, _, _ = strings.Cut(host, ":")
	if strings.ContainsAny(host, "*{(") || !strings.Contains(host, ".") {
		return ""
	}
	return host
}

// parseRedir parses a record of sites.
func parseRedir(row *Row, text string) error {
	parsed := readRedir(text)
	if parsed.within != "" {
		return fmt.Errorf("is inside %.60s, so it may not apply to all visitors; move it outside if it does, or create the link by hand", parsed.within)
	}
	setSiteOf(row, parsed.site)
	if parsed.err != nil {
		return parsed.err
	}
	row.Link.URL, row.Link.Status = strings.ReplaceAll(parsed.to, " ", "%20"), parsed.status
	path := parsed.matcher
	if path == "" || path == "*" {
		path = "/*"
	}
	to, whole := strings.CutSuffix(row.Link.URL, "{uri}")
	if whole {
		row.Link.Forward.Query = "append"
	} else {
		to, whole = strings.CutSuffix(to, "{path}")
	}
	base, below := strings.CutSuffix(path, "*")
	switch {
	case path[0] == '@':
		return errConditional
	case strings.Contains(to, "{"):
		return errVariable
	case strings.Contains(base, "*") || below && !strings.HasSuffix(base, "/"):
		return errPattern
	case below && whole: // the same path elsewhere
		row.Link.URL = to + base
		return prefix(row, base)
	case below:
		row.Link.Forward.Fixed = true
		return prefix(row, base)
	case whole:
		row.Link.URL = to + path
	}
	return setRulePath(row, path)
}

// redirStatus returns the status that a word of a redir directive stands for; 0: none.
func redirStatus(word string) int {
	switch word {
	case "permanent":
		return 301
	case "temporary", "html": // html also shows a page
		return 302
	}
	if isStatus(word) {
		var status int
		_, _ = fmt.Sscan(word, &status) // isStatus has parsed it
		return status
	}
	return 0
}
