package links

import (
	"context"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links/linkhistory"
	"suodi/control/feature/links/listing"
	"suodi/control/leader/linkcheck"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	groups Groups
	// lookUp requests the destinations of new links; nil: the node makes no such requests.
	lookUp *linkcheck.Checker
	// pictures has an element for each uploaded picture that is being processed.
	pictures chan struct{}
}

// Groups is what links need of the feature groups, which builds on them.
type Groups interface {
	// FillKind gives a live code the defaults of its kind, for the fields that the request's JSON lacks.
	FillKind(ctx context.Context, live *link.Live, given []byte) error
	// PostedLinkAt is LinkAt that also finds a link whose week is posted in the caller's groups.
	PostedLinkAt(ctx context.Context, path LinkPath) (*link.Link, *catalog.Checker, error)
}

// New returns the feature for one node. It looks up destinations through the transport, if there is one, with
// agent as its User-Agent. UseGroups must be called before the first request.
func New(core *endpoint.Core, transport http.RoundTripper, agent string) *Service {
	return &Service{
		Core:     core,
		lookUp:   newLookUp(transport, agent),
		pictures: make(chan struct{}, picturesAtOnce),
	}
}

// UseGroups completes the service.
func (s *Service) UseGroups(groups Groups) { s.groups = groups }

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(s.problemOf)
	s.registerLinks(to)
	s.registerLinkValues(to)
	s.registerLinkHistory(to)
	s.registerTrash(to)
	s.registerQRCodes(to)
	s.registerExplanations(to)
	s.registerDestinations(to)
	s.registerBatches(to)
	s.registerOwnerships(to)
	s.registerTemplates(to)
	s.registerGuests(to)
}

// problemOf gives the errors of the feature's rules their status.
func (s *Service) problemOf(err error) *huma.ErrorModel {
	if errors.Is(err, linkhistory.ErrNothingToUndo) {
		return endpoint.Problem(http.StatusConflict, err.Error())
	}
	if same, ok := errors.AsType[*linkhistory.SameSlugError](err); ok {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, "slug", same.Slug, "is the link's current slug")
	}
	if invalid, ok := errors.AsType[*listing.CursorError](err); ok {
		return endpoint.FromError(endpoint.InvalidCursor(invalid.Cursor))
	}
	if unindexed, ok := errors.AsType[*listing.UnindexedError](err); ok {
		return endpoint.FromError(s.Unindexed("lists sorted by " + string(unindexed.Order)))
	}
	return nil
}
