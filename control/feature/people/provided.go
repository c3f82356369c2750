package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/people"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Which user somebody is whom a provider has signed in, and which roles they have.

// LetIn returns the user who has signed in at a provider, with the roles that their groups give. It makes
// them if they are new.
func (s *Service) LetIn(ctx context.Context, p *state.Provider, who *signin.Person) (*statepb.User, error) {
	title := cmp.Or(p.GetTitle(), p.GetName())
	account := &statepb.Identity{Provider: cmp.Or(p.GetIssuer(), "proxy "+p.GetName()), Subject: who.Subject}
	last := false // they are the last owner, whose roles stay: somebody must be able to let others in
	for try := 0; ; try++ {
		var u *state.User
		var change *statepb.PutUser
		err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
			if u, err = findProvided(r, p, who, account, title); err != nil {
				return err
			}
			before := proto.CloneOf(u.User)
			keepsRoles := last || who.GroupsLeftOut && len(u.GetRoles()) > 0
			if len(p.GetRoles()) > 0 && !keepsRoles {
				u.Roles, err = rolesOf(r, p, groupsOf(p, who), u.GetRoles())
			}
			if !state.HasAccount(u.User, account) {
				u.Identities = append(u.Identities, account)
			}
			if !proto.Equal(before, u.User) {
				change = &statepb.PutUser{User: u.User, Expected: feed.FromRevision(u.Revision), EndSessions: len(u.GetRoles()) == 0}
			}
			return err
		})
		var waits *waitsError
		if errors.As(err, &waits) {
			return nil, s.noteApplicant(ctx, waits)
		}
		if err != nil {
			return nil, err
		}
		none := len(u.GetRoles()) == 0
		if change != nil && (!none || u.GetCreatedAt() != 0) { // whoever has no role is not made
			err := s.proposeSessions(as(ctx, u.User), &statepb.Operation{Operation: &statepb.Operation_PutUser{PutUser: change}})
			var refused *state.RefusedError
			if errors.As(err, &refused) && try < endpoint.UpdateTries && (refused.Refusal == statepb.Refusal_REFUSAL_CHANGED || refused.Refusal == statepb.Refusal_REFUSAL_SOMEBODY) {
				continue // they signed in twice at once, or somebody else got the name
			}
			if !last && errors.As(err, &refused) && refused.Refusal == statepb.Refusal_REFUSAL_LAST_OWNER {
				last = true
				continue
			}
			if err != nil {
				return nil, err
			}
		}
		if none {
			return nil, noRole(title, who)
		}
		if who.GroupsLeftOut {
			s.Log(ctx).Warn("the provider does not list a user's groups because there are too many, so their roles stay as they are",
				"provider", title, "user", u.GetId())
		}
		return u.User, nil
	}
}

func noRole(title string, who *signin.Person) error {
	if who.GroupsLeftOut {
		return endpoint.Problem(http.StatusForbidden, "you are in too many groups for "+title+" to list them, so you have no role here; ask an owner for one, or to have only this application's groups sent")
	}
	groups := who.Groups
	if len(groups) == 0 {
		return endpoint.Problem(http.StatusForbidden, title+" does not list any groups for you, so you have no role here; ask an owner for one")
	}
	return endpoint.Problem(http.StatusForbidden, fmt.Sprintf("your groups at %s give you no role here: %s; ask an owner for one", title, strings.Join(groups[:min(len(groups), 10)], ", ")))
}

// errLeft is the answer to somebody who has left, and still has an account at a provider.
var errLeft = endpoint.Problem(http.StatusForbidden, "your account here has been removed; an owner can let you in again by adding your e-mail address, or by erasing your old account")

