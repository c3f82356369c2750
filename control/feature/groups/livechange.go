package groups

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type updateSlotInput struct {
	SlotPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the link's current ETag."`
	Body    struct {
		Members *uint32 `json:"members,omitempty" doc:"Number of members in the group today, used to calculate the places left."`
		Size    *uint32 `json:"size,omitempty" doc:"Maximum number of members of the group; 0: no limit."`
		Paused  *bool   `json:"paused,omitempty" doc:"Whether the group is skipped."`
		Daily   *uint32 `json:"daily,omitempty" doc:"Maximum number of visitors per day who are shown the code, for example a colleague's personal one; 0: no limit. A daily limit removes the limit on members."`
		Care    *string `json:"care,omitempty" enum:"revive,migrate,close" doc:"What you are doing because the group has gone quiet. migrate and close pause it, so that visitors are shown another group. When the last group is paused, the live code closes too, and its page leads to next. GET /v1/care shows the effect a week later."`
	}
	RawBody []byte
}

type deleteSlotInput struct {
	SlotPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the link's current ETag."`
}

type undoSlotInput struct {
	SlotPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" required:"true" doc:"ETag returned by the replacement."`
}

func (s *Service) updateSlot(ctx context.Context, in *updateSlotInput) (*endpoint.Output[slotView], error) {
	if endpoint.CallerOf(ctx).StaffLink() != nil && (in.Body.Size != nil || in.Body.Paused != nil || in.Body.Daily != nil || in.Body.Care != nil) {
		return nil, endpoint.Problem(http.StatusForbidden, "this link can only be used to replace one group's code and update its member count")
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PATCH /v1/live-codes/slots", in.Domain, in.Slug, fmt.Sprint(in.Slot), in.IfMatch, string(in.RawBody))
	changed, err := s.changeSlot(ctx, r, in.SlotPath, in.IfMatch, func(l *link.Link, _ uint32) error {
		closedItself, err := s.closedItself(ctx, l)
		if err != nil {
			return err
		}
		live := *l.Live
		live.Slots = slices.Clone(live.Slots)
		l.Live = &live
		slot := live.FindSlot(in.Slot)
		if in.Body.Members != nil {
			slot.Members, slot.Counted = *in.Body.Members, new(time.Now().UTC().Truncate(time.Second))
		}
		if in.Body.Size != nil {
			slot.Size = *in.Body.Size
		}
		if in.Body.Daily != nil {
			if slot.Daily = *in.Body.Daily; slot.Daily > 0 {
				slot.Size, slot.Members = 0, 0
			}
		}
		if in.Body.Care != nil {
			slot.Care, slot.Cared = *in.Body.Care, new(time.Now().UTC().Truncate(time.Second))
			slot.Paused = slot.Paused || endsGroup(slot.Care)
		}
		gaveUp := in.Body.Care != nil && endsGroup(slot.Care)
		if in.Body.Paused != nil {
			slot.Paused = *in.Body.Paused
		}
		return s.closeEmptied(ctx, l, closedItself, gaveUp)
	})
	return s.slotChanged(ctx, in.Slot, changed, err)
}

// isOver reports whether no group of a live code takes visitors.
func isOver(live *link.Live) bool {
	now := time.Now()
	return !slices.ContainsFunc(live.Slots, func(s link.Slot) bool { return state.TakesVisitors(&s, now) })
}

// closedItself reports whether closeEmptied has closed a live code: the change that did so also gave up
// a group. Live codes that were closed by hand stay closed.
func (s *Service) closedItself(ctx context.Context, l *link.Link) (itself bool, err error) {
	if l.State != link.StateArchived || !isOver(l.Live) {
		return false, nil
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		versions, err := state.LinkVersions(r, l.Key(), state.MaxVersions)
		closed := l.Live
		for _, v := range versions {
			if v.Link.State != link.StateArchived {
				itself = givesUp(v.Link.Live, closed)
				break
			}
			closed = v.Link.Live
		}
		return err
	})
	return itself, err
}

// endsGroup reports whether a measure for a quiet group gives it up; the first of link.Cares revives it.
func endsGroup(care string) bool { return care != "" && care != link.Cares[0] }

// givesUp reports whether a change of a live code gave up a group.
func givesUp(before, after *link.Live) bool {
	return before != nil && after != nil && slices.ContainsFunc(after.Slots, func(s link.Slot) bool {
		if !s.Paused || !endsGroup(s.Care) {
			return false
		}
		was := before.FindSlot(s.ID)
		return was == nil || !was.Paused || was.Care != s.Care || s.Cared != nil && (was.Cared == nil || !was.Cared.Equal(*s.Cared))
	})
}

