package control_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"suodi/control"
	"suodi/control/cluster"
	"suodi/control/cluster/backup"
	"suodi/control/lib/await"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
	"suodi/control/protocol/identity/rpc"
	"suodi/control/protocol/link"
	"suodi/control/state/details"
)

// testTimeout bounds every wait; nothing should come near it.
const testTimeout = 2 * time.Minute

// testCluster is a cluster of control nodes in this process.
type testCluster struct {
	t       testing.TB
	dir     string
	token   string
	secure  bool            // with certificates
	latest  uint32          // newest cluster version that the nodes support; 0: the program's
	ahead   []time.Duration // offset of each node's clock; nil: none
	backup  backup.Config
	configs []control.Config
	nodes   []*control.Server // nil: stopped
}

const clusterToken = "cluster-admin-token-0123456789abcdef"

// ports counts the ports that address has allocated.
var ports atomic.Int32

// address returns an unused listen address. It stays reserved while its node is stopped, because on
// Linux every test process has its own loopback IP address.
func address() string {
	host := "127.0.0.1"
	if pid := os.Getpid(); runtime.GOOS == "linux" {
		host = fmt.Sprintf("127.%d.%d.%d", 64+pid>>16, pid>>8&255, pid&255)
	}
	return fmt.Sprintf("%s:%d", host, 10_000+ports.Add(1))
}

// newCluster starts a cluster of n voters and waits until it is complete.
func newCluster(t testing.TB, n int, secure bool) *testCluster {
	t.Helper()
	c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken, secure: secure}
	c.found(n)
	return c
}

// found founds a cluster: it starts n nodes and waits until all are members.
func (c *testCluster) found(n int) {
	c.t.Helper()
	c.t.Cleanup(func() {
		for i, node := range c.nodes {
			if node != nil {
				c.stop(i)
			}
		}
	})
	first := filepath.Join(c.dir, "n1")
	if _, err := cluster.Init(cluster.InitConfig{Dir: first, NodeID: "n1", Voters: n, Plain: !c.secure}); err != nil {
		c.t.Fatal(err)
	}
	for i := range n {
		c.add()
		if i == 0 && n > 1 {
			c.ask(0, "POST", "/v1/links", `{"url":"https://example.org/"}`, 503) // until all voters have joined
		}
	}
	c.complete(n)
}

// add starts one more node.
func (c *testCluster) add() *control.Server {
	c.t.Helper()
	id := fmt.Sprintf("n%d", len(c.configs)+1)
	conf := control.Config{
		Dir: filepath.Join(c.dir, id), NodeID: id, API: address(), Feed: address(), Raft: address(),
		BaseURL: "https://go.example.com", Version: "test", Logger: testLogger(c.t, id), LatestVersion: c.latest,
		Heartbeat: time.Second, DrainTimeout: testTimeout, ForecastPatience: testTimeout, // test machines are busy
		Backup: c.backup,
	}
	if c.ahead != nil {
		ahead := c.ahead[len(c.configs)]
		conf.Now = func() time.Time { return time.Now().Add(ahead) }
	}
	if len(c.configs) == 0 {
		conf.Token = clusterToken
	} else if conf.Join = []string{c.configs[0].Raft}; c.secure {
		conf.Join, conf.JoinToken = []string{c.configs[0].Feed}, c.joinToken("voter")
	}
	c.configs = append(c.configs, conf)
	c.nodes = append(c.nodes, nil)
	return c.start(len(c.configs) - 1)
}

// joinToken creates a token with which one node can join.
func (c *testCluster) joinToken(role string) string {
	c.t.Helper()
	var made struct{ Token string }
	if err := json.Unmarshal([]byte(c.ask(0, "POST", "/v1/join-tokens", `{"role":"`+role+`","ttl":600}`, 201)), &made); err != nil {
		c.t.Fatal(err)
	}
	return made.Token
}

func (c *testCluster) start(i int) *control.Server {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), testTimeout)
	defer cancel()
	s, err := control.Open(ctx, c.configs[i])
	if err != nil {
		c.t.Fatal(err)
	}
	c.nodes[i] = s
	return s
}

func (c *testCluster) stop(i int) {
	c.t.Helper()
	if err := c.nodes[i].Close(); err != nil {
		c.t.Error(err)
	}
	c.nodes[i] = nil
}

