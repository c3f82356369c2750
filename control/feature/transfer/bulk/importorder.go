package bulk

import (
	"context"
	"hash/maphash"
	"sync"

	"suodi/control/state/statepb"
)

// importOrder ensures that rows for the same link are imported in the order of the file, so that
// the last one wins, although several chunks are in flight at once. Chunks without common links do
// not wait for each other.
type importOrder struct {
	seed maphash.Seed

	mu   sync.Mutex
	last map[uint64]*turn // the last chunk with a slug, by the slug's hash
}

// turn is a chunk's position in the file.
type turn struct {
	before  *turn         // the previous chunk; nil: none, or it has claimed its links
	claimed chan struct{} // closed when it has claimed its links
	done    chan struct{} // closed when its links have been imported
	slugs   []uint64
	late    bool // its links are imported after all others; set before done is closed
}

func newTurn(before *turn) *turn {
	return &turn{before: before, claimed: make(chan struct{}), done: make(chan struct{})}
}

// take waits until earlier chunks with common links have been imported; waited reports whether
// there were any, and late whether one is imported at the end.
func (o *importOrder) take(ctx context.Context, t *turn, links []*statepb.ImportedLink) (waited, late bool, err error) {
	if t.before != nil {
		if err := await(ctx, t.before.claimed); err != nil {
			return false, false, err
		}
		t.before = nil // breaks the chain of references
	}
	for before := range o.claim(t, links) {
		waited = true
		if err := await(ctx, before.done); err != nil {
			return waited, late, err
		}
		late = late || before.late
	}
	return waited, late, nil
}

// claim registers the links of a chunk, and returns the chunks that it must wait for.
func (o *importOrder) claim(t *turn, links []*statepb.ImportedLink) map[*turn]bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	defer close(t.claimed)
	if o.last == nil {
		o.last, o.seed = map[uint64]*turn{}, maphash.MakeSeed()
	}
	before := map[*turn]bool{}
	note := func(domain, slug string) {
		hash := maphash.String(o.seed, domain) ^ maphash.String(o.seed, "/"+slug)
		if other := o.last[hash]; other != nil && other != t {
			before[other] = true
		}
		o.last[hash] = t
		t.slugs = append(t.slugs, hash)
	}
	for _, row := range links {
		l := row.GetLink()
		note(l.GetDomain(), l.GetSlug())
		for _, alias := range l.GetAliases() {
			note(l.GetDomain(), alias)
		}
	}
	return before
}

// leave records that a chunk has been imported, or is left for the end.
func (o *importOrder) leave(t *turn) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, hash := range t.slugs {
		if o.last[hash] == t && !t.late {
			delete(o.last, hash)
		}
	}
	close(t.done)
}

func await(ctx context.Context, done <-chan struct{}) error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
