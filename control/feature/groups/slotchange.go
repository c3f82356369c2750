package groups

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups/livecode"
	"suodi/control/feature/links"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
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

func (s *Service) updateSlot(ctx context.Context, in *updateSlotInput) (*endpoint.Output[slotView], error) {
	settings := livecode.Settings(in.Body)
	onlyCounts := settings == livecode.Settings{Members: settings.Members}
	if endpoint.CallerOf(ctx).StaffLink() != nil && !onlyCounts {
		return nil, endpoint.Problem(http.StatusForbidden,
			"this link can only be used to replace one group's code and update its member count")
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PATCH /v1/live-codes/slots", in.Domain, in.Slug, fmt.Sprint(in.Slot), in.IfMatch, string(in.RawBody))
	changed, err := s.changeSlot(ctx, request, in.SlotPath, in.IfMatch, func(r raftstore.Reader, l *link.Link) error {
		return livecode.Update(r, l, in.Slot, settings, s.Now())
	})
	if err != nil {
		return nil, err
	}
	return s.slotChanged(ctx, in.Slot, changed)
}

func (s *Service) deleteSlot(ctx context.Context, in *deleteSlotInput) (*endpoint.Output[liveCodeBody], error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"DELETE /v1/live-codes/slots", in.Domain, in.Slug, fmt.Sprint(in.Slot), in.IfMatch)
	changed, err := s.changeSlot(ctx, request, in.SlotPath, in.IfMatch, func(_ raftstore.Reader, l *link.Link) error {
		livecode.Remove(l, in.Slot)
		return nil
	})
	if err != nil {
		return nil, err
	}
	checker, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	body, err := s.showLiveCode(ctx, checker.View, &changed.Body.Link)
	return endpoint.Answer(resultOf(changed), body), err
}

// slotRule changes a live code whose group is known to exist. The state is at least as new as the link.
type slotRule func(raftstore.Reader, *link.Link) error

// changeSlot applies a rule to the live code of a group, and stores the result.
func (s *Service) changeSlot(
	ctx context.Context, request *endpoint.Request, path SlotPath, ifMatch string, rule slotRule,
) (*links.LinkOutput, error) {
	key, err := s.slotKey(ctx, path)
	if err != nil {
		return nil, err
	}
	want, err := endpoint.IfMatch(ifMatch)
	if err != nil {
		return nil, err
	}
	outcome, err := s.ProposeUpdate(ctx, request, want, func() ([]*statepb.Operation, error) {
		found, err := s.findSlot(ctx, path)
		if err == nil {
			return s.applyRule(ctx, found, rule, want)
		}
		if _, _, linkErr := s.links.ReadLink(ctx, key); linkErr != nil {
			return request.FenceEarlierAttempt(key, err)
		}
		return nil, err // The link exists, and an earlier attempt is bound to its revision.
	})
	if err != nil {
		return nil, err
	}
	return s.links.LinkChanged(ctx, request, key, outcome)
}

// applyRule returns the operation that stores what a rule makes of a live code. That must have the revision want, or
// if this is nil, the one that was read.
func (s *Service) applyRule(
	ctx context.Context, found foundSlot, rule slotRule, want *feedpb.Revision,
) ([]*statepb.Operation, error) {
	l := found.link
	old := *l
	if err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error { return rule(r, l) }); err != nil {
		return nil, err
	}
	if err := found.checker.Normalize(l, &old); err != nil {
		return nil, err
	}
	update := &statepb.UpdateLink{Link: state.FromLink(l), Expected: cmp.Or(want, feed.FromRevision(l.Revision))}
	return []*statepb.Operation{{Operation: &statepb.Operation_UpdateLink{UpdateLink: update}}}, nil
}

// slotChanged returns the response to a change of a live code, with one of its groups.
func (s *Service) slotChanged(
	ctx context.Context, slotID uint32, changed *links.LinkOutput,
) (*endpoint.Output[slotView], error) {
	checker, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	body, err := s.showSlot(ctx, checker.View, &changed.Body.Link, slotID)
	return endpoint.Answer(resultOf(changed), body), err
}
