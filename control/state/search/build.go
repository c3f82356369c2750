package search

import (
	"context"
	"encoding/binary"
	"errors"
	"runtime"
	"runtime/debug"
	"slices"
	"sort"
	"sync"
	"sync/atomic"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	partRows   = 100_000 // links in a part, about
	chunkSize  = 64 << 10
	maxReaders = 4
	// sampled is the share of the links that are read first to find out what parts there are.
	sampled = 64
	// rowSize is how many bytes of the index a link takes, about.
	rowSize = 180
	// progressRows is after how many links a reader reports them.
	progressRows = 1024
)

// part has the rows of links with neighbouring ids, encoded and in no order: links are read in the order
// in which they are stored, as reading them by age would need a random access for each.
type part struct {
	chunks      [][]byte
	rows, terms int
}

// add encodes a row: the id, the key, the lengths of text and terms, then these.
func (p *part) add(r *row) {
	size := 24 + len(r.text) + 4*len(r.terms)
	n := len(p.chunks) - 1
	if n < 0 || cap(p.chunks[n])-len(p.chunks[n]) < size {
		p.chunks = append(p.chunks, make([]byte, 0, max(chunkSize, size)))
		n++
	}
	b := binary.NativeEndian.AppendUint64(p.chunks[n], r.id)
	b = binary.NativeEndian.AppendUint64(b, r.key)
	b = binary.NativeEndian.AppendUint32(b, uint32(len(r.text)))
	b = binary.NativeEndian.AppendUint32(b, uint32(len(r.terms)))
	for _, term := range r.terms {
		b = binary.NativeEndian.AppendUint32(b, term)
	}
	p.chunks[n] = append(b, r.text...)
	p.rows, p.terms = p.rows+1, p.terms+len(r.terms)
}

// sorted returns the rows, ascending by id.
func (p *part) sorted() []row {
	order := binary.NativeEndian
	type place struct {
		id        uint64
		chunk, at uint32
	}
	places := make([]place, 0, p.rows)
	for n, b := range p.chunks {
		for at := 0; at < len(b); at += 24 + int(order.Uint32(b[at+16:])) + 4*int(order.Uint32(b[at+20:])) {
			places = append(places, place{order.Uint64(b[at:]), uint32(n), uint32(at)})
		}
	}
	places = sorted(places, func(p place) uint64 { return p.id })
	rows, terms := make([]row, len(places)), make([]uint32, 0, p.terms)
	for i, place := range places {
		b := p.chunks[place.chunk][place.at:]
		text, first := order.Uint32(b[16:]), len(terms)
		for range order.Uint32(b[20:]) {
			terms = append(terms, order.Uint32(b[24:]))
			b = b[4:]
		}
		rows[i] = row{id: place.id, key: order.Uint64(p.chunks[place.chunk][place.at+8:]), text: b[24 : 24+text], terms: terms[first:]}
	}
	return rows
}

// build builds the index anew from a view. Until that is done, searches use the old one. Several goroutines
// read the links.
func (x *Index) build(ctx context.Context, r raftstore.Reader) error {
	head, err := state.Head(r)
	if err != nil {
		return err
	}
	firsts, links, err := divide(r)
	if err != nil {
		return err
	}
	readers := min(maxReaders, runtime.GOMAXPROCS(0))
	built, parts, failed := &Index{State: x.State, at: head, terms: map[string]uint32{}}, make([][]part, readers), make([]error, readers)
	var reading sync.WaitGroup
	for n := range readers {
		reading.Go(func() {
			parts[n] = make([]part, len(firsts)+1)
			var terms []uint32
			count := 0
			failed[n] = state.EachSearchRow(r, uint16(n*link.Buckets/readers), uint16((n+1)*link.Buckets/readers), func(found *state.SearchRow) error {
				row := built.row(found, terms[:0])
				terms = row.terms
				parts[n][sort.Search(len(firsts), func(i int) bool { return firsts[i] > row.id })].add(&row)
				if count++; count%progressRows == 0 {
					built.mu.Lock()
					built.rows += progressRows
					x.read.Store(uint32(min(99, 100*built.rows/max(1, links))))
					built.mu.Unlock()
				}
				return ctx.Err()
			})
		})
	}
	reading.Wait()
	if err := errors.Join(failed...); err != nil {
		return err
	}
	var blocks []*block
	c, size := built.contents(), rowSize*uint64(links)
	if links == 0 || !x.mayWrite(size) {
		err = eachPart(parts, func(some []*block) error {
			blocks = append(blocks, some...)
			return nil
		})
		return errors.Join(err, x.replace(blocks, nil, c))
	}
	// At once, as the heap would have to hold many of the links twice.
	blocks, mapped, err := x.write(size, c, func(add func([]*block) error) error { return eachPart(parts, add) })
	if err != nil {
		return err
	}
	debug.FreeOSMemory() // before the file is brought into memory
	warm(blocks, mapped)
	return x.replace(blocks, mapped, c)
}

// eachPart encodes the parts that each reader has found, which it empties, and calls yield with their blocks
// in the order of ids.
func eachPart(found [][]part, yield func([]*block) error) (err error) {
	turns := make([]chan struct{}, len(found[0])+1)
	for i := range turns {
		turns[i] = make(chan struct{})
	}
	close(turns[0])
	var next atomic.Int64
	var encoding sync.WaitGroup
	for range found {
		encoding.Go(func() {
			for i := int(next.Add(1)) - 1; i < len(found[0]); i = int(next.Add(1)) - 1 {
				var whole part
				for n := range found {
					one := &found[n][i]
					whole.chunks, whole.rows, whole.terms = append(whole.chunks, one.chunks...), whole.rows+one.rows, whole.terms+one.terms
					one.chunks = nil // frees memory
				}
				blocks := appendBlocks(nil, whole.sorted(), nil)
				<-turns[i]
				if err == nil {
					err = yield(blocks)
				}
				close(turns[i+1])
			}
		})
	}
	encoding.Wait()
	return err
}

// divide returns the ids with which all parts but the first begin, ascending, and about how many links there
// are. It reads some: where a link is stored depends on a hash of its key, not on its age.
func divide(r raftstore.Reader) (firsts []uint64, links int, err error) {
	var ids []uint64
	err = state.EachSearchRow(r, 0, link.Buckets/sampled, func(row *state.SearchRow) error {
		ids = append(ids, row.ID)
		return nil
	})
	slices.Sort(ids)
	for n := partRows / sampled; n < len(ids); n += partRows / sampled {
		firsts = append(firsts, ids[n])
	}
	return firsts, sampled * len(ids), err
}
