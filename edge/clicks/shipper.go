package clicks

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
)

const (
	// maxPart bounds the sums of a batch, in bytes.
	maxPart = 256 << 10
	// retryPause is the pause after the upstream failed, and adoptEvery how often the spools
	// of ended processes are looked for and old journals are removed.
	retryPause = time.Second
	adoptEvery = 10 * time.Second
	// finishTime bounds sending the last clicks at the end.
	finishTime = 2 * time.Second
)

// shipper sends windows in order, one batch of each spool at a time, and removes those that
// are no longer needed. It takes over the spools of ended processes.
type shipper struct {
	recorder *Recorder
	wake     chan struct{} // there is a new window
	epoch    uint32        // the last result of Config.Epoch

	mu     sync.Mutex
	spools []*spool // the first one is that of this process
}

func newShipper(r *Recorder) *shipper {
	return &shipper{recorder: r, wake: make(chan struct{}, 1), spools: []*spool{r.spool}}
}

func (s *shipper) signal() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

func (s *shipper) all() []*spool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.spools)
}

// run sends until ctx is done.
func (s *shipper) run(ctx context.Context) {
	var adopting sync.WaitGroup
	adopting.Go(func() { s.adopt(ctx) })
	defer adopting.Wait()
	again := time.NewTicker(retryPause)
	defer again.Stop()
	for {
		s.sendAll(ctx)
		select {
		case <-s.wake:
		case <-again.C:
		case <-ctx.Done():
			return
		}
	}
}

// finish sends the remaining clicks, and unlocks the directories.
func (s *shipper) finish() (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), finishTime)
	defer cancel()
	s.sendAll(ctx)
	for _, spool := range s.all() {
		s.recorder.lose(spool.unnoticedLoss(), lostAtStop)
		_ = spool.removeIfEmpty() // else the next process does
		err = errors.Join(err, spool.close())
	}
	return err
}

const lostAtStop = "the edge stops and cannot write them to disk"

// leave unlocks the directories, and keeps even empty ones.
func (s *shipper) leave() (err error) {
	for _, spool := range s.all() {
		s.recorder.lose(spool.unnoticedLoss(), lostAtStop)
		err = errors.Join(err, spool.close())
	}
	return err
}

// reachesUpstream sends what is due, and reports whether the control plane has answered, which it is asked in any case.
func (s *shipper) reachesUpstream() bool {
	ctx, cancel := context.WithTimeout(context.Background(), finishTime)
	defer cancel()
	s.recheck()
	s.sendAll(ctx)
	return !s.recorder.collector.offline.Load()
}

// sendAll sends until everything is sent or the upstream fails.
func (s *shipper) sendAll(ctx context.Context) {
	if epoch := s.recorder.config.Epoch(); epoch != s.epoch {
		s.epoch = epoch
		s.recheck()
	}
	var stuck []*spool
	for more := true; more && ctx.Err() == nil; {
		more = false
		for _, spool := range s.all() {
			if slices.Contains(stuck, spool) {
				continue
			}
			sent, err := s.send(ctx, spool)
			if errors.Is(err, errNoProgress) { // retried later: the others must not wait for it
				stuck, spool.sending = append(stuck, spool), sending{}
				s.recorder.config.Logger.Warn("control plane has not counted some clicks, retrying", "dir", spool.dir, "error", err)
				continue
			}
			if err != nil {
				// The next control plane may be one restored from a backup.
				s.recheck()
				s.recorder.collector.offline.Store(true)
				s.recorder.config.Logger.Debug("cannot send clicks, keeping them", "error", err)
				return
			}
			more = more || sent
			if sent && spool != s.recorder.spool { // one spool of an ended process at a time: merging takes memory
				break
			}
		}
	}
}

// recheck makes all spools ask how far they are counted.
func (s *shipper) recheck() {
	for _, spool := range s.all() {
		spool.mu.Lock()
		spool.known = false
		spool.mu.Unlock()
	}
}

// send sends one batch of a spool, if there is one.
func (s *shipper) send(ctx context.Context, spool *spool) (sent bool, err error) {
	batch, err := spool.nextBatch()
	if errors.Is(err, errAllSent) {
		return false, nil
	}
	if err != nil { // a window that cannot be read or continued
		s.recorder.lose(spool.skip(batch.At.From), err.Error())
		return true, nil
	}
	ask := spool.rows.Load() == rowsUnknown && len(batch.Sums) > 0
	if ask { // an older control plane would refuse all of it
		batch = &clicks.Batch{Spool: spool.id}
	}
	receipt, err := s.recorder.config.Upstream.Collect(ctx, "", batch)
	if err != nil {
		return false, err
	}
	s.recorder.collector.offline.Store(false)
	s.noteRows(&receipt)
	if receipt.Refused != "" {
		lost := batch.At.To - batch.At.From
		s.recorder.counts.lost.Add(lost)
		s.recorder.config.Logger.Error("control plane rejected clicks", "clicks", lost, "reason", receipt.Refused)
		batch.Sums, batch.Last = nil, true
		if receipt, err = s.recorder.config.Upstream.Collect(ctx, "", batch); err != nil {
			return false, err
		}
	}
	if receipt.Window >= clicks.MinWindow && receipt.Window <= clicks.MaxWindow {
		s.recorder.collector.window.Store(int64(receipt.Window))
	}
	counted, back, moved := spool.moveTo(receipt.Position)
	moved = moved || ask
	s.recorder.counts.sent.Add(counted)
	if back { // a restored control plane has lost clicks of other spools, too
		s.recorder.config.Logger.Warn("control plane has lost clicks, sending them again", "spool", spool.id.String())
		s.recheck()
	}
	if !moved {
		return false, errNoProgress
	}
	return true, nil
}

