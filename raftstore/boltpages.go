package raftstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"slices"
)

// Only bbolt's two meta pages have checksums, and its own check panics in a goroutine of its own. So this file reads
// the tree of pages with bounds checks, and demands everything of it that bbolt always writes. Values are left to the
// entries' checksums. The layout is version 2 of bbolt's file format, in the machine's byte order.
const (
	pageHeadSize   = 16 // u64 id, u16 flags, u16 number of elements, u32 further pages
	elementSize    = 16
	bucketHeadSize = 16 // u64 root page, or 0 if a page follows inline; u64 sequence

	metaSummed = 56 // the bytes of a meta page's content before its checksum

	branchPage = 0x01
	leafPage   = 0x02

	bucketElement = 0x01

	// maxKeySize is longer than every key in raft.db.
	maxKeySize = 64
	// maxDepth is deeper than the tree of any log that fits on a disk.
	maxDepth = 32
)

var hostOrder = binary.NativeEndian

// The buckets of raft-boltdb, and the keys that the Raft library and this package put into the first.
var (
	boltBuckets = []string{"conf", "logs"}
	stableKeys  = []string{string(keyTerm), "LastVoteCand", "LastVoteTerm", string(keyNode), string(keyWatermark)}
)

// pageChecker walks the pages of one file.
type pageChecker struct {
	file     io.ReaderAt
	pageSize int64
	pages    uint64 // how many the file uses
	seen     map[uint64]bool
}

// element is a key of a page, and either the page below it or the place of its value.
type element struct {
	key      []byte
	child    uint64
	isBucket bool
	value    span
}

// span is a part of the file.
type span struct{ offset, size int64 }

// checkPages returns what is wrong with the structure of a raft.db.
func checkPages(file io.ReaderAt, fileSize int64, pageSize int) error {
	c := &pageChecker{file: file, pageSize: int64(pageSize), seen: map[uint64]bool{}}
	root, err := c.readMetas()
	if err != nil {
		return err
	}
	if need := int64(c.pages) * c.pageSize; need > fileSize {
		return fmt.Errorf("it is truncated: %d of %d bytes", fileSize, need)
	}
	var buckets []element
	err = c.walk(root, 0, nil, func(bucket element) error {
		buckets = append(buckets, bucket)
		return nil
	})
	if err != nil {
		return err
	}
	if len(buckets) != 0 && len(buckets) != len(boltBuckets) { // They are made in one transaction.
		return fmt.Errorf("it has %d buckets", len(buckets))
	}
	for i, bucket := range buckets {
		if err := c.checkBucket(bucket, boltBuckets[i]); err != nil {
			return fmt.Errorf("bucket %s: %w", boltBuckets[i], err)
		}
	}
	return nil
}

func (c *pageChecker) read(part span) ([]byte, error) {
	content := make([]byte, part.size)
	if _, err := c.file.ReadAt(content, part.offset); err != nil {
		return nil, fmt.Errorf("read %d bytes at %d: %w", part.size, part.offset, err)
	}
	return content, nil
}

// readMetas returns the root page of the last transaction. If a meta page is damaged, bbolt goes back to the
// transaction before, and the node would forget an entry or a vote that it has confirmed. A crash cannot tear a meta
// page, whose content lies within one sector.
func (c *pageChecker) readMetas() (root uint64, err error) {
	newest := uint64(0)
	for page := range int64(2) {
		meta, err := c.read(span{page*c.pageSize + pageHeadSize, metaSummed + 8})
		if err != nil {
			return 0, err
		}
		sum := fnv.New64a()
		_, _ = sum.Write(meta[:metaSummed]) // never fails
		if sum.Sum64() != hostOrder.Uint64(meta[metaSummed:]) {
			return 0, fmt.Errorf("meta page %d: %w", page, errChecksum)
		}
		if transaction := hostOrder.Uint64(meta[48:]); transaction >= newest {
			newest = transaction
			root = hostOrder.Uint64(meta[16:])
			c.pages = hostOrder.Uint64(meta[40:])
		}
	}
	return root, nil
}

// checkBucket checks the keys of a bucket, and the pages that have them.
func (c *pageChecker) checkBucket(bucket element, name string) error {
	if string(bucket.key) != name || !bucket.isBucket || bucket.value.size < bucketHeadSize {
		return errors.New("it is missing")
	}
	head, err := c.read(span{bucket.value.offset, bucketHeadSize})
	if err != nil {
		return err
	}
	var previous []byte
	checkKey := func(e element) error {
		known := name == "logs" && len(e.key) == 8 || name == "conf" && slices.Contains(stableKeys, string(e.key))
		if !known || e.isBucket || bytes.Compare(e.key, previous) <= 0 {
			return fmt.Errorf("unexpected key %q", e.key)
		}
		previous = e.key
		return nil
	}
	if root := hostOrder.Uint64(head); root != 0 {
		return c.walk(root, 0, nil, checkKey)
	}
	inline := span{bucket.value.offset + bucketHeadSize, bucket.value.size - bucketHeadSize}
	return c.walkInline(inline, checkKey)
}

