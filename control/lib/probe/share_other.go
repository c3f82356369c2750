//go:build !unix

package probe

import "syscall"

// share does nothing: edges, which need it, only run on Unix.
func share(string, string, syscall.RawConn) error { return nil }
