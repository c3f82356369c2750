package filters

import (
	"cmp"
	"context"
	"encoding/hex"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// BlockedEntry is the reason and origin of an entry of a block list.
type BlockedEntry struct {
	Reason  string     `json:"reason" doc:"Reason shown on the page; empty: none."`
	AddedAt *time.Time `json:"added_at" doc:"When it was added individually; null: it was uploaded with the list."`
	AddedBy string     `json:"added_by" doc:"Id of the token that added it."`
}

// entryOf returns the entry of a note; one without a reason has its list's.
func entryOf(note *statepb.BlockNote, reason string) BlockedEntry {
	at := time.Unix(0, note.GetCreatedAt()).UTC()
	if note.GetReason() != "" {
		reason = note.GetReason()
	}
	return BlockedEntry{Reason: reason, AddedAt: &at, AddedBy: note.GetCreatedBy()}
}

// listedEntry is an entry in a list of entries.
type listedEntry struct {
	Entry string `json:"entry" doc:"A host (which includes its subdomains), a URL or the hash of a URL."`
	BlockedEntry
}

type listEntriesInput struct {
	endpoint.NamePath
	Cursor string `query:"cursor" doc:"next_cursor of the previous page."`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"Maximum number of entries per page."`
}

type listEntriesOutput struct {
	Body struct {
		Entries    []listedEntry `json:"entries"`
		NextCursor string        `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

func (s *Service) listBlocklistEntries(ctx context.Context, in *listEntriesInput) (*listEntriesOutput, error) {
	behind, err := hex.DecodeString(in.Cursor)
	if err != nil {
		return nil, endpoint.InvalidCursor(in.Cursor)
	}
	out := &listEntriesOutput{}
	out.Body.Entries = []listedEntry{}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		list, err := state.GetBlocklist(r, in.Name)
		if err != nil {
			return err
		}
		if list == nil {
			return endpoint.Problem(http.StatusNotFound, "there is no block list "+in.Name)
		}
		return state.BlockNotes(r, in.Name, behind, func(note *statepb.BlockNote) bool {
			if len(out.Body.Entries) == in.Limit {
				out.Body.NextCursor = hex.EncodeToString(behind)
				return false
			}
			behind = note.GetEntry()
			out.Body.Entries = append(out.Body.Entries, listedEntry{
				Entry:        cmp.Or(note.GetText(), string(behind)),
				BlockedEntry: entryOf(note, list.GetReason()),
			})
			return true
		})
	})
	return out, err
}
