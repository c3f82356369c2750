package state

import (
	"crypto/sha256"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// removeUser lets a user leave, or forgets one who has, or gives their links to somebody if nobody got them. What they
// made stays as it is: the heir has their links from then on.
func (a *applier) removeUser(op *statepb.RemoveUser) (*statepb.Outcome, error) {
	old, err := GetUser(a.batch, op.GetId())
	gives := old != nil && old.GetHeir() == "" && op.GetHeir() != ""
	if err != nil || old == nil || old.GetLeftAt() != 0 && !gives && (!op.GetForget() || old.GetName() == "" && len(old.GetLeft()) == 0) {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "user "+op.GetId()), err
	}
	if out := checkExpected(op.GetExpected(), true, old.Revision); out != nil {
		return out, nil
	}
	u := proto.CloneOf(old.User)
	if isOwner(old.User) {
		if last, err := a.isLastOwner(u.GetId()); err != nil || last {
			return refuse(statepb.Refusal_REFUSAL_LAST_OWNER, u.GetName()), err
		}
	}
	if gives {
		if out, err := a.bequeath(u, op.GetHeir()); out != nil || err != nil {
			return out, err
		}
		u.Heir = op.GetHeir()
	}
	if old.GetLeftAt() == 0 {
		for _, k := range leftKeys(u) {
			a.batch.Set(k, nil)
			if !u.GetAddressConfirmed() { // nobody could let them in again by their address
				u.Left = append(u.Left, k)
			}
		}
		u.LeftAt, u.Roles, u.FormerRoles, u.PasswordHash, u.Passkeys, u.Identities = a.command.GetTime(), nil, u.GetRoles(), "", nil, nil
		_, err := a.countUser(-1)
		if err := errors.Join(err, a.endTokensOf(u.GetId()), a.endInvitationsOf(u)); err != nil {
			return nil, err
		}
	}
	if op.GetForget() {
		if err := a.noteForgottenUser(old.User); err != nil {
			return nil, err
		}
		for _, k := range old.GetLeft() {
			a.batch.Delete(k)
		}
		left := u.GetLeft()[len(old.GetLeft()):] // of somebody who leaves just now: forgetting them again lets them in
		u = &statepb.User{Id: u.GetId(), CreatedAt: u.GetCreatedAt(), CreatedBy: u.GetCreatedBy(), LeftAt: u.GetLeftAt(), Heir: u.GetHeir(), Inherited: u.GetInherited(), FormerRoles: u.GetFormerRoles(), Left: left}
	}
	u.UpdatedAt, u.UpdatedBy = a.command.GetTime(), a.command.GetActor()
	return a.done(), a.writeUser(u, old.User)
}

// leftKeys returns the keys under which it is stored that somebody has left: hashes of their address and their accounts
// with providers. So they are known again even if they were forgotten.
func leftKeys(u *statepb.User) (keys [][]byte) {
	known := &statepb.User{Identities: u.GetIdentities()}
	if u.GetAddressConfirmed() { // otherwise it may be somebody else's
		known.Address = u.GetAddress()
	}
	for _, k := range userNames(known) {
		sum := sha256.Sum256(k)
		keys = append(keys, peopleKey(tableLeft, sum[:]))
	}
	return keys
}

// HasLeft reports whether somebody who has left had an account with a provider, or an address; empty: none.
func HasLeft(r raftstore.Reader, account *statepb.Identity, address string) (has bool, err error) {
	for _, k := range leftKeys(&statepb.User{Address: address, AddressConfirmed: true, Identities: []*statepb.Identity{account}}) {
		if _, has, err = r.Get(k); err != nil || has {
			break
		}
	}
	return has, err
}

// bequeath gives a leaving user's links and places in spaces to another one.
func (a *applier) bequeath(u *statepb.User, to string) (*statepb.Outcome, error) {
	heir, err := GetUser(a.batch, to)
	if err != nil || heir == nil || heir.GetLeftAt() != 0 || to == u.GetId() {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "user "+to), err
	}
	was := proto.CloneOf(heir.User)
	Inherit(heir.User, u)
	heir.UpdatedAt, heir.UpdatedBy = a.command.GetTime(), a.command.GetActor()
	return nil, a.writeUser(heir.User, was)
}

// Inherit gives an heir the links and the places in spaces of somebody who leaves. It reports whether the heir can
// change these links wherever that person could make them.
func Inherit(heir, u *statepb.User) (changes bool) {
	heir.Inherited = append(heir.Inherited, OwnIDs(u)...)
	for _, role := range u.GetRoles() {
		if role.GetSpace() == "" {
			continue
		}
		role = proto.CloneOf(role)
		role.FromGroups = false
		i := slices.IndexFunc(heir.GetRoles(), func(r *statepb.Role) bool {
			return r.GetSpace() == role.GetSpace() && r.GetDomain() == role.GetDomain()
		})
		switch {
		case i < 0:
			heir.Roles = append(heir.Roles, role)
		case people.Role(role.GetRole()).Wider(people.Role(heir.Roles[i].GetRole())):
			heir.Roles[i] = role
		}
	}
	grant := GrantOfUser(heir)
	if u.GetLeftAt() != 0 { // where they could make links is not known any more
		return !grant.Change.IsEmpty()
	}
	return !slices.ContainsFunc(u.GetRoles(), func(r *statepb.Role) bool {
		return people.Role(r.GetRole()) != people.Viewer && (!grant.Reaches(r.GetDomain()) || !grant.Change.Has(r.GetDomain(), r.GetSpace(), u.GetId()))
	})
}

// endInvitationsOf withdraws the invitations and the unused join tokens that a user has made and could not make any more:
// with them, they could come back, or add a node. Somebody who has left also gets no new password.
func (a *applier) endInvitationsOf(u *statepb.User) error {
	grant := GrantOfUser(u)
	all, err := Invitations(a.batch)
	for _, i := range all {
		ended := i.GetCreatedBy() == u.GetId() && !grant.Manages(i.GetRole().GetDomain(), i.GetRole().GetSpace())
		if i.GetUser() == u.GetId() {
			ended = u.GetLeftAt() != 0
		}
		if ended {
			a.deleteInvitation(i.GetHash())
		}
	}
	if err != nil || grant.Manages("", "") {
		return err
	}
	tokens, err := JoinTokens(a.batch)
	for _, t := range tokens {
		if t.GetCreatedBy() == u.GetId() && t.GetUsedBy() == "" {
			a.batch.Delete(key(prefixJoinToken, t.GetHash()))
		}
	}
	return err
}

// endTokensOf ends a user's sessions and tokens.
func (a *applier) endTokensOf(id string) error {
	tokens, err := Tokens(a.batch)
	if err != nil {
		return err
	}
	for _, t := range tokens {
		if t.GetUser() == id {
			a.batch.Delete(key(prefixToken, t.GetHash()))
			if err := a.endSessionsOf(auth.ID(t.GetHash())); err != nil {
				return err
			}
		}
	}
	a.cache.token = nil
	return a.endSessionsOf(id)
}
