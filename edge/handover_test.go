package edge_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
	"suodi/edge/lease/leasetest"
	"suodi/edge/table"
	"suodi/wasm"
)

// When a takeover fails after the new process has applied changes of domains and
// filters, the old process applies them to its visits.
func TestResumeSeesChanges(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	server, err := edge.Offline(edge.Config{Dir: dir, ID: "edge-test", Upstream: []string{"127.0.0.1:1"}})
	check(t, err)
	t.Cleanup(func() { check(t, server.Close()) })
	feedSite(t, server)
	deny := compile(t, "no", denyAll)
	hash := wasm.HashOf(deny)
	check(t, server.Release())
	other, err := table.Open(table.Config{Dir: filepath.Join(dir, "table"), Wait: func() {}})
	check(t, err)
	_, held := other.Held()
	check(t, other.Delta(&feedpb.Delta{
		Previous: feed.FromRevision(held), Revision: feed.FromRevision(link.Revision{Epoch: held.Epoch, Index: held.Index + 1}),
		Entries: []*feedpb.Entry{
			{Bucket: feed.BucketModules, Key: hash[:], Value: deny},
			{Bucket: feed.BucketChain, Value: marshal(t, &feedpb.Chain{Bindings: []*feedpb.Binding{binding("no", 1, deny)}})},
			{Bucket: feed.BucketDomains, Key: []byte("other.example"), Value: marshal(t, &feedpb.Domain{Name: "other.example"})},
		},
	}))
	check(t, other.Close())
	check(t, server.Resume())
	if got := status(t, server, "/plain"); got != fasthttp.StatusForbidden {
		t.Errorf("a visit gets %d; the filter that denies is not active", got)
	}
	v := newVisitor(t, server, "/plain", agent(t, "chrome-android"))
	v.ctx.Request.Header.SetHost("other.example")
	if v.visit(); v.ctx.Response.StatusCode() != fasthttp.StatusNotFound {
		t.Errorf("on a new domain: %d", v.ctx.Response.StatusCode())
	}
}

// handOver requests an edge's addresses like a process that takes over, and returns the
// connection when the edge has released its data.
func handOver(t *testing.T, dir string) net.Conn {
	t.Helper()
	conn, err := net.Dial("unix", filepath.Join(dir, "edge.sock"))
	check(t, err)
	t.Cleanup(func() { _ = conn.Close() }) // it may be closed already
	check(t, conn.SetDeadline(time.Now().Add(patience)))
	_, err = io.WriteString(conn, "suodi handover 1\n")
	check(t, err)
	_, err = bufio.NewReader(conn).ReadString('\n') // the sockets are discarded
	check(t, err)
	return conn
}

// messages is a log in which a test can wait for a message.
type messages chan string

func (s messages) Enabled(context.Context, slog.Level) bool { return true }
func (s messages) WithAttrs([]slog.Attr) slog.Handler       { return s }
func (s messages) WithGroup(string) slog.Handler            { return s }
func (s messages) Handle(_ context.Context, r slog.Record) error {
	select {
	case s <- r.Message:
	default: // full
	}
	return nil
}

func (s messages) await(t *testing.T, part string) {
	t.Helper()
	for timeout := time.After(patience); ; {
		select {
		case message := <-s:
			if strings.Contains(message, part) {
				return
			}
		case <-timeout:
			t.Fatalf("the log does not say %q", part)
		}
	}
}

// TestClusterTakesDirectoryBack kills a process that is taking over: its connection
// ends before its lock is released. The old process takes its directory back as soon as
// it can, and can be replaced again.
func TestClusterTakesDirectoryBack(t *testing.T) {
	dir, log := t.TempDir(), make(messages, 256)
	server := openSite(t, func(c *edge.Config) { c.Dir, c.Logger = dir, slog.New(log) })
	conn := handOver(t, dir)
	killed, err := table.Open(table.Config{Dir: filepath.Join(dir, "table"), Wait: func() {}})
	check(t, err)
	check(t, conn.Close())
	log.await(t, "without updates until")
	if r := askOnce(t, server, "/plain"); r.StatusCode != http.StatusFound {
		t.Errorf("meanwhile a visit gets %d", r.StatusCode)
	}
	check(t, killed.Close())
	log.await(t, "handover failed, continuing")
	if other, err := table.Open(table.Config{Dir: filepath.Join(dir, "table")}); !errors.Is(err, table.ErrLocked) {
		t.Fatalf("the directory was not taken back: %v, %v", err, other.Close())
	}
	next, err := edge.Open(edge.Config{
		Dir: dir, ID: "edge-test", Listen: server.Address(), Admin: server.AdminAddress(), Upstream: []string{"127.0.0.1:1"}, TakeOver: true,
	})
	check(t, err)
	t.Cleanup(func() { check(t, next.Close()) })
	<-server.HandedOver()
	if r := askOnce(t, next, "/plain"); r.StatusCode != http.StatusFound {
		t.Errorf("after the next takeover a visit gets %d", r.StatusCode)
	}
}

