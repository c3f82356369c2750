package details

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"suodi/control/lib/durable"
	"suodi/control/lib/filemap"
	"suodi/control/protocol/clicks"
)

// Store has the clicks of the last days. Its methods are safe for concurrent use. Fields must not change
// after the first call.
type Store struct {
	Dir    string // for files; empty: all stays in memory
	Days   int    // for how long clicks are kept; 0: as long as there is space
	Bytes  int64  // maximum size of all files; 0: any
	Logger *slog.Logger
	// Epoch returns a number that is higher after a restore: the state has some clicks of the files then, and edges
	// send the newest again. Nil: there are no restores.
	Epoch func() uint32
	// Now returns the cluster's time. It is required with Epoch.
	Now func() time.Time

	mu      sync.Mutex // parts are immutable, so it is not held while they are read
	days    map[clicks.Day]*day
	answers answers
	scans   chan *scan // memory for questions, one for each processor that answers them
	adopted bool       // the files are of this epoch
}

// day is the clicks of one day.
type day struct {
	parts []*part // in the order of their blocks
	// What follows is for blocks of rows in the state: a restarted node reads all of them again for
	// their texts.
	read  []byte // key of the last block that was read
	texts clicks.RowTexts
}

// someRows is how many clicks are decoded before a part is made of them. Four times as many fill a file, together with
// the rest of each last block.
const someRows = maxRows/4 - 1<<12

// kept returns the key of the last block that is in a part.
func (d *day) kept() (last []byte) {
	for _, p := range d.parts {
		if bytes.Compare(p.last, last) > 0 {
			last = p.last
		}
	}
	return last
}

// Blocks yields blocks of rows by day, and for each spool in their order, beginning after the key that after
// returns; nil: with the day's first.
type Blocks func(after func(clicks.Day) []byte, yield func(day clicks.Day, key []byte, spool clicks.Spool, block []byte) error) error

// Update adds the clicks that have arrived since the last call.
func (s *Store) Update(blocks Blocks) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.load(); err != nil {
		return err
	}
	if err := s.adopt(blocks); err != nil {
		return err
	}
	var at clicks.Day
	var rows []clicks.Row
	end := func() error {
		if len(rows) == 0 {
			return nil
		}
		added := rows
		rows = nil
		return s.add(at, added)
	}
	err := blocks(func(of clicks.Day) []byte {
		if s.days[of] == nil {
			return nil
		}
		return s.days[of].read
	}, func(of clicks.Day, key []byte, spool clicks.Spool, block []byte) error {
		if of != at || len(rows) >= someRows {
			if err := end(); err != nil {
				return err
			}
			at = of
		}
		d := s.days[of]
		if d == nil {
			d = &day{}
			s.days[of] = d
		}
		yield, before := func(row *clicks.Row) { rows = append(rows, *row) }, len(rows)
		if bytes.Compare(key, d.kept()) <= 0 {
			yield = nil
		}
		if err := d.texts.Read(spool, block, yield); err != nil {
			rows = rows[:before]
			s.Logger.Warn("cannot read click details, which lowers their coverage", "day", of.String(), "spool", spool.String(), "error", err)
		}
		d.read = append(d.read[:0], key...)
		return nil
	})
	return cmp.Or(err, end())
}

const (
	// resentDays is for how many days before today edges send their clicks again after a restore.
	resentDays = 2
	// wholeDays is how many days before its newest one the state has at most with all their blocks. Of older days it
	// has only clicks that arrived late.
	wholeDays = 3
)

// adopt removes the days of another epoch that the state has as well or that edges send again, once the state has
// any blocks. Older days are only in the files, and stay.
func (s *Store) adopt(blocks Blocks) error {
	if s.adopted || s.Dir == "" || s.Epoch == nil {
		return nil
	}
	name, now := filepath.Join(s.Dir, "epoch"), strconv.Itoa(int(s.Epoch()))
	known, _ := os.ReadFile(name) // without it, the files may be of any
	if string(known) == now {
		s.adopted = true
		return nil
	}
	inState, err := daysOf(blocks)
	if err != nil || len(inState) == 0 {
		return err
	}
	today, _ := clicks.DayOf(s.Now().UTC())
	replaced := min(max(inState[0], inState[len(inState)-1]-wholeDays), today-resentDays)
	for of := range s.days {
		if now == "1" || of < replaced {
			continue
		}
		if err := s.remove(of); err != nil {
			return err
		}
	}
	s.adopted = true
	if err := errors.Join(os.MkdirAll(s.Dir, 0o700), durable.WriteFile(name, []byte(now), 0o600)); err != nil {
		s.Logger.Warn("cannot store the epoch of click details", "error", err)
	}
	return nil
}

