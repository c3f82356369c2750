package wasm

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/tetratelabs/wazero"

	"suodi/wasm/abi"
	"suodi/wasm/meter"
)

// Hash names a module by its content: the SHA-256 of its bytes before metering,
// manifest included.
type Hash [sha256.Size]byte

// HashOf returns a module's hash.
func HashOf(module []byte) Hash { return sha256.Sum256(module) }

// String returns the hash in hexadecimal.
func (h Hash) String() string { return hex.EncodeToString(h[:]) }

// ErrRefused says that a module is not an acceptable filter, or a binding not acceptable
// for it.
var ErrRefused = errors.New("not an acceptable filter")

// Filter is one loaded module. A filter in the chain has an instance in every slot from
// the start; one that is only named gets its instance in a slot when a visit first runs
// it there, since most links bind few of all filters.
type Filter struct {
	host       *Host
	hash       Hash
	engine     engine
	module     *meter.Module // without its bytes
	facts      abi.Facts
	asks       []abi.Ask
	counts     []counting
	answers    []Answer
	failClosed bool // the fail mode
	rule       bool // it exports suodi_rule
	compiled   wazero.CompiledModule
	image      []byte // class restored: the memory after initialisation, without trailing zeros if it grows; else nil
	size       int64  // bytes of an instance's memory; if it grows, what it takes between visits
	eager      bool   // it has an instance in every slot

	instances []slotInstance
	failures  atomic.Uint64
	mostSpent atomic.Int64 // the most fuel that a call for a visit has used, except in class go
	shares    bool         // a limit with other hosts
	breaker   breaker
	spares    chan *instance // for slots whose instance broke; the refiller adds them

	mu     sync.Mutex // held while spare instances are made, and by close
	closed bool       // guarded by mu
}

// slotInstance is a filter's instance in one slot; it belongs to the slot's owner.
type slotInstance struct {
	instance *instance // nil at first and after a failure, until the next visit in the slot
	used     bool      // it has had an instance
}

// Hash returns the hash of the filter's module.
func (f *Filter) Hash() Hash { return f.hash }

// Manifest returns the filter's manifest.
func (f *Filter) Manifest() abi.Manifest { return f.module.Manifest }

// Fuel returns what one visit may spend in the filter.
func (f *Filter) Fuel() int64 { return f.module.Fuel }

// Class returns what the filter may keep between visits.
func (f *Filter) Class() abi.Class { return f.module.Class }

// Failures returns how many visits the filter has broken on since it was loaded.
func (f *Filter) Failures() uint64 { return f.failures.Load() }

// Tripped reports whether the filter failed so often that it is not called.
func (f *Filter) Tripped() bool { return f.breaker.open.Load() }

// spareInstances is how many instances of a filter are kept ready for slots whose own
// broke: as many visits may break it at once without affecting the next ones.
const spareInstances = 4

// errNoGo refuses class go when it is not enabled.
var errNoGo = errors.New("class go (the module imports WASI) is not enabled: one call can take a second, and while the " +
	"garbage collector waits for it, so does every visit; to accept that, start with --go-filters")

