package patterns

import (
	"math/big"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// Location is a location of nginx, or the server or map around some directives. nginx chooses one location for a
// request, so each is an exception to the redirects of those that it is preferred to.
type Location struct {
	row    uint64
	words  []string // of its first line
	kind   string   // its modifier
	text   string   // its path, expression or name
	chain  []*Location
	server *Location // itself for a server
	number int       // among those of its server

	// answers says that it redirects or refuses every request, and keeps that it has given some a page before.
	answers, keeps bool
	// allows says that deny all is not for everybody.
	allows bool
	// returned is the status that it answers with, and handled has a bit for each that error_page turns into a page.
	returned int
	handled  big.Int

	// all are the locations of a server, and serving those that do not answer every request; nil: not sought yet.
	all, serving []*Location
	// callers has for the names of a server's locations those that fall back to them for paths without a file.
	callers map[string][]*Location
	placed  map[placing]*Exception
}

// placing is what a location depends on as an exception.
type placing struct {
	Place
	isToRegex bool
}

// NewServer returns a server without locations.
func NewServer() *Location {
	server := &Location{callers: map[string][]*Location{}}
	server.server = server
	return server
}

// Server returns the server that a location is in. It may be nil.
func (l *Location) Server() *Location {
	if l == nil {
		return nil
	}
	return l.server
}

// Enter adds a location within this one, given the words of its first line.
func (l *Location) Enter(row uint64, words []string) *Location {
	inner := &Location{row: row, words: words, server: l.server, number: len(l.server.all)}
	inner.kind, inner.text = SplitLocation(words[1:])
	inner.chain = append(slices.Clip(l.chain), inner)
	l.server.all = append(l.server.all, inner)
	return inner
}

// Note takes a directive in the location. It isDirect unless it is in another block, such as if.
func (l *Location) Note(words []string, isDirect bool) {
	last := words[len(words)-1]
	switch {
	case staysInServer(words):
		l.keeps = true
	case words[0] == "return" && isDirect:
		l.returned = statusOf(words[min(1, len(words)-1)])
		l.answers = l.answers || !l.keeps && !l.handles(l.returned)
	case words[0] == "error_page":
		l.noteErrorPage(words[1:])
	case words[0] == "allow" || words[0] == "satisfy" || words[0] == "include": // It may be a list of addresses.
		l.allows = true
	case words[0] == "try_files" && slices.Contains(words, "$uri") && strings.HasPrefix(last, "@") && !l.isNamed():
		l.server.callers[last] = append(l.server.callers[last], l)
	}
}

// statusOf returns the status that a word is, or 0.
func statusOf(word string) int {
	const highest = 599
	if status, err := strconv.Atoi(word); err == nil && status > 0 && status <= highest {
		return status
	}
	return 0
}

// noteErrorPage takes the arguments of error_page. With = or =200, the errors that it names are none for visitors.
func (l *Location) noteErrorPage(arguments []string) {
	if !slices.Contains(arguments, "=") && !slices.Contains(arguments, "=200") {
		return
	}
	for _, word := range arguments {
		if status := statusOf(word); status >= http.StatusBadRequest {
			l.handled.SetBit(&l.handled, status, 1)
		}
	}
	l.answers = l.answers && !l.handles(l.returned)
}

// handles reports whether a status that the location returns only hands the request on to a page.
func (l *Location) handles(status int) bool {
	has := func(outer *Location) bool { return outer.handled.Bit(status) == 1 }
	return has(l.server) || slices.ContainsFunc(l.chain, has)
}

func (l *Location) isNamed() bool  { return strings.HasPrefix(l.text, "@") }
func (l *Location) isRegex() bool  { return strings.HasPrefix(l.kind, "~") }
func (l *Location) isPrefix() bool { return l.kind == "" || l.kind == "^~" }

// blocks returns the first lines of the location and of those around it.
func (l *Location) blocks() (blocks [][]string) {
	for _, outer := range l.chain {
		blocks = append(blocks, outer.words)
	}
	return blocks
}

// isPreferredTo reports whether nginx chooses the location for a path that another matches too.
func (l *Location) isPreferredTo(other *Location) bool {
	depth := 0
	for depth < min(len(l.chain), len(other.chain)) && l.chain[depth] == other.chain[depth] {
		depth++
	}
	if depth == len(l.chain) || depth == len(other.chain) { // One is within the other.
		return depth < len(l.chain)
	}
	own, rival := l.chain[depth], other.chain[depth]
	switch {
	case l.kind == "=" && !own.isRegex():
		return true
	case own.isPrefix() && rival.isPrefix():
		return len(own.text) > len(rival.text)
	case own.isPrefix():
		return own.kind == "^~" || l.isRegex()
	case rival.isPrefix():
		return rival.kind != "^~" && !other.isRegex()
	}
	return own.number < rival.number
}

// rivals returns the locations that may be exceptions to this one's redirects. Most of those that answer every request
// need not be, because their rules come first.
func (l *Location) rivals() []*Location {
	server := l.server
	if l.kind == "^~" {
		return slices.DeleteFunc(slices.Clone(server.all), func(other *Location) bool {
			return other.answers && other.kind != "" && len(other.chain) == 1
		})
	}
	if server.serving == nil {
		server.serving = slices.DeleteFunc(slices.Clone(server.all), func(other *Location) bool {
			return other.answers && len(other.chain) == 1
		})
	}
	return server.serving
}

// Exceptions returns the exceptions that the location of a rule has from other locations.
func (r *Rule) Exceptions(place Place, budget *Budget) (exceptions []*Exception, err error) {
	own := r.location
	if own == nil || own == own.server || own.kind == "=" {
		return nil, nil
	}
	if own.kind == "^~" && !budget.pair(len(own.server.all)) {
		return nil, errOverBudget
	}
	for _, rival := range own.rivals() {
		if !budget.pair(1) {
			return nil, errOverBudget
		}
		if !rival.isNamed() && rival.isPreferredTo(own) {
			exceptions = append(exceptions, rival.exceptionTo(own, place, budget))
		}
	}
	return exceptions, nil
}

// exceptionTo returns the location as an exception to another.
func (l *Location) exceptionTo(other *Location, place Place, budget *Budget) *Exception {
	// It keeps regular expressions out only while it, or the location around it, is the longest prefix.
	prefix := l
	if l.isRegex() && l.chain[0] != other.chain[0] {
		prefix = l.chain[0]
	}
	key := placing{place, other.isRegex() && (l.kind == "^~" || prefix != l && prefix.isPrefix())}
	if known := l.placed[key]; known != nil {
		return known
	}
	var without []*Location
	if key.isToRegex && budget.pair(len(l.server.all)) {
		without = prefix.longerPrefixes()
	}
	if l.placed == nil {
		l.placed = map[placing]*Exception{}
	}
	l.placed[key] = l.exception(place, without)
	return l.placed[key]
}

// longerPrefixes returns the plain locations below this one. Where one of them matches, regular expressions are tried.
func (l *Location) longerPrefixes() (longer []*Location) {
	for _, other := range l.server.all {
		isSibling := other != l && len(other.chain) == len(l.chain)
		if isSibling && other.kind == "" && strings.HasPrefix(other.text, l.text) {
			longer = append(longer, other)
		}
	}
	return longer
}

func (l *Location) exception(place Place, without []*Location) *Exception {
	var r nginxRule
	for _, outer := range l.chain {
		if outer == l || l.isRegex() || outer.isRegex() { // A path within another begins with it.
			_ = r.enterLocation(outer.words[1:]) // A named one has no tests.
		}
	}
	for _, other := range without {
		r.require(test{subject: path, expression: beginningWith(other.text), isNegated: true})
	}
	placed, _ := Exception{Row: l.row, Rule: r.Rule}.On(place) // It has no tests of the host.
	return placed
}
