package exchange

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"suodi/control/feature/transfer/patterns"
	"suodi/control/protocol/link"
)

// nginxBlocks is a source of the redirects of an nginx configuration: the directives return, rewrite, break and
// deny, and the entries of maps.
// A record has the words of a directive on a line each, after those of each block around it, with an
// empty line between them.
type nginxBlocks struct {
	from    *framer
	line    uint64
	rest    string     // of the line
	blocks  [][]string // open ones, the outermost first
	nesting nesting
	host    string   // the server's name
	others  []string // its further names
	// locations has the innermost location or server for the file itself, and then for each open block.
	locations     []*patterns.Location
	locationBytes int
	hasDenied     bool

	server *nginxServer // the open one, or nil
	hosts  map[link.Domain]*nginxHost
	uses   *mapUses
}

func newNginxBlocks(from *framer) *nginxBlocks {
	return &nginxBlocks{
		from: from, locations: []*patterns.Location{patterns.NewServer()}, hosts: map[link.Domain]*nginxHost{},
		uses: &mapUses{forAllPaths: map[string]bool{}},
	}
}

// locationSize is about what a location takes besides its words, in bytes.
const locationSize = 128

var errLocations = errors.New("the file has more locations than one import can hold; split it by servers")

// enter notes that a block begins. An error ends the file.
func (s *nginxBlocks) enter(words []string, size int) error {
	within := s.locations[len(s.locations)-1]
	switch {
	case len(words) == 0:
	case words[0] == "server":
		s.host, s.others, within = "", nil, patterns.NewServer()
		s.server = &nginxServer{hosts: s.hosts, names: map[link.Domain]bool{}}
	case words[0] == "map":
		within = patterns.NewServer()
	case words[0] == "location" && len(words) > 1:
		within, s.uses.hasLocations = within.Enter(s.line, words), true
		s.locationBytes += size + locationSize*len(s.locations)/2
	}
	if s.locationBytes > 2*maxSortedBytes {
		return errLocations
	}
	s.blocks, s.locations = append(s.blocks, words), append(s.locations, within)
	return s.nesting.enter(size)
}

// leave notes that the innermost block ends, if there is one.
func (s *nginxBlocks) leave() {
	s.nesting.leave()
	if len(s.blocks) > 0 && slices.Equal(s.blocks[len(s.blocks)-1], []string{"server"}) {
		s.server = nil
	}
	s.blocks = s.blocks[:max(0, len(s.blocks)-1)]
	s.locations = s.locations[:len(s.blocks)+1]
	if len(s.blocks) == 0 {
		s.host, s.others = "", nil
	}
}

// isOfInterest reports whether a directive outside of a map redirects, or says who is not redirected.
func (s *nginxBlocks) isOfInterest(words []string) bool {
	if words[0] != "deny" {
		return words[0] == "return" || words[0] == "rewrite" || words[0] == "break"
	}
	isFirst := !s.hasDenied // Lists of addresses are long.
	s.hasDenied = true
	return isFirst || words[len(words)-1] == "all"
}

// nginxDirective matches a redirect in an nginx configuration.
var nginxDirective = regexp.MustCompile(`(?m)^\s*(?:server\s*\{|location\s[^{\n]*\{|rewrite\s.*;|return\s+\d*.*;)`)

func (s *nginxBlocks) next() (Record, error) {
	var words []string
	size := 0 // of the directive, including words that were not kept
	for {
		s.rest = strings.TrimSpace(s.rest)
		if s.rest == "" || s.rest[0] == '#' {
			data, line, err, end := s.from.next()
			if end != nil && (!errors.Is(end, io.EOF) || len(words) == 0) {
				return Record{}, end
			}
			if end != nil {
				err = errors.New("has no semicolon at the end")
				line = int64(s.line)
			}
			if s.line = uint64(line); err != nil {
				return Record{Number: s.line, err: err}, nil
			}
			s.rest = string(data)
			continue
		}
		switch s.rest[0] {
		case '{':
			if err := s.enter(words, size); err != nil {
				return Record{}, err
			}
			s.rest, words, size = s.rest[1:], nil, 0
		case '}':
			s.leave()
			s.rest, words, size = s.rest[1:], nil, 0
		case ';':
			s.rest = s.rest[1:]
			record, ok := s.record(words)
			if ok && size > MaxRecord {
				return Record{Number: s.line, err: errTooLong}, nil
			}
			if ok {
				return record, nil
			}
			words, size = nil, 0
		default:
			word := s.word()
			size += len(word) + 1
			if len(words) == 0 || size <= MaxRecord {
				words = append(words, word)
			}
		}
	}
}

// word takes the next word from the line. It is a copy, which does not keep the line in memory.
func (s *nginxBlocks) word() string {
	var word string
	end := strings.IndexAny(s.rest, " \t;{}")
	quoted := s.rest[0] == '"' || s.rest[0] == '\''
	if end > 0 && !quoted && s.rest[0] != '$' && !strings.HasPrefix(s.rest[end-1:], "${") { // as in location /a{
		word, s.rest = s.rest[:end], s.rest[end:]
	} else {
		word, s.rest = nginxWord(s.rest)
	}
	return strings.Clone(strings.ReplaceAll(word, "\n", " "))
}

