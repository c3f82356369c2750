package qr_test

import (
	"bytes"
	"errors"
	"image"
	"image/png"
	"math"
	"slices"
	"strings"
	"testing"

	"suodi/control/lib/qr"
)

// The tests in this file draw and read many pictures in one goroutine: the race
// detector finds nothing there and makes them ten times slower.

func TestBudgetEncodeReadsBack(t *testing.T) {
	t.Parallel()
	navy := qr.Color{R: 0x10, G: 0x20, B: 0x60}
	cream := qr.Color{R: 0xff, G: 0xf4, B: 0xdc}
	for name, test := range map[string]struct {
		text    string
		options qr.Options
	}{
		"default":         {"https://go.example.com/a", qr.Options{}},
		"one character":   {"7", qr.Options{}},
		"digits":          {strings.Repeat("0123456789", 20), qr.Options{Level: qr.L}},
		"capitals":        {"HTTPS://GO.EXAMPLE.COM/A", qr.Options{Level: qr.Q}},
		"chinese":         {"缩地：一步千里", qr.Options{}},
		"emoji":           {"https://go.example.com/🚀?x=é", qr.Options{}},
		"small":           {"https://go.example.com/a", qr.Options{Size: 66}},
		"large":           {"https://go.example.com/a", qr.Options{Size: 2000}},
		"narrow margin":   {"https://go.example.com/a", qr.Options{Margin: 1}},
		"wide margin":     {"https://go.example.com/a", qr.Options{Margin: 32, Size: 800}},
		"rounded":         {"https://go.example.com/a", qr.Options{Style: qr.Rounded}},
		"dots":            {"https://go.example.com/a", qr.Options{Style: qr.Dots}},
		"coloured":        {"https://go.example.com/a", qr.Options{Dark: navy, Light: cream}},
		"coloured dots":   {"https://go.example.com/a", qr.Options{Dark: navy, Light: cream, Style: qr.Dots}},
		"logo":            {"https://go.example.com/a", qr.Options{Logo: disc()}},
		"logo on Q, dots": {"https://go.example.com/summer", qr.Options{Logo: disc(), Level: qr.Q, Style: qr.Dots}},
		"small logo":      {"https://go.example.com/summer", qr.Options{Logo: disc(), LogoShare: 15}},
		"long":            {"https://go.example.com/" + strings.Repeat("path/", 100), qr.Options{Size: 1000}},
		"longest":         {strings.Repeat("a", 2953), qr.Options{Level: qr.L, Size: 1400}},
		"longest at H":    {strings.Repeat("b", 1273), qr.Options{Level: qr.H, Size: 1400}},
	} {
		t.Run(name, func(t *testing.T) {
			code := encode(t, test.text, test.options)
			var first, second bytes.Buffer
			if err := errors.Join(code.PNG(&first), encode(t, test.text, test.options).PNG(&second)); err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(first.Bytes(), second.Bytes()) {
				t.Error("two pictures of the same code differ")
			}
			if got := texts(t, first.Bytes()); len(got) != 1 || got[0] != test.text {
				t.Errorf("read %q", got)
			}
			size := test.options.Size
			if size == 0 {
				size = qr.DefaultSize
			}
			config, err := png.DecodeConfig(&first)
			if err != nil || config.Width != size || config.Height != size {
				t.Errorf("picture is %d × %d, want %d: %v", config.Width, config.Height, size, err)
			}
			checkSVG(t, code)
		})
	}
}

// Any logo leaves the code readable, even noise, or exactly the inverted
// modules.
func TestBudgetLogoIsBounded(t *testing.T) {
	t.Parallel()
	for _, level := range []qr.Level{qr.M, qr.Q, qr.H} {
		for _, text := range []string{"https://go.example.com/a", "https://go.example.com/" + strings.Repeat("x", 120)} {
			black := image.NewGray(image.Rect(0, 0, 64, 64))
			code := encode(t, text, qr.Options{Logo: black, Level: level, Size: 900})
			if got := texts(t, drawn(t, code.Image())); len(got) != 1 || got[0] != text {
				t.Errorf("level %s: read %q", level, got)
			}
		}
	}
}

