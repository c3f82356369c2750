package groups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"
	"unicode"

	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// phone matches mobile phone numbers without spaces and dashes.
var phone = regexp.MustCompile(`^(((\+|00)?86)?1[3-9]\d{9}|\+\d{8,15})$`)

const maxMemberID = 128 // bytes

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
	if err := checkMembers(in.Body.IDs); err != nil {
		return nil, err
	}
	key, err := s.slotKey(ctx, in.SlotPath)
	if err != nil {
		return nil, err
	}
	want, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	var secret []byte
	if err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		secret, err = state.Secret(r)
		return err
	}); err != nil {
		return nil, err
	}
	op := &statepb.PutGroupMembers{Domain: string(key.Domain), Slug: string(key.Slug), Slot: in.Slot, Expected: want}
	for _, m := range state.HashMembers(secret, in.Body.IDs) {
		op.Members = append(op.Members, m[:]...)
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/live-codes/slots/members", in.Domain, in.Slug, fmt.Sprint(in.Slot), in.IfMatch, string(in.RawBody))
	_, done, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_PutGroupMembers{PutGroupMembers: op}})
	refused, isRefused := errors.AsType[*state.RefusedError](err)
	if err != nil && (!isRefused || refused.Refusal != statepb.Refusal_REFUSAL_NOT_FOUND) {
		return nil, err
	}
	l, _, d, missing := s.findSlot(ctx, in.SlotPath)
	if err := cmp.Or(missing, err); err != nil {
		return nil, err
	}
	body, err := s.showSlot(ctx, d, l, in.Slot)
	return &endpoint.Output[slotView]{Status: done.Status, ETag: endpoint.ETag(l.Revision), Behind: done.Behind, Body: body}, err
}

// checkMembers refuses invalid ids and numbers that identify a person to anybody: those of mobile
// phones and identity cards.
func checkMembers(ids []string) error {
	plain := make([]string, len(ids))
	ownNumbers := false // some id is as long as an identity card's number but is none: so others may be none either
	for i, id := range ids {
		plain[i] = strings.Map(func(r rune) rune {
			if unicode.IsSpace(r) || unicode.Is(unicode.Pd, r) {
				return -1
			}
			return r
		}, id)
		ownNumbers = ownNumbers || len(id) == cardDigits && strings.Trim(id, "0123456789") == "" && !isCard(id)
	}
	for i, id := range ids {
		field := fmt.Sprintf("ids[%d]", i)
		switch {
		case id == "" || len(id) > maxMemberID:
			return endpoint.FieldProblem(http.StatusUnprocessableEntity, field, "", "is not an id; use 1 to 128 bytes")
		case phone.MatchString(plain[i]), isCard(plain[i]) && !ownNumbers:
			return endpoint.FieldProblem(http.StatusUnprocessableEntity, field, "", "looks like a phone or identity card number; use an id that does not identify the person to others")
		}
	}
	return nil
}

// cardDigits is the length of a Chinese identity card number: six digits for the district, eight
// for the date of birth, three for a sequence number and a check digit.
const cardDigits = 18

func isCard(number string) bool {
	if len(number) != cardDigits {
		return false
	}
	sum, weight := 0, 1
	for i := cardDigits - 1; i >= 0; i-- {
		digit := int(number[i]) - '0'
		if i == cardDigits-1 && (number[i] == 'X' || number[i] == 'x') {
			digit = 10
		} else if digit < 0 || digit > 9 {
			return false
		}
		sum, weight = sum+digit*weight, weight*2%11
	}
	born, err := time.Parse("20060102", number[6:14])
	return sum%11 == 1 && err == nil && born.Year() >= 1900 && born.Before(time.Now())
}
