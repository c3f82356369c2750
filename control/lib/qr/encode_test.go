package qr_test

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"strings"
	"testing"

	"suodi/control/lib/qr"
)

// The PNG file equals the drawn picture, pixel by pixel.
func TestPNG(t *testing.T) {
	t.Parallel()
	for name, options := range map[string]qr.Options{
		"square": {Size: 301}, "dots": {Size: 302, Style: qr.Dots, Dark: qr.Color{B: 0x60}}, "rounded": {Size: 99, Style: qr.Rounded}, "logo": {Logo: disc()},
	} {
		code := encode(t, "https://go.example.com/a", options)
		var b bytes.Buffer
		if err := code.PNG(&b); err != nil {
			t.Fatal(err)
		}
		drawn := code.Image()
		read, err := png.Decode(&b)
		if err != nil || read.Bounds() != drawn.Bounds() {
			t.Fatalf("%s: %v", name, err)
		}
		for i := range read.Bounds().Dx() * read.Bounds().Dy() {
			x, y := i%read.Bounds().Dx(), i/read.Bounds().Dx()
			r, g, b, _ := read.At(x, y).RGBA()
			if wr, wg, wb, _ := drawn.At(x, y).RGBA(); r != wr || g != wg || b != wb {
				t.Fatalf("%s: pixel %d, %d is %v, want %v", name, x, y, read.At(x, y), drawn.At(x, y))
			}
		}
	}
}

func checkSVG(t *testing.T, code *qr.Code) {
	t.Helper()
	var b bytes.Buffer
	if err := code.SVG(&b); err != nil {
		t.Fatal(err)
	}
	for d := xml.NewDecoder(&b); ; {
		if _, err := d.Token(); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Fatalf("SVG is not well formed: %v", err)
		}
	}
}

// The SVG's rectangles are the code's modules.
func TestSVGSquares(t *testing.T) {
	t.Parallel()
	code := encode(t, "https://go.example.com/a", qr.Options{Margin: 2})
	var b bytes.Buffer
	if err := code.SVG(&b); err != nil {
		t.Fatal(err)
	}
	_, path, _ := strings.Cut(b.String(), `crispEdges" d="`)
	path, _, _ = strings.Cut(path, `"`)
	painted := map[image.Point]bool{}
	for run := range strings.SplitSeq(strings.Trim(path, "Mz"), "zM") {
		var x, y, n int
		head, _, ok := strings.Cut(run, "v1")
		if _, err := fmt.Sscanf(head, "%d %dh%d", &x, &y, &n); err != nil || !ok {
			t.Fatalf("%q: %v", run, err)
		}
		for i := range n {
			painted[image.Pt(x+i-2, y-2)] = true
		}
	}
	for y := -2; y < code.Modules()+2; y++ {
		for x := -2; x < code.Modules()+2; x++ {
			if painted[image.Pt(x, y)] != code.Dark(x, y) {
				t.Fatalf("module %d, %d is painted %t", x, y, !code.Dark(x, y))
			}
		}
	}
}

