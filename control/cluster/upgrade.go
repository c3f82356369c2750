package cluster

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/durable"
)

// upgradeFileName is the file that records when a node was upgraded to its current program, and
// the state of its clock.
const upgradeFileName = "upgrade.json"

// upgrade is that record. The time since the upgrade starts again if another program has opened
// the state in between, as after a downgrade, and after a crash, which looks the same.
type upgrade struct {
	dir     string
	started atomic.Int64 // record.Since, for readers that must not wait for the disk

	mu     sync.Mutex // held while the file is written
	record upgradeRecord
}

// upgradeRecord is the content of the file.
type upgradeRecord struct {
	Version uint32 `json:"version"` // the newest cluster version that the program supports
	Since   int64  `json:"since"`   // when the node was upgraded; seconds since 1970
	// Closed is the newest modification time of the state's files when the node was closed,
	// in nanoseconds since 1970; 0: the node is running or has crashed.
	Closed int64 `json:"closed,omitempty"`
	clockMark
}

// readUpgrade returns the record for a data directory, and the saved state of the clock, if any.
// The upgrade was just now unless this program was the last to open the state. readUpgrade must be
// called before the state is opened.
func readUpgrade(dir string, version uint32, now time.Time) (current *upgrade, clock *clockMark, err error) {
	data, err := os.ReadFile(filepath.Join(dir, upgradeFileName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	written, writtenErr := lastWrite(filepath.Join(dir, storeDir))
	record := upgradeRecord{Version: version, Since: now.Unix(), clockMark: clockMark{Corrected: now.Unix()}}
	if writtenErr == nil { // a clock that was slow at the start must not end the waiting time as soon as it is corrected
		record.Since = max(record.Since, written/int64(time.Second))
	}
	var before upgradeRecord
	if err == nil && writtenErr == nil && json.Unmarshal(data, &before) == nil {
		if before.Version == version && before.Closed == written {
			record.Since = before.Since
		}
		record.clockMark, clock = before.clockMark, &before.clockMark
	}
	current = &upgrade{dir: dir, record: record}
	return current, clock, current.write()
}

// since returns when the node was upgraded, in seconds since 1970.
func (u *upgrade) since() int64 { return u.started.Load() }

// limitStart moves an upgrade time in the future to now: the clock was fast when it was recorded.
func (u *upgrade) limitStart(now time.Time) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.record.Since <= now.Unix() {
		return nil
	}
	u.record.Since = now.Unix()
	return u.write()
}

// saveClock saves the state of the clock, in case the node crashes.
func (u *upgrade) saveClock(clock clockMark) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.record.clockMark = clock
	return u.write()
}

// close records that the node was closed. It must be called after the state was closed.
func (u *upgrade) close(clock clockMark) error {
	written, err := lastWrite(filepath.Join(u.dir, storeDir))
	if err != nil {
		return err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.record.Closed, u.record.clockMark = written, clock
	return u.write()
}

// write saves the record; the mutex is held.
func (u *upgrade) write() error {
	u.started.Store(u.record.Since)
	data, err := json.Marshal(u.record)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(u.dir, upgradeFileName), append(data, '\n'), 0o600)
}

// lastWrite returns the newest modification time in a folder, in nanoseconds since 1970.
func lastWrite(dir string) (newest int64, err error) {
	err = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			newest = max(newest, info.ModTime().UnixNano())
		}
		return err
	})
	return newest, err
}
