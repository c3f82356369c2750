package link

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"
	"time"
)

// MaxQuota is the largest quota of visits.
const MaxQuota = 1_000_000_000_000

// Quota is how many visits a link redirects before it is used up.
type Quota struct {
	Visits     uint64 `json:"visits,omitempty" doc:"Number of visits that are redirected; every later visitor gets the page or URL of an expired link."`
	WhenUnsure string `json:"when_unsure,omitempty" doc:"What visitors get while an edge cannot tell how many visits are left: fallback (default: as if used up; the quota is never exceeded) or serve."`
}

// The values of Quota.WhenUnsure, indexed by their numbers in a record.
var unsureNames = []string{"fallback", "serve"}

// The values of Link.Refused other than a URL.
const (
	RefusedPage     = "page"
	RefusedNotFound = "404"
)

// Types of a refused section.
const (
	refusedNotFound = 1
	refusedURL      = 2
)

// normalizeGates normalizes the conditions that a visit must meet before it is
// redirected.
func (l *Link) normalizeGates(p *Problems, policy DestinationPolicy) {
	l.NotBefore = cleanTime(p, "not_before", l.NotBefore, "specify a time, or null to open immediately")
	if l.NotBefore != nil && l.NotAfter != nil && !l.NotBefore.Before(*l.NotAfter) {
		p.add("not_before", l.NotBefore.Format(time.RFC3339), "is not before not_after, so the link would never open",
			"open the link earlier or let it expire later")
	}
	if q := l.Quota; q != nil {
		clean := Quota{Visits: q.Visits, WhenUnsure: oneOf(p, "quota.when_unsure", q.WhenUnsure, unsureNames)}
		if q.Visits == 0 {
			p.add("quota.visits", "", "is missing or 0", "specify how many visits the link allows, or use null for no quota")
		} else if q.Visits > MaxQuota {
			p.add("quota.visits", fmt.Sprint(q.Visits), "is not a valid number of visits", "use 1 to 1,000,000,000,000, or null for no quota")
		}
		l.Quota = &clean
	}
	if l.PasswordHash != "" {
		if _, err := ParsePasswordHash(l.PasswordHash); err != nil {
			p.add("password", "", "has a hash that cannot be used: "+err.Error(), "set the password again")
		}
	}
	l.HasPassword = l.PasswordHash != ""
	l.normalizeRefused(p, policy)
	l.BanReason = cleanPeoplesText(p, "ban_reason", l.BanReason, limit{MaxTitle, "characters"})
	switch {
	case l.State != StateBanned:
		l.BanReason = ""
	case l.BanReason == "":
		p.add("ban_reason", "", "is missing", "say why the link is banned: visitors see the reason")
	}
}

func (l *Link) normalizeRefused(p *Problems, policy DestinationPolicy) {
	switch l.Refused = strings.TrimSpace(l.Refused); strings.ToLower(l.Refused) {
	case "", RefusedPage:
		l.Refused = RefusedPage
	case RefusedNotFound:
	default:
		if !strings.Contains(l.Refused, ":") && !IsPath(l.Refused) {
			p.add("refused", l.Refused, "is unknown", "use page, 404 or a URL")
			return
		}
		l.Refused = cleanURL(p, "refused", l.Refused, policy)
	}
}

// cleanTime returns a time in UTC, truncated to seconds, nil for none.
func cleanTime(p *Problems, field string, t *time.Time, hint string) *time.Time {
	if t == nil {
		return nil
	}
	at := t.UTC().Truncate(time.Second)
	if at.Unix() <= 0 || at.Year() > 9999 {
		p.add(field, at.Format(time.RFC3339), "is before 1970 or after 9999", hint)
		return t
	}
	return &at
}

// cleanURL returns the canonical form of an optional URL.
func cleanURL(p *Problems, field, raw string, policy DestinationPolicy) string {
	if raw = strings.TrimSpace(raw); raw == "" {
		return ""
	}
	destination, err := parseDestination(raw, policy)
	if err != nil {
		err.Field = field
		*p = append(*p, err)
		return raw
	}
	return destination.URL
}

