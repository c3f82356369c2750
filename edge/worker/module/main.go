//go:build wasip1

// Module is package worker as a WebAssembly module; `make worker` builds it.
//
// The shell writes the input of a call to where room points. Each call returns the address of its output, which follows
// its length as a little-endian u32. The output of take_changes and take_shard is empty, or says why their input is
// refused.
package main

import (
	"encoding/binary"
	"runtime/debug"
	"slices"
	_ "time/tzdata" // A worker has no files.
	"unsafe"

	"suodi/edge/worker"
	"suodi/edge/worker/message"
)

// memoryLimit makes the collector work harder before the module's memory, which never shrinks, passes 64 MiB.
const memoryLimit = 48 << 20

// A module's calls can only share variables of its package.
var (
	prepared      *worker.Prepared
	instance      *worker.Worker
	input, output []byte
)

func main() {}

// prepare is called when the module is built, and the memory is saved afterwards.
//
//go:wasmexport prepare
func prepare() {
	debug.SetMemoryLimit(memoryLimit)
	prepared = must(worker.Prepare())
	instance = must(worker.New(prepared))
	rehearse() // What that sets up once is saved, too.
	instance = must(worker.New(prepared))
	wipeGarbage()
}

// rehearse is called before open, when a runtime starts.
//
//go:wasmexport rehearse
func rehearse() {
	if err := instance.Rehearse(); err != nil {
		panic(err)
	}
}

// open is called once in each instance, as soon as its runtime has random numbers.
//
//go:wasmexport open
func open() {
	reseed()
	instance = must(worker.New(prepared))
}

//go:wasmexport room
func room(size uint32) *byte {
	input = slices.Grow(reusable(input), int(size)+1)[:size]
	return unsafe.SliceData(input)
}

//go:wasmexport answer
func answer() *byte { return give(instance.Answer(input)) }

//go:wasmexport adapt
func adapt() *byte { return give(must(message.AppendAdapted(nil, input))) }

//go:wasmexport poll
func poll() *byte { return give(must(instance.Poll())) }

//go:wasmexport clicks
func clicks() *byte { return give(must(instance.Clicks())) }

//go:wasmexport take_changes
func takeChanges() *byte { return giveError(instance.TakeChanges(input)) }

//go:wasmexport take_shard
func takeShard() *byte { return giveError(instance.TakeShard(input)) }

func give(result []byte) *byte {
	output = binary.LittleEndian.AppendUint32(reusable(output), uint32(len(result)))
	output = append(output, result...)
	return unsafe.SliceData(output)
}

func giveError(err error) *byte {
	if err != nil {
		return give([]byte(err.Error()))
	}
	return give(nil)
}

// reusable empties a buffer, and gives it up if it was needed for something as large as settings.
func reusable(buffer []byte) []byte {
	if cap(buffer) > 256<<10 {
		return nil
	}
	return buffer[:0]
}

// must ends the instance on an error, as a panic does.
func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}
