package state

import (
	"suodi/control/state/statepb"
)

// A reset link is an invitation for an existing user. Whoever has it can choose that user's password.

// endResetLinks withdraws a user's reset links if their password or their address has changed: either may have been
// changed to shut out somebody who can read the user's mail.
func (a *applier) endResetLinks(u, was *statepb.User) error {
	if was == nil || u.GetPasswordHash() == was.GetPasswordHash() && u.GetAddress() == was.GetAddress() {
		return nil
	}
	version, err := ClusterVersion(a.batch)
	if err != nil || version < resetLinkVersion {
		return err
	}
	all, err := Invitations(a.batch)
	for _, i := range all {
		if i.GetUser() == u.GetId() {
			a.deleteInvitation(i.GetHash())
		}
	}
	return err
}
