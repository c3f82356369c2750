package qr

import (
	"bytes"
	"image"
	"image/color"
	"image/jpeg"
	"math"

	"golang.org/x/image/draw"
)

// Shrink returns a picture as a JPEG of at most maxBytes, scaled down to width and height, in
// pixels, where it is larger. Transparent parts become white. Where that is still too many bytes,
// quality is lowered before the picture is scaled down further, since viewers notice it less.
func Shrink(picture image.Image, width, height, maxBytes int) ([]byte, error) {
	size := picture.Bounds().Size()
	scale := min(1, float64(width)/float64(size.X), float64(height)/float64(size.Y))
	for ; ; scale *= 0.75 {
		width, height := int(math.Round(scale*float64(size.X))), int(math.Round(scale*float64(size.Y)))
		scaled := image.NewRGBA(image.Rect(0, 0, max(1, width), max(1, height)))
		draw.Draw(scaled, scaled.Rect, image.NewUniform(color.White), image.Point{}, draw.Src)
		draw.ApproxBiLinear.Scale(scaled, scaled.Rect, picture, picture.Bounds(), draw.Over, nil)
		for _, quality := range []int{85, 75, 65} {
			var b bytes.Buffer
			if err := jpeg.Encode(&b, scaled, &jpeg.Options{Quality: quality}); err != nil {
				return nil, err
			}
			if b.Len() <= maxBytes {
				return b.Bytes(), nil
			}
		}
	}
}