// try sends a request to a node's API.
func (c *testCluster) try(i int, method, path, body string, headers ...string) (int, string, http.Header) {
	c.t.Helper()
	r, err := http.NewRequestWithContext(c.t.Context(), method, "http://"+c.configs[i].API+path, strings.NewReader(body))
	if err != nil {
		c.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+c.token)
	r.Header.Set("Content-Type", "application/json")
	for h := 0; h < len(headers); h += 2 {
		r.Header.Set(headers[h], headers[h+1])
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, err.Error(), nil
	}
	defer func() { _ = resp.Body.Close() }()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, err.Error(), nil
	}
	return resp.StatusCode, string(text), resp.Header
}

// ask is try, but fails the test on another status than the given one. It retries on 503 with the same
// idempotency key, as clients should: on a busy machine a leader may be deposed. It also retries changes
// of the cluster on 409, which they get while a slow node is considered unhealthy.
func (c *testCluster) ask(i int, method, path, body string, status int) string {
	c.t.Helper()
	var headers []string
	if method != http.MethodGet && !strings.HasSuffix(path, "tokens") && !strings.HasSuffix(path, "invitations") { // codes are shown once, so their requests accept no key
		headers = []string{"Idempotency-Key", rand.Text()}
	}
	for deadline := time.Now().Add(testTimeout); ; time.Sleep(10 * time.Millisecond) {
		got, answer, _ := c.try(i, method, path, body, headers...)
		switch {
		case got == status:
			return answer
		case got != http.StatusServiceUnavailable && (got != http.StatusConflict || !strings.HasPrefix(path, "/v1/cluster/")) || time.Now().After(deadline):
			c.t.Fatalf("node %d: %s %s: %d, want %d: %s", i+1, method, path, got, status, answer)
		}
	}
}

// signIn makes a user, and returns a function that says how a node answers their session.
func (c *testCluster) signIn(name string) (status func(i int) int) {
	c.t.Helper()
	_, code, _ := strings.Cut(c.ask(0, "POST", "/v1/invitations", `{"name":"`+name+`","role":"editor"}`, 201), "/join#")
	code, _, _ = strings.Cut(code, `"`)
	var session struct{ Token string }
	if err := json.Unmarshal([]byte(c.ask(0, "POST", "/v1/invitations/accept", `{"code":"`+code+`","password":"correct horse battery"}`, 201)), &session); err != nil {
		c.t.Fatal(err)
	}
	return func(i int) int {
		got, _, _ := c.try(i, "GET", "/v1/me", "", "Authorization", "Bearer "+session.Token)
		return got
	}
}

// clusterBody is the API's response with the cluster's status.
type clusterBody struct {
	Leader string
	Formed bool
	Nodes  []struct {
		ID      string
		Voter   bool
		Healthy bool
		Leader  bool
	}
}

func (c *testCluster) status(i int) (b clusterBody) {
	c.t.Helper()
	status, text, _ := c.try(i, "GET", "/v1/cluster", "")
	if status != 200 {
		return b
	}
	if err := json.Unmarshal([]byte(text), &b); err != nil {
		c.t.Fatal(err)
	}
	return b
}

// complete waits until the cluster has n healthy voters and accepts changes.
func (c *testCluster) complete(n int) {
	c.t.Helper()
	await.Until(c.t, "the cluster is complete", func() bool {
		for i := range c.nodes {
			if c.nodes[i] == nil {
				continue
			}
			b := c.status(i)
			voters := 0
			for _, node := range b.Nodes {
				if node.Voter && node.Healthy {
					voters++
				}
			}
			if !b.Formed || voters != n {
				return false
			}
		}
		return true
	})
}

// create creates a link through whichever node accepts it. All attempts have the same idempotency
// key, as clients should do it.
func (c *testCluster) create(first int, slug string) {
	deadline := time.Now().Add(testTimeout)
	for i := first; ; i++ {
		status, text, _ := c.try(i%len(c.configs), "POST", "/v1/links", `{"slug":"`+slug+`","url":"https://example.org/`+slug+`"}`, "Idempotency-Key", slug)
		switch {
		case status == http.StatusCreated:
			return
		case status != 0 && status != http.StatusServiceUnavailable:
			c.t.Errorf("%s: %d %s", slug, status, text)
			return
		case time.Now().After(deadline):
			c.t.Errorf("no node creates %s: %d %s", slug, status, text)
			return
		}
	}
}

