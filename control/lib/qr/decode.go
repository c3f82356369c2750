package qr

import (
	"cmp"
	"context"
	"fmt"
	"image"
	"io"
	"math"
	"slices"
	"strings"
	"time"
)

// Kind is the type of a code's text.
type Kind string

// Kinds.
const (
	URL  Kind = "url"  // an http or https address
	Text Kind = "text" // anything else
)

// Result is one code in a picture.
type Result struct {
	Text    string         // unmodified and unchecked
	Kind    Kind           // type of Text
	Address string         // the address of a URL, trimmed; else empty
	Level   Level          // its error correction
	Corners [4]image.Point // top left, top right, bottom right, bottom left, in pixels
}

// Decode reads every code in a picture, ordered from top to bottom. It searches
// as long as limits and ctx allow. Errors wrap ErrNotPicture, ErrTooLarge or
// ErrNoCode, or are the reader's or the context's.
func Decode(ctx context.Context, r io.Reader, limits Limits) ([]Result, error) {
	picture, err := ReadPicture(r, limits)
	if err != nil {
		return nil, err
	}
	return DecodeImage(ctx, picture, limits)
}

// DecodeImage is Decode for a picture in memory.
func DecodeImage(ctx context.Context, picture image.Image, limits Limits) ([]Result, error) {
	limits = limits.withDefaults()
	end, steps := time.Now().Add(limits.Time), 0
	s := &search{limit: limits.Codes, stop: func() bool {
		steps++
		return ctx.Err() != nil || steps > minSteps && time.Now().After(end)
	}}
	const white, black = 255, 0
	full, transparent := toLuma(picture, white)
	s.run(full)
	if len(s.found) == 0 && transparent {
		full, _ = toLuma(picture, black)
		s.run(full)
	}
	if len(s.found) == 0 {
		if err := ctx.Err(); err != nil {
			return nil, fmt.Errorf("look for codes: %w", err)
		}
		return nil, fmt.Errorf("%w; take the picture from closer up, straight on and in focus", ErrNoCode)
	}
	return s.results(picture.Bounds().Min), nil
}

// minSteps is how many steps are always made, regardless of the time limit, so that a
// clear picture is read even on a busy machine. A step is short: some rows of the
// picture, or one possible position of a code.
const minSteps = 100

// search is the search for codes in one picture.
type search struct {
	limit     int
	stop      func() bool
	found     []sighting
	unmatched bool // some finder patterns belong to no code yet
}

// sighting is a decoded code, with its outline in pixels of the whole picture.
type sighting struct {
	text    string
	level   string
	outline quad
}

// Sides of the scaled pictures that are searched, in pixels.
const (
	firstSide  = 1000 // large enough for most, small enough to be quick
	coarseSide = 420
	fineSide   = 2600
	tinySide   = 700 // pictures below this are also tried at twice their size
)

// round is one combination of scale, filter and threshold to search a picture
// with.
type round struct {
	side   int // approximate side of the scaled picture; 0: twice the original size
	change change
	window int // the threshold's radius is the side divided by it; 0: one global threshold
	invert bool
}

type change uint8

const (
	asIs change = iota
	smooth
	smoother
	sharpen
)

// rounds are tried in this order, which was determined with generated
// photographs: each round is the one that reads most of the codes that the
// previous ones miss. The first ones are always made; the others only while
// nothing is found or finder patterns are unmatched.
var rounds = []round{
	{firstSide, smooth, 40, false},
	{firstSide, asIs, 5, false},
	{firstSide, smooth, 5, false},
	{firstSide, asIs, 5, true},
	{0, smoother, 40, false},
	{fineSide, asIs, 80, false},
	{coarseSide, smooth, 40, false},
	{firstSide, asIs, 0, false},
	{firstSide, asIs, 40, false},
	{firstSide, smoother, 40, false},
	{fineSide, smooth, 20, false},
	{coarseSide, smooth, 5, false},
	{0, smooth, 12, false},
	{firstSide, smooth, 40, true},
	{fineSide, asIs, 80, true},
	{fineSide, smoother, 100, false},
	{coarseSide, asIs, 10, false},
	{coarseSide, asIs, 10, true},
	{firstSide, sharpen, 5, false},
	{0, asIs, 10, true},
	{coarseSide / 2, asIs, 6, false},
	{firstSide, asIs, 0, true},
	{fineSide, sharpen, 30, false},
}

// minRounds is how many rounds are made even if every finder pattern belongs to a
// decoded code.
const minRounds = 2

func (s *search) run(full *luma) {
	if full.flat() {
		return
	}
	type scaled struct {
		picture *luma
		scale   float64
	}
	sizes := map[int]scaled{}
	made := map[string]bool{}
	for i, r := range rounds {
		if s.stop() || len(s.found) >= s.limit || i >= minRounds && len(s.found) > 0 && !s.unmatched {
			return
		}
		long := max(full.w, full.h)
		n := max(1, int(math.Round(float64(long)/float64(max(r.side, 1)))))
		if r.side == 0 {
			if long > tinySide {
				continue
			}
			n = 0
		}
		key := fmt.Sprint(n, r.change, r.window, r.invert)
		if made[key] {
			continue // the picture is small
		}
		made[key] = true
		at, ok := sizes[n]
		if !ok {
			if n == 0 {
				at = scaled{full.larger(), 2}
			} else {
				at = scaled{full.smaller(n), 1 / float64(n)}
			}
			sizes[n] = at
		}
		s.look(at.picture, at.scale, r)
	}
}

