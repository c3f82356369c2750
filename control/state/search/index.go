package search

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// Read calls read with a view of this node's state.
type Read func(ctx context.Context, read func(raftstore.Reader) error) error

// Index is the search index of a node. It is safe for concurrent use.
type Index struct {
	// File is where the index is kept for the next start, and mapped from, so that it takes no space
	// in the heap; empty: it is only in memory.
	File string
	// State identifies the state in the data folder: its revisions mean nothing in another that was there
	// before.
	State string
	// Space returns the free space and the size, in bytes, of the disk that holds a folder; nil: there is
	// enough.
	Space func(dir string) (free, size uint64, err error)

	seen, followed uint64 // sizes of the changelog when Run last looked, and when it last applied changes

	updating sync.Mutex    // held while changes are applied
	read     atomic.Uint32 // share of the links that build has read, in percent

	mu     sync.RWMutex
	built  bool
	at     link.Revision // changes up to this revision have been applied
	blocks []*block      // ascending by id; none is empty
	rows   int
	terms  map[string]uint32 // numbers of terms
	kept   kept
	fault  error // why the index was dropped, until Run logs it

	recent recentKeeper
}

// Status is how complete the index is.
type Status int

// The statuses of an index.
const (
	Missing Status = iota // it is being built for the first time
	Late                  // it lacks recent changes
	Ready
)

const (
	// followEvery is how often changes are applied even if nobody searches.
	followEvery = time.Second
	// While the changelog grows by importing bytes in that time, that waits: an import needs the
	// processors. It does not wait for more than behind, half of what the changelog keeps.
	importing = 32 << 10 // of about 250 links
	behind    = 128 << 20
	// patience is for how long Update applies changes. Then searches go without the rest.
	patience = 200 * time.Millisecond
	// viewTime is for how long Run applies changes from one view. A newer one shows whether the
	// changelog still has the next: otherwise the index is built anew, which is much faster than
	// following millions of changes.
	viewTime = 5 * time.Second
)

// Run builds the index and keeps it up to date until ctx ends.
func (x *Index) Run(ctx context.Context, read Read, logger *slog.Logger) {
	if err := x.load(); err != nil {
		logger.Info("search index is being rebuilt", "reason", err)
	}
	var rest time.Time // until then it is not built anew: a long import would make that endless
	repeat.NowAndEvery(ctx, followEvery, func() {
		if err := x.takeFault(); err != nil {
			logger.Error("search index is being rebuilt", "reason", err)
			x.followed = 0
		}
		err := read(ctx, func(r raftstore.Reader) error {
			if waits, err := x.waits(r); waits || err != nil {
				return errors.Join(err, x.recent.refresh(ctx, r))
			}
			status, err := x.follow(ctx, r, viewTime)
			if status != Ready {
				x.followed = 0 // there is more, which must not wait
			}
			begun := time.Now()
			if errors.Is(err, feed.ErrCompacted) {
				status, err = Missing, nil
			}
			if status == Missing && begun.After(rest) {
				err = x.build(ctx, r)
				rest = time.Now().Add(time.Since(begun))
			}
			return errors.Join(err, x.recent.refresh(ctx, r))
		})
		if err = errors.Join(err, x.keep()); err != nil && ctx.Err() == nil {
			logger.Warn("cannot update search index, retrying", "error", err)
		}
	})
}

// waits reports whether Run leaves changes for later. Searches apply some themselves.
func (x *Index) waits(r raftstore.Reader) (bool, error) {
	size, err := state.ChangelogSize(r)
	last := x.seen
	x.seen = size
	if err == nil && x.followed > 0 && size > last+importing && size < x.followed+behind {
		return true, nil
	}
	x.followed = size
	return false, err
}

// Read returns the share of the links that have been read to build the index, in percent.
func (x *Index) Read() int { return int(x.read.Load()) }

// importedTerm is the first of the terms that say how often a link was clicked before it was imported.
const importedTerm = 1 << 31

// number returns the number of a term.
func (x *Index) number(term string) uint32 {
	x.mu.Lock()
	defer x.mu.Unlock()
	number, known := x.terms[term]
	if !known {
		number = uint32(len(x.terms))
		x.terms[term] = number
	}
	return number
}

// row returns the row of a link. Its terms, replaced by numbers, are appended to terms.
func (x *Index) row(found *state.SearchRow, terms []uint32) row {
	r := row{id: found.ID, key: found.Key, text: found.Text, terms: terms}
	for _, term := range found.Terms {
		if term.Number == 0 {
			term.Number = x.number(term.Text) + 1
		}
		r.terms = append(r.terms, term.Number-1)
	}
	if found.Imported > 0 {
		r.terms = append(r.terms, importedTerm|uint32(min(found.Imported, importedTerm-1)))
	}
	return r
}

// Update applies the changes up to a view, unless the index is newer. It leaves some to Run if there
// are too many, or if the changelog no longer has them, for example after a restore: the index is then
// Late.
func (x *Index) Update(r raftstore.Reader) (Status, error) {
	status, err := x.follow(context.Background(), r, patience)
	if errors.Is(err, feed.ErrCompacted) {
		err = nil
	}
	return status, err
}

