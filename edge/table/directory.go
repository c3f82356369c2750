package table

import (
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"suodi/control/protocol/link"
)

// The names in the directory; %016x is a generation.
const (
	lockName       = "table.lock"
	compactionName = "fold.tmp"
	snapshotName   = "snapshot.tmp"
	// unfinishedName records how much of the snapshot was received.
	unfinishedName = "snapshot.state"
	damagedName    = "damaged.tbl"
	gapsName       = "incomplete"
	segmentPrefix  = "base-"
	segmentSuffix  = ".tbl"
	logPrefix      = "changes-"
	logSuffix      = ".log"
)

// ErrLocked means that another process uses the directory.
var ErrLocked = errors.New("the directory is locked")

// directory holds the table's files. It is locked.
type directory struct {
	path string
	lock *os.File
}

func openDirectory(path string) (*directory, error) {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, fmt.Errorf("table directory: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(path, lockName), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("table lock: %w", err)
	}
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		if errors.Is(err, unix.EWOULDBLOCK) {
			err = ErrLocked
		}
		return nil, errors.Join(
			fmt.Errorf("another process is using %s: stop that process or choose a different directory: %w", path, err), lock.Close())
	}
	return &directory{path: path, lock: lock}, nil
}

func (d *directory) close() error { return d.lock.Close() }

func (d *directory) file(name string) string { return filepath.Join(d.path, name) }

func (d *directory) segmentPath(generation uint64) string {
	return d.file(fmt.Sprintf("%s%016x%s", segmentPrefix, generation, segmentSuffix))
}

func (d *directory) logPath(generation uint64) string {
	return d.file(fmt.Sprintf("%s%016x%s", logPrefix, generation, logSuffix))
}

// list returns the generations of segments and logs, ascending.
func (d *directory) list() (segments, logs []uint64, err error) {
	entries, err := os.ReadDir(d.path)
	if err != nil {
		return nil, nil, fmt.Errorf("table directory: %w", err)
	}
	for _, e := range entries {
		if g, ok := generationOf(e.Name(), segmentPrefix, segmentSuffix); ok {
			segments = append(segments, g)
		}
		if g, ok := generationOf(e.Name(), logPrefix, logSuffix); ok {
			logs = append(logs, g)
		}
	}
	slices.Sort(segments)
	slices.Sort(logs)
	return segments, logs, nil
}

func generationOf(name, prefix, suffix string) (uint64, bool) {
	middle, ok := strings.CutPrefix(name, prefix)
	if !ok {
		return 0, false
	}
	if middle, ok = strings.CutSuffix(middle, suffix); !ok || len(middle) != 16 {
		return 0, false
	}
	g, err := strconv.ParseUint(middle, 16, 64)
	return g, err == nil
}

// neededFiles are the generations whose segments are kept.
type neededFiles struct {
	current  uint64
	previous uint64 // the fallback
	next     uint64 // this one and later ones may be installed while files are removed
}

// prune removes the other segments, and the logs that only they need.
func (d *directory) prune(needed neededFiles) error {
	segments, logs, err := d.list()
	if err != nil {
		return err
	}
	var errs []error
	for _, g := range segments {
		if g != needed.current && g != needed.previous && g < needed.next {
			errs = append(errs, os.Remove(d.segmentPath(g)))
		}
	}
	for _, g := range logs {
		if g < needed.previous {
			errs = append(errs, os.Remove(d.logPath(g)))
		}
	}
	return errors.Join(errs...)
}

// quarantine renames a damaged segment, for inspection; only the last one is
// kept. It is not an error if the file was already removed.
func (d *directory) quarantine(generation uint64) error {
	err := os.Rename(d.segmentPath(generation), d.file(damagedName))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

// writeGaps records for the next start whether the table once held more than
// the directory does.
func (d *directory) writeGaps(note gapsNote) error {
	if note.missing {
		return os.WriteFile(d.file(gapsName), []byte(gapsText(note.completeAt)), 0o600)
	}
	return d.remove(gapsName)
}

// gapsText returns a revision with its checksum: with a wrong digit, links would be served too early, or never.
func gapsText(completeAt link.Revision) string {
	return fmt.Sprintf("%s %08x", completeAt, crc32.Checksum([]byte(completeAt.String()), castagnoli))
}

// readGaps returns what writeGaps recorded. Without a right checksum, the revision is not known.
func (d *directory) readGaps() (note gapsNote, isWhole bool) {
	text, err := os.ReadFile(d.file(gapsName))
	if err != nil {
		return gapsNote{}, true
	}
	revision, _, _ := strings.Cut(string(text), " ")
	completeAt, _ := link.ParseRevision(revision) // the checksum decides
	if gapsText(completeAt) != string(text) {
		return gapsNote{missing: true}, false
	}
	return gapsNote{missing: true, completeAt: completeAt}, true
}

// remove removes a file if it exists.
func (d *directory) remove(name string) error {
	if err := os.Remove(d.file(name)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

func (d *directory) sync() error {
	dir, err := os.Open(d.path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
