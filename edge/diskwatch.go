package edge

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"suodi/control/lib/repeat"
	"suodi/edge/stall"
)

const (
	// diskCheckName is the file in the data directory that is written to find out whether the disk responds.
	diskCheckName = "disk-check"
	// diskCheckEvery is how often that is done, and diskHangsAfter how long it may take.
	diskCheckEvery = time.Second
	diskHangsAfter = 5 * time.Second
)

// diskWatch finds out whether the disk of the edge's data hangs, also while nothing else uses it.
type diskWatch struct {
	hangsSince   atomic.Pointer[time.Time] // nil: it responds
	isUnreadable atomic.Bool               // links that are not in memory cannot be read
}

// watchDisk checks the disk until ctx ends. Reads and writes can fail without each other.
func (s *Server) watchDisk(ctx context.Context) {
	var watching sync.WaitGroup
	watching.Go(func() { s.watchReads(ctx) })
	s.watchWrites(ctx)
	watching.Wait()
}

func (s *Server) watchReads(ctx context.Context) {
	reads := stall.NewGuard(diskHangsAfter)
	repeat.Every(ctx, diskCheckEvery, func() {
		err := reads.Do(s.table.CheckReadable)
		wasUnreadable := s.disk.isUnreadable.Swap(err != nil)
		switch {
		case err != nil && !wasUnreadable:
			s.config.Logger.Error("cannot read links that are not in memory", "dir", s.config.Dir, "error", err)
		case err == nil && wasUnreadable:
			s.config.Logger.Info("links can be read again", "dir", s.config.Dir)
		}
	})
}

func (s *Server) watchWrites(ctx context.Context) {
	writes := stall.NewGuard(diskHangsAfter)
	repeat.Every(ctx, diskCheckEvery, func() {
		began := time.Now()
		// Other errors are reported by the parts that they affect.
		hangs := errors.Is(writes.Do(s.writeDiskCheck), stall.ErrStalled)
		since := s.disk.hangsSince.Load()
		switch {
		case hangs && since == nil:
			s.disk.hangsSince.Store(&began)
			s.config.Logger.Error("the disk does not respond, serving from memory", "dir", s.config.Dir)
		case !hangs && since != nil:
			s.disk.hangsSince.Store(nil)
			s.config.Logger.Info("the disk responds again", "dir", s.config.Dir, "after", time.Since(*since))
		}
	})
}

// writeDiskCheck writes one block through to the disk.
func (s *Server) writeDiskCheck() error {
	if s.config.Step != nil {
		if err := s.config.Step("check disk"); err != nil {
			return err
		}
	}
	file, err := os.OpenFile(filepath.Join(s.config.Dir, diskCheckName), os.O_CREATE|os.O_WRONLY|unix.O_DSYNC, 0o600)
	if err != nil {
		return err
	}
	_, err = file.WriteString("The edge writes this file to find out whether its disk responds.\n")
	return errors.Join(err, file.Close())
}

// hungFor returns how long the disk has not responded; 0 if it does.
func (w *diskWatch) hungFor() time.Duration {
	if since := w.hangsSince.Load(); since != nil {
		return time.Since(*since)
	}
	return 0
}

// diskTrouble says that the disk hangs; it is empty if it does not.
func (s *Server) diskTrouble() string {
	hangs := "the disk of " + s.config.Dir + " does not respond"
	switch {
	case s.disk.isUnreadable.Load():
		return hangs + ", and links that are not in memory cannot be read"
	case s.disk.hungFor() > 0:
		return hangs + ": changes and clicks are kept in memory"
	}
	return ""
}
