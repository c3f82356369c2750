// Package sitemap reads sitemaps as sitemaps.org specifies them: XML, indexes of further sitemaps, and text with an
// address on each line, any of them gzipped. It also packs their paths for storing. It must not know where a file
// comes from, and fetches nothing.
package sitemap

import (
	"bufio"
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/klauspost/compress/gzip"
)

const (
	// MaxUnpacked is how many bytes are read of a file once it is unpacked.
	MaxUnpacked = 512 << 20
	// MaxSitemaps is how many sitemaps the indexes of a site may name.
	MaxSitemaps = 1000
	// maxToken is the length of the longest tag, text or line, in bytes.
	maxToken = 256 << 10
	// maxEntries is how many lines a text may have, and how many addresses XML, with those that are empty or repeated.
	maxEntries = 4 * MaxAddresses
	// maxGap is how many bytes there may be between two addresses. It leaves room for a page's thousand pictures.
	maxGap = 4 << 20
)

// Error refuses a file. Its text is for users.
type Error struct{ error }

// Unwrap returns the reason.
func (e *Error) Unwrap() error { return e.error }

func refuse(format string, values ...any) error { return &Error{fmt.Errorf(format, values...)} }

// ErrUnknown is wrapped in the Error for a file that is no sitemap at all.
var ErrUnknown = errors.New("the file is not a sitemap: it has neither <urlset> nor an address on each line")

// Contents says what a file had besides addresses. A file may be several documents, one after the other.
type Contents struct {
	// Listed are the addresses of the sitemaps that its indexes name.
	Listed []string
	// Documents is how many sitemaps and indexes it has.
	Documents int
}

// Read adds the addresses in a file to a list. If the file cannot be used, the error is an Error.
func Read(ctx context.Context, file io.Reader, into *List) (Contents, error) {
	text := bufio.NewReader(file)
	if head, _ := text.Peek(2); bytes.Equal(head, []byte{0x1f, 0x8b}) { // An error comes again with the first read.
		unpacked, err := gzip.NewReader(text)
		if err != nil {
			return Contents{}, refuse("the file cannot be unpacked: %w", err)
		}
		text = bufio.NewReader(unpacked)
	}
	const lookAhead = 1024
	head, _ := text.Peek(lookAhead)
	source := &bounded{text: text}
	if bytes.HasPrefix(bytes.TrimLeft(head, space), []byte("<")) {
		return readXML(ctx, source, into)
	}
	return Contents{Documents: 1}, readLines(ctx, source, into)
}

// space is what may surround an address, with the byte order mark.
const space = " \t\r\n\uFEFF"

// bounded is a file that may not be too long, nor have too long a token, nor go on for long without an address. A few
// megabytes can unpack to gigabytes of filling.
type bounded struct {
	text *bufio.Reader
	// These are in bytes from the beginning.
	read, tokenEnd, addressEnd int
	entries                    int
}

// countEntry counts a line, or an address in XML.
func (b *bounded) countEntry() error {
	b.entries++
	if b.entries > maxEntries {
		return refuse("the file has more than %d lines or addresses", maxEntries)
	}
	return nil
}

func (b *bounded) check() error {
	if b.read > MaxUnpacked {
		return refuse("the file is larger than %d MiB when it is unpacked", MaxUnpacked>>20)
	}
	if b.read-b.tokenEnd > maxToken {
		return &Error{ErrUnknown}
	}
	if b.read-b.addressEnd > maxGap {
		return refuse("the file goes on for more than %d MiB without an address", maxGap>>20)
	}
	return nil
}

func (b *bounded) Read(into []byte) (int, error) {
	if err := b.check(); err != nil {
		return 0, err
	}
	n, err := b.text.Read(into)
	b.read += n
	return n, err
}

