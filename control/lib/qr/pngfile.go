package qr

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"hash/crc32"
	"image"
	"io"
)

// upFilter is the PNG row filter that stores the difference to the row above.
// The rows of a module are equal, so all but the first become zeros.
const upFilter = 2

// writePNG writes pictures of Code.Image as PNG (ISO/IEC 15948): paletted ones
// with one or four bits per pixel, or opaque RGBA ones. It is faster than
// image/png, which tries all filters on each row.
func writePNG(w io.Writer, picture image.Image) error {
	size := picture.Bounds().Size()
	header := binary.BigEndian.AppendUint32(nil, uint32(size.X))
	header = binary.BigEndian.AppendUint32(header, uint32(size.Y))
	var palette []byte
	var width int                     // of a row, in bytes
	var pack func(row []byte, y int)  // fills a row
	var equal func(y, above int) bool // compares two rows
	switch m := picture.(type) {
	case *image.Paletted:
		depth := 1
		if len(m.Palette) > 2 {
			depth = 4
		}
		header = append(header, byte(depth), 3)
		for _, c := range m.Palette {
			r, g, b, _ := c.RGBA()
			palette = append(palette, byte(r>>8), byte(g>>8), byte(b>>8))
		}
		width = (size.X*depth + 7) / 8
		pack = func(row []byte, y int) { packBits(row, m.Pix[y*m.Stride:][:size.X], depth) }
		equal = func(y, above int) bool {
			return bytes.Equal(m.Pix[y*m.Stride:][:size.X], m.Pix[above*m.Stride:][:size.X])
		}
	case *image.RGBA: // opaque
		header = append(header, 8, 2)
		width = 3 * size.X
		pack = func(row []byte, y int) {
			from := m.Pix[y*m.Stride:][:4*size.X]
			for x := range size.X {
				row[3*x], row[3*x+1], row[3*x+2] = from[4*x], from[4*x+1], from[4*x+2]
			}
		}
		equal = func(y, above int) bool {
			return bytes.Equal(m.Pix[y*m.Stride:][:4*size.X], m.Pix[above*m.Stride:][:4*size.X])
		}
	}
	var data bytes.Buffer
	packed, err := zlib.NewWriterLevel(&data, zlib.BestSpeed)
	if err != nil {
		return err
	}
	same := append([]byte{upFilter}, make([]byte, width)...)
	row, above, out := make([]byte, width), make([]byte, width), make([]byte, 1+width)
	out[0] = upFilter
	for y := range size.Y {
		if y > 0 && equal(y, y-1) {
			_, _ = packed.Write(same) // writes to memory cannot fail
			continue
		}
		pack(row, y)
		for i := range row {
			out[1+i] = row[i] - above[i]
		}
		_, _ = packed.Write(out)
		row, above = above, row
	}
	_ = packed.Close()
	file := []byte("\x89PNG\r\n\x1a\n")
	file = appendChunk(file, "IHDR", append(header, 0, 0, 0)) // deflate, filters of rows, not interlaced
	if palette != nil {
		file = appendChunk(file, "PLTE", palette)
	}
	file = appendChunk(file, "IDAT", data.Bytes())
	_, err = w.Write(appendChunk(file, "IEND", nil))
	return err
}

// packBits packs palette indexes into depth bits each, the first in the highest
// bits.
func packBits(row, indexes []byte, depth int) {
	clear(row)
	each := 8 / depth
	for x, index := range indexes {
		row[x/each] |= index << (8 - depth*(x%each+1))
	}
}

// appendChunk appends a chunk: its length, type, content, and the CRC of type and
// content.
func appendChunk(file []byte, kind string, content []byte) []byte {
	file = binary.BigEndian.AppendUint32(file, uint32(len(content)))
	begin := len(file)
	file = append(append(file, kind...), content...)
	return binary.BigEndian.AppendUint32(file, crc32.ChecksumIEEE(file[begin:]))
}
