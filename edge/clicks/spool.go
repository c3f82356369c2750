package clicks

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"suodi/control/protocol/clicks"
	"suodi/edge/stall"
)

const (
	segmentSuffix = ".clicks"
	journalSuffix = ".sums"
)

// errTaken means that the process that owns a spool is still running.
var errTaken = errors.New("another process is using it")

// spool is the clicks of one process: a directory with its segments, and with journals of
// aggregated windows. The holder of its lock writes to it.
type spool struct {
	id  clicks.Spool
	dir string
	spoolShared

	// writing is held while journals are written or removed, so that mu does not have to wait for the disk. The lock
	// and the journals are changed under both, of which this one is taken first.
	writing sync.Mutex
	lock    *os.File

	mu           sync.Mutex
	journals     []*journal // oldest first; windows are appended to the last one
	windows      []window   // in order
	newest       []byte     // the sums of the last window, which is usually sent at once
	end          uint64     // number of the first click that is in no window
	due          uint64     // windows up to this click may be sent; later ones are parts of the open window
	unsaved      int        // bytes of sums that are only in memory
	position     clicks.Position
	known        bool   // position was reported by the control plane
	sent         uint64 // the position's first click, as last reported to this process or an earlier one
	seen         uint64 // number of the first click that the collector has not read
	progressFile progressFile

	sending sending // used by the shipper
}

// spoolShared is what all spools of a process share.
type spoolShared struct {
	codec codec
	disk  *disk
	// guard runs all that writes to the disk while a spool's mutex is held, or on the collector's goroutine.
	guard *stall.Guard
	step  func(name string) error // Config.Step
	// rows is whether the control plane accepts rows of clicks.
	rows *atomic.Int32
}

// newSpool returns a spool in a directory, which begin creates.
func newSpool(dir string, shared spoolShared) *spool {
	id := clicks.NewSpool()
	return &spool{id: id, dir: filepath.Join(dir, id.String()), spoolShared: shared, known: true}
}

// begin creates the directory of a new spool, unless it exists. The disk may have no space for it
// at first.
func (s *spool) begin() error {
	s.writing.Lock()
	defer s.writing.Unlock()
	return s.beginLocked()
}

// hasDirectory reports whether begin has succeeded.
func (s *spool) hasDirectory() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lock != nil
}

func (s *spool) beginLocked() error {
	if s.lock != nil {
		return nil
	}
	if err := s.guard.Do(func() error { return os.MkdirAll(s.dir, 0o700) }); err != nil {
		return fmt.Errorf("clicks: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.take(); err != nil {
		return err
	}
	s.saveProgress() // its file needs space only this once
	return nil
}

// openSpool takes over the spool of an ended process. errTaken: it is still running. A journal that
// cannot be read is removed and causes an error, but the others are loaded all the same.
func openSpool(dir string, shared spoolShared) (s *spool, err error) {
	id, err := hex.DecodeString(filepath.Base(dir))
	if err != nil || len(id) != len(clicks.Spool{}) {
		return nil, fmt.Errorf("clicks: %s: %w", dir, errSegment)
	}
	s = &spool{id: clicks.Spool(id), dir: dir, spoolShared: shared}
	if err := s.take(); err != nil {
		return nil, err
	}
	names, err := s.names(journalSuffix)
	if err != nil {
		return nil, errors.Join(err, s.close())
	}
	for _, name := range names {
		err = errors.Join(err, s.load(name))
	}
	s.due = math.MaxUint64
	return s, err
}

// take locks the directory for as long as the process lives.
func (s *spool) take() error {
	lock, err := os.Open(s.dir)
	if err != nil {
		return fmt.Errorf("clicks: %w", err)
	}
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		if errors.Is(err, unix.EWOULDBLOCK) {
			err = errTaken
		}
		return errors.Join(fmt.Errorf("clicks: %s: %w", s.dir, err), lock.Close())
	}
	s.lock = lock
	return nil
}

// names returns the files of a kind, in order of creation.
func (s *spool) names(suffix string) ([]string, error) {
	names, err := filepath.Glob(filepath.Join(s.dir, "*"+suffix))
	slices.Sort(names)
	return names, err
}

