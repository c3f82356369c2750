package limit

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// Unsent makes writing to a socket wait while it holds some bytes that it has not sent yet. Where that cannot be done,
// the system's own limit holds.
func Unsent(socket syscall.Conn, most int) {
	raw, err := socket.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, most)
	})
}
