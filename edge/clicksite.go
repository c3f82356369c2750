package edge

import (
	"context"
	"net/netip"
	"path/filepath"
	"time"

	shared "suodi/control/protocol/clicks"
	"suodi/edge/clicks"
	"suodi/edge/sales"
)

// clickSite implements clicks.Site.
type clickSite struct{ server *Server }

func (c clickSite) Location(name []byte) *time.Location {
	if routing := c.server.routing.Load(); routing != nil {
		if d, found := routing.domains[string(name)]; found {
			return d.location
		}
	}
	return time.UTC
}

func (c clickSite) Platform(number uint8) string {
	if routing := c.server.routing.Load(); routing != nil {
		return routing.names[number].id
	}
	return ""
}

func (c clickSite) Browser(userAgent []byte) string {
	return c.server.classifier.Versions(userAgent).Browser
}

func (c clickSite) Place(address [16]byte) (country [2]byte, region []byte) {
	place := c.server.country.Lookup(address)
	return place.Country, place.Region
}

func (c clickSite) VisitorKey(day shared.Day) [16]byte { return c.server.visitors.key(day) }

func (c clickSite) Uncounted(address [16]byte) bool {
	return len(c.server.config.Uncounted) > 0 && contains(c.server.config.Uncounted, netip.AddrFrom16(address).Unmap())
}

// ClicksWait reports whether there are clicks whose sending is delayed.
func (r *replica) ClicksWait() bool { return r.server.clicks != nil && r.server.clicks.Waits() }

// WaitingClicks returns the counted but unsent clicks of some subjects.
func (r *replica) WaitingClicks(ctx context.Context, subjects []shared.Subject) []shared.Waiting {
	if r.server.clicks == nil {
		return nil
	}
	return r.server.clicks.Waiting(ctx, subjects)
}

// openClicks starts counting clicks, unless they are off. Clicks counted before
// are sent in any case: this removes visitors' addresses from the disk.
func (s *Server) openClicks() (err error) {
	s.visitors = newVisitorKeys()
	epoch := func() uint32 { return s.leases.upstream.Epoch() }
	if s.sales, err = sales.Open(filepath.Join(s.config.Dir, "sales"), &s.collector, epoch, s.config.Logger.With("part", "sales")); err != nil {
		return err
	}
	dir := filepath.Join(s.config.Dir, "clicks")
	if s.config.ClicksOff && !clicks.HasLeftovers(dir) {
		return nil
	}
	s.clicks, err = clicks.Open(clicks.Config{
		Dir: dir, MaxBytes: s.config.ClickBytes, Site: clickSite{s}, Visited: s.noteCustomer, Upstream: &s.collector,
		Epoch: epoch, Now: s.now, Logger: s.config.Logger.With("part", "clicks"), Step: s.config.Step,
		PlainDisk: s.config.IOUring == IOUringOff,
	})
	return err
}
