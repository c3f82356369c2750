package clicks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
)

// Config configures a Recorder; zero means the default.
type Config struct {
	Dir      string // for spools; required
	MaxBytes int64  // for all spools; default 1 GiB, at least 64 MiB
	Site     Site   // required
	// Visited is told in the background of clicks by customers' own links; nil: nobody is.
	Visited  func(customer uint32, c *Click)
	Upstream Upstream
	// Epoch returns the feed's epoch, which changes when the control plane is restored: the
	// recorder then asks which clicks it has. Default: always 0.
	Epoch  func() uint32
	Now    func() time.Time // cluster time; default time.Now
	Logger *slog.Logger     // nil discards

	// SegmentSize is the size of a segment in bytes; default 8 MiB.
	SegmentSize int
	// PlainDisk syncs files with blocking system calls instead of io_uring.
	PlainDisk bool
	// Step is called at the steps of writing and sending, and its error makes them fail;
	// nil outside of tests.
	Step func(name string) error
}

// Keep is how long sums are kept on disk after the control plane has counted them, so that
// a control plane restored from a backup can get them again.
const Keep = 48 * time.Hour

const (
	defaultMaxBytes    = 1 << 30
	minMaxBytes        = 64 << 20
	defaultSegmentSize = 8 << 20
	// maxMemorySegments is how many segments are kept in memory when the disk is full.
	maxMemorySegments = 8
	// collectEvery is how often clicks are synced and aggregated: a power failure loses at
	// most that much.
	collectEvery = 200 * time.Millisecond
	// renewEvery is how long a segment is used: addresses stay in it for up to a window
	// longer.
	renewEvery = time.Minute
	// returnEvery is how often the disk is tried while clicks are kept in memory.
	returnEvery = 2 * time.Second
)

