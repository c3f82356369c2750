package limit

import (
	"cmp"
	"math"
	"os"
	"runtime/metrics"
	"syscall"
)

func systemMemory() int64 {
	root := os.DirFS("/")
	machine := cmp.Or(sizeIn(root, "proc/meminfo", "MemTotal"), math.MaxInt64)
	data := roomBelow(syscall.RLIMIT_DATA, sizeIn(root, "proc/self/status", "VmData"))
	addresses := roomBelow(syscall.RLIMIT_AS, sizeIn(root, "proc/self/status", "VmSize"))
	return min(machine, groupMemory(root), data, addresses)
}

// roomBelow returns what a resource limit leaves to the runtime, of which the process uses some bytes in all.
func roomBelow(resource int, used int64) int64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(resource, &limit) != nil || limit.Cur >= math.MaxInt64 {
		return math.MaxInt64
	}
	mapped := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
	metrics.Read(mapped)
	others := max(used-int64(mapped[0].Value.Uint64()), 0)
	return max(int64(limit.Cur)-others, 0)
}
