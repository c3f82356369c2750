package clicks

import (
	"context"
	"errors"
	"os"
	"runtime/debug"
	"sync/atomic"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/edge/stall"
)

// collector reads clicks in the background, aggregates them and stores the sums of each window
// before it removes the segments.
type collector struct {
	recorder *Recorder
	window   atomic.Int64 // length in nanoseconds, as requested by the control plane
	offline  atomic.Bool  // the control plane does not accept clicks at the moment
	waits    atomic.Bool  // there are clicks whose sending is delayed

	// The rest is used by one goroutine.
	adder   *adder
	copier  copier
	segment *segment    // being read
	at      uint64      // offset of the next click
	number  uint64      // of the next click
	first   uint64      // number of the segment's first click
	click   storedClick // the last one read
	read    []*segment  // fully read, but needed until the window ends
	begun   time.Time   // when the window began
	ends    time.Time   // when the window ends
	most    int         // the most sums in one of its parts
	rows    *rows       // nil: the control plane accepts none
	lost    uint64      // clicks that were lost before rows began

	synced time.Time // when clicks were last synced to disk
	hungAt time.Time // when the disk was found to hang; zero: it does not
	sentAt time.Time // when the control plane last had received all windows

	questions chan question
	ended     chan struct{} // closed when questions are no longer answered
	answered  map[clicks.Subject]answered
}

// The collector aggregates fewClicks before it first yields to visits, which may be waiting for its
// core. Its steps grow to someClicks while there are more, so that it keeps up with a busy edge.
const (
	fewClicks  = 64
	someClicks = 512
	stepGrowth = 8
)

func newCollector(r *Recorder) *collector {
	c := &collector{recorder: r, segment: r.active.Load(), at: segmentHead, questions: make(chan question), ended: make(chan struct{})}
	c.copier.recorder = r
	c.newAdder()
	c.window.Store(int64(clicks.MinWindow))
	c.begun, c.ends = r.config.Now(), c.nextEnd()
	return c
}

func (c *collector) newAdder() {
	c.adder = newAdder(c.recorder.config.Site, c.pause)
	c.adder.visited = c.recorder.config.Visited
}

// length returns the length of windows: the longest while the control plane does not accept
// them.
func (c *collector) length() time.Duration {
	if c.offline.Load() {
		return clicks.MaxWindow
	}
	return time.Duration(c.window.Load())
}

// nextEnd returns the end of the current window.
func (c *collector) nextEnd() time.Time {
	length := c.length()
	return c.recorder.config.Now().Truncate(length).Add(length)
}

// run collects until ctx is done.
func (c *collector) run(ctx context.Context) {
	defer close(c.ended)
	tick := time.NewTicker(collectEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			c.collect(false)
		case q := <-c.questions:
			c.collect(false)
			q.answer <- c.answer(q.subjects)
		case <-ctx.Done():
			return
		}
	}
}

// finish collects the remaining clicks of sealed segments, and removes them.
func (c *collector) finish() (err error) {
	for c.collect(true); !c.isDone(); c.collect(true) {
		time.Sleep(time.Millisecond) // a visit is writing its click
	}
	c.countUnread()
	for s := c.segment; s != nil; s = s.next.Load() {
		c.copier.discard(s)
		err = errors.Join(err, s.free())
	}
	c.copier.removeObsolete()
	return err
}

// leave lets go of the segments without removing them.
func (c *collector) leave() (err error) {
	held := c.read
	for s := c.segment; s != nil; s = s.next.Load() {
		held = append(held, s)
	}
	for _, s := range held {
		if s.copy.file != nil {
			err = errors.Join(err, s.copy.file.Close())
		}
		if !s.isFreed {
			err = errors.Join(err, s.release())
		}
	}
	return err
}

// isDone reports whether all clicks of sealed segments are read.
func (c *collector) isDone() bool {
	return c.segment.next.Load() == nil && (c.at >= c.segment.end.Load() || c.segment.faulted.Load())
}

// collect aggregates new clicks, and ends the window when it is over, or if last is set.
func (c *collector) collect(last bool) {
	if last || time.Since(c.synced) >= collectEvery/2 { // frequent questions must not keep the disk busy
		c.sync()
	}
	c.segment.readyAhead()
	for step, more := fewClicks, true; more; step = min(step+stepGrowth, someClicks) {
		if more = c.addSome(step); more {
			c.pause()
		}
		if c.isPartFull() {
			c.endPart()
			if c.isOver() { // even if clicks arrive as fast as they are aggregated
				c.endWindow()
			}
		}
	}
	if last || c.isOver() {
		c.endWindow()
	}
	c.copier.removeObsolete()
	c.recorder.spool.noteSeen(c.number)
	c.noteWaits()
}

// isPartFull reports whether the clicks since the last part take all the space that they may.
func (c *collector) isPartFull() bool {
	inMemory := 0
	for _, s := range c.read {
		if !s.isFreed {
			inMemory++
		}
	}
	return c.adder.isFull() || len(c.read) > c.recorder.config.pending() || inMemory >= maxMemorySegments/4
}

// sync syncs the clicks that visits have written, including those in segments not read yet.
func (c *collector) sync() {
	var err error
	for s := c.segment; s != nil; s = s.next.Load() {
		err = errors.Join(err, c.copier.sync(s))
	}
	if err != nil && !errors.Is(err, stall.ErrStalled) { // the edge reports a disk that hangs
		c.recorder.config.Logger.Warn("cannot sync clicks to disk, a power failure would lose them", "error", err)
	}
	c.synced = time.Now()
	switch {
	case !c.recorder.spool.guard.IsStalled():
		c.hungAt = time.Time{}
	case c.hungAt.IsZero():
		c.hungAt = c.synced
	}
}

