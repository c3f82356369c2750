package api

import (
	"context"
	"net/netip"

	"suodi/control/access/signin"
	"suodi/control/state"
	"suodi/raftstore"
)

// LetIn does what follows once a provider has said who somebody is, so that tests need not reach a public one. It
// returns the user's name, or why they are refused.
func (a *API) LetIn(ctx context.Context, provider string, from netip.Addr, who signin.Person) (string, error) {
	ctx = context.WithValue(ctx, callerKey{}, &caller{address: from})
	var p *state.Provider
	if err := a.service.backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		p, err = state.GetProvider(r, provider)
		return err
	}); err != nil {
		return "", err
	}
	u, err := a.service.letIn(ctx, p, &who)
	return u.GetName(), err
}
