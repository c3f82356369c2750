package exchange

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"suodi/control/protocol/link"
)

// Errors of rules that links cannot represent.
var (
	errRegex       = errors.New("is a regular expression; write a rule for each path that it should match")
	errPattern     = errors.New("is a pattern; write a rule for each path that it should match")
	errRoot        = errors.New("is for the bare domain, which cannot be a link; make it the domain's root URL")
	errVariable    = errors.New("has a variable in its destination; write a rule for each path that it should match")
	errNoMap       = errors.New("is not a map entry; write a path, a destination and a semicolon")
	errSeveral     = errors.New("has several entries, or an invalid one; write each entry on a line of its own")
	errNoRule      = errors.New("is not a rule; write a path and a destination")
	errConditional = errors.New("is for some visitors only; create it by hand, with a route")
)

// parseRule parses a line of rules; ok is false if it has no rule.
func parseRule(format Format, row *Row, text string) (ok bool, err error) {
	switch format {
	case Caddyfile:
		return true, parseRedir(row, text)
	case NginxConf:
		return parseNginxBlock(row, text)
	}
	text = strings.TrimSpace(strings.TrimPrefix(text, "\ufeff"))
	if text == "" || text[0] == '#' {
		return false, nil
	}
	switch format {
	case Htaccess:
		return parseDirective(row, text)
	case NginxMap:
		return parseNginx(row, text)
	case ApacheMap:
		return true, parseApache(row, text)
	case NetlifyRules, NetlifyTOML:
		return true, parseNetlify(row, text)
	default:
		return false, fmt.Errorf("files in format %s do not contain rules", format)
	}
}

// setSource sets domain and slug from a rule's source: a path, or a host and a
// path, percent-encoded.
func setSource(row *Row, source string) error {
	if err := setPlace(row, source); err != nil {
		return err
	}
	if row.Link.Slug == "" {
		return errRoot
	}
	return nil
}

// setPlace is setSource, but also accepts the bare domain, whose slug is empty.
func setPlace(row *Row, source string) error {
	head, _, slashed := strings.Cut(source, "/")
	if hosted := strings.Contains(source, "://") || slashed && strings.Contains(head, "."); strings.HasPrefix(source, "/") || !hosted {
		if err := setPlacePath(row, "slug", source); err != nil {
			return err
		}
		return nil
	}
	domain, slug, err := splitAddress(source)
	if err != nil {
		err.Field = "slug"
		return err
	}
	row.Link.Domain, row.Link.Slug = domain, slug
	row.noteSlash(source)
	return nil
}

// setRulePath sets the slug from a path, percent-encoded or not.
func setRulePath(row *Row, path string) error {
	if err := setPlacePath(row, "slug", path); err != nil {
		return err
	}
	if row.Link.Slug == "" {
		return errRoot
	}
	return nil
}

// parseNginx parses a line of a map block: a key, a value and a semicolon.
func parseNginx(row *Row, text string) (ok bool, err error) {
	if strings.HasPrefix(text, "map ") || text == "}" || text == "{" {
		if _, entries, _ := strings.Cut(text, "{"); !endsNginxLine(entries) {
			return true, errSeveral
		}
		return false, nil
	}
	if strings.HasSuffix(text, "{") {
		return true, errNoMap
	}
	key, value := nginxWord(text)
	value, rest := nginxWord(value)
	if rest = strings.TrimSpace(rest); rest != "" && rest[0] != ';' && rest[0] != '#' {
		return true, errNoMap
	}
	if next, ended := strings.CutPrefix(rest, ";"); ended && !endsNginxLine(next) {
		return true, errSeveral
	}
	return parseMapEntry(row, key, value)
}

// parseMapEntry parses a key and a value of a map in nginx.
func parseMapEntry(row *Row, key, value string) (ok bool, err error) {
	variable := strings.Contains(strings.ReplaceAll(value, "${dollar}", ""), "$")
	value = strings.NewReplacer("${dollar}", "$", "%24", "$").Replace(value) // as exports write it, which nginx cannot escape
	switch {
	case key == "hostnames" || key == "volatile":
		return false, nil
	case key == "include":
		return true, errors.New("includes another file; import that one, too")
	case key == "default" && (value == "" || value == "0"):
		return false, nil
	case value == "":
		return true, errNoRule
	case key == "default":
		return true, errors.New("is for all other paths; make it the not-found URL of the domain")
	case strings.HasPrefix(key, "~"):
		row.Link.URL, row.ordered = value, byMap
		return true, setPattern(row, strings.TrimPrefix(key[1:], "*"))
	case variable:
		return true, errVariable
	case strings.HasPrefix(key, "*.") || strings.HasSuffix(key, ".*"):
		return true, errPattern
	}
	row.Link.URL = value
	return true, setSource(row, strings.TrimPrefix(key, `\`))
}

// endsNginxLine reports whether the rest of a line is at most the end of the map and a
// comment.
func endsNginxLine(rest string) bool {
	rest = strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(rest), "}"))
	return rest == "" || rest[0] == '#'
}

// nginxWord returns the first word of a text, which may be quoted, and the rest. A
// semicolon ends an unquoted one.
func nginxWord(text string) (word, rest string) {
	text = strings.TrimSpace(text)
	if text == "" || text[0] != '"' && text[0] != '\'' {
		if i := strings.IndexAny(text, " \t;"); i >= 0 {
			return text[:i], text[i:]
		}
		return text, ""
	}
	var b strings.Builder
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == text[0]:
			return b.String(), text[i+1:]
		case c == '\\' && i+1 < len(text) && strings.IndexByte(`\"'`, text[i+1]) >= 0: // Others belong to a pattern.
			i++
			b.WriteByte(text[i])
		default:
			b.WriteByte(c)
		}
	}
	return b.String(), ""
}

