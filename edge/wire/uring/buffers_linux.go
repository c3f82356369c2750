package uring

import (
	"errors"
	"os"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Buffers are memory into which the kernel receives data.
type Buffers struct {
	ring   []byte // of descriptions, mapped
	memory []byte // mapped
	list   []buffer
	size   int
	tail   uint16
}

// buffer is struct io_uring_buf. The first one's last two bytes are the ring's tail.
type buffer struct {
	address uint64
	length  uint32
	id      uint16
	_       uint16
}

// registration is struct io_uring_buf_reg.
type registration struct {
	address uint64
	entries uint32
	group   uint16
	_       uint16
	_       [3]uint64
}

const (
	registerBuffers = 22 // IORING_REGISTER_PBUF_RING
	hasBuffer       = 1 << 0
	bufferShift     = 16
)

// Provide registers buffers for AwaitBytes with the kernel. count must be a power of
// two.
func (q *Queue) Provide(count, size int) (*Buffers, error) {
	b := &Buffers{size: size}
	q.buffers = b
	var err error
	if b.ring, err = mapMemory(count * int(unsafe.Sizeof(buffer{}))); err != nil {
		return nil, err
	}
	if b.memory, err = mapMemory(count * b.stride()); err != nil {
		return nil, err
	}
	b.list = unsafe.Slice((*buffer)(unsafe.Pointer(&b.ring[0])), count)
	r := registration{address: pointer(&b.ring[0]), entries: uint32(count)}
	if _, _, errno := unix.Syscall6(unix.SYS_IO_URING_REGISTER, uintptr(q.fd), registerBuffers, uintptr(unsafe.Pointer(&r)), 1, 0, 0); errno != 0 {
		return nil, os.NewSyscallError("io_uring_register", errno)
	}
	for id := range count {
		b.put(uint16(id))
	}
	b.publish()
	return b, nil
}

// cacheLine is the size of a line of a processor's caches, in bytes.
const cacheLine = 64

// stride is the distance between two buffers. Most get only a few hundred bytes: at a power of two, all of those would
// compete for the same few sets of the processor's caches.
func (b *Buffers) stride() int { return b.size + cacheLine }

func mapMemory(size int) ([]byte, error) {
	b, err := unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANONYMOUS|unix.MAP_PRIVATE)
	return b, os.NewSyscallError("mmap", err)
}

// Bytes returns the data received by a completion; it is valid until Return.
func (b *Buffers) Bytes(c Completion) []byte {
	if c.flags&hasBuffer == 0 || c.Result <= 0 {
		return nil
	}
	return b.memory[int(c.flags>>bufferShift)*b.stride():][:c.Result]
}

// Return returns a completion's buffer, if it has one, to the kernel.
func (b *Buffers) Return(c Completion) {
	if c.flags&hasBuffer != 0 {
		b.put(uint16(c.flags >> bufferShift))
		b.publish()
	}
}

// put appends a buffer to the ring.
func (b *Buffers) put(id uint16) {
	at := &b.list[int(b.tail)&(len(b.list)-1)]
	at.address, at.length = pointer(&b.memory[int(id)*b.stride()]), uint32(b.size)
	if at != &b.list[0] {
		at.id = id
	} else {
		b.storeFirst(id, b.tail)
	}
	b.tail++
}

// publish makes the appended buffers visible to the kernel.
func (b *Buffers) publish() { b.storeFirst(b.list[0].id, b.tail) }

// storeFirst stores the tail together with the first buffer's id, whose word it shares:
// there are no atomic stores of 16 bits.
func (b *Buffers) storeFirst(id, tail uint16) {
	(*atomic.Uint32)(unsafe.Pointer(&b.list[0].id)).Store(halves(id, tail))
}

func (b *Buffers) free() error {
	var errs []error
	for _, mapped := range [][]byte{b.ring, b.memory} {
		if mapped != nil {
			errs = append(errs, unix.Munmap(mapped))
		}
	}
	return errors.Join(errs...)
}
