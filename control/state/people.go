package state

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The tables behind prefixPeople. Changing them breaks compatibility.
const (
	tableUser       = 'u' // users by id
	tableUserName   = 'n' // ids by folded name
	tableAddress    = 'a' // ids by address
	tableOwner      = 'o' // ids of the users who may do everything
	tableActor      = 'w' // names of users and tokens by id, also of those that are gone
	tableSpace      = 'p' // spaces by name
	tableOldSpace   = 'q' // names of deleted spaces
	tableInvitation = 'i' // invitations by the hash of their code
	tableSession    = 's' // sessions by the hash of their token
	tableSessionOf  = 'S' // hashes of sessions by whose they are
	tableProvider   = 'r' // providers for single sign-on by name
	tableApplicant  = 'A' // who waits for an owner's approval, by ApplicantName
	tableIdentity   = 'x' // ids by account with a provider
	tableLeft       = 'l' // who has left, see leftKeys
	tableMail       = 'm' // the server that mail is sent through
	tableReport     = 'R' // visitors' reports of links by domain/slug
	tableChange     = 'c' // the revision of the last change to spaces or names
)

func peopleKey(table byte, parts ...[]byte) []byte {
	return key(prefixPeople, append([][]byte{{table}}, parts...)...)
}

func userKey(id string) []byte { return peopleKey(tableUser, []byte(id)) }

// User is a user with the revision of their last change.
type User struct {
	*statepb.User
	Revision link.Revision
}

// GetUser returns the user with an id, also one who has left; nil when there is none.
func GetUser(r raftstore.Reader, id string) (*User, error) {
	u := &statepb.User{}
	revision, found, err := get(r, userKey(id), u)
	if !found {
		return nil, err
	}
	return &User{u, revision}, err
}

// FindUser returns the user whom a text names by id, name or address; nil when there is none.
func FindUser(r raftstore.Reader, text string) (*User, error) {
	if people.IsID(text) {
		return GetUser(r, text)
	}
	keys := [][]byte{peopleKey(tableUserName, []byte(people.Fold(text)))}
	if address, err := people.Address(text); err == nil && address != "" {
		keys = append(keys, peopleKey(tableAddress, []byte(address)))
	}
	for _, k := range keys {
		if id, found, err := r.Get(k); err != nil || found {
			if err != nil {
				return nil, err
			}
			return GetUser(r, string(id))
		}
	}
	return nil, nil // not found
}

// IsAddressOf reports whether a user's address is certainly theirs: an owner or a provider has confirmed it, or
// nobody can sign in to the account yet. Otherwise somebody else may have entered it.
func IsAddressOf(r raftstore.Reader, u *statepb.User, now int64) (is bool, err error) {
	if u.GetAddressConfirmed() || u.GetPasswordHash() != "" || len(u.GetPasskeys())+len(u.GetIdentities()) > 0 {
		return u.GetAddressConfirmed(), nil
	}
	tokens, err := Tokens(r)
	sessions, err2 := SessionsOf(r, u.GetId())
	return !slices.ContainsFunc(append(tokens, sessions...), func(t *statepb.Token) bool {
		return !Expired(t, now) && (t.GetUser() == u.GetId() || t.GetSession().GetUser() == u.GetId())
	}), errors.Join(err, err2)
}

// EachUser calls yield with all users by id, also those who have left.
func EachUser(r raftstore.Reader, yield func(*User) error) error {
	return each(r, peopleKey(tableUser), func(k, value []byte) error {
		u := &statepb.User{}
		revision, err := decode(k, value, u)
		if err != nil {
			return err
		}
		return yield(&User{u, revision})
	})
}

// Posts returns a user's roles.
func Posts(u *statepb.User) []people.Post {
	posts := make([]people.Post, 0, len(u.GetRoles()))
	for _, role := range u.GetRoles() {
		posts = append(posts, people.Post{Role: people.Role(role.GetRole()), Domain: role.GetDomain(), Space: role.GetSpace()})
	}
	return posts
}

// GrantOfUser returns what a user may do; nothing for one who has left.
func GrantOfUser(u *statepb.User) auth.Grant {
	if u.GetLeftAt() != 0 {
		return auth.Nothing()
	}
	return people.Grant(Posts(u), OwnIDs(u))
}

