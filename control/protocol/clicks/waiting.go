package clicks

import "bytes"

// Waiting contains an edge's clicks on some subjects in a window that it has not sent yet, or that
// the control plane may not have counted completely.
type Waiting struct {
	Spool    Spool
	From, To uint64   // numbers of the window's first click, and after its last
	Sums     [][]byte // encoded, unordered
}

// Uncounted returns the sums that are missing in a state that has counted the spool up to a
// position.
func (w *Waiting) Uncounted(at Position) [][]byte {
	switch {
	case w.From < at.From:
		return nil // positions are between windows
	case len(at.After) == 0 || w.From >= at.To:
		return w.Sums
	}
	var behind [][]byte
	for _, sum := range w.Sums {
		if bytes.Compare(sum[:min(len(sum), len(at.After))], at.After) > 0 {
			behind = append(behind, sum)
		}
	}
	return behind
}

// Key returns the encoded subject: an encoded head without the day.
func (s Subject) Key() string { return string(Head{Subject: s}.Append(nil)[dayLength:]) }

// ParseSubject is the inverse of Subject.Key.
func ParseSubject(key string) (Subject, error) {
	head, rest, err := CutHead(append(make([]byte, dayLength), key...))
	if err == nil && len(rest) > 0 {
		err = ErrMalformed
	}
	return head.Subject, err
}

// dayLength is the length of the day at the beginning of encoded heads.
const dayLength = 2
