package links

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strconv"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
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

type purgeLinkInput struct {
	LinkChange
	Release bool `query:"release" doc:"Free the slug for new links."`
}

type purgeTrashInput struct {
	endpoint.WriteInput
	Before    time.Time `query:"before" doc:"Only links that were deleted before this time; to purge them all, give the current time."`
	OlderThan string    `query:"older_than" pattern:"^[0-9]{1,9}$" patternDescription:"seconds" doc:"Only links that were deleted at least this many seconds ago. Use it instead of \"before\" if you retry requests with an Idempotency-Key, because the query then stays the same."`
	Domain    string    `query:"domain" doc:"Only links on this domain."`
	Release   bool      `query:"release" doc:"Free the slugs for new links."`
	DryRun    bool      `query:"dry_run" doc:"Report how many links would be purged, without purging them."`
}

// limit returns the time before which links must have been deleted to be purged.
func (in *purgeTrashInput) limit() (time.Time, error) {
	switch {
	case in.Before.IsZero() == (in.OlderThan == ""):
		return time.Time{}, endpoint.InQuery(endpoint.FieldProblem(http.StatusUnprocessableEntity, "before", "", "or older_than must be specified, but not both"))
	case in.OlderThan == "":
		return in.Before, nil
	}
	seconds, err := strconv.Atoi(in.OlderThan)
	return time.Now().Add(-time.Duration(seconds) * time.Second), err
}

type purgeTrashOutput struct {
	Body struct {
		Purged int  `json:"purged" doc:"Number of links that were purged, or would be purged in a dry run."`
		DryRun bool `json:"dry_run"`
	}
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

// noLink returns the problem for a missing link, which says whether it was deleted.
func (s *Service) noLink(ctx context.Context, key link.Key) error {
	var trashed *state.Trashed
	if err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		trashed, err = state.GetTrashed(r, key)
		return err
	}); err != nil {
		return err
	}
	missing := endpoint.Problem(http.StatusNotFound, "there is no link "+key.String())
	switch {
	case trashed == nil:
		return missing
	case trashed.Purged:
		missing.Detail += ": it was deleted and purged; its slug is reserved"
	default:
		missing.Detail += ": it was deleted on " + trashed.DeletedAt.Format(time.RFC3339) + " and can be restored from the trash"
	}
	missing.Type = endpoint.SlugKept
	return missing
}

func (s *Service) listTrash(ctx context.Context, in *listTrashInput) (*listTrashOutput, error) {
	query, err := s.pageOf(ctx, in.LinkPage, in.LinkFilter)
	if err != nil {
		return nil, err
	}
	out := &listTrashOutput{}
	out.Body.Links = []trashedBody{}
	err = s.ReadAsAsked(in.Stale)(ctx, func(r raftstore.Reader) error {
		show, err := s.trashed(r)
		if err != nil {
			return err
		}
		for {
			links, next, err := state.ListTrash(r, query)
			for i := range links {
				out.Body.Links = append(out.Body.Links, show(&links[i]))
			}
			if err := errors.Join(err, ctx.Err()); err != nil || next == 0 {
				return err
			}
			if query.After = next; len(links) > 0 {
				out.Body.NextCursor = state.FormatID(next)
				return nil
			}
		}
	})
	return out, err
}

func (s *Service) getTrashed(ctx context.Context, in *getTrashedInput) (*endpoint.Output[trashedBody], error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	var l *state.Trashed
	var body trashedBody
	err = s.ReadAsAsked(in.Stale)(ctx, func(r raftstore.Reader) error {
		show, err := s.trashed(r)
		if err != nil {
			return err
		}
		if l, err = state.GetTrashed(r, key); err == nil && l != nil && !l.Purged {
			body = show(l)
		}
		return err
	})
	switch {
	case err != nil:
		return nil, err
	case l == nil || l.Purged:
		return nil, notTrashed(key)
	}
	return endpoint.Answer(endpoint.Found(l.Revision), body), nil
}

// trashed returns a function that converts links in the trash to what the API returns.
func (s *Service) trashed(r raftstore.Reader) (show func(*state.Trashed) trashedBody, err error) {
	view, err := s.Catalog.Read(r)
	if err != nil {
		return nil, err
	}
	days, err := state.TrashKept(r)
	return func(l *state.Trashed) trashedBody {
		body := trashedBody{LinkBody: ShowLink(view, l.Link), DeletedAt: l.DeletedAt, DeletedBy: l.DeletedBy, Deleter: view.Actors[l.DeletedBy]}
		if days > 0 {
			at := l.DeletedAt.Add(time.Duration(days) * 24 * time.Hour)
			body.PurgedAt = &at
		}
		return body
	}, err
}

