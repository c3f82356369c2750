package domains

import (
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/domains/domainfile"
	"suodi/control/feature/filters"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	guard *filters.Guard
}

// New returns the feature for one node.
func New(core *endpoint.Core, guard *filters.Guard) *Service {
	return &Service{Core: core, guard: guard}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(problemOf)
	s.registerDomains(to)
	s.registerDomainFiles(to)
	s.registerDomainChecks(to)
	s.registerACME(to)
	s.registerCertificates(to)
}

// problemOf gives the errors of the feature's rules their status.
func problemOf(err error) *huma.ErrorModel {
	if refused, ok := errors.AsType[*domainfile.Error](err); ok {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, refused.Field, refused.Value, refused.Reason)
	}
	return nil
}
