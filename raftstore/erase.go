package raftstore

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// erasePause is how long erasing waits before it looks again whether it can go on.
const erasePause = 20 * time.Millisecond

// errNoErasing says that erasing, which writes much, would make things worse.
var errNoErasing = errors.New("the disk is full or does not respond")

// KeyRange is the keys from From up to, but without, To.
type KeyRange struct{ From, To []byte }

// EraseState removes from the state's files, and so from later backups, all keys and values in the ranges that
// entries up to an index have deleted or replaced. The index must have been applied, and the ranges must be the same in
// every call. It waits until all views that are open have been closed. Old files remain for as long as a scan or a
// backup that is under way reads them.
//
// The state records how far it has been erased, so a call that has nothing to do is cheap. A state that replaces it
// may need another call.
func (s *Store) EraseState(ctx context.Context, through uint64, ranges []KeyRange) error {
	return s.erase(ctx, through, func(ctx context.Context) (err error) {
		db := s.databases.acquire()
		if db == nil {
			return ErrClosed
		}
		defer func() { err = errors.Join(err, db.release()) }()
		erased, err := db.erasedThrough()
		if err != nil || erased >= through {
			return err
		}
		if s.isFailing() {
			return errNoErasing
		}
		return db.erase(ctx, through, ranges)
	})
}

// erase runs work that erases up to an index. The work belongs to the store, so that Close waits for it, and the
// caller need not wait for a disk that hangs.
func (s *Store) erase(ctx context.Context, through uint64, work func(context.Context) error) error {
	if err := s.Err(); err != nil {
		return err
	}
	if applied := s.Applied(); applied < through {
		return fmt.Errorf("cannot erase up to entry %d: only %d have been applied", through, applied)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	if !s.inflight.enter() {
		return ErrClosed
	}
	done := make(chan error, 1)
	s.owned.Go(func() { done <- work(ctx) })
	s.inflight.leave()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// pauseErasing waits for erasePause, or until ctx ends.
func pauseErasing(ctx context.Context) error {
	select {
	case <-time.After(erasePause):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// erasedThrough returns the index up to which the database has been erased; 0 if it never was.
func (d *database) erasedThrough() (uint64, error) {
	b, found, err := get(d.pebble, keyErased)
	if err != nil || !found {
		return 0, err
	}
	if len(b) != 8 {
		return 0, fmt.Errorf("%w: invalid erased record of %d bytes", ErrCorrupt, len(b))
	}
	return binary.LittleEndian.Uint64(b), nil
}

func (d *database) erase(ctx context.Context, through uint64, ranges []KeyRange) error {
	if err := d.awaitViews(ctx); err != nil {
		return err
	}
	if err := d.rewrite(ctx, ranges); err != nil {
		return fmt.Errorf("rewrite tables: %w", err)
	}
	if err := d.replaceManifests(ctx); err != nil {
		return fmt.Errorf("replace manifests: %w", err)
	}
	if err := d.pebble.Set(keyErased, binary.LittleEndian.AppendUint64(nil, through), pebble.NoSync); err != nil {
		return err
	}
	return d.flush()
}

// awaitViews waits until the views that are open have been closed: compactions keep what those can see.
func (d *database) awaitViews(ctx context.Context) error {
	mark := d.pebble.NewBatch() // its sequence number separates older views from newer ones
	defer func() { _ = mark.Close() }()
	if err := mark.Delete(keyPadding[:2], nil); err != nil {
		return err
	}
	if err := mark.Commit(pebble.NoSync); err != nil {
		return err
	}
	for {
		views := d.pebble.Metrics().Snapshots
		if views.Count == 0 || views.EarliestSeqNum > mark.SeqNum() {
			return nil
		}
		if err := pauseErasing(ctx); err != nil {
			return err
		}
	}
}

// rewrite replaces all tables that have keys in the ranges.
//
// A compaction only moves a table that overlaps no other, with the deleted keys in it. So a newer table is put on
// top that overlaps them all. It deletes Pebble's "range keys", of which there are none, and changes no other key.
func (d *database) rewrite(ctx context.Context, ranges []KeyRange) error {
	if err := d.flush(); err != nil {
		return err
	}
	for _, r := range ranges {
		from, to := userKey(nil, r.From), userKey(nil, r.To)
		if err := d.pebble.RangeKeyDelete(from, to, pebble.NoSync); err != nil {
			return err
		}
		if err := d.flush(); err != nil {
			return err
		}
		if err := d.pebble.Compact(ctx, from, to, false); err != nil {
			return err
		}
	}
	return nil
}

// maxManifest is the size in bytes from which Pebble begins a new manifest, as soon as the present one has more
// changes than there are tables.
const maxManifest = 128 << 10

// keyPadding is never stored. It sorts before all other keys, so a table that deletes it adds its length to the manifest.
var keyPadding = make([]byte, maxManifest/4)

// replaceManifests makes Pebble delete its present manifests, which have the first and last keys of former tables.
// Pebble has no call for that, so they are filled until it does.
func (d *database) replaceManifests(ctx context.Context) error {
	old, err := namesIn(d.dir, "MANIFEST-")
	if err != nil {
		return err
	}
	for {
		if err := d.pebble.Delete(keyPadding, pebble.NoSync); err != nil {
			return err
		}
		if err := d.flush(); err != nil {
			return err
		}
		if err := pauseErasing(ctx); err != nil {
			return err
		}
		present, err := namesIn(d.dir, "MANIFEST-")
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(present, func(name string) bool { return slices.Contains(old, name) }) {
			return d.pebble.Compact(ctx, keyPadding[:1], keyPadding, false)
		}
	}
}

// namesIn returns the names in a folder that begin with a prefix.
func namesIn(dir, prefix string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), prefix) {
			names = append(names, entry.Name())
		}
	}
	return names, err
}
