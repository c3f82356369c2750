package transfer

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/search"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// editBody selects links and describes how to change them.
type editBody struct {
	Links  links.LinkFilter  `json:"links,omitempty" doc:"Selects the links that match all of these conditions."`
	Only   []string          `json:"only,omitempty" maxItems:"10000" uniqueItems:"true" doc:"Selects the links listed here, each as domain/slug; if \"links\" is also set, only those that match its conditions."`
	All    bool              `json:"all,omitempty" doc:"Selects every link. If it is not set, \"links\" or \"only\" must narrow the selection."`
	Set    catalog.LinkPatch `json:"set,omitempty" doc:"Fields and their new values, as when you PATCH a single link."`
	Add    bulk.WordLists    `json:"add,omitempty" doc:"Values to add to list fields, such as tags."`
	Remove bulk.WordLists    `json:"remove,omitempty" doc:"Values to remove from list fields, such as tags."`
	Move   *bulk.URLMove     `json:"move,omitempty" doc:"Replaces the beginning of every destination URL in the links."`
	Delete bool              `json:"delete,omitempty" doc:"Move the links to the trash; cannot be combined with other changes."`
	AsOf   string            `json:"as_of,omitempty" doc:"The value of as_of from a dry run: links created or changed since then are skipped."`
}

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
	),
		func(ctx context.Context, in *EditPath) (*editOutput, error) {
			job, err := s.findEdit(ctx, in.ID)
			if err != nil {
				return nil, err
			}
			body, err := s.showEdit(ctx, job)
			return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, body), err
		})
	endpoint.Register(to, endpoint.Operation(
		"list-edit-problems", "GET /v1/edits/{id}/problems", "links",
		"List the links that an edit did not change",
	), s.listEditProblems)
	cancel := endpoint.Operation(
		"cancel-edit", "DELETE /v1/edits/{id}", "links",
		"Cancel an edit; links already changed stay changed",
	)
	cancel.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, cancel, func(ctx context.Context, in *EditPath) (*struct{}, error) {
		if _, err := s.findEdit(ctx, in.ID); err != nil {
			return nil, err
		}
		err := s.bulk.Cancel(ctx, endpoint.Actor(ctx), in.ID)
		if refused, ok := errors.AsType[*state.RefusedError](err); ok && refused.Refusal == statepb.Refusal_REFUSAL_NO_IMPORT {
			return nil, endpoint.Problem(http.StatusConflict, "edit "+in.ID+" is not running")
		}
		return nil, err
	})
}

// editLinks changes the links that a filter matches.
func (s *Service) editLinks(ctx context.Context, in *editInput) (*editOutput, error) {
	query, err := s.links.QueryOf(ctx, in.Body.Links)
	if err != nil {
		return nil, err
	}
	if change := endpoint.CallerOf(ctx).Grant().Change; change != nil {
		query.See = change
	}
	summary, err := in.Body.check(in.RawBody)
	if err != nil {
		return nil, err
	}
	// The domains are part of the request's identity: from a token for other domains, the same
	// body selects other links.
	parts := append([]string{"POST /v1/edits", string(in.RawBody)}, endpoint.CallerOf(ctx).Grant().Domains...)
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, parts...)
	edit, err := s.newEdit(ctx, r, in.ID, summary, in.DryRun)
	if err != nil {
		return nil, err
	}
	if in.Body.AsOf != "" {
		if edit.AsOf, err = link.ParseRevision(in.Body.AsOf); err != nil {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "as_of", in.Body.AsOf, "is not a revision; specify the as_of from a dry run")
		}
	}
	edit.Query = query
	if edit.Only, err = in.Body.named(endpoint.CallerOf(ctx).Grant()); err != nil {
		return nil, err
	}
	if edit.Only == nil && !in.Body.All {
		if edit.Only, err = s.indexed(ctx, query); err != nil {
			return nil, err
		}
	}
	edit.Change = bulk.Change{Set: in.Body.Set, Add: in.Body.Add, Remove: in.Body.Remove, Move: in.Body.Move, Delete: in.Body.Delete}
	done, err := s.bulk.Edit(ctx, *edit)
	if err != nil {
		return nil, err
	}
	return s.answerEdit(ctx, r, done)
}

// maxIndexed is up to how many links are looked up one by one. More are found faster by reading all.
const maxIndexed = 200_000

// indexed returns the keys of the links that match a query; nil if the search index does not know all of
// them, or there are too many.
func (s *Service) indexed(ctx context.Context, query state.LinkQuery) (keys []link.Key, err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		status, err := s.Search.Update(r)
		if err != nil || status != search.Ready {
			return err
		}
		page, err := s.Search.Find(query, search.Newest, nil, maxIndexed)
		if err != nil || page.Next != nil {
			return err
		}
		keys, err = state.KeysByID(r, page.IDs)
		return err
	})
	return keys, err
}

