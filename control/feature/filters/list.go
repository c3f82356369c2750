package filters

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
	"unique"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// ListBody is a named list as the API returns it.
type ListBody struct {
	Name    string   `json:"name" doc:"Name of the list. Rules refer to it as lists.NAME."`
	Kind    string   `json:"kind" enum:"hosts,networks,words,slugs" doc:"Kind of its entries. A host includes its subdomains."`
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
	), endpoint.ListAll(s.Core, func(r raftstore.Reader) (all []askedList, err error) {
		lists, err := state.Lists(r)
		if err != nil {
			return nil, err
		}
		users, err := listUsers(r)
		for _, l := range lists {
			all = append(all, askedList{l, users})
		}
		return all, err
	}, showList, func(out *listListsOutput) *[]ListBody { return &out.Body.Lists }))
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
	), s.listListed)
	endpoint.Register(to, endpoint.Operation(
		"get-list-history", "GET /v1/lists/{name}/history", "lists",
		"List the changes to a named list",
	), s.getListHistory)
	endpoint.Register(to, endpoint.Operation(
		"undo-list", "POST /v1/lists/{name}/undo", "lists",
		"Undo changes to a named list",
	), s.undoList)
}

// askedList is a list with the filters that ask each.
type askedList struct {
	state.Blocklist
	users map[string][]string
}

// listUsers returns the filters that ask each list.
func listUsers(r raftstore.Reader) (map[string][]string, error) {
	filters, err := state.Filters(r)
	users := map[string][]string{}
	for _, f := range filters {
		for _, number := range []uint32{f.GetCurrent(), f.GetStaged(), f.GetCanary().GetVersion()} {
			if number == 0 {
				continue
			}
			version, err := state.GetVersion(r, f.GetName(), number)
			if err != nil {
				return nil, err
			}
			for _, ask := range askedBy(version.GetManifest()) {
				if ask.List != "" && !slices.Contains(users[ask.List], f.GetName()) {
					users[ask.List] = append(users[ask.List], f.GetName())
				}
			}
		}
	}
	return users, err
}

// manifestOf decodes a stored manifest; of a module without one it is empty.
func manifestOf(stored []byte) (m abi.Manifest) {
	if len(stored) == 0 || json.Unmarshal(stored, &m) != nil {
		return abi.Manifest{}
	}
	return m
}

// askedBy returns what a filter with this manifest asks.
func askedBy(manifest []byte) []abi.Ask { return manifestOf(manifest).Asked() }

// listWarnings warns of lists that a filter asks and that do not exist, or have entries of another kind.
func (s *Service) listWarnings(ctx context.Context, source []byte, asks []abi.Ask) (warnings []*huma.ErrorDetail, err error) {
	for _, ask := range asks {
		if ask.List == "" {
			continue
		}
		l, err := s.storedList(ctx, ask.List)
		message := ""
		switch {
		case err != nil:
			return nil, err
		case l == nil:
			message = fmt.Sprintf("the list %s does not exist yet, so it contains nothing; create it with suodi list put %[1]s FILE", ask.List)
		case (ask.From == "ip") != (l.GetKind() == string(list.Networks)):
			message = fmt.Sprintf("this never matches: the list %s contains %s", ask.List, l.GetKind())
		default:
			continue
		}
		warnings = append(warnings, &huma.ErrorDetail{Location: placeOf(source, "lists."+ask.List), Message: message})
	}
	return warnings, nil
}

// placeOf returns where a text first occurs in a rule set.
func placeOf(source []byte, text string) string {
	before, _, found := bytes.Cut(source, []byte(text))
	if !found {
		return "body:1:1"
	}
	return fmt.Sprintf("body:%d:%d", bytes.Count(before, []byte{'\n'})+1, utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:])+1)
}

// unknownWarnings warns of facts that no connected edge knows, as far as a few of them say.
func (s *Service) unknownWarnings(ctx context.Context, source []byte, needs abi.Facts) (warnings []*huma.ErrorDetail) {
	edges := slices.DeleteFunc(s.Backend.Edges(), func(e feed.Edge) bool { return !e.Answers })
	if needs &= abi.FactCountry | abi.FactASN; needs == 0 || len(edges) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, stats.SampleTimeout)
	defer cancel()
	for _, e := range edges[:min(len(edges), stats.WatchedEdges)] {
		var said struct{ Facts map[string]any }
		answer, err := s.Backend.Ask(ctx, e.ID, &feedpb.Ask{Ask: &feedpb.Ask_Explain{Explain: &feedpb.ExplainVisit{}}})
		if err != nil || json.Unmarshal(answer.GetExplanation(), &said) != nil {
			return nil // it is not known
		}
		var names []string
		unknown, _ := said.Facts[feed.UnknownFacts].([]any)
		for _, name := range unknown {
			names = append(names, fmt.Sprint(name))
		}
		facts, _ := abi.FactsNamed(names)
		needs &= facts
	}
	if needs&abi.FactCountry != 0 {
		warnings = append(warnings, &huma.ErrorDetail{Location: placeOf(source, "visit.country"), Message: `no edge has a location database, so visit.country is always "ZZ"; specify one with suodi-edge --country-db`})
	}
	if needs&abi.FactASN != 0 {
		warnings = append(warnings, &huma.ErrorDetail{Location: placeOf(source, "visit.asn"), Message: "no edge has a location database with network numbers, so visit.asn is always 0; specify one with suodi-edge --country-db"})
	}
	return warnings
}

