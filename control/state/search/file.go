package search

import (
	"bufio"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"suodi/control/lib/filemap"
	"suodi/control/protocol/link"
	"suodi/control/state"
)

// The file has the blocks, a gob of contents, and a trailer: where the contents begin, a checksum of
// everything before, and fileFormat. Numbers are in the machine's byte order: only this node reads
// it, and a program that finds another format builds the index anew. The format is also another one when
// links have other rows.
const (
	fileFormat  = 0x5302
	trailerSize = 16
)

// contents describes the blocks of a file.
type contents struct {
	State  string // Index.State
	At     link.Revision
	Shapes []shape
	Terms  []string // by number
}

// When the index is written to its file: after many changes, or some time after fewer, as the changelog
// reaches back a day; and not while links are being imported, unless the heap grows too much.
const (
	fewChanges = 20_000
	keepEvery  = 6 * time.Hour
	keepPause  = 10 * time.Second // without changes
	retryPause = 10 * time.Minute // after a failure
)

// A file must leave spareSpace free or, on small disks, the size divided by spareShare: more than the node
// needs to take changes.
const (
	spareSpace = 1 << 30
	spareShare = 10
)

// kept is what is known of the index's file.
type kept struct {
	mapped     []byte // the blocks in the file
	unreadable []byte // the same in a file that could not be read
	changes    int    // of links since then
	before     int    // changes when keep last looked
	next       time.Time
	written    time.Time
}

// due reports whether to write the file.
func (x *Index) due(now time.Time) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	k := &x.kept
	if x.File == "" || !x.built || k.changes == 0 || now.Before(k.next) {
		return false
	}
	busy := k.changes-k.before > fewChanges/10
	k.before, k.next = k.changes, now.Add(keepPause)
	return k.changes > max(fewChanges, x.rows/100) && !busy || k.changes > max(10*fewChanges, x.rows/4) || now.Sub(k.written) > keepEvery
}

// keep writes the index to its file if that is due, and uses the file's memory from then on.
func (x *Index) keep() (err error) {
	defer x.guard(&err)()
	if !x.due(time.Now()) {
		return nil
	}
	x.mu.RLock()
	blocks, changes, c, size := x.blocks, x.kept.changes, x.contents(), uint64(0)
	x.mu.RUnlock()
	for _, b := range blocks {
		size += uint64(len(b.data))
	}
	moved, mapped, err := x.write(size, c, func(add func([]*block) error) error { return add(blocks) })
	if err != nil {
		return err
	}
	now := make(map[*block]*block, len(blocks))
	for i, b := range blocks {
		now[b] = moved[i]
	}
	warm(moved, mapped)
	if changes > 10*fewChanges {
		defer debug.FreeOSMemory() // their blocks are no longer in the heap; takes long, so searches must not wait
	}
	x.updating.Lock()
	defer x.updating.Unlock()
	x.mu.Lock() // no search is using the old file
	defer x.mu.Unlock()
	for i, b := range x.blocks {
		if there := now[b]; there != nil {
			x.blocks[i] = there
		}
	}
	old := x.kept.mapped
	x.kept.mapped, x.kept.written = mapped, time.Now()
	x.kept.changes -= changes
	x.kept.before = x.kept.changes
	return filemap.Close(old)
}

// contents describes the index, without its blocks.
func (x *Index) contents() *contents {
	c := &contents{State: x.State, At: x.at, Terms: make([]string, len(x.terms))}
	for term, number := range x.terms {
		c.Terms[number] = term
	}
	return c
}

// replace replaces the index. The blocks are in mapped; nil: in the heap.
func (x *Index) replace(blocks []*block, mapped []byte, c *contents) error {
	x.updating.Lock()
	defer x.updating.Unlock()
	x.mu.Lock() // no search is using the old file
	defer x.mu.Unlock()
	old := x.kept.mapped
	x.blocks, x.rows, x.at, x.built, x.terms = blocks, 0, c.At, true, make(map[string]uint32, len(c.Terms))
	for number, term := range c.Terms {
		x.terms[term] = uint32(number)
	}
	for _, b := range blocks {
		x.rows += int(b.Rows)
	}
	x.kept.mapped, x.kept.changes, x.kept.before = mapped, 0, 0
	if x.kept.written = time.Now(); mapped == nil {
		x.kept.changes, x.kept.written = x.rows, time.Time{}
	}
	return filemap.Close(old)
}

// warm brings blocks into memory before searches use them: the first would need half a second with ten million links.
func warm(blocks []*block, mapped []byte) {
	_, _ = (&Index{blocks: blocks, kept: kept{mapped: mapped}}).Find(state.LinkQuery{}, BySlug, nil, 1) // others will notice if it failed
}

