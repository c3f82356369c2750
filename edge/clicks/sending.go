package clicks

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"suodi/control/protocol/clicks"
)

// sending is the state of sending merged windows in parts.
type sending struct {
	from  *merger
	batch *clicks.Batch // the last one; nil: none
	next  []byte        // the first sum of the next batch; nil: none
}

// nextBatch returns the next batch for the control plane; errAllSent: none. If the spool's
// position is unknown, the batch only asks for it. With any other error, the batch identifies
// the affected window.
func (s *spool) nextBatch() (*clicks.Batch, error) {
	s.mu.Lock()
	at, known := s.position, s.known
	s.mu.Unlock()
	if !known {
		return &clicks.Batch{Spool: s.id}, nil
	}
	if last := s.sending.batch; last != nil {
		switch end := last.End(); {
		case at.Compare(last.At) == 0 && (len(at.After) == 0 || at.To == last.At.To):
			return last, nil
		case len(at.After) > 0 && at.Compare(end) == 0 && at.To == end.To:
			return s.nextPart(at)
		}
	}
	s.sending = sending{}
	windows, begin, err := s.waiting(at)
	if err == nil {
		s.sending.from, err = openMerger(windows, s.codec.decoder)
	}
	if err == nil {
		err = s.skipTo(begin.After)
	}
	if err != nil {
		return s.unreadable(begin.From, err)
	}
	batch, err := s.nextPart(begin)
	batch.Gap = begin.From > at.From
	return batch, err
}

// unreadable returns the batch for a window that cannot be read: the one that begins with the
// click from, unless the error names another.
func (s *spool) unreadable(from uint64, err error) (*clicks.Batch, error) {
	s.sending = sending{}
	var window *unreadable
	if errors.As(err, &window) {
		from = window.from
	}
	return &clicks.Batch{Spool: s.id, At: clicks.Position{From: from}}, err
}

// skipTo advances to the first sum whose head is after the given one.
func (s *spool) skipTo(after []byte) (err error) {
	for {
		s.sending.next, err = s.sending.from.next()
		if err != nil || s.sending.next == nil || len(after) == 0 || bytes.Compare(headOf(s.sending.next), after) > 0 {
			return err
		}
	}
}

// nextPart returns the part of the merged windows that follows a position.
func (s *spool) nextPart(at clicks.Position) (*clicks.Batch, error) {
	batch, size := &clicks.Batch{Spool: s.id, At: at}, 0
	for s.sending.next != nil {
		if !clicks.IsRows(s.sending.next) || s.rows.Load() != rowsRefused {
			if size += len(s.sending.next); size > maxPart && len(batch.Sums) > 0 {
				break
			}
			batch.Sums = append(batch.Sums, s.sending.next)
		}
		var err error
		if s.sending.next, err = s.sending.from.next(); err != nil {
			return s.unreadable(at.From, err)
		}
	}
	batch.Last, s.sending.batch = s.sending.next == nil, batch
	return batch, nil
}

// moveTo records how far the control plane has counted. It returns how many more clicks it has
// than before, and whether it has fewer, or anything has changed.
func (s *spool) moveTo(position clicks.Position) (counted uint64, back, moved bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before, first := s.position, !s.known && s.position.From == 0
	moved = !s.known || before.Compare(position) != 0
	s.position, s.known, s.sent = position, true, position.From
	if position.From >= s.end {
		s.newest = nil
	}
	s.forgetUnsaved(before.From, position.From)
	s.saveProgress()
	switch {
	case first: // counted for another process
		return 0, false, moved
	case position.From < before.From:
		return 0, true, moved
	}
	return position.From - before.From, false, moved
}

// forgetUnsaved frees the windows between two positions that could not be written to disk: a
// restored control plane does not get them again.
func (s *spool) forgetUnsaved(from, to uint64) {
	at := func(number uint64) int {
		i, _ := slices.BinarySearchFunc(s.windows, number, func(w window, n uint64) int { return cmp.Compare(w.from, n) })
		return i
	}
	first, last := at(from), at(to)
	for i := last - 1; i >= first; i-- {
		if w := s.windows[i]; w.journal == nil {
			s.windows, s.unsaved = slices.Delete(s.windows, i, i+1), s.unsaved-len(w.sums)
		}
	}
}

// skip drops the window that begins with a click, because it cannot be sent, and returns how
// many clicks it has. 0: its journal was removed in the meantime.
func (s *spool) skip(from uint64) (lost uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, w := range s.windows {
		if w.from == from {
			if i == len(s.windows)-1 {
				s.newest = nil
			}
			s.windows, s.unsaved = slices.Delete(s.windows, i, i+1), s.unsaved-len(w.sums)
			s.saveProgress()
			return w.to - w.from
		}
	}
	return 0
}

// unsent returns how many clicks the control plane has not counted.
func (s *spool) unsent() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.clicksBetween(s.sent, s.end)
}
