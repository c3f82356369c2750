package vetting

import (
	"suodi/wasm/abi"
	"suodi/wasm/meter"
)

// goMemory is how much memory an instance of class go takes, in pages of 64 KiB: 5 MiB, because
// Go's runtime grows its memory when it starts.
const goMemory = 80

// Memory returns how much memory one instance of a module takes on an edge, in pages of 64 KiB.
// This includes data segments, which are copied there.
func Memory(module *meter.Module) uint32 {
	if module.Class == abi.Go {
		return max(module.MemoryPages, goMemory)
	}
	return module.MemoryPages
}