func (s *Service) undoEdit(ctx context.Context, in *undoEditInput) (*editOutput, error) {
	job, err := s.findEdit(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	if job.DryRun || job.IsRunning() {
		return nil, endpoint.Problem(http.StatusConflict, "edit "+in.ID+" cannot be undone, because it is running or was a dry run; DELETE /v1/edits/{id} cancels a running edit")
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/edits/undo", in.ID)
	edit, err := s.newEdit(ctx, r, "", "undo of "+in.ID+" ("+job.GetName()+")", in.DryRun)
	if err != nil {
		return nil, err
	}
	done, err := s.bulk.Undo(ctx, in.ID, *edit)
	if err != nil {
		return nil, err
	}
	return s.answerEdit(ctx, r, done)
}

// newEdit returns an edit without its links and changes. Its id is derived from the idempotency
// key, if there is one, so that a retried request finds the job.
func (s *Service) newEdit(ctx context.Context, r *endpoint.Request, id, summary string, dryRun bool) (*bulk.Edit, error) {
	if r.Owner != "" {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "bulk edits cannot belong to a declaration; leave out the Suodi-Owner header")
	}
	if id == "" && r.IdempotencyKey != "" && !dryRun {
		id = hex.EncodeToString(r.Idempotency(ctx, 0).GetKey()[:16])
	}
	if id == "" {
		id = strings.ToLower(rand.Text())
	}
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	return &bulk.Edit{ID: id, Actor: endpoint.Actor(ctx), Request: r.Digest[:], Summary: summary, Links: checker, DryRun: dryRun}, nil
}

func (s *Service) answerEdit(ctx context.Context, r *endpoint.Request, done *bulk.Edited) (*editOutput, error) {
	body, err := s.showEdit(ctx, done.Job)
	if err != nil {
		return nil, err
	}
	body.Changes = done.First
	if done.DryRun {
		body.AsOf = done.Looked.String()
		return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, body), nil
	}
	head, _, err := s.Backend.Fleet()
	if err != nil {
		return nil, err
	}
	w := s.Finish(ctx, r, head)
	w.ETag = "" // there is none for several links
	return endpoint.Answer(w, body), nil
}

// named returns the links listed in Only; nil: none.
func (b *editBody) named(grant auth.Grant) (keys []link.Key, err error) {
	for _, name := range b.Only {
		domain, slug, _ := strings.Cut(name, "/")
		key := link.Key{}
		if key.Domain, err = link.ParseDomain(domain); err == nil {
			key.Slug, err = link.ParseSlug(slug)
		}
		if err != nil {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "only", name, "does not name a link; specify domain and slug, such as go.example.com/spring")
		}
		if err := grant.Permit(string(key.Domain)); err != nil {
			return nil, err
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// check refuses an edit that is contradictory or selects no links or changes, and returns a
// summary of a valid one.
func (b *editBody) check(raw []byte) (what string, err error) {
	var given struct {
		Links map[string]any
		Set   map[string]json.RawMessage
	}
	if err := json.Unmarshal(raw, &given); err != nil {
		return "", err
	}
	var which, how []string
	for _, name := range slices.Sorted(maps.Keys(given.Links)) {
		value := given.Links[name]
		if value == nil { // from an unset variable, for example: it must not select every link
			return "", endpoint.FieldProblem(http.StatusUnprocessableEntity, "links."+name, "null", "does not exclude any links; specify a value or leave it out")
		}
		if list, isList := value.([]any); value != "" && (!isList || len(list) > 0) {
			which = append(which, fmt.Sprintf("%s=%v", name, value))
		}
	}
	if len(b.Only) > 0 {
		which = append(which, fmt.Sprintf("%d named", len(b.Only)))
	}
	if len(which) == 0 && !b.All {
		return "", endpoint.FieldProblem(http.StatusUnprocessableEntity, "links", "", `must select some links; use "all": true for every link`)
	}
	if b.All && len(which) > 0 {
		return "", endpoint.FieldProblem(http.StatusUnprocessableEntity, "all", "", "selects every link; leave out `links` and `only`, which select some")
	}
	if b.All {
		which = []string{"all links"}
	}
	for name := range given.Set {
		if f := link.FieldNamed(name); name != "password" && (f == nil || f.Set != link.SetAlways) {
			return "", endpoint.FieldProblem(http.StatusUnprocessableEntity, "set."+name, "", "is not a field that can be changed")
		}
	}
	if len(given.Set) > 0 {
		how = append(how, "set "+strings.Join(slices.Sorted(maps.Keys(given.Set)), ", "))
	}
	for verb, words := range map[string]bulk.WordLists{"add": b.Add, "remove": b.Remove} {
		for _, list := range [][]string{words.Tags, words.Allow, words.Guard} {
			if len(list) > 0 {
				how = append(how, verb+" "+strings.Join(list, ", "))
			}
		}
	}
	slices.Sort(how)
	if b.Move != nil {
		if err := b.Move.Normalize(); err != nil {
			return "", err
		}
		how = append(how, "move "+b.Move.From+" to "+b.Move.To)
	}
	if b.Delete {
		if len(how) > 0 {
			return "", endpoint.FieldProblem(http.StatusUnprocessableEntity, "delete", "", "cannot be combined with other changes")
		}
		how = []string{"delete"}
	}
	if len(how) == 0 {
		return "", endpoint.FieldProblem(http.StatusUnprocessableEntity, "set", "", "must contain a change, unless you use add, remove, move or delete")
	}
	return strings.Join(which, " ") + ": " + strings.Join(how, "; "), nil
}
