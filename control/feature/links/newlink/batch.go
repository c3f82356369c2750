package newlink

import (
	"iter"

	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
)

// A batch is cut into commands by the size of its rows as sent, so that a retry is cut in the same places and finds
// the results of the first attempt. Rows may triple in size when they are normalized and still fit into a Raft entry.
const (
	maxCommandBytes = 128 << 10
	maxCommandRows  = 1000
)

// RowSize returns how many bytes a row counts for, from how many were sent and what they say.
func RowSize(sent int, fields *catalog.LinkFields) int {
	size := sent + len(fields.Filters)*link.MaxParams // The defaults of a filter's parameters may add as much.
	if fields.Template != "" {
		size += catalog.MaxTemplate / 16 // Templates seldom add more than a few hundred bytes.
	}
	return size
}

// Cut yields the range of rows of each command of a batch. It asks for the size of rows in order, and at most one row
// ahead of the range that it yields, so that callers can decode rows as late as possible.
func Cut(rows int, sizeOf func(row int) int) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		for from := 0; from < rows; {
			to := endOfCommand(from, min(rows, from+maxCommandRows), sizeOf)
			if !yield(from, to) {
				return
			}
			from = to
		}
	}
}

// endOfCommand returns the row after the last that fits into a command. The first always does.
func endOfCommand(from, limit int, sizeOf func(row int) int) int {
	size := sizeOf(from)
	for to := from + 1; to < limit; to++ {
		size += sizeOf(to)
		if size > maxCommandBytes {
			return to
		}
	}
	return limit
}
