package clicks_test

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"suodi/edge/clicks"
)

// TestFaults checks that truncating mapped segments loses only the
// clicks in them, and that later ones are counted.
func TestFaults(t *testing.T) {
	t.Parallel()
	const page = 4096
	for name, test := range map[string]struct {
		keep    int64 // remaining bytes of the segment
		noSums  bool  // journals cannot be written either
		written bool  // a visit hits the fault, not the collector
	}{
		"everything is lost when clicks are read":    {},
		"the rest is lost":                           {keep: 2 * page},
		"no journal can be written":                  {noSums: true},
		"everything is lost when a click is written": {written: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, s := t.TempDir(), newState()
			r := recorder(t, clicks.Config{Dir: dir, Upstream: s, Step: func(step string) error {
				if test.noSums && step == "window" {
					return syscall.EROFS
				}
				return nil
			}})
			const before, after = 200, 50
			for range before {
				r.Record(person("a"))
			}
			names, err := filepath.Glob(filepath.Join(sharedMemoryOf(t, dir), "*", "*.clicks"))
			if err != nil || len(names) == 0 {
				t.Fatal(names, err)
			}
			for _, name := range names {
				if err := os.Truncate(name, test.keep); err != nil {
					t.Fatal(err)
				}
			}
			if test.written {
				r.Record(person("a"))
				if dropped := r.Stats().Dropped; dropped != 1 {
					t.Errorf("%d clicks are dropped, want 1", dropped)
				}
			}
			r.Turn(t.Context())
			r.Turn(t.Context())
			first := s.total(ofDomain).People
			if first >= before || (first > 0) != (test.keep > 0) {
				t.Errorf("%d clicks of %d are counted with %d bytes left", first, before, test.keep)
			}
			if lost := r.Stats().Lost; first+lost != before {
				t.Errorf("%d clicks are counted and %d lost, want %d in all", first, lost, before)
			}
			for range after {
				r.Record(person("a"))
			}
			r.Turn(t.Context())
			if got := s.total(ofDomain).People - first; got != after {
				t.Errorf("%d clicks are counted after the fault, want %d", got, after)
			}
			if err := r.Close(); err != nil {
				t.Error(err)
			}
		})
	}
	t.Run("a segment that cannot be created", func(t *testing.T) {
		t.Parallel()
		file, err := os.Create(filepath.Join(t.TempDir(), "empty"))
		if err != nil {
			t.Fatal(err)
		}
		data, err := syscall.Mmap(int(file.Fd()), 0, page, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
		if err != nil {
			t.Fatal(err)
		}
		if clicks.BeginSegment(data) == nil {
			t.Error("it is created, want an error")
		}
		if err := syscall.Munmap(data); err != nil {
			t.Error(err)
		}
		if err := file.Close(); err != nil {
			t.Error(err)
		}
	})
}
