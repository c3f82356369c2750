package clicks

import (
	"bytes"
	"container/heap"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/klauspost/compress/zstd"

	"suodi/control/protocol/clicks"
)

const (
	// readAtOnce is how much of a window is read at a time, in bytes.
	readAtOnce = 128 << 10
	// maxMerging is the approximate memory for merging windows, in bytes.
	maxMerging = 32 << 20
	// mergesAtOnce is how many sums are merged before it yields to visits.
	mergesAtOnce = 32
)

// source reads the sums of a window, one after the other.
type source struct {
	window  window
	decoder *zstd.Decoder
	at      int64  // offset in the journal of the data after packed
	packed  []byte // read, but not decompressed yet
	room    []byte // buffer for decompressed data
	plain   []byte // decompressed, but not consumed yet
	sum     []byte // the current one, valid until next is called; nil: no more
	head    []byte // of the sum
}

// openSource returns a source at the first sum of a window.
func openSource(w *window, decoder *zstd.Decoder) (*source, error) {
	s := &source{window: *w, decoder: decoder}
	switch {
	case w.journal == nil || w.sums != nil:
		s.plain = w.sums
	case w.size <= readAtOnce:
		packed, err := w.journal.read(w)
		if err != nil {
			return nil, err
		}
		s.packed, s.at = packed, s.end()
	default:
		if err := w.journal.check(w); err != nil {
			return nil, err
		}
		s.at = w.at + windowHead
	}
	return s, s.next()
}

// end returns where the window ends in its journal.
func (s *source) end() int64 { return s.window.at + windowHead + int64(s.window.size) }

// next advances to the next sum.
func (s *source) next() error {
	for {
		length, n := binary.Uvarint(s.plain)
		if n > 0 && length <= uint64(len(s.plain)-n) {
			s.sum, s.plain = s.plain[n:n+int(length)], s.plain[n+int(length):]
			s.head = headOf(s.sum)
			if s.head == nil {
				return errJournal
			}
			return nil
		}
		frame, err := s.frame()
		switch {
		case err != nil:
			return err
		case frame == nil && len(s.plain) > 0:
			return errJournal
		case frame == nil:
			s.sum, s.head = nil, nil
			return nil
		}
		s.room = append(s.room[:0], s.plain...)
		if s.room, err = s.decoder.DecodeAll(frame, s.room); err != nil {
			return fmt.Errorf("clicks: %s at %d: %w", s.window.journal.name, s.window.at, err)
		}
		s.plain = s.room
	}
}

// frame returns the next compressed frame; nil: none.
func (s *source) frame() ([]byte, error) {
	for {
		if size := frameSize(s.packed); size > 0 {
			frame := s.packed[:size]
			s.packed = s.packed[size:]
			return frame, nil
		}
		var left int64
		if s.window.journal != nil {
			left = s.end() - s.at
		}
		switch {
		case left <= 0 && len(s.packed) > 0:
			return nil, errJournal
		case left <= 0 || s.at == 0:
			return nil, nil
		}
		more := make([]byte, len(s.packed)+int(min(left, readAtOnce)))
		n := copy(more, s.packed)
		if _, err := s.window.journal.file.ReadAt(more[n:], s.at); err != nil {
			return nil, fmt.Errorf("clicks: %w", err)
		}
		s.packed, s.at = more, s.at+int64(len(more)-n)
	}
}

// frameSize returns the length of the Zstandard frame at the beginning of b (RFC 8878, 3.1.1);
// 0: the frame is incomplete.
func frameSize(b []byte) int {
	var head zstd.Header
	if head.Decode(b) != nil {
		return 0
	}
	at := head.HeaderSize
	for last := false; !last; {
		if len(b) < at+3 {
			return 0
		}
		block := int(b[at]) | int(b[at+1])<<8 | int(b[at+2])<<16
		size := block >> 3
		if block>>1&3 == 1 { // one byte that is repeated
			size = 1
		}
		last, at = block&1 != 0, at+3+size
	}
	if head.HasCheckSum {
		at += 4
	}
	if len(b) < at {
		return 0
	}
	return at
}

