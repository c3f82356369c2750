package enroll

import (
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/identitypb"
)

// Revocations converts a revocation list for identity.Keys.Revoke.
func Revocations(list *identitypb.Revocations) []identity.Revocation {
	all := make([]identity.Revocation, 0, len(list.GetRevocations()))
	for _, r := range list.GetRevocations() {
		all = append(all, identity.Revocation{Serial: r.GetSerial(), Role: identity.Role(r.GetRole()), Node: r.GetNode()})
	}
	return all
}
