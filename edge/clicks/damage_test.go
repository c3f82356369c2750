package clicks_test

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"

	"suodi/control/lib/damagetest"
	"suodi/edge/clicks"
)

// killedWithClicks returns a spool with three windows, of which one is sent, and more clicks in a segment.
func killedWithClicks(t *testing.T) (config clicks.Config, s *state, recorded uint64) {
	t.Helper()
	s = newState()
	config = clicks.Config{Dir: t.TempDir(), Upstream: s, Now: stoppedAt(person("a").Time)}
	r := recorder(t, config)
	for window := range 4 {
		for range 100 {
			r.Record(person("a"))
			recorded++
		}
		s.answer(func() (bool, bool) { return window > 0, window > 0 })
		if window < 3 {
			r.Turn(t.Context())
		}
	}
	r.Look()
	r.ReturnToDisk()
	cutPower(t, r, config.Dir)
	s.answer(func() (bool, bool) { return false, false })
	return config, s, recorded
}

func expectCountedOrLost(t *testing.T, config clicks.Config, s *state, recorded uint64, damage string) {
	t.Helper()
	r := recorder(t, config)
	r.Turn(t.Context())
	check(t, r.Close())
	if counted, lost := s.total(ofDomain).People, r.Stats().Lost; counted+lost != recorded {
		t.Errorf("%s: %d clicks are counted and %d lost, of %d", damage, counted, lost, recorded)
	}
}

func TestDamagedClicksAreCountedOrLost(t *testing.T) {
	t.Parallel()
	for _, pattern := range []string{"*.clicks", "*.sums", "progress"} {
		for seed := range uint64(9) {
			config, s, recorded := killedWithClicks(t)
			file := namesIn(t, config.Dir, "*", pattern)[0]
			damage, err := damagetest.Apply(file, damagetest.Kinds()[seed%3], rand.New(rand.NewPCG(seed, 0)))
			check(t, err)
			expectCountedOrLost(t, config, s, recorded, damage)
		}
	}
}

// With a higher number for its first click, a segment's clicks would be counted once more.
func TestDamagedNumberOfASegment(t *testing.T) {
	t.Parallel()
	s := newState()
	config := clicks.Config{Dir: t.TempDir(), Upstream: s}
	r := recorder(t, config)
	r.Turn(t.Context())
	r.Record(person("a"))
	r.EndWindow(t.Context())
	r.ReturnToDisk()
	cutPower(t, r, config.Dir)
	change(t, config.Dir, "*.clicks", func(b []byte) []byte {
		binary.LittleEndian.PutUint64(b[24:], 1<<16)
		return b
	})
	expectCountedOrLost(t, config, s, 1, "the number")
}
