package exchange

import "fmt"

// maxNesting is how many blocks of a server's configuration may be open at once.
const maxNesting = 100

var errNesting = fmt.Errorf(
	"the file has more than %d blocks within each other, or their first lines are longer than %d KiB; close them",
	maxNesting, MaxRecord>>10)

// nesting measures the open blocks of a server's configuration, which every record within them repeats.
type nesting struct {
	sizes []int // of each block's first line and those around it, in bytes
}

// enter notes that a block begins with a line of a size. An error ends the file.
func (n *nesting) enter(size int) error {
	if len(n.sizes) > 0 {
		size += n.sizes[len(n.sizes)-1]
	}
	if len(n.sizes) == maxNesting || size > MaxRecord {
		return errNesting
	}
	n.sizes = append(n.sizes, size)
	return nil
}

// leave notes that the innermost block ends, if there is one.
func (n *nesting) leave() { n.sizes = n.sizes[:max(0, len(n.sizes)-1)] }
