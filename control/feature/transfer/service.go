package transfer

import (
	"context"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/feature/transfer/oldservice"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	links     *links.Service
	bulk      *bulk.Jobs
	transport http.RoundTripper // see Config
	agent     string            // see Config
	takeRules RuleTaker
}

// RuleTaker gives an import what it needs to make rule sets, or leaves it as it is.
type RuleTaker func(ctx context.Context, task *bulk.Import)

// UseRules sets what takes the rule sets of imports. It must be called before any request.
func (s *Service) UseRules(take RuleTaker) { s.takeRules = take }

// Config configures a Service.
type Config struct {
	// Node is the id of this node, by which others know who runs a job.
	Node string
	// Transport connects to the services that imported links are compared with; nil: links cannot be compared.
	Transport http.RoundTripper
	// Agent is the User-Agent of those requests.
	Agent string
}

// New returns the feature for one node.
func New(core *endpoint.Core, links *links.Service, config Config) *Service {
	return &Service{
		Core:      core,
		links:     links,
		bulk:      bulk.New(core.Backend, core.Catalog, config.Node),
		transport: config.Transport,
		agent:     config.Agent,
	}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(problemOf)
	s.registerImports(to)
	s.registerEdits(to)
	s.registerExports(to)
}

// jobStatuses are the statuses for errors of imports and edits.
var jobStatuses = map[bulk.Kind]int{
	bulk.Invalid:  http.StatusUnprocessableEntity,
	bulk.Conflict: http.StatusConflict,
	bulk.Busy:     http.StatusTooManyRequests,
	bulk.Stalled:  http.StatusRequestTimeout,
}

// problemOf gives the errors of the feature's rules their status.
func problemOf(err error) *huma.ErrorModel {
	if jobErr, ok := errors.AsType[*bulk.Error](err); ok {
		return endpoint.Problem(jobStatuses[jobErr.Kind], err.Error())
	}
	_, isAboutColumns := errors.AsType[*exchange.ColumnsError](err)
	_, isAboutService := errors.AsType[*oldservice.Error](err)
	if isAboutColumns || isAboutService {
		return endpoint.Problem(http.StatusUnprocessableEntity, err.Error())
	}
	return nil
}
