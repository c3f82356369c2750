package edge_test

import (
	"errors"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/edge"
	"suodi/edge/cert"
)

// hangingDisk has a Step that waits while it is frozen.
type hangingDisk struct {
	isFrozen atomic.Bool
	thawed   chan struct{}
}

func (d *hangingDisk) step(string) error {
	if d.isFrozen.Load() {
		<-d.thawed
	}
	return nil
}

func (d *hangingDisk) thaw() {
	d.isFrozen.Store(false)
	close(d.thawed)
}

// fleetSays returns what the list of edges says is wrong with one.
func fleetSays(server *edge.Server) string {
	_, _, _, trouble := server.Replica().(feed.Counter).Counts()
	return trouble
}

// While its disk hangs, an edge takes changes, answers visits, and says what is wrong.
func TestHungDisk(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		disk := &hangingDisk{thawed: make(chan struct{})}
		server := newSiteWith(t, func(c *edge.Config) { c.Dir, c.Step = dir, disk.step })
		defer server.WatchDisk()()
		time.Sleep(time.Second / 2) // between two rounds of the table's maintainer, which would wait for its mutex
		disk.isFrozen.Store(true)
		putLink(t, server, "new", func(*link.RecordFields) {})
		time.Sleep(10 * time.Second)
		if got := status(t, server, "/new"); got != http.StatusFound {
			t.Errorf("a link that was made meanwhile gets %d", got)
		}
		named := "the disk of " + dir + " does not respond"
		expectReady(t, server, http.StatusOK, named)
		if said := fleetSays(server); !strings.Contains(said, named) {
			t.Errorf("the list of edges says %q", said)
		}

		disk.thaw()
		time.Sleep(10 * time.Second)
		if said := fleetSays(server); strings.Contains(said, named) {
			t.Errorf("afterwards the list of edges says %q", said)
		}
	})
}

func TestEdgeThatCannotReadItsTableIsNotReady(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		disk := &hangingDisk{thawed: make(chan struct{})}
		server := newSiteWith(t, func(c *edge.Config) { c.Dir, c.Step = dir, disk.step })
		defer server.WatchDisk()()
		time.Sleep(time.Second / 2)
		evictTable(t, dir)
		disk.isFrozen.Store(true)
		time.Sleep(10 * time.Second)
		expectReady(t, server, http.StatusServiceUnavailable, "links that are not in memory cannot be read")
		disk.thaw()
		time.Sleep(2 * time.Second)
		expectReady(t, server, http.StatusOK, "ready")
	})
}

// evictTable takes the pages of the table's segment out of memory, on any file system, by cutting them off.
func evictTable(t *testing.T, dir string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "table", "base-*"))
	check(t, err)
	info, err := os.Stat(files[0])
	check(t, err)
	check(t, errors.Join(os.Truncate(files[0], int64(os.Getpagesize())), os.Truncate(files[0], info.Size())))
}

func TestCertificateCutShortIsShown(t *testing.T) {
	t.Parallel()
	pair := certificate(t, t.TempDir())
	server := newSiteWith(t, func(c *edge.Config) { c.TLS, c.Certificates = "127.0.0.1:0", []cert.Pair{pair} })
	whole, err := os.ReadFile(pair.Certificate)
	check(t, err)
	half := string(whole[:len(whole)/2])
	for name, text := range map[string]string{"in the certificate": half, "in its chain": string(whole) + half} {
		check(t, os.WriteFile(pair.Certificate, []byte(text), 0o600))
		if server.Reload() == nil || !strings.Contains(fleetSays(server), pair.Certificate) {
			t.Errorf("%s: the list of edges says %q", name, fleetSays(server))
		}
	}
	check(t, errors.Join(os.WriteFile(pair.Certificate, whole, 0o600), server.Reload()))
	if said := fleetSays(server); said != "" {
		t.Errorf("with a whole file the list of edges says %q", said)
	}
}

// A process that has handed over follows no feed, and may go on with a WebSocket for an hour.
func TestNotStaleAfterHandingOver(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		server := newSiteWith(t, func(c *edge.Config) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
		stop := server.WatchStaleness()
		undo := server.PretendHandover()
		time.Sleep(time.Minute)
		stop()
		undo()
		if strings.Contains(log.String(), "stale") {
			t.Errorf("the log has %s", &log)
		}
	})
}

// Writes may end in a cache while reads hang or fail.
func TestEdgeThatCanWriteButNotReadIsNotReady(t *testing.T) {
	t.Parallel()
	for name, read := range map[string]func(*hangingDisk) error{
		"hangs": func(d *hangingDisk) error { return d.step("") },
		"fails": func(*hangingDisk) error { return errors.New("input/output error") },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				disk := &hangingDisk{thawed: make(chan struct{})}
				step := func(name string) error {
					if name != "read segment" || !disk.isFrozen.Load() {
						return nil
					}
					return read(disk)
				}
				server := newSiteWith(t, func(c *edge.Config) { c.Dir, c.Step = dir, step })
				defer server.WatchDisk()()
				time.Sleep(time.Second / 2)
				evictTable(t, dir)
				disk.isFrozen.Store(true)
				time.Sleep(10 * time.Second)
				expectReady(t, server, http.StatusServiceUnavailable, "links that are not in memory cannot be read")
				disk.thaw()
				time.Sleep(2 * time.Second)
				expectReady(t, server, http.StatusOK, "ready")
			})
		})
	}
}
