package links

import (
	"context"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// LinkOutput is a response with a link.
type LinkOutput = endpoint.Output[LinkBody]

// LinkPath names one link.
type LinkPath struct {
	Domain string `path:"domain" doc:"The link's domain."`
	Slug   string `path:"slug" doc:"The link's slug, percent-encoded: / as %2F."`
}

// Key returns the key of the link, or what is wrong with the path.
func (p LinkPath) Key() (link.Key, error) {
	domain, err := link.ParseDomain(p.Domain)
	if err != nil {
		return link.Key{}, endpoint.InPath(err)
	}
	slug, err := link.ParseSlug(p.Slug)
	if err != nil {
		return link.Key{}, endpoint.InPath(err)
	}
	return link.Key{Domain: domain, Slug: slug}, nil
}

// LinkChange has the parameters of every change of one link.
type LinkChange struct {
	LinkPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the link's current ETag."`
}

// target returns the key of the link to change, and the revision that it must have; nil: any.
func (c LinkChange) target() (link.Key, *feedpb.Revision, error) {
	key, err := c.Key()
	if err != nil {
		return key, nil, err
	}
	want, err := endpoint.IfMatch(c.IfMatch)
	return key, want, err
}

func (s *Service) registerLinks(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-link", "POST /v1/links", "links",
		"Create a link",
	)
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createLink)
	endpoint.Register(to, endpoint.Operation(
		"list-links", "GET /v1/links", "links",
		"List or search links",
	), s.listLinks)
	endpoint.Register(to, endpoint.Operation(
		"get-link", "GET /v1/links/{domain}/{slug}", "links",
		"Show a link",
	), s.getLink)
	endpoint.Register(to, endpoint.Operation(
		"update-link", "PATCH /v1/links/{domain}/{slug}", "links",
		"Change some fields of a link",
	), s.updateLink)
	s.registerRenames(to)
	remove := endpoint.Operation(
		"delete-link", "DELETE /v1/links/{domain}/{slug}", "links",
		"Move a link to the trash",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteLink)
}

type getLinkInput struct {
	LinkPath
	Stale string `query:"stale" enum:"ok" doc:"ok: accept this node's copy, which may be stale."`
}

func (s *Service) getLink(ctx context.Context, in *getLinkInput) (*LinkOutput, error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	l, checker, err := s.readLinkWith(ctx, key, s.ReadAsAsked(in.Stale))
	if err != nil {
		return nil, err
	}
	body := ShowLink(checker.View, l)
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		left, hasQuota, err := state.VisitsLeft(r, l)
		if err != nil {
			return err
		}
		if hasQuota && endpoint.CallerOf(ctx).SeesClicks() {
			body.VisitsLeft = &left
		}
		if err := body.showChain(chainsFor(ctx, r)); err != nil {
			return err
		}
		return body.showDead(r, checker.View)
	})
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(endpoint.Found(l.Revision), body), nil
}

// chainsFor returns the chains of links as far as a request's caller may follow them.
func chainsFor(ctx context.Context, r raftstore.Reader) *state.LinkChains {
	return state.NewLinkChains(r, endpoint.CallerOf(ctx).Grant().Visible())
}

// LinkAt returns the link that a path names.
func (s *Service) LinkAt(ctx context.Context, p LinkPath) (*link.Link, *catalog.Checker, error) {
	key, err := p.Key()
	if err != nil {
		return nil, nil, err
	}
	return s.ReadLink(ctx, key)
}

// ReadLink returns the latest state of a link, with a Checker for changes to it.
func (s *Service) ReadLink(ctx context.Context, key link.Key) (*link.Link, *catalog.Checker, error) {
	return s.readLinkWith(ctx, key, s.Backend.ReadLatest)
}

func (s *Service) readLinkWith(
	ctx context.Context, key link.Key, read endpoint.ReadFunc,
) (l *link.Link, checker *catalog.Checker, err error) {
	grant := endpoint.CallerOf(ctx).Grant()
	if err := grant.Permit(string(key.Domain)); err != nil {
		return nil, nil, err
	}
	err = read(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		checker = view.NewChecker(grant)
		l, err = state.GetLink(r, key)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	if l == nil {
		return nil, nil, s.missingLink(ctx, key)
	}
	return l, checker, nil
}

// missingLink returns the problem for a link that does not exist, which says whether it was deleted.
func (s *Service) missingLink(ctx context.Context, key link.Key) error {
	trashed, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (*state.Trashed, error) {
		return state.GetTrashed(r, key)
	})
	if err != nil {
		return err
	}
	missing := endpoint.Problem(http.StatusNotFound, "there is no link "+key.String())
	switch {
	case trashed == nil:
		return missing
	case trashed.Purged:
		missing.Detail += ": it was deleted and purged; its slug is reserved"
	default:
		deleted := trashed.DeletedAt.Format(time.RFC3339)
		missing.Detail += ": it was deleted on " + deleted + " and can be restored from the trash"
	}
	missing.Type = endpoint.SlugKept
	return missing
}