// TestClusterCloseWhileHandingOver checks that closing an edge does not wait for a
// process that has begun to take over.
func TestClusterCloseWhileHandingOver(t *testing.T) {
	dir := t.TempDir()
	server := openSite(t, func(c *edge.Config) { c.Dir = dir })
	handOver(t, dir)
	closed := make(chan error)
	go func() { closed <- server.Close() }()
	select {
	case err := <-closed:
		check(t, err)
	case <-time.After(patience):
		t.Fatal("Close does not return")
	}
}

// TestClusterFailsBeforeItTakesOver checks that a process that fails to start leaves
// the running one able to hand over to the next.
func TestClusterFailsBeforeItTakesOver(t *testing.T) {
	dir := t.TempDir()
	server := openSite(t, func(c *edge.Config) { c.Dir = dir })
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { check(t, taken.Close()) })
	config := edge.Config{
		Dir: dir, ID: "edge-test", Listen: server.Address(), Admin: server.AdminAddress(), Upstream: []string{"127.0.0.1:1"}, TakeOver: true,
		Relay: taken.Addr().String(),
	}
	if next, err := edge.Open(config); err == nil {
		t.Fatalf("it relays at an address that is in use: %v", next.Close())
	}
	config.Relay = ""
	next, err := edge.Open(config)
	check(t, err)
	t.Cleanup(func() { check(t, next.Close()) })
	<-server.HandedOver()
}

// A process that gets an invalid answer, or none, when it wants to take over fails with
// an error and does not affect the running one.
func TestClusterTakeOverBadAnswer(t *testing.T) {
	t.Parallel()
	for what, answer := range map[string]string{"nothing": "", "nonsense": "no\n", "missing sockets": `{"listeners":["edge"]}` + "\n"} {
		dir := t.TempDir()
		old, err := net.Listen("unix", filepath.Join(dir, "edge.sock"))
		check(t, err)
		t.Cleanup(func() { check(t, old.Close()) })
		go func() {
			conn, err := old.Accept()
			if err == nil {
				_, _ = bufio.NewReader(conn).ReadString('\n')
				_, _ = io.WriteString(conn, answer)
				_ = conn.Close()
			}
		}()
		next, err := edge.Open(edge.Config{Dir: dir, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", TakeOver: true})
		if err == nil {
			t.Errorf("%s: it has taken over, %v", what, next.Close())
		} else if !strings.Contains(err.Error(), "take over: ") {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// Visitors do not notice takeovers: visits to links with quotas are served, and load
// balancers see a ready edge, throughout.
func TestClusterTakeOverKeepsServing(t *testing.T) {
	// How each next edge serves connections: all transitions are covered.
	ways := []string{edge.IOUringAuto, edge.IOUringOff, edge.IOUringOff, edge.IOUringAuto}
	p := newPlane(t, nil)
	p.server = feed.NewServer(feed.ServerConfig{Source: p, Leaser: &leasetest.Leaser{}, Heartbeat: time.Second})
	p.listen(t, "127.0.0.1:0")
	key := link.Key{Domain: siteDomain, Slug: "gift"}.Bytes()
	p.put(link.Bucket(key), string(key), limited(t, 1<<40))
	config := patient(edge.Config{Dir: t.TempDir(), ID: "a", Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Upstream: []string{p.address}, LeaseWait: patience})
	server, err := edge.Open(config)
	check(t, err)
	config.Listen, config.Admin, config.TakeOver = server.Address(), server.AdminAddress(), true

	browser := agent(t, "chrome-android")
	get := func(client *http.Client, url string) int {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
		if err != nil {
			t.Error(err)
			return 0
		}
		request.Header.Set("User-Agent", browser)
		response, err := client.Do(request)
		if err != nil {
			t.Error(err)
			return 0
		}
		_, err = io.Copy(io.Discard, response.Body)
		if err = errors.Join(err, response.Body.Close()); err != nil {
			t.Error(err)
		}
		return response.StatusCode
	}
	newClient := func(keep bool) *http.Client {
		return &http.Client{
			Timeout: patience, Transport: &http.Transport{DisableKeepAlives: !keep},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		}
	}
	await.Until(t, "the link", func() bool { return get(newClient(false), "http://"+config.Listen+"/gift") == http.StatusFound })
	var visits atomic.Int64
	var stop atomic.Bool
	var visitors sync.WaitGroup
	for i := range 4 {
		visitors.Go(func() {
			client, url, want := newClient(i%2 == 0), "http://"+config.Listen+"/gift", http.StatusFound
			if i == 3 {
				url, want = "http://"+config.Admin+"/readyz", http.StatusOK
			}
			defer client.CloseIdleConnections()
			for !stop.Load() && !t.Failed() {
				if got := get(client, url); got != want {
					t.Errorf("%s is %d after %d visits", url, got, visits.Load())
				}
				visits.Add(1)
			}
		})
	}
	for _, config.IOUring = range ways {
		next, err := edge.Open(config)
		check(t, err)
		<-server.HandedOver()
		check(t, server.Close())
		server = next
	}
	stop.Store(true)
	visitors.Wait()
	check(t, server.Close())
	t.Logf("%d visits during %d takeovers", visits.Load(), len(ways))
}
