package people

import (
	"context"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// applicantBody is somebody who waits for an owner's approval.
type applicantBody struct {
	ID        string    `json:"id"`
	Provider  string    `json:"provider" doc:"Name of the provider at which they have signed in."`
	Name      string    `json:"name" doc:"What they call themselves there; anybody can choose any name."`
	Address   string    `json:"address,omitempty" doc:"Their e-mail address there."`
	Confirmed bool      `json:"address_confirmed" doc:"Whether the provider confirms that the address is theirs."`
	User      string    `json:"user,omitempty" doc:"Id of the user who has this address. If approved, they become that user, in place of any other account at the provider. Absent: they become a new user."`
	UserName  string    `json:"user_name,omitempty" doc:"Name of that user."`
	CreatedAt time.Time `json:"created_at" doc:"When they first signed in."`
}

type listApplicantsOutput struct {
	Body struct {
		Applicants []applicantBody `json:"applicants" doc:"The oldest first. Only the newest 100 are kept."`
	}
}

type applicantInput struct {
	endpoint.WriteInput
	ID string `path:"id" maxLength:"64" doc:"The applicant's id."`
}

func (s *Service) registerApplicants(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-applicants", "GET /v1/applicants", "providers",
		"List who has signed in at a provider and waits for approval",
	)
	endpoint.Register(to, list, endpoint.ListAll(s.Core, state.Applicants, showApplicant,
		func(out *listApplicantsOutput) *[]applicantBody { return &out.Body.Applicants }))

	approve := endpoint.Operation(
		"approve-applicant", "POST /v1/applicants/{id}/approve", "providers",
		"Let in somebody who waits for approval",
	)
	approve.Description = "A new user gets the roles that the provider's settings give to everybody, and can then sign in."
	endpoint.Register(to, approve, s.approveApplicant)

	remove := endpoint.Operation(
		"delete-applicant", "DELETE /v1/applicants/{id}", "providers",
		"Take somebody off the list of those who wait",
	)
	remove.DefaultStatus = http.StatusNoContent
	drop := endpoint.DeleteOne(s.Core, "DELETE /v1/applicants", deleteApplicant)
	endpoint.Register(to, remove, func(ctx context.Context, in *applicantInput) (*endpoint.ChangeResult, error) {
		return drop(ctx, &endpoint.DeleteInput{NamePath: endpoint.NamePath{Name: in.ID}, WriteInput: in.WriteInput})
	})
}

func deleteApplicant(name string, _ *feedpb.Revision) *statepb.Operation {
	remove := &statepb.DeleteApplicant{Name: name}
	return &statepb.Operation{Operation: &statepb.Operation_DeleteApplicant{DeleteApplicant: remove}}
}

func showApplicant(view *catalog.View, a *state.Applicant) (applicantBody, error) {
	return applicantBody{
		ID: a.GetName(), Provider: a.GetProvider(), Name: a.GetPerson(),
		Address: a.GetAddress(), Confirmed: a.GetAddressConfirmed(),
		User: a.GetUser(), UserName: view.Actors[a.GetUser()], CreatedAt: endpoint.Time(a.GetCreatedAt()),
	}, nil
}

func (s *Service) approveApplicant(ctx context.Context, in *applicantInput) (*endpoint.Output[userBody], error) {
	applicant, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*state.Applicant, error) {
		return state.GetApplicant(r, in.ID)
	})
	if err != nil {
		return nil, err
	}
	if applicant == nil {
		return nil, endpoint.Problem(http.StatusNotFound,
			"there is no applicant "+in.ID+"; GET /v1/applicants lists who waits")
	}
	// Storing the user with the account ends the wait.
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/applicants/approve", in.ID)
	return s.changeUser(ctx, request, userChange{
		find: func(r raftstore.Reader) (*state.User, error) { return account.Approved(r, applicant) },
		apply: func(user *statepb.User) error {
			account.Link(user, applicant.GetAccount())
			return nil
		},
	})
}

// noteApplicant puts somebody on the list of those who wait, and returns the answer for them.
func (s *Service) noteApplicant(ctx context.Context, approval *account.ApprovalError) error {
	caller := endpoint.CallerOf(ctx).AsApplicant()
	if err := s.LimitGuest(caller); err != nil {
		return err
	}
	approval.Applicant.Name = state.ApplicantName(approval.Applicant)
	put := &statepb.PutApplicant{Applicant: approval.Applicant}
	op := &statepb.Operation{Operation: &statepb.Operation_PutApplicant{PutApplicant: put}}
	if err := s.proposeOwn(endpoint.WithCaller(ctx, caller), op); err != nil {
		return err
	}
	return approval.Answer
}