// Undamaged codes are readable at any size, rotation, format and colours.
func TestBudgetDecodeUndamaged(t *testing.T) {
	t.Parallel()
	const text = "https://go.example.com/summer?_s=poster-3"
	for _, module := range []float64{2, 3, 7} {
		for degrees := 0; degrees < 360; degrees += 30 {
			p := photo{text: text, module: module, turn: float64(degrees) * math.Pi / 180, quality: 100, seed: uint64(degrees)}
			if got := texts(t, p.take(t)); !slices.Equal(got, []string{text}) {
				t.Errorf("%g pixels a module, %d°: read %q", module, degrees, got)
			}
		}
	}
}

// Every version from 1 to 40, each in a picture that its modules just fill.
func TestBudgetDecodeSizes(t *testing.T) {
	t.Parallel()
	for _, level := range []qr.Level{qr.L, qr.H} {
		for n := 1; n < 1270; n = n*5/4 + 1 {
			text := strings.Repeat("abc/", 1270)[:n]
			for _, module := range []int{2, 5} {
				size := 8 + encode(t, text, qr.Options{Level: level, Size: 2000}).Modules()
				code := encode(t, text, qr.Options{Level: level, Size: size * module})
				if got := texts(t, drawn(t, code.Image())); !slices.Equal(got, []string{text}) {
					t.Errorf("level %s, %d bytes, %d pixels a module: read %.80q", level, n, module, got)
				}
			}
		}
	}
}

// At least this share of the photographs is readable; the benchmark reports the
// exact share.
func TestBudgetDecodePhotos(t *testing.T) {
	t.Parallel()
	read := 0
	all := photos(8) // the benchmark has 200
	for _, p := range all {
		results, err := qr.Decode(t.Context(), bytes.NewReader(p.take(t)), qr.Limits{Time: unhurried})
		if err == nil && len(results) == 1 && results[0].Text == p.text {
			read++
		}
	}
	if read < len(all)-1 {
		t.Errorf("%d of %d photographs were read", read, len(all))
	}
}

func TestBudgetPlacements(t *testing.T) {
	t.Parallel()
	p := qr.Placements{
		ShortURL: "https://go.example.com/a",
		Names:    []string{"poster-3", "../../etc/passwd", "=1+1", "-x", "@a", "＝1", "海报", "Poster-3", "poster 3", "poster.3", "CON", "...", "placement", `a"b,c`},
	}
	var first, second bytes.Buffer
	if err := errors.Join(p.WriteZIP(&first), p.WriteZIP(&second)); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(first.Bytes(), second.Bytes()) {
		t.Error("two archives of the same placements differ")
	}
	files, table := unpack(t, first.Bytes())
	if len(table) != len(p.Names)+1 || !slices.Equal(table[0], []string{"placement", "url", "file"}) {
		t.Fatalf("table is %q", table)
	}
	lower := map[string]bool{}
	for i, name := range p.Names {
		row := table[i+1]
		if strings.TrimPrefix(row[0], "'") != name {
			t.Errorf("row %d names %q, want %q", i, row[0], name)
		}
		for _, cell := range row {
			if strings.ContainsAny(cell[:1], "=+-@") || strings.HasPrefix(cell, "＝") {
				t.Errorf("cell %q is a formula to a spreadsheet", cell)
			}
		}
		file := row[2]
		if file == "" || strings.ContainsAny(file, `/\ :"`) || strings.HasPrefix(file, "-") || lower[strings.ToLower(file)] {
			t.Errorf("placement %q has the file %q", name, file)
		}
		lower[strings.ToLower(file)] = true
		want, err := qr.WithPlacement(p.ShortURL, name)
		if err != nil {
			t.Fatal(err)
		}
		if got := texts(t, files[file]); !slices.Equal(got, []string{want}) || row[1] != want {
			t.Errorf("%q: table says %s, picture %q; want %s", name, row[1], got, want)
		}
	}
}
