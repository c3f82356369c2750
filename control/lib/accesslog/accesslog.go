// Package accesslog reads access logs: an edge's own JSON lines, and the combined format of nginx and Apache, also
// with the host in front as in Apache's vhost_combined, and any of them gzipped. It needs the same memory for a log of
// any length. It must not know what becomes of the requests.
package accesslog

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"time"

	"github.com/klauspost/compress/gzip"
)

// Format is how a line is written.
type Format string

// The formats.
const (
	Edge     Format = "suodi"
	Combined Format = "combined"
)

// maxLine is the longest line that is read, in bytes. Servers refuse requests that would need more.
const maxLine = 256 << 10

// Line is one request. Its texts are valid until the next is read, and empty if the log does not have them.
type Line struct {
	// Number counts from 1.
	Number int
	Format Format
	Time   time.Time
	// Address is the visitor's. An edge logs only the first of their network.
	Address             netip.Addr
	Host                []byte
	Method              []byte
	Target              []byte // the path and the query
	Status              int
	Referrer, UserAgent []byte

	// These are only in an edge's log.
	Answer []byte // such as redirected or not_found
	Stands int    // for how many visits the line stands; at least 1
}

// Reader reads a log.
type Reader struct {
	// Skipped is how many lines were no requests in a known format, and FirstSkipped the number of the first.
	Skipped, FirstSkipped int

	text *bufio.Reader
	line Line
	edge edgeParser
	// unescaped has room for the texts of one line.
	unescaped []byte
}

var gzipMagic = []byte{0x1f, 0x8b}

// NewReader begins to read a log. Reading fails once the context has ended, whatever the log holds.
func NewReader(ctx context.Context, log io.Reader) (*Reader, error) {
	text := bufio.NewReaderSize(stoppable(ctx, log), maxLine)
	if head, _ := text.Peek(len(gzipMagic)); bytes.Equal(head, gzipMagic) { // An error comes again with the first line.
		unpacked, err := gzip.NewReader(text)
		if err != nil {
			return nil, fmt.Errorf("unpack: %w", err)
		}
		text = bufio.NewReaderSize(stoppable(ctx, unpacked), maxLine)
	}
	return &Reader{text: text, unescaped: make([]byte, 0, maxLine)}, nil
}

// readFunc is a function as an io.Reader.
type readFunc func([]byte) (int, error)

func (read readFunc) Read(into []byte) (int, error) { return read(into) }

func stoppable(ctx context.Context, source io.Reader) io.Reader {
	return readFunc(func(into []byte) (int, error) {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		return source.Read(into)
	})
}

// Next returns the next request, or io.EOF.
func (r *Reader) Next() (*Line, error) {
	for {
		text, isWhole, err := r.readLine()
		if err != nil {
			return nil, err
		}
		r.line = Line{Number: r.line.Number + 1, Stands: 1}
		switch {
		case isWhole && len(text) == 0:
		case isWhole && r.parse(text):
			return &r.line, nil
		default:
			r.skip()
		}
	}
}

var byteOrderMark = []byte("\uFEFF")

// readLine returns a line without the space around it. One that is too long is passed over, and not whole.
func (r *Reader) readLine() (text []byte, isWhole bool, err error) {
	text, err = r.text.ReadSlice('\n')
	isWhole = true
	for errors.Is(err, bufio.ErrBufferFull) {
		isWhole = false
		_, err = r.text.ReadSlice('\n')
	}
	if errors.Is(err, io.EOF) && len(text) > 0 {
		err = nil // The last line may lack its end.
	}
	return bytes.TrimSpace(bytes.TrimPrefix(text, byteOrderMark)), isWhole, err
}

func (r *Reader) parse(text []byte) bool {
	r.unescaped = r.unescaped[:0]
	if text[0] == '{' {
		return r.parseEdge(text) && isPath(r.line.Target)
	}
	return r.parseCombined(text) && isPath(r.line.Target)
}

func isPath(target []byte) bool { return len(target) > 0 && target[0] == '/' }

func (r *Reader) skip() {
	if r.Skipped == 0 {
		r.FirstSkipped = r.line.Number
	}
	r.Skipped++
}

// number returns the value of at most nine digits, or -1.
func number(digits []byte) int {
	if len(digits) == 0 || len(digits) > 9 {
		return -1
	}
	value := 0
	for _, digit := range digits {
		if digit < '0' || digit > '9' {
			return -1
		}
		value = 10*value + int(digit-'0')
	}
	return value
}