// record returns a directive's record; ok is false if it has nothing to do with redirects.
func (s *nginxBlocks) record(words []string) (record Record, ok bool) {
	if len(words) == 0 {
		return Record{}, false
	}
	inMap := len(s.blocks) > 0 && len(s.blocks[len(s.blocks)-1]) > 0 && s.blocks[len(s.blocks)-1][0] == "map"
	if words[0] == "server_name" && len(words) > 1 {
		s.host, s.others = siteOf(words[1]), words[2:]
	}
	s.noteOfServer(words)
	within := s.locations[len(s.locations)-1]
	within.Note(words, len(s.locations) > 1 && within != s.locations[len(s.locations)-2])
	if within == within.Server() {
		s.uses.note(words)
	}
	if !inMap && !s.isOfInterest(words) {
		return Record{}, false
	}
	parts := []string{strings.Join(append([]string{s.host}, s.others...), " ")}
	for _, block := range s.blocks {
		if len(block) > 0 && !slices.Contains([]string{"http", "server"}, block[0]) {
			parts = append(parts, strings.Join(block, "\n"))
		}
	}
	parts = append(parts, strings.Join(words, "\n"))
	record = Record{Number: s.line, data: []byte(strings.Join(parts, "\n\n")), location: within, server: s.server}
	if inMap {
		block := s.blocks[len(s.blocks)-1]
		record.entryOf = &nginxMap{variable: block[len(block)-1], uses: s.uses}
	}
	return record, true
}

// noteOfServer gives a directive to the open server, while there is room for its names.
func (s *nginxBlocks) noteOfServer(words []string) {
	if s.server == nil || s.locationBytes > 2*maxSortedBytes {
		return
	}
	if words[0] == "server_name" {
		s.locationBytes += len(strings.Join(words, "")) + locationSize*len(words)
	}
	s.server.note(words)
}

// parseNginxBlock parses a record of nginxBlocks.
func parseNginxBlock(row *Row, text string) (ok bool, err error) {
	parts := strings.Split(text, "\n\n")
	host, blocks, words := parts[0], parts[1:len(parts)-1], strings.Split(parts[len(parts)-1], "\n")
	setSiteOf(row, host)
	within := []string{"location", "/"}
	if len(blocks) > 0 {
		within = strings.Split(blocks[0], "\n")
	}
	switch {
	case within[0] == "map":
		return parseMapEntry(row, words[0], strings.Join(words[1:], " "))
	case words[0] == "break":
		return false, nil
	case words[0] == "deny":
		row.noteRefusal("deny")
		return true, nil
	case len(blocks) > 1 || within[0] != "location" || len(within) < 2 || strings.HasPrefix(within[1], "@"):
		return true, fmt.Errorf("is inside %.60s, so it may not apply to all visitors; move it outside if it does, or create the link by hand",
			strings.ReplaceAll(blocks[len(blocks)-1], "\n", " "))
	case words[0] == "rewrite":
		if within[1] != "/" {
			return true, fmt.Errorf("is inside location %.60s; move it out of the location if it applies to all paths", strings.Join(within[1:], " "))
		}
		return true, parseNginxRewrite(row, words[1:])
	}
	row.ordered, row.Link.Status = byLocation, 302
	if words = words[1:]; len(words) == 2 {
		status, err := strconv.Atoi(words[0])
		if words = words[1:]; err != nil || status < 300 || status > 399 {
			return true, errNoRedirect
		}
		setRedirectStatus(row, status)
	}
	if len(words) != 1 || isNumber(words[0]) {
		return true, errNoRedirect
	}
	row.Link.URL = words[0]
	return true, setLocation(row, within[1:])
}

func isNumber(word string) bool {
	_, err := strconv.Atoi(word)
	return err == nil
}

// parseNginxRewrite parses the arguments of rewrite: a regular expression, a destination, a flag.
func parseNginxRewrite(row *Row, words []string) error {
	if len(words) < 2 {
		return errNoRule
	}
	row.ordered, row.Link.Status = byRewrite, 302
	switch last := words[len(words)-1]; {
	case len(words) == 3 && last == "permanent":
		row.Link.Status = 301
	case len(words) == 3 && last == "redirect":
	case !isURL(words[1]) && !strings.HasPrefix(words[1], "$scheme"):
		return errStays
	}
	to, drops := strings.CutSuffix(words[1], "?")
	if row.Link.URL = strings.Replace(to, "$scheme:", "https:", 1); !drops {
		row.Link.Forward.Query = "append"
	}
	return setPattern(row, words[0])
}

// setLocation sets the slug from the arguments of a location, all of which leads to the link's URL.
func setLocation(row *Row, location []string) error {
	to := strings.Replace(row.Link.URL, "$scheme:", "https:", 1)
	for _, query := range []string{"$is_args$args", "?$args", "?$query_string"} {
		if base, passes := strings.CutSuffix(to, query); passes {
			to, row.Link.Forward.Query = base, "append"
		}
	}
	kind, path := patterns.SplitLocation(location)
	row.Link.URL = to
	if kind == "~" || kind == "~*" {
		if kind == "~*" {
			row.lose("location", ignoresCase)
		}
		return setPattern(row, path)
	}
	to, whole := strings.CutSuffix(to, "$request_uri")
	if whole {
		row.Link.Forward.Query = "append"
	} else {
		to, whole = strings.CutSuffix(to, "$uri")
	}
	if strings.Contains(to, "$") {
		return errVariable
	}
	row.Link.URL = strings.ReplaceAll(to, link.Placeholder, "%25s")
	if whole {
		row.Link.URL += path
	}
	if kind == "=" {
		return setRulePath(row, path)
	}
	if row.Link.Forward.Fixed = !whole; strings.HasSuffix(path, "/") {
		return prefix(row, path)
	}
	row.Link.Forward.Path = true
	row.lose("location", sameLetters)
	return setRulePath(row, path)
}
