package filters

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/blocklist"
	"suodi/control/feature/transfer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// savedList is a list after a change.
type savedList struct {
	ListBody
	Skipped int      `json:"skipped" doc:"Number of lines that were skipped because they are not valid entries."`
	Bad     []string `json:"bad" doc:"The first invalid lines, and what is wrong with them."`
}

type putListInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the list's current ETag."`
	Kind    string `query:"kind" enum:"hosts,networks,words,slugs" doc:"Kind of the entries; default: the list's current kind or, for a new list, the kind that fits most lines."`
	URL     string `query:"url" maxLength:"2048" doc:"Address to fetch the list from regularly, which can be on the nodes' own network. The body can then be empty."`
	Minutes int    `query:"minutes" minimum:"1" maximum:"10080" default:"60" doc:"Number of minutes between fetches."`
	RawBody []byte `contentType:"text/plain"`
}

type patchListInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the list's current ETag."`
	Body    struct {
		Add    []string `json:"add,omitempty" maxItems:"10000" doc:"Entries to add."`
		Remove []string `json:"remove,omitempty" maxItems:"10000" doc:"Entries to remove."`
	}
	RawBody []byte
}

type undoListInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	From int `query:"from" minimum:"1" doc:"Number of the oldest change to undo, together with all later changes; default: the last change. Undoing twice restores the current entries."`
}

func (s *Service) putList(ctx context.Context, in *putListInput) (*endpoint.Output[savedList], error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	stored, err := s.storedList(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	text, err := transfer.DecodeText(in.RawBody)
	if err != nil {
		return nil, err
	}
	kind := list.Kind(in.Kind)
	switch {
	case kind == "" && stored != nil:
		kind = list.Kind(stored.GetKind())
	case kind == "":
		kind = list.Guess(text)
	}
	address, err := url.Parse(in.URL)
	switch {
	case !list.Name.MatchString(in.Name):
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "name", in.Name, "must be lower-case letters, digits and _, because rules refer to it as lists.NAME")
	case in.URL != "" && !endpoint.CallerOf(ctx).Grant().Has(auth.Admin):
		return nil, endpoint.Problem(http.StatusForbidden, "only admins can have lists fetched, because the address could be inside your own network")
	case err != nil || in.URL != "" && (address.Scheme != "http" && address.Scheme != "https" || address.Host == ""):
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "url", in.URL, "must be an http or https address")
	case in.URL != "" && in.Kind == "" && stored == nil && len(text) == 0:
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "kind", "", "is required for a new list that is fetched: hosts, networks, words or slugs")
	}
	entries, wrong, more, err := kind.Parse(text)
	switch {
	case err != nil:
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "the list has "+err.Error())
	case len(entries.Hosts) == 0 && len(wrong) > 0:
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf("none of the lines is an entry of kind %s: %s. The list was not changed; to empty it, send an empty body", kind, wrong[0]))
	}
	put := &statepb.PutBlocklist{List: &statepb.Blocklist{Name: state.ListName(in.Name), Kind: string(kind)}, Expected: expected}
	if in.URL != "" {
		put.List.Url, put.List.Minutes = in.URL, uint32(in.Minutes)
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/lists", in.Name, in.IfMatch, in.Kind, in.URL, fmt.Sprint(in.Minutes), string(in.RawBody))
	if in.URL != "" && len(in.RawBody) == 0 { // it keeps its entries until it is fetched
		out, _, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_EditBlocklist{EditBlocklist: &statepb.EditBlocklist{List: put.GetList(), Expected: expected}}})
		if err != nil {
			return nil, err
		}
		return s.listSaved(ctx, r, &in.NamePath, out.GetRevision(), wrong, more)
	}
	revision, err := s.replaceBlocklist(ctx, r, put, entries)
	if err != nil {
		return nil, err
	}
	return s.listSaved(ctx, r, &in.NamePath, feed.FromRevision(revision), wrong, more)
}

// listSaved answers with a list after a change.
func (s *Service) listSaved(ctx context.Context, r *endpoint.Request, name *endpoint.NamePath, revision *feedpb.Revision, wrong []*safety.LineError, more int) (*endpoint.Output[savedList], error) {
	shown, err := s.getList(ctx, name)
	if err != nil {
		return nil, err
	}
	w := s.Finish(ctx, r, feed.ToRevision(revision))
	w.ETag = shown.ETag
	saved := savedList{ListBody: shown.Body, Skipped: len(wrong) + more, Bad: []string{}}
	for _, line := range wrong {
		saved.Bad = append(saved.Bad, line.Error())
	}
	return endpoint.Answer(w, saved), nil
}

