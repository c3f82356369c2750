//go:build unix

// Package filemap maps files into memory, where they take no space in the heap. It must know nothing of their
// contents.
package filemap

import (
	"os"

	"golang.org/x/sys/unix"
)

// Open maps the beginning of a file.
func Open(f *os.File, size int) ([]byte, error) {
	return unix.Mmap(int(f.Fd()), 0, size, unix.PROT_READ, unix.MAP_SHARED)
}

// Close ends a mapping; nil: there is none.
func Close(mapped []byte) error {
	if mapped == nil {
		return nil
	}
	return unix.Munmap(mapped)
}
