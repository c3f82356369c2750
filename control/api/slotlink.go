package api

import (
	"context"
	"time"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

func (s *service) signSlot(ctx context.Context, in *SlotPath) (*signSlotOutput, error) {
	l, slot, _, err := s.findSlot(ctx, *in)
	if err != nil {
		return nil, err
	}
	secret, err := s.liveSecret(ctx)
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
func (s *service) nameAuthor(ctx context.Context, pass *auth.SlotPass) error {
	c := callerOf(ctx)
	pass.By = c.user.GetId()
	return s.backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		placed, err := state.HasPlaces(r)
		if token := c.holder.Token; placed && token != nil {
			pass.By, pass.Token, pass.Text = c.id, token.GetId(), auth.ID(token.GetHash())
		}
		return err
	})
}

// renewSlotLinks revokes all signed links by replacing the secret that they are signed with.
func (s *service) renewSlotLinks(ctx context.Context, _ *struct{}) (*struct{}, error) {
	old, err := s.liveSecret(ctx)
	if err != nil {
		return nil, err
	}
	return nil, s.putLiveSecret(ctx, old)
}

// liveSecret returns the secret that signs links for groups. The first call creates it.
func (s *service) liveSecret(ctx context.Context) (secret []byte, err error) {
	read := func(r raftstore.Reader) (err error) {
		secret, err = state.LiveSecret(r)
		return err
	}
	if err := s.backend.ReadLatest(ctx, read); err != nil || secret != nil {
		return secret, err
	}
	if err := s.putLiveSecret(ctx, nil); err != nil {
		return nil, err
	}
	err = s.backend.ReadLatest(ctx, read)
	return secret, err
}

func (s *service) putLiveSecret(ctx context.Context, old []byte) error {
	_, err := s.backend.Propose(ctx, &statepb.Command{Actor: actor(ctx), Operations: []*statepb.Operation{state.NewLiveSecret(old)}})
	return err
}

// identifySlot sets the caller of a request with a signed link.
func (s *service) identifySlot(ctx context.Context, text string, c *caller) *refusal {
	var secret []byte
	for _, read := range s.localThenLatest() {
		if err := read(ctx, func(r raftstore.Reader) (err error) {
			secret, err = state.LiveSecret(r)
			return err
		}); err != nil {
			model := fromError(err)
			return &refusal{status: model.GetStatus(), detail: model.Error(), why: "state not readable"}
		}
		if secret != nil {
			break
		}
	}
	pass, err := auth.ParseSlotPass(secret, text, time.Now())
	if err != nil {
		return unauthorized("ended link", err.Error())
	}
	holds, err := s.staffMandateHolds(ctx, pass)
	if err != nil {
		model := fromError(err)
		return &refusal{status: model.GetStatus(), detail: model.Error(), why: "state not readable"}
	}
	if !holds {
		return unauthorized("ended link", auth.ErrSlotPass.Error())
	}
	c.principal = staffPrincipal(pass)
	return nil
}

// staffMandateHolds reports whether whoever made a staff link may still change its live code. Before it says no, it
// asks the leader, since this node may not know of a new token or link yet.
func (s *service) staffMandateHolds(ctx context.Context, pass *auth.SlotPass) (holds bool, err error) {
	if pass.By == "" {
		return true, nil
	}
	judge := func(r raftstore.Reader) error {
		code, err := state.GetLink(r, link.Key{Domain: link.Domain(pass.Domain), Slug: link.Slug(pass.Slug)})
		if err != nil || code == nil {
			holds = true // the handler says that the live code is gone
			return err
		}
		holds, err = state.NewMandates(r, s.now()).Holds(state.StaffMandate(pass, code))
		return err
	}
	err = s.backend.ReadLocal(ctx, judge)
	if err == nil && !holds {
		err = s.backend.ReadLatest(ctx, judge)
	}
	return holds, err
}
