package clicks

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"hash/maphash"
	"math"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"
)

// The header of a segment. Changing this breaks compatibility.
const (
	segmentMagic   = "SUODICLK"
	segmentVersion = 1
	segmentHead    = 64
)

// Offsets in a segment's head.
const (
	offVersion = 8
	offSeed    = 12
	offNumber  = 16
	offFirst   = 24
	offCounted = 32
	offOldSum  = 40
	offNewSum  = 44
)

// segment holds clicks in memory of fixed size, which no disk is behind: writing to a mapped file waits for its disk.
// Any number of visits write to it concurrently; one goroutine reads.
type segment struct {
	number  uint64
	name    string // of its file in shared memory; empty: it is in the process's own memory
	data    []byte
	seed    uint32
	half    uint64 // the write that crosses it triggers the preparation of the next segment
	ready   uint64 // the offset up to which pages are populated; used by the reader
	copy    diskCopy
	isFreed bool         // used by the reader
	users   atomic.Int32 // of data: the reader until it frees the segment, and a copy that is being written

	_    [64]byte      // what follows is written by every visit
	tail atomic.Uint64 // the bytes that were claimed, and above tailBits how many clicks claimed them
	_    [64]byte

	// agents are the offsets of earlier user agents by their hash: most visitors have one
	// of a few hundred, and it is the longest part of a click. An entry has the upper 40
	// bits of the hash and an eighth of the offset.
	agents [1 << 12]atomic.Uint64

	end     atomic.Uint64           // where its clicks end; noEnd while it has space
	next    atomic.Pointer[segment] // used when this one is full
	stored  atomic.Int64            // its clicks; valid once it has ended
	faulted atomic.Bool             // its file was truncated: there may be a gap
}

const (
	noEnd = math.MaxUint64
	// tailBits is the number of bits for the offset in a segment's tail. The rest counts clicks, so
	// that a visit needs only one atomic addition for both.
	tailBits = 42
	tailMask = 1<<tailBits - 1
	// agentShift is the number of bits for an offset in an entry of agents. It limits a
	// segment to 128 MiB.
	agentShift     = 24
	maxSegmentSize = 8 << agentShift
)

// hashSeed keys hashes of visitors' data, so that nobody can choose them.
var hashSeed = maphash.MakeSeed()

// newSharedSegment creates a segment of size bytes in shared memory, where it outlives the process.
func newSharedSegment(name string, number uint64, size int) (*segment, error) {
	file, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("clicks: %w", err)
	}
	defer func() { _ = file.Close() }() // the mapping does not need it
	var data []byte
	if err = reserve(file, int64(size)); err == nil {
		data, err = unix.Mmap(int(file.Fd()), 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	}
	if err != nil {
		return nil, fmt.Errorf("clicks: create %s: %w", name, errors.Join(err, os.Remove(name)))
	}
	s, err := beginSegment(data, number)
	if err != nil {
		return nil, errors.Join(err, unix.Munmap(data), os.Remove(name))
	}
	s.name = name
	return s, nil
}

// newMemorySegment creates a segment in the process's own memory, which is lost with it.
func newMemorySegment(number uint64, size int) (*segment, error) {
	data, err := unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON)
	if err != nil {
		return nil, fmt.Errorf("clicks: memory: %w", err)
	}
	return beginSegment(data, number)
}

func beginSegment(data []byte, number uint64) (*segment, error) {
	s := &segment{number: number, data: data, seed: rand.Uint32(), half: uint64(len(data) / 2)}
	s.copy.synced = segmentHead
	s.users.Store(1)
	s.tail.Store(segmentHead)
	s.end.Store(noEnd)
	return s, guarded(func() {
		binary.LittleEndian.PutUint32(data[offVersion:], segmentVersion)
		binary.LittleEndian.PutUint32(data[offSeed:], s.seed)
		binary.LittleEndian.PutUint64(data[offNumber:], number)
		copy(data, segmentMagic)
		binary.LittleEndian.PutUint32(data[offOldSum:], headSum(data))
	})
}