// leader returns the index of the leader.
func (c *testCluster) leader() (i int) {
	c.t.Helper()
	await.Until(c.t, "a node leads", func() bool {
		for i = range c.nodes {
			if c.nodes[i] == nil {
				continue
			}
			if id := c.status(i).Leader; id != "" {
				for i = range c.configs {
					if c.configs[i].NodeID == id && c.nodes[i] != nil {
						return true
					}
				}
			}
		}
		return false
	})
	return i
}

// Any node handles any request, and a change acknowledged by one is visible on all others.
func TestClusterAnyNodeServes(t *testing.T) {
	c := newCluster(t, 3, true)
	for i := range c.nodes {
		slug := fmt.Sprintf("by-%d", i)
		c.ask(i, "POST", "/v1/links", `{"slug":"`+slug+`","url":"https://example.org/"}`, 201)
		for other := range c.nodes {
			c.ask(other, "GET", "/v1/links/go.example.com/"+slug, "", 200)
		}
	}
	// The same with concurrent requests.
	var clients sync.WaitGroup
	for client := range 12 {
		clients.Go(func() {
			for n := range 10 {
				slug := fmt.Sprintf("c%d-%d", client, n)
				c.ask(client%3, "POST", "/v1/links", `{"slug":"`+slug+`","url":"https://example.org/"}`, 201)
				c.ask((client+n)%3, "GET", "/v1/links/go.example.com/"+slug, "", 200)
			}
		})
	}
	clients.Wait()
}

// A node beyond the desired number of voters follows without a vote until a voter is removed.
func TestClusterSpareNodeFollows(t *testing.T) {
	c := newCluster(t, 3, false)
	voters := func(healthy bool) (ids []string) {
		for _, node := range c.status(0).Nodes {
			if node.Voter && (node.Healthy || !healthy) {
				ids = append(ids, node.ID)
			}
		}
		slices.Sort(ids)
		return ids
	}
	c.add()
	c.create(3, "by-the-spare")
	if got := voters(false); !slices.Equal(got, []string{"n1", "n2", "n3"}) {
		t.Fatalf("with a fourth node the voters are %v", got)
	}
	c.stop(2)
	c.ask(0, "DELETE", "/v1/cluster/nodes/n3", "", 200)
	await.Until(t, "the spare node replaces the removed voter", func() bool {
		return slices.Equal(voters(true), []string{"n1", "n2", "n4"})
	})
}

// The first node can change its address before others join, and they find it at the new one.
func TestClusterFounderMoves(t *testing.T) {
	c := newCluster(t, 1, true)
	c.stop(0)
	c.configs[0].Raft, c.configs[0].Feed = address(), address()
	c.start(0)
	c.add()
	c.create(1, "by-the-second")
	c.ask(0, "PUT", "/v1/cluster/voters", `{"voters":3}`, 200)
	c.add()
	c.complete(3)
	c.stop(0)
	c.create(1, "without-the-first")
}

// A node that was killed while it joined, when its token was already used up, completes that at its
// next start.
func TestClusterJoinAfterCrash(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, true)
	for _, id := range []string{"n2", "n3"} {
		conf := control.Config{
			Dir: filepath.Join(c.dir, id), NodeID: id, API: address(), Feed: address(), Raft: address(), BaseURL: "https://go.example.com",
			Version: "test", Logger: testLogger(t, id), Heartbeat: time.Second, DrainTimeout: testTimeout,
			Join: []string{c.configs[0].Feed}, JoinToken: c.joinToken("voter"),
		}
		refused := func(want string) {
			t.Helper()
			node, err := control.Open(t.Context(), conf)
			if err == nil {
				t.Fatal("opened", node.Close())
			}
			if !strings.Contains(err.Error(), want) {
				t.Fatalf("error %q, want %q", err, want)
			}
		}
		obstacle := filepath.Join(conf.Dir, "identity", "key.pem") // the last file of the identity that is written
		if err := os.MkdirAll(filepath.Join(obstacle, "in the way"), 0o700); err != nil {
			t.Fatal(err)
		}
		refused("key.pem")
		if err := os.RemoveAll(obstacle); err != nil {
			t.Fatal(err)
		}
		if id == "n3" { // as older programs left it
			if err := os.WriteFile(filepath.Join(conf.Dir, "node.json"), []byte(`{"format":1,"node_id":"n3","incarnation":"03"}`), 0o600); err != nil {
				t.Fatal(err)
			}
			refused("without a token")
			conf.Join, conf.JoinToken = []string{c.configs[0].Raft}, ""
		}
		c.configs, c.nodes = append(c.configs, conf), append(c.nodes, nil)
		c.start(len(c.nodes) - 1)
	}
	if nodes := c.status(0).Nodes; len(nodes) != 3 {
		t.Errorf("nodes %+v, want 3", nodes)
	}
}

