package details

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"suodi/control/protocol/clicks"
)

// File is a file of a store.
type File struct {
	Name   string
	Day    clicks.Day
	Clicks uint64
}

// Files lists the store's files.
func (s *Store) Files() (files []File, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	err = s.load()
	for of, d := range s.days {
		for _, p := range d.parts {
			if p.name != "" {
				files = append(files, File{filepath.Base(p.name), of, uint64(len(p.clicks))})
			}
		}
	}
	return files, err
}

// ReadFile reads a file from an offset on; nothing: it ends there.
func (s *Store) ReadFile(name string, offset int64, most int) ([]byte, error) {
	f, err := os.Open(filepath.Join(s.Dir, filepath.Base(name)))
	if err != nil {
		return nil, err
	}
	b := make([]byte, most)
	n, err := f.ReadAt(b, offset)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return b[:n], errors.Join(err, f.Close())
}

// Lacks reports whether the store should have more clicks of a day, of which another one has some. Today is the
// current day.
func (s *Store) Lacks(of, today clicks.Day, theirs uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.load() != nil {
		return false // it is not known yet
	}
	own, size := uint64(0), int64(0)
	for day, d := range s.days {
		for _, p := range d.parts {
			if size += int64(len(p.data)); day == of {
				own += uint64(len(p.clicks))
			}
		}
	}
	const bytesOfClick = 12
	return theirs > own && (s.Days == 0 || int(of)+s.Days >= int(today)) && (s.Bytes == 0 || size+int64(theirs)*bytesOfClick < s.Bytes)
}

// Replace replaces the clicks of a day by those in another store's files.
func (s *Store) Replace(of clicks.Day, files [][]byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.load(); err != nil {
		return err
	}
	theirs := &day{}
	for _, data := range files {
		p, err := guardedParse(data)
		if err != nil || p.day != of {
			return errors.Join(err, errDamaged)
		}
		theirs.parts = append(theirs.parts, p)
	}
	if s.days[of] != nil { // before the others are written: no click may be there twice after a crash
		if err := s.remove(of); err != nil {
			return err
		}
	}
	s.days[of] = theirs
	return s.save(of)
}