// openSegment reads the segment of a process that has ended. It is read-only.
func openSegment(name string) (*segment, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("clicks: %w", err)
	}
	if len(data) < segmentHead || string(data[:8]) != segmentMagic || binary.LittleEndian.Uint32(data[offVersion:]) != segmentVersion {
		return nil, fmt.Errorf("clicks: %s: %w", name, errSegment)
	}
	if !isHeadWhole(data) {
		return nil, fmt.Errorf("clicks: %s: its head is damaged", name)
	}
	s := &segment{name: name, data: data, seed: binary.LittleEndian.Uint32(data[offSeed:]), number: binary.LittleEndian.Uint64(data[offNumber:])}
	s.end.Store(noEnd)
	return s, nil
}

// first is the number of the segment's first click, set when it is read. counted is the
// number up to which clicks are in windows that are only in memory.
func (s *segment) first() uint64   { return binary.LittleEndian.Uint64(s.data[offFirst:]) }
func (s *segment) counted() uint64 { return binary.LittleEndian.Uint64(s.data[offCounted:]) }

func (s *segment) setFirst(number uint64) error { return s.setHead(offFirst, number) }

func (s *segment) setCounted(number uint64) error { return s.setHead(offCounted, number) }

// setHead writes a number into the segment's head, which may have been copied already, and
// marks it to be copied again. It is called by the owner only.
func (s *segment) setHead(at int, number uint64) error {
	s.copy.hasOldHead = true
	return guarded(func() {
		head := [segmentHead]byte(s.data)
		binary.LittleEndian.PutUint64(head[at:], number)
		// Wherever the process is killed, one of the two checksums is right.
		sum := headSum(head[:])
		atomic.StoreUint32((*uint32)(unsafe.Pointer(&s.data[offNewSum])), sum)
		atomic.StoreUint64((*uint64)(unsafe.Pointer(&s.data[at])), number)
		atomic.StoreUint32((*uint32)(unsafe.Pointer(&s.data[offOldSum])), sum)
	})
}

// headSum returns the checksum of a segment's head.
func headSum(head []byte) uint32 { return crc32.Checksum(head[:offOldSum], castagnoli) }

// isHeadWhole reports whether a segment's head has a right checksum, or was written by a program without them.
func isHeadWhole(head []byte) bool {
	before, after := binary.LittleEndian.Uint32(head[offOldSum:]), binary.LittleEndian.Uint32(head[offNewSum:])
	return before == headSum(head) || after == headSum(head) || before == 0 && after == 0
}

var errSegment = errors.New("unsupported segment format")

// writeResult is the result of writing a click.
type writeResult uint8

const (
	stored   writeResult = iota
	storedAt             // stored, and the next segment should be prepared
	full                 // the segment has no space for it
	failed               // its memory cannot be accessed
)

// write stores a click. It neither waits nor allocates.
func (s *segment) write(c *Click) (result writeResult) {
	hash := maphash.Bytes(hashSeed, c.UserAgent)
	known, length, agentAt := &s.agents[hash%uint64(len(s.agents))], len(c.UserAgent), uint32(0)
	if entry := known.Load(); entry>>agentShift == hash>>agentShift {
		length, agentAt = 0, uint32(entry&(1<<agentShift-1))*8
	}
	size := uint64(recordSize(c, length))
	claim := 1<<tailBits | size
	tail := s.tail.Add(claim) - claim
	at := tail & tailMask
	if at+size > uint64(len(s.data)) {
		s.endAt(tail)
		return full
	}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer s.recoverFault(&result)
	b := s.data[at : at+size : at+size]
	putRecord(c, b, s.seed, agentAt)
	atomic.StoreUint32(s.length(at), uint32(size))
	if agentAt == 0 {
		known.Store(hash>>agentShift<<agentShift | at/8)
	}
	if at < s.half && at+size >= s.half {
		return storedAt
	}
	return stored
}

// endAt records the tail that a click found which did not fit: the first such tail is the end of
// the segment's clicks.
func (s *segment) endAt(tail uint64) {
	if at := tail & tailMask; at <= uint64(len(s.data)) {
		s.stored.Add(int64(tail >> tailBits))
		s.end.Store(at)
	}
}

// used returns the offset of the next click; it is beyond the data if the segment has ended.
func (s *segment) used() uint64 { return s.tail.Load() & tailMask }

// seal ends the segment: no more clicks are written to it.
func (s *segment) seal() { s.endAt(s.tail.Add(uint64(len(s.data))) - uint64(len(s.data))) }

// length returns the length field of the record at an offset; 0: not written yet.
func (s *segment) length(at uint64) *uint32 { return (*uint32)(unsafe.Pointer(&s.data[at+offLength])) }

