package api

import (
	"context"
	"net/http"
	"net/netip"

	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/raftstore"
)

// LetIn does what follows once a provider has said who somebody is, so that tests need not reach a public one. It
// returns the user's name, or why they are refused.
func (a *API) LetIn(ctx context.Context, provider string, from netip.Addr, who signin.Person) (string, error) {
	ctx = endpoint.WithCaller(ctx, endpoint.NewCaller(&http.Request{}, from, from))
	var p *state.Provider
	if err := a.service.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		p, err = state.GetProvider(r, provider)
		return err
	}); err != nil {
		return "", err
	}
	u, err := a.service.people.LetIn(ctx, p, &who)
	return u.GetName(), err
}
