//go:build !linux

package table

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

func anonymous(size int) ([]byte, error) {
	return unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON)
}

func populate([]byte) {}

func startWriting(*os.File, int64, int64) {}

type timer struct{}

func newTimer() *timer { return &timer{} }

func (*timer) sleep(d time.Duration) { time.Sleep(d) }

func (*timer) close() error { return nil }

// absentPage does not know which pages are in memory, so it returns the first.
func absentPage([]byte) (page int, found bool) { return 0, true }
