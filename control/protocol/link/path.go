package link

import (
	"slices"
	"strings"
)

// IsPath reports whether a destination is a path on the visited host.
func IsPath[T string | []byte](destination T) bool {
	return len(destination) > 0 && destination[0] == '/'
}

// LeadingSlash returns the length of what a server or a browser might take for a slash at the beginning of a text: a
// slash or a backslash, percent-encoded or not. It is 0 if there is none.
func LeadingSlash[T string | []byte](text T) int {
	switch {
	case len(text) > 0 && (text[0] == '/' || text[0] == '\\'):
		return 1
	case len(text) < 3 || text[0] != '%':
		return 0
	case text[1] == '2' && text[2]|0x20 == 'f', text[1] == '5' && text[2]|0x20 == 'c':
		return 3
	}
	return 0
}

// ParseRedirect is ParseDestination for what links redirect to, which may also be a path.
func ParseRedirect(raw string, policy DestinationPolicy) (Destination, error) {
	policy.paths = true
	return ParseDestination(raw, policy)
}

// parsePath parses a link's destination that begins with a slash.
func parsePath(s string, policy DestinationPolicy) (Destination, *FieldError) {
	if err := checkURLText(s); err != nil {
		return Destination{}, err
	}
	if LeadingSlash(s[1:]) > 0 {
		return Destination{}, refuseURL(s, "is not a path", onlyOneSlash)
	}
	canonical := string(appendTail(nil, s, policy.placeholders))
	if len(canonical) > MaxURL {
		return Destination{}, refuseURL(s, "is too long once its special characters are encoded", shorterURL)
	}
	path := canonical[:strings.IndexAny(canonical+"?", "?#")]
	for segment := range strings.SplitSeq(strings.ReplaceAll(lowerASCII(path), "%2e", "."), "/") {
		if segment == "." || segment == ".." {
			return Destination{}, refuseURL(s, "has a segment . or .., or a backslash", "specify a path without them")
		}
	}
	return Destination{URL: canonical}, nil
}

const onlyOneSlash = "begin it with one slash; browsers take what follows two for a host"

// Redirects returns every address that the link may redirect a visitor to in its present state, each once.
func (l *Link) Redirects() []string {
	var targets []string
	add := func(target string) {
		if target != "" && !slices.Contains(targets, target) {
			targets = append(targets, target)
		}
	}
	if l.State == StateActive {
		for _, target := range l.Targets() {
			add(target)
		}
		if l.Refused != RefusedPage && l.Refused != RefusedNotFound && len(l.Allow) > 0 {
			add(l.Refused)
		}
	}
	mayEnd := l.NotAfter != nil || l.Quota != nil || l.Live != nil
	if l.State == StateArchived || l.State == StateActive && mayEnd {
		add(l.FallbackURL)
	}
	return targets
}

// Targets returns the destination and those of the link's routes, split and week: the addresses that a visitor's path
// and query are forwarded to.
func (l *Link) Targets() []string {
	targets := []string{l.URL}
	for i := range l.Routes {
		targets = append(targets, l.Routes[i].To)
	}
	if l.Split != nil {
		for _, share := range l.Split.Targets {
			targets = append(targets, share.URL)
		}
	}
	for _, entry := range l.Week.entries() {
		targets = append(targets, entry.URL)
	}
	return targets
}

// IfMissing reports whether the link answers only where the domain's origin has nothing.
func (r Record) IfMissing() bool { return r.gate(sectionIfMissing) != nil }
