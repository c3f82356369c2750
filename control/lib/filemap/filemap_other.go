//go:build !unix

package filemap

import (
	"errors"
	"os"
)

// Nodes do not run on these systems, but the program with its other commands does.

// Open maps the beginning of a file.
func Open(*os.File, int) ([]byte, error) { return nil, errors.ErrUnsupported }

// Close ends a mapping; nil: there is none.
func Close([]byte) error { return nil }
