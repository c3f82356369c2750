package table

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"

	"suodi/control/protocol/link"
	"suodi/edge/stall"
)

// The log's format, specified in the package documentation. Changing any of
// these breaks compatibility.
const (
	logMagic   = "SUODILOG"
	logFormat  = 2 // 1 held messages of the feed
	logHeader  = 256
	logCRC     = logHeader - 4
	frameSize  = 8
	changeSize = 40
	maxPayload = 64 << 20 // a larger length is damage, not data

	offLogFormat     = 8
	offLogEpoch      = 12
	offLogGeneration = 16
	offLogIndex      = 24
	offLogCluster    = 32
)

// The kinds of changes.
const (
	changeDelta  = 1
	changeBucket = 2
)

// change is what a message of the feed does to the table.
type change struct {
	kind     uint8
	bucket   uint16 // replaced by the entries, when kind is changeBucket
	previous link.Revision
	revision link.Revision // of the table, or of the bucket
	links    uint64        // of the table afterwards
	entries  []entry
}

// logFile holds the changes since a segment, or since the log before it.
type logFile struct {
	file       *os.File
	path       string
	generation uint64
	size       int64
	buffer     []byte // of one frame, reused
	step       func(string) error
	broken     error // why nothing more can be written
}

// logStart is a log's header: what its changes apply to.
type logStart struct {
	generation uint64
	cluster    string
	revision   link.Revision
}

// createLog creates or replaces a log.
func createLog(path string, start logStart, step func(string) error) (l *logFile, err error) {
	if err := step("create log"); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if _, err := f.Write(appendLogHeader(nil, start)); err != nil {
		return nil, errors.Join(err, f.Close(), os.Remove(path))
	}
	return &logFile{file: f, path: path, generation: start.generation, size: logHeader, step: step}, nil
}

func appendLogHeader(b []byte, start logStart) []byte {
	le := binary.LittleEndian
	h := make([]byte, logHeader)
	copy(h, logMagic)
	le.PutUint32(h[offLogFormat:], logFormat)
	le.PutUint32(h[offLogEpoch:], start.revision.Epoch)
	le.PutUint64(h[offLogGeneration:], start.generation)
	le.PutUint64(h[offLogIndex:], start.revision.Index)
	le.PutUint16(h[offLogCluster:], uint16(len(start.cluster)))
	copy(h[offLogCluster+2:logCRC], start.cluster)
	le.PutUint32(h[logCRC:], crc32.Checksum(h[:logCRC], castagnoli))
	return append(b, h...)
}

func readLogHeader(h []byte) (start logStart, err error) {
	le := binary.LittleEndian
	switch {
	case string(h[:len(logMagic)]) != logMagic:
		return start, damage("not a log")
	case le.Uint32(h[logCRC:]) != crc32.Checksum(h[:logCRC], castagnoli):
		return start, damage("header fails its checksum")
	case le.Uint32(h[offLogFormat:]) != logFormat:
		return start, fmt.Errorf("format %d, but this program reads %d", le.Uint32(h[offLogFormat:]), logFormat)
	}
	cluster := int(le.Uint16(h[offLogCluster:]))
	if cluster > maxCluster {
		return start, damage("invalid cluster id length: %d bytes", cluster)
	}
	start.generation = le.Uint64(h[offLogGeneration:])
	start.cluster = string(h[offLogCluster+2 : offLogCluster+2+cluster])
	start.revision = link.Revision{Epoch: le.Uint32(h[offLogEpoch:]), Index: le.Uint64(h[offLogIndex:])}
	return start, nil
}

// openLog opens a log and reads its header.
func openLog(path string, step func(string) error) (l *logFile, start logStart, err error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, start, err
	}
	var h [logHeader]byte
	if _, err = f.ReadAt(h[:], 0); err != nil {
		err = damage("header: %v", err)
	} else {
		start, err = readLogHeader(h[:])
	}
	if err != nil {
		return nil, start, errors.Join(err, f.Close())
	}
	return &logFile{file: f, path: path, generation: start.generation, size: logHeader, step: step}, start, nil
}

// replay calls apply with every intact change until it returns an error. What
// follows no longer belongs to the log: cut removes it. reason says why replay
// stopped early, nil at the end of the file.
func (l *logFile) replay(apply func(*change) error) (reason error) {
	r := bufio.NewReaderSize(io.NewSectionReader(l.file, logHeader, 1<<62), 1<<20)
	var c change
	var buffer []byte
	for {
		payload, err := readFrame(r, &buffer)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = c.decode(payload)
		}
		if err == nil {
			err = apply(&c)
		}
		if err != nil {
			return err
		}
		l.size += int64(frameSize + len(payload))
	}
}

