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

func (s *Service) signSlot(ctx context.Context, in *SlotPath) (*signSlotOutput, error) {
	l, slot, _, err := s.findSlot(ctx, *in)
	if err != nil {
		return nil, err
	}
	secret, err := s.LiveSecret(ctx)
	if err != nil {
		return nil, err
	}
	out := &signSlotOutput{}
	out.Body.Expires = time.Now().Add(auth.SlotPassTime).UTC().Truncate(time.Second)
	pass := auth.SlotPass{Domain: string(l.Domain), Slug: string(l.Slug), Link: l.ID, Slot: slot.ID, Expires: out.Body.Expires}
	if err := s.nameAuthor(ctx, &pass); err != nil {
		return nil, err
	}
	out.Body.Token = pass.Sign(secret)
	return out, nil
}

// nameAuthor makes a staff link end with the caller and their token. Older nodes accept only a user's id there.
func (s *Service) nameAuthor(ctx context.Context, pass *auth.SlotPass) error {
	c := endpoint.CallerOf(ctx)
	pass.By = c.User().GetId()
	return s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		placed, err := state.HasPlaces(r)
		if token := c.Holder().Token; placed && token != nil {
			pass.By, pass.Token, pass.Text = c.ID(), token.GetId(), auth.ID(token.GetHash())
		}
		return err
	})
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
func (s *Service) StaffMandateHolds(ctx context.Context, pass *auth.SlotPass) (holds bool, err error) {
	if pass.By == "" {
		return true, nil
	}
	judge := func(r raftstore.Reader) error {
		code, err := state.GetLink(r, link.Key{Domain: link.Domain(pass.Domain), Slug: link.Slug(pass.Slug)})
		if err != nil || code == nil {
			holds = true // the handler says that the live code is gone
			return err
		}
		holds, err = state.NewMandates(r, s.Now()).Holds(state.StaffMandate(pass, code))
		return err
	}
	err = s.Backend.ReadLocal(ctx, judge)
	if err == nil && !holds {
		err = s.Backend.ReadLatest(ctx, judge)
	}
	return holds, err
}
