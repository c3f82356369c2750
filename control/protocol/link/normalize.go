package link

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Normalize brings l into the form that is stored and returns everything that
// is wrong with it: domain, slug and URLs canonical, texts trimmed and in NFC,
// tags and platform ids sorted without duplicates and never nil, filter bindings,
// routes and targets in the order given, times in UTC, those given by users in
// whole seconds, and defaults for zero values: kind redirect, status 302, state
// active. A field with a problem may stay unchanged.
//
// Normalizing is idempotent. Domain, slug and URL are required. It does not check whether
// platform ids and filters exist, whether NotAfter is in the future or whether the key is
// free.
func (l *Link) Normalize(policy DestinationPolicy) Problems {
	var p Problems
	l.normalizeKey(&p)
	redirects := policy // Apps, codes and buttons need whole addresses.
	redirects.paths = true
	targets := redirects
	targets.placeholders = l.answersBelow()
	l.normalizeURLs(&p, targets, redirects)
	l.normalizeAliases(&p)
	l.normalizeWords(&p)
	l.normalizeBehavior(&p)
	l.normalizeSets(&p)
	l.normalizeGates(&p, redirects)
	l.normalizeTargets(&p, targets)
	l.normalizePlaceholders(&p)
	l.normalizeForward(&p)
	l.normalizeShown(&p, policy)
	l.normalizeLive(&p, policy)
	l.normalizeWeek(&p, policy)
	l.normalizePage(&p, policy)
	if len(p) == 0 {
		l.checkApp(&p)
		l.checkOldAddresses(&p)
		l.checkTotalURLs(&p)
		l.checkVisitNumbers(&p)
	}
	l.normalizeOrigin(&p)
	bindings, wrong := NormalizeFilters(l.Filters)
	l.Filters = bindings
	return append(p, wrong...)
}

// normalizeKey normalizes domain and slug.
func (l *Link) normalizeKey(p *Problems) {
	if domain, err := parseDomain(string(l.Domain)); err != nil {
		*p = append(*p, err)
	} else {
		l.Domain = domain
	}
	if slug, err := parseSlug(string(l.Slug)); err != nil {
		*p = append(*p, err)
	} else {
		l.Slug = slug
	}
}

// normalizeURLs normalizes destination and fallback.
func (l *Link) normalizeURLs(p *Problems, targets, policy DestinationPolicy) {
	if destination, err := parseDestination(l.URL, targets); err != nil {
		*p = append(*p, err)
	} else {
		l.URL = destination.URL
	}
	l.FallbackURL = cleanURL(p, "fallback_url", l.FallbackURL, policy)
}

// normalizeWords normalizes free texts, tags and campaign.
func (l *Link) normalizeWords(p *Problems) {
	for _, f := range freeTexts {
		text := f.In(l).(*string)
		switch {
		case f.Lines:
			*text = cleanLines(p, f.Name, *text, limit{f.Max, "characters"})
		case f.Name == "title":
			*text = cleanPeoplesText(p, f.Name, *text, limit{f.Max, "characters"})
		default:
			*text = cleanText(p, f.Name, *text, limit{f.Max, "characters"})
		}
	}
	l.Tags = cleanTags(p, l.Tags)
	l.Campaign = cleanText(p, "campaign", l.Campaign, limit{MaxCampaign, "bytes"})
}

func cleanTags(p *Problems, tags []string) []string {
	return cleanList(p, "tags", tags, MaxTags, func(field, tag string) string {
		return cleanText(p, field, tag, limit{MaxTag, "bytes"})
	})
}

// CheckTags returns tags that all links of somebody get as a link would have them, and what is wrong with them.
func CheckTags(tags []string) ([]string, Problems) {
	var p Problems
	return cleanTags(&p, tags), p
}

// normalizeBehavior normalizes kind, status, state and expiry.
func (l *Link) normalizeBehavior(p *Problems) {
	if l.Kind == 0 {
		l.Kind = KindRedirect
	}
	if l.Kind != KindRedirect && l.Kind != KindLive {
		p.add("kind", l.Kind.String(), "is not available", "use redirect")
	}
	if l.Status == 0 {
		l.Status = 302
	}
	if !knownStatus(l.Status) {
		p.add("status", fmt.Sprint(l.Status), "is not a status code that links can use", "use 301, 302, 307 or 308")
	}
	if l.State == 0 {
		l.State = StateActive
	}
	if !l.State.known() {
		p.add("state", l.State.String(), "is not a state that you can set", "use "+orList(stateNames[1:]))
	}
	l.NotAfter = cleanTime(p, "not_after", l.NotAfter, "use a time in the future, or null for never")
}

