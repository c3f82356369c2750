package control_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/lib/await"
)

// trash creates a link and deletes it.
func (c *testCluster) trash(slug string) {
	c.t.Helper()
	c.ask(0, "POST", "/v1/links", `{"slug":"`+slug+`","url":"https://example.org/"}`, http.StatusCreated)
	c.ask(0, "DELETE", "/v1/links/go.example.com/"+slug, "", http.StatusNoContent)
}

func (c *testCluster) inTrash(slug string) bool {
	c.t.Helper()
	return strings.Contains(c.ask(0, "GET", "/v1/trash", "", http.StatusOK), `"slug":"`+slug+`"`)
}

// captureLog returns a buffer for a node's log from its next start on.
func (c *testCluster) captureLog(i int) *logBuffer {
	log := &logBuffer{}
	c.configs[i].Logger = slog.New(slog.NewTextHandler(log, nil))
	return log
}

// logBuffer is a log in memory.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logBuffer) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

// await waits until a text is logged, and clears the log.
func (l *logBuffer) await(t *testing.T, text string) {
	t.Helper()
	await.Until(t, "the node logs "+text, func() bool { return l.take(text) })
}

// take reports whether a text is logged, and clears the log if it is.
func (l *logBuffer) take(text string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	found := strings.Contains(l.text.String(), text)
	if found {
		l.text.Reset()
	}
	return found
}

// Links are purged from the trash when the retention time is over and not before, and not because
// the clock of the only voter jumps.
func TestClusterTrashIsPurged(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken}
	c.found(1)
	c.configs[0].Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	c.configs[0].TrashEvery = 10 * time.Millisecond
	log := c.captureLog(0)
	restart := func(down time.Duration) {
		c.stop(0)
		ahead.Add(int64(down))
		c.start(0)
	}
	restart(0)
	c.trash("old")
	restart(20 * time.Hour)
	c.trash("new")
	c.ask(0, "PUT", "/v1/trash/retention", `{"days":1}`, http.StatusOK)
	restart(5 * time.Hour)
	await.Until(t, "the old link is purged", func() bool {
		if !c.inTrash("new") {
			t.Fatal("the new link is purged")
		}
		return !c.inTrash("old")
	})

	ahead.Add(int64(400 * 24 * time.Hour)) // the clock jumps
	log.await(t, "nothing is deleted until this node's clock is confirmed: it jumped")
	if !c.inTrash("new") {
		t.Error("links are purged because the clock jumped")
	}
	restart(0)
	log.await(t, "nothing is deleted until this node's clock is confirmed: it jumped")
	if !c.inTrash("new") {
		t.Error("links are purged after a restart with a clock that had jumped")
	}
}

// A leader whose clock is ahead of the other voters' purges nothing.
func TestClusterTrashWithWrongClock(t *testing.T) {
	var ahead atomic.Int64
	c := newCluster(t, 3, false)
	c.stop(0)
	c.configs[0].Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	c.configs[0].TrashEvery = 10 * time.Millisecond
	log := c.captureLog(0)
	c.start(0)
	c.complete(3)
	c.trash("kept")
	c.ask(0, "PUT", "/v1/trash/retention", `{"days":30}`, http.StatusOK)
	c.ask(0, "POST", "/v1/cluster/leader", `{"node":"n1"}`, http.StatusOK)
	ahead.Store(int64(400 * 24 * time.Hour))
	log.await(t, "this node's clock differs from the cluster's time")
	await.Until(t, "another node leads", func() bool { return c.leader() != 0 })
	if !c.inTrash("kept") {
		t.Error("links are purged because of one wrong clock")
	}
}
