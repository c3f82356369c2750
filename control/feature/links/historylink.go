package links

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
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

// ReadVersions returns the versions of a link that are kept, the current one first.
func (s *Service) ReadVersions(ctx context.Context, key link.Key) (versions []state.LinkVersion, d *catalog.Checker, err error) {
	current, _, err := s.ReadLink(ctx, key)
	if err != nil {
		return nil, nil, err
	}
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		d = view.NewChecker(endpoint.CallerOf(ctx).Grant())
		// Read the link again in the same view as its versions: it may have changed since.
		if current, err = state.GetLink(r, current.Key()); err != nil || current == nil {
			return err
		}
		versions, err = state.LinkVersions(r, current.Key(), state.MaxVersions)
		versions = slices.Insert(versions, 0, state.LinkVersion{Link: current})
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	if len(versions) == 0 {
		return nil, nil, endpoint.Problem(http.StatusNotFound, "there is no link "+key.String())
	}
	return versions, d, nil
}

// findVersion returns the index of the version that a parameter names.
func findVersion(versions []state.LinkVersion, parameter, text string) (int, error) {
	revision, err := link.ParseRevision(text)
	if err == nil {
		if i := slices.IndexFunc(versions, func(v state.LinkVersion) bool { return v.Link.Revision == revision }); i >= 0 {
			return i, nil
		}
		return 0, endpoint.Problem(http.StatusNotFound, "the link has no version "+text+"; GET …/history lists the versions that are still kept",
			&huma.ErrorDetail{Location: "query." + parameter, Message: "is not a version of the link", Value: text})
	}
	return 0, endpoint.Problem(http.StatusUnprocessableEntity, parameter+" must be a revision such as 1.42; GET …/history lists the versions that are still kept",
		&huma.ErrorDetail{Location: "query." + parameter, Message: "is not a revision", Value: text})
}

func (s *Service) getLinkHistory(ctx context.Context, in *linkHistoryInput) (*linkHistoryOutput, error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	versions, d, err := s.ReadVersions(ctx, key)
	if err != nil {
		return nil, err
	}
	first := 0
	if in.Cursor != "" {
		if first, err = findVersion(versions, "cursor", in.Cursor); err != nil {
			return nil, err
		}
	}
	out := &linkHistoryOutput{}
	out.Body.Versions = []linkVersion{}
	for i := first; i < len(versions); i++ {
		if i == first+in.Limit {
			out.Body.NextCursor = versions[i].Link.Revision.String()
			break
		}
		l := versions[i].Link
		v := linkVersion{Revision: l.Revision, At: l.UpdatedAt, Current: i == 0, Changed: []string{}, Link: ShowLink(d.View, l)}
		switch {
		case i+1 < len(versions):
			v.By = versions[i+1].ReplacedBy
			changes, err := d.Diff(versions[i+1].Link, l)
			if err != nil {
				return nil, err
			}
			for _, c := range changes {
				v.Changed = append(v.Changed, c.Field)
			}
		case l.UpdatedAt.Equal(l.CreatedAt):
			v.By = l.CreatedBy
		}
		v.Name = d.Actors[v.By]
		out.Body.Versions = append(out.Body.Versions, v)
	}
	return out, nil
}

func (s *Service) diffLink(ctx context.Context, in *linkDiffInput) (*linkDiffOutput, error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	versions, d, err := s.ReadVersions(ctx, key)
	if err != nil {
		return nil, err
	}
	to := 0
	if in.To != "" {
		if to, err = findVersion(versions, "to", in.To); err != nil {
			return nil, err
		}
	}
	from := to + 1
	switch {
	case in.From != "":
		if from, err = findVersion(versions, "from", in.From); err != nil {
			return nil, err
		}
	case from == len(versions):
		return nil, endpoint.Problem(http.StatusConflict, "there is no earlier version to compare with, or it is no longer kept")
	}
	out := &linkDiffOutput{}
	out.Body.From, out.Body.To = versions[from].Link.Revision, versions[to].Link.Revision
	if out.Body.Changes, err = d.Diff(versions[from].Link, versions[to].Link); err != nil {
		return nil, err
	}
	return out, nil
}

func (s *Service) UndoLink(ctx context.Context, in *UndoInput) (*LinkOutput, error) {
	key, want, err := in.changed()
	if err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/links/undo", key.String(), in.IfMatch, in.To)
	result, err := s.ProposeFor(ctx, r, 0, func() ([]*statepb.Operation, error) {
		versions, d, err := s.ReadVersions(ctx, key)
		if err != nil {
			return r.FenceEarlierAttempt(key, err)
		}
		to := 1
		if in.To != "" {
			if to, err = findVersion(versions, "to", in.To); err != nil {
				return nil, err
			}
		}
		var l *link.Link
		for ; ; to++ {
			if to >= len(versions) {
				return nil, endpoint.Problem(http.StatusConflict, "the link has not changed since it was created: there is nothing to undo")
			}
			// The version is passed as the old link, too, so that values that were valid then are
			// accepted even if a platform was retired, or a domain added, since.
			l = versions[to].Link
			spelled := append([]string{string(l.Slug)}, l.Aliases...)
			if err := d.Normalize(l, new(*l)); err != nil {
				return nil, err
			}
			if in.To != "" || slices.Equal(spelled, append([]string{string(l.Slug)}, l.Aliases...)) {
				break
			}
			changes, err := d.Diff(l, versions[0].Link)
			if err != nil {
				return nil, err
			}
			if len(changes) > 0 { // else only the case of slugs changed, which the domain ignores by now
				break
			}
		}
		if err := d.CheckPlace(l, versions[0].Link); err != nil {
			return nil, err
		}
		r.Aliases = l.Aliases
		l.PassKey = cmp.Or(versions[0].Link.PassKey, l.PassKey) // valid passes stay valid, and revoked ones revoked
		return []*statepb.Operation{newVersion(l, versions[0].Link, want)}, nil
	})
	if err != nil {
		return nil, err
	}
	return s.LinkChanged(ctx, r, key, result.GetOutcomes()[0])
}
