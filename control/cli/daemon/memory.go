package daemon

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"suodi/control/cli/command"
)

const (
	// heapGrowth is the GC target of a small heap, in percent of the live heap: with Go's
	// default of 100 an import is a tenth slower. Without cgo the database's cache is part of
	// the heap.
	heapGrowth = 200
	// maxGarbage bounds the growth of a larger heap in bytes, but never below minHeapGrowth
	// percent: a node of ten million links must not collect garbage all the time. While more
	// than busyHeap bytes are allocated between two checks, as during an import, it may be
	// twice as much.
	maxGarbage    = 64 << 20
	busyHeap      = 512 << 20
	minHeapGrowth = 40
	// heapCheckInterval is how often the heap is checked. If less than quietHeap bytes were
	// allocated since the last check, and at least releaseHeap since memory was last released,
	// free memory is returned to the operating system.
	heapCheckInterval = 15 * time.Second
	quietHeap         = 16 << 20
	releaseHeap       = 64 << 20
	// surgeCheckInterval is how often the GC target is lowered between two checks: one large
	// request can multiply the live heap within a second.
	surgeCheckInterval = 100 * time.Millisecond
)

// heapKeeper bounds the memory that a node holds but does not use.
type heapKeeper struct {
	allocated uint64 // at the last check, in bytes since the program started
	released  uint64 // the same when memory was last released
}

// look returns the GC target in percent, and whether to release memory. live is the size of
// the live heap at the last garbage collection.
func (k *heapKeeper) look(live, allocated uint64) (growth int, release bool) {
	release = allocated-k.allocated < quietHeap && allocated-k.released >= releaseHeap
	if release {
		k.released = allocated
	}
	garbage := uint64(maxGarbage)
	if allocated-k.allocated > busyHeap {
		garbage *= 2
	}
	k.allocated = allocated
	return growthFor(garbage, live), release
}

// growthFor returns the GC target, in percent, that lets a live heap collect so many bytes of garbage.
func growthFor(garbage, live uint64) int {
	return int(min(heapGrowth, max(minHeapGrowth, garbage*100/max(1, live))))
}

// duringSurge returns the GC target between two checks: that of the last one, unless the heap has
// grown so much that it would allow more garbage than a busy node may have.
func duringSurge(growth int, live uint64) int { return min(growth, growthFor(2*maxGarbage, live)) }

// keepHeap applies the decisions of a heapKeeper until the returned function is called. The GC
// target is left alone if GOGC is set.
func keepHeap(c *command.Line) (stop func()) {
	given := c.Getenv("GOGC") != ""
	if !given {
		debug.SetGCPercent(heapGrowth)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		ticker := time.NewTicker(heapCheckInterval)
		defer ticker.Stop()
		surges := time.NewTicker(surgeCheckInterval)
		defer surges.Stop()
		keeper, checked, now := heapKeeper{}, heapGrowth, heapGrowth
		samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
		for {
			release := false
			select {
			case <-ticker.C:
				metrics.Read(samples)
				checked, release = keeper.look(samples[0].Value.Uint64(), samples[1].Value.Uint64())
			case <-surges.C:
				metrics.Read(samples)
			case <-ctx.Done():
				return
			}
			growth := duringSurge(checked, samples[0].Value.Uint64())
			if growth != now && !given {
				debug.SetGCPercent(growth)
				now = growth
			}
			if release {
				debug.FreeOSMemory()
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}
