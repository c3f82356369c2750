package lease

import (
	"context"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/stall"
)

// reportTimeout is how long reporting the visits of earlier epochs may take: half of what control planes wait for it.
const reportTimeout = 30 * time.Second

// compactionPatience is how long a compaction of the ledger may delay the next report, or the end of the edge.
const compactionPatience = 2 * time.Second

// LoadLedger reads what earlier processes have handed out. It must be called before Run, by the process that holds the
// directory.
func (s *Leases) LoadLedger() error {
	damaged, err := s.ledger.load()
	if damaged > 0 {
		s.config.Logger.Warn("skipped damaged lines: after a restore, their links may serve some visits again",
			"file", s.ledger.file, "lines", damaged)
	}
	return err
}

// Recent returns the keys of at most count links that have needed leases, the most recent first.
func (s *Leases) Recent(count int) (keys [][]byte) { return s.ledger.newest(count) }

// recordGranted records in the ledger how far visits have been handed out.
func (s *Leases) recordGranted(batch []*countedLink, replies []*feedpb.Lease, now time.Time) error {
	var entries []ledgerEntry
	for i, reply := range replies {
		entry := ledgerEntry{Key: batch[i].key, Created: reply.GetCreatedAt(), Next: reply.GetTo(), At: now.Unix()}
		if reply.GetUsedUp() {
			entry.Next = batch[i].requestedTotal.Load()
		}
		if entry.Next != 0 {
			entries = append(entries, entry)
		}
	}
	return s.ledger.record(entries...)
}

// keepLedger reports the ledger whenever that is needed, and keeps it short, until ctx ends.
func (s *Leases) keepLedger(ctx context.Context) {
	compactions := stall.NewGuard(compactionPatience)
	repeat.NowAndEvery(ctx, renewEvery, func() {
		if err := s.reportLedger(ctx); err != nil {
			s.config.Logger.Warn("cannot report served visits to the restored control plane yet", "error", err)
		}
		s.noteWriteError(s.ledger.record())
		_ = compactions.Do(func() error { // one that takes longer goes on by itself
			s.noteWriteError(s.ledger.compact())
			return nil
		})
	})
}

func (s *Leases) noteWriteError(err error) {
	if err != nil {
		s.config.Logger.Warn("cannot write the ledger of served visits", "error", err)
	}
}

// reportLedger tells the control plane of a new epoch what was handed out in earlier ones.
func (s *Leases) reportLedger(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	epoch := s.config.Lender.Epoch()
	rests, needed := s.ledger.unreported(epoch)
	if !needed || !s.config.Lender.Available() {
		return nil
	}
	if _, err := s.sendRests(ctx, rests); err != nil {
		return err
	}
	return s.ledger.record(ledgerEntry{Epoch: epoch})
}
