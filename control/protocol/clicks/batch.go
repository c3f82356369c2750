package clicks

import (
	"bytes"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Spool is the ID of a file in which an edge stores and numbers its clicks. Each process
// starts new spools with random IDs, so that they are unique.
type Spool [16]byte

// NewSpool returns a new random ID.
func NewSpool() (s Spool) {
	_, _ = rand.Read(s[:]) // never returns an error
	return s
}

// String returns the ID in hexadecimal.
func (s Spool) String() string { return hex.EncodeToString(s[:]) }

// Position is the position up to which the clicks of a spool are counted. The zero
// Position means that none are.
type Position struct {
	// From is the number of the first click that is not counted, or not for all of its
	// subjects.
	From uint64
	// After is empty between windows. Within a window, which contains the clicks from From to
	// before To, it is the last head (encoded by Head.Append) whose sum is counted; later ones
	// are not.
	After []byte
	To    uint64 // 0 between windows
}

// Compare orders the positions of a spool.
func (p Position) Compare(other Position) int {
	switch {
	case p.From != other.From:
		if p.From < other.From {
			return -1
		}
		return 1
	default:
		return bytes.Compare(p.After, other.After)
	}
}

// Batch contains the aggregated clicks of a spool's window, or a part of them: parts
// are consecutive.
type Batch struct {
	Spool Spool
	// At is the position at which the batch begins. Its From and To are those of the window,
	// also in the first part; its After is the last head of the previous part, empty for the
	// first one.
	At Position
	// Last says that this is the window's last part.
	Last bool
	// Gap says that the clicks between the spool's position and At are lost, such as those
	// that an edge no longer has when a restored control plane requests them. Without it they
	// are requested.
	Gap bool
	// Sums contains encoded sums and blocks of rows in the order of their heads, all after At.After. If it
	// is empty, the window's clicks are not counted; with At.To = At.From it only
	// requests the position.
	Sums [][]byte
	// Sales contains encoded sales, in a batch without clicks. They have ids by which they count once.
	Sales [][]byte
	// Paths is an encoded feedpb.PassedPaths, in a batch without clicks. An older control plane ignores it.
	Paths []byte
}

// MaxBatch is the maximum total size of a batch's sums in bytes.
const MaxBatch = 1 << 20

// Size returns the total size of sums, sales and paths in bytes.
func (b *Batch) Size() (size int) {
	size = len(b.Paths)
	for _, part := range slices.Concat(b.Sums, b.Sales) {
		size += len(part)
	}
	return size
}

// End returns the position after the batch.
func (b *Batch) End() Position {
	if b.Last || len(b.Sums) == 0 {
		return Position{From: b.At.To}
	}
	last := b.Sums[len(b.Sums)-1]
	_, rest, err := CutHead(last)
	if err != nil {
		return b.At // Check refuses it
	}
	return Position{From: b.At.From, To: b.At.To, After: last[:len(last)-len(rest)]}
}

// Check validates a batch and returns the outlines of its sums. After an error the
// batch can never be counted.
func (b *Batch) Check() ([]Outline, error) {
	if b.At.To < b.At.From {
		return nil, fmt.Errorf("%w: its window ends before it begins: %d to %d", ErrMalformed, b.At.From, b.At.To)
	}
	if b.Size() > MaxBatch {
		return nil, fmt.Errorf("%w: it is larger than %d bytes", ErrMalformed, MaxBatch)
	}
	sums, last := make([]Outline, 0, len(b.Sums)), b.At.After
	for _, encoded := range b.Sums {
		if len(encoded) > MaxSum {
			return nil, fmt.Errorf("%w: a sum is larger than %d bytes", ErrMalformed, MaxSum)
		}
		sum, err := Look(encoded)
		if err != nil && !errors.Is(err, errRows) { // those only lower the coverage
			return nil, err
		}
		if bytes.Compare(last, sum.Place) >= 0 {
			return nil, fmt.Errorf("%w: sums are not in order", ErrMalformed)
		}
		if sum.most > b.At.To-b.At.From {
			return nil, fmt.Errorf("%w: it counts more clicks than the window has", ErrMalformed)
		}
		sums, last = append(sums, sum), sum.Place
	}
	return sums, nil
}

// Receipt answers a batch.
type Receipt struct {
	// Position is the position up to which the spool is counted. If it is not the batch's end,
	// the edge continues from there: an earlier position requests clicks again. It can be
	// within a window, which must then be aggregated as before, from Position.From to
	// Position.To.
	Position Position
	// Window is how long the edge should aggregate clicks before it sends them; 0: unchanged. Windows
	// end when cluster time is a multiple of it, so that those of several edges can be combined.
	Window time.Duration
	// Rows says that the control plane accepts rows of clicks among the sums.
	Rows bool
	// Refused says why the batch can never be counted; empty: it can. The edge sends it again
	// without sums, counts its clicks as lost and reports that.
	Refused string
	// Sales is how many of the batch's sales were accepted: none by a control plane that is too old.
	Sales int
}

// The shortest and the longest window.
const (
	MinWindow = time.Second
	MaxWindow = time.Minute
)
