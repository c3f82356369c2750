package clicks

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"

	"suodi/edge/stall"
)

// The file of a spool's progress, specified in the package comment. Changing this breaks
// compatibility.
const (
	progressName = "progress"
	progressSize = 28
)

// progress says what the other files of a spool should hold. A damaged file cannot tell how many
// clicks it had.
type progress struct {
	sent uint64 // number of the first click that the control plane has not counted
	seen uint64 // number of the first click that the collector has not read
	owed uint64 // clicks between the two that have not been counted as lost
}

func (p progress) encode() []byte {
	b := make([]byte, 0, progressSize)
	b = binary.LittleEndian.AppendUint64(b, p.sent)
	b = binary.LittleEndian.AppendUint64(b, p.seen)
	b = binary.LittleEndian.AppendUint64(b, p.owed)
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// readProgress returns the progress of the spool in a directory, unless its file is missing or
// damaged.
func readProgress(dir string) (p progress, found bool) {
	le := binary.LittleEndian
	b, err := os.ReadFile(filepath.Join(dir, progressName))
	if err != nil || len(b) != progressSize || le.Uint32(b[24:]) != crc32.Checksum(b[:24], castagnoli) {
		return progress{}, false
	}
	return progress{sent: le.Uint64(b), seen: le.Uint64(b[8:]), owed: le.Uint64(b[16:])}, true
}

// progressFile is overwritten in place, which a full disk allows.
type progressFile struct {
	file  *os.File  // nil: not opened yet
	saved *progress // nil: the file is not up to date
}

func (f *progressFile) save(dir string, p progress, guard *stall.Guard) {
	if f.saved != nil && *f.saved == p {
		return
	}
	f.saved = nil
	if f.file == nil {
		file, err := guard.Open(func() (*os.File, error) {
			return os.OpenFile(filepath.Join(dir, progressName), os.O_CREATE|os.O_WRONLY, 0o600)
		})
		if err != nil {
			return // the recorder reports a disk that fails, and this is tried again
		}
		f.file = file
	}
	file := f.file
	err := guard.Do(func() error {
		_, err := file.WriteAt(p.encode(), 0)
		return err
	})
	if err == nil {
		f.saved = &p
	}
}

func (f *progressFile) close() error {
	if f.file == nil {
		return nil
	}
	err := f.file.Close()
	f.file = nil
	return err
}

// noteSeen records that the collector has read the clicks before a number.
func (s *spool) noteSeen(number uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen = number
	s.saveProgress()
}

// saveProgress writes the progress, if the spool has a directory. The mutex is held.
func (s *spool) saveProgress() {
	if s.lock == nil {
		return
	}
	seen := max(s.seen, s.end)
	owed := s.clicksBetween(s.sent, seen) + seen - s.end
	s.progressFile.save(s.dir, progress{sent: s.sent, seen: seen, owed: owed}, s.guard)
}

// clicksBetween returns how many clicks from one number up to another are in windows. The mutex is
// held.
func (s *spool) clicksBetween(from, to uint64) (clicks uint64) {
	for _, w := range slices.Backward(s.windows) {
		if w.to <= from {
			break
		}
		first, end := max(w.from, from), min(w.to, to)
		if first < end {
			clicks += end - first
		}
	}
	return clicks
}

// recoverClicks aggregates what an ended process has left in segments, and returns how many of its
// clicks are lost. No later process counts them again.
func (s *spool) recoverClicks(config *Config) (lost uint64) {
	before, found := readProgress(s.dir)
	s.sent, s.end = before.sent, max(s.end, before.sent)
	lost = s.aggregateSegments(config)
	s.mu.Lock()
	defer s.mu.Unlock()
	var missing uint64
	switch {
	case found:
		missing = before.owed - min(before.owed, s.clicksBetween(before.sent, before.seen))
	case len(s.windows) > 0: // only the holes between windows can be seen
		first := s.windows[0].from
		missing = s.end - first - s.clicksBetween(first, s.end)
	}
	s.saveProgress()
	return max(lost, missing)
}

// unnoticedLoss returns how many clicks end with this process without the next one learning of it:
// they are only in memory, and the progress could not be written either.
func (s *spool) unnoticedLoss() (lost uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.saveProgress()
	if s.progressFile.saved != nil {
		return 0
	}
	for _, w := range s.windows {
		if w.journal == nil && w.to > s.sent {
			lost += w.to - w.from
		}
	}
	return lost
}

// removeIfEmpty removes the directory of a spool that has no journal and owes no clicks.
func (s *spool) removeIfEmpty() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lock == nil || len(s.journals) > 0 || s.clicksBetween(s.sent, s.end) > 0 {
		return nil
	}
	return s.guard.Do(func() error {
		err := os.Remove(filepath.Join(s.dir, progressName))
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
		return os.Remove(s.dir)
	})
}
