package catalog

import (
	"fmt"
	"slices"
	"strings"

	"suodi/control/protocol/link"
)

// NormalizeReserved returns the reserved slugs of a domain in their stored form: sorted, and in
// lower case, so that they are reserved in any letter case.
func NormalizeReserved(slugs []string) ([]string, error) {
	normalized := make([]string, 0, len(slugs))
	for i, slug := range slugs {
		parsed, err := link.ParseSlug(strings.TrimSuffix(slug, "/*"))
		if err != nil || parsed.IsOldAddress() {
			return nil, &link.FieldError{Field: fmt.Sprintf("reserved_slugs[%d]", i), Value: slug, Reason: "is not a valid slug"}
		}
		normalized = append(normalized, string(parsed.Fold()))
	}
	slices.Sort(normalized)
	return slices.Compact(normalized), nil
}

// reservedBy returns the reserved slug of a domain that a slug equals or lies below;
// "" for none.
func (v *View) reservedBy(domain link.Domain, slug link.Slug) string {
	reserved := v.Domains[domain].GetReserved()
	if len(reserved) == 0 {
		return ""
	}
	text, _, _ := strings.Cut(string(slug.Fold()), "?")
	for end := range len(text) + 1 {
		if end < len(text) && text[end] != '/' {
			continue
		}
		if _, found := slices.BinarySearch(reserved, text[:end]); found {
			return text[:end]
		}
	}
	return ""
}

// checkReserved refuses slugs that are reserved, unless the link had them before.
func (v *View) checkReserved(l, old *link.Link) (problems link.Problems) {
	check := func(field, slug string) {
		if word := v.reservedBy(l.Domain, link.Slug(slug)); word != "" && slug != string(old.Slug) && !slices.Contains(old.Aliases, slug) {
			problems = append(problems, &link.FieldError{
				Field: field, Value: slug, Reason: "is reserved on " + string(l.Domain), Hint: "choose one that is not " + word + " or below it",
			})
		}
	}
	check("slug", string(l.Slug))
	for _, alias := range l.Aliases {
		check("aliases", alias)
	}
	return problems
}
