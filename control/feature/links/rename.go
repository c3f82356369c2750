package links

import (
	"context"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links/linkhistory"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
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
	rename := func(l *link.Link, checker *catalog.Checker) error {
		return linkhistory.Rename(checker, l, in.Body.Slug, !in.Body.NoAlias)
	}
	return s.ChangeLink(ctx, in.LinkChange, "POST /v1/links/rename", in.RawBody, rename)
}
