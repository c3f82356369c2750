package model

import (
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
	"suodi/edge/answer"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// Setup is everything by which edges answer. Read takes it from the state, and Local makes one up. It is immutable.
type Setup struct {
	Platforms *visit.Catalog

	domains []answer.Domain
	keys    *answer.Keys
	blocked *safety.Set
	chain   []wasm.Binding

	// These are read when they are needed.
	named  map[string]func() (wasm.Binding, error) // the filters that can be bound
	record func(key []byte) (link.Record, error)   // nil without any links
	lists  func(asks []abi.Ask) (list.Sets, error)
}

// Domain is a domain of a setup that is not read from the state.
type Domain struct {
	Name     string
	TimeZone string // empty: UTC
	// IsShort says that it is known to have no origin, so that it has the habits of short links, and no filter may
	// route to it. Otherwise its paths mean what they say.
	IsShort bool
}

// Local returns a setup without links or filters. The first of its domains, of which it needs one, is the default. The
// hashes of visits have a key of zeros.
func Local(platforms *visit.Catalog, lists list.Sets, domains ...Domain) *Setup {
	setup := &Setup{
		Platforms: platforms,
		keys:      keysOf(make([]byte, 16), make([]byte, 16)),
		lists:     func([]abi.Ask) (list.Sets, error) { return lists, nil },
	}
	for i, domain := range domains {
		message := &feedpb.Domain{
			Name: domain.Name, BaseUrl: "https://" + domain.Name, TimeZone: domain.TimeZone, Default: i == 0,
		}
		if !domain.IsShort {
			message.Origin = &feedpb.Origin{}
		}
		setup.domains = append(setup.domains, answer.Domain{Name: domain.Name, Message: message})
	}
	return setup
}

// Alone returns a Local setup with one domain, for filters that are tried on nothing but a visitor.
func Alone(platforms *visit.Catalog) *Setup { return Local(platforms, nil, Domain{Name: AnyHost}) }

// AnyHost is the host of a request for which nobody has named one.
const AnyHost = "host.invalid"

// WithOnly returns the setup with a chain of some filters, and no others, wherever they are bound.
func (s *Setup) WithOnly(chain ...wasm.Binding) *Setup {
	other := *s
	other.chain, other.named = chain, nil
	return &other
}

// WithOpenLinks returns the setup with every link active and without a time at which it opens or expires.
func (s *Setup) WithOpenLinks() *Setup {
	if s.record == nil {
		return s
	}
	other := *s
	other.record = func(key []byte) (link.Record, error) {
		record, err := s.record(key)
		if record == nil {
			return nil, err
		}
		fields := record.Fields()
		fields.State, fields.Reason, fields.NotBefore, fields.NotAfter = link.StateActive, "", 0, 0
		return link.EncodeRecord(fields)
	}
	return &other
}

// DefaultDomain returns the name of the domain that also answers unknown hosts.
func (s *Setup) DefaultDomain() string {
	for _, domain := range s.domains {
		if domain.Message.GetDefault() {
			return domain.Name
		}
	}
	return ""
}

// HasLinks reports whether the setup knows which links there are.
func (s *Setup) HasLinks() bool { return s.record != nil }
