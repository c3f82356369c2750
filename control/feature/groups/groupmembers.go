package groups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

type putMembersInput struct {
	SlotPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the link's current ETag."`
	Body    struct {
		IDs []string `json:"ids" maxItems:"30000" doc:"Ids of the members in your own system, such as WeCom's external_userid; at most 128 bytes each. Phone and identity card numbers are rejected. An empty list deletes what is stored."`
	}
	RawBody []byte
}

func (s *Service) registerGroupMembers(to *endpoint.Operations) {
	put := endpoint.Operation(
		"put-live-slot-members", "PUT /v1/live-codes/{domain}/{slug}/slots/{slot}/members", "live codes",
		"Report the members of a group",
	)
	put.Description = "For your own apps that are notified when members join, for example by WeCom. Members who joined without being shown the code also count towards the group's limit, and the ladder shows how many members came from the previous step. Only part of a keyed hash of each id is stored. Each report replaces the previous one, and is deleted when the group is removed or replaced. The link and its ETag do not change."
	put.MaxBodyBytes = 30_000 * (maxMemberID + 3)
	endpoint.Register(to, put, s.putMembers)
}

func (s *Service) putMembers(ctx context.Context, in *putMembersInput) (*endpoint.Output[slotView], error) {
	if err := checkMembers(in.Body.IDs, s.Now()); err != nil {
		return nil, err
	}
	op, err := s.membersOperation(ctx, in)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PUT /v1/live-codes/slots/members", in.Domain, in.Slug, fmt.Sprint(in.Slot), in.IfMatch, string(in.RawBody))
	_, result, err := s.Change(ctx, request, op)
	refused, isRefused := errors.AsType[*state.RefusedError](err)
	if isRefused && refused.Refusal == statepb.Refusal_REFUSAL_NOT_FOUND {
		_, whatIsMissing := s.findSlot(ctx, in.SlotPath)
		return nil, cmp.Or(whatIsMissing, err)
	}
	if err != nil {
		return nil, err
	}
	found, err := s.findSlot(ctx, in.SlotPath)
	if err != nil {
		return nil, err
	}
	result.ETag = endpoint.ETag(found.link.Revision)
	body, err := s.showSlot(ctx, found.checker.View, found.link, in.Slot)
	return endpoint.Answer(result, body), err
}

// membersOperation returns the operation that stores the hashes of a request's ids.
func (s *Service) membersOperation(ctx context.Context, in *putMembersInput) (*statepb.Operation, error) {
	key, err := s.slotKey(ctx, in.SlotPath)
	if err != nil {
		return nil, err
	}
	want, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	secret, err := endpoint.Local(ctx, s.Core, state.Secret)
	if err != nil {
		return nil, err
	}
	put := &statepb.PutGroupMembers{Domain: string(key.Domain), Slug: string(key.Slug), Slot: in.Slot, Expected: want}
	for _, member := range state.HashMembers(secret, in.Body.IDs) {
		put.Members = append(put.Members, member[:]...)
	}
	return &statepb.Operation{Operation: &statepb.Operation_PutGroupMembers{PutGroupMembers: put}}, nil
}
