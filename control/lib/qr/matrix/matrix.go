// Package matrix converts a text into the modules of a QR code (ISO/IEC 18004, model 2).
// It is separate from package qr so that edges can draw codes without including the
// reader.
package matrix

import (
	"errors"

	"github.com/makiuchi-d/gozxing/qrcode/decoder"
	"github.com/makiuchi-d/gozxing/qrcode/encoder"
)

// The error correction levels: 7, 15, 25 and 30 % of a code may be unreadable.
const (
	L = iota
	M
	Q
	H
)

var levels = [...]decoder.ErrorCorrectionLevel{
	L: decoder.ErrorCorrectionLevel_L, M: decoder.ErrorCorrectionLevel_M,
	Q: decoder.ErrorCorrectionLevel_Q, H: decoder.ErrorCorrectionLevel_H,
}

// ErrTooLong says that a text does not fit into a code of the level.
var ErrTooLong = errors.New("the text does not fit in one code")

// Encode returns the modules of a text's code by row, dark ones true, and the number of
// modules per side. Text that is not ASCII is UTF-8 without a charset mark, as scanners
// expect it.
func Encode(text string, level int) (dark []bool, side int, err error) {
	made, wrong := encoder.Encoder_encodeWithoutHint(text, levels[level])
	if wrong != nil {
		return nil, 0, ErrTooLong
	}
	m := made.GetMatrix()
	side = m.GetWidth()
	dark = make([]bool, side*side)
	for i := range dark {
		dark[i] = m.Get(i%side, i/side) == 1
	}
	return dark, side, nil
}
