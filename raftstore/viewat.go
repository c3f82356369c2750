package raftstore

import (
	"context"
	"errors"
	"slices"
)

// ErrPassed says that the state is already beyond the entry at which a view was wanted.
var ErrPassed = errors.New("raftstore: the entry has been passed")

// appointment is a wish for a view at an entry that has not been applied yet.
type appointment struct {
	index  uint64
	opened chan openedView // buffers one
}

type openedView struct {
	view *View
	err  error
}

// ViewAt opens a view of the state as it is after the first entry from an index on that Applied counts, and waits
// for that entry if need be. Nodes that are asked for the same index therefore show the same state, unless one of
// them is sent a snapshot meanwhile: View.Applied tells. It returns ErrPassed if the state is beyond the index.
func (s *Store) ViewAt(ctx context.Context, index uint64) (*View, error) {
	wish := &appointment{index: index, opened: make(chan openedView, 1)}
	if err := s.fsm.makeAppointment(wish); err != nil {
		return nil, err
	}
	var err error
	select {
	case opened := <-wish.opened:
		return opened.view, opened.err
	case <-ctx.Done():
		err = ctx.Err()
	case <-s.closing:
		err = ErrClosed
	}
	return nil, errors.Join(err, s.fsm.cancelAppointment(wish))
}

func (f *fsm) makeAppointment(wish *appointment) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.at.Index > wish.index {
		return ErrPassed
	}
	f.appointments = append(f.appointments, wish)
	f.keepAppointments()
	return nil
}

// cancelAppointment withdraws a wish, and closes its view if that has just been opened.
func (f *fsm) cancelAppointment(wish *appointment) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.appointments = slices.DeleteFunc(f.appointments, func(other *appointment) bool { return other == wish })
	select {
	case opened := <-wish.opened:
		if opened.view != nil {
			return opened.view.Close()
		}
	default:
	}
	return nil
}

// keepAppointments opens the views that are due. f.mu is held, so no entry is applied meanwhile.
func (f *fsm) keepAppointments() {
	var later []*appointment
	for _, wish := range f.appointments {
		if wish.index > f.at.Index {
			later = append(later, wish)
			continue
		}
		view, err := f.store.View()
		wish.opened <- openedView{view, err}
	}
	f.appointments = later
}
