package filters

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// ListBody is a named list as the API returns it.
type ListBody struct {
	Name    string   `json:"name" doc:"Name of the list. Rules refer to it as lists.NAME."`
	Kind    string   `json:"kind" enum:"hosts,networks,words,slugs,parts" doc:"Kind of its entries. A host includes its subdomains; a part is found anywhere in a text, whatever its case."`
	Entries uint64   `json:"entries" doc:"Number of entries."`
	URL     string   `json:"url,omitempty" doc:"Address that it is fetched from."`
	Minutes int      `json:"minutes,omitempty" doc:"Number of minutes between fetches."`
	Problem string   `json:"problem,omitempty" doc:"Why it could not be fetched last time."`
	Digest  string   `json:"digest,omitempty" doc:"Hash of all entries; only present when a single list is read."`
	UsedBy  []string `json:"used_by" doc:"Filters that use it in a version that is active, staged or running as a canary."`
	endpoint.Changed
}

type listListsOutput struct {
	Body struct {
		Lists []ListBody `json:"lists" doc:"Sorted by name."`
	}
}

type listedInput struct {
	endpoint.NamePath
	Search string `query:"q" maxLength:"253" doc:"Only entries that contain this text."`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"1000000" doc:"Maximum number of entries."`
}

// ListEntry is an entry of a named list.
type ListEntry struct {
	Entry   string     `json:"entry"`
	AddedAt *time.Time `json:"added_at,omitempty" doc:"When it was added individually; absent: it was part of an uploaded or fetched list."`
	AddedBy string     `json:"added_by,omitempty" doc:"Name of the user or token that added it."`
}

type listedOutput struct {
	Body struct {
		Entries []ListEntry `json:"entries" doc:"Sorted by text."`
		More    bool        `json:"more" doc:"Whether there are more entries."`
	}
}

// ListChange is a change of a named list.
type ListChange struct {
	Number  int       `json:"number"`
	At      time.Time `json:"at"`
	By      string    `json:"by" doc:"Id of the user or token that made the change."`
	Name    string    `json:"by_name,omitempty" doc:"Name of the user or token that made the change."`
	Added   int       `json:"added" doc:"Number of entries added."`
	Removed int       `json:"removed" doc:"Number of entries removed."`
}

type listHistoryOutput struct {
	Body struct {
		Changes []ListChange `json:"changes" doc:"Newest first; the last 100 are kept, up to 64 MiB."`
	}
}

func (s *Service) registerLists(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-lists", "GET /v1/lists", "lists",
		"List the named lists that rules use",
	), endpoint.ListAll(s.Core, findLists, showList, func(out *listListsOutput) *[]ListBody { return &out.Body.Lists }))
	endpoint.Register(to, endpoint.Operation(
		"get-list", "GET /v1/lists/{name}", "lists",
		"Show a named list",
	), s.getList)
	put := endpoint.Operation(
		"put-list", "PUT /v1/lists/{name}", "lists",
		"Replace a named list with a text file that has one entry per line",
	)
	put.MaxBodyBytes, put.BodyReadTimeout = safety.MaxText+1, blocklistTimeout
	put.Description = "Rules can then use conditions such as visit.referrer_host in lists.NAME. Edges get the change within a second, without a new version of any filter."
	put.RequestBody = &huma.RequestBody{}
	endpoint.Register(to, put, s.putList)
	put.RequestBody.Required = false // of a list that is fetched
	endpoint.Register(to, endpoint.Operation(
		"edit-list", "PATCH /v1/lists/{name}", "lists",
		"Add or remove entries in a named list",
	), s.editList)
	remove := endpoint.Operation(
		"delete-list", "DELETE /v1/lists/{name}", "lists",
		"Delete a named list that no filter uses",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteList)
	endpoint.Register(to, endpoint.Operation(
		"list-list-entries", "GET /v1/lists/{name}/entries", "lists",
		"List or search the entries of a named list",
	), s.listEntries)
	endpoint.Register(to, endpoint.Operation(
		"get-list-history", "GET /v1/lists/{name}/history", "lists",
		"List the changes to a named list",
	), s.getListHistory)
	endpoint.Register(to, endpoint.Operation(
		"undo-list", "POST /v1/lists/{name}/undo", "lists",
		"Undo changes to a named list",
	), s.undoList)
}

// usedList is a named list with the filters that use it.
type usedList struct {
	state.Blocklist
	name  string
	users []string
}

func withUsers(stored state.Blocklist, users map[string][]string) usedList {
	name := strings.TrimPrefix(stored.GetName(), state.ListName(""))
	return usedList{Blocklist: stored, name: name, users: users[name]}
}

func findLists(r raftstore.Reader) ([]usedList, error) {
	lists, err := state.Lists(r)
	if err != nil {
		return nil, err
	}
	users, err := namedlist.Users(r)
	var all []usedList
	for _, stored := range lists {
		all = append(all, withUsers(stored, users))
	}
	return all, err
}

// findList returns a list with its digest, or nil.
func findList(r raftstore.Reader, name string) (*usedList, error) {
	stored, err := state.GetWholeBlocklist(r, state.ListName(name))
	if err != nil || stored == nil {
		return nil, err
	}
	users, err := namedlist.Users(r)
	return new(withUsers(*stored, users)), err
}

func showList(view *catalog.View, used *usedList) (ListBody, error) {
	return ListBody{
		Name:    used.name,
		Kind:    used.GetKind(),
		Entries: used.GetHosts(),
		URL:     used.GetUrl(),
		Minutes: int(used.GetMinutes()),
		Problem: used.GetProblem(),
		Digest:  used.Digest,
		UsedBy:  append([]string{}, used.users...),
		Changed: endpoint.ChangedOf(view.Actors, used, used.Revision),
	}, nil
}

func (s *Service) getList(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[ListBody], error) {
	return endpoint.GetOne(s.Core, "list", findList, showList)(ctx, in)
}

// storedList returns a list as it is stored, or nil.
func (s *Service) storedList(ctx context.Context, name string) (*state.Blocklist, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*state.Blocklist, error) {
		return namedlist.Get(r, name)
	})
}

// openList is a list that exists, in one view of the state.
type openList struct {
	*state.Blocklist
	reader raftstore.Reader
	// names has those of users and tokens, by their ids.
	names map[string]string
}

// readList calls read with a list that must exist.
func (s *Service) readList(ctx context.Context, name string, read func(openList) error) error {
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		stored, err := namedlist.Get(r, name)
		if err != nil {
			return err
		}
		if stored == nil {
			return endpoint.Problem(http.StatusNotFound, "there is no list "+name+"; create it with suodi list put")
		}
		return read(openList{Blocklist: stored, reader: r, names: view.Actors})
	})
}

func (s *Service) listEntries(ctx context.Context, in *listedInput) (*listedOutput, error) {
	out := &listedOutput{}
	out.Body.Entries = []ListEntry{}
	err := s.readList(ctx, in.Name, func(open openList) error {
		found, err := namedlist.Search(open.reader, open.Blocklist, in.Search)
		if err != nil {
			return err
		}
		out.Body.More = len(found) > in.Limit
		for _, entry := range found[:min(in.Limit, len(found))] {
			note, err := state.BlockNoteOf(open.reader, open.GetName(), []byte(entry))
			if err != nil {
				return err
			}
			shown := ListEntry{Entry: entry}
			if note != nil {
				shown.AddedAt = new(endpoint.Time(note.GetCreatedAt()))
				shown.AddedBy = open.names[note.GetCreatedBy()]
			}
			out.Body.Entries = append(out.Body.Entries, shown)
		}
		return nil
	})
	return out, err
}

func (s *Service) getListHistory(ctx context.Context, in *endpoint.NamePath) (*listHistoryOutput, error) {
	out := &listHistoryOutput{}
	out.Body.Changes = []ListChange{}
	err := s.readList(ctx, in.Name, func(open openList) error {
		changes, err := state.ListChanges(open.reader, open.GetName())
		for _, change := range changes {
			out.Body.Changes = append(out.Body.Changes, ListChange{
				Number:  int(change.Number),
				At:      endpoint.Time(change.GetAt()),
				By:      change.GetBy(),
				Name:    open.names[change.GetBy()],
				Added:   int(change.GetAdded()),
				Removed: int(change.GetRemoved()),
			})
		}
		return err
	})
	return out, err
}
