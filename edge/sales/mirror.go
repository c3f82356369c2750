package sales

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"suodi/edge/sharedmemory"
)

// mirrorPrefix begins the names of files in shared memory. Changing this breaks compatibility.
const mirrorPrefix = "suodi-sales-"

// mirror is a copy of the backlog in shared memory, where it outlives a killed process. Its file exists only while
// there is a backlog, and is named after the cluster: any of its edges may send what is left.
type mirror struct {
	dir     string // empty: there is no shared memory
	cluster func() string

	file, lock *os.File // nil: none
}

func (m *mirror) prefix() string {
	hash := sha256.Sum256([]byte(m.cluster()))
	return fmt.Sprintf("%s%x-", mirrorPrefix, hash[:8])
}

func (m *mirror) add(sales ...[]byte) (err error) {
	if m.dir == "" || len(sales) == 0 {
		return nil
	}
	if m.file == nil {
		m.file, err = os.CreateTemp(m.dir, m.prefix())
		if err != nil {
			return err
		}
		m.lock, _ = sharedmemory.Lock(m.file.Name()) // without it, a starting edge may send these sales too
	}
	_, err = m.file.Write(recordsOf(sales))
	return err
}

// replace leaves only some sales in the mirror. If there is no room for another file, the present one stays.
func (m *mirror) replace(sales [][]byte) {
	next := mirror{dir: m.dir, cluster: m.cluster}
	if err := next.add(sales...); err != nil {
		next.clear()
		return
	}
	m.clear()
	m.file, m.lock = next.file, next.lock
}

// clear removes the file. If that fails, its sales are sent once more, which does no harm.
func (m *mirror) clear() {
	if m.file != nil {
		_ = errors.Join(os.Remove(m.file.Name()), m.file.Close(), m.lock.Close())
		m.file, m.lock = nil, nil
	}
}

// UseSharedMemory lets the sales that wait for a hung disk outlive the process, in a folder such as /dev/shm. It takes
// over those that ended edges of the same cluster have left there, and removes those of other clusters after two days.
// It must be called before the queue is used.
func (q *Queue) UseSharedMemory(dir string, cluster func() string) (err error) {
	q.backlog.mirror = mirror{dir: dir, cluster: cluster}
	paths, _ := filepath.Glob(filepath.Join(dir, mirrorPrefix+"*")) // a valid pattern cannot fail
	for _, path := range paths {
		file, lockErr := sharedmemory.Lock(path)
		if lockErr != nil { // it is in use, or somebody else's
			continue
		}
		err = errors.Join(err, q.takeOver(file), file.Close())
	}
	return err
}

// takeOver deals with the mirror of an ended process.
func (q *Queue) takeOver(file *os.File) error {
	if !strings.HasPrefix(filepath.Base(file.Name()), q.backlog.mirror.prefix()) {
		info, err := file.Stat()
		if err != nil || time.Since(info.ModTime()) < keepDays*24*time.Hour {
			return err
		}
		return os.Remove(file.Name())
	}
	data, err := io.ReadAll(file)
	if err != nil {
		return err
	}
	sales, _ := readRecords(data) // a torn one was never accepted
	if err := q.write(sales...); err != nil {
		return err
	}
	return os.Remove(file.Name())
}
