package people

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/people"
	"suodi/control/access/signin"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Which roles a provider's settings give to somebody. A role is for a group that the provider lists, for everybody,
// or for everybody with an address at a domain.

// domainGroup begins the groups that stand for a domain, as in *@example.com.
const domainGroup = "*@"

func isEverybody(group string) bool { return group == "" }

// domainOf returns the domain of an address or of a domainGroup, normalized; empty: it has none.
func domainOf(address string) string {
	normal, err := people.Address(strings.Replace(address, domainGroup, "any@", 1))
	if err != nil {
		return ""
	}
	return normal[strings.LastIndexByte(normal, '@')+1:]
}

// groupsOf returns a function that reports whether somebody is in a group of a provider's settings.
func groupsOf(p *state.Provider, who *signin.Person) func(group string) bool {
	domain := ""
	if who.BelongsToDomain(p.GetIssuer(), p.GetTrusted()) {
		domain = domainOf(who.Address)
	}
	return func(group string) bool {
		if strings.HasPrefix(group, domainGroup) {
			return domain != "" && domainOf(group) == domain
		}
		return isEverybody(group) || slices.Contains(who.Groups, group)
	}
}

// needsApproval reports whether a provider has a role for everybody although anybody can sign in there.
func needsApproval(p *statepb.Provider) bool {
	return signin.IsPublic(p.GetIssuer()) &&
		slices.ContainsFunc(p.GetRoles(), func(g *statepb.GroupRole) bool { return isEverybody(g.GetGroup()) })
}

// hasGroupWithRole reports whether somebody gets a role that is not for everybody.
func hasGroupWithRole(p *state.Provider, who *signin.Person) bool {
	isIn := groupsOf(p, who)
	return slices.ContainsFunc(p.GetRoles(), func(g *statepb.GroupRole) bool {
		return !isEverybody(g.GetGroup()) && isIn(g.GetGroup())
	})
}

// rolesOf returns the roles of somebody who had some: those that people gave them, and for other links those of
// their groups. Of several groups, the widest role counts.
func rolesOf(r raftstore.Reader, p *state.Provider, isIn func(group string) bool, had []*statepb.Role) (roles []*statepb.Role, err error) {
	roles = slices.DeleteFunc(slices.Clone(had), (*statepb.Role).GetFromGroups)
	given := len(roles)
	for _, g := range p.GetRoles() {
		role := proto.CloneOf(g.GetRole())
		role.FromGroups = true
		if !isIn(g.GetGroup()) {
			continue
		}
		if role.GetSpace() != "" {
			if space, err := state.GetSpace(r, role.GetSpace()); err != nil || space == nil {
				continue // deleted
			}
		}
		i := slices.IndexFunc(roles, func(o *statepb.Role) bool {
			return o.GetDomain() == role.GetDomain() && o.GetSpace() == role.GetSpace()
		})
		switch {
		case i < 0:
			roles = append(roles, role)
		case i >= given && people.Role(role.GetRole()).Wider(people.Role(roles[i].GetRole())):
			roles[i] = role
		}
	}
	return roles, nil
}
