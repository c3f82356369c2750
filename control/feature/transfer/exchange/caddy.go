package exchange

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"suodi/control/protocol/link"
)

// sites is a source of the redir directives of a Caddyfile. A record has the site's address on a line
// before the directive, and the block around it, if it is in one.
type sites struct {
	from    *framer
	site    string   // its address, followed by any others that it has
	blocks  []string // open ones within the site
	nesting nesting
	inside  bool // the braces of a site
}

// redirDirective matches a redirect in a Caddyfile.
var redirDirective = regexp.MustCompile(`(?m)^\s*redir\s+\S`)

func (s *sites) next() (Record, error) {
	for {
		data, line, err, end := s.from.next()
		if end != nil {
			return Record{}, end
		}
		if err != nil {
			return Record{Number: uint64(line), err: err}, nil
		}
		text, _, _ := strings.Cut(" "+string(bytes.TrimSpace(data)), " #")
		words := strings.Fields(text)
		switch {
		case len(words) == 0:
		case words[0] == "}":
			if len(s.blocks) > 0 {
				s.blocks = s.blocks[:len(s.blocks)-1]
				s.nesting.leave()
			} else {
				s.inside = false
			}
		case words[len(words)-1] == "{" && s.inside:
			if err := s.nesting.enter(len(data)); err != nil {
				return Record{}, err
			}
			s.blocks = append(s.blocks, strings.Join(words[:len(words)-1], " "))
		case words[len(words)-1] == "{":
			s.inside, s.site = true, strings.Join(append([]string{siteOf(words[0])}, words[1:len(words)-1]...), " ")
		case words[0] == "redir":
			within := ""
			for _, block := range s.blocks {
				if block != "route" { // which only keeps the order
					within = block
				}
			}
			return Record{Number: uint64(line), data: []byte(s.site + "\n" + within + "\n" + strings.Join(words, " "))}, nil
		case !s.inside && s.site == "" && len(words) == 1:
			s.site = siteOf(words[0]) // the only site of a file without braces
		}
	}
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

// parseRedir parses a record of sites: redir [matcher] destination [status].
func parseRedir(row *Row, text string) error {
	site, text, _ := strings.Cut(text, "\n")
	within, text, _ := strings.Cut(text, "\n")
	if within != "" {
		return fmt.Errorf("is inside %.60s, so it may not apply to all visitors; move it outside if it does, or create the link by hand", within)
	}
	words := strings.Fields(text)[1:]
	path := "/*"
	if len(words) > 1 && strings.ContainsAny(words[0][:1], "/*@") && redirStatus(words[1]) == 0 {
		path, words = words[0], words[1:]
	}
	if len(words) == 0 || len(words) > 2 {
		return errNoRule
	}
	setSiteOf(row, site)
	row.Link.URL, row.Link.Status = words[0], 302
	if len(words) == 2 {
		if row.Link.Status = redirStatus(words[1]); row.Link.Status == 0 {
			return link.Refuse("status", words[1], "is not a redirect status", "use 301, 302, 307 or 308")
		}
	}
	if path == "*" {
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
