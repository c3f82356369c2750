package transfer

import (
	"cmp"
	"context"
	"encoding/hex"
	"net/http"

	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/search"
	"suodi/raftstore"
)

type editInput struct {
	endpoint.WriteInput
	ID      string `query:"id" pattern:"^[a-z0-9-]{8,64}$" patternDescription:"8 to 64 lower-case letters, digits and hyphens" doc:"Id of the edit, for following its progress while it runs; generated if left out."`
	DryRun  bool   `query:"dry_run" doc:"Report what would change, without changing anything."`
	Body    editBody
	RawBody []byte
}

type undoEditInput struct {
	EditPath
	endpoint.WriteInput
	DryRun bool `query:"dry_run" doc:"Report what would change, without changing anything."`
}

// EditPath names one edit.
type EditPath struct {
	ID string `path:"id" doc:"The edit's id."`
}

type editOutput = endpoint.Output[editJob]

func (s *Service) registerEdits(to *endpoint.Operations) {
	create := endpoint.Operation(
		"edit-links", "POST /v1/edits", "links",
		"Change many links at once",
	)
	create.Description = "With dry_run, reports how many links would change and shows the first changes. The response is sent when all links are done; meanwhile GET /v1/edits/{id} shows the progress, and DELETE cancels it. " +
		"If some links cannot be changed, the others still are. Each change is in the link's history, and POST /v1/edits/{id}/undo reverts them all. " +
		"Links that need no change are left as they are, so you can complete an interrupted edit by sending it again."
	endpoint.Register(to, create, s.editLinks)
	endpoint.Register(to, endpoint.Operation(
		"undo-edit", "POST /v1/edits/{id}/undo", "links",
		"Revert an edit",
	), s.undoEdit)
	endpoint.Register(to, endpoint.Operation(
		"list-edits", "GET /v1/edits", "links",
		"List edits",
	), s.listEdits)
	endpoint.Register(to, endpoint.Operation(
		"get-edit", "GET /v1/edits/{id}", "links",
		"Show the progress or result of an edit",
	), s.getEdit)
	endpoint.Register(to, endpoint.Operation(
		"list-edit-problems", "GET /v1/edits/{id}/problems", "links",
		"List the links that an edit did not change",
	), s.listEditProblems)
	cancel := endpoint.Operation(
		"cancel-edit", "DELETE /v1/edits/{id}", "links",
		"Cancel an edit; links already changed stay changed",
	)
	cancel.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, cancel, s.cancelEdit)
}

// editLinks changes the links that a filter matches.
func (s *Service) editLinks(ctx context.Context, in *editInput) (*editOutput, error) {
	grant := endpoint.CallerOf(ctx).Grant()
	query, err := s.links.QueryOf(ctx, in.Body.Links)
	if err != nil {
		return nil, err
	}
	query.See = cmp.Or(grant.Change, query.See)
	summary, err := in.Body.summarize(in.RawBody)
	if err != nil {
		return nil, err
	}
	// The domains are part of the request's identity: from a token for other domains, the same
	// body selects other links.
	parts := append([]string{"POST /v1/edits", string(in.RawBody)}, grant.Domains...)
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, parts...)
	edit, err := s.newEdit(ctx, request, bulk.Edit{ID: in.ID, Summary: summary, DryRun: in.DryRun})
	if err != nil {
		return nil, err
	}
	edit.Query = query
	edit.Change = in.Body.change()
	edit.AsOf, err = in.Body.asOf()
	if err != nil {
		return nil, err
	}
	edit.Only, err = s.selectedKeys(ctx, &in.Body, query)
	if err != nil {
		return nil, err
	}
	edited, err := s.bulk.Edit(ctx, edit)
	if err != nil {
		return nil, err
	}
	return s.answerEdit(ctx, request, edited)
}

// maxIndexed is up to how many links are looked up one by one. More are found faster by reading all.
const maxIndexed = 200_000

// selectedKeys returns the links that an edit must look at: those that it names, or that the search index finds. It
// returns nil for all links, also if the index is incomplete or finds too many.
func (s *Service) selectedKeys(ctx context.Context, body *editBody, query state.LinkQuery) ([]link.Key, error) {
	if len(body.Only) > 0 {
		return body.namedKeys(endpoint.CallerOf(ctx).Grant())
	}
	if body.All {
		return nil, nil
	}
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]link.Key, error) {
		status, err := s.Search.Update(r)
		if err != nil || status != search.Ready {
			return nil, err
		}
		page, err := s.Search.Find(query, search.Newest, nil, maxIndexed)
		if err != nil || page.Next != nil {
			return nil, err
		}
		return state.KeysByID(r, page.IDs)
	})
}

func (s *Service) undoEdit(ctx context.Context, in *undoEditInput) (*editOutput, error) {
	job, err := s.findEdit(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	if job.DryRun || job.IsRunning() {
		return nil, endpoint.Problem(http.StatusConflict,
			"edit "+in.ID+" cannot be undone, because it is running or was a dry run; DELETE /v1/edits/{id} cancels a running edit")
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/edits/undo", in.ID)
	summary := "undo of " + in.ID + " (" + job.GetName() + ")"
	edit, err := s.newEdit(ctx, request, bulk.Edit{Summary: summary, DryRun: in.DryRun})
	if err != nil {
		return nil, err
	}
	edited, err := s.bulk.Undo(ctx, in.ID, edit)
	if err != nil {
		return nil, err
	}
	return s.answerEdit(ctx, request, edited)
}

// newEdit completes an edit with what follows from its request. An id that it lacks is derived from the idempotency
// key, if there is one, so that a retried request finds the job.
func (s *Service) newEdit(ctx context.Context, request *endpoint.Request, edit bulk.Edit) (bulk.Edit, error) {
	if request.Owner != "" {
		return edit, endpoint.Problem(http.StatusUnprocessableEntity,
			"bulk edits cannot belong to a declaration; leave out the Suodi-Owner header")
	}
	if edit.ID == "" && request.IdempotencyKey != "" && !edit.DryRun {
		edit.ID = hex.EncodeToString(request.Idempotency(ctx, 0).GetKey()[:16])
	}
	if edit.ID == "" {
		edit.ID = newJobID()
	}
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return edit, err
	}
	edit.Links = checker
	edit.Actor = endpoint.Actor(ctx)
	edit.Request = request.Digest[:]
	return edit, nil
}

func (s *Service) answerEdit(ctx context.Context, request *endpoint.Request, edited *bulk.Edited) (*editOutput, error) {
	body, err := s.showEdit(ctx, edited.Job)
	if err != nil {
		return nil, err
	}
	body.Changes = edited.First
	body.ReachesNobody, body.ReachesSome = edited.Unreached.Nobody, edited.Unreached.Some
	for _, warning := range edited.Unreached.First {
		warning.Text = endpoint.ToReader(ctx, warning.Text)
		body.Warnings = append(body.Warnings, warning)
	}
	if edited.DryRun {
		body.AsOf = edited.Looked.String()
		return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, body), nil
	}
	head, _, err := s.Backend.Fleet()
	if err != nil {
		return nil, err
	}
	result := s.Finish(ctx, request, head)
	result.ETag = "" // There is none for several links.
	return endpoint.Answer(result, body), nil
}
