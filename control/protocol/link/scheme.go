package link

import (
	"fmt"
	"slices"
	"strings"
)

// MaxSchemes is how many app schemes a domain may enable.
const MaxSchemes = 32

// NormalizeSchemes returns app schemes in the form that is stored: in lower case, sorted,
// and without the rest of a URL. Those that run code or read files are always refused.
func NormalizeSchemes(field string, schemes []string) ([]string, *FieldError) {
	if len(schemes) > MaxSchemes {
		return nil, Refuse(field, "", fmt.Sprintf("has %d entries", len(schemes)), fmt.Sprintf("use at most %d", MaxSchemes))
	}
	normalized := make([]string, 0, len(schemes))
	for i, given := range schemes {
		name := fmt.Sprintf("%s[%d]", field, i)
		scheme, _, _ := strings.Cut(lowerASCII(strings.TrimSpace(given)), ":")
		switch {
		case schemeLen(scheme+":") == 0:
			return nil, Refuse(name, given, "is not a scheme", "use one such as mailto, tel or weixin")
		case slices.Contains(forbiddenSchemes, scheme):
			return nil, Refuse(name, given, "can run code, read files or start programs, so links cannot use it", "leave it out")
		case scheme != "http" && scheme != "https":
			normalized = append(normalized, scheme)
		}
	}
	slices.Sort(normalized)
	return slices.Compact(normalized), nil
}
