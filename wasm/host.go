package wasm

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"suodi/wasm/meter"
)

// Config configures a Host.
type Config struct {
	// Slots is how many visits may be inside filters at a time; 0 means four per
	// processor and at least 16. Each slot costs one instance of every filter in the
	// chain, and of every named one that ran in it.
	Slots int
	// Filters is how many modules may be active; 0 means 256.
	Filters int
	// Memory is how many bytes the instances of all modules may take; 0 means 64 MiB per
	// slot and at least 1 GiB. Later growth of class go is not included.
	Memory int64
	// Meter says which modules are admitted and what a call may spend; its zero
	// fields mean meter's defaults.
	Meter meter.Options
	// Go admits modules of class go. They have 50 times the fuel, and while this
	// process's garbage collector waits for such a call to end, so do all visits.
	Go bool
	// Interpret runs filters in an interpreter, where no code can be made: they take some ten times as long.
	Interpret bool
	// Trip says when a filter that breaks is tripped.
	Trip TripLimits
	// Unlimited says that no limit of a filter is ever reached, as for visits of some time ago.
	Unlimited bool
	// Traffic is a number of visits a second that there may be some day. Limits for all visits together that let no
	// more through count as reached.
	Traffic float64
	// FromOneAddress says that Traffic also reaches the limits for each address or network.
	FromOneAddress bool
	// Now is the clock that Trip uses; nil means time.Now.
	Now func() time.Time
}

func (c Config) withDefaults() Config {
	if c.Slots == 0 {
		c.Slots = max(16, 4*runtime.GOMAXPROCS(0))
	}
	if c.Filters == 0 {
		c.Filters = 256
	}
	if c.Memory == 0 {
		c.Memory = max(1<<30, int64(c.Slots)*64<<20)
	}
	c.Meter = c.Meter.WithDefaults()
	c.Trip = c.Trip.withDefaults()
	if c.Now == nil {
		c.Now = time.Now
	}
	return c
}

// Host owns the engines, the slots and the active chain. Its methods may be called from
// any goroutine.
type Host struct {
	ctx      context.Context // wazero wants one for every call; it never ends
	config   Config
	now      func() time.Time // for limits; nil: none is ever reached
	engines  *engines
	slots    []Slot
	chain    atomic.Pointer[Chain]
	inGo     atomic.Int64 // visits in calls of class go
	refiller refiller
	restorer restorer
	quit     chan struct{}  // ends the refiller and the restorer
	workers  sync.WaitGroup // which Close waits for

	mu      sync.Mutex // held by Install and Close
	tallies tallies
	loaded  map[Hash]*Filter // filters of the active chain, and those loaded for refused plans
	closed  bool
}

// ErrClosed says that the host was closed.
var ErrClosed = errors.New("filter host is closed")

// NewHost returns a host with an empty chain, to be closed. It fails where wazero has no
// compiler for the machine, unless Config.Interpret accepts that the time limits are not kept.
func NewHost(config Config) (host *Host, err error) {
	defer func() {
		if r := recover(); r != nil {
			host, err = nil, fmt.Errorf("WebAssembly compiler: %v", r)
		}
	}()
	config = config.withDefaults()
	h := &Host{
		ctx: context.Background(), config: config, slots: make([]Slot, config.Slots), loaded: map[Hash]*Filter{}, tallies: tallies{},
		refiller: newRefiller(), restorer: newRestorer(config.Slots), quit: make(chan struct{}),
	}
	if !config.Unlimited {
		h.now = config.Now
	}
	if h.engines, err = openEngines(h.ctx, config); err != nil {
		return nil, err
	}
	for i := range h.slots {
		h.slots[i].host = h
		h.slots[i].Index = i
	}
	h.chain.Store(&Chain{})
	refiller, restorer := h.refiller, h.restorer
	h.workers.Go(func() { refiller.run(h.ctx, h.quit) })
	h.workers.Go(func() { restorer.run(h.quit) })
	return h, nil
}

// AssumeTraffic replaces Config.Traffic and Config.FromOneAddress. Unlike the other methods, it must not be called
// while a visit is in a slot: it is for hosts that try filters out.
func (h *Host) AssumeTraffic(visitsPerSecond float64, fromOneAddress bool) {
	h.config.Traffic = visitsPerSecond
	h.config.FromOneAddress = fromOneAddress
}

// Chain returns the active chain for inspection; to run it, acquire a slot.
func (h *Host) Chain() *Chain { return h.chain.Load() }

// Close removes the chain, waits for the visits in slots and frees everything. It is
// idempotent.
func (h *Host) Close() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return nil
	}
	h.closed = true
	h.chain.Store(&Chain{})
	h.Wait()
	close(h.quit)
	h.workers.Wait()
	for _, f := range h.loaded {
		f.close(h.ctx)
	}
	return h.engines.close(h.ctx)
}
