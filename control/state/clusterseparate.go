package state

import "suodi/raftstore"

// Separate changes the state of a backup so that a cluster made from it can run beside the one that
// was backed up without disturbing it:
//
//   - It has no certificate authority until it gets one of its own. Neither cluster admits the nodes, edges
//     or join tokens of the other.
//   - It has no ACME account, settings or certificates. Two clusters with one account would use up its
//     limits for the same names, and the orders of one that visitors do not reach fail.
//   - Its webhooks are paused: receivers would get every event twice.
//   - For the same reason, its campaigns send no reports by mail.
func Separate(b raftstore.Batch) error {
	for _, prefix := range []byte{prefixIdentity, prefixRevoked, prefixJoinToken, prefixAcme} {
		b.DeleteRange([]byte{prefix}, end([]byte{prefix}))
	}
	all, err := Webhooks(b)
	if err != nil {
		return err
	}
	for _, w := range all {
		w.Paused = true
		value, err := encode(nil, w.Revision, w.Webhook)
		if err != nil {
			return err
		}
		b.Set(webhookKey(w.GetName()), value)
	}
	return dropMailRecipients(b)
}
