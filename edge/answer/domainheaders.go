package answer

import (
	"slices"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/wasm"
)

// domainHeader is a header that a domain adds to its answers.
type domainHeader struct {
	name, value string // the name is canonical
	isForCaches bool   // it is one of cachingFields
}

// headersOf returns a domain's headers. The error names one that is left out.
func headersOf(message *feedpb.Domain) (headers []domainHeader, err error) {
	for _, given := range message.GetHeaders() {
		if invalid := link.CheckHeader(given.GetName(), given.GetValue()); invalid != nil {
			err = invalid
			continue
		}
		name := canonicalName(given.GetName())
		isForCaches := slices.Contains(cachingFields, name)
		headers = append(headers, domainHeader{name: name, value: given.GetValue(), isForCaches: isForCaches})
	}
	return headers, err
}

// canonicalName returns a header's name with capitals at its beginning and after hyphens, and nowhere else.
func canonicalName(name string) string {
	canonical := []byte(name)
	for i, c := range canonical {
		isInitial := i == 0 || canonical[i-1] == '-'
		switch {
		case isInitial && 'a' <= c && c <= 'z':
			canonical[i] = c - 'a' + 'A'
		case !isInitial && 'A' <= c && c <= 'Z':
			canonical[i] = c - 'A' + 'a'
		}
	}
	return string(canonical)
}

// addDomainHeaders adds the domain's headers to the response. Those of filters come first, and so do those that the
// edge's pages depend on. Caches may only be told to keep what is the same for everybody.
func (v *visit) addDomainHeaders() {
	response := v.response
	mayBeKept := v.outcome == outcomePassed || v.outcome == outcomeRedirected && !v.isPrivate()
	for _, header := range v.domain.headers {
		switch {
		case header.isForCaches && !mayBeKept, v.isSetByFilter(header.name):
		case header.isForCaches:
			response.set(header.name, header.value)
		case header.name == fieldSetCookie, response.Field(header.name) == nil:
			response.add(header.name, header.value)
		}
		if header.name == "Server" { // a door would send its own, too
			response.IsBareRedirect = false
		}
	}
}

func (v *visit) isSetByFilter(name string) bool {
	return slices.ContainsFunc(v.answers, func(answer *wasm.Answer) bool {
		for _, field := range answer.Fields {
			if field.Name == name {
				return true
			}
		}
		return false
	})
}