// lastSkipped returns the revision of the last delta after the point where
// replay stopped, zero when the file cannot be read to its end.
func (l *logFile) lastSkipped() (last link.Revision) {
	r := bufio.NewReaderSize(io.NewSectionReader(l.file, l.size, 1<<62), 1<<20)
	var c change
	var buffer []byte
	for first := true; ; first = false {
		payload, err := readFrame(r, &buffer)
		switch {
		case errors.Is(err, io.EOF):
			return last
		case first && errors.Is(err, errChecksum): // its length is right if what follows is intact
		case err != nil || c.decode(payload) != nil:
			return link.Revision{}
		case c.kind == changeDelta:
			last = c.revision
		}
	}
}

// cut truncates the log after what was replayed, and appends from there.
func (l *logFile) cut() error {
	if err := l.file.Truncate(l.size); err != nil {
		return err
	}
	_, err := l.file.Seek(l.size, io.SeekStart)
	return err
}

var (
	errChecksum = damage("frame fails its checksum")
	errCutOff   = damage("change is cut off")
	// errTorn means that the log ends within a change, as when the process is killed while writing it.
	errTorn = errors.New("the last change was not written completely")
)

// readFrame returns the next payload, in the buffer; io.EOF at the end.
func readFrame(r io.Reader, buffer *[]byte) ([]byte, error) {
	var head [frameSize]byte
	_, err := io.ReadFull(r, head[:])
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, errTorn
	}
	if err != nil {
		return nil, err
	}
	n := int(binary.LittleEndian.Uint32(head[:]))
	if n > maxPayload {
		return nil, damage("invalid frame length: %d bytes", n)
	}
	if cap(*buffer) < n {
		*buffer = make([]byte, n+n/2)
	}
	payload := (*buffer)[:n]
	read, err := io.ReadFull(r, payload)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, shortFrame(payload[:read])
	}
	if err != nil {
		return nil, err
	}
	if crc32.Checksum(payload, castagnoli) != binary.LittleEndian.Uint32(head[4:]) {
		return nil, errChecksum
	}
	return payload, nil
}

// shortFrame returns the error for a frame that reaches past the end of its file. The checksum does
// not cover its length, but a change tells its own: if it ends within the file, the frame's is damaged.
func shortFrame(payload []byte) error {
	var c change
	if errors.Is(c.decode(payload), errCutOff) {
		return errTorn
	}
	return damage("frame is longer than its change")
}

// append writes a change at the end. After a failure nothing more can be
// written: what followed a torn frame would never be read.
func (l *logFile) append(c *change, guard *stall.Guard) error {
	if l.broken != nil {
		return l.broken
	}
	l.buffer = append(l.buffer[:0], make([]byte, frameSize)...)
	l.buffer = c.appendTo(l.buffer)
	payload := l.buffer[frameSize:]
	if len(payload) > maxPayload {
		l.broken = fmt.Errorf("change of %d bytes; the limit is %d", len(payload), maxPayload)
		return l.broken
	}
	binary.LittleEndian.PutUint32(l.buffer, uint32(len(payload)))
	binary.LittleEndian.PutUint32(l.buffer[4:], crc32.Checksum(payload, castagnoli))
	frame := l.buffer // after a failure it is not reused
	n, err := stall.Get(guard, func() (int, error) {
		if err := l.step("write log"); err != nil {
			return 0, err
		}
		return l.file.Write(frame)
	}, nil)
	l.size += int64(n)
	l.broken = err
	if cap(l.buffer) > 1<<20 {
		l.buffer = nil
	}
	return err
}

func (l *logFile) close() error {
	if l.file == nil {
		return nil
	}
	return l.file.Close()
}

func (c *change) appendTo(b []byte) []byte {
	le := binary.LittleEndian
	b = append(b, c.kind, 0)
	b = le.AppendUint16(b, c.bucket)
	b = le.AppendUint32(b, c.previous.Epoch)
	b = le.AppendUint64(b, c.previous.Index)
	b = le.AppendUint64(b, c.revision.Index)
	b = le.AppendUint32(b, c.revision.Epoch)
	b = le.AppendUint32(b, uint32(len(c.entries)))
	b = le.AppendUint64(b, c.links)
	for _, e := range c.entries {
		b = appendEntry(b, e)
	}
	return b
}

// decode reads a change, which shares the memory of b.
func (c *change) decode(b []byte) error {
	le := binary.LittleEndian
	if len(b) > 0 && b[0] != changeDelta && b[0] != changeBucket {
		return damage("unknown kind of change")
	}
	if len(b) < changeSize {
		return errCutOff
	}
	*c = change{
		kind: b[0], bucket: le.Uint16(b[2:]),
		previous: link.Revision{Epoch: le.Uint32(b[4:]), Index: le.Uint64(b[8:])},
		revision: link.Revision{Epoch: le.Uint32(b[24:]), Index: le.Uint64(b[16:])},
		links:    le.Uint64(b[32:]),
		entries:  c.entries[:0],
	}
	count, rest := le.Uint32(b[28:]), b[changeSize:]
	for range count {
		e, left, ok := readEntry(rest)
		if !ok {
			return errCutOff
		}
		c.entries = append(c.entries, e)
		rest = left
	}
	if len(rest) > 0 {
		return damage("%d bytes follow the change", len(rest))
	}
	return nil
}
