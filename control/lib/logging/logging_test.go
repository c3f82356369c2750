package logging_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/lib/await"
	"suodi/control/lib/logging"
)

// TestRepeated checks that a warning or error is logged once a minute, and how often it was repeated,
// by whatever logger.
func TestRepeated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out await.Output // timers write, too
		seen := 0
		logger, err := logging.New(&out, "info", "text")
		if err != nil {
			t.Fatal(err)
		}
		expect := func(what string, want ...string) {
			t.Helper()
			synctest.Wait()
			text := out.String()
			lines := strings.Split(strings.TrimSpace(text[seen:]), "\n")
			seen = len(text)
			if len(lines) != len(want) {
				t.Fatalf("%s: %d lines, want %d:\n%s", what, len(lines), len(want), strings.Join(lines, "\n"))
			}
			for i, text := range want {
				if !strings.Contains(lines[i], text) {
					t.Errorf("%s: line %d lacks %q: %s", what, i, text, lines[i])
				}
			}
		}
		for i := range 5000 {
			logger.With("part", "raft").Error("cannot write, retrying", "error", fmt.Errorf("%06d.sst: disk full", i), "retry_in", time.Duration(i))
		}
		logger.Warn("cannot read", "node", "n1")
		logger.Warn("cannot read", "node", "n2")
		logger.Info("done")
		logger.Info("done")
		expect("at once", "000000.sst", "node=n1", "node=n2", "done", "done")
		time.Sleep(time.Minute + time.Second)
		expect("after a minute", "004999.sst: disk full\" retry_in=4.999µs times=4999")
		logger.With("part", "raft").Error("cannot write, retrying", "error", "999999.sst: disk full", "retry_in", time.Second)
		time.Sleep(time.Minute)
		expect("after another", "999999.sst: disk full\" retry_in=1s times=1")
		time.Sleep(2 * time.Minute)
		logger.With("part", "raft").Error("cannot write, retrying", "error", "000001.sst: disk full", "retry_in", time.Second)
		expect("when it was over", "000001.sst")
		time.Sleep(2 * time.Minute)
	})
}

// TestDurations checks that both formats write durations with their unit.
func TestDurations(t *testing.T) {
	t.Parallel()
	for format, want := range map[string]string{"text": "after=1.5s wait.most=2m0s", "json": `"after":"1.5s","wait":{"most":"2m0s"}`} {
		var out bytes.Buffer
		logger, err := logging.New(&out, "info", format)
		if err != nil {
			t.Fatal(err)
		}
		logger.Info("done", "after", 1500*time.Millisecond, slog.Group("wait", "most", 2*time.Minute))
		logger.Debug("not shown")
		if !strings.Contains(out.String(), want) || strings.Contains(out.String(), "not shown") {
			t.Errorf("%s: %s", format, &out)
		}
	}
}

// TestMistakes checks the errors for invalid values.
func TestMistakes(t *testing.T) {
	t.Parallel()
	for want, values := range map[string][2]string{
		`log-level "loud": must be debug, info, warn or error`: {"loud", "text"},
		`log-format "xml": must be text or json`:               {"info", "xml"},
	} {
		if _, err := logging.New(nil, values[0], values[1]); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
