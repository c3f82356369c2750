package exchange

import (
	"strings"

	"suodi/control/feature/transfer/patterns"
)

// maxHandles is how many handle blocks of a site are known. With more, the redirects in all are held back.
const maxHandles = 200

// caddyHandle is a handle block directly in a site. Caddy chooses one of them for a request, so those that serve pages
// are exceptions to the redirects of those that they are preferred to.
type caddyHandle struct {
	row     uint64
	matcher string // empty: it is for all that the others leave
	lines   string // of its matcher
	// answers says that it redirects every request.
	answers bool
	site    *caddyHandles
	placed  *patterns.Exception // nil: it has not been needed yet
}

// caddyHandles are those of one site.
type caddyHandles struct {
	all          []*caddyHandle
	firstUnknown uint64 // the row of the first that there was no room for; 0: none
}

// enterHandle notes a block directly in a site, if it is a handle.
func (s *sites) enterHandle(row uint64, words []string) {
	s.handle = nil
	if len(words) == 0 || words[0] != "handle" && words[0] != "handle_path" {
		return
	}
	if s.handles == nil {
		s.handles = &caddyHandles{}
	}
	matcher := strings.TrimPrefix(strings.Join(words[1:], " "), "*")
	s.handle = &caddyHandle{row: row, matcher: matcher, lines: s.matcherLines(matcher), site: s.handles}
	s.matcherBytes += len(s.handle.lines)
	if len(s.handles.all) < maxHandles && s.matcherBytes <= maxAheadBytes {
		s.handles.all = append(s.handles.all, s.handle)
		return
	}
	s.handle.lines = ""
	if s.handles.firstUnknown == 0 {
		s.handles.firstUnknown = row
	}
}

// isPreferredTo reports whether Caddy may choose the block for a request that another matches too.
func (h *caddyHandle) isPreferredTo(other *caddyHandle) bool {
	switch {
	case h.matcher == "" || other.matcher == "":
		return h.matcher != ""
	case isPath(h.matcher) && isPath(other.matcher):
		return len(strings.TrimSuffix(h.matcher, "*")) > len(strings.TrimSuffix(other.matcher, "*")) ||
			h.matcher+"*" == other.matcher
	}
	return h.row < other.row
}

// exceptions returns those that the block's redirects have from other blocks. It may be nil.
func (h *caddyHandle) exceptions(place patterns.Place) (exceptions []*patterns.Exception) {
	if h == nil {
		return nil
	}
	if h.site.firstUnknown != 0 {
		unknown, _ := patterns.Exception{Row: h.site.firstUnknown, Doubt: errPattern}.On(place) // It has no tests.
		return []*patterns.Exception{unknown}
	}
	for _, rival := range h.site.all {
		if rival.answers || !rival.isPreferredTo(h) {
			continue
		}
		if e := rival.exception(place); e != nil {
			exceptions = append(exceptions, e)
		}
	}
	return exceptions
}

// exception returns the block as one, or nil if it is for other hosts.
func (h *caddyHandle) exception(place patterns.Place) *patterns.Exception {
	if h.placed != nil {
		return h.placed
	}
	e := patterns.Exception{Row: h.row}
	if e.Rule, e.Doubt = translateRedir("\n\nredir\t/" + h.lines); e.Doubt != nil {
		e.Rule = patterns.Rule{}
	}
	if placed, applies := e.On(place); applies {
		h.placed = placed
	}
	return h.placed
}
