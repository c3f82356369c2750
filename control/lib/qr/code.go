package qr

import (
	"fmt"
	"unicode/utf8"

	"suodi/control/lib/qr/matrix"
)

// Code is a text as a QR code, ready to be drawn. It is immutable.
type Code struct {
	text    string
	options Options // with defaults, valid
	side    int     // modules
	dark    []bool  // by row
	logo    int     // side of the square for the logo in the middle, in modules
}

// Encode makes a code of a text: at most some 2,950 bytes at level L and 1,270
// at H. Non-ASCII text is UTF-8 without a charset mark, as scanners expect it.
// Errors are an *OptionError.
func Encode(text string, options Options) (*Code, error) {
	o := options.withDefaults()
	if err := o.validate(); err != nil {
		return nil, err
	}
	if text == "" {
		return nil, refuse("text", "is empty; specify the text for the code")
	}
	if !utf8.ValidString(text) {
		return nil, refuse("text", "is not valid UTF-8")
	}
	dark, side, err := matrix.Encode(text, matrixLevels[o.Level])
	if err != nil {
		return nil, refuse("text", "%d bytes do not fit in one code at level %s; shorten the text or lower the level", len(text), o.Level)
	}
	c := &Code{text: text, options: o, side: side, dark: dark}
	if whole := c.side + 2*o.Margin; o.Size < whole {
		return nil, refuse("size", "%d pixels; this code needs at least %d, a pixel for each module", o.Size, whole)
	}
	if o.Logo != nil {
		modules, err := c.fitLogo()
		if err != nil {
			return nil, err
		}
		c.logo = modules
	}
	return c, nil
}

var matrixLevels = [...]int{L: matrix.L, M: matrix.M, Q: matrix.Q, H: matrix.H}

// Modules returns the number of modules per side, without margin.
func (c *Code) Modules() int { return c.side }

// Dark reports whether the module in column x and row y is dark; modules
// outside the code are not.
func (c *Code) Dark(x, y int) bool {
	return x >= 0 && y >= 0 && x < c.side && y < c.side && c.dark[y*c.side+x]
}

// shown reports whether a dark module is drawn at x, y: those under the logo
// are not.
func (c *Code) shown(x, y int) bool { return c.Dark(x, y) && !c.underLogo(x, y) }

func (c *Code) underLogo(x, y int) bool {
	first := (c.side - c.logo) / 2
	return x >= first && y >= first && x < first+c.logo && y < first+c.logo
}

// inFinder reports whether a module belongs to one of the three finder patterns.
func (c *Code) inFinder(x, y int) bool {
	const size = 7
	return x < size && (y < size || y >= c.side-size) || x >= c.side-size && y < size
}

// String describes the code for debugging.
func (c *Code) String() string {
	return fmt.Sprintf("QR code %d × %d, level %s: %s", c.side, c.side, c.options.Level, clip(c.text, 60))
}