// daysOf returns the days that have blocks, in order.
func daysOf(blocks Blocks) (days []clicks.Day, err error) {
	fromFirst := func(clicks.Day) []byte { return nil }
	err = blocks(fromFirst, func(of clicks.Day, _ []byte, _ clicks.Spool, _ []byte) error {
		if !slices.Contains(days, of) {
			days = append(days, of)
		}
		return nil
	})
	return days, err
}

// add adds new clicks of a day. The sizes of its last parts at least halve, so that few are read for
// an answer and few are made anew. Once a part is full, it goes to a file.
func (s *Store) add(of clicks.Day, rows []clicks.Row) error {
	unsaved := len(rows)
	for _, p := range s.days[of].parts {
		if p.name == "" {
			unsaved += len(p.clicks)
		}
	}
	if unsaved > maxRows {
		if err := s.finish(of); err != nil { // the state has them as well
			s.Logger.Warn("cannot write click details, keeping them in memory", "error", err)
		}
	}
	return s.merge(of, rows, 2*len(rows))
}

// finish writes the clicks of a day to a file.
func (s *Store) finish(of clicks.Day) error {
	if s.Dir == "" {
		return nil
	}
	return errors.Join(s.merge(of, nil, maxRows), s.save(of))
}

// merge makes a part of new clicks and the day's last parts, as long as these are in memory and smaller than a
// number of clicks.
func (s *Store) merge(of clicks.Day, rows []clicks.Row, smaller int) error {
	d := s.days[of]
	n, last := len(d.parts), d.read
	if len(rows) == 0 {
		last = d.kept()
	}
	for ; n > 0 && d.parts[n-1].name == "" && len(d.parts[n-1].clicks) < smaller && len(d.parts[n-1].clicks)+len(rows) <= maxRows; n-- {
		rows = d.parts[n-1].rows(rows, &d.texts)
	}
	p, err := parse(build(of, last, rows, &d.texts))
	if err == nil {
		d.parts = append(d.parts[:n:n], p)
	}
	return err
}

// save writes all parts of a day to files. A file says up to which block it and those before have all clicks.
func (s *Store) save(of clicks.Day) error {
	if s.Dir == "" {
		return nil
	}
	d := s.days[of]
	for i, p := range d.parts {
		if p.name != "" {
			continue
		}
		name := ""
		for n := 0; name == ""; n++ {
			name = filepath.Join(s.Dir, of.String()+"."+strconv.Itoa(n))
			if _, err := os.Stat(name); !errors.Is(err, fs.ErrNotExist) {
				name = ""
			}
		}
		if err := errors.Join(os.MkdirAll(s.Dir, 0o700), durable.WriteFile(name, p.data, 0o600)); err != nil {
			return err
		}
		kept, err := open(name)
		if err != nil {
			return err
		}
		d.parts = slices.Clone(d.parts)
		d.parts[i] = kept
	}
	return nil
}

// Keep writes the clicks of days before one to files, and removes the oldest files.
func (s *Store) Keep(before clicks.Day) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.load(); err != nil {
		return err
	}
	size := int64(0)
	for _, of := range slices.Backward(slices.Sorted(maps.Keys(s.days))) {
		d := s.days[of]
		if n := len(d.parts); of < before && n > 0 && d.parts[n-1].name == "" {
			err = errors.Join(err, s.finish(of)) // removing old files may make room
		}
		if of+2 < before { // the state no longer has its blocks
			d.texts = clicks.RowTexts{}
		}
		for _, p := range d.parts {
			size += int64(len(p.data))
		}
		if of < before && (s.Days > 0 && int(of)+s.Days < int(before) || s.Bytes > 0 && size > s.Bytes) {
			err = errors.Join(err, s.remove(of))
			if of+2 >= before { // else the next update would read all its blocks again
				d.parts = nil
				s.days[of] = d
			}
		}
	}
	return err
}

