package exchange

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"suodi/control/protocol/link"
)

// directives is a source of the directives of an Apache configuration. A record has the
// lines that restrict the directive before it, each ending in a line break, as it may be
// for some visitors only.
type directives struct {
	from       *framer
	containers [][]byte // open ones, the outermost first
	nesting    nesting
	conditions []byte // that apply to the next rule only
	leader     []byte // a rule that the next ones depend on
	led        int    // number of these rules left
	base       []byte // the last RewriteBase, to which relative destinations belong
	isOff      bool   // by the last RewriteEngine
}

var (
	baseDirective      = regexp.MustCompile(`(?i)^RewriteBase\s`)
	engineDirective    = regexp.MustCompile(`(?i)^RewriteEngine\s+"?(?:on|(off))`)
	conditionDirective = regexp.MustCompile(`(?i)^RewriteCond\s`)
	ruleDirective      = regexp.MustCompile(`(?i)^RewriteRule\s`)
	containerDirective = regexp.MustCompile(`^<(/?)(\w+)`)

	// inertContainers depend on the server's configuration, not on the visitor. One for a module that is missing, such
	// as the fallback for servers without mod_rewrite, is not among them: it has most likely never applied.
	inertContainers = regexp.MustCompile(`(?i)^<If(?:Module|Define|Version|Directive|File|Section)\s+"?[^!"\s]`)

	// leads matches the flags that make later rules depend on a rule: C, and S with their
	// number.
	leads = regexp.MustCompile(`(?i)\[(?:[^\]]*,)?\s*(?:C|CHAIN|(?:S|SKIP)=(\d+))\s*(?:,[^\]]*)?\]\s*$`)
)

var errEngineOff = errors.New("comes after RewriteEngine Off; remove that line if the rule should apply")