// oneOf checks that a word is one of names; an empty one is the first.
func oneOf(p *Problems, field, word string, names []string) string {
	word = lowerASCII(strings.TrimSpace(word))
	if word == "" {
		return names[0]
	}
	for _, name := range names {
		if word == name {
			return word
		}
	}
	p.add(field, word, "is unknown", "use "+orList(names))
	return word
}

// HasGates reports whether the link has any gates besides state, expiry and
// platforms: an opening time, a quota, a password, a response other than the
// page for visitors outside its allow set, or that the origin is asked first.
func (r Record) HasGates() bool { return r[offFlags]&flagGates != 0 }

// gate returns the body of a section covered by HasGates.
func (r Record) gate(section byte) []byte {
	if !r.HasGates() {
		return nil
	}
	return r.section(section)
}

// NotBefore returns the unix second from which the link is open, 0 = always.
func (r Record) NotBefore() int64 {
	if b := r.gate(sectionNotBefore); b != nil {
		return int64(binary.LittleEndian.Uint64(b))
	}
	return 0
}

// Quota returns how many visits the link redirects, 0 = any number, and whether
// visits are served while the number of remaining visits is unknown.
func (r Record) Quota() (visits uint64, serve bool) {
	if b := r.gate(sectionQuota); b != nil {
		return binary.LittleEndian.Uint64(b), b[8] == 1
	}
	return 0, false
}

// PasswordHash returns the hash for ParsePasswordHash, nil for no password.
func (r Record) PasswordHash() []byte { return r.gate(sectionPassword) }

// Refused returns what a visitor outside the allow set gets: a URL, or the page
// of an unknown slug. If neither is set, it is the page that explains why.
func (r Record) Refused() (url []byte, notFound bool) {
	b := r.gate(sectionRefused)
	switch {
	case b == nil:
		return nil, false
	case b[0] == refusedNotFound:
		return nil, true
	}
	return b[1:], false
}

// Created returns the unix second when the link was created, 0 = not known.
func (r Record) Created() int64 {
	if b := r.section(sectionCreated); b != nil {
		return int64(binary.LittleEndian.Uint32(b))
	}
	return 0
}

// BanReason returns why a banned link is banned, nil = not known.
func (r Record) BanReason() []byte { return r.section(sectionReason) }

// appendGates appends the sections of the gates that are set.
func appendGates(b []byte, f *RecordFields) []byte {
	le := binary.LittleEndian
	if f.NotBefore != 0 {
		b = le.AppendUint64(appendSectionHead(b, sectionNotBefore, flagMust, 8), uint64(f.NotBefore))
	}
	if f.Quota != 0 {
		serve := byte(0)
		if f.QuotaServe {
			serve = 1
		}
		b = append(le.AppendUint64(appendSectionHead(b, sectionQuota, flagMust, 9), f.Quota), serve)
	}
	if f.Password != "" {
		b = append(appendSectionHead(b, sectionPassword, flagMust, len(f.Password)), f.Password...)
	}
	switch {
	case f.RefusedNotFound:
		b = append(appendSectionHead(b, sectionRefused, flagMust, 1), refusedNotFound)
	case f.RefusedURL != "":
		b = append(append(appendSectionHead(b, sectionRefused, flagMust, 1+len(f.RefusedURL)), refusedURL), f.RefusedURL...)
	}
	return b
}

// checkGate checks the body of a gate's section.
func checkGate(section byte, body []byte) error {
	le := binary.LittleEndian
	switch section {
	case sectionNotBefore:
		if len(body) != 8 || le.Uint64(body)-1 >= math.MaxInt64 {
			return malformed("its opening time is invalid")
		}
	case sectionQuota:
		if len(body) != 9 || le.Uint64(body) == 0 || body[8] > 1 {
			return malformed("its quota is invalid")
		}
	case sectionIfMissing:
		if len(body) != 0 {
			return malformed("its condition on the origin is invalid")
		}
	case sectionPassword:
		if !validPasswordHash(body) {
			return malformed("its password hash is invalid")
		}
	case sectionRefused:
		if len(body) == 1 && body[0] == refusedNotFound {
			return nil
		}
		if len(body) < 2 || body[0] != refusedURL || len(body) > 1+MaxURL || !safeTarget(body[1:]) {
			return malformed("its response to refused visitors is invalid")
		}
	}
	return nil
}