// fileName returns the name of the file with a number.
func (s *spool) fileName(number uint64, suffix string) string {
	text := strconv.FormatUint(number, 10)
	return filepath.Join(s.dir, strings.Repeat("0", 20-len(text))+text+suffix)
}

// load finds the intact windows of a journal.
func (s *spool) load(name string) error {
	file, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("clicks: %w", err)
	}
	info, err := file.Stat()
	if err != nil {
		return errors.Join(fmt.Errorf("clicks: %w", err), file.Close())
	}
	head := make([]byte, journalHead)
	if info.Size() <= journalHead { // the process was killed just after creating the file
		return errors.Join(file.Close(), os.Remove(name))
	}
	if _, err := file.ReadAt(head, 0); err != nil { // it may be readable another time
		return errors.Join(fmt.Errorf("clicks: %w", err), file.Close())
	}
	if !bytes.Equal(head, s.journalHead()) {
		return errors.Join(fmt.Errorf("clicks: %s: %w", name, errJournal), file.Close(), os.Remove(name))
	}
	j := &journal{name: name, file: file, size: journalHead, written: info.ModTime()}
	s.journals = append(s.journals, j)
	for at, paused := j.size, j.size; ; {
		w, err := j.windowAt(at)
		if err != nil {
			return nil // the journal ends here
		}
		at += windowHead + int64(w.size)
		if w.from >= s.end && j.check(&w) == nil {
			s.windows = append(s.windows, w)
			s.end, j.size = w.to, at
		}
		if at-paused > readAtOnce {
			paused = at
			pause()
		}
	}
}

// maxUnsaved bounds the sums that could not be written to disk, in bytes.
const maxUnsaved = 64 << 20

// add stores the sums of a window, from the spool's end to another click. On error they are kept in
// memory; lost is the number of clicks that did not fit it.
func (s *spool) add(to uint64, sums []byte, pause func()) (lost uint64, err error) {
	packed := s.codec.pack(sums, pause)
	s.writing.Lock()
	defer s.writing.Unlock()
	w := window{from: s.end, to: to} // only the caller changes the end
	err = s.write(&w, packed)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		w.journal.noteAppended(len(packed))
	} else {
		w, s.due = window{from: s.end, to: to, sums: sums}, max(s.due, to) // send it soon, it is only in memory
		if s.unsaved += len(sums); s.unsaved > maxUnsaved {
			s.unsaved, lost = s.unsaved-len(sums), to-s.end
			s.end = to
			return lost, err
		}
	}
	s.windows, s.end, s.newest = append(s.windows, w), to, sums
	return 0, err
}

// setDue releases all windows for sending, and reports whether there are new ones.
func (s *spool) setDue() (more bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	more, s.due = s.due < s.end, s.end
	return more
}

// write writes a window to the last journal. The mutex for writing is held.
func (s *spool) write(w *window, packed []byte) error {
	if err := s.guard.Do(func() error { return s.step("window") }); err != nil {
		return err
	}
	j, err := s.writable(w.from)
	if err != nil {
		return err
	}
	return j.append(w, packed, s.spoolShared)
}

// writable returns the current journal, or creates the next one.
func (s *spool) writable(from uint64) (*journal, error) {
	if err := s.beginLocked(); err != nil {
		return nil, err
	}
	if n := len(s.journals); n > 0 && s.journals[n-1].hasRoom() {
		return s.journals[n-1], nil
	}
	name := s.fileName(from, journalSuffix)
	file, err := s.guard.Open(func() (*os.File, error) { return createJournal(name, s.journalHead()) })
	if err != nil {
		return nil, fmt.Errorf("clicks: %w", err)
	}
	j := &journal{name: name, file: file, size: journalHead}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.journals = append(s.journals, j)
	return j, nil
}

// journalHead returns the header of the spool's journals.
func (s *spool) journalHead() []byte {
	head := make([]byte, journalHead)
	copy(head, journalMagic)
	binary.LittleEndian.PutUint32(head[8:], journalVersion)
	copy(head[16:], s.id[:])
	return head
}

