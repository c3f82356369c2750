package edge

import (
	"hash/maphash"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	shared "suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/click"
	"suodi/edge/clicks"
	"suodi/edge/sales"
)

// openClicks starts counting clicks, unless they are off. Clicks that were counted before are sent in any case: this
// removes visitors' addresses from the disk.
func (s *Server) openClicks() (err error) {
	logger := s.config.Logger
	salesDir := filepath.Join(s.config.Dir, "sales")
	s.sales, err = sales.Open(salesDir, &s.collector, s.lender.Epoch, logger.With("part", "sales"))
	if err != nil {
		return err
	}
	if s.config.SharedMemory != "" {
		if err := s.sales.UseSharedMemory(s.config.SharedMemory, s.heldCluster); err != nil {
			logger.Warn("cannot take over sales from shared memory", "error", err)
		}
	}
	dir := filepath.Join(s.config.Dir, "clicks")
	if s.config.ClicksOff && !clicks.HasLeftovers(dir) {
		return nil
	}
	customers := &customerVisits{sales: s.sales, seed: maphash.MakeSeed(), logger: logger}
	s.clicks, err = clicks.Open(clicks.Config{
		Dir:          dir,
		MaxBytes:     s.config.ClickBytes,
		SharedMemory: s.config.SharedMemory,
		Site:         clickSite{s},
		Visited:      customers.note,
		Upstream:     &s.collector,
		Epoch:        s.lender.Epoch,
		Now:          s.clock.Now,
		Logger:       logger.With("part", "clicks"),
		Step:         s.config.Step,
		PlainDisk:    s.config.IOUring == IOUringOff,
	})
	return err
}

// clickSite implements clicks.Site.
type clickSite struct{ server *Server }

func (c clickSite) Location(domain []byte) *time.Location {
	return c.server.settings.Routing.Load().Location(domain)
}

func (c clickSite) Platform(number uint8) string {
	return c.server.settings.Routing.Load().PlatformID(number)
}

func (c clickSite) Browser(userAgent []byte) string {
	return c.server.classifier.Versions(userAgent).Browser
}

func (c clickSite) Place(address [16]byte) (code [2]byte, region []byte) {
	place := c.server.country.Lookup(address)
	return place.Country, place.Region
}

func (c clickSite) VisitorKey(day shared.Day) [16]byte { return c.server.replica.VisitorKey(day) }

func (c clickSite) Customer(query []byte) uint32 {
	return c.server.settings.Keys.Load().CustomerOf(query)
}

func (c clickSite) Uncounted(address [16]byte) bool {
	return contains(c.server.config.Uncounted, netip.AddrFrom16(address).Unmap())
}

// contains reports whether one of the networks contains an address.
func contains(networks []netip.Prefix, address netip.Addr) bool {
	return slices.ContainsFunc(networks, func(network netip.Prefix) bool { return network.Contains(address) })
}

// customerVisits reports that customers have opened links.
type customerVisits struct {
	sales  *sales.Queue
	seed   maphash.Seed
	logger *slog.Logger
	recent [1024]atomic.Uint64 // hashes of the last ones
}

// note reports a customer's click, unless the same link was just reported for that customer and day.
func (v *customerVisits) note(customer uint32, c *click.Click) {
	key, err := link.ParseKey(c.Key)
	if err != nil {
		return
	}
	const secondsPerDay = 24 * 60 * 60
	hash := maphash.Comparable(v.seed, [3]any{customer, c.Time / secondsPerDay, key})
	previous := v.recent[hash%uint64(len(v.recent))].Swap(hash)
	if previous == hash {
		return
	}
	origin := &shared.Origin{At: c.Time, Link: key}
	err = v.sales.Add(&feedpb.Sale{
		Id: []byte{0}, Visitor: customer, At: c.Time, Domain: string(key.Domain), Click: origin.Append(nil),
	})
	if err != nil {
		v.logger.Warn("cannot store a customer's visit", "error", err)
	}
}