// checkDisk syncs even without new clicks, so that the guard knows whether the disk hangs.
func (c *collector) checkDisk() {
	c.segment.copy.hasOldHead = true
	c.sync()
}

// waitsForDisk reports whether the window stays open because the disk hangs: its segments would outlive the process,
// but its sums would not. It does for the length of the longest window, from its start or that of the hang if later.
func (c *collector) waitsForDisk() bool {
	if c.offline.Load() && c.number > c.recorder.spool.end { // the sums would stay in memory for long
		c.checkDisk()
	}
	isYoung := c.recorder.config.Now().Sub(c.begun) < clicks.MaxWindow
	isNewHang := c.hungAt.IsZero() || time.Since(c.hungAt) < clicks.MaxWindow
	return c.recorder.spool.guard.IsStalled() && (isYoung || isNewHang)
}

// pause yields to visits, and syncs the clicks that they write in the meantime: with many links,
// ending a window takes a while.
func (c *collector) pause() {
	pause()
	if time.Since(c.synced) >= collectEvery {
		c.sync()
	}
}

// maxSums is how many sums per second an edge writes and sends: for more, the control plane
// would request longer windows.
const maxSums = 2000

// isOver reports whether the window ends now. A window with too many sums is extended.
func (c *collector) isOver() bool {
	now := c.recorder.config.Now()
	if now.Before(c.ends) {
		return c.ends.Sub(now) > c.length() // windows became shorter, or the clock was set back
	}
	if c.waitsForDisk() {
		return false
	}
	next := c.nextEnd()
	if float64(max(c.most, c.adder.sums())) <= maxSums*now.Sub(c.begun).Seconds() || next.Sub(c.begun) > clicks.MaxWindow {
		return true
	}
	c.ends = next
	return false
}

// addSome aggregates a few clicks, and reports whether there may be more. Clicks on a page that
// cannot be read are lost.
func (c *collector) addSome(most int) (more bool) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	before := c.number
	defer func() { c.recorder.counts.collected.Add(c.number - before) }()
	defer func() {
		if err := asFault(recover()); err != nil {
			c.recorder.noteSharedMemory(err)
			c.segment.fail()
			page := uint64(os.Getpagesize())
			c.at, more = c.at&^(page-1)+page, true
		}
	}()
	for range most {
		if !c.next(&c.click) {
			return false
		}
		c.adder.add(&c.click, c.segment)
		c.number++
	}
	return true
}

// next reads the next click; it returns false when there is none yet.
func (c *collector) next(click *storedClick) bool {
	for {
		s := c.segment
		var next uint64
		if s.faulted.Load() {
			next = s.find(c.at, click)
		} else {
			next = s.read(c.at, click)
		}
		if next != 0 {
			c.at = next
			return true
		}
		following := s.next.Load()
		if following == nil || c.at < s.end.Load() && !s.faulted.Load() || s.end.Load() == noEnd {
			return false
		}
		c.sync()
		c.countUnread()
		c.read = append(c.read, s)
		if s.isOnDisk() {
			c.free(s)
		}
		c.segment, c.at, c.first = following, segmentHead, c.number
		c.recorder.noteSharedMemory(following.setFirst(c.number))
	}
}

// countUnread counts the clicks that a fault took from the segment, which has been read to
// its end.
func (c *collector) countUnread() {
	stored, read := c.segment.stored.Load(), c.number-c.first
	if c.segment.faulted.Load() && stored > int64(read) {
		c.recorder.lose(uint64(stored)-read, "cannot read "+c.segment.name)
	}
}

// endWindow releases the window for sending, and begins the next one.
func (c *collector) endWindow() {
	c.endPart()
	c.recorder.bursts.forget(c.recorder.config.Now().Unix())
	if c.recorder.spool.setDue() {
		c.recorder.shipper.signal()
	}
	c.begun, c.ends, c.most = c.recorder.config.Now(), c.nextEnd(), 0
}

// endPart stores the sums of the clicks since the last part, and removes their segments. Parts
// are merged and sent when the window ends, because each contains most of its links.
func (c *collector) endPart() {
	r := c.recorder
	if c.number > r.spool.end {
		c.adder.rows = c.rowsFrom(r.spool.end)
		lost, err := r.spool.add(c.number, c.adder.encode(), c.pause)
		if err != nil {
			err = errors.Join(err, c.segment.setCounted(c.number))
			r.shipper.signal() // send it soon, it is only in memory
		}
		if err != nil || c.segment.copy.file != nil {
			r.noteDisk(err)
		}
		r.lose(lost, "neither disk nor memory has space for their sums")
		c.most = max(c.most, c.adder.sums())
		c.newAdder()
		c.answered = nil
	}
	for _, s := range c.read {
		c.copier.discard(s)
	}
	c.copier.removeObsolete() // first: a copy may lack what the segment in memory says about these sums
	for _, s := range c.read {
		c.free(s)
	}
	c.read = nil
}

// free gives up the memory of a segment that has been read.
func (c *collector) free(s *segment) {
	if s.isFreed {
		return
	}
	c.recorder.inMemory.Add(-1)
	if err := s.free(); err != nil {
		c.recorder.config.Logger.Warn("cannot remove click segment", "error", err)
	}
}
