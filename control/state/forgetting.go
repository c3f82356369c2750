package state

import (
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Deleting a key does not remove it from a node's files. So the state records when somebody was last forgotten, and
// each node erases its own files up to there.

var forgettingKey = key(prefixCluster, []byte{'f'})

// PersonalRanges returns the keys that hold names and addresses of people, and ids of customers.
func PersonalRanges() (ranges []raftstore.KeyRange) {
	prefixes := [][]byte{
		{prefixPeople}, {prefixToken}, {prefixPartner}, {prefixSale, customerByID}, {prefixSale, customerByNumber},
	}
	for _, prefix := range prefixes {
		ranges = append(ranges, raftstore.KeyRange{From: prefix, To: end(prefix)})
	}
	return ranges
}

// LastForgetting returns the index of the last entry that forgot a person or a customer; 0 if there is none.
func LastForgetting(r raftstore.Reader) (index uint64, err error) {
	value, found, err := r.Get(forgettingKey)
	if found && len(value) == revisionSize {
		index = readRevision(value).Index
	}
	return index, err
}

// markForgetting records that the nodes must erase what was deleted up to this entry.
func (a *applier) markForgetting() { a.batch.Set(forgettingKey, appendRevision(nil, a.revision)) }

// noteForgetting is markForgetting if the cluster version allows it.
func (a *applier) noteForgetting() error {
	version, err := ClusterVersion(a.batch)
	if err == nil && version >= erasureVersion {
		a.markForgetting()
	}
	return err
}

// noteForgottenUser is noteForgetting for a user. It also deletes other invitations that were sent to their address.
func (a *applier) noteForgottenUser(u *statepb.User) error {
	version, err := ClusterVersion(a.batch)
	if err != nil || version < erasureVersion {
		return err
	}
	a.markForgetting()
	all, err := Invitations(a.batch)
	for _, i := range all {
		// An address that is not confirmed may be somebody else's, who still needs the invitation.
		isTheirs := u.GetAddressConfirmed() || a.command.GetTime() >= i.GetExpiresAt()
		if isTheirs && i.GetAddress() != "" && i.GetAddress() == u.GetAddress() {
			a.deleteInvitation(i.GetHash())
		}
	}
	return err
}
