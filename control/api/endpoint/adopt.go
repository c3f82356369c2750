package endpoint

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// ErrCannotAdopt refuses to make somebody the author of what they could not have made.
var ErrCannotAdopt = Problem(http.StatusForbidden,
	"you cannot adopt this, because you cannot change all of its links or see their figures; ask an owner")

// ErrPausedPage is the answer to the readers of a page whose authors have lost their rights.
var ErrPausedPage = Problem(http.StatusNotFound,
	"this page is no longer shared for now; it is paused until somebody resumes it; ask the team that it comes from")

// CampaignPlaceBody is a campaign's place as the API returns it.
type CampaignPlaceBody struct {
	Domain  string `json:"domain,omitempty" doc:"Absent: any domain."`
	Space   string `json:"space,omitempty" doc:"Absent: any space, or none."`
	Partial bool   `json:"partial,omitempty" doc:"Only the links there that its creator could change count."`
}

// ShowPlace returns the place of a campaign that reaches some links.
func ShowPlace(reach *auth.Reach) CampaignPlaceBody {
	bounds := reach.Bounds()
	return CampaignPlaceBody{Domain: bounds.Domain, Space: bounds.Space, Partial: !reach.Contains(bounds)}
}

// mandated is an object that acts later with its authors' rights.
type mandated[T any] interface {
	*T
	GetName() string
	Mandate() state.Mandate
}

// MandateStatus is an object that acts later, with the verdict on its mandate.
type MandateStatus[T any] struct {
	Object   *T
	name     string
	Orphaned bool // it is paused until somebody adopts it
}

// GetName returns the object's name, by which lists are paged.
func (j MandateStatus[T]) GetName() string { return j.name }

// CheckMandate returns an object with whether its authors still have the rights that it needs.
func CheckMandate[T any, M mandated[T]](mandates *state.Mandates, object M) (*MandateStatus[T], error) {
	holds, err := mandates.Holds(object.Mandate())
	if err != nil {
		return nil, err
	}
	return &MandateStatus[T]{Object: object, name: object.GetName(), Orphaned: !holds}, nil
}

// CheckMandates is CheckMandate for each of some objects.
func CheckMandates[T any, M mandated[T]](mandates *state.Mandates, objects []T) ([]MandateStatus[T], error) {
	all := make([]MandateStatus[T], len(objects))
	for i := range objects {
		one, err := CheckMandate(mandates, M(&objects[i]))
		if err != nil {
			return nil, err
		}
		all[i] = *one
	}
	return all, nil
}

// AdoptOperation returns the operation that adopts an object of a kind, such as "campaign".
func AdoptOperation(kind, summary string) huma.Operation {
	op := Operation(
		"adopt-"+kind, "POST /v1/"+kind+"s/{name}/adopt", kind+"s",
		summary,
	)
	op.Description = "It acts only while whoever created it and whoever last changed it still have the rights for that, with the tokens that they used. You take the place of both."
	return op
}

type adoptInput struct {
	NamePath
	WriteInput
}

// AdoptOne makes the caller the author of what check returns, and answers with what get does.
func AdoptOne[Shown any](
	s *Core,
	check func(ctx context.Context, r raftstore.Reader, name string) ([]*statepb.Adopt, error),
	get GetFunc[Shown],
) func(context.Context, *adoptInput) (*Output[Shown], error) {
	return func(ctx context.Context, in *adoptInput) (*Output[Shown], error) {
		build := func() (operations []*statepb.Operation, err error) {
			err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
				adoptions, err := check(ctx, r, in.Name)
				for _, adopt := range adoptions {
					operation := &statepb.Operation{Operation: &statepb.Operation_Adopt{Adopt: adopt}}
					operations = append(operations, operation)
				}
				return err
			})
			return operations, err
		}
		request := NewRequest(in.WriteInput, http.StatusOK, CallerOf(ctx).operation, in.Name)
		result, err := s.ProposeFor(ctx, request, 0, build)
		if err != nil {
			return nil, err
		}
		for _, outcome := range result.GetOutcomes() {
			if err := state.Refused(outcome); err != nil {
				return nil, err
			}
		}
		return get(ctx, &in.NamePath)
	}
}
