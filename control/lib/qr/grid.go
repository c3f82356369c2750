package qr

import "math"

// point is a position in a picture, in pixels; the centre of the first pixel is
// 0.5.
type point struct{ x, y float64 }

func (p point) plus(q point, times float64) point { return point{p.x + times*q.x, p.y + times*q.y} }
func (p point) minus(q point) point               { return point{p.x - q.x, p.y - q.y} }
func (p point) length() float64                   { return math.Hypot(p.x, p.y) }
func (p point) cross(q point) float64             { return p.x*q.y - p.y*q.x }

// quad is a perspective: the corners of a code's inner square, three of which
// are the centres of its finder patterns. Top left, top right, bottom right,
// bottom left.
type quad [4]point

// projection maps the unit square to a quad (Heckbert, Fundamentals of Texture
// Mapping and Image Warping, 1989, 2.2.3).
type projection struct{ a, b, c, d, e, f, g, h float64 }

func (q quad) projection() projection {
	s := point{q[0].x - q[1].x + q[2].x - q[3].x, q[0].y - q[1].y + q[2].y - q[3].y}
	d1, d2 := q[1].minus(q[2]), q[3].minus(q[2])
	det := d1.cross(d2)
	g, h := s.cross(d2)/det, d1.cross(s)/det
	return projection{
		q[1].x - q[0].x + g*q[1].x, q[3].x - q[0].x + h*q[3].x, q[0].x,
		q[1].y - q[0].y + g*q[1].y, q[3].y - q[0].y + h*q[3].y, q[0].y,
		g, h,
	}
}

func (p *projection) at(u, v float64) (x, y float64) {
	w := p.g*u + p.h*v + 1
	return (p.a*u + p.b*v + p.c) / w, (p.d*u + p.e*v + p.f) / w
}

// grid is a code's modules laid over a picture.
type grid struct {
	side    int
	picture *luma
	corners quad
	known   []known
}

// inner maps a module's coordinate to the unit square.
func (g *grid) inner(v float64) float64 { return (v - 3.5) / float64(g.side-7) }

// spots are positions in the unit square that are light, or dark, in every code
// of a size.
type spots struct{ light, dark []point }

// spots returns the centre of every n-th known module or, with a spread in
// modules, four positions around it, which show how well it is centred.
func (g *grid) spots(n int, spread float64) (s spots) {
	offsets := []point{{-spread, -spread}, {spread, -spread}, {-spread, spread}, {spread, spread}}
	if spread == 0 {
		offsets = offsets[:1]
	}
	for i := 0; i < len(g.known); i += n {
		m, to := g.known[i], &s.light
		if m.dark {
			to = &s.dark
		}
		for _, o := range offsets {
			*to = append(*to, point{g.inner(m.x + o.x), g.inner(m.y + o.y)})
		}
	}
	return s
}

// fit returns how much brighter the picture is at the light spots than at the
// dark ones, in grey levels, if the corners are at q.
func (g *grid) fit(q quad, s spots) float64 {
	p := q.projection()
	return g.mean(&p, s.light) - g.mean(&p, s.dark)
}

func (g *grid) mean(p *projection, spots []point) float64 {
	sum := 0.0
	for _, s := range spots {
		sum += g.picture.at(p.at(s.x, s.y))
	}
	return sum / float64(len(spots))
}

// place sets the corners for a code without perspective, three of which are the
// centres of finder patterns, and moves the fourth to where the grid fits best.
// It returns the fit.
func (g *grid) place(topLeft, topRight, bottomLeft point) float64 {
	n := 1
	if len(g.known) > 500 {
		n = 7 // a part of them is enough
	}
	middles := g.spots(n, 0)
	steps := float64(g.side - 7)
	across, down := topRight.minus(topLeft), bottomLeft.minus(topLeft)
	square := topRight.plus(down, 1)
	g.corners = quad{topLeft, topRight, square, bottomLeft}
	best := g.fit(g.corners, middles)
	// Perspective moves the corner by up to a quarter of the side.
	reach := math.Min(math.Ceil(0.25*steps), 14)
	for i := -reach; i <= reach; i++ {
		for j := -reach; j <= reach; j++ {
			q := g.corners
			q[2] = square.plus(across, i/steps).plus(down, j/steps)
			if f := g.fit(q, middles); f > best {
				best, g.corners = f, q
			}
		}
	}
	return best
}

// refine moves all corners while that improves the fit, and returns the fit.
func (g *grid) refine() float64 {
	across, down := g.corners[1].minus(g.corners[0]), g.corners[3].minus(g.corners[0])
	unit := (across.length() + down.length()) / 2 / float64(g.side-7)
	around := g.spots(1, 0.25)
	best := g.fit(g.corners, around)
	for step := unit / 2; step > unit/20; step /= 2 {
		for range 3 {
			before := best
			for corner := range g.corners {
				for _, move := range []point{{step, 0}, {-step, 0}, {0, step}, {0, -step}} {
					q := g.corners
					q[corner] = q[corner].plus(move, 1)
					if f := g.fit(q, around); f > best {
						best, g.corners = f, q
					}
				}
			}
			if best == before {
				break
			}
		}
	}
	return best
}

// sample returns the brightness of each module, by row: the mean of nine points
// around its middle.
func (g *grid) sample() []float64 {
	p := g.corners.projection()
	modules := make([]float64, g.side*g.side)
	const apart = 0.22
	for i := range modules {
		sum := 0.0
		for k := range 9 {
			x, y := p.at(g.inner(float64(i%g.side)+0.5+float64(k%3-1)*apart), g.inner(float64(i/g.side)+0.5+float64(k/3-1)*apart))
			sum += g.picture.at(x, y)
		}
		modules[i] = sum / 9
	}
	return modules
}

// outline returns the corners of the whole code.
func (g *grid) outline() (q quad) {
	p := g.corners.projection()
	low, high := g.inner(0), g.inner(float64(g.side))
	for i, c := range [4]point{{low, low}, {high, low}, {high, high}, {low, high}} {
		q[i].x, q[i].y = p.at(c.x, c.y)
	}
	return q
}

// inside reports whether a point is in the quad, which is convex and clockwise
// in pictures.
func (q quad) inside(p point) bool {
	for i := range q {
		if q[(i+1)%4].minus(q[i]).cross(p.minus(q[i])) < 0 {
			return false
		}
	}
	return true
}

// scaled returns the quad in a picture of another size.
func (q quad) scaled(factor float64) quad {
	for i := range q {
		q[i] = point{q[i].x * factor, q[i].y * factor}
	}
	return q
}
