package state

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxSpaces is how many spaces there may be.
const MaxSpaces = 10_000

// Space is a named group of links with members of its own.
type Space struct {
	*statepb.Space
	Revision link.Revision
}

var spaces = &kind[statepb.Space, *statepb.Space]{
	one: "space", many: "spaces", most: MaxSpaces, full: statepb.Refusal_REFUSAL_FULL, version: PeopleVersion,
	key:   func(name string) []byte { return peopleKey(tableSpace, []byte(name)) },
	stamp: func(s *statepb.Space) stamped { return stamped{&s.CreatedAt, &s.UpdatedAt, &s.UpdatedBy} },
}

// SpacesFrom returns some of the spaces that see admits, by name: those after the name after, and no more
// than limit. "" and 0 mean all.
func SpacesFrom(r raftstore.Reader, after string, limit int, see func(name string) bool) (some []Space, err error) {
	err = spaces.page(r, after, 0, func(s *statepb.Space, at link.Revision) {
		if see(s.GetName()) && (limit == 0 || len(some) < limit) {
			some = append(some, Space{s, at})
		}
	})
	return some, err
}

// GetSpace returns a space, nil when there is none of the name.
func GetSpace(r raftstore.Reader, name string) (*Space, error) {
	s, at, err := spaces.find(r, name)
	if s == nil {
		return nil, err
	}
	return &Space{s, at}, err
}

func oldSpaceKey(name string) []byte { return peopleKey(tableOldSpace, []byte(name)) }

// putSpace stores a space. Links of a deleted one keep its name, so a new one cannot have it: its
// members would get those links.
func (a *applier) putSpace(op *statepb.PutSpace) (*statepb.Outcome, error) {
	if _, deleted, err := a.batch.Get(oldSpaceKey(op.GetSpace().GetName())); err != nil || deleted {
		return refuse(statepb.Refusal_REFUSAL_SPACE_DELETED, op.GetSpace().GetName()), err
	}
	a.notePeople()
	return spaces.put(a, op.GetSpace(), op.GetExpected(), func(*statepb.Space) {})
}

// deleteSpace deletes a space, however many links it has: without members, it gives nobody access to
// them.
func (a *applier) deleteSpace(op *statepb.DeleteSpace) (*statepb.Outcome, error) {
	out, err := spaces.remove(a, op.GetName(), op.GetExpected())
	if err != nil || out.GetRefusal() != statepb.Refusal_REFUSAL_UNSPECIFIED {
		return out, err
	}
	a.batch.Set(oldSpaceKey(op.GetName()), nil)
	a.notePeople()
	in := func(r *statepb.Role) bool { return r.GetSpace() == op.GetName() }
	var members []*User
	if err := EachUser(a.batch, func(u *User) error {
		if slices.ContainsFunc(u.GetRoles(), in) {
			members = append(members, u)
		}
		return nil
	}); err != nil {
		return nil, err
	}
	for _, u := range members {
		was := proto.CloneOf(u.User)
		u.Roles = slices.DeleteFunc(u.Roles, in)
		if err := a.writeUser(u.User, was); err != nil {
			return nil, err
		}
	}
	invitations, err := Invitations(a.batch)
	for _, i := range invitations {
		if in(i.GetRole()) {
			a.deleteInvitation(i.GetHash())
		}
	}
	return out, err
}
