package clicks

import (
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"time"
)

// Abandon leaves everything as if the process had been killed: its locks are released, its files
// are as they were written.
func (r *Recorder) Abandon() error {
	var err error
	if r.memory != nil {
		err = r.memory.lock.Close()
	}
	return errors.Join(err, r.spool.close(), r.shipper.abandon(r.spool), r.closeDisk())
}

func (s *shipper) abandon(own *spool) (err error) {
	for _, spool := range s.all() {
		if spool != own {
			err = errors.Join(err, spool.close())
		}
	}
	return err
}

// Tear writes part of a click, like a visit that is interrupted.
func (r *Recorder) Tear(c *Click, length int) {
	s := r.active.Load()
	size := uint64(recordSize(c, len(c.UserAgent)))
	at := (s.tail.Add(size) - size) & tailMask
	whole := make([]byte, size)
	putRecord(c, whole, s.seed, 0)
	copy(s.data[at+offSum:at+size], whole[offSum:max(offSum, min(length, int(size)))])
}

// Adder exports adder.
type Adder struct {
	adder   *adder
	segment *segment
}

func NewAdder(site Site) Adder { return Adder{newAdder(site, pause), &segment{}} }

func (a Adder) Add(c *Click) { a.adder.add(&storedClick{Click: *c}, a.segment) }

// Written is a segment with clicks.
type Written struct{ segment *segment }

// Write writes the clicks that visit records to a segment in memory.
func Write(visit func(record func(*Click))) (w Written, err error) {
	w.segment, err = newMemorySegment(1, maxSegmentSize)
	if err == nil {
		visit(func(c *Click) { c.Truncate(); w.segment.write(c) })
	}
	return w, err
}

// AddAll aggregates the clicks of a segment as the collector does, and returns their number.
func (a Adder) AddAll(w Written) (n int) {
	var c storedClick
	for at := w.segment.read(segmentHead, &c); at != 0; at = w.segment.read(at, &c) {
		a.adder.add(&c, w.segment)
		n++
	}
	return n
}

// Encode returns all sums.
func (a Adder) Encode() []byte { return a.adder.encode() }

// Ready populates the pages of the first segment, as is done for the others.
func Ready(r *Recorder) { populate(r.active.Load().data) }

// Encode returns a click's record, with seed 0.
func Encode(c *Click) []byte {
	b := make([]byte, recordSize(c, len(c.UserAgent)))
	putRecord(c, b, 0, 0)
	binary.LittleEndian.PutUint32(b, uint32(len(b)))
	return b
}

// StoredClick exports storedClick.
type StoredClick = storedClick

// Decode decodes a record.
func Decode(b []byte, c *StoredClick) bool {
	return len(b) >= offTexts && isWhole(b, 0) && c.get(b)
}

// Sealed updates a record's checksum.
func Sealed(b []byte) []byte {
	if len(b) >= offTime {
		binary.LittleEndian.PutUint32(b[offSum:], crc32.Update(0, castagnoli, b[offTime:]))
	}
	return b
}

// ReturnToDisk tries a disk that has failed, as is done every two seconds.
func (r *Recorder) ReturnToDisk() {
	r.collector.copier.retryAt = time.Time{}
	r.collector.sync()
}

// RemoveOrphans exports removeOrphans.
var RemoveOrphans = removeOrphans

// Turn does all the work of Run once, and ends the window.
func (r *Recorder) Turn(ctx context.Context) {
	if err := r.prepare(); err != nil {
		r.config.Logger.Debug("no room for clicks", "error", err)
	}
	r.renew()
	r.collector.collect(true)
	r.shipper.takeOver(ctx)
	r.shipper.sendAll(ctx)
	r.shipper.removeOld()
}

// SomeClicks is the most clicks that are aggregated between two pauses.
const SomeClicks = someClicks

// MinRecord is the length of the shortest record.
const MinRecord = offTexts

// BeginSegment creates a segment on a mapped file.
func BeginSegment(data []byte) error {
	_, err := beginSegment(data, 1)
	return err
}

// Look aggregates new clicks, and ends the window if it is over.
func (r *Recorder) Look() { r.collector.collect(false) }

// Pause does what the collector does between two steps, and returns how many bytes of clicks a
// power failure would lose then.
func (r *Recorder) Pause() (unsafe uint64) {
	r.collector.pause()
	for s := r.collector.segment; s != nil; s = s.next.Load() {
		unsafe += s.used() - s.copy.synced
		if s.copy.hasOldHead {
			unsafe += segmentHead
		}
	}
	return unsafe
}

// VisitorOf returns the hash of a click's visitor.
func VisitorOf(site Site, c *Click) uint32 {
	v, texts := newVisitors(site), newTexts()
	return visitorOf(site.VisitorKey(0), c.Address, v.agent(&storedClick{Click: *c}, &segment{}, &texts))
}

// Unreadable merges windows with the given sums. It returns the number of the window that cannot be
// read; -1: none.
func Unreadable(windows ...[][]byte) (number int) {
	waiting := make([]window, len(windows))
	for i, sums := range windows {
		waiting[i].from = uint64(i)
		for _, sum := range sums {
			waiting[i].sums = append(binary.AppendUvarint(waiting[i].sums, uint64(len(sum))), sum...)
		}
	}
	m, err := openMerger(waiting, nil)
	for sum := []byte{}; err == nil && sum != nil; {
		sum, err = m.next()
	}
	var wrong *unreadable
	if errors.As(err, &wrong) {
		return int(wrong.from)
	}
	return -1
}

// FirstLanguage returns the counted language of an Accept-Language header.
func FirstLanguage(header string) string { return string(firstLanguage([]byte(header))) }

// EndWindow ends the window and sends it, but leaves its segment.
func (r *Recorder) EndWindow(ctx context.Context) {
	r.collector.collect(true)
	r.shipper.sendAll(ctx)
}

// RemoveOld removes the journals that are no longer needed.
func (r *Recorder) RemoveOld() { r.shipper.removeOld() }
