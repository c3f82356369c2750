package qr

import (
	"image"
	"math"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode/decoder"
	"golang.org/x/image/draw"
)

// minLogo is the smallest side of a logo's square, in modules.
const minLogo = 3

// fitLogo returns the side of the square for the logo, in modules. It may hide
// half of what the error correction can restore, which leaves the other half
// for dirt and poor light. The result is verified with every module under the
// logo inverted, the worst case.
func (c *Code) fitLogo() (int, error) {
	largest := int(float64(c.side) * math.Sqrt(recovery[c.options.Level]/2))
	if largest%2 == 0 {
		largest-- // sides of codes are odd: 17 + 4 × version
	}
	for largest >= minLogo && !c.isReadableWithout(largest) {
		largest -= 2
	}
	if largest < minLogo {
		return 0, refuse("logo", "level %s leaves no room for a logo in this code; use level Q or H", c.options.Level)
	}
	if c.options.LogoShare == 0 {
		return largest, nil
	}
	n := c.side * c.options.LogoShare / 100
	if n%2 == 0 {
		n--
	}
	switch {
	case n > largest:
		return 0, refuse("logo", "%d percent of the width is more than level %s can restore; use at most %d, or a higher level",
			c.options.LogoShare, c.options.Level, (100*largest+c.side-1)/c.side)
	case n < minLogo:
		return 0, refuse("logo", "%d percent is too small to be seen; use at least %d percent", c.options.LogoShare, (100*minLogo+c.side-1)/c.side)
	}
	return n, nil
}

// isReadableWithout reports whether the code is readable when all n × n modules in the
// middle are inverted.
func (c *Code) isReadableWithout(n int) bool {
	bits, err := gozxing.NewSquareBitMatrix(c.side)
	if err != nil {
		return false
	}
	first := (c.side - n) / 2
	for y := range c.side {
		for x := range c.side {
			hidden := x >= first && y >= first && x < first+n && y < first+n
			if c.Dark(x, y) != hidden {
				bits.Set(x, y)
			}
		}
	}
	read, err := decoder.NewDecoder().Decode(bits, textHints)
	return err == nil && read.GetText() == c.text
}

// fitted returns the logo scaled into a square of side pixels, its proportions
// kept, on the code's light colour.
func (c *Code) fitted(side int) *image.RGBA {
	square := image.NewRGBA(image.Rect(0, 0, side, side))
	light := c.options.Light
	draw.Draw(square, square.Bounds(), image.NewUniform(nrgba(light)), image.Point{}, draw.Src)
	w, h := side, side
	if size := c.options.Logo.Bounds().Size(); size.X > size.Y {
		h = max(1, side*size.Y/size.X)
	} else if size.Y > size.X {
		w = max(1, side*size.X/size.Y)
	}
	at := image.Rect((side-w)/2, (side-h)/2, (side-w)/2+w, (side-h)/2+h)
	draw.CatmullRom.Scale(square, at, c.options.Logo, c.options.Logo.Bounds(), draw.Over, nil)
	return square
}
