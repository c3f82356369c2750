package groups

import (
	"context"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

type signSlotOutput struct {
	Body struct {
		Token   string    `json:"token" doc:"Bearer token for requests; also used after the # in the URL of the console's /replace page."`
		Expires time.Time `json:"expires"`
	}
}

func (s *Service) signSlot(ctx context.Context, in *SlotPath) (*signSlotOutput, error) {
	found, err := s.findSlot(ctx, *in)
	if err != nil {
		return nil, err
	}
	secret, err := s.LiveSecret(ctx)
	if err != nil {
		return nil, err
	}
	pass := auth.SlotPass{
		Domain: string(found.link.Domain),
		Slug:   string(found.link.Slug),
		Link:   found.link.ID,
		Slot:   found.slot.ID,
		// A staff link is a credential, so nodes judge it by their own clocks.
		Expires: time.Now().Add(auth.SlotPassTime).UTC().Truncate(time.Second),
	}
	if err := s.nameAuthor(ctx, &pass); err != nil {
		return nil, err
	}
	out := &signSlotOutput{}
	out.Body.Token = pass.Sign(secret)
	out.Body.Expires = pass.Expires
	return out, nil
}

// nameAuthor makes a staff link end with the caller and their token. Older nodes accept only a user's id there.
func (s *Service) nameAuthor(ctx context.Context, pass *auth.SlotPass) error {
	hasPlaces, err := endpoint.Local(ctx, s.Core, state.HasPlaces)
	if err != nil {
		return err
	}
	caller := endpoint.CallerOf(ctx)
	token := caller.Holder().Token
	if !hasPlaces || token == nil {
		pass.By = caller.User().GetId()
		return nil
	}
	pass.By = caller.ID()
	pass.Token = token.GetId()
	pass.Text = auth.ID(token.GetHash())
	return nil
}

// renewSlotLinks revokes all signed links by replacing the secret that they are signed with.
func (s *Service) renewSlotLinks(ctx context.Context, _ *struct{}) (*struct{}, error) {
	old, err := s.LiveSecret(ctx)
	if err != nil {
		return nil, err
	}
	return nil, s.PutLiveSecret(ctx, old)
}

// StaffMandateHolds reports whether whoever made a staff link may still change its live code. Before it says no, it
// asks the leader, since this node may not know of a new token or link yet.
func (s *Service) StaffMandateHolds(ctx context.Context, pass *auth.SlotPass) (bool, error) {
	if pass.By == "" {
		return true, nil
	}
	mandateHolds := func(r raftstore.Reader) (bool, error) {
		code, err := state.GetLink(r, link.Key{Domain: link.Domain(pass.Domain), Slug: link.Slug(pass.Slug)})
		if err != nil || code == nil {
			return true, err // The handler says that the live code is gone.
		}
		return state.NewMandates(r, s.Now()).Holds(state.StaffMandate(pass, code))
	}
	holds, err := endpoint.Local(ctx, s.Core, mandateHolds)
	if err != nil || holds {
		return holds, err
	}
	return endpoint.Latest(ctx, s.Core, mandateHolds)
}
