package account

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

// A provider's settings give a role to a group that the provider lists, to everybody, or to everybody with an address
// at a domain.

// domainGroup begins the groups that stand for a domain, as in *@example.com.
const domainGroup = "*@"

func isEverybody(group string) bool { return group == "" }

// IsMistypedDomain reports whether a group is meant to stand for a domain, but has none.
func IsMistypedDomain(group string) bool {
	return strings.HasPrefix(group, domainGroup) && domainOf(group) == ""
}

// domainOf returns the normalized domain of an address or of a domainGroup. It is empty if there is none.
func domainOf(address string) string {
	normal, err := people.Address(strings.Replace(address, domainGroup, "any@", 1))
	if err != nil {
		return ""
	}
	return normal[strings.LastIndexByte(normal, '@')+1:]
}

// groupsOf returns a function that reports whether a person is in a group of a provider's settings.
func groupsOf(provider *state.Provider, person *signin.Person) func(group string) bool {
	domain := ""
	if person.BelongsToDomain(provider.GetIssuer(), provider.GetTrusted()) {
		domain = domainOf(person.Address)
	}
	return func(group string) bool {
		if strings.HasPrefix(group, domainGroup) {
			return domain != "" && domainOf(group) == domain
		}
		return isEverybody(group) || slices.Contains(person.Groups, group)
	}
}

// NeedsApproval reports whether a provider has a role for everybody although anybody can sign in there.
func NeedsApproval(provider *statepb.Provider) bool {
	isForEverybody := func(entry *statepb.GroupRole) bool { return isEverybody(entry.GetGroup()) }
	return signin.IsPublic(provider.GetIssuer()) && slices.ContainsFunc(provider.GetRoles(), isForEverybody)
}

// hasGroupWithRole reports whether a person gets a role that is not for everybody.
func hasGroupWithRole(provider *state.Provider, person *signin.Person) bool {
	isIn := groupsOf(provider, person)
	return slices.ContainsFunc(provider.GetRoles(), func(entry *statepb.GroupRole) bool {
		return !isEverybody(entry.GetGroup()) && isIn(entry.GetGroup())
	})
}

// rolesByGroup returns the roles of somebody who had some: those that people gave them, and for other links those of
// their groups. Of several groups, the widest role counts.
func rolesByGroup(
	r raftstore.Reader, provider *state.Provider, isIn func(group string) bool, had []*statepb.Role,
) []*statepb.Role {
	roles := slices.DeleteFunc(slices.Clone(had), (*statepb.Role).GetFromGroups)
	given := len(roles)
	for _, entry := range provider.GetRoles() {
		if !isIn(entry.GetGroup()) || !placeExists(r, entry.GetRole()) {
			continue
		}
		role := proto.CloneOf(entry.GetRole())
		role.FromGroups = true
		i := IndexOfPlace(roles, role)
		switch {
		case i < 0:
			roles = append(roles, role)
		case i >= given && people.Role(role.GetRole()).Wider(people.Role(roles[i].GetRole())):
			roles[i] = role
		}
	}
	return roles
}

// placeExists reports whether the space of a role, if it has one, is known to be still there.
func placeExists(r raftstore.Reader, role *statepb.Role) bool {
	if role.GetSpace() == "" {
		return true
	}
	space, err := state.GetSpace(r, role.GetSpace())
	return err == nil && space != nil
}
