package answer

import (
	"slices"
	"strings"

	"suodi/control/protocol/feed/feedpb"
)

// OriginHeaders are the headers of an origin's answer, by their canonical names.
type OriginHeaders map[string][]string

// hopHeaders concern only one connection (RFC 9110, 7.6.1), as do those that Connection names.
var hopHeaders = []string{
	"Connection", "Keep-Alive", "Proxy-Authenticate", "Proxy-Authentication-Info", "Proxy-Connection", "Te", "Trailer",
	"Transfer-Encoding", "Upgrade",
}

const statusSwitchingProtocols = 101

// AdaptOriginHeaders turns the headers of an answer from a server of a pool into those that the visitor gets. The
// response is the one with the Passage. The answer may be an interim one.
func (r *Response) AdaptOriginHeaders(status int, headers OriginHeaders, pool *feedpb.Pool) {
	headers.dropHops(status)
	r.Passage.Site.DropHeaders(headers)
	for _, name := range [...]string{fieldLocation, "Content-Location"} {
		for i, location := range headers[name] {
			headers[name][i] = r.Passage.SiteLocation(location, pool)
		}
	}
	if status < statusOK && status != statusSwitchingProtocols {
		delete(headers, "Content-Length")
		return
	}
	r.addFieldsTo(status, headers)
}

// dropHops removes the headers that concern only the connection to the origin. An upgrade concerns the visitor's too.
func (h OriginHeaders) dropHops(status int) {
	upgrade := h["Upgrade"]
	for _, list := range h["Connection"] {
		for name := range strings.SplitSeq(list, ",") {
			delete(h, canonicalName(strings.TrimSpace(name)))
		}
	}
	for _, name := range hopHeaders {
		delete(h, name)
	}
	if status == statusSwitchingProtocols {
		h["Connection"], h["Upgrade"] = []string{"Upgrade"}, upgrade
	}
}

// DropHeaders removes the headers, or trailers, that the site keeps from its visitors.
func (s *Site) DropHeaders(headers OriginHeaders) {
	for _, name := range s.Origin.GetDroppedHeaders() {
		delete(headers, name)
	}
}

// addFieldsTo adds the headers of the domain and its rules. They replace the origin's, except for lists that the
// origin's pages depend on.
func (r *Response) addFieldsTo(status int, headers OriginHeaders) {
	if len(r.Fields) == 0 {
		return
	}
	required := headers.restraints()
	if r.Passage.hasCredentials || headers[fieldSetCookie] != nil || r.Field(fieldSetCookie) != nil {
		required |= notShared
	}
	for _, field := range r.Fields {
		value := string(field.Value)
		switch {
		case field.Name == fieldSetCookie, field.Name == "Vary", field.Name == "Link":
			headers[field.Name] = append(headers[field.Name], value)
		case !isForCaches(field.Name), r.Passage.mayTellCaches(field, status, required):
			headers[field.Name] = []string{value}
		}
	}
}

func isForCaches(name string) bool { return name == "Expires" || slices.Contains(cachingFields, name) }

// mayTellCaches reports whether a caching header of the domain or a rule goes on an answer. It never allows more than
// the origin does. An error gets none, unless a rule forbids keeping it.
func (p *Passage) mayTellCaches(field Field, status int, required restraints) bool {
	given := restraintsOf(string(field.Value))
	if status < statusBadRequest {
		return given&required == required
	}
	isDomains := slices.ContainsFunc(p.domain.headers, func(header domainHeader) bool {
		return header.name == field.Name && header.value == string(field.Value)
	})
	return given == allRestraints && !isDomains
}

// restraints are a set of the limits that an answer puts on caches.
type restraints uint8

const (
	notShared     restraints = 1 << iota // only the visitor's own cache may keep it
	notUnasked                           // a cache must ask the origin before each use
	notKept                              // no cache may keep it
	allRestraints = notShared | notUnasked | notKept
)

// restraints returns those of all caching headers.
func (h OriginHeaders) restraints() (all restraints) {
	for _, name := range cachingFields {
		for _, value := range h[name] {
			all |= restraintsOf(value)
		}
	}
	return all
}

// restraintsOf returns those of a list of directives, as in Cache-Control.
func restraintsOf(directives string) (all restraints) {
	for directive := range strings.SplitSeq(directives, ",") {
		name, _, _ := strings.Cut(directive, "=")
		switch strings.ToLower(strings.TrimSpace(name)) {
		case "no-store":
			return allRestraints
		case "no-cache":
			all |= notUnasked
		case "private":
			all |= notShared
		}
	}
	return all
}