func readLines(ctx context.Context, source *bounded, into *List) error {
	lines := bufio.NewScanner(source)
	lines.Split(scanAnyLines)
	addresses := 0
	for number := 1; lines.Scan() && ctx.Err() == nil; number++ {
		source.tokenEnd = source.read
		if err := source.countEntry(); err != nil {
			return err
		}
		line := strings.Trim(lines.Text(), space)
		if line == "" {
			continue
		}
		_, _, isAddress := split(line)
		switch {
		case !isAddress && addresses == 0:
			return &Error{ErrUnknown}
		case !isAddress:
			return refuse("line %d is not an address", number)
		}
		addresses++
		source.addressEnd = source.read
		if err := into.Add(line); err != nil {
			return err
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return &Error{ErrUnknown}
	}
	return errors.Join(unreadable(lines.Err()), ctx.Err())
}

// scanAnyLines is bufio.ScanLines for a file whose lines may also end in a carriage return alone.
func scanAnyLines(data []byte, atEOF bool) (advance int, line []byte, err error) {
	end := bytes.IndexAny(data, "\r\n")
	if end >= 0 && end+1 < len(data) && data[end] == '\r' && data[end+1] != '\n' {
		return end + 1, data[:end], nil
	}
	return bufio.ScanLines(data, atEOF)
}

func unreadable(err error) error {
	if err == nil || errors.As(err, new(*Error)) {
		return err
	}
	return refuse("the file is damaged or cut off: %w", err)
}

// The depths of the elements, from 1.
const rootDepth, locDepth = 1, 3

// document is the state of reading XML.
type document struct {
	Contents
	source  *bounded
	into    *List
	depth   int
	isIndex bool
	inLoc   bool
	loc     []byte
}

func readXML(ctx context.Context, source *bounded, into *List) (Contents, error) {
	decoder := xml.NewDecoder(source)
	decoder.Strict = false // Many sitemaps have a bare & in their addresses.
	// Addresses are ASCII or UTF-8, whatever the first line says.
	decoder.CharsetReader = func(_ string, text io.Reader) (io.Reader, error) { return text, nil }
	d := &document{source: source, into: into}
	for ctx.Err() == nil {
		token, err := decoder.RawToken()
		source.tokenEnd = source.read
		switch {
		case errors.Is(err, io.EOF) && d.Documents == 0:
			return Contents{}, &Error{ErrUnknown}
		case errors.Is(err, io.EOF) && d.depth == 0:
			return d.Contents, nil
		case errors.Is(err, io.EOF):
			return Contents{}, unreadable(io.ErrUnexpectedEOF)
		case err != nil:
			return Contents{}, unreadable(err)
		}
		if err := d.take(token); err != nil {
			return Contents{}, err
		}
	}
	return Contents{}, ctx.Err()
}

func (d *document) take(token xml.Token) error {
	switch token := token.(type) {
	case xml.StartElement:
		return d.open(token.Name.Local)
	case xml.EndElement:
		return d.close()
	case xml.CharData:
		if d.depth == 0 && len(bytes.Trim(token, space)) > 0 {
			return refuse("the file has text outside of its XML")
		}
		if d.inLoc && len(d.loc) < maxToken {
			d.loc = append(d.loc, token...)
		}
	}
	return nil
}

func (d *document) open(name string) error {
	d.depth++
	d.inLoc = d.depth == locDepth && name == "loc" // That of an image is deeper.
	d.loc = d.loc[:0]
	if d.depth != rootDepth {
		return nil
	}
	d.Documents++
	d.isIndex = name == "sitemapindex"
	if !d.isIndex && name != "urlset" {
		return &Error{ErrUnknown}
	}
	return nil
}

func (d *document) close() error {
	d.depth--
	if d.depth < 0 {
		return unreadable(errors.New("an element ends that has not begun"))
	}
	if !d.inLoc {
		return nil
	}
	d.inLoc = false
	d.source.addressEnd = d.source.read
	if err := d.source.countEntry(); err != nil {
		return err
	}
	address := strings.Trim(string(d.loc), space)
	if !d.isIndex {
		return d.into.Add(address)
	}
	if len(d.Listed) == MaxSitemaps || len(address) > maxAddress {
		return refuse("the index names more than %d sitemaps, or one whose address is too long", MaxSitemaps)
	}
	d.Listed = append(d.Listed, address)
	return nil
}
