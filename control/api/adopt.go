package api

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

var (
	errCannotAdopt = problem(http.StatusForbidden, "you cannot adopt this, because you cannot change all of its links or see their figures; ask an owner")
	errPausedPage  = problem(http.StatusNotFound, "this page is no longer shared for now; it is paused until somebody resumes it; ask the team that it comes from")
)

// campaignPlaceBody is a campaign's place as the API returns it.
type campaignPlaceBody struct {
	Domain  string `json:"domain,omitempty" doc:"Absent: any domain."`
	Space   string `json:"space,omitempty" doc:"Absent: any space, or none."`
	Partial bool   `json:"partial,omitempty" doc:"Only the links there that its creator could change count."`
}

func showPlace(reach *auth.Reach) campaignPlaceBody {
	bounds := reach.Bounds()
	return campaignPlaceBody{Domain: bounds.Domain, Space: bounds.Space, Partial: !reach.Contains(bounds)}
}

// mandated is an object that acts later with its authors' rights.
type mandated[T any] interface {
	*T
	GetName() string
	Mandate() state.Mandate
}

// judged is such an object with the verdict on its mandate.
type judged[T any] struct {
	object   *T
	name     string
	orphaned bool // it is paused until somebody adopts it
}

// GetName returns the object's name, by which lists are paged.
func (j judged[T]) GetName() string { return j.name }

func judge[T any, M mandated[T]](mandates *state.Mandates, object M) (*judged[T], error) {
	holds, err := mandates.Holds(object.Mandate())
	if err != nil {
		return nil, err
	}
	return &judged[T]{object: object, name: object.GetName(), orphaned: !holds}, nil
}

func judgeAll[T any, M mandated[T]](mandates *state.Mandates, objects []T) ([]judged[T], error) {
	all := make([]judged[T], len(objects))
	for i := range objects {
		one, err := judge(mandates, M(&objects[i]))
		if err != nil {
			return nil, err
		}
		all[i] = *one
	}
	return all, nil
}

// adoption returns the operation that adopts an object of a kind, such as "campaign".
func adoption(kind, summary string) huma.Operation {
	op := operation("adopt-"+kind, http.MethodPost, "/v1/"+kind+"s/{name}/adopt", summary, kind+"s")
	op.Description = "It acts only while whoever created it and whoever last changed it still have the rights for that, with the tokens that they used. You take the place of both."
	return op
}

type adoptInput struct {
	NamePath
	WriteInput
}

// adoptOne makes the caller the author of what check returns, and answers with what get does.
func adoptOne[Shown any](
	s *service,
	check func(ctx context.Context, r raftstore.Reader, name string) ([]*statepb.Adopt, error),
	get func(context.Context, *NamePath) (*output[Shown], error),
) func(context.Context, *adoptInput) (*output[Shown], error) {
	return func(ctx context.Context, in *adoptInput) (*output[Shown], error) {
		build := func() (operations []*statepb.Operation, err error) {
			err = s.backend.ReadLatest(ctx, func(r raftstore.Reader) error {
				adoptions, err := check(ctx, r, in.Name)
				for _, adopt := range adoptions {
					operations = append(operations, &statepb.Operation{Operation: &statepb.Operation_Adopt{Adopt: adopt}})
				}
				return err
			})
			return operations, err
		}
		result, err := s.propose(ctx, newRequest(in.WriteInput, http.StatusOK, callerOf(ctx).operation, in.Name), 0, build)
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
