package output

import (
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"suodi/control/lib/durable"
)

// OpenFile opens a file that the user asked for to write it in place, as a shell's > does. A new one
// gets a mode. Devices, pipes and open files, such as /dev/stdout, are written to after what they have.
func OpenFile(path string, mode fs.FileMode) (*os.File, error) {
	flag := os.O_TRUNC
	if isStream(path) {
		flag = os.O_APPEND
	}
	return os.OpenFile(path, os.O_CREATE|os.O_WRONLY|flag, mode)
}

func isStream(path string) bool {
	info, err := os.Stat(path)
	folder := filepath.Dir(filepath.Clean(path))
	return err == nil && (!info.Mode().IsRegular() || folder == "/dev" || folder == "/dev/fd")
}

// WriteFile writes a file that the user asked for, which is only replaced when it is complete. It
// keeps its owner and mode; a new one gets its mode from the umask, as with a shell's >. Only its
// owner may read a private one. What OpenFile does not truncate is written to and not replaced.
func WriteFile(path string, private bool, write func(io.Writer) error) error {
	if isStream(path) {
		file, err := OpenFile(path, 0)
		if err != nil {
			return err
		}
		return errors.Join(write(file), file.Close())
	}
	mode := fs.FileMode(0o666)
	before, missing := os.Stat(path)
	if missing == nil {
		mode = before.Mode().Perm()
	}
	if private {
		mode &= 0o600
	}
	part, err := os.OpenFile(filepath.Join(filepath.Dir(path), "."+filepath.Base(path)+"."+rand.Text()), os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if err != nil {
		return naming(path, err)
	}
	if missing == nil {
		if !private {
			durable.KeepOwner(part.Name(), before)
		}
		err = part.Chmod(mode)
	}
	if err == nil {
		err = write(partWriter{part, path})
	}
	if err == nil {
		err = part.Sync()
	}
	if err = errors.Join(err, part.Close()); err == nil {
		err = os.Rename(part.Name(), path)
	}
	if err != nil {
		return errors.Join(naming(path, err), os.Remove(part.Name()))
	}
	return nil
}

// partWriter writes to a file that will be at path.
type partWriter struct {
	part *os.File
	path string
}

func (w partWriter) Write(p []byte) (int, error) {
	n, err := w.part.Write(p)
	return n, naming(w.path, err)
}

// naming makes an error name the file that the user knows, and not its temporary name.
func naming(path string, err error) error {
	if wrong, ok := errors.AsType[*fs.PathError](err); ok {
		wrong.Path = path
	}
	return err
}
