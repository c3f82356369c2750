//go:build wasip1

package main

import (
	"runtime"
	"runtime/debug"
	"unsafe"
)

// All instances begin with the same memory, and so would draw the same seeds for their hash tables. Go has no way to
// ask for new ones, so this does again what its runtime does at the start.

// globalRand has the layout of the runtime's variable as far as it is needed to find the flag at its end.
//
//go:linkname globalRand runtime.globalRand
var globalRand struct {
	_           uint64     // lock
	_           [32]byte   // seed
	_           [38]uint64 // state
	initialized bool
}

//go:linkname firstThread runtime.m0
var firstThread byte

//go:linkname seedProcess runtime.randinit
func seedProcess()

//go:linkname seedThread runtime.mrandinit
func seedThread(thread unsafe.Pointer)

// reseed gives the runtime new random numbers. If its layout has changed, it ends the instance with "randinit twice".
func reseed() {
	globalRand.initialized = false
	seedProcess()
	seedThread(unsafe.Pointer(&firstThread))
}

// wipeGarbage overwrites free memory with zeros, which need not be saved.
func wipeGarbage() {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	const pageSize = 8 << 10
	pages := make([][]byte, stats.HeapIdle/pageSize)
	for i := range pages {
		pages[i] = make([]byte, pageSize)
	}
	clear(pages)
	runtime.GC()
}
