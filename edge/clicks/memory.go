package clicks

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"suodi/edge/sharedmemory"
)

// Names in shared memory, specified in the package comment. Changing this breaks compatibility.
const (
	memoryPrefix = "suodi-clicks-"
	spoolLink    = "spool"
)

// orphanGrace is how long a folder in shared memory outlives its spool. A process in another container may share the
// memory without seeing the spool, and must leave its owner the time to start again.
const orphanGrace = 10 * time.Minute

// memoryFolder holds the segments of one spool in shared memory. The holder of its lock uses it.
type memoryFolder struct {
	path string
	lock *os.File
}

// memoryPath returns where a spool's folder is in shared memory.
func memoryPath(sharedMemory, spoolDir string) string {
	return filepath.Join(sharedMemory, memoryPrefix+filepath.Base(spoolDir))
}

// createMemoryFolder creates and locks the folder of a spool.
func createMemoryFolder(sharedMemory, spoolDir string) (*memoryFolder, error) {
	target, err := filepath.Abs(spoolDir)
	if err != nil {
		return nil, err
	}
	path := memoryPath(sharedMemory, spoolDir)
	if err := os.Mkdir(path, 0o700); err != nil {
		return nil, err
	}
	folder, err := lockMemoryFolder(path)
	if err != nil {
		return nil, errors.Join(err, os.Remove(path))
	}
	if err := os.Symlink(target, filepath.Join(path, spoolLink)); err != nil {
		return nil, errors.Join(err, folder.remove())
	}
	return folder, nil
}

// lockMemoryFolder takes a folder that no process uses.
func lockMemoryFolder(path string) (*memoryFolder, error) {
	lock, err := sharedmemory.Lock(path)
	if err != nil {
		return nil, err
	}
	return &memoryFolder{path: path, lock: lock}, nil
}

// remove removes the folder with all that it holds.
func (f *memoryFolder) remove() error { return errors.Join(os.RemoveAll(f.path), f.lock.Close()) }

// removeOrphans removes from shared memory what ended processes have left and none will take over, whichever edge they
// belonged to.
func removeOrphans(sharedMemory string) (err error) {
	if sharedMemory == "" {
		return nil
	}
	paths, _ := filepath.Glob(filepath.Join(sharedMemory, memoryPrefix+"*")) // a valid pattern cannot fail
	for _, path := range paths {
		info, statErr := os.Lstat(path)
		if statErr != nil || time.Since(info.ModTime()) < orphanGrace {
			continue
		}
		folder, lockErr := lockMemoryFolder(path)
		if lockErr != nil { // it is in use, or somebody else's
			continue
		}
		_, spoolErr := os.Stat(filepath.Join(path, spoolLink))
		if errors.Is(spoolErr, fs.ErrNotExist) || time.Since(info.ModTime()) > Keep {
			err = errors.Join(err, folder.remove())
		} else {
			err = errors.Join(err, folder.lock.Close())
		}
	}
	return err
}
