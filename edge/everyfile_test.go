package edge_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/lib/damagetest"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sealing"
	"suodi/edge"
	"suodi/wasm"
)

// edgeFiles are the kinds of files that an edge writes. What damage does to the contents of clicks, sales and the
// ledger of visits is tested in their packages; here they must not keep an edge from serving.
var edgeFiles = []string{
	"clicks/*/*.clicks", "clicks/*/*.sums", "clicks/*/progress", "disk-check", "filters.json", "identity/ca.pem",
	"identity/cert.pem", "identity/key.pem", "sales/*", "sealing-key", "table/base-*.tbl", "table/changes-*.log",
	"visits.jsonl",
}

// The table's files that exist only for a while have tests of their own, because they change what an edge answers.
var (
	gapsFile      = "table/incomplete"
	snapshotFiles = []string{"table/snapshot.state", "table/snapshot.tmp"}
)

// moves is how often the link /moving changes its destination.
const moves = 100

func movedTo(revision uint64) string { return fmt.Sprint("https://example.org/at-revision-", revision) }

// fullDataDir returns the data of an edge that was killed after it had written every kind of file.
func fullDataDir(t *testing.T) string {
	t.Helper()
	authority, err := identity.NewAuthority("cluster", time.Now())
	check(t, err)
	dir, _ := certify(t, authority, identity.Edge, "edge-test")
	server := newSiteWith(t, func(c *edge.Config) { c.Dir = dir })
	pass := compile(t, "let", passAll)
	hash, chain := wasm.HashOf(pass), &feedpb.Chain{Bindings: []*feedpb.Binding{binding("let", 1, pass)}}
	change(t, server,
		&feedpb.Entry{Bucket: feed.BucketModules, Key: hash[:], Value: pass},
		&feedpb.Entry{Bucket: feed.BucketChain, Value: marshal(t, chain)})
	for range moves {
		putLink(t, server, "moving", func(f *link.RecordFields) { f.Destination = movedTo(f.Revision.Index) })
	}
	server.Replica().(feed.Opener).SealingKey(bytes.Repeat([]byte{7}, sealing.KeySize))
	server.GiveLease([]byte("counted"), &feedpb.Lease{Id: 1, To: 10, ExpiresAt: time.Now().Add(time.Hour).UnixNano()})
	check(t, server.WriteOtherFiles())
	stop := server.CollectClicks()
	await.Until(t, "all kinds of files", func() bool {
		status(t, server, "/plain")
		return !slices.ContainsFunc(edgeFiles, func(pattern string) bool { return fileLike(t, dir, pattern) == "" })
	})
	stop()
	return copyOf(t, dir)
}

// fileLike returns a file that matches a pattern and is not blank; it is empty if there is none.
func fileLike(t *testing.T, dir, pattern string) string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, pattern))
	check(t, err)
	for _, name := range names {
		if data, _ := os.ReadFile(name); len(bytes.Trim(data, "\x00")) > 0 {
			return name
		}
	}
	return ""
}

// copyOf copies a data directory, and checks that it has no other kinds of files than those above.
func copyOf(t *testing.T, dir string) string {
	t.Helper()
	to, known := t.TempDir(), slices.Concat(edgeFiles, snapshotFiles, []string{gapsFile})
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return os.MkdirAll(filepath.Join(to, name), 0o700)
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		isKnown := slices.ContainsFunc(known, func(pattern string) bool {
			matches, _ := filepath.Match(pattern, name)
			return matches
		})
		if !isKnown && len(data) > 0 {
			t.Errorf("%s is missing from edgeFiles", name)
		}
		if strings.HasSuffix(name, ".clicks") { // most of it is zeros
			data = data[:min(len(data), 64<<10)]
		}
		check(t, err)
		return os.WriteFile(filepath.Join(to, name), data, 0o600)
	}))
	return to
}

// sharedLog is a log that can be read while it is written.
type sharedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *sharedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *sharedLog) has(text string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Contains(l.text.String(), text)
}

// Whichever file is damaged, an edge starts without a control plane. Its answers are those of the revision that it
// reports, or it refuses them and names the file.
func TestClusterEveryFileOfAnEdgeDamaged(t *testing.T) {
	whole := fullDataDir(t)
	for number, pattern := range edgeFiles {
		rounds := 1
		if strings.HasPrefix(pattern, "table/") {
			rounds = 4
		}
		damageCopies(t, whole, pattern, rounds, uint64(number), expectRightOrNamed)
	}
	receiving := withUnfinishedSnapshot(t, whole)
	for number, pattern := range snapshotFiles {
		damageCopies(t, receiving, pattern, 2, uint64(number), expectSnapshotRightOrRefused)
	}
	damageCopies(t, withGaps(t, whole), gapsFile, 4, 0, expectGapsUntilFilled)
}

// damageCopies damages a file in copies of a data directory, some rounds in each way.
func damageCopies(
	t *testing.T, whole, pattern string, rounds int, seed uint64, expect func(t *testing.T, dir, file string),
) {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	for _, kind := range slices.Repeat(damagetest.Kinds(), rounds) {
		t.Run(pattern+" "+string(kind), func(t *testing.T) {
			dir := copyOf(t, whole)
			file := fileLike(t, dir, pattern)
			damage, err := damagetest.Apply(file, kind, random)
			check(t, err)
			t.Log(damage)
			expect(t, dir, file)
		})
	}
}

func expectRightOrNamed(t *testing.T, dir, file string) {
	t.Helper()
	log := &sharedLog{}
	server := openEdge(t, "edge-test", func(c *edge.Config) {
		c.Dir, c.Upstream, c.Logger = dir, []string{"127.0.0.1:1"}, slog.New(slog.NewTextHandler(log, nil))
	})
	_, held := server.Replica().Held()
	want := map[string]string{"/plain": destination, "/none": ""}
	if held.Index > 2 { // the snapshot and the filter come first
		want["/moving"] = movedTo(held.Index)
	}
	for path, to := range want {
		got := askOnce(t, server, path)
		if got.StatusCode == http.StatusServiceUnavailable && strings.Contains(file, "/table/") {
			await.Until(t, "the log to name the file", func() bool { return log.has(file) })
		} else if got.Header.Get("Location") != to || to == "" && got.StatusCode != http.StatusNotFound {
			t.Errorf("%s at %s: %d to %q, want %q", path, held, got.StatusCode, got.Header.Get("Location"), to)
		}
	}
	if strings.Contains(file, "/identity/") {
		expectReady(t, server, http.StatusOK, filepath.Base(file))
		expectReady(t, server, http.StatusOK, "start the edge with --join")
	}
}

// An edge with nothing to serve has no reason to run without an identity.
func TestDamagedIdentityWithoutLinks(t *testing.T) {
	t.Parallel()
	authority, err := identity.NewAuthority("cluster", time.Now())
	check(t, err)
	dir, _ := certify(t, authority, identity.Edge, "e1")
	file := filepath.Join(dir, "identity", "cert.pem")
	check(t, os.Truncate(file, 100))
	_, err = edge.Offline(edge.Config{Dir: dir})
	if err == nil || !strings.Contains(err.Error(), file) || !strings.Contains(err.Error(), "--join") {
		t.Errorf("got %v, want the file and the way out", err)
	}
}