// mapSeparators are separators that people write after a path, although text maps have
// none. strayMarks are separators of another format that may be left around words.
const (
	mapSeparators = ":,;="
	strayMarks    = `,;"`
)

// checkWords rejects a rule with separators of another format around its path or
// destination, which would become part of them.
func checkWords(path, to string) error {
	switch {
	case strings.ContainsAny(path[:1], strayMarks):
		return link.Refuse("slug", path, "begins with a character that belongs to another format", "separate path and destination with just a space, without quotes")
	case strings.ContainsAny(to[len(to)-1:], strayMarks):
		return link.Refuse("url", to, "ends with a character that belongs to another format", "separate path and destination with just a space, without quotes")
	}
	return nil
}

// parseApache parses a line of a text map: a key and a value.
func parseApache(row *Row, text string) error {
	words := strings.Fields(text)
	if len(words) < 2 {
		return errNoRule
	}
	if others := strings.Split(words[1], "|")[1:]; slices.ContainsFunc(others, func(to string) bool { return isURL(to) || strings.HasPrefix(to, "/") }) {
		return errors.New("has several destinations, chosen at random; create it by hand, with a split")
	}
	if strings.ContainsAny(words[0][len(words[0])-1:], mapSeparators) {
		return link.Refuse("slug", words[0], "ends with a character that separates it from the destination", "separate the two with just a space")
	}
	if err := checkWords(words[0], words[1]); err != nil {
		return err
	}
	if row.Link.URL = words[1]; !strings.Contains(words[1], "?") {
		row.Link.Forward.Query = "link_wins" // as a RewriteRule with the map does
	}
	if strings.Contains(words[0], "://") {
		return setSource(row, words[0])
	}
	return setRulePath(row, words[0])
}

// parseNetlify parses a rule: from, query parameters, to, status, conditions.
func parseNetlify(row *Row, text string) error {
	words := slices.DeleteFunc(strings.Fields(text), func(word string) bool { return word == "->" || word == "=>" })
	if len(words) < 2 {
		return errNoRule
	}
	if name, _, found := strings.Cut(words[1], "="); found && !isDestination(name) {
		return errors.New("applies only to some queries, which links cannot do; create a link for each")
	}
	if err := checkWords(words[0], words[1]); err != nil {
		return err
	}
	row.Link.URL, row.Link.Status = words[1], 301
	for _, word := range words[2:] {
		switch {
		case word[0] == '#':
			return finishNetlify(row, words[0])
		case strings.Contains(word, "="):
			return errConditional
		}
		text := strings.TrimSuffix(word, "!") // The sorter makes the others apply only where a page is missing.
		if err := setStatus(row, "status", text); err != nil {
			return err
		}
		if status := row.Link.Status; status == 200 || status == 404 {
			return errors.New("returns a page of the site (" + text + "), which links cannot do")
		}
	}
	return finishNetlify(row, words[0])
}

func finishNetlify(row *Row, from string) error {
	if isURL(row.Link.URL) || strings.HasPrefix(row.Link.URL, "/") {
		row.Link.Forward.Query = "link_wins" // as Netlify passes queries on
	}
	switch {
	case strings.HasSuffix(from, "/*"):
		return setBelow(row, strings.TrimSuffix(from, "*"), ":splat")
	case strings.Contains(from, "/:"):
		return errPattern
	case strings.Contains(from, "*"):
		return errPattern
	}
	return setSource(row, from)
}

// setBelow makes the link a prefix link for all paths below one. rest is what stands in the destination for
// what follows that path; without it, all lead to the same address.
func setBelow(row *Row, path, rest string) error {
	to := strings.ReplaceAll(row.Link.URL, link.Placeholder, "%25s") // is literal text there
	switch base, last := strings.CutSuffix(to, "/"+rest); {
	case last && !strings.ContainsAny(base, "?#") && !strings.Contains(base, rest):
		to = base + "/" // to which links append it
	case strings.Contains(to, rest):
		to = strings.ReplaceAll(to, rest, link.Placeholder)
		if restInQuery.MatchString(to) {
			row.lose("url", "puts what follows the path into a query; links encode slashes there, which servers decode")
		}
	default:
		row.Link.Forward.Fixed = true
	}
	row.Link.URL = to
	return prefix(row, path)
}

// restInQuery matches a destination whose query has what follows the path.
var restInQuery = regexp.MustCompile(`^[^?#]*\?[^#]*` + link.Placeholder)

// prefix makes the link a prefix link for all paths below one, or all of a
// domain.
func prefix(row *Row, path string) error {
	if err := setPlace(row, path); err != nil {
		return err
	}
	if row.Link.Slug == "" {
		row.Link.Slug = "*"
	} else {
		row.Link.Slug += "/*"
	}
	return nil
}
