package answer

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"sync"

	"suodi/control/lib/qr/matrix"
)

const (
	// codeScale is the pixels per module, and codeMargin the modules of the quiet zone. A
	// group's code has 33 to 45 modules, so the picture is sharp on any phone.
	codeScale, codeMargin = 16, 4
	// maxCodes bounds the cached pictures, of about a kilobyte each.
	maxCodes = 4096
)

// codeCache draws and caches the codes of groups, each once: thousands of visitors may
// request one at the same time.
type codeCache struct {
	mu    sync.RWMutex
	drawn map[string]func() ([]byte, error) // draws on the first call
}

// picture returns the code of a text as PNG, which must not be modified.
func (c *codeCache) picture(text []byte) ([]byte, error) {
	c.mu.RLock()
	draw := c.drawn[string(text)]
	c.mu.RUnlock()
	if draw == nil {
		draw = c.add(string(text))
	}
	return draw()
}

func (c *codeCache) add(text string) func() ([]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	draw := c.drawn[text]
	if draw != nil { // added in the meantime
		return draw
	}
	if c.drawn == nil || len(c.drawn) >= maxCodes {
		c.drawn = map[string]func() ([]byte, error){}
	}
	draw = sync.OnceValues(func() ([]byte, error) { return drawCode(text) })
	c.drawn[text] = draw
	return draw
}

func drawCode(text string) ([]byte, error) {
	dark, side, err := matrix.Encode(text, matrix.M)
	if err != nil {
		return nil, err
	}
	pixels := (side + 2*codeMargin) * codeScale
	picture := image.NewPaletted(image.Rect(0, 0, pixels, pixels), color.Palette{color.White, color.Black})
	for y := range side * codeScale {
		row := picture.Pix[(y+codeMargin*codeScale)*picture.Stride+codeMargin*codeScale:]
		for x := range side * codeScale {
			if dark[y/codeScale*side+x/codeScale] {
				row[x] = 1
			}
		}
	}
	var encoded bytes.Buffer
	err = png.Encode(&encoded, picture)
	return encoded.Bytes(), err
}
