package account

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/state/statepb"
)

// ReplaceRoles returns the roles of a user who had some, after somebody with a grant has given others. The roles in
// places whose people they do not manage were not shown to them, and stay.
func ReplaceRoles(grant auth.Grant, had, given []*statepb.Role) ([]*statepb.Role, error) {
	if err := CheckManaged(grant, given); err != nil {
		return nil, err
	}
	var roles []*statepb.Role
	for _, role := range given {
		role = proto.CloneOf(role)
		// Whoever changes a role that came from a provider's group gives it themselves.
		isUnchanged := slices.ContainsFunc(had, func(old *statepb.Role) bool { return proto.Equal(role, old) })
		role.FromGroups = role.GetFromGroups() && isUnchanged
		roles = append(roles, role)
	}
	for _, role := range had {
		if !grant.Manages(role.GetDomain(), role.GetSpace()) {
			roles = append(roles, role)
		}
	}
	return roles, nil
}

// CheckManaged refuses to give roles outside the places whose people somebody with a grant manages.
func CheckManaged(grant auth.Grant, given []*statepb.Role) error {
	for _, role := range given {
		if !grant.Manages(role.GetDomain(), role.GetSpace()) {
			return refuse(Forbidden, "you can only assign and remove roles for the domains and spaces that you own")
		}
	}
	return nil
}

// IndexOfPlace returns which of some roles is for the same links as another, or -1.
func IndexOfPlace(roles []*statepb.Role, role *statepb.Role) int {
	return slices.IndexFunc(roles, func(other *statepb.Role) bool {
		return other.GetDomain() == role.GetDomain() && other.GetSpace() == role.GetSpace()
	})
}
