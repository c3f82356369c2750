// Package durable writes files that must survive a crash. It must know nothing of
// their contents.
package durable

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// WriteFile replaces a file atomically: after a crash either the old or the new
// file exists. Once it returns, the new one is durable. It has exactly this mode,
// whatever the umask is: other users may have to read it.
func WriteFile(name string, data []byte, mode fs.FileMode) error {
	return WriteFileBy(name, data, mode, func(part string) error { return os.Rename(part, name) })
}

// WriteFileBy is WriteFile with a function that renames the new file, to which it may append before.
func WriteFileBy(name string, data []byte, mode fs.FileMode, rename func(part string) error) error {
	part := name + ".part"
	if err := os.Remove(part); err != nil && !errors.Is(err, fs.ErrNotExist) { // it may have another mode
		return err
	}
	file, err := os.OpenFile(part, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if err != nil {
		return err
	}
	err = file.Chmod(mode)
	if err == nil {
		_, err = file.Write(data)
	}
	if err = errors.Join(err, file.Sync(), file.Close()); err == nil {
		err = rename(part)
	}
	if err != nil {
		return errors.Join(err, os.Remove(part))
	}
	return SyncFolder(filepath.Dir(name))
}

// SyncFolder makes created, renamed and removed files in a folder durable.
func SyncFolder(name string) error {
	dir, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