func (d *directives) next() (Record, error) {
	var whole []byte
	for last := int64(0); ; {
		data, line, err, end := d.from.next()
		if end == nil {
			last = line
		}
		switch {
		case end != nil && (!errors.Is(end, io.EOF) || len(bytes.TrimSpace(whole)) == 0):
			return Record{}, end
		case err != nil:
			return Record{Number: uint64(line), err: err}, nil
		}
		if len(whole) > MaxRecord { // only its end is still of interest
			whole = whole[:MaxRecord+1]
		}
		whole = append(whole, data...)
		if rest, goesOn := bytes.CutSuffix(whole, []byte(`\`)); goesOn {
			whole = append(rest, ' ')
			continue
		}
		if len(whole) > MaxRecord {
			return Record{Number: uint64(last), err: errTooLong}, nil
		}
		directive := bytes.TrimSpace(whole)
		whole = nil
		switch {
		case len(directive) == 0 || directive[0] == '#':
		case directive[0] == '<':
			if err := d.enter(directive); err != nil {
				return Record{}, err
			}
		case engineDirective.Match(directive) && len(d.limited(nil)) == 0: // In a section it is only for that.
			d.isOff = engineDirective.FindSubmatch(directive)[1] != nil
			return Record{Number: uint64(last), data: directive}, nil
		case d.isOff && ruleDirective.Match(directive):
			d.conditions = nil
			return Record{Number: uint64(last), err: errEngineOff}, nil
		case baseDirective.Match(directive):
			d.base = append(bytes.Clone(directive), '\n')
		case conditionDirective.Match(directive):
			if len(d.conditions) <= MaxRecord {
				d.conditions = append(append(d.conditions, directive...), '\n')
			}
		case len(d.conditions) > MaxRecord && ruleDirective.Match(directive):
			d.limited(directive) // later rules may depend on it
			return Record{Number: uint64(last), err: errTooLong}, nil
		default:
			return Record{Number: uint64(last), data: d.limited(directive)}, nil
		}
	}
}

// enter notes that a container begins or ends. An error ends the file.
func (d *directives) enter(directive []byte) error {
	found := containerDirective.FindSubmatch(directive)
	switch {
	case found == nil:
	case len(found[1]) == 0:
		d.containers = append(d.containers, directive)
		return d.nesting.enter(len(directive))
	case len(d.containers) > 0:
		d.containers = d.containers[:len(d.containers)-1]
		d.nesting.leave()
	}
	return nil
}

// limited returns a directive after the lines that restrict it.
func (d *directives) limited(directive []byte) (limited []byte) {
	for _, container := range d.containers {
		if !inertContainers.Match(container) {
			limited = append(append(limited, container...), '\n')
		}
	}
	if !ruleDirective.Match(directive) {
		return append(limited, directive...)
	}
	if d.led > 0 {
		limited = append(append(limited, d.leader...), '\n')
		d.led--
	}
	limited = append(append(append(limited, d.base...), d.conditions...), directive...)
	d.conditions = nil
	if found := leads.FindSubmatch(directive); found != nil {
		d.leader, d.led = directive, 1
		if n, err := strconv.Atoi(string(found[1])); err == nil {
			d.led = n
		}
	}
	return limited
}

// silent are prefixes of directives that do not redirect.
var silent = []string{
	"rewriteengine",
	"rewritebase",
	"rewriteoptions",
	"options",
	"<",
	"directoryindex",
	"errordocument",
	"header",
	"expires",
	"addtype",
	"addhandler",
	"addoutputfilter",
	"adddefaultcharset",
	"addcharset",
	"setenv",
	"unsetenv",
	"php_",
	"order",
	"allow",
	"deny",
	"require",
	"auth",
	"satisfy",
	"fileetag",
	"indexoptions",
	"indexignore",
	"serversignature",
	"limitrequest",
	"deflate",
	"setoutputfilter",
	"sethandler",
	"browsermatch",
	"acceptpathinfo",
	"addencoding",
	"addlanguage",
	"defaultlanguage",
	"ssl",
	"header",
	"requestheader",
}

// refusesAll matches the directives that keep everybody out who is not let in by another.
var refusesAll = regexp.MustCompile(`(?i)^(?:Require\s+all\s+denied|Deny\s+from\s+all)$`)

// noteRefusal makes a row one that only says that its directive refuses visitors.
func (r *Row) noteRefusal(directive string) {
	r.IsRule = true
	r.lose(directive, "refuses visitors, which is not carried over; make sure that the origin does")
}

// parseDirective parses a directive after the lines that restrict it.
func parseDirective(row *Row, text string) (ok bool, err error) {
	lines := strings.Split(text, "\n")
	limits, words := lines[:len(lines)-1], apacheWords(lines[len(lines)-1])
	if len(words) == 0 {
		return false, nil
	}
	name, arguments := strings.ToLower(words[0]), words[1:]
	isRule := strings.HasPrefix(name, "redirect") || name == "rewriterule"
	if isRule && len(limits) > 0 && limits[0][0] == '<' {
		return true, fmt.Errorf("is inside %.60s, so it may not apply to all visitors; move it outside if it does, or create the link by hand", limits[0])
	}
	switch name {
	case "redirect", "redirectpermanent", "redirecttemp":
		return true, parseRedirect(row, name, arguments)
	case "redirectmatch":
		return true, parseRedirectMatch(row, arguments)
	case "rewriterule":
		return true, parseRewrite(row, limits, arguments)
	}
	if refusesAll.MatchString(lines[len(lines)-1]) {
		row.noteRefusal(words[0])
		return true, nil
	}
	for _, begin := range silent {
		if strings.HasPrefix(name, begin) {
			return false, nil
		}
	}
	return true, fmt.Errorf("has the directive %.40s, which is not carried over", words[0])
}

// apacheWords splits a directive; words may be quoted, and have spaces after a backslash, which stays.
func apacheWords(text string) (words []string) {
	for text = strings.TrimSpace(text); text != ""; text = strings.TrimSpace(text) {
		var word string
		if text[0] == '"' || text[0] == '\'' {
			word, text = nginxWord(text)
		} else {
			end := 0
			for end < len(text) && text[end] != ' ' && text[end] != '\t' {
				if text[end] == '\\' && end+1 < len(text) {
					end++
				}
				end++
			}
			word, text = text[:end], text[end:]
		}
		words = append(words, word)
	}
	return words
}

// redirectStatus takes the status from the arguments of Redirect; 0 if it does
// not redirect.
func redirectStatus(name string, arguments []string) (status int, rest []string) {
	if name == "redirectpermanent" {
		return 301, arguments
	}
	if len(arguments) < 2 {
		return 302, arguments
	}
	switch first := strings.ToLower(arguments[0]); first {
	case "permanent":
		return 301, arguments[1:]
	case "temp":
		return 302, arguments[1:]
	case "seeother":
		return 303, arguments[1:]
	case "gone":
		return 0, arguments[1:]
	default:
		if n, err := strconv.Atoi(first); err == nil {
			if n < 300 || n > 399 {
				return 0, arguments[1:]
			}
			return n, arguments[1:]
		}
	}
	return 302, arguments
}

// setRedirectStatus sets the status of a redirect. 303, which links do not support,
// becomes 302.
func setRedirectStatus(row *Row, status int) {
	if status == http.StatusSeeOther {
		row.lose("status", "is 302 instead of 303, which links do not support; browsers treat both the same")
		status = http.StatusFound
	}
	row.Link.Status = status
}

// parseRedirect parses Redirect, which also redirects the paths below, and keeps
// the query.
func parseRedirect(row *Row, name string, arguments []string) error {
	status, arguments := redirectStatus(name, arguments)
	switch {
	case status == 0:
		return errNoRedirect
	case len(arguments) != 2:
		return errNoRule
	}
	row.Link.URL = arguments[1]
	setRedirectStatus(row, status)
	row.ordered = byRedirect
	row.Link.Forward = link.Forward{Query: "append", Path: true}
	if strings.ContainsAny(arguments[1], "?#") { // Apache appends everything at the very end
		row.Link.Forward = link.Forward{Path: true, Fixed: true}
		row.lose("url", "has a query or fragment, after which Apache adds the rest of the path; links drop the rest")
	}
	if strings.Trim(arguments[0], "/") == "" {
		row.Link.Slug, row.Link.Forward.Path = "*", false // which appends what follows anyway
		return nil
	}
	if strings.HasSuffix(arguments[0], "/") && endsInFile.MatchString(arguments[1]) {
		// Apache appends what follows the slash to the name, and adds no slash of its own.
		row.Link.URL, row.Link.Forward.Path = arguments[1]+"$1", false
		return setBelow(row, arguments[0], "$1")
	}
	return setRulePath(row, arguments[0])
}

// endsInFile matches a destination that has a path, which does not end in a slash, and nothing after it.
var endsInFile = regexp.MustCompile(`^(?:\w+://[^/]+)?/[^?#]*[^/?#]$`)

func parseRedirectMatch(row *Row, arguments []string) error {
	status, arguments := redirectStatus("", arguments)
	switch {
	case status == 0:
		return errNoRedirect
	case len(arguments) != 2:
		return errNoRule
	}
	row.ordered = byRedirect
	row.Link.URL = arguments[1]
	if !strings.Contains(arguments[1], "?") {
		row.Link.Forward.Query = "append"
	}
	setRedirectStatus(row, status)
	return setPattern(row, arguments[0])
}

var errStays = errors.New("rewrites to a file on the site instead of redirecting")

var hostCondition = regexp.MustCompile(`(?i)^%\{HTTP_HOST\}$`)

// parseRewrite parses RewriteRule and its conditions. A condition for a single
// host becomes the link's domain, others are errors.
func parseRewrite(row *Row, conditions, arguments []string) error {
	if len(arguments) < 2 {
		return errNoRule
	}
	base := "/"
	for _, condition := range conditions {
		words := apacheWords(condition)
		if strings.EqualFold(words[0], "RewriteBase") && len(words) > 1 {
			base = strings.TrimSuffix(words[1], "/") + "/"
			continue
		}
		if !strings.EqualFold(words[0], "RewriteCond") {
			return errors.New("depends on the rule before it, which has the C or S flag; create it by hand")
		}
		if len(words) < 3 {
			return errors.New("has a condition (RewriteCond) that cannot be read")
		}
		host := literal.FindStringSubmatch(words[2])
		if !hostCondition.MatchString(words[1]) || host == nil || row.Link.Domain != "" {
			return fmt.Errorf("has a condition (RewriteCond %.60s), which links do not support; create it by hand, with a route", words[1])
		}
		row.Link.Domain = link.Domain(strings.ReplaceAll(host[1], `\`, ""))
	}
	row.ordered = byRewrite
	row.Link.URL, row.Link.Status = strings.ReplaceAll(plainPattern(arguments[1]), " ", "%20"), 302
	row.Link.Forward.Query = "link_wins"
	if to, drops := strings.CutSuffix(row.Link.URL, "?"); drops {
		row.Link.URL, row.Link.Forward.Query = to, ""
	} else if strings.Contains(row.Link.URL, "?") {
		row.Link.Forward.Query = ""
	}
	if row.Link.URL == "-" {
		return errStays
	}
	if err := setFlags(row, arguments[0], arguments[2:]); err != nil {
		return err
	}
	if to, err := url.Parse(row.Link.URL); err == nil && to.Scheme == "" && to.Host == "" && !strings.HasPrefix(row.Link.URL, "/") {
		row.Link.URL = base + row.Link.URL
	}
	return setPattern(row, arguments[0])
}

// setFlags parses the flags of a RewriteRule, as in [R=301,L].
func setFlags(row *Row, pattern string, arguments []string) error {
	redirects, escapes, appends := strings.Contains(row.Link.URL, "://"), true, false
	for flag := range strings.SplitSeq(strings.Trim(strings.Join(arguments, ","), "[]"), ",") {
		name, value, _ := strings.Cut(strings.ToUpper(strings.TrimSpace(flag)), "=")
		switch name {
		case "R", "REDIRECT":
			redirects = true
			switch value {
			case "PERMANENT":
				value = "301"
			case "SEEOTHER":
				value = "303"
			}
			if status, err := strconv.Atoi(value); err == nil {
				setRedirectStatus(row, status)
			}
		case "F", "FORBIDDEN", "G", "GONE":
			return errNoRedirect
		case "P", "PROXY":
			return errors.New("fetches a page from elsewhere, which links cannot do")
		case "NC", "NOCASE":
			if strings.ContainsFunc(pattern, unicode.IsLetter) {
				row.lose("NC", ignoresCase)
			}
		case "NE", "NOESCAPE":
			escapes = false
		case "B":
			if strings.Contains(row.Link.URL, "$") {
				row.lose("B", "escapes more characters in the rest of the path than links do")
			}
		case "QSA", "QSAPPEND":
			row.Link.Forward.Query, appends = "append", true
		case "QSD", "QSDISCARD":
			row.Link.Forward.Query = ""
		}
	}
	if !redirects {
		return errStays
	}
	switch hash := strings.Contains(row.Link.URL, "#"); {
	case !escapes && hash && row.Link.Forward.Query != "":
		row.lose("url", "has a fragment, and Apache adds the visitor's query after it; links put the query before it")
	case escapes && appends && strings.Contains(row.Link.URL, "?"):
		row.lose("QSA", "escapes the visitor's query twice without the NE flag; links pass it on as it is")
	}
	if escapes && strings.Contains(row.Link.URL, "#") {
		row.lose("url", "has a # that Apache escapes, so it does not begin a fragment; add the NE flag if it should")
		row.Link.URL = strings.ReplaceAll(row.Link.URL, "#", "%23")
	}
	return nil
}
