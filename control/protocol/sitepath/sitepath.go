// Package sitepath has what edges and the control plane must agree on about the paths of a site: how they are spelled,
// which of them are kept, and how the visits to a missing one add up. It must not know how either side stores them.
package sitepath

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// Changing these makes nodes of two versions apply a command differently.
const (
	// MaxLength is the length of the longest path that is kept, in bytes: a slash and an old address.
	MaxLength = 1 + link.MaxAddress
	// MaxReferrers is how many referrers are kept of a path.
	MaxReferrers = 3
	// MaxReferrer is the length of each in bytes.
	MaxReferrer = 200
	// MaxBatch is how many missing paths, and how many others, are noted at once.
	MaxBatch = 500
)

// Of returns the path of a request's target, spelled as an old address is, with a slash in front and without its
// query. It is empty if the target is no path, or too long.
func Of(target string) string {
	raw, _, _ := strings.Cut(target, "?")
	const bytesPerEscape = 3
	if !strings.HasPrefix(raw, "/") || len(raw) > bytesPerEscape*MaxLength {
		return ""
	}
	path := link.CanonicalPath(raw)
	if len(path) > MaxLength {
		return ""
	}
	return path
}

// IsValid reports whether a path is one that Of returns.
func IsValid(path string) bool { return path != "" && Of(path) == path }

// Escaped returns a path as a browser requests it.
func Escaped(path string) string { return link.Slug(path).Escaped() }

// PageOf is Of for a target that visitors may be sent to. It is empty if the path alone may not be that page.
func PageOf(target string) string {
	raw, _, _ := strings.Cut(target, "?")
	decoded, err := url.PathUnescape(raw)
	keepsItsMeaning := err == nil && norm.NFC.IsNormalString(decoded) &&
		strings.Count(decoded, "/") == strings.Count(raw, "/")
	if !keepsItsMeaning || HasOwnQuery(target) || strings.HasPrefix(raw, "//") {
		return ""
	}
	return Of(target)
}

// LooksSecret reports whether a path has a long run of letters and digits, as the links in mails about passwords and
// orders have.
func LooksSecret(path string) bool {
	const shortestSecret = 20
	for word := range strings.FieldsFuncSeq(path, func(r rune) bool { return r > 'z' || !isAlphanumeric(r) }) {
		if len(word) >= shortestSecret && strings.ContainsAny(word, "0123456789") {
			return true
		}
	}
	return false
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// Referrer returns what is kept of a Referer header: the path of one of the site's own pages, which has a broken link,
// and otherwise only the host. It is empty if the header names neither.
func Referrer(header, domain string) string {
	const longestHeader = 4096
	if len(header) > longestHeader {
		return ""
	}
	from, err := url.Parse(header)
	if err != nil {
		return ""
	}
	host, err := link.ParseDomain(from.Hostname())
	if err != nil || len(host) > MaxReferrer {
		return ""
	}
	path := Of(cmp.Or(from.EscapedPath(), "/"))
	if string(host) != domain || path == "" || len(path) > MaxReferrer || LooksSecret(path) {
		return string(host)
	}
	return path
}

// Add adds more visits to those of a missing path. Of the referrers, the most frequent stay.
func Add(to, more *feedpb.MissingPath) {
	to.People += more.GetPeople()
	to.Bots += more.GetBots()
	to.Queried = to.GetQueried() || more.GetQueried()
	to.Checked = to.GetChecked() || more.GetChecked()
	for _, referrer := range more.GetReferrers() {
		isSame := func(known *feedpb.Referrer) bool { return known.GetName() == referrer.GetName() }
		if i := slices.IndexFunc(to.GetReferrers(), isSame); i >= 0 {
			to.Referrers[i].Visits += referrer.GetVisits()
		} else if len(referrer.GetName()) <= MaxReferrer {
			added := &feedpb.Referrer{Name: referrer.GetName(), Visits: referrer.GetVisits()}
			// In front, so that a new one gets its chance against one that is as rare.
			to.Referrers = slices.Insert(to.GetReferrers(), 0, added)
		}
	}
	slices.SortStableFunc(to.GetReferrers(), func(a, b *feedpb.Referrer) int {
		return cmp.Compare(b.GetVisits(), a.GetVisits())
	})
	to.Referrers = to.GetReferrers()[:min(len(to.GetReferrers()), MaxReferrers)]
}

// Weight says how much a missing path deserves its room. What a scanner asks for once, and nothing links to, has the
// least.
func Weight(m *feedpb.MissingPath) uint64 {
	const ofPerson, ofEvidence = 2, 8
	weight := ofPerson*m.GetPeople() + m.GetBots()
	if m.GetChecked() || len(m.GetReferrers()) > 0 {
		weight += ofEvidence
	}
	return weight
}