// look makes one round with a picture scaled by a factor.
func (s *search) look(picture *luma, scale float64, r round) {
	if r.invert {
		picture = picture.inverted()
	}
	grey := picture
	switch r.change {
	case smooth:
		picture = picture.smoothed(1)
	case smoother:
		picture = picture.smoothed(2)
	case sharpen:
		picture = picture.sharpened(3)
	}
	var cut *bitmap
	if r.window == 0 {
		cut = picture.global()
	} else {
		cut = picture.adaptive(max(picture.w, picture.h)/r.window+2, 3)
	}
	least := minFit * grey.contrast()
	finders := cut.finders(s.stop)
	// Each decoded code removes its finders, which may make others readable.
	for found := -1; found < len(s.found); {
		found = len(s.found)
		for _, t := range triples(s.free(finders, scale)) {
			if s.stop() || len(s.found) >= s.limit {
				return
			}
			if s.taken(t, scale) {
				continue
			}
			if read, ok := s.read(t, grey, least); ok {
				read.outline = read.outline.scaled(1 / scale)
				s.found = append(s.found, read)
			}
		}
	}
	s.unmatched = len(triples(s.free(finders, scale))) > 0
}

// free returns the finders that belong to no code yet.
func (s *search) free(finders []finder, scale float64) []finder {
	return slices.DeleteFunc(slices.Clone(finders), func(f finder) bool { return s.known(f, scale) })
}

func (s *search) known(f finder, scale float64) bool {
	return slices.ContainsFunc(s.found, func(code sighting) bool {
		return code.outline.inside(point{f.x / scale, f.y / scale})
	})
}

func (s *search) taken(t triple, scale float64) bool {
	return s.known(t.topLeft, scale) || s.known(t.topRight, scale) || s.known(t.bottomLeft, scale)
}

// A grid is considered if its fit is at least minFit of the contrast between
// the picture's dark and bright parts, and decoded if it is at least goodFit of
// the contrast between its own modules. Of the possible sizes for a triple, the
// best maxSides are tried.
const (
	minFit   = 0.12
	goodFit  = 0.35
	maxSides = 3
)

// read tries to decode a code with a triple as its corners, for the sizes that
// fit best.
func (s *search) read(t triple, picture *luma, least float64) (sighting, bool) {
	type candidate struct {
		grid *grid
		fit  float64
	}
	var grids []candidate
	for _, side := range t.sides() {
		if s.stop() {
			return sighting{}, false
		}
		g := &grid{side: side, picture: picture, known: knownModules(side)}
		if fit := g.place(t.topLeft.at(), t.topRight.at(), t.bottomLeft.at()); fit >= least {
			grids = append(grids, candidate{g, fit})
		}
	}
	slices.SortStableFunc(grids, func(a, b candidate) int { return cmp.Compare(b.fit, a.fit) })
	for _, p := range grids[:min(len(grids), maxSides)] {
		if s.stop() {
			break
		}
		fit := p.grid.refine()
		modules := p.grid.sample()
		if fit < goodFit*2*deviation(modules) {
			continue
		}
		if read, ok := readModules(modules, p.grid); ok {
			return sighting{text: read.GetText(), level: read.GetECLevel(), outline: p.grid.outline()}, true
		}
	}
	return sighting{}, false
}

// deviation is the standard deviation: half the contrast of a code.
func deviation(values []float64) float64 {
	sum, squares := 0.0, 0.0
	for _, v := range values {
		sum += v
		squares += v * v
	}
	n := float64(len(values))
	return math.Sqrt(max(0, squares/n-sum/n*sum/n))
}

func (s *search) results(origin image.Point) []Result {
	slices.SortStableFunc(s.found, func(a, b sighting) int {
		return cmp.Or(cmp.Compare(a.outline[0].y, b.outline[0].y), cmp.Compare(a.outline[0].x, b.outline[0].x))
	})
	results := make([]Result, len(s.found))
	for i, f := range s.found {
		results[i] = Result{Text: f.text}
		results[i].Kind, results[i].Address = classify(f.text)
		_ = results[i].Level.UnmarshalText([]byte(f.level)) // gozxing has the same names
		for k, p := range f.outline {
			results[i].Corners[k] = image.Pt(int(math.Round(p.x)), int(math.Round(p.y))).Add(origin)
		}
	}
	return results
}

// classify distinguishes URLs from other texts. As phones do, it takes an address after "URL:" for one, and one that
// begins with www.
func classify(text string) (Kind, string) {
	address := strings.TrimSpace(text)
	if len(address) > 4 && strings.EqualFold(address[:4], "url:") {
		address = strings.TrimSpace(address[4:])
	}
	if len(address) > 4 && strings.EqualFold(address[:4], "www.") {
		address = "http://" + address
	}
	for _, scheme := range []string{"http://", "https://"} {
		if len(address) > len(scheme) && strings.EqualFold(address[:len(scheme)], scheme) && !strings.ContainsAny(address, " \t\r\n") {
			return URL, address
		}
	}
	return Text, ""
}