// GrantOfMaker returns what the user who made a link may do, or who got their links; everything for a service. If they have
// left and nobody got the links, it is what they could do until then.
func GrantOfMaker(r raftstore.Reader, id string) (auth.Grant, error) {
	for {
		u, err := GetUser(r, id)
		switch {
		case err != nil || u == nil:
			return auth.Grant{}, err
		case u.GetHeir() == "":
			return people.Grant(Posts(&statepb.User{Roles: append(u.GetRoles(), u.GetFormerRoles()...)}), OwnIDs(u.User)), nil
		}
		id = u.GetHeir()
	}
}

// OwnIDs returns the ids under which a user's links were made.
func OwnIDs(u *statepb.User) []string { return append([]string{u.GetId()}, u.GetInherited()...) }

// Holder is on whose behalf a token or session acts.
type Holder struct {
	Token *statepb.Token // the token itself, or the one that the session was opened with; nil: a user signed in
	User  *User          // nil: a service
	Grant auth.Grant
}

// HolderOf returns the holder of a token or session, nil when it has ended because its user left or
// the token that opened it is gone.
func HolderOf(r raftstore.Reader, t *statepb.Token, now int64) (*Holder, error) {
	if by := t.GetSession().GetToken(); by != nil {
		opener, err := GetToken(r, by)
		if err != nil || opener == nil || Expired(opener, now) {
			return nil, err
		}
		return HolderOf(r, opener, now)
	}
	h := &Holder{Token: t, Grant: GrantOf(t)}
	id := t.GetUser()
	if t.GetSession() != nil {
		h.Token, id = nil, t.GetSession().GetUser()
	}
	if id == "" {
		return h, nil
	}
	var err error
	if h.User, err = GetUser(r, id); err != nil || h.User == nil || h.User.GetLeftAt() != 0 {
		return nil, err
	}
	if h.Token == nil {
		h.Grant = GrantOfUser(h.User.User)
		h.Grant.Person = true
	} else {
		h.Grant = GrantOfUser(h.User.User).Narrow(h.Grant)
	}
	h.Grant.Tags, err = PrescribedTags(r, h.User.GetRoles()...)
	return h, err
}

func isOwner(u *statepb.User) bool {
	return u.GetLeftAt() == 0 && slices.ContainsFunc(u.GetRoles(), func(r *statepb.Role) bool {
		return people.Role(r.GetRole()) == people.Owner && r.GetDomain() == "" && r.GetSpace() == ""
	})
}

// putUser stores a user. With an invitation, it uses that up.
func (a *applier) putUser(op *statepb.PutUser) (*statepb.Outcome, error) {
	u := op.GetUser()
	old, err := GetUser(a.batch, u.GetId())
	if err != nil {
		return nil, err
	}
	var was *statepb.User
	var at link.Revision
	if old != nil {
		was, at = old.User, old.Revision
	}
	if out := checkExpected(op.GetExpected(), old != nil, at); out != nil {
		return out, nil
	}
	if was.GetLeftAt() != 0 {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "user "+u.GetId()), nil
	}
	if out, err := a.spendInvitation(op.GetInvitation(), u); out != nil || err != nil {
		return out, err
	}
	for _, k := range userNames(u) {
		if id, found, err := a.batch.Get(k); err != nil {
			return nil, err
		} else if found && string(id) != u.GetId() {
			return refuse(statepb.Refusal_REFUSAL_SOMEBODY, string(k[2:])), nil
		}
	}
	if isOwner(was) && !isOwner(u) {
		if last, err := a.isLastOwner(u.GetId()); err != nil || last {
			return refuse(statepb.Refusal_REFUSAL_LAST_OWNER, was.GetName()), err
		}
	}
	for _, role := range u.GetRoles() {
		if space, _, err := spaces.find(a.batch, role.GetSpace()); err != nil || role.GetSpace() != "" && space == nil {
			return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "space "+role.GetSpace()), err
		}
	}
	if was == nil {
		if out, err := a.countUser(1); out != nil || err != nil {
			return out, err
		}
	}
	if err := a.useInvitation(op.GetInvitation(), u.GetId()); err != nil {
		return nil, err
	}
	u.CreatedAt, u.CreatedBy, u.Inherited = was.GetCreatedAt(), was.GetCreatedBy(), was.GetInherited()
	if was == nil {
		u.CreatedAt, u.CreatedBy = a.command.GetTime(), a.command.GetActor()
	}
	u.UpdatedAt, u.UpdatedBy = a.command.GetTime(), a.command.GetActor()
	if op.GetEndSessions() {
		if err := a.endSessionsOf(u.GetId()); err != nil {
			return nil, err
		}
	}
	if was != nil && !slices.EqualFunc(was.GetRoles(), u.GetRoles(), func(x, y *statepb.Role) bool { return proto.Equal(x, y) }) {
		if err := a.endInvitationsOf(u); err != nil {
			return nil, err
		}
	}
	return a.done(), a.writeUser(u, was)
}

