package people

import (
	"fmt"
	"net/http"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/api/endpoint"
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

func showRole(r *statepb.Role) RoleFields {
	return RoleFields{r.GetRole(), r.GetDomain(), r.GetSpace(), r.GetTags(), r.GetTemplate(), r.GetFromGroups()}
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

// roles checks the roles that somebody is given.
func (s *Service) roles(d *catalog.Checker, r raftstore.Reader, field string, given []RoleFields) (roles []*statepb.Role, err error) {
	for i, f := range given {
		at := func(name string) string {
			if field != "" {
				return fmt.Sprintf("%s[%d].%s", field, i, name)
			}
			return name
		}
		wrong := func(name, value, message string) error {
			return endpoint.FieldProblem(http.StatusUnprocessableEntity, at(name), value, message)
		}
		role := &statepb.Role{Role: f.Role, Space: f.Space, Tags: f.Tags, Template: f.Template, FromGroups: f.Groups}
		if f.Domain != "" {
			domain, err := link.ParseDomain(f.Domain)
			if _, known := d.Domains[domain]; err != nil || !known {
				return nil, wrong("domain", f.Domain, "is not registered; GET /v1/domains lists the registered domains")
			}
			role.Domain = string(domain)
		}
		if f.Space != "" {
			if space, err := state.GetSpace(r, f.Space); err != nil || space == nil {
				return nil, wrong("space", f.Space, "is not a space; GET /v1/spaces lists them")
			}
		}
		if people.Role(f.Role) != people.Creator && (f.Template != "" || len(f.Tags) > 0) {
			return nil, wrong("template", f.Template, "and tags are only for creators; leave them out")
		}
		tags, wrongTags := link.CheckTags(f.Tags)
		if len(wrongTags) > 0 {
			e := wrongTags[0]
			return nil, wrong(e.Field, e.Value, e.Reason+"; "+e.Hint)
		}
		role.Tags = tags
		if f.Template != "" {
			if t, err := state.GetTemplate(r, f.Template); err != nil || t == nil {
				return nil, wrong("template", f.Template, "is not a template; GET /v1/templates lists them")
			}
		}
		if slices.ContainsFunc(roles, func(o *statepb.Role) bool {
			return o.GetDomain() == role.GetDomain() && o.GetSpace() == role.GetSpace()
		}) {
			return nil, wrong("role", f.Role, "is a second role for the same links; keep one")
		}
		roles = append(roles, role)
	}
	return roles, nil
}

// managed refuses to change roles outside the places whose people the caller manages.
func managed(grant auth.Grant, before, after []*statepb.Role) error {
	others := func(roles []*statepb.Role) (out []*statepb.Role) {
		for _, r := range roles {
			if !grant.Manages(r.GetDomain(), r.GetSpace()) {
				out = append(out, r)
			}
		}
		return out
	}
	if !slices.EqualFunc(others(before), others(after), func(a, b *statepb.Role) bool { return proto.Equal(a, b) }) {
		return endpoint.Problem(http.StatusForbidden, "you can only assign and remove roles for the domains and spaces that you own")
	}
	return nil
}
