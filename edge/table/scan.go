package table

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// scan calls yield with every entry of a part of the file, in order, read from
// the file and checked; key and value are valid during the call. It does not
// fault.
func (b *segment) scan(start, end uint64, p *pace, yield func(offset uint64, key, value []byte, known knowledge) error) error {
	return scan(b.file, b.salt, start, end, p, yield)
}

// entryFunc takes an entry of a segment.
type entryFunc = func(offset uint64, key, value []byte, known knowledge) error

// errEntry means that the file can be read, but one of its entries is damaged.
var errEntry = damage("an entry fails its checksum")

// scanBucket is scan for the intact entries of a bucket. If there are others, it adds the bucket to
// the damaged ones.
func (b *segment) scanBucket(bucket uint16, p *pace, yield entryFunc) error {
	x := b.extents[bucket]
	next := x.start // entries before this offset were yielded
	err := b.scan(x.start, x.end, p, func(offset uint64, key, value []byte, known knowledge) error {
		next = offset + 1
		return yield(offset, key, value, known)
	})
	if !errors.Is(err, errEntry) {
		return err
	}
	b.damagedBuckets.add(bucket)
	// The length of a damaged entry cannot be trusted, but the index knows where the next one begins.
	offsets := append(b.offsets(extent{start: next, end: x.end}), x.end)
	for i := range len(offsets) - 1 {
		err := b.scan(offsets[i], offsets[i+1], p, yield)
		if err != nil && !errors.Is(err, errEntry) {
			return err
		}
	}
	return nil
}

// offsets returns where the entries of an extent begin, in ascending order. It reads the whole index.
func (b *segment) offsets(x extent) (offsets []uint64) {
	for at := range b.slots {
		offset := slotOffset(binary.LittleEndian.Uint64(b.index[slotSize*at:]))
		if offset >= x.start && offset < x.end {
			offsets = append(offsets, offset)
		}
	}
	slices.Sort(offsets)
	return offsets
}

const scanSize = 256 << 10

func scan(f io.ReaderAt, salt uint32, start, end uint64, p *pace, yield func(offset uint64, key, value []byte, known knowledge) error) error {
	le := binary.LittleEndian
	buffer := make([]byte, min(scanSize, end-start))
	for at := start; at < end; {
		window := buffer[:min(uint64(len(buffer)), end-at)]
		if _, err := f.ReadAt(window, int64(at)); err != nil {
			return damage("entries at %d: %v", at, err)
		}
		used := 0
		for len(window)-used >= entryHead {
			e := window[used:]
			lengths := le.Uint32(e[4:])
			valueAt := entryHead + int(lengths&maxKey)
			stop := valueAt + int(lengths>>16)
			padded := (stop + entryUnit - 1) &^ (entryUnit - 1)
			if padded > len(e) {
				break
			}
			if crc32.Update(salt, castagnoli, e[4:stop]) != le.Uint32(e) {
				return fmt.Errorf("%w at offset %d", errEntry, at+uint64(used))
			}
			known := usable
			if lengths&flagUnusable != 0 {
				known = unusable
			}
			if err := yield(at+uint64(used), e[entryHead:valueAt:valueAt], e[valueAt:stop:stop], known); err != nil {
				return err
			}
			used += padded
			if err := p.wait(); err != nil {
				return err
			}
		}
		if used == 0 {
			return fmt.Errorf("%w at offset %d: it is cut off", errEntry, at)
		}
		at += uint64(used)
	}
	return nil
}

// verify reads the whole file and checks that the index finds every entry. It
// returns the hashes of the links' buckets, without damaged entries.
func (b *segment) verify(p *pace) (sums digests, err error) {
	var links uint64
	damagedBuckets := 0
	for n := range link.Buckets {
		err := b.scanBucket(uint16(n), p, func(offset uint64, key, value []byte, _ knowledge) error {
			links++
			sums[n] += feed.EntryHash(key, value)
			if !b.indexes(b.seed.hash(key), offset) {
				return damage("entry at offset %d is not in the index", offset)
			}
			return nil
		})
		if err != nil {
			return sums, err
		}
		if b.damagedBuckets.has(uint16(n)) {
			damagedBuckets++
		}
		if damagedBuckets > maxDamagedBuckets {
			return sums, damage("entries of more than %d buckets fail their checksums", maxDamagedBuckets)
		}
	}
	if links != b.links && damagedBuckets == 0 {
		return sums, damage("%d entries, but the header says %d", links, b.links)
	}
	return sums, b.populate(p)
}

// populate maps the pages for look-ups, after the file was read.
func (b *segment) populate(p *pace) error {
	const piece = 4 << 20
	for at := 0; at < len(b.data); at += piece {
		populate(b.data[at:min(at+piece, len(b.data))])
		if err := p.waitNow(); err != nil {
			return err
		}
	}
	return nil
}

// indexes reports whether the index leads a hash to an offset.
func (b *segment) indexes(hash, offset uint64) bool {
	want := newSlot(hash, offset)
	at := home(hash, b.slots)
	for range b.slots {
		switch slot := binary.LittleEndian.Uint64(b.index[slotSize*at:]); slot {
		case want:
			return true
		case 0:
			return false
		}
		if at++; at == b.slots {
			at = 0
		}
	}
	return false
}
