// Package newlink makes links out of the fields that people give: it fills in what a template supplies and what the
// role of a creator prescribes, builds the operation that creates the link, and cuts a batch of links into commands.
// It knows no HTTP.
package newlink

import (
	"cmp"
	"encoding/json"
	"slices"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// FromTemplate returns the fields of a link, given as JSON, over those of a template: decoded, and as JSON again.
func FromTemplate(template *state.Template, given []byte) (fields catalog.LinkFields, merged []byte, err error) {
	merged, err = catalog.MergeTemplate(template, given)
	if err != nil {
		return fields, nil, err
	}
	if err := json.Unmarshal(merged, &fields); err != nil {
		return fields, nil, err
	}
	fields.Template = template.GetName()
	return fields, merged, nil
}

// IsCreator reports whether any of somebody's roles is that of a creator, who can only make links.
func IsCreator(roles []*statepb.Role) bool { return slices.ContainsFunc(roles, isCreatorRole) }

func isCreatorRole(role *statepb.Role) bool { return people.Role(role.GetRole()) == people.Creator }

// CreatorRole returns the role by which a creator makes a link in a domain and space. It returns nil for those who may
// make any link there. Without a role there, it is their first as a creator: its template may still choose the place.
func CreatorRole(roles []*statepb.Role, domain, space string) *statepb.Role {
	first := slices.IndexFunc(roles, isCreatorRole)
	if first < 0 {
		return nil
	}
	mostSpecificFirst := []auth.Place{{Domain: domain, Space: space}, {Domain: domain}, {Space: space}, {}}
	var found *statepb.Role
	for _, place := range mostSpecificFirst {
		for _, role := range roles {
			isThere := role.GetDomain() == place.Domain && role.GetSpace() == place.Space
			if !isThere || people.Role(role.GetRole()) == people.Viewer {
				continue
			}
			if !isCreatorRole(role) {
				return nil
			}
			found = cmp.Or(found, role)
		}
	}
	return cmp.Or(found, roles[first])
}

// ApplyRole gives a link the tags that a creator's role prescribes, and refuses it unless it has the role's template.
// A role that is nil prescribes nothing.
func ApplyRole(fields *catalog.LinkFields, role *statepb.Role) error {
	if required := role.GetTemplate(); required != "" && required != fields.Template {
		return link.Refuse("template", fields.Template, "is not allowed for your links", "use "+required)
	}
	if len(role.GetTags()) > 0 {
		fields.Tags = role.GetTags()
	}
	return nil
}
