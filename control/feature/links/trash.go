package links

import (
	"context"
	"errors"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// trashedBody is a link in the trash as the API returns it.
type trashedBody struct {
	LinkBody
	DeletedAt time.Time  `json:"deleted_at"`
	DeletedBy string     `json:"deleted_by" doc:"Id of the user or token that deleted it."`
	Deleter   string     `json:"deleted_by_name,omitempty" doc:"Name of the user or token, even after removal; absent: the name has been erased."`
	PurgedAt  *time.Time `json:"purged_at" doc:"When it will be purged automatically; null: never."`
}

type listTrashInput struct {
	LinkFilter
	LinkPage
	Stale string `query:"stale" enum:"ok" doc:"ok: accept this node's copy, which may be stale."`
}

type listTrashOutput struct {
	Body struct {
		Links      []trashedBody `json:"links" doc:"Most recently deleted first, as they were when deleted. A page may be short without being the last; an empty one is the last."`
		NextCursor string        `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

type getTrashedInput struct {
	LinkPath
	Stale string `query:"stale" enum:"ok" doc:"ok: accept this node's copy, which may be stale."`
}

type restoreLinkInput struct {
	LinkChange
}

// TrashRetention is how long links stay in the trash.
type TrashRetention struct {
	Days int `json:"days" minimum:"0" maximum:"36500" doc:"Days after which a deleted link is purged automatically; 0: never. Its slug stays reserved."`
}

type trashRetentionOutput struct {
	Body TrashRetention
}

type putTrashRetentionInput struct {
	endpoint.WriteInput
	Body    TrashRetention
	RawBody []byte
}

func (s *Service) registerTrash(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-trash", "GET /v1/trash", "links",
		"List the links in the trash, most recently deleted first",
	), s.listTrash)
	endpoint.Register(to, endpoint.Operation(
		"get-trashed-link", "GET /v1/trash/{domain}/{slug}", "links",
		"Show a link in the trash",
	), s.getTrashed)
	purgeOne := endpoint.Operation(
		"purge-link", "DELETE /v1/trash/{domain}/{slug}", "links",
		"Purge a link in the trash",
	)
	purgeOne.Description = "Deletes the link permanently. Its slug stays reserved unless release is set. Responds with 404 if the link is not in the trash, for example because it has just been restored."
	purgeOne.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, purgeOne, s.purgeLink)
	purge := endpoint.Operation(
		"purge-trash", "DELETE /v1/trash", "links",
		"Purge links deleted before a given time",
	)
	purge.Description = "Purged links cannot be restored. Their slugs stay reserved unless release is set."
	endpoint.Register(to, purge, s.purgeTrash)
	endpoint.Register(to, endpoint.Operation(
		"restore-link", "POST /v1/links/{domain}/{slug}/restore", "links",
		"Restore a link from the trash",
	), s.restoreLink)
	endpoint.Register(to, endpoint.Operation(
		"get-trash-retention", "GET /v1/trash/retention", "links",
		"Show how long links stay in the trash",
	), s.getTrashRetention)
	endpoint.Register(to, endpoint.Operation(
		"put-trash-retention", "PUT /v1/trash/retention", "links",
		"Set how long links stay in the trash",
	), s.putTrashRetention)
}

func (s *Service) listTrash(ctx context.Context, in *listTrashInput) (*listTrashOutput, error) {
	query, err := s.pageOf(ctx, in.LinkPage, in.LinkFilter)
	if err != nil {
		return nil, err
	}
	out := &listTrashOutput{}
	out.Body.Links = []trashedBody{}
	err = s.ReadAsAsked(in.Stale)(ctx, func(r raftstore.Reader) error {
		trash, err := s.readTrashView(r)
		if err != nil {
			return err
		}
		page, next, err := trashPage(ctx, r, query)
		for i := range page {
			out.Body.Links = append(out.Body.Links, trash.show(&page[i]))
		}
		if next != 0 {
			out.Body.NextCursor = state.FormatID(next)
		}
		return err
	})
	return out, err
}

// trashPage reads the trash until some links match, and returns where the next page begins; 0: there is none.
func trashPage(ctx context.Context, r raftstore.Reader, query state.LinkQuery) ([]state.Trashed, uint64, error) {
	for {
		page, next, err := state.ListTrash(r, query)
		if err := errors.Join(err, ctx.Err()); err != nil {
			return nil, 0, err
		}
		if len(page) > 0 || next == 0 {
			return page, next, nil
		}
		query.After = next
	}
}

func (s *Service) getTrashed(ctx context.Context, in *getTrashedInput) (*endpoint.Output[trashedBody], error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	var body trashedBody
	err = s.ReadAsAsked(in.Stale)(ctx, func(r raftstore.Reader) error {
		trash, err := s.readTrashView(r)
		if err != nil {
			return err
		}
		trashed, err := state.GetTrashed(r, key)
		if err != nil {
			return err
		}
		if trashed == nil || trashed.Purged {
			return notTrashed(key)
		}
		body = trash.show(trashed)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(endpoint.Found(body.Revision), body), nil
}

// trashView is what is needed to show links in the trash.
type trashView struct {
	view      *catalog.View
	retention time.Duration // 0: links stay for ever
}

func (s *Service) readTrashView(r raftstore.Reader) (trashView, error) {
	view, err := s.Catalog.Read(r)
	if err != nil {
		return trashView{}, err
	}
	days, err := state.TrashKept(r)
	return trashView{view: view, retention: time.Duration(days) * 24 * time.Hour}, err
}

func (t trashView) show(trashed *state.Trashed) trashedBody {
	body := trashedBody{
		LinkBody:  ShowLink(t.view, trashed.Link),
		DeletedAt: trashed.DeletedAt,
		DeletedBy: trashed.DeletedBy,
		Deleter:   t.view.Actors[trashed.DeletedBy],
	}
	if t.retention > 0 {
		body.PurgedAt = new(trashed.DeletedAt.Add(t.retention))
	}
	return body
}

func (s *Service) restoreLink(ctx context.Context, in *restoreLinkInput) (*LinkOutput, error) {
	key, want, err := in.target()
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/links/restore", key.String(), in.IfMatch)
	restore := &statepb.RestoreLink{Domain: string(key.Domain), Slug: string(key.Slug), Expected: want}
	op := &statepb.Operation{Operation: &statepb.Operation_RestoreLink{RestoreLink: restore}}
	outcome, result, err := s.Change(ctx, request, op)
	if err != nil {
		return nil, err
	}
	checker, err := s.LocalChecker(ctx) // This node has applied the change.
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(result, showOutcome(checker.View, outcome)), nil
}

func notTrashed(key link.Key) error {
	return endpoint.Problem(http.StatusNotFound, "there is no link "+key.String()+" in the trash")
}

func (s *Service) getTrashRetention(ctx context.Context, _ *struct{}) (*trashRetentionOutput, error) {
	days, err := endpoint.Latest(ctx, s.Core, state.TrashKept)
	return &trashRetentionOutput{Body: TrashRetention{Days: int(days)}}, err
}

func (s *Service) putTrashRetention(
	ctx context.Context, in *putTrashRetentionInput,
) (*endpoint.Output[TrashRetention], error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/trash/retention", string(in.RawBody))
	keep := &statepb.KeepTrash{Days: uint32(in.Body.Days)}
	op := &statepb.Operation{Operation: &statepb.Operation_KeepTrash{KeepTrash: keep}}
	result, err := s.ChangeWithoutBody(ctx, request, op)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(*result, in.Body), nil
}