func (c Config) withDefaults() Config {
	if c.MaxBytes == 0 {
		c.MaxBytes = defaultMaxBytes
	}
	if c.Epoch == nil {
		c.Epoch = func() uint32 { return 0 }
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.SegmentSize == 0 {
		c.SegmentSize = defaultSegmentSize
	}
	if c.Step == nil {
		c.Step = func(string) error { return nil }
	}
	return c
}

func (c Config) validate() error {
	switch {
	case c.Dir == "" || c.Site == nil || c.Upstream == nil:
		return errors.New("clicks: a directory, a site and an upstream are required")
	case c.MaxBytes < minMaxBytes:
		return fmt.Errorf("clicks: disk space of %d bytes: must be at least %d", c.MaxBytes, minMaxBytes)
	case c.SegmentSize < 4*maxRecord || c.SegmentSize > maxSegmentSize:
		return fmt.Errorf("clicks: segments of %d bytes: must be from %d to %d", c.SegmentSize, 4*maxRecord, maxSegmentSize)
	}
	return nil
}

// pending is how many full segments a window may need before it ends early: a quarter of
// the disk space.
func (c Config) pending() int { return max(int(c.MaxBytes/4)/c.SegmentSize, 1) }

// Upstream receives the sums; feed.ClickSender implements it. After an error it is unknown
// whether a batch was counted.
type Upstream interface {
	Collect(ctx context.Context, edge string, batch *clicks.Batch) (clicks.Receipt, error)
}

// Recorder records clicks, aggregates them and sends the sums. Record may be called by any
// number of goroutines.
type Recorder struct {
	config Config
	active atomic.Pointer[segment]
	wake   chan struct{} // the next segment is needed soon
	counts counts
	bursts bursts

	spool     *spool // of this process
	last      *segment
	inMemory  atomic.Int32 // segments
	collector *collector
	shipper   *shipper
	close     sync.Once
}

// counts are the counters for metrics.
type counts struct {
	collected, dropped, lost, sent atomic.Uint64
	diskFull                       atomic.Bool
}

// Stats are counts since the recorder was opened.
type Stats struct {
	Collected uint64 // aggregated clicks
	Dropped   uint64 // clicks for which neither disk nor memory had room
	Lost      uint64 // clicks that were lost before the control plane received them
	Sent      uint64 // clicks counted by the control plane
	Unsent    uint64 // aggregated clicks not counted by it yet
	DiskBytes int64  // of sums
	DiskFull  bool   // clicks are only kept in memory
}

// Open creates a spool. If the disk is full, clicks are kept in memory instead; this is not
// an error.
func Open(config Config) (*Recorder, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	codec, err := newCodec()
	if err != nil {
		return nil, fmt.Errorf("clicks: %w", err)
	}
	spool := newSpool(config.Dir, spoolShared{codec, openDisk(!config.PlainDisk), config.Step, &atomic.Int32{}})
	r := &Recorder{config: config, wake: make(chan struct{}, 1), spool: spool}
	if err := r.prepare(); err != nil {
		return nil, errors.Join(err, r.spool.close(), r.spool.disk.close())
	}
	r.collector = newCollector(r)
	r.shipper = newShipper(r)
	return r, nil
}

// OpensMany notes that a visitor opens a link, and reports whether they open many within seconds, as programs do.
func (r *Recorder) OpensMany(c *Click) bool { return r.bursts.has(c) }

// Record counts a click. It neither waits nor allocates.
func (r *Recorder) Record(c *Click) {
	c.Truncate()
	for {
		s := r.active.Load()
		switch s.write(c) {
		case stored:
			return
		case storedAt:
			r.signal()
			return
		case failed:
			r.counts.dropped.Add(1)
			return
		case full:
			next := s.next.Load()
			if next == nil {
				r.counts.dropped.Add(1)
				r.signal()
				return
			}
			r.active.CompareAndSwap(s, next)
		}
	}
}

func (r *Recorder) signal() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// prepareAhead creates segments before they are needed.
func (r *Recorder) prepareAhead(ctx context.Context) {
	again, back := time.NewTicker(renewEvery), time.NewTicker(returnEvery)
	defer again.Stop()
	defer back.Stop()
	for {
		select {
		case <-r.wake:
		case <-again.C:
			r.renew()
			continue
		case <-back.C:
			r.returnToDisk()
			continue
		case <-ctx.Done():
			return
		}
		if r.prepare() != nil {
			repeat.Sleep(ctx, collectEvery) // until space is free
		}
	}
}

// prepare creates the next segment unless it exists. It is called from one goroutine.
func (r *Recorder) prepare() error {
	if r.last != nil && r.last != r.active.Load() {
		return nil
	}
	number := uint64(1)
	if r.last != nil {
		number = r.last.number + 1
	}
	next, err := r.newSegment(number)
	if err != nil {
		return err
	}
	if r.last == nil {
		r.active.Store(next)
	} else {
		next.readyAll()
		r.last.next.Store(next)
	}
	r.last = next
	return nil
}

// renew switches to another segment, so that the previous one can be removed with its
// addresses even if there are few visits.
func (r *Recorder) renew() {
	active, next := r.active.Load(), r.last
	if active.name != "" && active.used() == segmentHead {
		return // it has no clicks
	}
	if next == active || next.name == "" {
		newer, err := r.newSegment(r.last.number + 1)
		switch {
		case err == nil:
			r.last.next.Store(newer)
			next = newer
		case next == active:
			return
		}
	}
	r.switchTo(next)
}

// returnToDisk switches from a segment in memory to one on a disk that has space again.
func (r *Recorder) returnToDisk() {
	if r.last.name != "" {
		return
	}
	if next, err := r.diskSegment(r.last.number + 1); err == nil {
		r.last.next.Store(next)
		r.switchTo(next)
	}
}

// switchTo ends the segments before next, which is the last one.
func (r *Recorder) switchTo(next *segment) {
	for s := r.active.Load(); s != next; s = s.next.Load() {
		s.seal()
	}
	r.last = next
}

// diskSegment creates a segment on disk.
func (r *Recorder) diskSegment(number uint64) (*segment, error) {
	if err := errors.Join(r.config.Step("segment"), r.spool.begin()); err != nil {
		return nil, err
	}
	s, err := newSegment(r.spool.fileName(number, segmentSuffix), number, r.config.SegmentSize)
	if err == nil {
		r.noteDisk(nil)
	}
	return s, err
}

// newSegment creates a segment on disk or, if that is full, in memory.
func (r *Recorder) newSegment(number uint64) (*segment, error) {
	s, err := r.diskSegment(number)
	if err == nil {
		return s, nil
	}
	r.noteDisk(err)
	if r.inMemory.Load() >= maxMemorySegments {
		return nil, errNoRoom
	}
	s, err = newMemorySegment(number, r.config.SegmentSize)
	if err == nil {
		r.inMemory.Add(1)
	}
	return s, err
}

var errNoRoom = errors.New("neither disk nor memory has space for clicks")

// noteDisk records and logs when the disk becomes unusable, and when it is usable again.
func (r *Recorder) noteDisk(err error) {
	switch {
	case err != nil && r.counts.diskFull.CompareAndSwap(false, true):
		r.config.Logger.Error("cannot write clicks to disk, keeping them in memory; unsent ones are lost if the process ends", "error", err)
	case err == nil && r.counts.diskFull.CompareAndSwap(true, false):
		r.config.Logger.Info("writing clicks to disk again")
	}
}

// lose counts and logs clicks that will never reach the control plane.
func (r *Recorder) lose(clicks uint64, reason string) {
	if clicks == 0 {
		return
	}
	r.counts.lost.Add(clicks)
	r.config.Logger.Error("lost clicks", "clicks", clicks, "reason", reason)
}

// Run aggregates and sends clicks until ctx is done.
func (r *Recorder) Run(ctx context.Context) {
	var running sync.WaitGroup
	running.Go(func() { r.prepareAhead(ctx) })
	running.Go(func() { r.shipper.run(ctx) })
	running.Go(func() { r.collector.run(ctx) })
	running.Wait()
}

// Close aggregates the remaining clicks, and sends them if the control plane is available;
// otherwise the next process does. Run must have returned. Later clicks are dropped. It is
// idempotent.
func (r *Recorder) Close() (err error) {
	r.close.Do(func() {
		for s := r.active.Load(); s != nil; s = s.next.Load() {
			s.seal()
		}
		err = errors.Join(r.collector.finish(), r.shipper.finish(), r.spool.disk.close())
	})
	return err
}

// Stats returns the counts.
func (r *Recorder) Stats() Stats {
	unsent, size := r.shipper.holds()
	return Stats{
		Collected: r.counts.collected.Load(), Dropped: r.counts.dropped.Load(), Lost: r.counts.lost.Load(), Sent: r.counts.sent.Load(),
		Unsent: unsent, DiskBytes: size, DiskFull: r.counts.diskFull.Load(),
	}
}
