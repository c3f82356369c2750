package qr_test

import (
	"bytes"
	"image"
	"image/jpeg"
	"math/rand/v2"
	"testing"

	"suodi/control/lib/qr"
)

// Pictures keep their shape, and their width as long as a lower quality makes them small enough.
func TestBudgetShrink(t *testing.T) {
	t.Parallel()
	photo := image.NewGray(image.Rect(0, 0, 1080, 1440))
	random := rand.New(rand.NewPCG(1, 2))
	for i := range photo.Pix {
		photo.Pix[i] = byte(100 + random.Uint32()%28)
	}
	const maxBytes = 256 << 10
	for _, test := range []struct {
		of            image.Image
		width, height int
	}{
		{image.NewGray(image.Rect(0, 0, 1080, 6000)), 778, 4320},
		{image.NewGray(image.Rect(0, 0, 2, 70_000)), 1, 4320},
		{photo, 1080, 1440},
	} {
		got, err := qr.Shrink(test.of, 1080, 4320, maxBytes)
		if err != nil {
			t.Fatal(err)
		}
		if c, err := jpeg.DecodeConfig(bytes.NewReader(got)); err != nil || c.Width != test.width || c.Height != test.height || len(got) > maxBytes {
			t.Errorf("%v became %d × %d in %d bytes: %v", test.of.Bounds(), c.Width, c.Height, len(got), err)
		}
	}
}
