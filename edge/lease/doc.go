// Package lease holds the visits that the control plane has leased to an edge, so that quotas and limits are exact
// although no visit waits for a write. It must not know how visits are answered beyond answer.Leases, which it
// implements, nor how the control plane is reached.
//
// A link's visits are numbered, and a lease is a range of numbers that only this edge may serve until it expires. What
// is not served is returned; what cannot be returned counts as spent.
//
//   - leases.go takes visits, and link.go has the leases of one link.
//   - request.go requests leases, and queue.go has the visits that wait for them.
//   - renew.go renews leases, and return.go returns them.
//   - ledger.go records what was handed out, for a control plane that is restored from a backup.
package lease
