package wasm

import (
	"context"

	"github.com/tetratelabs/wazero/api"
)

// HoldRestorer keeps slots from being restored until do returns; waiting returns how many
// wait. No other goroutine may use the host meanwhile.
func HoldRestorer(h *Host, do func(waiting func() int)) {
	working, held := h.restorer, newRestorer(len(h.slots))
	h.restorer = held
	do(func() int { return len(held.slots) })
	h.restorer = working
	for len(held.slots) > 0 {
		working.slots <- <-held.slots
	}
}

// AwaitRefiller returns when the refiller has done all earlier jobs.
func AwaitRefiller(h *Host) {
	closed := make(chan struct{})
	h.refiller.jobs <- refill{filter: &Filter{closed: true}, broken: &instance{module: lastModule{closed: closed}}}
	<-closed
}

// lastModule signals when it is closed.
type lastModule struct {
	api.Module
	closed chan struct{}
}

func (m lastModule) Close(context.Context) error {
	close(m.closed)
	return nil
}

// Restore resets slot 0's instance of the filter at a place.
func Restore(h *Host, place int) {
	h.chain.Load().places[place].current.filter.instances[0].instance.restore()
}

// NoteSpent records that a call of a filter has used some fuel.
func NoteSpent(f *Filter, fuel int64) { f.noteSpent(fuel) }

// MostSpent returns the most fuel that a call of a filter has used.
func MostSpent(f *Filter) int64 { return f.mostSpent.Load() }

// EachSlot calls do with every slot, one after the other.
func EachSlot(h *Host, do func(*Slot)) {
	for i := range h.slots {
		slot := h.Acquire(uint64(i))
		do(slot)
		slot.Release()
	}
}

// Instances returns how many instances a place's filter has.
func Instances(h *Host, place int) (n int) {
	f := h.chain.Load().places[place].current.filter
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range f.instances {
		if f.instances[i].instance != nil {
			n++
		}
	}
	return n + len(f.spares)
}

// Loaded returns the filter loaded from a module, or nil.
func Loaded(h *Host, module []byte) *Filter {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.loaded[HashOf(module)]
}
