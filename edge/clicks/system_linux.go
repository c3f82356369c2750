package clicks

import (
	"errors"
	"os"
	"slices"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"
)

// reserve sets a file's size and allocates its blocks, so that no later write
// finds the file system full.
func reserve(file *os.File, size int64) error {
	err := unix.Fallocate(int(file.Fd()), 0, 0, size)
	if errors.Is(err, unix.EOPNOTSUPP) {
		return fill(file, size)
	}
	return err
}

// populate maps pages before visits write to them. It is an optimization only.
func populate(b []byte) {
	if unix.Madvise(b, unix.MADV_POPULATE_WRITE) != nil {
		return
	}
	// In a virtual machine whose host has its own page tables, the first access to a
	// page takes microseconds even if the kernel has mapped it.
	_ = guarded(func() {
		for page := range slices.Chunk(b, os.Getpagesize()) {
			atomic.LoadUint32((*uint32)(unsafe.Pointer(&page[0])))
		}
	})
}
