package link

import (
	"net/url"
	"strings"
)

// maxUTM bounds each UTM parameter in characters, and maxUTMQuery all of them as
// a query in bytes.
const (
	maxUTM            = 100
	maxUTMQuery       = 2048
	maxClickParameter = 32
)

// Forward says which parts of a visit's URL are forwarded to the destination.
type Forward struct {
	Query string `json:"query,omitempty" doc:"What happens to the visitor's query: off (default: it is dropped), append (after the link's own), visitor_wins or link_wins (merged; if both have a parameter, the visitor's or the link's value is kept)."`
	Path  bool   `json:"path,omitempty" doc:"The link also matches paths below its slug, and what follows the slug is appended to the destination's path, or replaces %s in it."`

	Fixed bool `json:"fixed,omitempty" doc:"For a link that matches paths below its slug: all these paths lead to the destination itself, with nothing appended."`

	Default string `json:"default,omitempty" doc:"What replaces %s when nothing follows the slug, at most 200 characters; default: it is removed."`
}

// QueryMode says what happens to the visitor's query. Its numbers are part of
// the record format.
type QueryMode uint8

// The query modes.
const (
	QueryOff         QueryMode = 0 // dropped
	QueryAppend      QueryMode = 1 // appended to the link's own
	QueryVisitorWins QueryMode = 2 // merged by name
	QueryLinkWins    QueryMode = 3 // merged by name
)

var queryNames = []string{"off", "append", "visitor_wins", "link_wins"}

// String returns the mode's name in the API.
func (m QueryMode) String() string { return nameOf(queryNames, uint8(m), "query mode") }

// UTM are the parameters that tell the destination's analytics where a visitor
// came from. They are set on every target of the link and override those in its
// URL.
type UTM struct {
	Source   string `json:"source,omitempty" doc:"utm_source: who sends the visitor, such as newsletter."`
	Medium   string `json:"medium,omitempty" doc:"utm_medium: the medium, such as email or qr."`
	Campaign string `json:"campaign,omitempty" doc:"utm_campaign: the campaign."`
	Term     string `json:"term,omitempty" doc:"utm_term: the search terms."`
	Content  string `json:"content,omitempty" doc:"utm_content: distinguishes several links in the same place."`
}

// Query returns the parameters as a query, "" for none.
func (u UTM) Query() string {
	var b strings.Builder
	for _, p := range u.parameters() {
		if *p.value == "" {
			continue
		}
		if b.Len() > 0 {
			b.WriteByte('&')
		}
		b.WriteString("utm_" + p.name + "=" + url.QueryEscape(*p.value))
	}
	return b.String()
}

// added returns what targets get: the UTM parameters, and at the end an empty one for the click's id, which
// edges complete. Edges too old for that leave it empty.
func (l *Link) added() string {
	query := l.UTM.Query()
	if l.ClickParameter == "" || l.Status == 301 || l.Status == 308 {
		return query
	}
	return strings.TrimPrefix(query+"&"+l.ClickParameter+"=", "&")
}

type utmParameter struct {
	name  string
	value *string
}

func (u *UTM) parameters() [5]utmParameter {
	return [5]utmParameter{
		{"source", &u.Source}, {"medium", &u.Medium}, {"campaign", &u.Campaign}, {"term", &u.Term}, {"content", &u.Content},
	}
}

// normalizeForward normalizes forwarding and UTM parameters.
func (l *Link) normalizeForward(p *Problems) {
	l.Forward.Query = oneOf(p, "forward.query", l.Forward.Query, queryNames)
	for _, u := range l.UTM.parameters() {
		if *u.value != "" {
			*u.value = cleanText(p, "utm."+u.name, *u.value, limit{maxUTM, "characters"})
		}
	}
	if name := l.ClickParameter; strings.HasPrefix(name, "utm_") || strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-") != "" {
		p.add("click_parameter", name, "is not a valid parameter name", "use letters, digits, - and _, such as sclid")
	}
	if n := len(l.added()); n > maxUTMQuery {
		p.add("utm", "", "takes "+itoa(n)+" bytes when encoded", "use at most "+itoa(maxUTMQuery))
	}
	if l.Forward.Path && l.Slug.IsPrefix() {
		p.add("forward.path", "", "is not needed: a slug that ends in * always appends what follows", "leave it out")
	}
}

// HasForwarding reports whether anything is added to the link's target: the
// visitor's query or path, or UTM parameters.
func (r Record) HasForwarding() bool { return r[offFlags]&flagForwarding != 0 }

// Forward returns what happens to the visitor's query, and whether the link also
// answers paths below its slug. path is false for prefix links, which always do.
func (r Record) Forward() (query QueryMode, path bool) {
	if !r.HasForwarding() {
		return QueryOff, false
	}
	b := r.section(sectionForward)
	if b == nil {
		return QueryOff, false
	}
	return QueryMode(b[0]), b[1] == 1
}

// UTM returns the link's UTM parameters as an encoded query, nil for none.
func (r Record) UTM() []byte {
	if !r.HasForwarding() {
		return nil
	}
	return r.section(sectionUTM)
}

func appendForwarding(b []byte, f *RecordFields) []byte {
	if f.Query != QueryOff || f.ForwardPath {
		path := byte(0)
		if f.ForwardPath {
			path = 1
		}
		b = append(appendSectionHead(b, sectionForward, flagMust, 2), byte(f.Query), path)
	}
	if f.UTM != "" {
		b = append(appendSectionHead(b, sectionUTM, flagMust, len(f.UTM)), f.UTM...)
	}
	return b
}

func checkForwarding(section byte, body []byte) error {
	if section == sectionForward {
		if len(body) != 2 || body[0] > byte(QueryLinkWins) || body[1] > 1 || body[0]|body[1] == 0 {
			return malformed("what it forwards is invalid")
		}
		return nil
	}
	if len(body) == 0 || len(body) > maxUTMQuery {
		return malformed("its UTM parameters are missing or too long")
	}
	for _, c := range body {
		if c <= ' ' || c >= 0x7f || c == '#' || c == '"' || c == '<' || c == '>' || c == '\\' {
			return malformed("its UTM parameters are not encoded")
		}
	}
	return nil
}
