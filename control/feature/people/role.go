package people

import (
	"fmt"

	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// RoleFields are a role, and where it applies.
type RoleFields struct {
	Role     string   `json:"role" enum:"owner,editor,member,viewer,creator" doc:"owner: everything, including people; editor: changes all links; member: changes their own links and those of their spaces; viewer: sees links and figures; creator: only creates links."`
	Domain   string   `json:"domain,omitempty" maxLength:"253" doc:"Limits the role to links on this domain."`
	Space    string   `json:"space,omitempty" maxLength:"63" doc:"Limits the role to links in this space; with domain, to those of the space on that domain. Without domain and space, the role is for all links."`
	Tags     []string `json:"tags,omitempty" maxItems:"32" doc:"Only for creators: tags that all their links get."`
	Template string   `json:"template,omitempty" maxLength:"63" doc:"Only for creators: template that all their links are created from."`
	Groups   bool     `json:"from_groups,omitempty" doc:"Whether a user has this role because of their groups at a provider, and may lose it when they sign in there again."`
}

func showRole(role *statepb.Role) RoleFields {
	return RoleFields{
		Role:     role.GetRole(),
		Domain:   role.GetDomain(),
		Space:    role.GetSpace(),
		Tags:     role.GetTags(),
		Template: role.GetTemplate(),
		Groups:   role.GetFromGroups(),
	}
}

// widest returns the widest of some roles, empty for none.
func widest(roles []RoleFields) string {
	var best people.Role
	for _, r := range roles {
		if role := people.Role(r.Role); best == "" || role.Wider(best) {
			best = role
		}
	}
	return string(best)
}

// checkRoles returns the roles in the field "roles" of a request as they are stored.
func checkRoles(checker *catalog.Checker, r raftstore.Reader, given []RoleFields) ([]*statepb.Role, error) {
	var roles []*statepb.Role
	for i, fields := range given {
		prefix := fmt.Sprintf("roles[%d].", i)
		role, err := fields.check(checker, r, prefix)
		if err != nil {
			return nil, err
		}
		if account.IndexOfPlace(roles, role) >= 0 {
			return nil, endpoint.InvalidField(prefix+"role", fields.Role, "is a second role for the same links; keep one")
		}
		roles = append(roles, role)
	}
	return roles, nil
}

// check returns a role as it is stored. Problems name its fields with a prefix.
func (f RoleFields) check(checker *catalog.Checker, r raftstore.Reader, prefix string) (*statepb.Role, error) {
	role := &statepb.Role{Role: f.Role, Space: f.Space, Template: f.Template, FromGroups: f.Groups}
	if f.Domain != "" {
		domain, err := link.ParseDomain(f.Domain)
		if _, known := checker.Domains[domain]; err != nil || !known {
			return nil, endpoint.InvalidField(prefix+"domain", f.Domain,
				"is not registered; GET /v1/domains lists the registered domains")
		}
		role.Domain = string(domain)
	}
	if f.Space != "" {
		if space, err := state.GetSpace(r, f.Space); err != nil || space == nil {
			return nil, endpoint.InvalidField(prefix+"space", f.Space, "is not a space; GET /v1/spaces lists them")
		}
	}
	if people.Role(f.Role) != people.Creator && (f.Template != "" || len(f.Tags) > 0) {
		return nil, endpoint.InvalidField(prefix+"template", f.Template, "and tags are only for creators; leave them out")
	}
	tags, problems := link.CheckTags(f.Tags)
	if len(problems) > 0 {
		first := problems[0]
		return nil, endpoint.InvalidField(prefix+first.Field, first.Value, first.Reason+"; "+first.Hint)
	}
	role.Tags = tags
	if f.Template != "" {
		if template, err := state.GetTemplate(r, f.Template); err != nil || template == nil {
			return nil, endpoint.InvalidField(prefix+"template", f.Template,
				"is not a template; GET /v1/templates lists them")
		}
	}
	return role, nil
}