// closeEmptied closes a live code whose last group was given up, if it has an open successor: its page
// then leads there, with the farewell. It reopens with the first group that takes visitors.
func (s *Service) closeEmptied(ctx context.Context, l *link.Link, closedItself, gaveUp bool) error {
	switch over := isOver(l.Live); {
	case !over && closedItself && l.State == link.StateArchived:
		l.State = link.StateActive
	case over && gaveUp && l.State == link.StateActive:
		return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
			leads, err := hasNext(r, l, time.Now())
			if leads {
				l.State = link.StateArchived
			}
			return err
		})
	}
	return nil
}

func (s *Service) deleteSlot(ctx context.Context, in *deleteSlotInput) (*endpoint.Output[liveCodeBody], error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "DELETE /v1/live-codes/slots", in.Domain, in.Slug, fmt.Sprint(in.Slot), in.IfMatch)
	changed, err := s.changeSlot(ctx, r, in.SlotPath, in.IfMatch, func(l *link.Link, _ uint32) error {
		live := *l.Live
		live.Slots = slices.DeleteFunc(slices.Clone(live.Slots), func(s link.Slot) bool { return s.ID == in.Slot })
		l.Live = &live
		return nil
	})
	if err != nil {
		return nil, err
	}
	d, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	body, err := s.showLiveCode(ctx, d.View, &changed.Body.Link)
	return &endpoint.Output[liveCodeBody]{Status: changed.Status, ETag: changed.ETag, Behind: changed.Behind, Body: body}, err
}

// changeSlot updates one group of a live code with change, which gets the number of places that the
// group has left.
func (s *Service) changeSlot(ctx context.Context, r *endpoint.Request, path SlotPath, match string, change func(l *link.Link, left uint32) error) (*links.LinkOutput, error) {
	key, err := s.slotKey(ctx, path)
	if err != nil {
		return nil, err
	}
	want, err := endpoint.IfMatch(match)
	if err != nil {
		return nil, err
	}
	out, err := s.ProposeUpdate(ctx, r, want, func() ([]*statepb.Operation, error) {
		l, slot, d, err := s.findSlot(ctx, path)
		if err != nil {
			if _, _, gone := s.links.ReadLink(ctx, key); gone != nil {
				return r.FenceEarlierAttempt(key, err)
			}
			return nil, err // the link exists, and an earlier attempt is bound to its revision
		}
		left := uint64(0)
		if err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
			_, left, err = state.SlotShown(r, l, slot, 0, s.Now())
			return err
		}); err != nil {
			return nil, err
		}
		old := *l
		if err := change(l, uint32(left)); err != nil {
			return nil, err
		}
		if err := d.Normalize(l, &old); err != nil {
			return nil, err
		}
		return []*statepb.Operation{{Operation: &statepb.Operation_UpdateLink{
			UpdateLink: &statepb.UpdateLink{Link: state.FromLink(l), Expected: cmp.Or(want, feed.FromRevision(l.Revision))},
		}}}, nil
	})
	if err != nil {
		return nil, err
	}
	return s.links.LinkChanged(ctx, r, key, out)
}

// slotChanged returns the response to a change of a live code, with one of its groups.
func (s *Service) slotChanged(ctx context.Context, slot uint32, changed *links.LinkOutput, err error) (*endpoint.Output[slotView], error) {
	if err != nil {
		return nil, err
	}
	d, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	body, err := s.showSlot(ctx, d, &changed.Body.Link, slot)
	return &endpoint.Output[slotView]{Status: changed.Status, ETag: changed.ETag, Behind: changed.Behind, Body: body}, err
}

func (s *Service) undoSlotCode(ctx context.Context, in *undoSlotInput) (*endpoint.Output[slotView], error) {
	key, err := s.slotKey(ctx, in.SlotPath)
	if err != nil {
		return nil, err
	}
	if _, _, _, err := s.findSlot(ctx, in.SlotPath); err != nil {
		return nil, err
	}
	if c := endpoint.CallerOf(ctx); c.StaffLink() != nil { // a slot pass may undo only its own change
		if want, err := endpoint.IfMatch(in.IfMatch); err != nil {
			return nil, err
		} else if want == nil { // without an ETag, the change that is undone could be another than the one checked below
			return nil, endpoint.Problem(http.StatusUnprocessableEntity, "If-Match is not the ETag of a change; specify the ETag returned by the replacement",
				&huma.ErrorDetail{Location: "header.If-Match", Message: "is not the ETag of a change", Value: in.IfMatch})
		}
		versions, _, err := s.links.ReadVersions(ctx, key)
		if err != nil {
			return nil, err
		}
		if len(versions) < 2 || versions[1].ReplacedBy != c.ID() {
			return nil, endpoint.Problem(http.StatusConflict, "somebody else has changed the live code since; replace the group's code again instead")
		}
	}
	undone, err := s.links.UndoLink(ctx, &links.UndoInput{LinkChange: links.LinkChange{LinkPath: in.LinkPath, WriteInput: in.WriteInput, IfMatch: in.IfMatch}})
	return s.slotChanged(ctx, in.Slot, undone, err)
}
