package links

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/cluster/peer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type LinkOutput = endpoint.Output[LinkBody]

// LinkPath names one link.
type LinkPath struct {
	Domain string `path:"domain" doc:"The link's domain."`
	Slug   string `path:"slug" doc:"The link's slug, percent-encoded: / as %2F."`
}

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

// changed returns the key of the link to change, and the revision that it must have; nil: any.
func (c LinkChange) changed() (key link.Key, want *feedpb.Revision, err error) {
	if key, err = c.Key(); err != nil {
		return key, nil, err
	}
	want, err = endpoint.IfMatch(c.IfMatch)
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

// NewLink is the body of a request that creates a link.
type NewLink struct {
	catalog.LinkFields
	FindOrCreate bool `json:"find_or_create,omitempty" doc:"Return an existing link that is the same except for its slug, if there is one; slug must be left out. With external_id, return the link that has it, even if other fields differ. A relative time such as +3d is rounded up by at most a tenth, so that repeated requests find the link. Links with a password are never found."`
}

// findable refuses find_or_create for a slug, unless the link is found by its external id.
func (l *NewLink) findable() error {
	if l.FindOrCreate && l.Slug != "" && l.ExternalID == "" {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, "slug", l.Slug, "must be left out with find_or_create, unless external_id is given")
	}
	return nil
}

type createLinkInput struct {
	endpoint.WriteInput
	Body    NewLink
	RawBody []byte
}

func (s *Service) createLink(ctx context.Context, in *createLinkInput) (*endpoint.Created[LinkBody], error) {
	if err := in.Body.findable(); err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/links", string(in.RawBody))
	fields, err := s.Fill(ctx, in.Body, in.RawBody)
	if err != nil {
		return nil, err
	}
	if fields.FindOrCreate {
		fields.SteadyTimes(time.Now())
	}
	d, out, err := s.Create(ctx, r, &fields)
	if err != nil {
		return nil, err
	}
	if out.GetFound() {
		r.Status = http.StatusOK
	}
	revision := feed.ToRevision(out.GetRevision())
	made := ShowLink(d.View, state.ToLink(out.GetLink(), revision))
	made.named(endpoint.CallerOf(ctx))
	return endpoint.AnswerCreated(s.Finish(ctx, r, revision), made, "links", string(made.Domain), string(made.Slug)), nil
}

// Create checks a link against this node's cached catalog, so that creating it takes
// one round trip in the cluster. The catalog is read again only if it turns out to be stale.
func (s *Service) Create(ctx context.Context, r *endpoint.Request, fields *NewLink) (d *catalog.Checker, out *statepb.Outcome, err error) {
	if last := s.Catalog.Last(); last != nil {
		d, r.Catalog = last.NewChecker(endpoint.CallerOf(ctx).Grant()), last.Mark[:]
		out, err = s.create(ctx, r, d, fields)
		if !errors.Is(err, peer.ErrStaleCatalog) {
			return d, out, err
		}
		r.Catalog = nil
	}
	if d, err = s.LatestChecker(ctx); err != nil {
		return nil, nil, err
	}
	out, err = s.create(ctx, r, d, fields)
	return d, out, err
}

// slugTries is how often creating a link is retried when the generated slug is taken.
const slugTries = 5

// create creates a link, and generates its slug when none is given.
func (s *Service) create(ctx context.Context, r *endpoint.Request, d *catalog.Checker, fields *NewLink) (*statepb.Outcome, error) {
	for try := 0; ; try++ {
		result, err := s.ProposeFor(ctx, r, try, func() ([]*statepb.Operation, error) {
			l, err := d.NewLink(ctx, &fields.LinkFields)
			if err != nil {
				return nil, err
			}
			if err := d.Normalize(l, &link.Link{}); err != nil {
				return nil, err
			}
			op := CreateOperation(l, fields.FindOrCreate, 0)
			if fields.Slug == "" {
				err = d.AddSpareSlugs(op.GetCreateLink())
			}
			return []*statepb.Operation{op}, err
		})
		if err != nil {
			return nil, err
		}
		out := result.GetOutcomes()[0]
		if endpoint.SlugTaken(out) && fields.Slug == "" && try < slugTries {
			continue
		}
		return out, endpoint.RefusedLink(out, fields.Aliases)
	}
}

func CreateOperation(l *link.Link, findOrCreate bool, row int) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: &statepb.CreateLink{
		Link: state.FromLink(l), FindOrCreate: findOrCreate, Row: uint32(row),
	}}}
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
	l, d, err := s.readLinkWith(ctx, key, s.ReadAsAsked(in.Stale))
	if err != nil {
		return nil, err
	}
	body := ShowLink(d.View, l)
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		left, ok, err := state.VisitsLeft(r, l)
		if ok && endpoint.CallerOf(ctx).SeesClicks() {
			body.VisitsLeft = &left
		}
		return errors.Join(err, body.showDead(r, d.View))
	})
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(endpoint.Found(l.Revision), body), nil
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

