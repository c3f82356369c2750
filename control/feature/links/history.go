package links

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links/linkhistory"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// linkVersion is a link after one of its changes.
type linkVersion struct {
	Revision link.Revision `json:"revision" doc:"Revision of the change."`
	At       time.Time     `json:"at" doc:"Time of the change."`
	By       string        `json:"by" doc:"Id of the user or token that made the change; empty when the previous version is no longer kept."`
	Name     string        `json:"by_name,omitempty" doc:"Name of the user or token, even after removal; absent: the name has been erased."`
	Current  bool          `json:"current" doc:"Whether this is the current version."`
	Changed  []string      `json:"changed" doc:"Fields that the change modified; empty for the oldest version kept."`
	Link     LinkBody      `json:"link"`
}

type linkHistoryInput struct {
	LinkPath
	Cursor string `query:"cursor" doc:"next_cursor of the previous page."`
	Limit  int    `query:"limit" default:"20" minimum:"1" maximum:"101" doc:"Maximum number of versions per page."`
}

type linkHistoryOutput struct {
	Body struct {
		Versions   []linkVersion `json:"versions" doc:"Newest first. The last 100 changes are kept, up to 256 KiB."`
		NextCursor string        `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

type linkDiffInput struct {
	LinkPath
	From string `query:"from" doc:"Revision of a version in the history; default: the one before the version given in \"to\"."`
	To   string `query:"to" doc:"Revision of a version in the history; default: the current version."`
}

type linkDiffOutput struct {
	Body struct {
		From    link.Revision         `json:"from"`
		To      link.Revision         `json:"to"`
		Changes []catalog.FieldChange `json:"changes" doc:"In the order of the link's fields."`
	}
}

// UndoInput asks to restore an earlier version of a link.
type UndoInput struct {
	LinkChange
	To string `query:"to" doc:"Revision of the version to restore; default: the one before the last change. Undoing twice restores the current version."`
}

func (s *Service) registerLinkHistory(to *endpoint.Operations) {
	const path = "/v1/links/{domain}/{slug}"
	endpoint.Register(to, endpoint.Operation(
		"get-link-history", "GET "+path+"/history", "links",
		"List the versions of a link",
	), s.getLinkHistory)
	endpoint.Register(to, endpoint.Operation(
		"diff-link", "GET "+path+"/diff", "links",
		"Compare two versions of a link",
	), s.diffLink)
	endpoint.Register(to, endpoint.Operation(
		"undo-link", "POST "+path+"/undo", "links",
		"Restore an earlier version of a link",
	), s.UndoLink)
}

// ReadVersions returns the versions of a link that are kept, with a checker for changes to it.
func (s *Service) ReadVersions(ctx context.Context, key link.Key) (linkhistory.Versions, *catalog.Checker, error) {
	current, checker, err := s.ReadLink(ctx, key)
	if err != nil {
		return nil, nil, err
	}
	// The link is read again in the same view as its versions: it may have changed since.
	versions, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (linkhistory.Versions, error) {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return nil, err
		}
		checker = view.NewChecker(checker.Grant)
		return linkhistory.Read(r, current.Key())
	})
	if err != nil {
		return nil, nil, err
	}
	if len(versions) == 0 {
		return nil, nil, endpoint.Problem(http.StatusNotFound, "there is no link "+key.String())
	}
	return versions, checker, nil
}

// findVersion returns the index of the version that a parameter names, or fallback if the parameter is empty.
func findVersion(versions linkhistory.Versions, parameter, text string, fallback int) (int, error) {
	if text == "" {
		return fallback, nil
	}
	revision, err := link.ParseRevision(text)
	if err != nil {
		return 0, endpoint.Problem(http.StatusUnprocessableEntity,
			parameter+" must be a revision such as 1.42; GET …/history lists the versions that are still kept",
			&huma.ErrorDetail{Location: "query." + parameter, Message: "is not a revision", Value: text})
	}
	at := versions.Index(revision)
	if at < 0 {
		return 0, endpoint.Problem(http.StatusNotFound,
			"the link has no version "+text+"; GET …/history lists the versions that are still kept",
			&huma.ErrorDetail{Location: "query." + parameter, Message: "is not a version of the link", Value: text})
	}
	return at, nil
}

func (s *Service) getLinkHistory(ctx context.Context, in *linkHistoryInput) (*linkHistoryOutput, error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	versions, checker, err := s.ReadVersions(ctx, key)
	if err != nil {
		return nil, err
	}
	first, err := findVersion(versions, "cursor", in.Cursor, 0)
	if err != nil {
		return nil, err
	}
	out := &linkHistoryOutput{}
	end := min(first+in.Limit, len(versions))
	for i := first; i < end; i++ {
		version, err := showVersion(checker, versions, i)
		if err != nil {
			return nil, err
		}
		out.Body.Versions = append(out.Body.Versions, version)
	}
	if end < len(versions) {
		out.Body.NextCursor = versions[end].Link.Revision.String()
	}
	return out, nil
}

func showVersion(checker *catalog.Checker, versions linkhistory.Versions, i int) (linkVersion, error) {
	l := versions[i].Link
	author := versions.Author(i)
	version := linkVersion{
		Revision: l.Revision,
		At:       l.UpdatedAt,
		By:       author,
		Name:     checker.Actors[author],
		Current:  i == 0,
		Changed:  []string{},
		Link:     ShowLink(checker.View, l),
	}
	if i == len(versions)-1 {
		return version, nil
	}
	changes, err := checker.Diff(versions[i+1].Link, l)
	for _, change := range changes {
		version.Changed = append(version.Changed, change.Field)
	}
	return version, err
}

func (s *Service) diffLink(ctx context.Context, in *linkDiffInput) (*linkDiffOutput, error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	versions, checker, err := s.ReadVersions(ctx, key)
	if err != nil {
		return nil, err
	}
	to, err := findVersion(versions, "to", in.To, 0)
	if err != nil {
		return nil, err
	}
	from, err := findVersion(versions, "from", in.From, to+1)
	if err != nil {
		return nil, err
	}
	if from == len(versions) {
		return nil, endpoint.Problem(http.StatusConflict,
			"there is no earlier version to compare with, or it is no longer kept")
	}
	out := &linkDiffOutput{}
	out.Body.From, out.Body.To = versions[from].Link.Revision, versions[to].Link.Revision
	out.Body.Changes, err = checker.Diff(versions[from].Link, versions[to].Link)
	return out, err
}

// UndoLink stores an earlier version of a link as its newest.
func (s *Service) UndoLink(ctx context.Context, in *UndoInput) (*LinkOutput, error) {
	key, want, err := in.target()
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/links/undo", key.String(), in.IfMatch, in.To)
	result, err := s.ProposeFor(ctx, request, 0, func() ([]*statepb.Operation, error) {
		versions, checker, err := s.ReadVersions(ctx, key)
		if err != nil {
			return request.FenceEarlierAttempt(key, err)
		}
		l, err := in.earlierLink(versions, checker)
		if err != nil {
			return nil, err
		}
		request.Aliases = l.Aliases
		return []*statepb.Operation{linkhistory.NewVersion(l, versions[0].Link, want)}, nil
	})
	if err != nil {
		return nil, err
	}
	return s.LinkChanged(ctx, request, key, result.GetOutcomes()[0])
}

// earlierLink returns what the request makes of the link.
func (in *UndoInput) earlierLink(versions linkhistory.Versions, checker *catalog.Checker) (*link.Link, error) {
	if in.To == "" {
		return versions.Undo(checker)
	}
	to, err := findVersion(versions, "to", in.To, 0)
	if err != nil {
		return nil, err
	}
	return versions.Restore(checker, to)
}