// findProvided returns the user with an account at a provider, or a new one. An address leads to an existing
// user only if it is certainly theirs: the provider's account, and the one here.
func findProvided(r raftstore.Reader, p *state.Provider, who *signin.Person, account *statepb.Identity, title string) (*state.User, error) {
	u, err := state.UserOf(r, account)
	if err != nil || u != nil {
		return u, err
	}
	applicant := applicantOf(p, who, account)
	if applicant.GetAddress() != "" {
		if u, err = state.FindUser(r, applicant.GetAddress()); err != nil {
			return nil, err
		}
	}
	if u != nil {
		return u, checkSameAddress(r, p, who, u, applicant, title)
	}
	if len(p.GetRoles()) == 0 {
		return nil, endpoint.Problem(http.StatusForbidden, "no user here has the e-mail address that you use at "+title+"; ask an owner to invite you")
	}
	if u, err = newProvidedUser(r, applicant); err != nil {
		return nil, err
	}
	if needsApproval(p.Provider) && !hasGroupWithRole(p, who) {
		return nil, &waitsError{applicant, endpoint.Problem(http.StatusForbidden, "anybody can have an account at "+title+", so an owner has to approve yours; ask one, then sign in again")}
	}
	return u, nil
}

// applicantOf returns what is kept of somebody whose account is not known here.
func applicantOf(p *state.Provider, who *signin.Person, account *statepb.Identity) *statepb.Applicant {
	address, _ := people.Address(who.Address) // without a valid one, they have none
	return &statepb.Applicant{
		Provider: p.GetName(), Account: account, Person: nameFrom(who.Name, who.Address),
		Address: address, AddressConfirmed: address != "" && who.OwnsAddressAt(p.GetIssuer(), p.GetTrusted()),
	}
}

// checkSameAddress refuses to take somebody for the user who has their address unless that is certain. It never is
// if the user has another account at the same issuer: addresses can be edited there, and are given out again. A
// proxy knows people by nothing but their addresses.
func checkSameAddress(
	r raftstore.Reader, p *state.Provider, who *signin.Person, u *state.User, applicant *statepb.Applicant, title string,
) error {
	if !applicant.GetAddressConfirmed() {
		return endpoint.Problem(http.StatusForbidden, "there is already an account with the address "+applicant.GetAddress()+" here, and "+title+" does not confirm that it is yours; confirm it there, or sign in as before")
	}
	if err := confirmed(r, u, http.StatusForbidden); err != nil {
		return err
	}
	if p.GetIssuer() != "" && slices.ContainsFunc(u.GetIdentities(), sameProvider(applicant.GetAccount())) {
		applicant.User = u.GetId()
		return &waitsError{applicant, endpoint.Problem(http.StatusForbidden, "the user with your address signs in with another account at "+title+"; use that one, or ask an owner to approve this one")}
	}
	if who.MayHaveLostAddress(p.GetIssuer()) {
		applicant.User = u.GetId()
		return &waitsError{applicant, endpoint.Problem(http.StatusForbidden, title+" does not manage your e-mail address, so an owner has to approve your account; ask one, then sign in again")}
	}
	u.AddressConfirmed = true
	return nil
}

func sameProvider(account *statepb.Identity) func(*statepb.Identity) bool {
	return func(other *statepb.Identity) bool { return other.GetProvider() == account.GetProvider() }
}

// newProvidedUser returns a user without roles for somebody who has not been here before.
func newProvidedUser(r raftstore.Reader, applicant *statepb.Applicant) (*state.User, error) {
	u := &statepb.User{Id: newUserID()}
	if applicant.GetAddressConfirmed() {
		u.Address, u.AddressConfirmed = applicant.GetAddress(), true
	}
	left, err := state.HasLeft(r, applicant.GetAccount(), u.GetAddress())
	if err != nil {
		return nil, err
	}
	if left {
		return nil, errLeft
	}
	u.Name, err = freeName(r, applicant.GetPerson())
	return &state.User{User: u}, err
}

// nameFrom returns the first of some texts that can be a user's name, with room for a number after it.
func nameFrom(texts ...string) string {
	for _, text := range texts {
		text, _, _ = strings.Cut(text, "@")
		if characters := []rune(text); len(characters) > people.MaxName-5 {
			text = string(characters[:people.MaxName-5])
		}
		if clean, err := people.Name(text); err == nil {
			return clean
		}
	}
	return "user"
}

// freeName returns a name that nobody has, with a number if necessary.
func freeName(r raftstore.Reader, name string) (string, error) {
	for n, free := 2, name; ; n++ {
		if other, err := state.FindUser(r, free); err != nil || other == nil {
			return free, err
		}
		free = fmt.Sprint(name, " ", n)
	}
}