// mayWrite reports whether a file of some size can probably be written.
func (x *Index) mayWrite(size uint64) bool {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.File != "" && time.Until(x.kept.next) <= keepPause && x.checkSpace(size) == nil // it did not fail lately
}

// checkSpace returns an error if the disk has no space for a file of some size.
func (x *Index) checkSpace(size uint64) error {
	if x.Space == nil {
		return nil
	}
	dir := filepath.Dir(filepath.Dir(x.File)) // the file's own folder may not exist yet
	free, all, err := x.Space(dir)
	if spare := min(spareSpace, all/spareShare); err == nil && free < size+spare {
		return fmt.Errorf("%s has %d MiB free but needs %d: the index stays in memory", dir, free>>20, (size+spare)>>20+1)
	}
	return err
}

// write writes the blocks that each adds, ascending by id, to the index's file, and maps them from there.
func (x *Index) write(size uint64, c *contents, each func(add func([]*block) error) error) (blocks []*block, mapped []byte, err error) {
	if err = x.checkSpace(size); err == nil {
		err = write(x.File, c, each)
	}
	if err == nil {
		blocks, mapped, err = open(x.File, c)
	}
	if err == nil {
		return blocks, mapped, nil
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.kept.next = time.Now().Add(retryPause)
	return nil, nil, fmt.Errorf("keep search index: %w", err)
}

func write(name string, c *contents, each func(add func([]*block) error) error) (err error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	part := name + ".new"
	f, err := os.OpenFile(part, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	sum := crc32.New(castagnoli)
	out := bufio.NewWriterSize(io.MultiWriter(f, sum), 1<<20)
	at := 0
	err = each(func(blocks []*block) error {
		for _, b := range blocks {
			c.Shapes, at = append(c.Shapes, b.shape), at+len(b.data)
			if _, err := out.Write(b.data); err != nil {
				return err
			}
		}
		return nil
	})
	err = errors.Join(err, gob.NewEncoder(out).Encode(c), out.Flush())
	trailer := binary.NativeEndian.AppendUint64(nil, uint64(at))
	trailer = binary.NativeEndian.AppendUint32(trailer, sum.Sum32())
	_, failed := f.Write(binary.NativeEndian.AppendUint32(trailer, fileFormat))
	if err = errors.Join(err, failed, f.Close()); err != nil { // not synced, which may take long: load notices what a crash has lost
		return errors.Join(err, os.Remove(part))
	}
	return os.Rename(part, name)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var (
	errFile  = errors.New("is damaged, or from another version of the program")
	errOther = errors.New("belongs to other data that used to be in this folder")
)

// load reads the index from its file, if there is one.
func (x *Index) load() error {
	if x.File == "" {
		return nil
	}
	f, err := os.Open(x.File)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	var trailer [trailerSize]byte
	size, err := f.Seek(-trailerSize, io.SeekEnd)
	if err == nil {
		_, err = io.ReadFull(f, trailer[:])
	}
	begin := binary.NativeEndian.Uint64(trailer[:])
	if err != nil || binary.NativeEndian.Uint32(trailer[12:]) != fileFormat || begin > uint64(size) {
		return fmt.Errorf("%s %w", x.File, errFile)
	}
	sum := crc32.New(castagnoli)
	if _, err := io.Copy(sum, io.NewSectionReader(f, 0, size)); err != nil { // brings the file into memory, too
		return err
	}
	var c contents
	if sum.Sum32() != binary.NativeEndian.Uint32(trailer[8:]) || gob.NewDecoder(bufio.NewReader(io.NewSectionReader(f, int64(begin), size-int64(begin)))).Decode(&c) != nil {
		return fmt.Errorf("%s %w", x.File, errFile)
	}
	if c.State != x.State {
		return fmt.Errorf("%s %w", x.File, errOther)
	}
	blocks, mapped, err := open(x.File, &c)
	if err != nil {
		return err
	}
	warm(blocks, mapped)
	return x.replace(blocks, mapped, &c)
}

// open maps the blocks of a file.
func open(name string, c *contents) (blocks []*block, mapped []byte, err error) {
	size := 0
	for _, s := range c.Shapes {
		size += s.size()
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = f.Close() }() // the mapping stays
	if size > 0 {
		if mapped, err = filemap.Open(f, size); err != nil {
			return nil, nil, fmt.Errorf("map %s: %w", name, err)
		}
	}
	at := 0
	for _, s := range c.Shapes {
		blocks = append(blocks, newBlock(s, mapped[at:at+s.size()]))
		at += s.size()
	}
	return blocks, mapped, nil
}
