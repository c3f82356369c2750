package origin

import (
	"cmp"
	"maps"
	"net/textproto"
	"slices"
	"strings"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// CheckHeaders returns a domain's headers, sorted by name. The error is a *link.FieldError.
func CheckHeaders(given map[string]string) (headers []*feedpb.Header, err error) {
	if len(given) > link.MaxHeaders {
		return nil, link.Refuse("headers", "", "has more than 32 headers", "remove some")
	}
	byName := func(a, b string) int {
		return cmp.Or(strings.Compare(strings.ToLower(a), strings.ToLower(b)), strings.Compare(a, b))
	}
	previous, size := "", 0
	for _, name := range slices.SortedFunc(maps.Keys(given), byName) {
		value := strings.Trim(given[name], " ")
		if fieldErr := link.CheckHeader(name, value); fieldErr != nil {
			return nil, fieldErr
		}
		if strings.EqualFold(name, previous) {
			return nil, link.Refuse("headers", name, "is given twice", "write its values in one, separated by commas")
		}
		previous = name
		size += len(name) + len(value)
		headers = append(headers, &feedpb.Header{Name: name, Value: value})
	}
	if size > maxHeaderBytes {
		return nil, link.Refuse("headers", "", "has more than 8192 bytes in all", "remove some")
	}
	return headers, nil
}

// maxHeaderBytes bounds what a domain adds to each answer: proxies in front refuse large heads.
const maxHeaderBytes = 8 << 10

// checkDropped returns the names of the headers that visitors do not get from the origin, canonical and sorted.
func checkDropped(given []string) (names []string, err error) {
	if len(given) > link.MaxHeaders {
		return nil, link.Refuse("drop_headers", "", "has more than 32 headers", "remove some")
	}
	for _, name := range given {
		if fieldErr := link.CheckHeader(name, "any"); fieldErr != nil {
			fieldErr.Field = "drop_headers"
			return nil, fieldErr
		}
		names = append(names, textproto.CanonicalMIMEHeaderKey(name))
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}
