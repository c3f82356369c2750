package state

import (
	"bytes"
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxInvitations is how many invitations may be open.
const MaxInvitations = 10_000

func invitationKey(hash []byte) []byte { return peopleKey(tableInvitation, hash) }

// Invitations returns all invitations, also those that have expired, newest first.
func Invitations(r raftstore.Reader) (all []*statepb.Invitation, err error) {
	err = each(r, peopleKey(tableInvitation), func(k, value []byte) error {
		i := &statepb.Invitation{}
		_, err := decode(k, value, i)
		all = append(all, i)
		return err
	})
	slices.SortStableFunc(all, func(a, b *statepb.Invitation) int { return cmp.Compare(b.GetCreatedAt(), a.GetCreatedAt()) })
	return all, err
}

// GetInvitation returns the invitation whose code has a hash, nil when it was used, has expired or
// never existed.
func GetInvitation(r raftstore.Reader, hash []byte, now int64) (*statepb.Invitation, error) {
	i := &statepb.Invitation{}
	_, found, err := get(r, invitationKey(hash), i)
	if !found || now >= i.GetExpiresAt() {
		return nil, err
	}
	return i, err
}

// putInvitation stores an invitation, and deletes expired ones.
func (a *applier) putInvitation(op *statepb.PutInvitation) (*statepb.Outcome, error) {
	i := op.GetInvitation()
	all, err := Invitations(a.batch)
	if err != nil {
		return nil, err
	}
	// A new link for somebody replaces the one before. One that was asked for in their name, maybe by a stranger,
	// does not replace an owner's.
	replaced := func(other *statepb.Invitation) bool {
		return i.GetUser() != "" && other.GetUser() == i.GetUser() && (a.command.GetActor() != i.GetUser() || other.GetCreatedBy() == i.GetUser())
	}
	open := 0
	for _, other := range all {
		if a.command.GetTime() >= other.GetExpiresAt() || replaced(other) {
			a.deleteInvitation(other.GetHash())
			continue
		}
		open++
	}
	if open >= MaxInvitations {
		return refuse(statepb.Refusal_REFUSAL_FULL, "invitations"), nil
	}
	i.CreatedAt, i.CreatedBy = a.command.GetTime(), a.command.GetActor()
	author, err := a.author()
	if err != nil {
		return nil, err
	}
	if author != nil {
		i.Author = author.stored(true)
	}
	return a.done(), a.set(invitationKey(i.GetHash()), i)
}

// InvitationMandate returns what an invitation needs to be accepted: its author could still make it.
func InvitationMandate(i *statepb.Invitation) Mandate {
	author := cmp.Or(i.GetAuthor(), &statepb.Author{Id: i.GetCreatedBy()})
	return Mandate{authors: []*statepb.Author{author}, needs: func(grant auth.Grant) bool {
		forOneself := i.GetUser() != "" && i.GetUser() == i.GetCreatedBy() // a link for a forgotten password
		return forOneself || grant.Manages(i.GetRole().GetDomain(), i.GetRole().GetSpace())
	}}
}

func (a *applier) withdrawInvitation(op *statepb.DeleteInvitation) (*statepb.Outcome, error) {
	all, err := Invitations(a.batch)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(all, func(i *statepb.Invitation) bool { return i.GetId() == op.GetId() })
	if at < 0 {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "invitation "+op.GetId()), nil
	}
	a.deleteInvitation(all[at].GetHash())
	return a.done(), nil
}

func (a *applier) deleteInvitation(hash []byte) {
	if len(hash) > 0 {
		a.batch.Delete(invitationKey(hash))
	}
}

// useInvitation deletes an invitation that a user has accepted, with all other links for them.
func (a *applier) useInvitation(hash []byte, user string) error {
	if len(hash) == 0 {
		return nil
	}
	all, err := Invitations(a.batch)
	for _, i := range all {
		if bytes.Equal(i.GetHash(), hash) || i.GetUser() == user {
			a.deleteInvitation(i.GetHash())
		}
	}
	return err
}

// spendInvitation refuses a user whose invitation was used by somebody else, or is for other roles. A
// nil outcome is no refusal.
func (a *applier) spendInvitation(hash []byte, u *statepb.User) (*statepb.Outcome, error) {
	if len(hash) == 0 {
		return nil, nil // an admin made the user
	}
	i, err := GetInvitation(a.batch, hash, a.command.GetTime())
	if err != nil || i == nil || i.GetUser() != "" && i.GetUser() != u.GetId() {
		return refuse(statepb.Refusal_REFUSAL_INVITATION_SPENT, ""), err
	}
	if holds, err := a.mandateHolds(InvitationMandate(i)); err != nil || !holds {
		return refuse(statepb.Refusal_REFUSAL_INVITATION_SPENT, ""), err
	}
	if i.GetUser() == "" && (len(u.GetRoles()) != 1 || !proto.Equal(u.GetRoles()[0], i.GetRole())) {
		return refuse(statepb.Refusal_REFUSAL_INVITATION_SPENT, ""), nil
	}
	return nil, nil // valid
}