// follow applies changes for some time. It fails with feed.ErrCompacted if the changelog no longer has
// them.
func (x *Index) follow(ctx context.Context, r raftstore.Reader, most time.Duration) (Status, error) {
	for begun := time.Now(); ; {
		status, err := x.next(r)
		if status != Late || err != nil {
			return status, err
		}
		if time.Since(begun) > most || ctx.Err() != nil {
			return Late, ctx.Err()
		}
	}
}

// next applies some changes.
func (x *Index) next(r raftstore.Reader) (status Status, err error) {
	defer x.guard(&err)()
	x.updating.Lock()
	defer x.updating.Unlock()
	x.mu.RLock()
	at, built := x.at, x.built
	x.mu.RUnlock()
	if !built {
		return Missing, nil
	}
	changes, err := state.ChangedSince(r, at)
	if err != nil {
		return Late, err
	}
	if changes.At != at {
		x.apply(&changes)
	}
	if changes.More {
		return Late, nil
	}
	return Ready, nil
}

// edit is a link's new row, or its removal.
type edit struct {
	row
	gone bool
}

// apply applies changes. Searches only wait while blocks are replaced.
func (x *Index) apply(changes *state.SearchChanges) {
	edits := make([]edit, 0, len(changes.Gone)+len(changes.Rows))
	for _, id := range append(changes.Gone, x.without(changes.Freed)...) {
		edits = append(edits, edit{row{id: id}, true})
	}
	for i := range changes.Rows {
		edits = append(edits, edit{x.row(&changes.Rows[i], make([]uint32, 0, len(changes.Rows[i].Terms)+1)), false})
	}
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Compare(a.id, b.id) })
	blocks, rows := edited(x.blocks, edits)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.at, x.blocks = changes.At, blocks
	x.rows += rows
	x.kept.changes += len(edits)
}

// edited returns blocks with edits, which ascend by id, and the number of rows that were added. The
// last edit of a link counts.
func edited(old []*block, edits []edit) (blocks []*block, added int) {
	blocks = make([]*block, 0, len(old)+len(edits)/maxRows+1)
	for len(edits) > 0 {
		n := max(0, sort.Search(len(old), func(n int) bool { return old[n].ids[0] > edits[0].id })-1)
		blocks, old = append(blocks, old[:n]...), old[n:]
		var was *block
		var rows []row
		here := len(edits) // that belong to the block was
		if len(old) > 0 {
			was, old = old[0], old[1:]
			rows = was.rows()
		}
		if len(old) > 0 {
			here = sort.Search(len(edits), func(i int) bool { return edits[i].id >= old[0].ids[0] })
		}
		merged := merge(rows, edits[:here])
		added, edits = added+len(merged)-len(rows), edits[here:]
		first := len(merged)
		if first > maxRows && len(old) > 0 { // new links are added to the last block, which is filled
			first /= 2
		}
		blocks = appendBlocks(appendBlocks(blocks, merged[:first], was), merged[first:], was)
	}
	return append(blocks, old...), added
}

// merge returns rows with edits.
func merge(rows []row, edits []edit) []row {
	merged := make([]row, 0, len(rows)+len(edits))
	for i := range edits {
		e := &edits[i]
		if i+1 < len(edits) && edits[i+1].id == e.id {
			continue
		}
		for len(rows) > 0 && rows[0].id < e.id {
			merged, rows = append(merged, rows[0]), rows[1:]
		}
		if len(rows) > 0 && rows[0].id == e.id {
			rows = rows[1:]
		}
		if !e.gone {
			merged = append(merged, e.row)
		}
	}
	return append(merged, rows...)
}

// without returns the ids of links that no longer have their keys. For the hash of each freed key, it
// is given the id of the link that has it now, 0 for none.
func (x *Index) without(freed map[uint64]uint64) (ids []uint64) {
	var some [1 << 10]uint64 // has a bit for the last bits of each hash, so that few are looked up
	left := false
	for key, id := range freed {
		if !x.has(id, key) {
			some[key/64%uint64(len(some))] |= 1 << (key % 64)
			left = true
		}
	}
	if !left {
		return nil
	}
	for _, b := range x.blocks {
		for i, key := range b.keys {
			if some[key/64%uint64(len(some))]&(1<<(key%64)) == 0 {
				continue
			}
			if id, is := freed[key]; is && id != b.ids[i] {
				ids = append(ids, b.ids[i])
			}
		}
	}
	return ids
}

// has reports whether the index has a link with this id and key.
func (x *Index) has(id, key uint64) bool {
	n := sort.Search(len(x.blocks), func(n int) bool { return x.blocks[n].ids[0] > id }) - 1
	if n < 0 {
		return false
	}
	i, found := slices.BinarySearch(x.blocks[n].ids, id)
	return found && x.blocks[n].keys[i] == key
}