// walkInline visits the elements of a small bucket, whose only page is inside its value and fills it exactly.
func (c *pageChecker) walkInline(page span, visit func(element) error) error {
	elements, isLeaf, err := c.readElements(page)
	if err != nil {
		return err
	}
	end := page.offset + pageHeadSize
	for _, e := range elements {
		if err := visit(e); err != nil {
			return err
		}
		end = e.value.offset + e.value.size
	}
	if !isLeaf || end != page.offset+page.size {
		return errors.New("its page does not fit its size")
	}
	return nil
}

// walk visits the elements of the leaves below a page, in order. firstKey is what the page above says that they begin
// with; nil at the root.
func (c *pageChecker) walk(id uint64, depth int, firstKey []byte, visit func(element) error) error {
	page, err := c.claim(id)
	if err != nil {
		return fmt.Errorf("page %d: %w", id, err)
	}
	elements, isLeaf, err := c.readElements(page)
	if err != nil {
		return fmt.Errorf("page %d: %w", id, err)
	}
	if depth > maxDepth || !fitsBelow(firstKey, elements, id) {
		return fmt.Errorf("page %d does not fit the page above it", id)
	}
	for _, e := range elements {
		if isLeaf {
			err = visit(e)
		} else {
			err = c.walk(e.child, depth+1, e.key, visit)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// fitsBelow reports whether a page begins with the key under which it is listed. The only page without elements is the
// root of a new file.
func fitsBelow(firstKey []byte, elements []element, id uint64) bool {
	const newRoot = 3
	if len(elements) == 0 {
		return firstKey == nil && id == newRoot
	}
	return firstKey == nil || bytes.Equal(firstKey, elements[0].key)
}

// claim returns where a page is, with those that it runs over into. No page may be used twice.
func (c *pageChecker) claim(id uint64) (span, error) {
	if id < 2 || id >= c.pages {
		return span{}, errors.New("it is outside the file")
	}
	offset := int64(id) * c.pageSize
	head, err := c.read(span{offset, pageHeadSize})
	if err != nil {
		return span{}, err
	}
	count := uint64(hostOrder.Uint32(head[12:])) + 1
	if hostOrder.Uint64(head) != id || id+count > c.pages {
		return span{}, errors.New("its head is wrong")
	}
	for page := id; page < id+count; page++ {
		if c.seen[page] {
			return span{}, errors.New("it is used twice")
		}
		c.seen[page] = true
	}
	return span{offset, int64(count) * c.pageSize}, nil
}

// readElements reads a page's list of elements. Their keys and values must follow it without gaps, which a wrong count,
// position or size would leave.
func (c *pageChecker) readElements(page span) (elements []element, isLeaf bool, err error) {
	head, err := c.read(span{page.offset, pageHeadSize})
	if err != nil {
		return nil, false, err
	}
	flags, count := hostOrder.Uint16(head[8:]), int64(hostOrder.Uint16(head[10:]))
	if flags != leafPage && flags != branchPage {
		return nil, false, fmt.Errorf("it has the type %#x", flags)
	}
	list, err := c.read(span{page.offset + pageHeadSize, count * elementSize})
	if err != nil {
		return nil, false, err
	}
	next := page.offset + pageHeadSize + count*elementSize
	for i := range count {
		e, key := decodeElement(list[i*elementSize:], page.offset+pageHeadSize+i*elementSize, flags == leafPage)
		end := e.value.offset + e.value.size
		if key.offset != next || key.size > maxKeySize || end > page.offset+page.size {
			return nil, false, fmt.Errorf("element %d is not where it should be", i)
		}
		if e.key, err = c.read(key); err != nil {
			return nil, false, err
		}
		elements = append(elements, e)
		next = end
	}
	return elements, flags == leafPage, nil
}

// decodeElement reads the element at an offset of the file, and returns where its key is.
func decodeElement(b []byte, offset int64, inLeaf bool) (e element, key span) {
	number := func(at int) int64 { return int64(hostOrder.Uint32(b[at:])) }
	if inLeaf { // u32 flags, u32 position, u32 size of the key, u32 size of the value
		key = span{offset + number(4), number(8)}
		return element{isBucket: number(0)&bucketElement != 0, value: span{key.offset + key.size, number(12)}}, key
	}
	key = span{offset + number(0), number(4)} // u32 position, u32 size of the key, u64 page
	return element{child: hostOrder.Uint64(b[8:]), value: span{key.offset + key.size, 0}}, key
}