// errAllSent means that the control plane has all windows of a spool.
var errAllSent = errors.New("all clicks have been sent")

// errOtherWindow means that the control plane has counted part of a window with a different end:
// clicks with the same numbers were sent by another edge, such as one whose folder was copied.
var errOtherWindow = errors.New("the control plane has counted part of a window that ended at")

// waiting returns the windows to merge and send next, after the position up to which the control
// plane has counted: consecutive ones, as many as fit memory. For partly counted windows it returns
// the same ones again, except for unreadable ones. begin is the position where they begin or
// continue. errAllSent: none.
func (s *spool) waiting(at clicks.Position) (windows []window, begin clicks.Position, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	rest := s.windows
	for len(rest) > 0 && rest[len(rest)-1].to > s.due {
		rest = rest[:len(rest)-1]
	}
	first, _ := slices.BinarySearchFunc(rest, at.From, func(w window, n uint64) int { return cmp.Compare(w.from, n) })
	if rest = rest[first:]; len(rest) == 0 {
		return nil, begin, errAllSent
	}
	if len(at.After) > 0 {
		n, _ := slices.BinarySearchFunc(rest, at.To, func(w window, to uint64) int { return cmp.Compare(w.to, to+1) })
		switch {
		case n > 0 && (n == len(rest) || rest[n].from >= at.To):
			return s.withNewest(rest[:n]), at, nil
		case rest[0].from == at.From:
			return nil, at, fmt.Errorf("clicks %d to %d: %w %d", rest[0].from, rest[0].to, errOtherWindow, at.To)
		}
	}
	n, room := 1, maxMerging-rest[0].room()
	for n < len(rest) && rest[n].from == rest[n-1].to && room >= rest[n].room() {
		room -= rest[n].room()
		n++
	}
	return s.withNewest(rest[:n]), clicks.Position{From: rest[0].from, To: rest[n-1].to}, nil
}

// withNewest returns a copy of windows, with the sums of the last one if they are in memory.
func (s *spool) withNewest(windows []window) []window {
	windows = slices.Clone(windows)
	if last := &windows[len(windows)-1]; last.to == s.end && last.sums == nil {
		last.sums = s.newest
	}
	return windows
}

// size returns the size of the journals in bytes.
func (s *spool) size() (size int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, j := range s.journals {
		size += j.size
	}
	return size
}

// oldest returns when the oldest journal was last written to, and whether the control plane has
// counted all of it.
func (s *spool) oldest() (written time.Time, counted, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.journals) == 0 {
		return time.Time{}, false, false
	}
	return s.journals[0].written, s.known && s.lastOf(s.journals[0]) <= s.position.From, true
}

// lastOf returns the number after the last click of a journal.
func (s *spool) lastOf(j *journal) (to uint64) {
	for _, w := range s.windows {
		if w.journal == j {
			to = w.to
		}
	}
	return to
}

// forget removes the oldest journal, and returns how many of its clicks the control plane has not
// received. If it was chosen because all were counted, it stays if a window has been appended since.
func (s *spool) forget(wasCounted bool) (lost uint64, err error) {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	j := s.journals[0]
	if wasCounted && s.lastOf(j) > s.position.From {
		return 0, nil
	}
	s.journals = s.journals[1:]
	s.windows = slices.DeleteFunc(s.windows, func(w window) bool {
		if w.journal == j && w.to > s.sent {
			lost += w.to - max(w.from, s.sent)
		}
		return w.journal == j
	})
	s.saveProgress()
	return lost, errors.Join(j.file.Close(), s.guard.Do(func() error { return os.Remove(j.name) }))
}

// close unlocks the directory for the next process.
func (s *spool) close() (err error) {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, j := range s.journals {
		err = errors.Join(err, j.file.Close())
	}
	err = errors.Join(err, s.progressFile.close())
	if s.lock != nil {
		err = errors.Join(err, s.lock.Close())
	}
	s.journals, s.windows, s.lock = nil, nil, nil
	return err
}