// recoverFault lets a visit continue whose click could not be written, because somebody has truncated the file.
func (s *segment) recoverFault(result *writeResult) {
	if asFault(recover()) != nil {
		s.stored.Add(-1) // this click counts as dropped
		s.fail()
		*result = failed
	}
}

// fail ends a segment after a fault: the next click is written to another one.
func (s *segment) fail() {
	s.faulted.Store(true)
	s.seal()
}

// read reads the click at an offset while others are written, and returns the offset of the
// next one; 0: none yet. At the end of a segment that is not full, read is called again
// with the same offset. A record with a length is complete, unless there was a fault.
func (s *segment) read(at uint64, c *storedClick) (next uint64) {
	if at >= s.end.Load() || at+offTexts > uint64(len(s.data)) {
		return 0
	}
	size := uint64(atomic.LoadUint32(s.length(at)))
	if !s.get(at, size, c) {
		return 0
	}
	return at + size
}

// getWhole is get for a record that may be torn or damaged: it verifies the checksum.
func (s *segment) getWhole(at, size uint64, c *storedClick) bool {
	return s.get(at, size, c) && isWhole(s.data[at:at+size], s.seed)
}

// get reads the click at an offset. The size may be invalid.
func (s *segment) get(at, size uint64, c *storedClick) bool {
	if size < offTexts || size > maxRecord || size%8 != 0 || at+size > uint64(len(s.data)) || !c.get(s.data[at:at+size]) {
		return false
	}
	if c.agentAt == 0 {
		c.agentAt = uint32(at)
	}
	return true
}

// agent returns the user agent of a click that was read; none if it refers to a damaged
// record.
func (s *segment) agent(c *storedClick) []byte {
	at := uint64(c.agentAt)
	if len(c.UserAgent) > 0 || at < segmentHead || at+offTexts > uint64(len(s.data)) {
		return c.UserAgent
	}
	var first storedClick
	if !s.getWhole(at, uint64(atomic.LoadUint32(s.length(at))), &first) {
		return nil
	}
	return first.UserAgent
}

// find is read for a segment that is no longer written to: it skips records that a killed
// process or a disk failure left incomplete. 0: no more clicks.
func (s *segment) find(at uint64, c *storedClick) (next uint64) {
	for ; at+offTexts <= uint64(len(s.data)); at += 8 {
		size := uint64(binary.LittleEndian.Uint32(s.data[at:]))
		if size != 0 && s.getWhole(at, size, c) {
			return at + size
		}
	}
	return 0
}

// readyAll populates all pages before the first click is written. It takes a while.
func (s *segment) readyAll() {
	for some := range slices.Chunk(s.data, 256<<10) {
		populate(some)
		pause()
	}
	s.ready = uint64(len(s.data))
}

// readyAhead populates the pages that the next clicks will use.
func (s *segment) readyAhead() {
	const ahead = 256 << 10
	size := uint64(len(s.data))
	if tail := s.used(); tail > segmentHead && tail < size && tail+ahead/2 > s.ready && s.ready < size {
		from := max(s.ready, tail) &^ uint64(os.Getpagesize()-1)
		s.ready = min(from+ahead, size)
		populate(s.data[from:s.ready])
	}
}

// free gives up the memory of a segment that is no longer written to.
func (s *segment) free() (err error) {
	s.isFreed = true
	if s.name != "" {
		err = os.Remove(s.name)
	}
	return errors.Join(err, s.release())
}

// retain keeps the segment's memory mapped until release, unless it has been unmapped.
func (s *segment) retain() bool {
	for {
		users := s.users.Load()
		if users == 0 {
			return false
		}
		if s.users.CompareAndSwap(users, users+1) {
			return true
		}
	}
}

// release unmaps the memory after its last use. After a fault visits may still access it, so it stays mapped.
func (s *segment) release() error {
	if s.users.Add(-1) > 0 || s.faulted.Load() {
		return nil
	}
	return unix.Munmap(s.data)
}

// fill writes zeros, for file systems that cannot reserve space.
func fill(file *os.File, size int64) error {
	zeros := make([]byte, 64<<10)
	for at := int64(0); at < size; at += int64(len(zeros)) {
		if _, err := file.WriteAt(zeros[:min(int64(len(zeros)), size-at)], at); err != nil {
			return err
		}
	}
	return nil
}
