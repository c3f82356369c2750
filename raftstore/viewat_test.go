package raftstore_test

import (
	"context"
	"errors"
	"testing"

	"suodi/raftstore"
)

func TestClusterViewAt(t *testing.T) {
	t.Parallel()
	s := open(t, testConfig(t, t.TempDir()))
	_, first := apply(t, s, "set a 0")
	if _, err := s.ViewAt(t.Context(), first-1); !errors.Is(err, raftstore.ErrPassed) {
		t.Errorf("a view of the past: %v", err)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.ViewAt(ended, first+100); !errors.Is(err, context.Canceled) {
		t.Errorf("a view that nobody waits for: %v", err)
	}

	views := make(chan *raftstore.View)
	go func() {
		view, err := s.ViewAt(t.Context(), first+2)
		if err != nil {
			t.Error(err)
		}
		views <- view
	}()
	await(func() bool { return s.Appointments() == 1 })
	for i := 1; i <= 5; i++ {
		apply(t, s, "set a %d", i)
	}
	view := <-views
	defer func() { _ = view.Close() }()
	if value, _, err := view.Get([]byte("a")); err != nil || string(value) != "2" || view.Applied() != first+2 {
		t.Errorf("the view is at entry %d of %d and has %q: %v", view.Applied(), first+2, value, err)
	}
}
