package links

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"suodi/control/api/endpoint"
	"suodi/control/cluster/peer"
	"suodi/control/feature/links/newlink"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// NewLink is the body of a request that creates a link.
type NewLink struct {
	catalog.LinkFields
	FindOrCreate bool `json:"find_or_create,omitempty" doc:"Return an existing link that is the same except for its slug, if there is one; slug must be left out. With external_id, return the link that has it, even if other fields differ. A relative time such as +3d is rounded up by at most a tenth, so that repeated requests find the link. Links with a password are never found."`
}

// checkFindOrCreate refuses find_or_create with a slug, unless the link is found by its external id.
func (l *NewLink) checkFindOrCreate() error {
	if l.FindOrCreate && l.Slug != "" && l.ExternalID == "" {
		return endpoint.InvalidField("slug", l.Slug, "must be left out with find_or_create, unless external_id is given")
	}
	return nil
}

type createLinkInput struct {
	endpoint.WriteInput
	Body    NewLink
	RawBody []byte
}

func (s *Service) createLink(ctx context.Context, in *createLinkInput) (*endpoint.Created[LinkBody], error) {
	fields, err := s.prepare(ctx, in.Body, in.RawBody)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/links", string(in.RawBody))
	checker, outcome, err := s.Create(ctx, request, &fields)
	if err != nil {
		return nil, err
	}
	if outcome.GetFound() {
		request.Status = http.StatusOK
	}
	body := showOutcome(checker.View, outcome)
	body.nameCreator(endpoint.CallerOf(ctx))
	result := s.Finish(ctx, request, body.Revision)
	return endpoint.AnswerCreated(result, body, "links", string(body.Domain), string(body.Slug)), nil
}

// prepare is Fill for a link that may be found instead of created.
func (s *Service) prepare(ctx context.Context, fields NewLink, given []byte) (NewLink, error) {
	if err := fields.checkFindOrCreate(); err != nil {
		return fields, err
	}
	filled, err := s.Fill(ctx, fields, given)
	if err != nil {
		return fields, err
	}
	if filled.FindOrCreate {
		filled.SteadyTimes(s.Now())
	}
	return filled, nil
}

// Fill completes the fields of a new link with those of its template, the defaults of its kind if it is a live code,
// and what the caller's role prescribes. Given is the JSON that the fields were read from.
func (s *Service) Fill(ctx context.Context, fields NewLink, given []byte) (NewLink, error) {
	role, err := s.creatorRole(ctx, &fields)
	if err != nil {
		return fields, err
	}
	if name := cmp.Or(fields.Template, role.GetTemplate()); name != "" { // ApplyRole refuses any but the role's.
		template, err := s.TemplateOf(ctx, name)
		if err != nil {
			return fields, err
		}
		fields.LinkFields, given, err = newlink.FromTemplate(template, given)
		if err != nil {
			return fields, err
		}
	}
	if err := s.groups.FillKind(ctx, fields.Live, given); err != nil {
		return fields, err
	}
	err = s.ApplyRole(ctx, &fields)
	return fields, err
}

// ApplyRole gives a new link what the caller's role there prescribes. It comes after the template, which may choose
// the domain or space.
func (s *Service) ApplyRole(ctx context.Context, fields *NewLink) error {
	onlySpace := endpoint.CallerOf(ctx).Grant().Make.Bounds().Space
	fields.Space = cmp.Or(fields.Space, onlySpace)
	role, err := s.creatorRole(ctx, fields)
	if err != nil {
		return err
	}
	return newlink.ApplyRole(&fields.LinkFields, role)
}

// creatorRole returns the role by which the caller makes a link, if they can only make links there; otherwise nil.
func (s *Service) creatorRole(ctx context.Context, fields *NewLink) (*statepb.Role, error) {
	roles := endpoint.CallerOf(ctx).User().GetRoles()
	if !newlink.IsCreator(roles) {
		return nil, nil
	}
	checker, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	return newlink.CreatorRole(roles, string(checker.DomainOf(fields.Domain)), fields.Space), nil
}

// Create creates a link, and returns what it was checked against. That is this node's cached catalog, so that it takes
// one round trip in the cluster. The catalog is read again only if it turns out to be stale.
func (s *Service) Create(
	ctx context.Context, request *endpoint.Request, fields *NewLink,
) (*catalog.Checker, *statepb.Outcome, error) {
	if cached := s.Catalog.Last(); cached != nil {
		checker := cached.NewChecker(endpoint.CallerOf(ctx).Grant())
		request.CheckedAgainst = cached.Mark[:]
		outcome, err := s.createWith(ctx, request, checker, fields)
		if !errors.Is(err, peer.ErrStaleCatalog) {
			return checker, outcome, err
		}
		request.CheckedAgainst = nil
	}
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, nil, err
	}
	outcome, err := s.createWith(ctx, request, checker, fields)
	return checker, outcome, err
}

// slugTries is how often creating a link is retried when the generated slug is taken.
const slugTries = 5

// createWith creates a link, and generates its slug when none is given.
func (s *Service) createWith(
	ctx context.Context, request *endpoint.Request, checker *catalog.Checker, fields *NewLink,
) (*statepb.Outcome, error) {
	build := func() ([]*statepb.Operation, error) {
		l, err := newlink.Check(ctx, checker, &fields.LinkFields)
		if err != nil {
			return nil, err
		}
		op, err := fields.operation(checker.View, l, 0)
		return []*statepb.Operation{op}, err
	}
	for try := 0; ; try++ {
		result, err := s.ProposeFor(ctx, request, try, build)
		if err != nil {
			return nil, err
		}
		outcome := result.GetOutcomes()[0]
		if !fields.needsAnotherSlug(outcome) || try == slugTries {
			return outcome, endpoint.RefusedLink(outcome, fields.Aliases)
		}
	}
}

// operation returns the operation that creates the link that was made of the fields. If its slug was generated, there
// are spare ones.
func (l *NewLink) operation(view *catalog.View, checked *link.Link, row int) (*statepb.Operation, error) {
	op := newlink.Operation(checked, l.FindOrCreate, row)
	if l.Slug != "" {
		return op, nil
	}
	return op, view.AddSpareSlugs(op.GetCreateLink())
}

// needsAnotherSlug reports whether the link was refused only because all slugs that were generated for it are taken.
func (l *NewLink) needsAnotherSlug(outcome *statepb.Outcome) bool {
	return l.Slug == "" && endpoint.SlugTaken(outcome)
}
