package account

import (
	"time"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// resetLife is how long a link for a forgotten password is valid.
	resetLife = time.Hour
	// resetInterval is how long somebody has to wait for another such link: strangers can ask for it, too.
	resetInterval = 10 * time.Minute
)

// NewInvitation returns an invitation that is for nobody yet, and the code that accepts it.
func NewInvitation(end time.Time) (*statepb.Invitation, string) {
	code := auth.NewToken()
	hash := auth.Hash(code)
	return &statepb.Invitation{Id: auth.ID(hash), Hash: hash, ExpiresAt: end.UnixNano()}, code
}

// NewResetLink returns an invitation with which a user chooses a new password, and the code that accepts it.
func NewResetLink(user *state.User, now time.Time) (*statepb.Invitation, string) {
	invitation, code := NewInvitation(now.Add(resetLife))
	invitation.User = user.GetId()
	invitation.Name = user.GetName()
	invitation.Address = user.GetAddress()
	return invitation, code
}

// ResetRecipient returns the user who gets a link to reset their password, after somebody has asked for one with a name
// or an address. It returns nil if nobody does.
func ResetRecipient(r raftstore.Reader, name string, asked, now time.Time) (*state.User, error) {
	user, err := state.FindUser(r, name)
	if err != nil || user == nil || user.GetLeftAt() != 0 || user.GetAddress() == "" {
		return nil, err
	}
	if user.GetUpdatedBy() == user.GetId() && user.GetUpdatedAt() > asked.UnixNano() {
		return nil, nil // They got in while the request waited, for example with the link of an earlier one.
	}
	invitations, err := state.Invitations(r)
	if err != nil {
		return nil, err
	}
	for _, invitation := range invitations {
		wasMailed := invitation.GetUser() == user.GetId() && invitation.GetAddress() != ""
		if wasMailed && now.Sub(time.Unix(0, invitation.GetCreatedAt())) < resetInterval {
			return nil, nil
		}
	}
	return user, nil
}

// Pending returns the invitations that can be accepted and that somebody with a grant manages, newest first.
func Pending(r raftstore.Reader, grant auth.Grant, now time.Time) ([]*statepb.Invitation, error) {
	all, err := state.Invitations(r)
	if err != nil {
		return nil, err
	}
	mandates := state.NewMandates(r, now)
	var pending []*statepb.Invitation
	for _, invitation := range all {
		role := invitation.GetRole()
		if now.UnixNano() >= invitation.GetExpiresAt() || !grant.Manages(role.GetDomain(), role.GetSpace()) {
			continue
		}
		holds, err := mandates.Holds(state.InvitationMandate(invitation))
		if err != nil {
			return nil, err
		}
		if holds {
			pending = append(pending, invitation)
		}
	}
	return pending, nil
}

// InvitationOf returns the invitation that a code accepts. It returns nil if that has been used or withdrawn, has
// expired, or has lost its author.
func InvitationOf(r raftstore.Reader, code string, now time.Time) (*statepb.Invitation, error) {
	invitation, err := state.GetInvitation(r, auth.Hash(code), now.UnixNano())
	if err != nil || invitation == nil {
		return nil, err
	}
	holds, err := state.NewMandates(r, now).Holds(state.InvitationMandate(invitation))
	if err != nil || !holds {
		return nil, err
	}
	return invitation, nil
}