var errNoProgress = errors.New("the batch was acknowledged but not counted")

// adopt takes over the spools of ended processes, and removes old journals, until ctx is
// done.
func (s *shipper) adopt(ctx context.Context) {
	repeat.NowAndEvery(ctx, adoptEvery, func() {
		if s.recorder.spool.guard.IsStalled() {
			return
		}
		s.takeOver(ctx)
		s.removeOld()
		if err := removeOrphans(s.recorder.config.SharedMemory); err != nil {
			s.recorder.config.Logger.Warn("cannot remove old clicks from shared memory", "error", err)
		}
	})
}

// HasLeftovers reports whether ended processes have left clicks in a directory.
func HasLeftovers(dir string) bool {
	spools, _ := filepath.Glob(filepath.Join(dir, "*")) // a valid pattern cannot fail
	return len(spools) > 0
}

// takeOver takes over the spools of ended processes.
func (s *shipper) takeOver(ctx context.Context) {
	config := &s.recorder.config
	dirs, _ := filepath.Glob(filepath.Join(config.Dir, "*")) // a valid pattern cannot fail
	for _, dir := range dirs {
		if ctx.Err() != nil || slices.ContainsFunc(s.all(), func(spool *spool) bool { return spool.dir == dir }) {
			continue
		}
		spool, err := openSpool(dir, s.recorder.spool.spoolShared)
		if errors.Is(err, errTaken) {
			continue
		}
		var lost uint64
		if spool != nil {
			lost = spool.recoverClicks(config)
		}
		switch {
		case lost > 0 && err != nil:
			s.recorder.lose(lost, err.Error())
		case lost > 0:
			s.recorder.lose(lost, "they are not in "+dir+": a file is damaged, or the disk was full")
		case err != nil:
			config.Logger.Error("cannot read all clicks from an earlier process", "dir", dir, "error", err)
		}
		if spool == nil {
			continue
		}
		s.mu.Lock()
		s.spools = append(s.spools, spool)
		s.mu.Unlock()
		s.signal()
	}
}

// removeOld removes journals that the control plane counted long ago, and the oldest ones if
// there are too many: counted ones first. Counted ones are also removed when the disk is
// full.
func (s *shipper) removeOld() {
	for {
		var size int64
		var old, oldCounted *spool
		var when, whenCounted time.Time
		for _, spool := range s.all() {
			size += spool.size()
			written, counted, found := spool.oldest()
			switch {
			case !found:
				s.release(spool)
			case counted && (oldCounted == nil || written.Before(whenCounted)):
				oldCounted, whenCounted = spool, written
			case !counted && (old == nil || written.Before(when)):
				old, when = spool, written
			}
		}
		full := size > s.recorder.config.MaxBytes*3/4
		isSpare := oldCounted != nil && (full || s.recorder.counts.diskFull.Load() || time.Since(whenCounted) > Keep)
		switch {
		case isSpare:
			old = oldCounted
		case !full || old == nil:
			return
		}
		lost, err := old.forget(isSpare)
		s.recorder.counts.lost.Add(lost)
		if lost > 0 || err != nil {
			s.recorder.config.Logger.Error("click folder is full, deleted the oldest clicks", "clicks", lost, "error", err)
		}
	}
}

// release removes another process's spool once it is empty.
func (s *shipper) release(empty *spool) {
	if empty == s.recorder.spool || empty.unsent() > 0 { // they are in memory
		return
	}
	s.mu.Lock()
	s.spools = slices.DeleteFunc(slices.Clone(s.spools), func(other *spool) bool { return other == empty })
	s.mu.Unlock()
	if err := errors.Join(empty.removeIfEmpty(), empty.close()); err != nil {
		s.recorder.config.Logger.Warn("cannot remove empty click folder", "error", err)
	}
}

// holds returns the number of unsent clicks and the size of all journals in bytes.
func (s *shipper) holds() (unsent uint64, size int64) {
	for _, spool := range s.all() {
		size += spool.size()
		unsent += spool.unsent()
	}
	return unsent, size
}
