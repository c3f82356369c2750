package search

import (
	"context"
	"slices"

	"suodi/control/state"
	"suodi/raftstore"
)

// IndexOf returns an index of rows, newest first.
func IndexOf(rows func(yield func(*state.SearchRow) bool)) *Index {
	x := &Index{built: true, terms: map[string]uint32{}}
	var all []row
	for found := range rows {
		all = append(all, x.row(found, nil))
	}
	slices.Reverse(all)
	x.blocks, x.rows = appendBlocks(nil, all, nil), len(all)
	return x
}

// Size returns the size of all blocks, in bytes.
func (x *Index) Size() (size int) {
	for _, b := range x.blocks {
		size += len(b.data)
	}
	return size
}

// Keep writes the index to its file now.
func (x *Index) Keep() error {
	x.kept.next, x.kept.written = x.kept.written, x.kept.written.Add(-2*keepEvery)
	return x.keep()
}

// Load reads the index from its file.
func (x *Index) Load() error { return x.load() }

// Build builds the index anew.
func (x *Index) Build(ctx context.Context, r raftstore.Reader) error { return x.build(ctx, r) }
