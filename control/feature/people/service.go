package people

import (
	"net/netip"

	"suodi/control/access/auth"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/lib/dial"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	keys SealingKeys
	// services connects to providers and mail servers.
	services  *dial.Dialer
	providers *signin.Providers

	testAnswers testAnswers
	// letters are those that strangers have asked for: see SendLetters.
	letters          chan resetRequest
	serviceAddresses func(netip.AddrPort) bool // Config.ServiceAddresses
	permitted        func(auth.Grant) []string // Config.Permitted
}

// Config configures a Service.
type Config struct {
	// Keys encrypt the secrets that are stored. Required.
	Keys SealingKeys
	// ServiceAddresses allows providers and mail servers at some addresses that are not public; nil: none.
	ServiceAddresses func(netip.AddrPort) bool
	// Permitted returns the ids of the operations that a grant allows, in order. Required.
	Permitted func(auth.Grant) []string
}

// New returns the feature for one node.
func New(core *endpoint.Core, config Config) *Service {
	services := dial.New(dial.Config{Allow: config.ServiceAddresses})
	return &Service{
		Core:             core,
		keys:             config.Keys,
		services:         services,
		providers:        signin.NewProviders(services.Transport()),
		letters:          make(chan resetRequest, maxLetters),
		serviceAddresses: config.ServiceAddresses,
		permitted:        config.Permitted,
	}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(problemOf)
	s.registerTokens(to)
	s.registerSessions(to)
	s.registerPasskeys(to)
	s.registerProviderSettings(to)
	s.registerMail(to)
	s.registerMe(to)
	s.registerUsers(to)
	s.registerInvitations(to)
	s.registerSpaces(to)
}
