package qr

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"
	"time"

	"golang.org/x/image/webp"
)

// Limits bound the resources for reading a picture; zero means the default.
type Limits struct {
	Bytes  int64         // of the file; 0: 16 MiB
	Pixels int64         // width × height; 0: 40 million
	Memory int64         // bytes the decoded picture may take; 0: 192 MiB
	Time   time.Duration // for the search for codes, in addition to the context; 0: 2 s
	Codes  int           // maximum number of codes; 0: 64
}

func (l Limits) withDefaults() Limits {
	if l.Bytes == 0 {
		l.Bytes = 16 << 20
	}
	if l.Pixels == 0 {
		l.Pixels = 40_000_000
	}
	if l.Memory == 0 {
		l.Memory = 192 << 20
	}
	if l.Time == 0 {
		l.Time = 2 * time.Second
	}
	if l.Codes == 0 {
		l.Codes = 64
	}
	return l
}

// Errors of pictures. Returned errors wrap one of these with details.
var (
	ErrNotPicture = errors.New("not a picture that can be read")
	ErrTooLarge   = errors.New("the picture is too large")
	ErrNoCode     = errors.New("no QR code found")
)

// format is a supported picture format. Formats that other packages register
// with package image are not used.
type format struct {
	name   string
	begins func(data []byte) bool
	config func(io.Reader) (image.Config, error)
	decode func(io.Reader) (image.Image, error)
}

func formats() []format {
	magic := func(texts ...string) func([]byte) bool {
		return func(data []byte) bool {
			for _, text := range texts {
				if bytes.HasPrefix(data, []byte(text)) {
					return true
				}
			}
			return false
		}
	}
	return []format{
		{"PNG", magic("\x89PNG\r\n\x1a\n"), png.DecodeConfig, png.Decode},
		{"JPEG", magic("\xff\xd8\xff"), jpeg.DecodeConfig, jpeg.Decode},
		{"GIF", magic("GIF87a", "GIF89a"), gif.DecodeConfig, gif.Decode}, // only the first frame
		{"WebP", func(data []byte) bool {
			return len(data) >= 12 && string(data[:4]) == "RIFF" && string(data[8:12]) == "WEBP"
		}, webp.DecodeConfig, webp.Decode},
	}
}

// TooManyBytes returns the error for a file that is longer than a limit. It wraps ErrTooLarge.
func TooManyBytes(limit int64) error {
	return fmt.Errorf("%w: more than %d bytes; send a smaller one", ErrTooLarge, limit)
}

// ReadPicture reads a PNG, JPEG, GIF (its first frame) or WebP picture within
// limits; one that is too large is refused by its header. Errors wrap
// ErrNotPicture or ErrTooLarge, or are the reader's own.
func ReadPicture(r io.Reader, limits Limits) (image.Image, error) {
	limits = limits.withDefaults()
	data, err := io.ReadAll(io.LimitReader(r, limits.Bytes+1))
	if err != nil {
		return nil, fmt.Errorf("read picture: %w", err)
	}
	if int64(len(data)) > limits.Bytes {
		return nil, TooManyBytes(limits.Bytes)
	}
	for _, f := range formats() {
		if f.begins(data) {
			return f.read(data, limits)
		}
	}
	if len(data) == 0 {
		return nil, fmt.Errorf("%w: it is empty", ErrNotPicture)
	}
	return nil, fmt.Errorf("%w: it is not in PNG, JPEG, GIF or WebP format", ErrNotPicture)
}

func (f format) read(data []byte, limits Limits) (picture image.Image, err error) {
	// Picture decoders may panic on malformed input.
	defer func() {
		if r := recover(); r != nil {
			picture, err = nil, fmt.Errorf("%w: broken %s: %v", ErrNotPicture, f.name, r)
		}
	}()
	config, err := f.config(bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%w: broken %s: %w", ErrNotPicture, f.name, err)
	}
	if config.Width < 1 || config.Height < 1 {
		return nil, fmt.Errorf("%w: %s of %d × %d pixels", ErrNotPicture, f.name, config.Width, config.Height)
	}
	pixels := int64(config.Width) * int64(config.Height)
	if pixels > limits.Pixels {
		return nil, fmt.Errorf("%w: %d × %d pixels, at most %d in total; send a smaller one", ErrTooLarge, config.Width, config.Height, limits.Pixels)
	}
	if need := pixels * f.cost(data, config.ColorModel); need > limits.Memory {
		return nil, fmt.Errorf("%w: %d × %d pixels of this %s take %d MiB; send a smaller or plainer one",
			ErrTooLarge, config.Width, config.Height, f.name, need>>20)
	}
	picture, err = f.decode(bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%w: broken %s: %w", ErrNotPicture, f.name, err)
	}
	if b := picture.Bounds(); b.Empty() || int64(b.Dx())*int64(b.Dy()) > limits.Pixels {
		return nil, fmt.Errorf("%w: %s of %v", ErrNotPicture, f.name, b)
	}
	return picture, nil
}

// cost returns the maximum number of bytes per pixel while the picture is
// decoded.
func (f format) cost(data []byte, model color.Model) int64 {
	switch f.name {
	case "JPEG":
		return jpegCost(data, model)
	case "GIF":
		return 1
	case "WebP":
		return 9 // NRGBA, transforms, alpha
	}
	return pngCost(data, model)
}

func jpegCost(data []byte, model color.Model) int64 {
	cost := int64(4) // the planes
	if model == color.CMYKModel || model == color.RGBAModel {
		cost += 4 // they are copied into another picture
	}
	if progressive(data) {
		cost += 4 * 4 // four components' coefficients of 32 bits
	}
	return cost
}

// pngCost is twice the size of a pixel, because interlaced pictures are decoded in parts and then merged.
func pngCost(data []byte, model color.Model) int64 {
	growth := int64(1)
	if hasTransparentColor(data) { // gray is then decoded as RGBA, although the header's model is gray
		growth = 4
	}
	switch model {
	case color.GrayModel:
		return 2 * growth
	case color.Gray16Model:
		return 4 * growth
	case color.RGBA64Model, color.NRGBA64Model:
		return 16
	}
	return 8
}

// hasTransparentColor reports whether a PNG has a tRNS chunk before its pixels.
func hasTransparentColor(data []byte) bool {
	const signature, framing = 8, 12 // a chunk has a length, a type and a checksum
	for at := int64(signature); at+framing <= int64(len(data)); {
		switch string(data[at+4 : at+8]) {
		case "tRNS":
			return true
		case "IDAT":
			return false
		}
		at += framing + int64(binary.BigEndian.Uint32(data[at:]))
	}
	return false
}

// progressive reports whether a JPEG keeps its coefficients in memory: its frame
// header is SOF2 (ISO/IEC 10918-1, table B.1).
func progressive(data []byte) bool {
	for i := 2; i+4 <= len(data); {
		if data[i] != 0xff {
			i++ // garbage, which decoders skip too
			continue
		}
		switch m := data[i+1]; {
		case m == 0xc2:
			return true
		case m == 0xda || m == 0xd9: // the scan, the end
			return false
		case m == 0xff:
			i++
		case m == 0x00 || m == 0x01 || m >= 0xd0 && m <= 0xd8:
			i += 2
		default:
			i += 2 + int(data[i+2])<<8 + int(data[i+3])
		}
	}
	return false
}
