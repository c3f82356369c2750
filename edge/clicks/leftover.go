package clicks

import (
	"errors"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"suodi/control/protocol/clicks"
)

// leftovers are the segments of an ended process.
type leftovers struct {
	files  map[string][]string // by the segment's name: that in shared memory first, as it has more than its copy
	memory *memoryFolder       // nil: none is left, as after a restart of the machine
}

// findLeftovers finds the segments of a spool that has been taken over.
func (s *spool) findLeftovers(sharedMemory string) leftovers {
	left, dirs := leftovers{files: map[string][]string{}}, []string{s.dir}
	if sharedMemory != "" {
		left.memory, _ = lockMemoryFolder(memoryPath(sharedMemory, s.dir)) // without it there are the copies
	}
	if left.memory != nil {
		dirs = []string{left.memory.path, s.dir}
	}
	for _, dir := range dirs {
		paths, _ := filepath.Glob(filepath.Join(dir, "*"+segmentSuffix)) // a valid pattern cannot fail
		for _, path := range paths {
			name := filepath.Base(path)
			left.files[name] = append(left.files[name], path)
		}
	}
	return left
}

// open returns a segment from the first of its files that can be read; nil if none can, such as one that was just
// being created.
func (l leftovers) open(name string, logger *slog.Logger) *segment {
	for _, path := range l.files[name] {
		s, err := openSegment(path)
		if err == nil {
			return s
		}
		logger.Warn("cannot read click segment", "error", err)
	}
	return nil
}

// remove removes all files.
func (l leftovers) remove() (err error) {
	for _, paths := range l.files {
		for _, path := range paths {
			err = errors.Join(err, os.Remove(path))
		}
	}
	if l.memory != nil {
		err = errors.Join(err, l.memory.remove())
	}
	return err
}

// salvage aggregates leftover segments into windows of their spool.
type salvage struct {
	spool  *spool
	site   Site
	adder  *adder
	texts  *rows
	number uint64 // of the next click
	lost   uint64 // clicks that did not fit memory
	failed error  // why a window could not be written
}

// aggregateSegments aggregates the clicks left by an ended process, and removes its segments even
// if the disk is full, because they contain addresses. It returns how many clicks did not fit
// memory.
func (s *spool) aggregateSegments(config *Config) (lost uint64) {
	left := s.findLeftovers(config.SharedMemory)
	work := salvage{
		spool: s,
		site:  config.Site,
		adder: newAdder(config.Site, pause),
		texts: &rows{days: map[clicks.Day]*clicks.RowWriter{}},
	}
	for _, name := range slices.Sorted(maps.Keys(left.files)) {
		if segment := left.open(name, config.Logger); segment != nil {
			work.add(segment)
		}
	}
	work.endWindow()
	if work.failed != nil {
		config.Logger.Warn("cannot write clicks from an earlier process to disk, keeping them in memory",
			"dir", s.dir, "error", work.failed)
	}
	if err := left.remove(); err != nil {
		config.Logger.Warn("cannot remove click segment", "error", err)
	}
	return work.lost
}

// add aggregates the clicks of a segment that are in no window.
func (v *salvage) add(segment *segment) {
	s := v.spool
	if segment.first() > v.number { // the clicks in between were removed or are lost: no window claims them
		v.endWindow()
		v.number = segment.first()
		s.end = max(s.end, v.number)
	}
	if segment.counted() > s.end { // the clicks so far may have been sent from memory: no later window may have them
		v.endWindow()
		s.end = max(s.end, segment.counted())
	}
	var click storedClick
	for at := segment.find(segmentHead, &click); at != 0; at = segment.find(at, &click) {
		if v.number >= s.end {
			v.adder.add(&click, segment)
		}
		v.number++
		if v.number%someClicks == 0 {
			pause()
		}
		if v.adder.isFull() {
			v.endWindow()
		}
	}
}

// endWindow stores the sums so far, if there are any.
func (v *salvage) endWindow() {
	s := v.spool
	if v.number <= s.end {
		return
	}
	v.texts.number = s.end
	if s.rows.Load() != rowsRefused {
		v.adder.rows = v.texts
	}
	lost, err := s.add(v.number, v.adder.encode(), pause)
	s.newest, v.adder = nil, newAdder(v.site, pause)
	v.lost += lost
	if v.failed == nil {
		v.failed = err
	}
}
