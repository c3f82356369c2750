package link

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Placeholder is replaced by the part of a visitor's path below the slug, in the
// destinations of links that answer such paths. It may be in the path, the query or the
// fragment, never in the host. Changing it breaks compatibility.
const Placeholder = "%s"

// SourcePlaceholder is replaced by where the visitor found the link, in the query and the fragment of destinations:
// what the link itself was told with _s or utm_source, or else its own utm_source or slug. Changing it breaks
// compatibility.
const SourcePlaceholder = "{source}"

// maxDefault bounds Forward.Default in characters.
const maxDefault = 200

// answersBelow reports whether the link answers paths below its slug.
func (l *Link) answersBelow() bool { return l.Slug.IsPrefix() || l.Forward.Path }

// HasIdlePlaceholder reports whether a link, before normalization, has a placeholder in
// its destination that is never replaced, because the link answers no paths below its
// slug.
func (l *Link) HasIdlePlaceholder() bool {
	return strings.Contains(l.URL, Placeholder) && !l.answersBelow() && !strings.HasSuffix(string(l.Slug), "/"+Placeholder)
}

// FindPlaceholders reports whether the link's targets, in canonical form, contain
// placeholders that are replaced.
func (l *Link) FindPlaceholders() bool {
	below := l.answersBelow()
	targets := []string{l.URL}
	for i := range l.Routes {
		targets = append(targets, l.Routes[i].To)
	}
	if l.Split != nil {
		for _, t := range l.Split.Targets {
			targets = append(targets, t.URL)
		}
	}
	return slices.ContainsFunc(targets, func(url string) bool {
		isWeb := strings.HasPrefix(url, "http") || IsPath(url)
		return below && isWeb && strings.Contains(url, Placeholder) || strings.Contains(url, SourcePlaceholder)
	})
}

// normalizePlaceholders normalizes what depends on placeholders, once the link's
// URLs are canonical.
func (l *Link) normalizePlaceholders(p *Problems) {
	replaced := l.FindPlaceholders()
	switch {
	case l.Forward.Fixed && !l.answersBelow():
		p.add("forward.fixed", "", "has no effect: the link does not match paths below its slug", "end the slug in /*, or leave it out")
	case l.Forward.Fixed && replaced:
		p.add("forward.fixed", "", "contradicts "+Placeholder+" in the destination, which is replaced by what follows the slug", "remove one of the two")
	}
	l.Placeholders = replaced || l.Forward.Fixed // edges append nothing to targets with placeholders, even if there are none
	l.Forward.Default = cleanText(p, "forward.default", l.Forward.Default, limit{maxDefault, "characters"})
	if l.Forward.Default == "" {
		return
	}
	if !replaced {
		p.add("forward.default", l.Forward.Default, "is never used: the link has no "+Placeholder+" to replace",
			"put "+Placeholder+" into the destination of a link whose slug ends in /*, or leave the default out")
	}
	for segment := range strings.SplitSeq(l.Forward.Default, "/") {
		if segment == "." || segment == ".." || strings.Contains(segment, `\`) {
			p.add("forward.default", l.Forward.Default, "has a segment . or .., or a backslash", "specify a path without them")
			return
		}
	}
}

// checkDefault checks the default for placeholders.
func checkDefault(body []byte) error {
	for _, c := range body {
		if c <= ' ' || c >= 0x7f || strings.IndexByte(`\?#"<>`, c) >= 0 {
			return malformed("the value of its placeholders is not a path")
		}
	}
	if len(body) > maxDefault*utf8.UTFMax*len("%00") {
		return malformed("the value of its placeholders is too long")
	}
	return nil
}

// Default returns the text that replaces the placeholders of the link's targets when nothing
// follows the slug, percent-encoded as in a path. placeholders is false for a link that
// appends the requested path to its targets.
func (r Record) Default() (text []byte, placeholders bool) {
	if !r.HasForwarding() {
		return nil, false
	}
	b := r.section(sectionPlaceholders)
	return b, b != nil
}
