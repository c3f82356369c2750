package signin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Claims are what a provider has sent about somebody.
type Claims struct {
	Subject           string
	Scopes            []string // that were asked for
	IDToken, UserInfo map[string]any
	UserInfoRefused   bool // the provider has a userinfo endpoint, but does not let this server read it
}

// Person is what a provider says of somebody.
type Person struct {
	Subject       string // never changes, and is nobody else's there
	Name, Address string
	Verified      *bool // whether the address is theirs; nil: it does not say
	Managed       bool  // a company manages the account, as Google says with hd
	Groups        []string
	GroupsLeftOut bool // they have groups, but too many for the provider to list
	GroupsUnknown bool // only userinfo could list them, which was refused
}

// Person returns whom the claims describe. Groups is the claim with their groups, which count both in the ID token and
// in userinfo. In all else the ID token takes precedence.
func (c *Claims) Person(groups string) *Person {
	all := map[string]any{}
	maps.Copy(all, c.UserInfo)
	maps.Copy(all, c.IDToken)
	text := func(name string) string {
		s, _ := all[name].(string)
		return s
	}
	elsewhere, _ := all["_claim_names"].(map[string]any) // OpenID Connect Core 1.0, section 5.6.2
	person := &Person{
		Subject:       c.Subject,
		Name:          cmp.Or(text("name"), text("preferred_username")),
		Address:       text("email"),
		Verified:      addressVerified(all),
		Managed:       text("hd") != "",
		GroupsLeftOut: elsewhere[groups] != nil && all[groups] == nil,
		GroupsUnknown: c.UserInfoRefused && groups != "" && lookUp(c.IDToken, groups) == nil,
	}
	for _, group := range slices.Concat(groupsIn(lookUp(c.IDToken, groups)), groupsIn(lookUp(c.UserInfo, groups))) {
		if !slices.Contains(person.Groups, group) {
			person.Groups = append(person.Groups, group)
		}
	}
	return person
}

// addressVerified returns whether the provider has verified the address; nil: it does not say. Entra says so in
// xms_edov. If the two claims disagree, the address is not verified.
func addressVerified(claims map[string]any) (verified *bool) {
	for _, name := range []string{"email_verified", "xms_edov"} {
		said, found := claims[name]
		if !found {
			continue
		}
		yes, _ := strconv.ParseBool(fmt.Sprint(said)) // Some providers send it as a text.
		if !yes {
			return new(false)
		}
		verified = new(true)
	}
	return verified
}

// lookUp returns the value of a claim, or nil. Dots lead into objects, unless a claim has them in its name, as URLs do.
func lookUp(claims map[string]any, path string) any {
	if path == "" {
		return nil
	}
	if value, found := claims[path]; found {
		return value
	}
	name, rest, _ := strings.Cut(path, ".")
	object, _ := claims[name].(map[string]any)
	return lookUp(object, rest)
}

// groupsIn returns the groups in the value of a claim: a text, a list of texts or, as Zitadel has it, an object's keys.
func groupsIn(value any) (groups []string) {
	switch value := value.(type) {
	case string:
		groups = []string{value}
	case []any:
		for _, one := range value {
			if group, ok := one.(string); ok {
				groups = append(groups, group)
			}
		}
	case map[string]any:
		for _, group := range slices.Sorted(maps.Keys(value)) {
			if value[group] != nil && value[group] != false {
				groups = append(groups, group)
			}
		}
	}
	return groups
}
