package transfer

import (
	"net/http"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/transfer/bulk"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	links *links.Service
	bulk  *bulk.Jobs
	named http.RoundTripper // Config.Transport
	agent string            // Config.Agent
}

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
		Core:  core,
		links: links,
		bulk:  bulk.New(core.Backend, core.Catalog, config.Node),
		named: config.Transport,
		agent: config.Agent,
	}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(transferProblem)
	s.registerImports(to)
	s.registerEdits(to)
	s.registerExports(to)
}