func (s *Service) restoreLink(ctx context.Context, in *restoreLinkInput) (*LinkOutput, error) {
	key, expected, err := in.changed()
	if err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/links/restore", key.String(), in.IfMatch)
	out, w, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_RestoreLink{RestoreLink: &statepb.RestoreLink{
		Domain: string(key.Domain), Slug: string(key.Slug), Expected: expected,
	}}})
	if err != nil {
		return nil, err
	}
	d, err := s.LocalChecker(ctx) // this node has applied the change
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(w, ShowLink(d.View, state.ToLink(out.GetLink(), feed.ToRevision(out.GetRevision())))), nil
}

// purgeLink purges a link in the trash, unless it has just been restored.
func (s *Service) purgeLink(ctx context.Context, in *purgeLinkInput) (*endpoint.ChangeResult, error) {
	key, want, err := in.changed()
	if err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/trash/link", key.String(), in.IfMatch, strconv.FormatBool(in.Release))
	result, err := s.ProposeFor(ctx, r, 0, func() ([]*statepb.Operation, error) {
		var stored *state.Trashed
		err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
			stored, err = state.GetTrashed(r, key)
			return err
		})
		switch {
		case err != nil:
			return nil, err
		case stored == nil:
			return nil, notTrashed(key)
		}
		return []*statepb.Operation{{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{
			Domain: string(key.Domain), Slug: string(key.Slug), Expected: cmp.Or(want, feed.FromRevision(stored.Revision)), Release: in.Release, Purge: true,
		}}}}, nil
	})
	if err != nil {
		return nil, err
	}
	out := result.GetOutcomes()[0]
	if out.GetRefusal() == statepb.Refusal_REFUSAL_CHANGED && want == nil {
		return nil, notTrashed(key) // it has been restored in between
	}
	if err := state.Refused(out); err != nil {
		return nil, err
	}
	w := s.Finish(ctx, r, feed.ToRevision(out.GetRevision()))
	w.ETag = ""
	return &w, nil
}

func notTrashed(key link.Key) error {
	return endpoint.Problem(http.StatusNotFound, "there is no link "+key.String()+" in the trash")
}

// purgeTrash purges links in several commands. To complete an interrupted request, repeat it.
func (s *Service) purgeTrash(ctx context.Context, in *purgeTrashInput) (*purgeTrashOutput, error) {
	if grant := endpoint.CallerOf(ctx).Grant(); grant.See != nil || grant.Change != nil {
		return nil, endpoint.Problem(http.StatusForbidden, "only users who can change all of a domain's links can empty its trash; purge single links instead")
	}
	domains := endpoint.CallerOf(ctx).Grant().Domains
	if in.Domain != "" {
		domain, err := link.ParseDomain(in.Domain)
		if err != nil {
			return nil, err
		}
		if err := endpoint.CallerOf(ctx).Grant().Permit(string(domain)); err != nil {
			return nil, err
		}
		domains = []string{string(domain)}
	}
	before, err := in.limit()
	if err != nil {
		return nil, err
	}
	out := &purgeTrashOutput{}
	out.Body.DryRun = in.DryRun
	if in.DryRun {
		err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
			out.Body.Purged, err = state.CountTrash(r, before, domains)
			return err
		})
		if err != nil {
			return nil, err
		}
		return out, nil
	}
	purge := &statepb.PurgeTrash{Before: max(1, before.UnixNano()), Domains: domains, Release: in.Release}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "DELETE /v1/trash", in.Before.Format(time.RFC3339Nano), in.OlderThan, in.Domain, strconv.FormatBool(in.Release))
	for n := 0; ; n++ {
		result, err := s.ProposeFor(ctx, r, n, func() ([]*statepb.Operation, error) {
			return []*statepb.Operation{{Operation: &statepb.Operation_PurgeTrash{PurgeTrash: purge}}}, nil
		})
		if err != nil {
			return nil, err
		}
		step := result.GetOutcomes()[0]
		if err := state.Refused(step); err != nil {
			return nil, err
		}
		out.Body.Purged += int(step.GetPurged())
		if purge.After = step.GetNext(); purge.After == 0 {
			return out, nil
		}
	}
}

func (s *Service) getTrashRetention(ctx context.Context, _ *struct{}) (*trashRetentionOutput, error) {
	out := &trashRetentionOutput{}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		days, err := state.TrashKept(r)
		out.Body.Days = int(days)
		return err
	})
	return out, err
}

func (s *Service) putTrashRetention(ctx context.Context, in *putTrashRetentionInput) (*endpoint.Output[TrashRetention], error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/trash/retention", string(in.RawBody))
	_, w, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_KeepTrash{KeepTrash: &statepb.KeepTrash{Days: uint32(in.Body.Days)}}})
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return endpoint.Answer(w, in.Body), nil
}
