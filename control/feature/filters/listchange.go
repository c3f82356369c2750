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
	"suodi/control/feature/filters/guard"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/transfer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// savedList is a list after a change.
type savedList struct {
	ListBody
	Skipped int      `json:"skipped" doc:"Number of lines that were skipped because they are not valid entries."`
	Bad     []string `json:"bad" doc:"The first invalid lines, and what is wrong with them."`
	Warned
}

type putListInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	GuardInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the list's current ETag."`
	Kind    string `query:"kind" enum:"hosts,networks,words,slugs,parts" doc:"Kind of the entries; default: the list's current kind or, for a new list, the kind that fits most lines."`
	URL     string `query:"url" maxLength:"2048" doc:"Address to fetch the list from regularly, which can be on the nodes' own network. The body can then be empty."`
	Minutes int    `query:"minutes" minimum:"1" maximum:"10080" default:"60" doc:"Number of minutes between fetches."`
	RawBody []byte `contentType:"text/plain"`
}

type patchListInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	GuardInput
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
	GuardInput
	From int `query:"from" minimum:"1" doc:"Number of the oldest change to undo, together with all later changes; default: the last change. Undoing twice restores the current entries."`
}

// skippedLines are the lines of a text that are not entries.
type skippedLines struct {
	first []*safety.LineError
	more  int
}

func (s skippedLines) count() int { return len(s.first) + s.more }

func (s skippedLines) show() []string {
	shown := []string{}
	for _, line := range s.first {
		shown = append(shown, line.Error())
	}
	return shown
}

// check refuses a name or an address that a list cannot have. IsUnknown says that nothing tells of which kind it is.
func (in *putListInput) check(grant auth.Grant, isUnknown bool) error {
	if !list.Name.MatchString(in.Name) {
		return endpoint.InvalidField("name", in.Name,
			"must be lower-case letters, digits and _, because rules refer to it as lists.NAME")
	}
	if in.URL == "" {
		return nil
	}
	address, err := url.Parse(in.URL)
	switch {
	case !grant.Has(auth.Admin):
		return endpoint.Problem(http.StatusForbidden,
			"only admins can have lists fetched, because the address could be inside your own network")
	case err != nil || address.Scheme != "http" && address.Scheme != "https" || address.Host == "":
		return endpoint.InvalidField("url", in.URL, "must be an http or https address")
	case isUnknown:
		return endpoint.InvalidField("kind", "",
			"is required for a new list that is fetched: hosts, networks, words, slugs or parts")
	}
	return nil
}

// parseList returns the entries in a list's text, which must have some unless it is empty.
func parseList(kind list.Kind, text []byte) (*safety.List, skippedLines, error) {
	entries, first, more, err := kind.Parse(text)
	if err != nil {
		return nil, skippedLines{}, endpoint.Problem(http.StatusUnprocessableEntity, "the list has "+err.Error())
	}
	if len(entries.Hosts) == 0 && len(first) > 0 {
		return nil, skippedLines{}, endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf(
			"none of the lines is an entry of kind %s: %s. The list was not changed; to empty it, send an empty body",
			kind, first[0]))
	}
	return entries, skippedLines{first: first, more: more}, nil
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
	if kind == "" && stored != nil {
		kind = list.Kind(stored.GetKind())
	}
	if err := in.check(endpoint.CallerOf(ctx).Grant(), kind == "" && len(text) == 0); err != nil {
		return nil, err
	}
	if kind == "" {
		kind = list.Guess(text)
	}
	entries, skipped, err := parseList(kind, text)
	if err != nil {
		return nil, err
	}
	if kind == list.Parts {
		if err := s.admitter.CheckEdgesKnow("parts"); err != nil {
			return nil, err
		}
	}
	settings := &statepb.Blocklist{Name: state.ListName(in.Name), Kind: string(kind)}
	if in.URL != "" {
		settings.Url = in.URL
		settings.Minutes = uint32(in.Minutes)
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PUT /v1/lists", in.Name, in.IfMatch, in.Kind, in.URL, fmt.Sprint(in.Minutes), string(in.RawBody))
	check := s.Guard.For(in.GuardInput)
	put := &statepb.PutBlocklist{List: settings, Expected: expected}
	var revision link.Revision
	if in.URL != "" && len(in.RawBody) == 0 { // It keeps its entries until it is fetched.
		var outcome *statepb.Outcome
		edit := &statepb.EditBlocklist{List: settings, Expected: expected}
		outcome, _, err = s.Change(ctx, request, editOperation(edit))
		revision = feed.ToRevision(outcome.GetRevision())
	} else if err = s.assessList(ctx, check, in.Name, guard.Replacing(put, entries)); err == nil {
		revision, err = s.replaceBlocklist(ctx, request, put, entries)
	}
	if err != nil {
		return nil, err
	}
	saved := savedList{Skipped: skipped.count(), Bad: skipped.show(), Warned: check.Finish(ctx)}
	return s.answerSaved(ctx, request, in.Name, revision, saved)
}

