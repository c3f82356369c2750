package links

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// LinkRename is a new slug for a link.
type LinkRename struct {
	Slug    string `json:"slug" doc:"New slug: a free one, or an alias of the link."`
	NoAlias bool   `json:"no_alias,omitempty" doc:"Free the old slug; otherwise it becomes an alias of the link."`
}

type renameLinkInput struct {
	LinkChange
	Body    LinkRename
	RawBody []byte
}

func (s *Service) registerRenames(to *endpoint.Operations) {
	rename := endpoint.Operation(
		"rename-link", "POST /v1/links/{domain}/{slug}/rename", "links",
		"Change the slug of a link",
	)
	rename.Description = "The change is atomic. The link keeps its id, history, visits and everything else, and the old slug becomes an alias unless no_alias is set. Undoing the change restores the old slug."
	endpoint.Register(to, rename, s.renameLink)
}

func (s *Service) renameLink(ctx context.Context, in *renameLinkInput) (*LinkOutput, error) {
	return s.ChangeLink(ctx, in.LinkChange, "POST /v1/links/rename", in.RawBody, func(l *link.Link, d *catalog.Checker) error {
		old := *l
		l.Slug = link.Slug(in.Body.Slug)
		l.Aliases = slices.Clone(l.Aliases)
		if !in.Body.NoAlias {
			l.Aliases = append(l.Aliases, string(old.Slug))
		}
		if err := d.Normalize(l, &old); err != nil {
			return err
		}
		if l.Slug == old.Slug {
			return endpoint.FieldProblem(http.StatusUnprocessableEntity, "slug", in.Body.Slug, "is the link's current slug")
		}
		return nil
	})
}

// newVersion returns the operation that replaces old by l, which may have another slug. want is the
// revision that the link must have; nil: that of old.
func newVersion(l, old *link.Link, want *feedpb.Revision) *statepb.Operation {
	expected := cmp.Or(want, feed.FromRevision(old.Revision))
	l.LastSlot = max(l.LastSlot, old.LastSlot) // ids are not reused even when an older version is restored
	if l.Slug == old.Slug {
		return &statepb.Operation{Operation: &statepb.Operation_UpdateLink{UpdateLink: &statepb.UpdateLink{Link: state.FromLink(l), Expected: expected}}}
	}
	return &statepb.Operation{Operation: &statepb.Operation_RenameLink{RenameLink: &statepb.RenameLink{
		Domain: string(old.Domain), Slug: string(old.Slug), Link: state.FromLink(l), Expected: expected,
	}}}
}