func (s *Service) readLinkWith(ctx context.Context, key link.Key, read endpoint.ReadFunc) (l *link.Link, d *catalog.Checker, err error) {
	grant := endpoint.CallerOf(ctx).Grant()
	if err := grant.Permit(string(key.Domain)); err != nil {
		return nil, nil, err
	}
	err = read(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		d = view.NewChecker(grant)
		l, err = state.GetLink(r, key)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	if l == nil {
		return nil, nil, s.noLink(ctx, key)
	}
	return l, d, nil
}

// fixedOfLinks are the fields of a link that stay as they are when it is changed.
var fixedOfLinks = func() (names []string) {
	for _, f := range link.Fields {
		if f.Set != link.SetAlways && f.Name != "updated_at" && f.Name != "revision" {
			names = append(names, f.Name)
		}
	}
	return names
}()

type updateLinkInput struct {
	LinkChange
	Body    catalog.LinkPatch
	RawBody []byte
}

func (s *Service) updateLink(ctx context.Context, in *updateLinkInput) (*LinkOutput, error) {
	return s.ChangeLink(ctx, in.LinkChange, "PATCH /v1/links", in.RawBody, func(l *link.Link, d *catalog.Checker) error {
		old := *l
		if err := endpoint.KeepFixed(old, in.RawBody, fixedOfLinks...); err != nil {
			return err
		}
		if err := d.Patch(ctx, l, &in.Body); err != nil {
			return err
		}
		if l.Live != nil && (old.Live == nil || old.Live.Kind != l.Live.Kind) {
			if err := s.groups.FillKind(ctx, l.Live, in.RawBody); err != nil {
				return err
			}
		}
		return d.Normalize(l, &old)
	})
}

// ChangeLink updates a link with change, which must also validate it. It retries when the link has
// changed in between, unless the request has If-Match. The operations in with are part of the same
// command.
func (s *Service) ChangeLink(
	ctx context.Context, in LinkChange, route string, body []byte, change func(*link.Link, *catalog.Checker) error, with ...*statepb.Operation,
) (*LinkOutput, error) {
	key, want, err := in.changed()
	if err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, route, key.String(), in.IfMatch, string(body))
	sent := struct{ Aliases []string }{}
	_ = json.Unmarshal(body, &sent) // only to name one: the body is valid
	r.Aliases = sent.Aliases
	out, err := s.ProposeUpdate(ctx, r, want, func() ([]*statepb.Operation, error) {
		l, d, err := s.ReadLink(ctx, key)
		if err != nil {
			return r.FenceEarlierAttempt(key, err)
		}
		old := *l
		if err := change(l, d); err != nil {
			return nil, err
		}
		return append([]*statepb.Operation{newVersion(l, &old, want)}, with...), nil
	})
	if err != nil {
		return nil, err
	}
	return s.LinkChanged(ctx, r, key, out)
}

// LinkChanged returns the response to a change of a link, with its new version.
func (s *Service) LinkChanged(ctx context.Context, r *endpoint.Request, key link.Key, out *statepb.Outcome) (*LinkOutput, error) {
	if out.GetRefusal() == statepb.Refusal_REFUSAL_NOT_FOUND {
		return nil, s.noLink(ctx, key)
	}
	if err := endpoint.RefusedLink(out, r.Aliases); err != nil {
		return nil, err
	}
	d, err := s.LocalChecker(ctx) // this node has applied the change
	if err != nil {
		return nil, err
	}
	revision := feed.ToRevision(out.GetRevision())
	return endpoint.Answer(s.Finish(ctx, r, revision), ShowLink(d.View, state.ToLink(out.GetLink(), revision))), nil
}

type deleteLinkInput struct {
	LinkChange
	Purge   bool `query:"purge" doc:"Delete the link permanently, even if it is already in the trash; its slug stays reserved."`
	Release bool `query:"release" doc:"Delete the link permanently and free its slug, even if it is already in the trash."`
}

func (s *Service) deleteLink(ctx context.Context, in *deleteLinkInput) (*endpoint.ChangeResult, error) {
	key, expected, err := in.changed()
	if err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/links", key.String(), in.IfMatch, strconv.FormatBool(in.Release), strconv.FormatBool(in.Purge))
	_, w, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{
		Domain: string(key.Domain), Slug: string(key.Slug), Expected: expected, Release: in.Release, Purge: in.Purge,
	}}})
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return &w, nil
}