// remove removes a day.
func (s *Store) remove(of clicks.Day) (err error) {
	for _, p := range s.days[of].parts {
		if p.name != "" {
			if failed := os.Remove(p.name); !errors.Is(failed, fs.ErrNotExist) {
				err = errors.Join(err, failed)
			}
		}
	}
	delete(s.days, of)
	return err
}

// open maps and checks a file.
func open(name string) (p *part, err error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // the mapping stays
	info, err := f.Stat()
	if err != nil || info.Size() < headSize {
		return nil, cmp.Or(err, errDamaged)
	}
	data, err := filemap.Open(f, int(info.Size()))
	if err != nil {
		return nil, fmt.Errorf("map %s: %w", name, err)
	}
	if p, err = guardedParse(data); err != nil {
		return nil, errors.Join(err, filemap.Close(data))
	}
	p.name, p.stamp = name, stampOf(info)
	runtime.AddCleanup(p, func(data []byte) { _ = filemap.Close(data) }, data) // when no answer needs it any more
	return p, nil
}

func stampOf(info fs.FileInfo) string { return fmt.Sprint(info.Size(), info.ModTime().UnixNano()) }

// guarded calls a function that reads a part, and returns an error if it is damaged.
func guarded(read func()) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true)) // a file that was cut would end the process
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("%w: %v", errDamaged, reason)
		}
	}()
	read()
	return nil
}

// guardedParse is parse for files from elsewhere.
func guardedParse(data []byte) (p *part, err error) {
	failed := guarded(func() { p, err = parse(data) })
	return p, errors.Join(failed, err)
}

// load reads the files at the first call.
func (s *Store) load() error {
	if s.days != nil {
		return nil
	}
	s.Logger = cmp.Or(s.Logger, slog.New(slog.DiscardHandler))
	s.days, s.scans = map[clicks.Day]*day{}, make(chan *scan, processors())
	for range cap(s.scans) {
		s.scans <- nil
	}
	if s.Dir == "" {
		return nil
	}
	names, err := filepath.Glob(filepath.Join(s.Dir, "????-??-??.*"))
	lost := map[string]error{}
	for _, name := range names {
		p, failed := open(name)
		switch {
		case strings.HasSuffix(name, ".part"): // the node was killed while writing it
			err = errors.Join(err, os.Remove(name))
		case failed != nil:
			lost[name] = failed
		default:
			if s.days[p.day] == nil {
				s.days[p.day] = &day{}
			}
			s.days[p.day].parts = append(s.days[p.day].parts, p)
		}
	}
	for name, failed := range lost {
		s.lose(name, failed)
	}
	return err
}

// stateDays is how many days before the newest one have all their blocks in the state.
const stateDays = 2

// lose removes a damaged file. If the state has its clicks, all of that day are read again.
func (s *Store) lose(name string, err error) {
	if failed := os.Remove(name); !errors.Is(failed, fs.ErrNotExist) {
		err = errors.Join(err, failed)
	}
	s.Logger.Error("lost click details, which lowers their coverage", "file", name, "error", err)
	date, _ := time.Parse(time.DateOnly, strings.SplitN(filepath.Base(name), ".", 2)[0])
	of, _ := clicks.DayOf(date)
	d := s.days[of]
	if d == nil {
		return
	}
	d.parts = slices.DeleteFunc(slices.Clone(d.parts), func(p *part) bool { return p.name == name })
	if of+stateDays >= slices.Max(slices.Collect(maps.Keys(s.days))) {
		if err := s.remove(of); err != nil {
			s.Logger.Error("cannot remove click details", "error", err)
		}
	}
}

// partsOf returns the parts of a day. Files that have changed are checked again.
func (s *Store) partsOf(of clicks.Day) []*part {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.days[of] == nil {
		return nil
	}
	for i, p := range s.days[of].parts {
		if p.name == "" {
			continue
		}
		info, err := os.Stat(p.name)
		if err == nil && stampOf(info) == p.stamp {
			continue
		}
		if err == nil {
			p, err = open(p.name)
		}
		if err != nil {
			s.lose(s.days[of].parts[i].name, err)
			break
		}
		s.days[of].parts = slices.Clone(s.days[of].parts)
		s.days[of].parts[i] = p
	}
	if s.days[of] == nil {
		return nil
	}
	return s.days[of].parts
}
