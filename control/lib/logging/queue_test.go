package logging_test

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/lib/logging"
)

// frozenFile takes nothing until it is thawed.
type frozenFile struct {
	thawed chan struct{}
	lines  int
}

func (f *frozenFile) Write(p []byte) (int, error) {
	<-f.thawed
	f.lines += bytes.Count(p, []byte("\n"))
	return len(p), nil
}

func TestQueueNeitherWaitsNorGrows(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const lines = 5000
		file, dropped := &frozenFile{thawed: make(chan struct{})}, 0
		queue := logging.NewQueue(file, func(lines int) { dropped += lines })
		line := []byte(strings.Repeat("x", 1000) + "\n")
		for range lines {
			if _, err := queue.Write(line); err != nil {
				t.Fatal(err)
			}
		}
		queue.Flush(time.Second)
		close(file.thawed)
		queue.Flush(time.Second)
		if dropped < lines/2 || file.lines+dropped != lines {
			t.Errorf("%d lines are written and %d dropped, of %d", file.lines, dropped, lines)
		}
	})
}
