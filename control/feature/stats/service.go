package stats

import (
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/state/details"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	links  *links.Service
	asker  *question.Asker
	visits visitCache
}

// New returns the feature for one node.
func New(core *endpoint.Core, links *links.Service, details *details.Store) *Service {
	asker := &question.Asker{Catalog: core.Catalog, Index: core.Search, Details: details, Now: core.Now}
	return &Service{Core: core, links: links, asker: asker}
}

// Asker returns what makes this node's questions about clicks.
func (s *Service) Asker() *question.Asker { return s.asker }

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(s.problemOf)
	s.registerTotals(to)
	s.registerSeries(to)
	s.registerTop(to)
	s.registerRecentVisits(to)
	s.registerClickExports(to)
}

// problemOf gives the errors of questions about clicks their status.
func (s *Service) problemOf(err error) *huma.ErrorModel {
	var parameter *question.ParameterError
	var name *question.NameError
	var notFound *question.NotFoundError
	switch {
	case errors.As(err, &parameter):
		return endpoint.FromError(endpoint.QueryProblem(parameter.Name, parameter.Value, parameter.Reason))
	case errors.As(err, &name):
		return endpoint.InQuery(name.Cause)
	case errors.As(err, &notFound):
		return endpoint.Problem(http.StatusNotFound, notFound.Error())
	case errors.As(err, new(*question.UnindexedError)):
		return endpoint.FromError(s.links.Unindexed("figures for tags"))
	case errors.Is(err, question.ErrMissingForbidden):
		return endpoint.Problem(http.StatusForbidden, err.Error())
	case errors.Is(err, question.ErrSeveralSelections), errors.Is(err, question.ErrMissingFiltered),
		errors.Is(err, report.ErrTooLarge), errors.Is(err, report.ErrTooFine):
		return endpoint.Problem(http.StatusUnprocessableEntity, err.Error())
	}
	return nil
}
