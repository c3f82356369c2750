package clicks_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"suodi/edge/clicks"
)

// change rewrites the files of all spools that match a pattern.
func change(t *testing.T, dir, pattern string, harm func([]byte) []byte) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*", pattern))
	if err != nil || len(names) == 0 {
		t.Fatal(names, err)
	}
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, harm(data), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// TestLostClicksAreCountedOnce checks that every click of an ended process is either sent or counted
// and logged as lost, by the first process that follows it.
func TestLostClicksAreCountedOnce(t *testing.T) {
	t.Parallel()
	const windows, each = 3, 100
	cut := func(size int) func([]byte) []byte { return func(b []byte) []byte { return b[:size] } }
	for name, test := range map[string]struct {
		pattern     string
		harm        func([]byte) []byte
		full        bool // the disk is full after the first window
		sent        bool // the control plane has all windows
		least, most uint64
	}{
		"only killed":            {},
		"a bit in the last sums": {pattern: "*.sums", harm: flipped(-20), least: each, most: each},
		"a bit in the first":     {pattern: "*.sums", harm: flipped(70), least: each, most: each},
		"a bit in the head":      {pattern: "*.sums", harm: flipped(1), least: 3 * each, most: 3 * each},
		"an empty journal":       {pattern: "*.sums", harm: cut(0), least: 3 * each, most: 3 * each},
		"a journal that is sent": {pattern: "*.sums", harm: cut(0), sent: true},
		"a truncated segment":    {pattern: "*.clicks", harm: cut(1000), least: each - 20, most: each - 1},
		"an empty segment":       {pattern: "*.clicks", harm: cut(0), least: each, most: each},
		"damaged progress":       {pattern: "progress", harm: flipped(17)},
		"a full disk":            {full: true, least: 2 * each, most: 2 * each},
		"a full disk, but sent":  {full: true, sent: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, s, away, full := t.TempDir(), newState(), !test.sent, false
			s.fail = func() (bool, bool) { return away, away }
			now := person("a").Time
			config := clicks.Config{Dir: dir, Upstream: s, Step: fullDisk(&full), Now: stoppedAt(now)}
			r := recorder(t, config)
			for window := range windows + 1 {
				for range each {
					r.Record(person("a"))
				}
				if window == windows {
					r.Look() // the last clicks are in no window yet
					break
				}
				full = test.full && window > 0
				r.Turn(t.Context())
			}
			r.ReturnToDisk()
			if test.harm != nil { // segments in shared memory would make up for their copies
				cutPower(t, r, dir)
			} else if err := r.Abandon(); err != nil {
				t.Fatal(err)
			}
			if test.harm != nil {
				change(t, dir, test.pattern, test.harm)
			}

			var log bytes.Buffer
			config.Logger, full, away = slog.New(slog.NewTextHandler(&log, nil)), false, true
			restart := func() (lost uint64) {
				r := recorder(t, config)
				r.Turn(t.Context())
				if err := r.Close(); err != nil {
					t.Error(err)
				}
				return r.Stats().Lost
			}
			lost, again := restart(), restart()
			away = false
			again += restart()
			if lost < test.least || lost > test.most || again > 0 {
				t.Errorf("%d clicks are lost, want %d to %d; %d at later starts", lost, test.least, test.most, again)
			}
			if counted := s.total(ofDomain).People; counted+lost != (windows+1)*each {
				t.Errorf("%d clicks are counted and %d lost, want %d in all", counted, lost, (windows+1)*each)
			}
			if got := strings.Count(log.String(), `msg="lost clicks"`); uint64(got) != min(lost, 1) {
				t.Errorf("the loss is logged %d times:\n%s", got, &log)
			}
		})
	}
}

// flipped changes a bit of the byte at an offset; a negative one counts from the end.
func flipped(at int) func([]byte) []byte {
	return func(b []byte) []byte {
		b[(at+len(b))%len(b)] ^= 1
		return b
	}
}

// stoppedAt returns a clock under which no window ends by itself.
func stoppedAt(unix int64) func() time.Time {
	return func() time.Time { return time.Unix(unix, 0) }
}