// answerSaved answers with a list after the change that made a revision.
func (s *Service) answerSaved(
	ctx context.Context, request *endpoint.Request, name string, revision link.Revision, saved savedList,
) (*endpoint.Output[savedList], error) {
	shown, err := s.getList(ctx, &endpoint.NamePath{Name: name})
	if err != nil {
		return nil, err
	}
	result := s.Finish(ctx, request, revision)
	result.ETag = shown.ETag
	saved.ListBody = shown.Body
	return endpoint.Answer(result, saved), nil
}

// parseEntries returns the entries in a field of a request, and adds those that are not valid to the skipped ones.
func parseEntries(kind list.Kind, given []string, skipped *skippedLines) (*safety.List, error) {
	entries, first, more, err := kind.Parse([]byte(strings.Join(given, "\n")))
	if err != nil {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "the request has "+err.Error())
	}
	skipped.first = append(skipped.first, first...)
	skipped.more += more
	return entries, nil
}

// editableKind returns the kind of a list whose entries are changed here.
func (s *Service) editableKind(ctx context.Context, name string) (kind list.Kind, err error) {
	err = s.readList(ctx, name, func(open openList) error {
		kind = list.Kind(open.GetKind())
		if open.GetUrl() != "" {
			return endpoint.Problem(http.StatusConflict,
				fmt.Sprintf("the list %s is fetched from %s; change it there", name, open.GetUrl()))
		}
		return nil
	})
	return kind, err
}