// A node that has lost its state has forgotten its votes, so it does not start again, least of all as
// a new cluster.
func TestClusterNodeWithoutItsState(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, true)
	c.add()
	for i, conf := range c.configs {
		c.stop(i)
		path := filepath.Join(conf.Dir, "node.json")
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		older := strings.Replace(string(data), `"opened": true`, `"voters": 1`, 1)
		if older == string(data) {
			t.Errorf("%s does not say that the state was opened: %s", path, data)
		}
		older = regexp.MustCompile(`,\s*"checksum": "\w+"`).ReplaceAllString(older, "")
		if err := os.WriteFile(path, []byte(older), 0o600); err != nil {
			t.Fatal(err)
		}
		c.start(i) // as of an older program
		c.stop(i)
		if err := os.RemoveAll(filepath.Join(conf.Dir, "raft")); err != nil {
			t.Fatal(err)
		}
		node, err := control.Open(t.Context(), conf)
		if err == nil {
			t.Error(node.Close())
			t.Fatalf("%s started without its state", conf.NodeID)
		}
		if !strings.Contains(err.Error(), "cluster remove "+conf.NodeID) {
			t.Errorf("error %q", err)
		}
	}
}

// A link is validated against every change acknowledged before, whichever nodes handle the two
// requests.
func TestClusterChecksAgainstNewest(t *testing.T) {
	c := newCluster(t, 3, false)
	await.Until(t, "the cluster version is raised", func() bool {
		status, _, _ := c.try(0, "PUT", "/v1/trash/retention", `{"days":30}`)
		return status == http.StatusOK
	})
	for by := range c.nodes {
		for i := range c.nodes {
			c.ask(i, "POST", "/v1/links", `{"url":"https://example.org/"}`, 201) // so that the node has cached what links are validated against
		}
		for i := range c.nodes {
			name := fmt.Sprintf("d%d-%d.example", by, i)
			link := `{"domain":"` + name + `","url":"https://` + name + `.org/"}`
			c.ask(i, "POST", "/v1/links", link, 422)
			c.ask(by, "PUT", "/v1/domains/"+name, `{}`, 200)
			c.ask(i, "POST", "/v1/links", link, 201)
			c.ask(by, "PATCH", "/v1/blocklists/bad", `{"add":["`+name+`.org"]}`, 200)
			c.ask(i, "POST", "/v1/links", link, 422)
			c.ask(by, "PATCH", "/v1/blocklists/bad", `{"remove":["`+name+`.org"]}`, 200)
			c.ask(i, "POST", "/v1/links", link, 201)
		}
	}
}

// Clients without a voter's certificate are rejected on the Raft port.
func TestClusterStrangerOnRaftPort(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, true)
	conn, err := net.Dial("tcp", c.configs[0].Raft)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	if err := conn.SetDeadline(time.Now().Add(testTimeout)); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Write([]byte("SUODIND1R\x01\x00\x00\x00\x00\x00")); err != nil {
		t.Fatal(err)
	}
	answer, _ := io.ReadAll(conn)
	if len(answer) > 0 && answer[0] == 0 {
		t.Errorf("a stranger is answered %q", answer)
	}
	// A node without a token cannot join either.
	conf := c.configs[0]
	conf.Dir, conf.NodeID, conf.Token, conf.Join = filepath.Join(c.dir, "stranger"), "stranger", "", []string{conf.Raft}
	conf.API, conf.Feed, conf.Raft = address(), address(), address()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	if s, err := control.Open(ctx, conf); err == nil {
		_ = s.Close()
		t.Error("a node without a token has joined")
	}
}

