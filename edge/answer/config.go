package answer

import (
	"cmp"
	"log/slog"
	"net/netip"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/click"
	"suodi/wasm"
	classify "suodi/wasm/visit"
)

// Config is what an Answerer works with. Fields without a default are required.
type Config struct {
	ID string // names the edge in explanations

	Links      Links
	Settings   *Settings
	Clock      Clock
	Leases     Leases
	Sales      Sales
	Countries  Countries
	Filters    *wasm.Host
	Classifier *classify.Classifier

	Clicks Clicks // nil: clicks are not counted

	Supply Supply // nil: no worker is served

	AccessLog AccessLog // nil: visits are not logged
	LogEvery  int       // one visit in this many is logged; default 1
	// LogAddresses puts visitors' whole addresses into the log, beside their networks.
	LogAddresses bool

	// Proxies are the networks that are trusted to report a visitor's address in X-Forwarded-For. ProxyProtocol says
	// that they report it to the door instead, so that Request.Peer is the visitor's. By default there are none.
	Proxies       []netip.Prefix
	ProxyProtocol bool

	// TLSPort returns the port at which the edge itself serves TLS, or "" while that is unknown. It is nil if the edge
	// serves none.
	TLSPort func() string

	// These limits are in visits per second, with bursts of twice as many. The default is no limit.
	Rate, RatePerAddress float64

	LeaseWait time.Duration // the longest that a visit waits for a lease; default 200 ms

	Logger *slog.Logger // nil discards
}

// DefaultLeaseWait is the default of Config.LeaseWait.
const DefaultLeaseWait = 200 * time.Millisecond

func (c Config) withDefaults() Config {
	c.LogEvery = cmp.Or(c.LogEvery, 1)
	c.LeaseWait = cmp.Or(c.LeaseWait, DefaultLeaseWait)
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c
}

// Links is the table of links. Its methods neither wait nor allocate.
type Links interface {
	// Lookup returns the record of a flat link key, which stays valid while the visit has its slot. The record of a
	// link that this program cannot serve is nil.
	Lookup(key []byte) (record link.Record, found bool)
	// Complete reports whether the table has every change that it once had. If not, it finds no link.
	Complete() bool
	// Held returns the cluster and the revision of the links.
	Held() (cluster string, revision link.Revision)
	// Fault reports whether a recovered panic comes from reading a record whose storage is damaged.
	Fault(recovered any) bool
}

// Clock tells the cluster's time, by which links open and expire.
type Clock interface {
	// At returns the cluster's time at a moment that time.Now returned.
	At(here time.Time) time.Time
}

// Leases hands out the numbered visits of links, of which quotas and limits consist. Its methods do not wait. Times
// are the cluster's.
type Leases interface {
	// Take takes one visit, and requests a lease if one is needed.
	Take(demand Demand, now time.Time) Grant
	// Next returns the number that Take would grant, or 0 if that is unknown. It has no effects.
	Next(demand Demand, now time.Time) uint64
	// UsedUp reports whether all visits are known to be taken. It has no effects.
	UsedUp(demand Demand) bool
	// Recheck requests a lease of visits that are used up, because other edges may have returned some.
	Recheck(demand Demand, now time.Time)
}

// Demand is what a visit needs from a link's leases.
type Demand struct {
	Key     []byte // of what is counted: a link, a group of a live code, or a filter's limit
	Total   uint64 // how many visits are numbered
	Created int64  // when the link was created, in Unix seconds
	Peek    bool   // the next number is only read, not taken
	Single  bool   // no lease is fetched ahead
}

// Grant is the reply to a Demand.
type Grant struct {
	Result LeaseResult
	// Number is the visit's, from 1. If all are taken it is the one after the last, and if it is unknown, 0.
	Number uint64
	// Queue is where visits wait for the link's next lease. It is nil only with LeaseUnknown.
	Queue LeaseQueue
}

// LeaseResult says whether a Demand was met.
type LeaseResult uint8

// The results of a Demand.
const (
	LeaseTaken     LeaseResult = iota // the visit has a number of its own
	LeaseExhausted                    // all numbers have been taken
	LeaseUnknown                      // the control plane is unavailable
	LeasePending                      // a lease has been requested
)

// LeaseQueue has the visits that wait for a lease of one link.
type LeaseQueue interface {
	// Wait returns when the pending request is answered and it is this visit's turn, or its time is over. since is when
	// the visit first waited, in any queue. If too many visits are waiting, it returns false at once.
	Wait(since time.Time) (admitted bool)
	// Pass gives the turn of a visit that took nothing to the next one.
	Pass()
}

// Clicks counts the visits of those who follow links. Its methods neither wait nor allocate, and do not retain the
// click.
type Clicks interface {
	// Record counts a click.
	Record(c *click.Click)
	// OpensMany notes a click, and reports whether its visitor opens more links than a person does.
	OpensMany(c *click.Click) bool
}

// Sales attributes the orders of shops to clicks.
type Sales interface {
	// Origin returns what a click counts for, which its id carries to the shop.
	Origin(c *click.Click) *clicks.Origin
	// Add keeps a sale until the control plane has it.
	Add(sale *feedpb.Sale) error
}

// Countries knows where addresses are.
type Countries interface {
	// Place returns where an address is. It neither waits nor allocates.
	Place(address [16]byte) Place
	// Unknown returns the names of the facts that it knows of no address.
	Unknown() []string
}

// Place is where an address is.
type Place struct {
	Country [2]byte // by ISO 3166-1; ZZ: unknown
	Region  []byte  // the part after the hyphen in ISO 3166-2; empty: unknown
	ASN     uint32  // number of the network; 0: unknown
}

// AccessLog receives a sample of the visits.
type AccessLog interface {
	// Record logs a line. It does not wait.
	Record(line *LogLine)
}