func (s *Service) editList(ctx context.Context, in *patchListInput) (*endpoint.Output[savedList], error) {
	want, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	var stored *state.Blocklist
	if err := s.readList(ctx, in.Name, func(_ raftstore.Reader, l *state.Blocklist, _ map[string]string) error {
		if stored = l; l.GetUrl() != "" {
			return endpoint.Problem(http.StatusConflict, fmt.Sprintf("the list %s is fetched from %s; change it there", in.Name, l.GetUrl()))
		}
		return nil
	}); err != nil {
		return nil, err
	}
	var parts [2]*safety.List
	var wrong []*safety.LineError
	more := 0
	for i, entries := range [][]string{in.Body.Add, in.Body.Remove} {
		var bad []*safety.LineError
		var others int
		if parts[i], bad, others, err = list.Kind(stored.GetKind()).Parse([]byte(strings.Join(entries, "\n"))); err != nil {
			return nil, endpoint.Problem(http.StatusUnprocessableEntity, "the request has "+err.Error())
		}
		wrong, more = append(wrong, bad...), more+others
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PATCH /v1/lists", in.Name, in.IfMatch, string(in.RawBody))
	out, err := s.ProposeUpdate(ctx, r, want, func() ([]*statepb.Operation, error) {
		now, err := s.storedList(ctx, in.Name)
		if err != nil || now == nil {
			return nil, cmp.Or[error](err, endpoint.Problem(http.StatusNotFound, "there is no list "+in.Name))
		}
		op := &statepb.EditBlocklist{List: now.Blocklist, Expected: cmp.Or(want, feed.FromRevision(now.Revision)), Parts: blocklist.Edits(parts[0], parts[1])}
		for _, entry := range parts[0].Hosts {
			op.Notes = append(op.Notes, &statepb.BlockNote{Entry: []byte(entry)})
		}
		return []*statepb.Operation{{Operation: &statepb.Operation_EditBlocklist{EditBlocklist: op}}}, nil
	})
	if err == nil {
		err = state.Refused(out)
	}
	if err != nil {
		return nil, err
	}
	return s.listSaved(ctx, r, &in.NamePath, out.GetRevision(), wrong, more)
}

func (s *Service) deleteList(ctx context.Context, in *endpoint.DeleteInput) (*endpoint.ChangeResult, error) {
	var users map[string][]string
	if err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		users, err = listUsers(r)
		return err
	}); err != nil {
		return nil, err
	}
	if len(users[in.Name]) > 0 {
		return nil, endpoint.Problem(http.StatusConflict, fmt.Sprintf("the list %s is used by %s; change these rules first", in.Name, strings.Join(users[in.Name], ", ")))
	}
	return endpoint.DeleteOne(s.Core, "DELETE /v1/lists", func(name string, expected *feedpb.Revision) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeleteBlocklist{DeleteBlocklist: &statepb.DeleteBlocklist{Name: state.ListName(name), Expected: expected}}}
	})(ctx, in)
}

func (s *Service) undoList(ctx context.Context, in *undoListInput) (*endpoint.Output[savedList], error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/lists/undo", in.Name, fmt.Sprint(in.From))
	id := r.Idempotency(ctx, 0)
	cached, err := s.CachedResult(ctx, r, id)
	if err != nil {
		return nil, err
	}
	revision := lastRevision(cached)
	if cached == nil {
		var operations []*statepb.Operation
		if err := s.readList(ctx, in.Name, func(r raftstore.Reader, l *state.Blocklist, _ map[string]string) error {
			changes, err := state.ListChanges(r, l.GetName())
			at := slices.IndexFunc(changes, func(c state.ListChange) bool { return in.From == 0 || int(c.Number) == in.From })
			switch {
			case err != nil:
				return err
			case l.GetUrl() != "":
				return endpoint.Problem(http.StatusConflict, fmt.Sprintf("the list %s is fetched from %s, so the next fetch would undo this; correct it there, or replace the list without url", in.Name, l.GetUrl()))
			case at < 0:
				return endpoint.Problem(http.StatusNotFound, fmt.Sprintf("the list has no change %d; GET …/history lists the changes that are still kept", in.From))
			case changes[at].GetBefore() == nil:
				return endpoint.Problem(http.StatusConflict, "this change created the list, so there is nothing to go back to; delete the list instead")
			}
			operations, err = state.UndoList(r, l, changes[at])
			return err
		}); err != nil {
			return nil, err
		}
		to, err := blocklist.Send(ctx, s.Backend, operations, blocklist.Replacement{Actor: endpoint.Actor(ctx), Owner: r.Owner, Idempotency: id})
		if err != nil {
			return nil, err
		}
		revision = feed.FromRevision(to)
	}
	return s.listSaved(ctx, r, &in.NamePath, revision, nil, 0)
}