// A leader that is stopped transfers leadership first and forwards requests meanwhile, so that
// changes continue during a rolling restart.
func TestClusterRollingRestart(t *testing.T) {
	c := newCluster(t, 3, false)
	anna := c.signIn("Anna")
	stop := make(chan struct{})
	var mu sync.Mutex
	acked := map[string]bool{}
	var clients sync.WaitGroup
	for client := range 3 {
		clients.Go(func() {
			for n := 0; ; n++ {
				select {
				case <-stop:
					return
				default:
				}
				slug := fmt.Sprintf("c%d-%d", client, n)
				c.create(client, slug)
				mu.Lock()
				acked[slug] = true
				mu.Unlock()
			}
		})
	}
	logs := make([]*logBuffer, len(c.nodes))
	for i := range c.nodes {
		mu.Lock()
		before := len(acked)
		mu.Unlock()
		logs[i] = c.captureLog(i)
		c.stop(i)
		c.start(i)
		c.complete(3)
		await.Until(t, "changes continue", func() bool { mu.Lock(); defer mu.Unlock(); return len(acked) > before+3 })
		await.Until(t, "people stay signed in", func() bool { return anna(i) == 200 })
	}
	close(stop)
	clients.Wait()
	for slug := range acked {
		c.ask(0, "GET", "/v1/links/go.example.com/"+slug, "", 200)
	}
	await.Until(t, "a refused change is logged with its id by the node that was asked and by the leader", func() bool {
		status, _, _ := c.try((c.leader()+1)%3, "POST", "/v1/links", `{"slug":"c0-0","url":"https://example.org/"}`, "X-Request-Id", "again.1")
		logged := 0
		for _, log := range logs {
			if log.take("request=again.1") {
				logged++
			}
		}
		return status == http.StatusConflict && logged == 2
	})
	await.Until(t, "the nodes say how long changes take, and how much disk space they have", func() bool {
		_, text, _ := c.try(0, "GET", "/v1/cluster", "")
		return strings.Count(text, `"disk_free":`) == 3 && strings.Count(text, `"commit_ms":`) == 1
	})
}

// A cluster with certificates can be restored from its backup, and other nodes can join it.
func TestClusterRestoreWithCertificates(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, true)
	c.ask(0, "POST", "/v1/links", `{"slug":"kept","url":"https://example.org/"}`, 201)
	before := c.signIn("Before")
	backup := c.ask(0, "GET", "/v1/cluster/backup", "", 200)
	c.ask(0, "POST", "/v1/links", `{"slug":"lost","url":"https://example.org/"}`, 201)
	after := c.signIn("After")
	c.stop(0)
	conf := c.configs[0]
	conf.Dir, conf.NodeID = filepath.Join(c.dir, "restored"), "n9"
	got, err := cluster.Restore(cluster.RestoreConfig{Dir: conf.Dir, NodeID: conf.NodeID, Raft: conf.Raft, From: strings.NewReader(backup)})
	if err != nil || got.Epoch != 2 || got.NodeID != "n9" {
		t.Fatalf("restored %+v, %v", got, err)
	}
	c.configs[0] = conf
	today, _ := clicks.DayOf(time.Now().UTC())
	keepClick(t, conf.Dir, today-9)
	c.start(0)
	c.ask(0, "GET", "/v1/links/go.example.com/kept", "", 200)
	c.ask(0, "GET", "/v1/links/go.example.com/lost", "", 404)
	if a, b := before(0), after(0); a != 200 || b != 401 {
		t.Errorf("sessions from before and after the backup: %d, %d", a, b)
	}
	c.add()
	await.Until(t, "the other node is healthy", func() bool {
		for _, n := range c.status(1).Nodes {
			if n.ID == "n2" && n.Healthy {
				return true
			}
		}
		return false
	})
	c.ask(1, "POST", "/v1/links", `{"slug":"new","url":"https://example.org/"}`, 201)
	await.Until(t, "the other node copies clicks of days that the state no longer has", func() bool {
		return strings.Contains(c.ask(1, "GET", "/v1/stats/clicks", "", 200), `"slug":"kept"`)
	})
}

