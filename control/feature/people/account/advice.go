package account

import (
	"slices"

	"suodi/control/access/signin"
	"suodi/control/state/statepb"
)

func (a Arrival) product() signin.Product {
	return signin.ProductOf(a.Provider.GetIssuer(), a.Provider.GetGroups())
}

// Advice returns what an owner should know about the provider's answer, with the switches to turn there.
func (a Arrival) Advice() []string {
	return append(a.groupAdvice(), a.addressAdvice()...)
}

func (a Arrival) groupAdvice() (hints []string) {
	if a.Person.GroupsLeftOut {
		return append(hints,
			"the person is in too many groups for the provider to list them, so their roles stay as they are; have it send only the groups that are assigned to the application")
	}
	if len(a.Person.Groups) > 0 && !a.isGivenRole() {
		return append(hints, "none of these groups has a role; add one to the provider's roles (--role), spelled as it is sent")
	}
	if a.Provider.GetGroups() == "" || len(a.Person.Groups) > 0 {
		return nil
	}
	hints = append(hints, "neither the ID token nor userinfo has groups in the claim \""+a.Provider.GetGroups()+"\"")
	switch a.product() {
	case signin.Google:
		return append(hints, "Google sends no groups; give roles by domain, like *@example.com")
	case signin.Entra:
		return append(hints, "in Entra, add the groups claim under Token configuration")
	case signin.Okta:
		return append(hints, "in Okta, add a groups claim to the application or to its authorization server")
	case signin.Keycloak:
		return append(hints, "in Keycloak, turn on Add to ID token in the mapper for roles or groups")
	case signin.Zitadel:
		return append(hints, "in Zitadel, turn on Assert Roles on Authentication in the project")
	default:
		return append(hints, "check the name of the claim, and whether the provider needs a scope for it")
	}
}

// isGivenRole reports whether the provider's settings have a role for the person.
func (a Arrival) isGivenRole() bool {
	isIn := groupsOf(a.Provider, a.Person)
	return slices.ContainsFunc(
		a.Provider.GetRoles(),
		func(role *statepb.GroupRole) bool { return isIn(role.GetGroup()) },
	)
}

func (a Arrival) addressAdvice() (hints []string) {
	if a.Person.Address == "" {
		return append(hints, "the provider sends no e-mail address, so existing users are not recognized")
	}
	if a.applicant().GetAddressConfirmed() {
		return nil
	}
	hints = append(hints,
		"the provider does not confirm the e-mail address, so it leads to no existing user, and to no role by domain")
	switch a.product() {
	case signin.Authentik:
		return append(hints, "an owner has to give Authentik a scope mapping for email that sets email_verified")
	case signin.Entra:
		return append(hints, "in Entra, add the optional claim \"xms_edov\" to the ID token")
	case signin.Keycloak:
		return append(hints, "in Keycloak, turn on Email verified for the user")
	default:
	}
	if a.Person.Verified == nil && !signin.IsPublic(a.Provider.GetIssuer()) {
		return append(hints,
			"it says nothing about that; if nobody can choose their own address there, trust its addresses (--trust-addresses)")
	}
	return hints
}