// normalizeSets normalizes allow and guard.
func (l *Link) normalizeSets(p *Problems) {
	before := len(*p)
	clean := func(field, id string) string { return cleanPlatform(p, field, id) }
	l.Allow = cleanList(p, "allow", l.Allow, MaxPlatforms, clean)
	l.Guard = cleanList(p, "guard", l.Guard, MaxPlatforms, clean)
	if len(*p) > before || len(l.Allow) == 0 {
		return
	}
	for _, id := range l.Allow {
		if _, guarded := slices.BinarySearch(l.Guard, id); !guarded {
			return
		}
	}
	p.add("allow", strings.Join(l.Allow, ", "), "lists only platforms that are also in guard, so nobody would be redirected",
		"remove a platform from guard, or add one to allow that is not guarded")
}

// normalizeOrigin normalizes the fields that the control plane sets.
func (l *Link) normalizeOrigin(p *Problems) {
	l.ID = cleanText(p, "id", l.ID, limit{maxID, "bytes"})
	l.CreatedBy = cleanText(p, "created_by", l.CreatedBy, limit{maxCreator, "bytes"})
	l.Template = cleanText(p, "template", l.Template, limit{MaxFilterName, "bytes"})
	l.CreatedAt, l.UpdatedAt = l.CreatedAt.UTC(), l.UpdatedAt.UTC()
}

// limit is the maximum length of a text, in "bytes" or "characters".
type limit struct {
	most int
	unit string
}

// check adds a problem for a text that is too long.
func (m limit) check(p *Problems, field, s string) {
	n := len(s)
	if m.unit == "characters" {
		n = utf8.RuneCountInString(s)
	}
	if n > m.most {
		p.add(field, s, fmt.Sprintf("is %d %s long", n, m.unit), fmt.Sprintf("use at most %d", m.most))
	}
}

// cleanText trims s, normalizes it to NFC, and checks it for control characters
// and its length.
func cleanText(p *Problems, field, s string, most limit) string {
	return cleanRunes(p, field, s, most, control)
}

// cleanPeoplesText is cleanText for a text that people read and nothing is found by.
func cleanPeoplesText(p *Problems, field, s string, most limit) string {
	return cleanRunes(p, field, s, most, unfitForPeople)
}

// cleanLines is cleanText for a text that may have line breaks, which become \n, and tabs.
func cleanLines(p *Problems, field, s string, most limit) string {
	return cleanRunes(p, field, strings.ReplaceAll(s, "\r\n", "\n"), most, func(r rune) string {
		if r == '\n' || r == '\t' {
			return ""
		}
		return unfitForPeople(r)
	})
}

func cleanRunes(p *Problems, field, s string, most limit, unwanted func(rune) string) string {
	if s == "" { // the most common case
		return s
	}
	if len(s) > 4*utf8.UTFMax*most.most { // skip normalizing a huge text; NFC shrinks one to a third at most
		most.check(p, field, s)
		return s
	}
	if !utf8.ValidString(s) {
		p.add(field, s, "is not valid UTF-8", "write it in UTF-8")
		return s
	}
	s = norm.NFC.String(strings.TrimSpace(s))
	if reason := firstOf(s, unwanted); reason != "" {
		p.add(field, s, reason, "remove it")
	}
	most.check(p, field, s)
	return s
}

// cleanList cleans every item and returns them sorted without duplicates. Empty
// items are a problem, and so are more items than most.
func cleanList(p *Problems, field string, items []string, most int, clean func(field, item string) string) []string {
	if len(items) > most {
		p.add(field, "", fmt.Sprintf("has %d entries", len(items)), fmt.Sprintf("use at most %d", most))
		return items
	}
	cleaned := make([]string, 0, len(items))
	for i, item := range items {
		name := field + "[" + itoa(i) + "]"
		item = clean(name, item)
		if item == "" {
			p.add(name, "", "is empty", "remove it or fill it in")
			continue
		}
		cleaned = append(cleaned, item)
	}
	slices.Sort(cleaned)
	return slices.Compact(cleaned)
}

// cleanPlatform checks the syntax of a platform id: lower-case letters, digits,
// hyphens and underscores, a letter or digit first.
func cleanPlatform(p *Problems, field, id string) string {
	id = lowerASCII(strings.TrimSpace(id))
	for i := range len(id) {
		c := id[i]
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') && (i == 0 || c != '-' && c != '_') {
			p.add(field, id, "is not a platform id", "use lower-case letters, digits, - and _, such as wechat or ios")
			return id
		}
	}
	limit{maxPlatform, "bytes"}.check(p, field, id)
	return id
}

// CleanText cleans a text like those of links: it is trimmed, in NFC, has at
// most the given number of characters and no control characters.
func CleanText(field, s string, most int) (string, *FieldError) {
	return clean(field, s, limit{most, "characters"})
}

// CleanTag returns a tag in the form in which links have it, so that it finds them.
func CleanTag(field, tag string) (string, *FieldError) {
	return clean(field, tag, limit{MaxTag, "bytes"})
}

func clean(field, s string, most limit) (string, *FieldError) {
	var p Problems
	s = cleanText(&p, field, s, most)
	if len(p) > 0 {
		return s, p[0]
	}
	return s, nil
}