func (s *Service) editList(ctx context.Context, in *patchListInput) (*endpoint.Output[savedList], error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	kind, err := s.editableKind(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	var skipped skippedLines
	added, err := parseEntries(kind, in.Body.Add, &skipped)
	if err != nil {
		return nil, err
	}
	removed, err := parseEntries(kind, in.Body.Remove, &skipped)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PATCH /v1/lists", in.Name, in.IfMatch, string(in.RawBody))
	check := s.Guard.For(in.GuardInput)
	outcome, err := s.ProposeUpdate(ctx, request, expected, func() ([]*statepb.Operation, error) {
		edit, err := s.listEdit(ctx, in.Name, added, removed)
		if err != nil {
			return nil, err
		}
		edit.Expected = cmp.Or(expected, edit.GetExpected())
		operation := editOperation(edit)
		return []*statepb.Operation{operation}, s.assessList(ctx, check, in.Name, guard.By(operation))
	})
	if err != nil {
		return nil, err
	}
	if err := state.Refused(outcome); err != nil {
		return nil, err
	}
	saved := savedList{Skipped: skipped.count(), Bad: skipped.show(), Warned: check.Finish(ctx)}
	return s.answerSaved(ctx, request, in.Name, feed.ToRevision(outcome.GetRevision()), saved)
}

// listEdit returns the edit of a list as it is now.
func (s *Service) listEdit(
	ctx context.Context,
	name string,
	added, removed *safety.List,
) (edit *statepb.EditBlocklist, err error) {
	err = s.readList(ctx, name, func(open openList) error {
		edit = &statepb.EditBlocklist{
			List:     open.Blocklist.Blocklist,
			Expected: feed.FromRevision(open.Revision),
			Parts:    blocklist.Edits(added, removed),
		}
		for _, entry := range added.Hosts {
			edit.Notes = append(edit.Notes, &statepb.BlockNote{Entry: []byte(entry)})
		}
		return checkEditedSize(open, added, removed)
	})
	return edit, err
}

// checkEditedSize refuses an edit after which a list of parts would be too long.
func checkEditedSize(open openList, added, removed *safety.List) error {
	if list.Kind(open.GetKind()) != list.Parts {
		return nil
	}
	entries, err := namedlist.Search(open.reader, open.Blocklist, "")
	if err != nil {
		return err
	}
	entries = slices.Compact(slices.Sorted(slices.Values(append(entries, added.Hosts...))))
	entries = slices.DeleteFunc(entries, func(entry string) bool { return slices.Contains(removed.Hosts, entry) })
	if err := list.Parts.CheckSize(entries); err != nil {
		return endpoint.Problem(http.StatusUnprocessableEntity, "the list would have "+err.Error())
	}
	return nil
}

func (s *Service) deleteList(ctx context.Context, in *endpoint.DeleteInput) (*endpoint.ChangeResult, error) {
	users, err := endpoint.Latest(ctx, s.Core, namedlist.Users)
	if err != nil {
		return nil, err
	}
	if filters := strings.Join(users[in.Name], ", "); filters != "" {
		return nil, endpoint.Problem(http.StatusConflict,
			fmt.Sprintf("the list %s is used by %s; change these rules first", in.Name, filters))
	}
	remove := func(name string, expected *feedpb.Revision) *statepb.Operation {
		return deleteBlocklist(state.ListName(name), expected)
	}
	return endpoint.DeleteOne(s.Core, "DELETE /v1/lists", remove)(ctx, in)
}

func (s *Service) undoList(ctx context.Context, in *undoListInput) (*endpoint.Output[savedList], error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/lists/undo", in.Name, fmt.Sprint(in.From))
	idempotency := request.Idempotency(ctx, 0)
	cached, err := s.CachedResult(ctx, request, idempotency)
	if err != nil {
		return nil, err
	}
	if cached != nil {
		return s.answerSaved(ctx, request, in.Name, lastRevision(cached), savedList{Bad: []string{}})
	}
	var operations []*statepb.Operation
	err = s.readList(ctx, in.Name, func(open openList) (err error) {
		operations, err = in.operations(open)
		return err
	})
	if err != nil {
		return nil, err
	}
	check := s.Guard.For(in.GuardInput)
	if err := s.assessList(ctx, check, in.Name, guard.Sending(operations)); err != nil {
		return nil, err
	}
	sender := blocklist.Replacement{Actor: endpoint.Actor(ctx), Owner: request.Owner, Idempotency: idempotency}
	revision, err := blocklist.Send(ctx, s.Backend, operations, sender)
	if err != nil {
		return nil, err
	}
	return s.answerSaved(ctx, request, in.Name, revision, savedList{Bad: []string{}, Warned: check.Finish(ctx)})
}

// operations returns what undoes the changes that a request names.
func (in *undoListInput) operations(open openList) ([]*statepb.Operation, error) {
	changes, err := state.ListChanges(open.reader, open.GetName())
	if err != nil {
		return nil, err
	}
	isOldestUndone := func(change state.ListChange) bool { return in.From == 0 || int(change.Number) == in.From }
	at := slices.IndexFunc(changes, isOldestUndone)
	switch {
	case open.GetUrl() != "":
		return nil, endpoint.Problem(http.StatusConflict, fmt.Sprintf(
			"the list %s is fetched from %s, so the next fetch would undo this; correct it there, or replace the list without url",
			in.Name, open.GetUrl()))
	case at < 0:
		return nil, endpoint.Problem(http.StatusNotFound, fmt.Sprintf(
			"the list has no change %d; GET …/history lists the changes that are still kept", in.From))
	case changes[at].GetBefore() == nil:
		return nil, endpoint.Problem(http.StatusConflict,
			"this change created the list, so there is nothing to go back to; delete the list instead")
	}
	return state.UndoList(open.reader, open.Blocklist, changes[at])
}
