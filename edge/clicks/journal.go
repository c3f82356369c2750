package clicks

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"slices"
	"time"

	"github.com/klauspost/compress/zstd"
)

// The headers of a journal and of its windows, specified in the package comment. Changing
// this breaks compatibility.
const (
	journalMagic   = "SUODISUM"
	journalVersion = 1
	journalHead    = 32
	windowHead     = 24

	// journalSize is the size at which the next journal is begun: old ones are removed as a
	// whole. A journal is also closed after journalTime, so that it can be removed when its
	// sums are old enough.
	journalSize = 16 << 20
	journalTime = time.Hour
)

// journal is a file of windows.
type journal struct {
	name    string
	file    *os.File
	size    int64
	begun   time.Time // when its first window was written; zero: none, or by an earlier process
	written time.Time // when it was last written to
}

// window describes a window and locates its sums.
type window struct {
	from, to uint64   // numbers of its first click, and of the one after the last
	journal  *journal // nil: it could not be written, and its sums are in memory
	at       int64
	size     int    // in the journal, without the head
	sums     []byte // without a journal; empty if no click was counted
}

// room returns the approximate memory for reading the window, in bytes.
func (w *window) room() int { return 512 + min(w.size, readAtOnce) + min(4*w.size, 2*packAtOnce) }

// windowAt reads the head of the window at an offset.
func (j *journal) windowAt(at int64) (w window, err error) {
	var head [windowHead]byte
	if _, err := j.file.ReadAt(head[:], at); err != nil {
		return w, err
	}
	w = window{
		from: binary.LittleEndian.Uint64(head[8:]), to: binary.LittleEndian.Uint64(head[16:]),
		journal: j, at: at, size: int(binary.LittleEndian.Uint32(head[0:])),
	}
	if w.to <= w.from || w.size > 2*journalSize+maxAdded {
		return w, errJournal
	}
	return w, nil
}

var errJournal = errors.New("damaged journal of clicks")

// read returns a window's compressed sums.
func (j *journal) read(w *window) ([]byte, error) {
	b := make([]byte, windowHead+w.size)
	if _, err := j.file.ReadAt(b, w.at); err != nil {
		return nil, fmt.Errorf("clicks: %w", err)
	}
	if binary.LittleEndian.Uint32(b[4:]) != crc32.Checksum(b[8:], castagnoli) {
		return nil, fmt.Errorf("clicks: %s at %d: %w", j.name, w.at, errJournal)
	}
	return b[windowHead:], nil
}

// createJournal creates the file of a journal.
func createJournal(name string, head []byte) (*os.File, error) {
	file, err := os.OpenFile(name, os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if _, err := file.Write(head); err != nil {
		return nil, errors.Join(err, file.Close(), os.Remove(name))
	}
	return file, nil
}

// append appends a window and syncs it. b is the result of codec.pack.
func (j *journal) append(w *window, b []byte, shared spoolShared) error {
	w.journal, w.at, w.size = j, j.size, len(b)-windowHead
	binary.LittleEndian.PutUint32(b[0:], uint32(w.size))
	binary.LittleEndian.PutUint64(b[8:], w.from)
	binary.LittleEndian.PutUint64(b[16:], w.to)
	binary.LittleEndian.PutUint32(b[4:], crc32.Checksum(b[8:], castagnoli))
	file, at := j.file, j.size
	err := shared.guard.Do(func() error {
		err := shared.step("append window")
		if err == nil {
			_, err = file.WriteAt(b, at)
		}
		if err == nil {
			err = shared.disk.sync(file, uint64(at), uint64(len(b)), file.Sync)
		}
		if err != nil { // a partly written window must not be read as one after a later append
			err = errors.Join(err, file.Truncate(at))
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("clicks: %w", err)
	}
	return nil
}

// noteAppended records that a window of some bytes has been appended.
func (j *journal) noteAppended(size int) {
	j.written = time.Now()
	if j.size == journalHead {
		j.begun = j.written
	}
	j.size += int64(size)
}

// hasRoom reports whether another window may be appended to the journal.
func (j *journal) hasRoom() bool {
	return j.size == journalHead || j.size < journalSize && time.Since(j.begun) < journalTime
}

// codec compresses windows. It is safe for concurrent use.
type codec struct {
	encoder *zstd.Encoder
	decoder *zstd.Decoder
}

func newCodec() (c codec, err error) {
	var decoderErr error
	c.encoder, err = zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true))
	c.decoder, decoderErr = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true))
	return c, errors.Join(err, decoderErr)
}

// packAtOnce is how many bytes are compressed before it yields to visits.
const packAtOnce = 64 << 10

// pack returns a window's compressed sums, preceded by space for the window's head.
func (c codec) pack(sums []byte, pause func()) []byte {
	b := make([]byte, windowHead, windowHead+len(sums)/4)
	for some := range slices.Chunk(sums, packAtOnce) {
		b = c.encoder.EncodeAll(some, b)
		if len(some) == packAtOnce {
			pause()
		}
	}
	return b
}
