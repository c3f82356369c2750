//go:build unix

package durable

import (
	"io/fs"
	"os"
	"syscall"
)

// KeepOwner gives a file the owner and group of another, as far as this user may. It follows no symbolic link, which
// somebody else may have put there.
func KeepOwner(name string, of fs.FileInfo) {
	if stat, ok := of.Sys().(*syscall.Stat_t); ok {
		_ = os.Lchown(name, int(stat.Uid), int(stat.Gid))
	}
}
