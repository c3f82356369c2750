package site

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// delivery returns what the system knows of the bytes that were written to the connection.
func (c *connection) delivery() (known delivery) {
	socket, ok := c.socket.(syscall.Conn)
	if !ok {
		return known
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return known
	}
	_ = raw.Control(func(fd uintptr) { // nothing is known of a socket that is closed
		if info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
			known = delivery{acknowledged: info.Bytes_acked, isReset: info.State == unix.BPF_TCP_CLOSE}
		}
	})
	return known
}