// MaxUsers is how many users there may be, without those who have left.
const MaxUsers = 20_000

// users counts the users who are here, by their names.
var users = &kind[statepb.User, *statepb.User]{many: "users", key: func(string) []byte { return peopleKey(tableUserName) }}

// countUser changes the number of users. A nil outcome is no refusal.
func (a *applier) countUser(by int) (*statepb.Outcome, error) {
	n, err := users.count(a)
	if err == nil && by > 0 && n >= MaxUsers {
		return refuse(statepb.Refusal_REFUSAL_FULL, users.many), nil
	}
	return nil, errors.Join(err, users.setCount(a, n+by))
}

// userNames returns the keys of what only one user can have. Who has left has none.
func userNames(u *statepb.User) (keys [][]byte) {
	if u.GetLeftAt() != 0 {
		return nil
	}
	if u.GetName() != "" {
		keys = append(keys, peopleKey(tableUserName, []byte(people.Fold(u.GetName()))))
	}
	if u.GetAddress() != "" {
		keys = append(keys, peopleKey(tableAddress, []byte(u.GetAddress())))
	}
	for _, account := range u.GetIdentities() {
		keys = append(keys, accountKey(account))
	}
	return keys
}

// writeUser stores a user in place of was, nil for none, with all that is found by.
func (a *applier) writeUser(u, was *statepb.User) error {
	for _, k := range userNames(was) {
		a.batch.Delete(k)
	}
	for _, k := range userNames(u) {
		a.batch.Set(k, []byte(u.GetId()))
	}
	if isOwner(u) {
		a.batch.Set(peopleKey(tableOwner, []byte(u.GetId())), nil)
	} else {
		a.batch.Delete(peopleKey(tableOwner, []byte(u.GetId())))
	}
	if was == nil || was.GetName() != u.GetName() {
		a.nameActor(u.GetId(), u.GetName())
	}
	if err := errors.Join(a.endApplications(u, was), a.endResetLinks(u, was)); err != nil {
		return err
	}
	if !slices.Equal(domainsOwnedBy(was), domainsOwnedBy(u)) {
		if err := a.notePlaces(); err != nil {
			return err
		}
	}
	a.cache.token = nil
	return a.set(userKey(u.GetId()), u)
}

// isLastOwner reports whether nobody but the user with an id may do everything.
func (a *applier) isLastOwner(id string) (last bool, err error) {
	last = true
	prefix := peopleKey(tableOwner)
	err = each(a.batch, prefix, func(k, _ []byte) error {
		last = last && string(k[len(prefix):]) == id
		return nil
	})
	return last, err
}

// adoptPeople prepares the state for users, when their cluster version comes into force: it records
// the names of tokens, and gives sessions a table of their own.
func (a *applier) adoptPeople() error {
	tokens, err := Tokens(a.batch)
	if err != nil {
		return err
	}
	for _, t := range tokens {
		if t.GetSession() == nil {
			a.nameActor(t.GetId(), t.GetName())
			continue
		}
		a.batch.Delete(key(prefixToken, t.GetHash()))
		if err := a.writeSession(t); err != nil {
			return err
		}
	}
	a.cache.token = nil
	return nil
}

// UsersFrom calls yield with users by name, after the given one, until it returns false; with left,
// with those who have left, by id. Key is what the next page begins after. If most users are skipped,
// few says so: then all are read as they are stored, which is faster than one by one.
func UsersFrom(r raftstore.Reader, after string, left, few bool, yield func(key string, u *User) bool) error {
	users := map[string]*User{}
	if few {
		if err := EachUser(r, func(u *User) error {
			users[u.GetId()] = u
			return nil
		}); err != nil {
			return err
		}
	}
	prefix := peopleKey(tableUserName)
	if left {
		prefix = peopleKey(tableUser)
	}
	from := append(slices.Clone(prefix), after...)
	if after != "" {
		from = append(from, 0)
	}
	for item, err := range r.Scan(from, end(prefix)) {
		if err != nil {
			return err
		}
		id := string(item.Value)
		if left {
			id = string(item.Key[len(prefix):])
		}
		u := users[id]
		if u == nil {
			if u, err = GetUser(r, id); err != nil {
				return err
			}
		}
		if u != nil && (u.GetLeftAt() != 0) == left && !yield(string(item.Key[len(prefix):]), u) {
			return nil
		}
	}
	return nil
}
