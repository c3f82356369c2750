package filters

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/blocklist"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type patchBlocklistInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the list's current ETag."`
	DryRun  bool   `query:"dry_run" doc:"Report which links would be affected without changing anything."`
	Body    struct {
		Action    catalog.Optional[string] `json:"action,omitempty" doc:"Response to visits to the links that the list blocks: refuse (a 403 page) or ban (a 451 page)."`
		Reason    catalog.Optional[string] `json:"reason,omitempty" doc:"Reason shown on the page, at most 200 characters."`
		Source    catalog.Optional[string] `json:"source,omitempty" doc:"Where the list comes from, for display."`
		Add       []string                 `json:"add,omitempty" maxItems:"1000" doc:"Entries to add: hosts (which include all their subdomains), URLs or hashes of URLs."`
		Remove    []string                 `json:"remove,omitempty" maxItems:"1000" doc:"Entries to remove."`
		AddReason catalog.Optional[string] `json:"add_reason,omitempty" doc:"Reason shown on the page for the entries in \"add\", at most 200 characters; default: their current reason, or the list's if they have none."`
	}
	RawBody []byte
}

type patchBlocklistOutput = endpoint.Output[editedBlocklist]

type editedBlocklist struct {
	BlocklistBody
	Effect *blocklist.BlockEffect `json:"effect,omitempty" doc:"Affected links, in a dry run."`
}

func (s *Service) registerBlocklistEdits(to *endpoint.Operations) {
	patch := endpoint.Operation(
		"edit-blocklist", "PATCH /v1/blocklists/{name}", "blocklists",
		"Add or remove block list entries",
	)
	patch.Description = "If the list does not exist, it is created. All links to an entry are blocked until the entry is removed, including links created later."
	endpoint.Register(to, patch, s.editBlocklist)
	entries := endpoint.Operation(
		"list-blocklist-entries", "GET /v1/blocklists/{name}/entries", "blocklists",
		"List the entries that were added individually",
	)
	entries.Description = "Sorted by name, each with the reason, the time and who added it. Entries that were uploaded as part of a whole list are not included; GET /v1/blocked finds the list that contains a URL."
	endpoint.Register(to, entries, s.listBlocklistEntries)
}

// editBlocklist changes some entries of a list, and its settings.
func (s *Service) editBlocklist(ctx context.Context, in *patchBlocklistInput) (*patchBlocklistOutput, error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	edits, notes, err := in.parts()
	if err != nil {
		return nil, err
	}
	if in.DryRun {
		return s.tryBlocklist(ctx, in, edits)
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PATCH /v1/blocklists", in.Name, in.IfMatch, string(in.RawBody))
	outcome, err := s.ProposeUpdate(ctx, request, expected, func() ([]*statepb.Operation, error) {
		edit, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*statepb.EditBlocklist, error) {
			return in.edit(r, edits)
		})
		if err != nil {
			return nil, err
		}
		edit.Notes = notes
		edit.Reason = in.Body.AddReason.Value
		edit.Expected = cmp.Or(expected, edit.Expected)
		return []*statepb.Operation{editOperation(edit)}, nil
	})
	if err != nil {
		return nil, err
	}
	if err := state.Refused(outcome); err != nil {
		return nil, err
	}
	shown, err := s.getBlocklist(ctx, &in.NamePath)
	if err != nil {
		return nil, err
	}
	result := s.Finish(ctx, request, feed.ToRevision(outcome.GetRevision()))
	result.ETag = shown.ETag
	return endpoint.Answer(result, editedBlocklist{BlocklistBody: shown.Body}), nil
}

func editOperation(edit *statepb.EditBlocklist) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_EditBlocklist{EditBlocklist: edit}}
}

// tryBlocklist returns the effect that an edit would have.
func (s *Service) tryBlocklist(
	ctx context.Context, in *patchBlocklistInput, edits []*statepb.PartEdit,
) (*patchBlocklistOutput, error) {
	var body editedBlocklist
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		edit, err := in.edit(r, edits)
		if err != nil {
			return err
		}
		change, _, err := state.EditedBlocklist(r, edit)
		if err != nil {
			return err
		}
		body.BlocklistBody, err = showUnsaved(change.List)
		if err != nil {
			return err
		}
		body.Effect, err = s.effectOf(ctx, r, change)
		return err
	})
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, body), err
}

// edit returns the change that a request makes to the list as it is in a view.
func (in *patchBlocklistInput) edit(r raftstore.Reader, edits []*statepb.PartEdit) (*statepb.EditBlocklist, error) {
	stored, err := state.GetBlocklist(r, in.Name)
	if err != nil {
		return nil, err
	}
	if stored == nil {
		stored = &state.Blocklist{}
	}
	if file, isFromFile := strings.CutPrefix(stored.GetSource(), blocklist.FileSource); isFromFile {
		return nil, endpoint.Problem(http.StatusConflict,
			fmt.Sprintf("the list %s is managed in the file %s; change it there, or use another list", in.Name, file))
	}
	settings := &statepb.Blocklist{
		Name: in.Name, Ban: stored.GetBan(), Reason: stored.GetReason(), Source: stored.GetSource(),
	}
	if in.Body.Action.Given {
		settings.Ban = in.Body.Action.Value == blocklist.Banned
	}
	in.Body.Reason.Set(&settings.Reason)
	in.Body.Source.Set(&settings.Source)
	return &statepb.EditBlocklist{List: settings, Expected: feed.FromRevision(stored.Revision), Parts: edits}, nil
}

// parts checks the body and returns the changes of the list's parts, and the notes of entries that are added.
func (in *patchBlocklistInput) parts() ([]*statepb.PartEdit, []*statepb.BlockNote, error) {
	action := in.Body.Action
	if action.Given && action.Value != blocklist.Banned && action.Value != blocklist.Refused {
		return nil, nil, endpoint.InvalidField("action", action.Value, "must be refuse or ban")
	}
	err := cmp.Or(
		cleanText("reason", &in.Body.Reason.Value),
		cleanText("source", &in.Body.Source.Value),
		cleanText("add_reason", &in.Body.AddReason.Value),
	)
	if err != nil {
		return nil, nil, err
	}
	added, notes, err := blocklist.ParseEntries("add", in.Body.Add)
	if err != nil {
		return nil, nil, err
	}
	removed, _, err := blocklist.ParseEntries("remove", in.Body.Remove)
	if err != nil {
		return nil, nil, err
	}
	return blocklist.Edits(added, removed), notes, nil
}

// effectOf finds the links that a change of a block list would affect.
func (s *Service) effectOf(
	ctx context.Context, r raftstore.Reader, change *state.BlocklistChange,
) (*blocklist.BlockEffect, error) {
	set, err := s.Catalog.Blocked(r)
	if err != nil {
		return nil, err
	}
	return blocklist.EffectOf(ctx, r, set, change)
}
