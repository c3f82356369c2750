package account

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/people"
	"suodi/control/access/signin"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Arrival is a person whom a provider has just signed in. A provider either has an issuer of OpenID Connect, or is a
// reverse proxy in front of the console that names the person in a header.
type Arrival struct {
	Provider *state.Provider
	Person   *signin.Person
	At       time.Time
	// IsLastOwner keeps the person's roles whatever their groups are: somebody must be able to let others in.
	IsLastOwner bool
}

// Title returns what people call a provider.
func Title(provider *state.Provider) string { return cmp.Or(provider.GetTitle(), provider.GetName()) }

func (a Arrival) identity() *statepb.Identity {
	issuer := cmp.Or(a.Provider.GetIssuer(), "proxy "+a.Provider.GetName())
	return &statepb.Identity{Provider: issuer, Subject: a.Person.Subject}
}

// User returns the user that the person is or becomes, with the roles that their groups give, and the change that
// stores them so. That is nil if nothing has to be stored. A user without roles must not be let in: see NoRole.
func (a Arrival) User(r raftstore.Reader) (*statepb.User, *statepb.PutUser, error) {
	user, err := a.find(r)
	if err != nil {
		return nil, nil, err
	}
	before := proto.CloneOf(user.User)
	keepsRoles := a.IsLastOwner || a.Person.GroupsLeftOut && len(user.GetRoles()) > 0
	if len(a.Provider.GetRoles()) > 0 && !keepsRoles {
		user.Roles = rolesByGroup(r, a.Provider, groupsOf(a.Provider, a.Person), user.GetRoles())
	}
	// The refusal may be a firewall's and pass, so it takes nothing away. Nor does it let anybody in with former roles.
	isSameRole := func(a, b *statepb.Role) bool { return proto.Equal(a, b) }
	hadRoles := len(before.GetRoles()) > 0
	if a.Person.GroupsUnknown && hadRoles && !slices.EqualFunc(before.GetRoles(), user.GetRoles(), isSameRole) {
		return nil, nil, refuse(Forbidden,
			Title(a.Provider)+" has refused to list your groups; try again later, or ask an owner to test the provider")
	}
	if !state.HasAccount(user.User, a.identity()) {
		user.Identities = append(user.Identities, a.identity())
	}
	if err := a.followAddress(r, user.User); err != nil {
		return nil, nil, err
	}
	hasNoRole := len(user.GetRoles()) == 0
	isNew := user.GetCreatedAt() == 0
	if proto.Equal(before, user.User) || isNew && hasNoRole {
		return user.User, nil, nil
	}
	change := &statepb.PutUser{User: user.User, Expected: feed.FromRevision(user.Revision), EndSessions: hasNoRole}
	return user.User, change, nil
}

// Foresee returns the user that the person would be after signing in, or why they would be refused.
func (a Arrival) Foresee(r raftstore.Reader) (*statepb.User, error) {
	stored, err := a.find(r)
	if err != nil {
		return nil, err
	}
	a.IsLastOwner = ownsEverything(stored.User)
	if a.IsLastOwner {
		err = state.EachUser(r, func(other *state.User) error {
			a.IsLastOwner = a.IsLastOwner && (other.GetId() == stored.GetId() || !ownsEverything(other.User))
			return nil
		})
	}
	if err != nil {
		return nil, err
	}
	user, _, err := a.User(r)
	if err == nil && len(user.GetRoles()) == 0 {
		err = a.NoRole()
	}
	return user, err
}

func ownsEverything(user *statepb.User) bool {
	return user.GetLeftAt() == 0 && slices.ContainsFunc(user.GetRoles(), func(role *statepb.Role) bool {
		return people.Role(role.GetRole()) == people.Owner && role.GetDomain() == "" && role.GetSpace() == ""
	})
}

// followAddress gives a user the address that the provider has verified for them now, as after a marriage. It leaves
// users alone who sign in at several providers, which may disagree, and never takes an address from somebody else.
func (a Arrival) followAddress(r raftstore.Reader, user *statepb.User) error {
	address, _ := people.Address(a.Person.Address) // Without a valid one, they keep theirs.
	isCertain := a.Person.OwnsAddress(false) && !a.Person.MayHaveLostAddress(a.Provider.GetIssuer())
	if address == "" || address == user.GetAddress() || !isCertain || len(user.GetIdentities()) > 1 {
		return nil
	}
	other, err := state.FindUser(r, address)
	if err != nil || other != nil {
		return err
	}
	hasLeft, err := state.HasLeft(r, a.identity(), address)
	if err != nil || hasLeft {
		return err
	}
	user.Address = address
	user.AddressConfirmed = true
	return nil
}

// NoRole returns the refusal for a person whose groups give them no role.
func (a Arrival) NoRole() error {
	title, groups := Title(a.Provider), a.Person.Groups
	switch {
	case a.Person.GroupsLeftOut:
		return refuse(Forbidden,
			"you are in too many groups for "+title+" to list them, so you have no role here; ask an owner for one, or to have only this application's groups sent")
	case len(groups) == 0:
		return refuse(Forbidden,
			title+" does not list any groups for you, so you have no role here; ask an owner for one, or to test the provider in the settings")
	}
	some := strings.Join(groups[:min(len(groups), 10)], ", ")
	return refuse(Forbidden,
		fmt.Sprintf("your groups at %s give you no role here: %s; ask an owner for one", title, some))
}

