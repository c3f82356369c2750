package catalog

import (
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// SetDerive replaces the slow function that computes hashes.
func (c *Cache) SetDerive(derive func(password string, salt []byte) []byte) { c.hasher.derive = derive }

// NewViewAt returns a view at a cluster version that has only one domain.
func NewViewAt(version uint32, domain link.Domain) *View {
	return &View{version: version, Domains: map[link.Domain]state.Domain{domain: {Domain: &statepb.Domain{Name: string(domain)}}}}
}
