// Package parts finds which of many texts occur in another, in one pass of an Aho–Corasick automaton (Aho and
// Corasick, "Efficient string matching", 1975). Named lists run it here, and compiled rules get its table. Unlike
// package tokens, which is made for the speed of one catalog, it takes any bytes and keeps its table small. It must not
// know what the texts mean.
package parts

import (
	"errors"
	"math"
)

// MaxBytes is how long the parts of one automaton may be together.
const MaxBytes = math.MaxUint16 - 1

// ErrTooLong says that parts are longer than MaxBytes together.
var ErrTooLong = errors.New("the parts are too long together")

// Part is a text to find, which is not empty.
type Part struct {
	Text string
	// Marks are the bits that say that it was found. Several parts may share them.
	Marks uint64
}

// Automaton finds parts. It begins in state 0. It is immutable.
type Automaton struct {
	// Column numbers the bytes that the parts tell apart, and Columns says how many there are.
	Column  [256]uint8
	Columns int
	// Next has the state after a byte, at state*Columns+column.
	Next []uint16
	// Marks has those of all parts that end in a state. States are numbered by their depth, so that the few which
	// most texts pass through lie together.
	Marks []uint64
}

// New returns the automaton for some parts. With fold, capital ASCII letters in a text count as small ones; those in
// a part then match nothing.
func New(parts []Part, fold bool) (*Automaton, error) {
	size := 0
	for _, part := range parts {
		size += len(part.Text)
	}
	if size > MaxBytes {
		return nil, ErrTooLong
	}
	a := &Automaton{}
	a.numberColumns(parts)
	a.link(a.trie(parts))
	if fold {
		for capital := byte('A'); capital <= 'Z'; capital++ {
			a.Column[capital] = a.Column[capital+'a'-'A']
		}
	}
	return a, nil
}

// numberColumns gives each byte of the parts a column, and all other bytes one together.
func (a *Automaton) numberColumns(parts []Part) {
	var used [256]bool
	for _, part := range parts {
		for i := range len(part.Text) {
			used[part.Text[i]] = true
		}
	}
	others := -1
	for b, isUsed := range used {
		if !isUsed && others >= 0 {
			a.Column[b] = uint8(others)
			continue
		}
		if !isUsed {
			others = a.Columns
		}
		a.Column[b] = uint8(a.Columns)
		a.Columns++
	}
}

// node is a place in the trie of the parts.
type node struct {
	column   uint8 // that leads here
	children []*node
	marks    uint64
	// suffix is the state of the longest proper suffix that is in the trie.
	suffix uint16
}

func (n *node) child(column uint8) *node {
	for _, child := range n.children {
		if child.column == column {
			return child
		}
	}
	child := &node{column: column}
	n.children = append(n.children, child)
	return child
}

func (a *Automaton) trie(parts []Part) *node {
	root := &node{}
	for _, part := range parts {
		at := root
		for i := range len(part.Text) {
			at = at.child(a.Column[part.Text[i]])
		}
		at.marks |= part.Marks
	}
	return root
}

// link turns the trie into the table, by depth, so that suffixes come first: a state has the transitions and marks of
// its longest suffix, and those of its own.
func (a *Automaton) link(root *node) {
	states := []*node{root}
	for state := 0; state < len(states); state++ {
		n := states[state]
		row := make([]uint16, a.Columns)
		if state > 0 {
			copy(row, a.Next[int(n.suffix)*a.Columns:])
			n.marks |= a.Marks[n.suffix]
		}
		for _, child := range n.children {
			child.suffix = row[child.column]
			row[child.column] = uint16(len(states))
			states = append(states, child)
		}
		a.Next = append(a.Next, row...)
		a.Marks = append(a.Marks, n.marks)
	}
}

// Any reports whether a part with marks occurs in a text. It does not allocate.
func (a *Automaton) Any(text []byte) bool {
	state := 0
	for _, b := range text {
		state = int(a.Next[state*a.Columns+int(a.Column[b])])
		if a.Marks[state] != 0 {
			return true
		}
	}
	return false
}
