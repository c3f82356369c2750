//go:build !linux

package limit

import "syscall"

// Unsent does nothing on this system, whose own limit on a socket's unsent bytes holds.
func Unsent(syscall.Conn, int) {}
