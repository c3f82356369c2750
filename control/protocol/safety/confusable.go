package safety

import (
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// asciiFor returns the ASCII letters that each confusable letter or digit looks like.
var asciiFor = sync.OnceValue(func() map[rune]string {
	all := map[rune]string{}
	for _, group := range confusables {
		for _, r := range group.letters {
			all[r] = group.ascii
		}
	}
	return all
})

// skeleton returns the ASCII text that a host in Unicode looks like: two hosts with the same
// skeleton are hard to tell apart. Accents are ignored, and vv looks like w.
func skeleton(host string) string {
	all := asciiFor()
	var b strings.Builder
	for _, r := range norm.NFD.String(host) {
		switch ascii, confusable := all[r]; {
		case confusable:
			b.WriteString(ascii)
		case !unicode.Is(unicode.Mn, r):
			b.WriteRune(r)
		}
	}
	return strings.ReplaceAll(b.String(), "vv", "w")
}

// Names maps the skeletons of hosts that others may imitate to the hosts.
type Names map[string]string

// NewNames returns the names of hosts, which are in Unicode.
func NewNames(hosts ...string) Names {
	n := make(Names, len(hosts))
	for _, host := range hosts {
		n[skeleton(host)] = host
	}
	return n
}

// Imitated returns the name that a different host in Unicode, or a parent domain of it, looks like;
// "" for none.
func (n Names) Imitated(host string) string {
	for bones, more := skeleton(host), true; more; {
		if original, found := n[bones]; found && original != host {
			return original
		} else if found {
			return ""
		}
		_, host, _ = strings.Cut(host, ".")
		_, bones, more = strings.Cut(bones, ".") // no letter looks like a dot
	}
	return ""
}

// WellKnown returns well-known hosts that are often imitated.
var WellKnown = sync.OnceValue(func() Names { return NewNames(strings.Fields(wellKnown)...) })

// LooksLatin reports whether a label of a host in Unicode consists entirely of Cyrillic or Greek
// letters that look like Latin ones, as in "аррӏе.com". Under a top-level domain in another script,
// such names are normal.
func LooksLatin(host string) bool {
	for _, c := range []byte(host[strings.LastIndexByte(host, '.')+1:]) {
		if c >= utf8.RuneSelf {
			return false
		}
	}
	for label := range strings.SplitSeq(host, ".") {
		confusable, others := 0, 0
		for _, r := range label {
			switch {
			case unicode.In(r, unicode.Cyrillic, unicode.Greek) && asciiFor()[r] != "":
				confusable++
			case r >= utf8.RuneSelf || r >= 'a' && r <= 'z':
				others++
			}
		}
		if confusable > 0 && others == 0 {
			return true
		}
	}
	return false
}
