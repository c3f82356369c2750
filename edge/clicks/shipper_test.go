package clicks_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	shared "suodi/control/protocol/clicks"
	"suodi/edge/clicks"
)

// leave runs a process that counts clicks without being able to send them, one window per
// number, and moves its spool to a directory.
func leave(t *testing.T, dir string, windows ...int) (spool shared.Spool) {
	t.Helper()
	away, own := newState(), t.TempDir()
	away.fail = func() (bool, bool) { return true, true }
	r := recorder(t, clicks.Config{Dir: own, Upstream: away, SegmentSize: 1 << 20})
	for _, n := range windows {
		for i := range n {
			r.Record(person(fmt.Sprint(i)))
		}
		r.Turn(t.Context())
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	names, err := filepath.Glob(filepath.Join(own, "*"))
	if err != nil || len(names) != 1 {
		t.Fatal(names, err)
	}
	name := filepath.Base(names[0])
	if _, err := hex.Decode(spool[:], []byte(name)); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(names[0], filepath.Join(dir, name)); err != nil {
		t.Fatal(err)
	}
	return spool
}

// TestOtherWindow checks that only the window is lost of which another edge has sent a part
// with a different end.
func TestOtherWindow(t *testing.T) {
	t.Parallel()
	dir, s := t.TempDir(), newState()
	head := shared.Head{Subject: ofDomain}
	s.positions[leave(t, dir, 3, 2)] = shared.Position{After: head.Append(nil), To: 4}
	r := recorder(t, clicks.Config{Dir: dir, Upstream: s})
	r.Turn(t.Context())
	if got, stats := s.total(ofDomain).People, r.Stats(); got != 2 || stats.Lost != 3 || stats.Unsent != 0 {
		t.Errorf("%d clicks are counted, want 2; %+v, want 3 lost and none left", got, stats)
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// deaf is a state that never counts the clicks of one spool.
type deaf struct {
	*state
	to shared.Spool
}

func (d deaf) Collect(ctx context.Context, edge string, batch *shared.Batch) (shared.Receipt, error) {
	if batch.Spool == d.to {
		return shared.Receipt{}, nil
	}
	return d.state.Collect(ctx, edge, batch)
}

// TestStuck checks that a spool that is not counted does not block others.
func TestStuck(t *testing.T) {
	t.Parallel()
	dir, s := t.TempDir(), newState()
	first, second := leave(t, dir, 1), leave(t, dir, 1)
	if bytes.Compare(first[:], second[:]) > 0 {
		first = second
	}
	r := recorder(t, clicks.Config{Dir: dir, Upstream: deaf{s, first}})
	r.Turn(t.Context())
	if got, stats := s.total(ofDomain).People, r.Stats(); got != 1 || stats.Unsent != 1 {
		t.Errorf("%d clicks are counted, want 1; %+v, want 1 left", got, stats)
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// damaging is a state that damages all journals in a directory when it receives sums.
type damaging struct {
	*state
	dir     string
	batches int
}

func (d *damaging) Collect(ctx context.Context, edge string, batch *shared.Batch) (shared.Receipt, error) {
	if len(batch.Sums) > 0 {
		d.batches++
		names, err := filepath.Glob(filepath.Join(d.dir, "*", "*.sums"))
		for _, name := range names {
			err = errors.Join(err, os.Truncate(name, 0))
		}
		if err != nil {
			return shared.Receipt{}, err
		}
	}
	return d.state.Collect(ctx, edge, batch)
}

// TestReadOnce checks that a window that is sent in parts is read from its journal once.
func TestReadOnce(t *testing.T) {
	t.Parallel()
	const n = 4000
	dir, s := t.TempDir(), newState()
	leave(t, dir, n)
	to := &damaging{state: s, dir: dir}
	r := recorder(t, clicks.Config{Dir: dir, Upstream: to})
	r.Turn(t.Context())
	if got := s.total(ofDomain).People; got != n || to.batches < 3 {
		t.Errorf("%d clicks are counted in %d batches, want %d in at least 3", got, to.batches, n)
	}
	if stats := r.Stats(); stats.Lost+stats.Unsent > 0 {
		t.Errorf("%+v: want none lost or left", stats)
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// TestRestoredWhileIdle checks that a restored control plane gets lost clicks again even if
// there are no new ones.
func TestRestoredWhileIdle(t *testing.T) {
	t.Parallel()
	s, epoch := newState(), uint32(1)
	r := recorder(t, clicks.Config{Dir: t.TempDir(), Upstream: s, Epoch: func() uint32 { return epoch }})
	r.Record(person("a"))
	r.Turn(t.Context())
	s.restore(newState())
	epoch++
	r.Turn(t.Context())
	if got := s.total(ofDomain).People; got != 1 {
		t.Errorf("%d clicks are counted, want 1", got)
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// TestDamagedHead checks that a journal with a damaged header is logged once, removed, and does
// not affect others.
func TestDamagedHead(t *testing.T) {
	t.Parallel()
	dir, s := t.TempDir(), newState()
	name := filepath.Join(dir, leave(t, dir, 3).String(), "00000000000000000000.sums")
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	data[0] ^= 1
	if err := os.WriteFile(name, data, 0o600); err != nil {
		t.Fatal(err)
	}
	leave(t, dir, 1)
	logged := 0
	r := recorder(t, clicks.Config{Dir: dir, Upstream: s, Logger: slog.New(counting{slog.DiscardHandler, &logged})})
	for range 3 {
		r.Turn(t.Context())
	}
	if _, err := os.Stat(filepath.Dir(name)); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the folder still exists: %v", err)
	}
	if got := s.total(ofDomain).People; got != 1 || logged != 1 {
		t.Errorf("%d clicks are counted, want 1, and %d messages logged, want 1", got, logged)
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// counting counts what is logged.
type counting struct {
	slog.Handler
	logged *int
}

func (counting) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

func (c counting) Handle(context.Context, slog.Record) error {
	*c.logged++
	return nil
}

// TestHeadlessJournal checks that a journal that was just being created is removed.
func TestHeadlessJournal(t *testing.T) {
	t.Parallel()
	for name, data := range map[string][]byte{"empty": nil, "zeros": make([]byte, 32)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			spool := filepath.Join(dir, shared.NewSpool().String())
			if err := errors.Join(os.Mkdir(spool, 0o700), os.WriteFile(filepath.Join(spool, "00000000000000000000.sums"), data, 0o600)); err != nil {
				t.Fatal(err)
			}
			r := recorder(t, clicks.Config{Dir: dir, Upstream: newState()})
			r.Turn(t.Context())
			if _, err := os.Stat(spool); !errors.Is(err, os.ErrNotExist) {
				t.Errorf("the folder still exists: %v", err)
			}
			if err := r.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}
