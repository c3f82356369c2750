package edge_test

import (
	"errors"
	"log/slog"
	"net/http"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"suodi/edge"
)

// forbidRing makes the kernel deny io_uring to this thread, as containers' seccomp
// profiles do.
func forbidRing(t *testing.T) {
	t.Helper()
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the system call's number
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_IO_URING_SETUP, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	check(t, unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
	check(t, unix.Prctl(unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program)), 0, 0))
}

// Where io_uring is denied, an edge serves without it and logs that, unless the
// configuration requires it.
func TestClusterForbiddenRing(t *testing.T) {
	runtime.LockOSThread() // the thread and its filter end with the test
	forbidRing(t)
	log := make(messages, 256)
	server := openSite(t, func(c *edge.Config) { c.Logger = slog.New(log) })
	log.await(t, "without io_uring")
	if r := askOnce(t, server, "/plain"); r.StatusCode != http.StatusFound {
		t.Errorf("a visit gets %d", r.StatusCode)
	}
	if text := scrape(t, server); !strings.Contains(text, "suodi_edge_io_uring 0\n") {
		t.Error("the metric is not 0")
	}
	other, err := edge.Open(edge.Config{
		Dir: t.TempDir(), ID: "edge-test", Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Upstream: []string{"127.0.0.1:1"}, IOUring: edge.IOUringOn,
	})
	if !errors.Is(err, unix.EPERM) || other != nil {
		t.Errorf("with io_uring on: %v", err)
	}
}
