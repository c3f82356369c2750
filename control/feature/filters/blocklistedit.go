package filters

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/blocklist"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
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
	want, err := endpoint.IfMatch(in.IfMatch)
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
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PATCH /v1/blocklists", in.Name, in.IfMatch, string(in.RawBody))
	out, err := s.ProposeUpdate(ctx, r, want, func() ([]*statepb.Operation, error) {
		var op *statepb.EditBlocklist
		err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
			op, err = in.operation(r, edits)
			return err
		})
		if err != nil {
			return nil, err
		}
		op.Notes, op.Reason = notes, in.Body.AddReason.Value
		if want != nil {
			op.Expected = want
		}
		return []*statepb.Operation{{Operation: &statepb.Operation_EditBlocklist{EditBlocklist: op}}}, nil
	})
	if err != nil {
		return nil, err
	}
	if err := state.Refused(out); err != nil {
		return nil, err
	}
	shown, err := s.getBlocklist(ctx, &in.NamePath)
	if err != nil {
		return nil, err
	}
	w := s.Finish(ctx, r, feed.ToRevision(out.GetRevision()))
	w.ETag = shown.ETag
	return endpoint.Answer(w, editedBlocklist{BlocklistBody: shown.Body}), nil
}

// tryBlocklist returns the effect that an edit would have.
func (s *Service) tryBlocklist(ctx context.Context, in *patchBlocklistInput, edits []*statepb.PartEdit) (*patchBlocklistOutput, error) {
	var body editedBlocklist
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		op, err := in.operation(r, edits)
		if err != nil {
			return err
		}
		change, _, err := state.EditedBlocklist(r, op)
		if err != nil {
			return err
		}
		if body.BlocklistBody, err = showBlocklist(&catalog.View{}, &state.Blocklist{Blocklist: change.List}); err != nil {
			return err
		}
		body.Effect, err = s.effectOf(ctx, r, change)
		return err
	})
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, body), nil
}

// operation returns the edit of the list's version in a view.
func (in *patchBlocklistInput) operation(r raftstore.Reader, edits []*statepb.PartEdit) (*statepb.EditBlocklist, error) {
	stored, err := state.GetBlocklist(r, in.Name)
	if err != nil {
		return nil, err
	}
	list, at := &statepb.Blocklist{Name: in.Name}, link.Revision{}
	if stored != nil {
		if file, fromFile := strings.CutPrefix(stored.GetSource(), blocklist.FileSource); fromFile {
			return nil, endpoint.Problem(http.StatusConflict, fmt.Sprintf("the list %s is managed in the file %s; change it there, or use another list", in.Name, file))
		}
		list.Ban, list.Reason, list.Source, at = stored.GetBan(), stored.GetReason(), stored.GetSource(), stored.Revision
	}
	if in.Body.Action.Given {
		list.Ban = in.Body.Action.Value == "ban"
	}
	in.Body.Reason.Set(&list.Reason)
	in.Body.Source.Set(&list.Source)
	return &statepb.EditBlocklist{List: list, Expected: feed.FromRevision(at), Parts: edits}, nil
}

// parts checks the body and returns the changes of the list's parts, and the notes of
// entries that are added.
func (in *patchBlocklistInput) parts() (edits []*statepb.PartEdit, notes []*statepb.BlockNote, err error) {
	if action := in.Body.Action; action.Given && action.Value != blocklist.Banned && action.Value != blocklist.Refused {
		return nil, nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "action", action.Value, "must be refuse or ban")
	}
	for field, text := range map[string]*string{"reason": &in.Body.Reason.Value, "source": &in.Body.Source.Value, "add_reason": &in.Body.AddReason.Value} {
		var wrong *link.FieldError
		if *text, wrong = link.CleanText(field, *text, link.MaxTitle); wrong != nil {
			return nil, nil, wrong
		}
	}
	add, notes, err := blocklist.ParseEntries("add", in.Body.Add)
	if err != nil {
		return nil, nil, err
	}
	remove, _, err := blocklist.ParseEntries("remove", in.Body.Remove)
	if err != nil {
		return nil, nil, err
	}
	return blocklist.Edits(add, remove), notes, nil
}

// effectOf finds the links that a change of a block list would affect.
func (s *Service) effectOf(ctx context.Context, r raftstore.Reader, change *state.BlocklistChange) (*blocklist.BlockEffect, error) {
	set, err := s.Catalog.Blocked(r)
	if err != nil {
		return nil, err
	}
	return blocklist.EffectOf(ctx, r, set, change)
}