// load admits, compiles and tests a module.
func (h *Host) load(ctx context.Context, b source) (filter *Filter, err error) {
	f := &Filter{
		host: h, hash: HashOf(b.module), instances: make([]slotInstance, len(h.slots)), spares: make(chan *instance, spareInstances),
		breaker: breaker{limits: h.config.Trip},
	}
	defer func() {
		if err != nil {
			f.close(ctx)
			err = fmt.Errorf("%w: %w", ErrRefused, err)
		}
	}()
	options := h.config.Meter
	options.Compiled = options.Compiled || b.own
	if f.module, err = meter.Admit(b.module, options); err != nil {
		return nil, err
	}
	switch {
	case f.module.Class == abi.Go && !h.config.Go:
		return nil, errNoGo
	case f.module.Class == abi.Go:
		f.engine = engineGo
	case !b.own:
		f.engine = engineUploaded
	}
	f.facts = abi.AllFacts
	if f.module.HasManifest {
		f.facts, f.asks = f.module.Manifest.Facts(), f.module.Manifest.Asked()
		f.answers = newAnswers(f.module.Manifest.Answers)
		f.counts = make([]counting, len(f.module.Manifest.Counts))
		for i, c := range f.module.Manifest.Counts {
			f.counts[i].Counted = c
			f.counts[i].name = countName(&f.module.Manifest, i)
			f.shares = f.shares || c.Exact
		}
	}
	f.failClosed = f.module.Manifest.Fail == abi.FailClosed
	if err = f.compile(ctx); err != nil {
		return nil, err
	}
	if err = f.try(ctx); err != nil {
		return nil, err
	}
	return f, nil
}

// footprint is how many bytes all instances of the filter take once they are made.
func (f *Filter) footprint() int64 {
	return int64(len(f.image)) + f.size*int64(len(f.instances)+cap(f.spares))
}

// fillSlots makes an instance for every slot, before any visit runs the filter.
func (f *Filter) fillSlots(ctx context.Context) (err error) {
	for i := range f.instances {
		if f.instances[i].instance, err = f.instantiate(ctx); err != nil {
			return fmt.Errorf("%w: %w", ErrRefused, err)
		}
		f.instances[i].used = true
	}
	if err = f.fill(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	f.eager = true
	return nil
}

// compile compiles the metered module to machine code and releases its bytes.
func (f *Filter) compile(ctx context.Context) (err error) {
	defer func() {
		// wazero should not panic on a bad module; if it does, the module is refused and
		// the process survives.
		if r := recover(); r != nil {
			err = fmt.Errorf("compiler panicked: %v", r)
		}
	}()
	if f.compiled, err = f.host.engines[f.engine].CompileModule(ctx, f.module.Metered); err != nil {
		return fmt.Errorf("compile: %w", err)
	}
	f.module.Metered = nil
	_, f.rule = f.compiled.ExportedFunctions()[abi.ExportRule]
	return nil
}

// try runs a temporary instance on an empty visit, and keeps the memory image that
// instances of class restored are reset to.
func (f *Filter) try(ctx context.Context) error {
	in, err := f.instantiate(ctx)
	if err != nil {
		return err
	}
	defer in.close(ctx)
	if f.module.Class == abi.Restored {
		f.image = in.whole
		if f.module.Grows {
			f.image = trimmed(in.whole)
		}
		f.image = bytes.Clone(f.image)
	}
	var empty abi.Visit
	if f.rule {
		if _, err := in.rule(ctx, &empty, nil); err != nil {
			return fmt.Errorf("run %s on an empty visit: %w", abi.ExportRule, err)
		}
	}
	if _, err := in.call(ctx, &empty, nil); err != nil {
		return fmt.Errorf("run it on an empty visit: %w", err)
	}
	f.size = int64(in.module.Memory().Size())
	if f.module.Grows && f.image != nil {
		f.size = min(f.size, int64(len(f.image)+keptHeap))
	}
	return nil
}

// fill makes spare instances until there are enough.
func (f *Filter) fill(ctx context.Context) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for !f.closed && len(f.spares) < cap(f.spares) { // nothing else adds spares
		in, err := f.instantiate(ctx)
		if err != nil {
			return err
		}
		f.spares <- in
	}
	return nil
}

// close frees the filter; no slot may still hold it.
func (f *Filter) close(ctx context.Context) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	for i := range f.instances {
		if in := f.instances[i].instance; in != nil {
			in.close(ctx)
		}
		f.instances[i].instance = nil
	}
	for len(f.spares) > 0 {
		(<-f.spares).close(ctx)
	}
	if f.compiled != nil {
		_ = f.compiled.Close(ctx) // documented to return nil with this engine
	}
}
