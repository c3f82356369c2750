package clicks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
	"suodi/edge/stall"
)

// Config configures a Recorder; zero means the default.
type Config struct {
	Dir      string // for spools; required
	MaxBytes int64  // for all spools; default 1 GiB, at least 64 MiB
	// SharedMemory is a folder in memory that outlives the process, such as /dev/shm. Without one, a killed process
	// loses the clicks that it has not copied to the disk yet.
	SharedMemory string
	Site         Site // required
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
	// maxMemorySegments is how many segments are in memory at a time.
	maxMemorySegments = 16
	// diskPatience is how long the disk is waited for, before it is treated like a full one.
	diskPatience = 2 * time.Second
	// collectEvery is how often clicks are synced and aggregated: a power failure loses at
	// most that much.
	collectEvery = 200 * time.Millisecond
	// renewEvery is how long a segment is used: addresses stay in it for up to a window
	// longer.
	renewEvery = time.Minute
	// returnEvery is how often a disk that has failed is tried.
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

	spool     *spool        // of this process
	memory    *memoryFolder // of its spool; nil: none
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
	DiskHangs bool   // the same, because the disk does not respond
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
	spool := newSpool(config.Dir, spoolShared{
		codec: codec,
		disk:  openDisk(!config.PlainDisk),
		guard: stall.NewGuard(diskPatience),
		step:  config.Step,
		rows:  &atomic.Int32{},
	})
	r := &Recorder{config: config, wake: make(chan struct{}, 1), spool: spool}
	if config.SharedMemory != "" {
		r.memory, err = createMemoryFolder(config.SharedMemory, spool.dir)
		r.noteSharedMemory(err)
	}
	if err := r.prepare(); err != nil {
		return nil, errors.Join(err, r.removeMemory(), r.closeDisk())
	}
	r.collector = newCollector(r)
	r.shipper = newShipper(r)
	r.collector.copier.create(r.last)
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
	again := time.NewTicker(renewEvery)
	defer again.Stop()
	for {
		select {
		case <-r.wake:
		case <-again.C:
			r.renew()
			continue
		case <-ctx.Done():
			return
		}
		if r.prepare() != nil {
			repeat.Sleep(ctx, collectEvery) // until space is free
			r.signal()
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
	if active.used() == segmentHead {
		return // it has no clicks
	}
	if next == active {
		newer, err := r.newSegment(r.last.number + 1)
		if err != nil {
			return
		}
		r.last.next.Store(newer)
		next = newer
	}
	r.switchTo(next)
}

// switchTo ends the segments before next, which is the last one.
func (r *Recorder) switchTo(next *segment) {
	for s := r.active.Load(); s != next; s = s.next.Load() {
		s.seal()
	}
	r.last = next
}

// newSegment creates a segment in shared memory or, if that is full, in the process's own.
func (r *Recorder) newSegment(number uint64) (s *segment, err error) {
	if r.inMemory.Load() >= maxMemorySegments {
		return nil, errNoRoom
	}
	if r.memory != nil {
		name := filepath.Join(r.memory.path, filepath.Base(r.spool.fileName(number, segmentSuffix)))
		s, err = newSharedSegment(name, number, r.config.SegmentSize)
		r.noteSharedMemory(err)
	}
	if s == nil {
		s, err = newMemorySegment(number, r.config.SegmentSize)
	}
	if err == nil {
		r.inMemory.Add(1)
	}
	return s, err
}

func (r *Recorder) noteSharedMemory(err error) {
	if err != nil {
		r.config.Logger.Warn("cannot keep clicks in shared memory, a kill would lose the newest ones", "error", err)
	}
}

var errNoRoom = errors.New("neither disk nor memory has space for clicks")

// noteDisk records and logs when the disk becomes unusable, and when it is usable again.
func (r *Recorder) noteDisk(err error) {
	switch {
	case errors.Is(err, stall.ErrStalled): // the guard knows when that ends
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
		if r.isCutOff() {
			err = r.leaveSegments()
			return
		}
		err = errors.Join(r.collector.finish(), r.removeMemory(), r.shipper.finish(), r.closeDisk())
	})
	return err
}

// isCutOff reports whether only shared memory can keep the last clicks: the disk hangs, and the control plane does not
// answer. The next process looks there only for spools that have a directory.
func (r *Recorder) isCutOff() bool {
	if r.memory == nil || !r.spool.hasDirectory() {
		return false
	}
	r.collector.checkDisk()
	return r.spool.guard.IsStalled() && !r.shipper.reachesUpstream()
}

// leaveSegments leaves the segments to the next process, as a kill does.
func (r *Recorder) leaveSegments() error {
	r.config.Logger.Warn("neither disk nor control plane takes the last clicks, leaving them to the next start",
		"dir", r.memory.path)
	// Shared memory is unlocked first: whoever takes over the spool must get it too.
	return errors.Join(r.collector.leave(), r.memory.lock.Close(), r.shipper.leave(), r.closeDisk())
}

func (r *Recorder) removeMemory() error {
	if r.memory == nil {
		return nil
	}
	return r.memory.remove()
}

// closeDisk leaves a sync that hangs to the end of the process.
func (r *Recorder) closeDisk() error {
	if r.spool.guard.IsStalled() {
		return nil
	}
	return r.spool.disk.close()
}

// Stats returns the counts.
func (r *Recorder) Stats() Stats {
	unsent, size := r.shipper.holds()
	return Stats{
		Collected: r.counts.collected.Load(), Dropped: r.counts.dropped.Load(), Lost: r.counts.lost.Load(), Sent: r.counts.sent.Load(),
		Unsent: unsent, DiskBytes: size, DiskFull: r.counts.diskFull.Load(), DiskHangs: r.spool.guard.IsStalled(),
	}
}