func TestEncodeRefuses(t *testing.T) {
	t.Parallel()
	grey := qr.Color{R: 0x99, G: 0x99, B: 0x99}
	yellow := qr.Color{R: 0xff, G: 0xee}
	for name, test := range map[string]struct {
		text    string
		options qr.Options
		option  string
		says    string
	}{
		"nothing":         {"", qr.Options{}, "text", "empty"},
		"not UTF-8":       {"\xff", qr.Options{}, "text", "UTF-8"},
		"too long":        {strings.Repeat("a", 2954), qr.Options{Level: qr.L, Size: 4000}, "text", "shorten"},
		"too long at H":   {strings.Repeat("a", 1274), qr.Options{Level: qr.H, Size: 4000}, "text", "lower the level"},
		"too small":       {"https://go.example.com/a", qr.Options{Size: 32}, "size", "at least 33"},
		"negative":        {"a", qr.Options{Size: -1}, "size", "1 to 4096"},
		"huge":            {"a", qr.Options{Size: 1 << 30}, "size", "1 to 4096"},
		"margin":          {"a", qr.Options{Margin: -1}, "margin", "quiet zone"},
		"level":           {"a", qr.Options{Level: 9}, "level", "L, M, Q or H"},
		"style":           {"a", qr.Options{Style: 9}, "style", "square"},
		"inverted":        {"a", qr.Options{Dark: qr.White, Light: grey}, "colors", "swap"},
		"yellow on white": {"a", qr.Options{Dark: yellow}, "colors", "too similar"},
		"black on grey":   {"a", qr.Options{Light: qr.Color{R: 0x60, G: 0x60, B: 0x60}}, "colors", "too similar"},
		"white on white":  {"a", qr.Options{Dark: qr.White}, "colors", "too similar"},
		"logo too large":  {"https://go.example.com/a", qr.Options{Logo: disc(), LogoShare: 60}, "logo", "at most"},
		"logo too small":  {"https://go.example.com/a", qr.Options{Logo: disc(), LogoShare: 2}, "logo", "at least"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := qr.Encode(test.text, test.options)
			var refused *qr.OptionError
			if !errors.As(err, &refused) || refused.Option != test.option || !strings.Contains(err.Error(), test.says) {
				t.Errorf("got %v, want %s: … %s …", err, test.option, test.says)
			}
		})
	}
}

// A black background is refused instead of being treated as not given.
func TestParseLight(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"000000", "#000"} {
		if c, err := qr.ParseLight(text); err == nil {
			t.Errorf("%s: %s", text, c)
		}
	}
	if c, err := qr.ParseLight("ffeeaa"); err != nil || c.String() != "#ffeeaa" {
		t.Errorf("%s, %v", c, err)
	}
}

func TestParseColor(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"#1a2b3c": "#1a2b3c", "1A2B3C": "#1a2b3c", "#fff": "#ffffff", "08f": "#0088ff"} {
		if c, err := qr.ParseColor(text); err != nil || c.String() != want {
			t.Errorf("%q: got %s, %v", text, c, err)
		}
	}
	for _, text := range []string{"", "#", "red", "#12345", "#1234567", "##fff", "#ggg", "é1"} {
		if c, err := qr.ParseColor(text); err == nil {
			t.Errorf("%q: got %s", text, c)
		}
	}
}

func TestTerminal(t *testing.T) {
	t.Parallel()
	code := encode(t, "https://go.example.com/a", qr.Options{Margin: 2})
	for _, colour := range []bool{true, false} {
		var b strings.Builder
		if err := code.Terminal(&b, colour); err != nil {
			t.Fatal(err)
		}
		text := strings.NewReplacer("\x1b[38;5;16;48;5;231m", "", "\x1b[0m", "").Replace(b.String())
		lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
		if want := (code.Modules() + 4 + 1) / 2; len(lines) != want {
			t.Fatalf("%d lines, want %d", len(lines), want)
		}
		for y := range code.Modules() {
			line := []rune(lines[(y+2)/2])
			for x := range code.Modules() {
				upper := "▀█"
				if (y+2)%2 == 1 {
					upper = "▄█"
				}
				if ink := strings.ContainsRune(upper, line[x+2]); ink != (code.Dark(x, y) == colour) {
					t.Fatalf("colour %t: module %d, %d has ink: %t", colour, x, y, ink)
				}
			}
		}
	}
}

func BenchmarkPNG(b *testing.B) {
	for name, options := range map[string]qr.Options{
		"square": {}, "rounded": {Style: qr.Rounded}, "dots": {Style: qr.Dots}, "logo": {Logo: disc()}, "1024": {Size: 1024},
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if err := encode(b, "https://go.example.com/summer-sale?_s=poster-3", options).PNG(io.Discard); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
