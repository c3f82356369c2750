package exchange

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/transform"

	"suodi/control/feature/transfer/exchange/charset"
	"suodi/control/feature/transfer/exchange/workbook"
)

var errCharset = errors.New("is neither UTF-8 text nor in the encoding of the rest of the file; save the file as UTF-8, or specify its encoding, such as encoding=GB18030")

// text is a file decoded to UTF-8. Invalid lines stay unchanged.
type text struct {
	io.Reader
	head     []byte // its beginning, which the reader returns again
	encoding string // the original encoding
	sample   string // a non-ASCII part
	sheet    *workbook.Sheet
	late     *decoder // detects the encoding later, for files with an ASCII beginning; nil for others
}

// openText decodes a file to text: a workbook, UTF-16, or one of the encodings in
// which spreadsheets save. encoding is a name for charset.Named; "" detects it. size
// is 0 if it is unknown.
func openText(from io.Reader, encoding string, size uint64) (*text, error) {
	r, head, err := begin(from)
	if err != nil {
		return nil, err
	}
	is, err := workbook.Check(head)
	if err != nil {
		return nil, fmt.Errorf("the file %w", err)
	}
	if is {
		return openSheet(r, size)
	}
	if wide, name := wideEncoding(head); wide != nil {
		t, err := openText(transform.NewReader(r, wide), "UTF-8", 0)
		if err == nil {
			t.encoding = name
		}
		return t, err
	}
	if bytes.HasPrefix(head, []byte("\xef\xbb\xbf")) {
		_, _ = r.Discard(3) // peeked
		head = head[3:]
	}
	known, err := charset.Named(encoding)
	if encoding == "" {
		known, err = charset.Detect(wholeLines(head))
	}
	if err != nil {
		return nil, err
	}
	t := &text{Reader: r, head: head, encoding: known.String()}
	if encoding == "" && len(head) == sniffSize && charset.IsASCII(head) {
		t.late = &decoder{from: r, open: true}
		t.Reader = t.late
	}
	if known != charset.UTF8 {
		if t.Reader, t.head, err = begin(&decoder{from: r, encoding: known}); err != nil {
			return nil, err
		}
	}
	t.sample = charset.Excerpt(string(t.head))
	return t, nil
}

func openSheet(from io.Reader, size uint64) (*text, error) {
	sheet, err := workbook.Open(from, size)
	if err != nil {
		return nil, fmt.Errorf("the file %w", err)
	}
	r, head, err := begin(sheet)
	if err != nil {
		return nil, err
	}
	return &text{Reader: r, head: head, encoding: "UTF-8", sheet: sheet}, nil
}

// begin returns a buffered reader and its first bytes without consuming them.
func begin(from io.Reader) (*bufio.Reader, []byte, error) {
	r := bufio.NewReaderSize(from, sniffSize)
	head, err := r.Peek(sniffSize)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, bufio.ErrBufferFull) {
		return nil, nil, err
	}
	return r, head, nil
}

// wholeLines drops the last line of a file's beginning if it may be incomplete.
func wholeLines(head []byte) []byte {
	if len(head) < sniffSize {
		return head
	}
	if end := bytes.LastIndexAny(head, "\r\n"); end > 0 {
		return head[:end]
	}
	return head
}

// wideEncoding returns the decoder of a text in UTF-16 or UTF-32, which begins with a
// byte order mark or has zeros in every other byte; nil for any other.
func wideEncoding(head []byte) (decoder transform.Transformer, name string) {
	switch {
	case bytes.HasPrefix(head, []byte("\xff\xfe\x00\x00")):
		return utf32.UTF32(utf32.LittleEndian, utf32.ExpectBOM).NewDecoder(), "UTF-32"
	case bytes.HasPrefix(head, []byte("\x00\x00\xfe\xff")):
		return utf32.UTF32(utf32.BigEndian, utf32.ExpectBOM).NewDecoder(), "UTF-32"
	case bytes.HasPrefix(head, []byte("\xff\xfe")):
		return unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder(), "UTF-16"
	case bytes.HasPrefix(head, []byte("\xfe\xff")):
		return unicode.UTF16(unicode.BigEndian, unicode.ExpectBOM).NewDecoder(), "UTF-16"
	}
	var zeros [2]int
	sample := head[:min(len(head), 4096)&^1]
	for i, c := range sample {
		if c == 0 {
			zeros[i&1]++
		}
	}
	most := max(zeros[0], zeros[1])
	if most < 4 || 8*most < len(sample) || 20*min(zeros[0], zeros[1]) > most {
		return nil, ""
	}
	if zeros[1] > zeros[0] {
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder(), "UTF-16"
	}
	return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder(), "UTF-16"
}

// decoder decodes a file line by line, as files may mix encodings. In none of them
// is a line end part of another character.
type decoder struct {
	from     *bufio.Reader
	encoding charset.Encoding
	open     bool   // detect the encoding at the first non-ASCII line
	sample   string // text by which it was detected
	rest     []byte // decoded but not read yet
	buffer   []byte // empty; its capacity holds one decoded line after the other
	err      error
}

func (d *decoder) Read(p []byte) (int, error) {
	for len(d.rest) == 0 {
		if d.err != nil {
			return 0, d.err
		}
		var line []byte
		line, d.err = d.from.ReadSlice('\n')
		if errors.Is(d.err, bufio.ErrBufferFull) {
			d.err = nil // may split a character, but no record is that long
		}
		if d.open && !charset.IsASCII(line) {
			line = d.detect(bytes.Clone(line))
		}
		d.buffer = slices.Grow(d.buffer, charset.MaxGrowth*len(line))
		d.rest, _ = d.encoding.DecodeInto(d.buffer, line) // invalid lines are reported with their records
	}
	n := copy(p, d.rest)
	d.rest = d.rest[n:]
	return n, nil
}

// detect detects the encoding from a line and as many of the following ones as the buffer
// holds. If it is ambiguous, invalid lines are reported with their records.
func (d *decoder) detect(line []byte) []byte {
	more, _ := d.from.Peek(sniffSize) // errors are returned again by reading
	var err error
	if d.encoding, err = charset.Detect(append(bytes.Clone(line), wholeLines(more)...)); err == nil && d.encoding != charset.UTF8 {
		text, _ := d.encoding.Decode(line)
		d.sample = charset.Excerpt(string(text))
	}
	d.open = false
	return line
}

// Text converts a text file to UTF-8.
func Text(from io.Reader) (io.Reader, error) {
	buffered, head, err := begin(from)
	if err != nil {
		return nil, err
	}
	if is, _ := workbook.Check(head); is { // openText reports other binary files
		return nil, errors.New("the file is a workbook; save it as text in UTF-8")
	}
	file, err := openText(buffered, "", 0)
	if err != nil {
		return nil, err
	}
	return file, nil
}
