package table

import (
	"os"
	"slices"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// anonymous returns memory outside the heap, zeroed, in huge pages where the
// system has them: an index is read at random, and with small pages each read
// would miss the address translation too.
func anonymous(size int) ([]byte, error) {
	b, err := unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON)
	if err == nil {
		_ = unix.Madvise(b, unix.MADV_HUGEPAGE) // small pages work, too
	}
	return b, err
}

// populate maps pages that are in memory, so that look-ups do not fault on
// them. It is an optimization only: errors are ignored.
func populate(b []byte) { _ = unix.Madvise(b, unix.MADV_POPULATE_READ) }

// startWriting asks the kernel to start writing a part of a file to disk, so
// that the final sync has less left to do.
func startWriting(f *os.File, offset, size int64) {
	_ = unix.SyncFileRange(int(f.Fd()), offset, size, unix.SYNC_FILE_RANGE_WRITE)
}

// timer sleeps for microseconds. The runtime's own timers round an idle
// processor's sleep up to a millisecond.
type timer struct{ file *os.File }

func newTimer() *timer {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return &timer{}
	}
	return &timer{file: os.NewFile(uintptr(fd), "timerfd")}
}

func (t *timer) sleep(d time.Duration) {
	if t.file == nil || t.sleepOn(d) != nil {
		time.Sleep(d)
	}
}

func (t *timer) sleepOn(d time.Duration) error {
	raw, err := t.file.SyscallConn()
	if err != nil {
		return err
	}
	var setErr error
	err = raw.Control(func(fd uintptr) {
		setErr = unix.TimerfdSettime(int(fd), 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(d))}, nil)
	})
	if err == nil {
		err = setErr
	}
	if err == nil {
		var expired [8]byte
		_, err = t.file.Read(expired[:])
	}
	return err
}

func (t *timer) close() error {
	if t.file == nil {
		return nil
	}
	return t.file.Close()
}

// absentPage returns the number of a page of a mapped file that is not in memory.
func absentPage(mapped []byte) (page int, found bool) {
	size := os.Getpagesize()
	states := make([]byte, (len(mapped)+size-1)/size)
	start, answer := unsafe.Pointer(unsafe.SliceData(mapped)), unsafe.Pointer(unsafe.SliceData(states))
	_, _, errno := unix.Syscall(unix.SYS_MINCORE, uintptr(start), uintptr(len(mapped)), uintptr(answer))
	if errno != 0 {
		return 0, true // any page may be
	}
	page = slices.IndexFunc(states, func(state byte) bool { return state&1 == 0 })
	return page, page >= 0
}