// builtList is a list as a check or forecast needed it.
type builtList struct {
	set      *list.Set
	revision link.Revision
	size     uint64 // of its changes so far, in bytes: the parts of a change arrive one by one
}

// listsOf returns the lists that filters ask. Those of the last call are kept: an editor has its rules checked again
// and again.
func (s *Service) listsOf(ctx context.Context, asks []abi.Ask) (list.Sets, error) {
	kept, _ := s.builtLists.Load().(map[string]builtList)
	sets, built := list.Sets{}, map[string]builtList{}
	err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		for _, ask := range asks {
			l, err := state.GetBlocklist(r, state.ListName(ask.List))
			if err != nil {
				return err
			}
			if ask.List == "" || l == nil || built[ask.List].set != nil {
				continue
			}
			changes, err := state.ListChanges(r, l.GetName())
			if err != nil {
				return err
			}
			is := builtList{set: kept[ask.List].set, revision: l.Revision}
			for _, c := range changes {
				is.size += c.GetBytes()
			}
			if is != kept[ask.List] {
				b := list.NewBuilder(list.Kind(l.GetKind()))
				if err := state.EachPart(r, l.GetName(), b.Add); err != nil {
					return err
				}
				is.set = b.Set()
			}
			built[ask.List], sets[unique.Make(ask.List)] = is, is.set
		}
		return nil
	})
	if err == nil && len(built) > 0 {
		s.builtLists.Store(built)
	}
	return sets, err
}

func showList(view *catalog.View, l *askedList) (ListBody, error) {
	name := strings.TrimPrefix(l.GetName(), state.ListName(""))
	return ListBody{
		Name: name, Kind: l.GetKind(), Entries: l.GetHosts(), URL: l.GetUrl(), Minutes: int(l.GetMinutes()), Problem: l.GetProblem(), Digest: l.Digest,
		UsedBy: append([]string{}, l.users[name]...), Changed: endpoint.ChangedOf(view.Actors, l, l.Revision),
	}, nil
}

func (s *Service) getList(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[ListBody], error) {
	return endpoint.GetOne(s.Core, "list", func(r raftstore.Reader, name string) (*askedList, error) {
		l, err := state.GetWholeBlocklist(r, state.ListName(name))
		if err != nil || l == nil {
			return nil, err
		}
		users, err := listUsers(r)
		return &askedList{*l, users}, err
	}, showList)(ctx, in)
}

// storedList returns a list as it is stored; nil: there is none.
func (s *Service) storedList(ctx context.Context, name string) (l *state.Blocklist, err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		l, err = state.GetBlocklist(r, state.ListName(name))
		return err
	})
	return l, err
}

// readList calls read with a list that must exist, and the names of people.
func (s *Service) readList(ctx context.Context, name string, read func(r raftstore.Reader, l *state.Blocklist, names map[string]string) error) error {
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		l, err := state.GetBlocklist(r, state.ListName(name))
		if err != nil {
			return err
		}
		if l == nil {
			return endpoint.Problem(http.StatusNotFound, "there is no list "+name+"; create it with suodi list put")
		}
		return read(r, l, view.Actors)
	})
}

func (s *Service) listListed(ctx context.Context, in *listedInput) (*listedOutput, error) {
	out := &listedOutput{}
	out.Body.Entries = []ListEntry{}
	return out, s.readList(ctx, in.Name, func(r raftstore.Reader, l *state.Blocklist, names map[string]string) error {
		found, search := []string{}, []byte(strings.ToLower(strings.TrimSpace(in.Search)))
		if err := state.EachPart(r, l.GetName(), func(part safety.Part, content []byte) error {
			return safety.EachEntry(part, content, func(entry []byte) {
				if bytes.Contains(bytes.ToLower(entry), search) {
					found = append(found, string(entry))
				}
			})
		}); err != nil {
			return err
		}
		slices.Sort(found)
		out.Body.More = len(found) > in.Limit
		for _, entry := range found[:min(in.Limit, len(found))] {
			shown := ListEntry{Entry: entry}
			if note, err := state.BlockNoteOf(r, l.GetName(), []byte(entry)); err != nil {
				return err
			} else if note != nil {
				at := time.Unix(0, note.GetCreatedAt()).UTC()
				shown.AddedAt, shown.AddedBy = &at, names[note.GetCreatedBy()]
			}
			out.Body.Entries = append(out.Body.Entries, shown)
		}
		return nil
	})
}

func (s *Service) getListHistory(ctx context.Context, in *endpoint.NamePath) (*listHistoryOutput, error) {
	out := &listHistoryOutput{}
	out.Body.Changes = []ListChange{}
	return out, s.readList(ctx, in.Name, func(r raftstore.Reader, l *state.Blocklist, names map[string]string) error {
		changes, err := state.ListChanges(r, l.GetName())
		for _, c := range changes {
			out.Body.Changes = append(out.Body.Changes, ListChange{
				int(c.Number), time.Unix(0, c.GetAt()).UTC(), c.GetBy(), names[c.GetBy()], int(c.GetAdded()), int(c.GetRemoved()),
			})
		}
		return err
	})
}
