// Package sharedmemory takes files and folders in memory that all users of a machine can write to, such as /dev/shm. It
// must know nothing of their contents.
package sharedmemory

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

var errForeign = errors.New("it belongs to another user")

// Lock opens a file or folder, and locks it until it is closed. It fails if a running process has locked it, and for
// what another user may have planted: a symbolic link, or anything that is not this user's own.
func Lock(path string) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err == nil && !isOwn(info) {
		err = errForeign
	}
	if err == nil {
		err = unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), file.Close())
	}
	return file, nil
}

func isOwn(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid()
}