// keepClick adds the details of a click on a day to a node's folder.
func keepClick(t *testing.T, dir string, day clicks.Day) {
	t.Helper()
	s, w := &details.Store{Dir: filepath.Join(dir, "details")}, &clicks.RowWriter{}
	row := clicks.Row{Visitor: 1}
	row.Texts[clicks.LinkTable] = w.Number(clicks.LinkTable, []byte("go.example.com\x00kept"))
	w.Add(&row)
	if err := errors.Join(s.Update(func(_ func(clicks.Day) []byte, yield func(clicks.Day, []byte, clicks.Spool, []byte) error) error {
		return yield(day, make([]byte, 17), clicks.NewSpool(), w.AppendBlock(nil))
	}), s.Keep(day+1)); err != nil {
		t.Fatal(err)
	}
}

// A backup can be tried beside the cluster that it was made of: the new cluster has the links, and
// neither shares its certificates, its ACME account or its events with the other.
func TestClusterRestoreBeside(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, true)
	c.ask(0, "POST", "/v1/links", `{"slug":"kept","url":"https://example.org/"}`, 201)
	c.ask(0, "PUT", "/v1/webhooks/shop", `{"url":"https://shop.example/events","events":["link.created"]}`, 200)
	c.ask(0, "PUT", "/v1/acme", `{"email":"ops@example.com","terms_agreed":true}`, 200)
	backup := c.ask(0, "GET", "/v1/cluster/backup", "", 200)
	conf := config(filepath.Join(c.dir, "drill"))
	conf.Token = clusterToken
	if _, err := cluster.Restore(cluster.RestoreConfig{Dir: conf.Dir, From: strings.NewReader(backup), NewCluster: true}); err != nil {
		t.Fatal(err)
	}
	drill := open(t, conf)
	ask(t, drill, "GET", "/v1/links/go.example.com/kept", "", 200)
	if got := ask(t, drill, "GET", "/v1/webhooks/shop", "", 200); !strings.Contains(got, `"paused":true`) {
		t.Errorf("its webhook would get all events twice: %s", got)
	}
	if got := ask(t, drill, "GET", "/v1/acme", "", 200); strings.Contains(got, "ops@example.com") {
		t.Errorf("it would order certificates: %s", got)
	}
	authority := func(dir string) string {
		text, err := os.ReadFile(filepath.Join(dir, "identity", "ca.pem"))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	if authority(conf.Dir) == authority(c.configs[0].Dir) {
		t.Error("both clusters have the same certificate authority")
	}
	c.ask(0, "POST", "/v1/links", `{"slug":"first-lives","url":"https://example.org/"}`, 201)
	ask(t, drill, "POST", "/v1/links", `{"slug":"second-too","url":"https://example.org/"}`, 201)
	joinEdge(t, drill)
}

// joinEdge lets an edge join, and waits until it gets links, with signatures.
func joinEdge(t *testing.T, s *control.Server) {
	t.Helper()
	var made struct{ Token string }
	if err := json.Unmarshal([]byte(ask(t, s, "POST", "/v1/join-tokens", `{"role":"edge"}`, 201)), &made); err != nil {
		t.Fatal(err)
	}
	keys, _, err := enroll.Join(t.Context(), enroll.JoinConfig{Token: made.Token, Addresses: []string{s.FeedAddress()}, Dir: t.TempDir(), Roles: []identity.Role{identity.Edge}})
	if err != nil {
		t.Fatal(err)
	}
	conn, err := grpc.NewClient("passthrough:///"+s.FeedAddress(), grpc.WithTransportCredentials(rpc.Client(keys, identity.ProtocolFeed, identity.Voter)))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	hello := &feedpb.Hello{EdgeId: keys.ID().Node, RecordFormats: []uint32{link.RecordFormat}, Signed: true}
	await.Until(t, "the edge gets its links", func() bool {
		stream, err := feedrpc.NewFeedClient(conn).Follow(t.Context())
		if err == nil {
			err = stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Hello{Hello: hello}})
		}
		if err == nil {
			_, err = stream.Recv()
		}
		return err == nil
	})
}

// testLogger returns a logger to stderr if SUODI_TEST_LOG is set.
func testLogger(_ testing.TB, node string) *slog.Logger {
	if os.Getenv("SUODI_TEST_LOG") == "" {
		return nil
	}
	return slog.New(slog.NewTextHandler(os.Stderr, nil)).With("node", node)
}
