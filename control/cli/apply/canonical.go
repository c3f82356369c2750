package apply

import (
	"encoding/json"

	"suodi/control/protocol/link"
)

// differences returns the declared fields whose values differ from the current ones. Fields
// of links are also compared in the form in which they are stored, which may differ from
// how they were written.
func (a *applying) differences(d *declared, is map[string]any) (list []difference) {
	stored := a.stored(d)
	for _, found := range differences(d.fields, is) {
		if as, there := stored[found.Field]; !there || !equal(narrowed(as, found.Wanted), found.Is) {
			if d.isSecret(found.Field) {
				found = difference{Field: found.Field, Hidden: true}
			}
			list = append(list, found)
		}
	}
	if d.kind.name == "domain" && equal(d.fields["headers"], is["headers"]) {
		list = append(list, undeclaredHeaders(d.fields["headers"], is["headers"])...)
	}
	// A path is declared as a whole, so a host that is taken out of a file must go.
	wanted, isDeclared := d.fields["origin_paths"]
	if has := is["origin_paths"]; isDeclared && equal(wanted, has) && !equal(has, wanted) {
		list = append(list, difference{Field: "origin_paths", Is: has, Wanted: wanted})
	}
	return list
}

// undeclaredHeaders returns the difference that a domain has more headers than those that are declared for it. Of other
// objects only the declared members count, but a header that is taken out of a file must go.
func undeclaredHeaders(declared, is any) []difference {
	wanted, isDeclared := declared.(map[string]any)
	has, _ := is.(map[string]any)
	if !isDeclared || len(has) <= len(wanted) {
		return nil
	}
	return []difference{{Field: "headers", Is: is, Wanted: declared}}
}

// stored returns the fields of a declared link or template as they would be stored; nil for
// other things. Invalid fields are left to the API, which rejects them.
func (a *applying) stored(d *declared) (fields map[string]any) {
	l := link.Link{Domain: "go.example", Slug: "template", URL: "https://example.com/"}
	declared := any(d.fields)
	switch d.kind.name {
	case "link":
		key := keyOf(d.name)
		l.Domain, l.Slug = key.Domain, key.Slug
	case "template":
		declared = d.fields["fields"]
	default:
		return nil
	}
	text, err := json.Marshal(declared)
	if err != nil || json.Unmarshal(text, &l) != nil {
		return nil
	}
	var policy link.DestinationPolicy
	if domain := a.domains.Named(l.Domain); domain != nil {
		policy.Schemes = domain.AppSchemes
	}
	_ = l.Normalize(policy) // the API reports errors
	if text, err = json.Marshal(&l); err != nil || json.Unmarshal(text, &fields) != nil {
		return nil
	}
	if d.kind.name == "template" {
		return map[string]any{"fields": fields}
	}
	return fields
}

// narrowed returns a value with only the declared fields, at every level.
func narrowed(value, declared any) any {
	switch declared := declared.(type) {
	case map[string]any:
		if value, ok := value.(map[string]any); ok {
			fields := map[string]any{}
			for name := range declared {
				fields[name] = narrowed(value[name], declared[name])
			}
			return fields
		}
	case []any:
		if value, ok := value.([]any); ok && len(value) == len(declared) {
			list := make([]any, len(value))
			for i := range value {
				list[i] = narrowed(value[i], declared[i])
			}
			return list
		}
	}
	return value
}