// check verifies a window's checksum.
func (j *journal) check(w *window) error {
	length := windowHead + int64(w.size)
	b := make([]byte, min(length, readAtOnce))
	sum, want := uint32(0), uint32(0)
	for at, end := w.at, w.at+length; at < end; {
		if at > w.at {
			pause()
		}
		some := b[:min(end-at, readAtOnce)]
		if _, err := j.file.ReadAt(some, at); err != nil {
			return fmt.Errorf("clicks: %w", err)
		}
		if at == w.at {
			want = binary.LittleEndian.Uint32(some[4:])
			sum = crc32.Update(sum, castagnoli, some[8:])
		} else {
			sum = crc32.Update(sum, castagnoli, some)
		}
		at += int64(len(some))
	}
	if sum != want {
		return fmt.Errorf("clicks: %s at %d: %w", j.name, w.at, errJournal)
	}
	return nil
}

// headOf returns the head of a sum; nil: invalid.
func headOf(sum []byte) []byte {
	at := 3 // after day and kind
	for range 2 {
		if at >= len(sum) {
			return nil
		}
		n := bytes.IndexByte(sum[at:], 0)
		if n < 0 {
			return nil
		}
		at += n + 1
	}
	return sum[:at]
}

// merger merges the sums of windows: sorted by their heads, with the sums of a subject's day
// added up. The result depends on the windows only.
type merger struct {
	sources []*source // a heap, ordered by the current head
	merged  int
}

// unreadable is the error for a window that cannot be read.
type unreadable struct {
	from uint64
	err  error
}

func (u *unreadable) Error() string { return u.err.Error() }
func (u *unreadable) Unwrap() error { return u.err }

func openMerger(windows []window, decoder *zstd.Decoder) (*merger, error) {
	m := &merger{}
	for i := range windows {
		s, err := openSource(&windows[i], decoder)
		if err != nil {
			return nil, &unreadable{windows[i].from, err}
		}
		if s.sum != nil {
			m.sources = append(m.sources, s)
		}
	}
	heap.Init(m)
	return m, nil
}

// next returns the next sum; nil: no more.
func (m *merger) next() (sum []byte, err error) {
	if len(m.sources) == 0 {
		return nil, nil
	}
	sum = bytes.Clone(m.sources[0].sum)
	head, from := sum[:len(m.sources[0].head)], m.sources[0].window.from
	if err := m.advance(); err != nil {
		return nil, err
	}
	var all *clicks.Sum
	for len(m.sources) > 0 && bytes.Equal(m.sources[0].head, head) {
		if all == nil {
			if all, err = clicks.Decode(sum); err != nil {
				return nil, &unreadable{from, err}
			}
		}
		var more clicks.Body
		if err := more.Decode(m.sources[0].sum[len(head):]); err != nil {
			return nil, &unreadable{m.sources[0].window.from, err}
		}
		all.Merge(&more)
		if m.merged++; m.merged%mergesAtOnce == 0 {
			pause()
		}
		if err := m.advance(); err != nil {
			return nil, err
		}
	}
	if all != nil {
		sum = all.Append(nil)
	}
	return sum, nil
}

// advance moves the first source to its next sum.
func (m *merger) advance() error {
	first := m.sources[0]
	if err := first.next(); err != nil {
		return &unreadable{first.window.from, err}
	}
	if first.sum == nil {
		heap.Pop(m)
	} else {
		heap.Fix(m, 0)
	}
	return nil
}

// Len implements heap.Interface, as do the others.
func (m *merger) Len() int { return len(m.sources) }

// Less orders sources with the same head by their windows: the result of merging sums with too
// many values depends on the order.
func (m *merger) Less(i, j int) bool {
	a, b := m.sources[i], m.sources[j]
	if c := bytes.Compare(a.head, b.head); c != 0 {
		return c < 0
	}
	return a.window.from < b.window.from
}

// Swap implements heap.Interface.
func (m *merger) Swap(i, j int) { m.sources[i], m.sources[j] = m.sources[j], m.sources[i] }

// Push implements heap.Interface.
func (m *merger) Push(s any) { m.sources = append(m.sources, s.(*source)) }

// Pop implements heap.Interface.
func (m *merger) Pop() any {
	last := m.sources[len(m.sources)-1]
	m.sources[len(m.sources)-1] = nil
	m.sources = m.sources[:len(m.sources)-1]
	return last
}