// find returns the user with the person's account at the provider, or a new one. An address leads to an existing user
// only if it is certainly theirs, at the provider and here.
func (a Arrival) find(r raftstore.Reader) (*state.User, error) {
	user, err := state.UserOf(r, a.identity())
	if err != nil || user != nil {
		return user, err
	}
	applicant := a.applicant()
	if applicant.GetAddress() != "" {
		user, err = state.FindUser(r, applicant.GetAddress())
		if err != nil {
			return nil, err
		}
	}
	if user != nil {
		return user, a.checkSameAddress(r, user, applicant)
	}
	title := Title(a.Provider)
	if len(a.Provider.GetRoles()) == 0 {
		return nil, refuse(Forbidden,
			"no user here has the e-mail address that you use at "+title+"; ask an owner to invite you")
	}
	user, err = newUser(r, applicant)
	if err != nil {
		return nil, err
	}
	if NeedsApproval(a.Provider.Provider) && !hasGroupWithRole(a.Provider, a.Person) {
		return nil, &ApprovalError{Applicant: applicant, Answer: refuse(Forbidden,
			"anybody can have an account at "+title+", so an owner has to approve yours; ask one, then sign in again")}
	}
	return user, nil
}

// applicant returns what is kept of a person whose account is not known here.
func (a Arrival) applicant() *statepb.Applicant {
	address, _ := people.Address(a.Person.Address) // Without a valid one, they have none.
	// An owner may trust a provider that does not say whether addresses are verified.
	trustsAddresses := a.Provider.GetTrusted()
	return &statepb.Applicant{
		Provider:         a.Provider.GetName(),
		Account:          a.identity(),
		Person:           nameFrom(a.Person.Name, a.Person.Address),
		Address:          address,
		AddressConfirmed: address != "" && a.Person.OwnsAddressAt(a.Provider.GetIssuer(), trustsAddresses),
	}
}

// checkSameAddress refuses to take the person for the user who has their address unless that is certain. It never is
// if the user has another account at the same issuer: addresses can be edited there, and are given out again. A
// proxy knows people by nothing but their addresses.
func (a Arrival) checkSameAddress(r raftstore.Reader, user *state.User, applicant *statepb.Applicant) error {
	title, issuer := Title(a.Provider), a.Provider.GetIssuer()
	if !applicant.GetAddressConfirmed() && a.product() == signin.Authentik {
		return refuse(Forbidden,
			"there is already an account with the address "+applicant.GetAddress()+" here, and "+title+" does not confirm that it is yours; an owner has to give Authentik a scope mapping for email that sets email_verified")
	}
	if !applicant.GetAddressConfirmed() {
		return refuse(Forbidden,
			"there is already an account with the address "+applicant.GetAddress()+" here, and "+title+" does not confirm that it is yours; confirm it there, or sign in as before")
	}
	if err := checkOwnsAddressHere(r, user, a.At, Forbidden); err != nil {
		return err
	}
	if issuer != "" && slices.ContainsFunc(user.GetIdentities(), sameProvider(applicant.GetAccount())) {
		applicant.User = user.GetId()
		return &ApprovalError{Applicant: applicant, Answer: refuse(Forbidden,
			"the user with your address signs in with another account at "+title+"; use that one, or ask an owner to approve this one")}
	}
	// An account at Google, say, may have an address of another company, which has given that to somebody else since.
	if a.Person.MayHaveLostAddress(issuer) {
		applicant.User = user.GetId()
		return &ApprovalError{Applicant: applicant, Answer: refuse(Forbidden,
			title+" does not manage your e-mail address, so an owner has to approve your account; ask one, then sign in again")}
	}
	user.AddressConfirmed = true
	return nil
}

func sameProvider(identity *statepb.Identity) func(*statepb.Identity) bool {
	return func(other *statepb.Identity) bool { return other.GetProvider() == identity.GetProvider() }
}

// newUser returns a user without roles for somebody who has not been here before.
func newUser(r raftstore.Reader, applicant *statepb.Applicant) (*state.User, error) {
	user := &statepb.User{Id: NewID()}
	if applicant.GetAddressConfirmed() {
		user.Address = applicant.GetAddress()
		user.AddressConfirmed = true
	}
	hasLeft, err := state.HasLeft(r, applicant.GetAccount(), user.GetAddress())
	if err != nil {
		return nil, err
	}
	if hasLeft {
		return nil, refuse(Forbidden,
			"your account here has been removed; an owner can let you in again by adding your e-mail address, or by erasing your old account")
	}
	user.Name, err = freeName(r, applicant.GetPerson())
	return &state.User{User: user}, err
}

// Approved returns the user that an applicant becomes, or has become.
func Approved(r raftstore.Reader, applicant *state.Applicant) (*state.User, error) {
	user, err := state.UserOf(r, applicant.GetAccount())
	if err != nil || user != nil {
		return user, err
	}
	if applicant.GetUser() != "" {
		return state.GetUser(r, applicant.GetUser()) // A user who is removed keeps their record.
	}
	provider, err := state.GetProvider(r, applicant.GetProvider())
	if err != nil {
		return nil, err
	}
	user, err = newUser(r, applicant.Applicant)
	if err != nil {
		return nil, err
	}
	if provider != nil {
		user.Roles = rolesByGroup(r, provider, isEverybody, nil)
	}
	if len(user.GetRoles()) == 0 {
		return nil, refuse(Conflict,
			"the provider's settings give no role to everybody; add this person as a user, by their e-mail address")
	}
	return user, nil
}

// Link lets a user sign in with an account at a provider, in place of any other that they had there.
func Link(user *statepb.User, identity *statepb.Identity) {
	user.Identities = slices.DeleteFunc(user.GetIdentities(), sameProvider(identity))
	user.Identities = append(user.Identities, identity)
}
