package e2e_test

import (
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"suodi/control/lib/await"
)

// nodes is a cluster of control nodes, each a process of its own.
type nodes struct {
	t       *testing.T
	dir     string
	list    []*controlNode
	program builder
	flags   []string // more flags for all
}

// controlNode is a control node, with addresses and data that survive restarts.
type controlNode struct {
	*cluster // a client of its API
	id       string
	raft     string
	process  *process // nil: not running
}

// newNodes creates a cluster of three voters and waits until it is complete.
func newNodes(t *testing.T) *nodes { return newNodesOf(t, program) }

// newNodesOf is newNodes with the programs of a builder.
func newNodesOf(t *testing.T, program builder) *nodes {
	t.Helper()
	n := &nodes{t: t, dir: t.TempDir(), program: program}
	for range 3 {
		n.add("")
	}
	n.complete(3)
	return n
}

// add starts another node; data is its folder if that exists already.
func (n *nodes) add(data string) *controlNode {
	n.t.Helper()
	id := fmt.Sprintf("n%d", len(n.list)+1)
	if data == "" {
		data = filepath.Join(n.dir, id)
	}
	node := &controlNode{
		cluster: &cluster{t: n.t, dir: data, api: "http://" + freeAddress(n.t), feed: freeAddress(n.t)}, id: id, raft: freeAddress(n.t),
	}
	n.list = append(n.list, node)
	n.start(node)
	return node
}

func (n *nodes) start(node *controlNode) {
	n.t.Helper()
	args := []string{
		"serve", "--data", node.dir, "--api", strings.TrimPrefix(node.api, "http://"), "--feed", node.feed, "--raft", node.raft,
		"--base-url", "http://" + domain, "--log-level", "warn",
	}
	args = append(args, n.flags...)
	var env []string
	if node == n.list[0] {
		args = append(args, "--voters", "3", "--plain", "yes", "--node-id", node.id)
		env = append(env, "SUODI_TOKEN="+token)
	} else {
		args = append(args, "--join", n.list[0].raft, "--node-id", node.id)
	}
	node.process = launch(n.t, env, n.program(n.t, "suodi"), args...)
}

// running returns the running nodes.
func (n *nodes) running() (list []*controlNode) {
	for _, node := range n.list {
		if node.process != nil {
			list = append(list, node)
		}
	}
	return list
}

// clusterStatus is the cluster's status in a response of the API.
type clusterStatus struct {
	ID     string
	Epoch  int
	Leader string
	Formed bool
	Nodes  []struct {
		ID             string
		Voter, Healthy bool
	}
}

// complete waits until every running node sees n healthy voters.
func (n *nodes) complete(voters int) {
	n.t.Helper()
	await.Until(n.t, fmt.Sprintf("the cluster has %d healthy voters", voters), func() bool {
		for _, node := range n.running() {
			var s clusterStatus
			if r := node.try(http.MethodGet, "/v1/cluster", "", nil, &s); r.err != nil || r.status != http.StatusOK || !s.Formed {
				return false
			}
			healthy := 0
			for _, other := range s.Nodes {
				if other.Voter && other.Healthy {
					healthy++
				}
			}
			if healthy != voters {
				return false
			}
		}
		return true
	})
}

// leader waits until a node reports itself as leader.
func (n *nodes) leader() (leader *controlNode) {
	n.t.Helper()
	await.Until(n.t, "a node leads", func() bool {
		for _, node := range n.running() {
			var s clusterStatus
			if r := node.try(http.MethodGet, "/v1/cluster", "", nil, &s); r.err == nil && r.status == http.StatusOK && s.Leader == node.id {
				leader = node
				return true
			}
		}
		return false
	})
	return leader
}

// writers create links through any node that accepts them, until finish is called. Retries of a link use
// the same idempotency key.
type writers struct {
	n    *nodes
	stop chan struct{}
	wg   sync.WaitGroup

	mu    sync.Mutex
	acked map[string]bool
	last  time.Time // of an acknowledgement
	gap   time.Duration
}

func (n *nodes) write(clients int) *writers {
	w := &writers{n: n, stop: make(chan struct{}), acked: map[string]bool{}, last: time.Now()}
	apis := make([]string, len(n.list))
	for i, node := range n.list {
		apis[i] = node.api
	}
	for c := range clients {
		w.wg.Go(func() {
			pause := time.NewTicker(10 * time.Millisecond)
			defer pause.Stop()
			for i := 0; ; i++ {
				select {
				case <-w.stop:
					return
				case <-pause.C:
				}
				w.create(apis, c+i, fmt.Sprintf("w%d-%d", c, i))
			}
		})
	}
	return w
}

func (w *writers) create(apis []string, first int, slug string) {
	deadline := time.Now().Add(patience)
	for try := first; time.Now().Before(deadline); try++ {
		body := fmt.Sprintf(`{"slug":%q,"url":%q}`, slug, target+"-"+slug)
		request, err := http.NewRequest(http.MethodPost, apis[try%len(apis)]+"/v1/links", strings.NewReader(body))
		if err != nil {
			w.n.t.Error(err)
			return
		}
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Authorization", "Bearer "+token)
		request.Header.Set("Idempotency-Key", slug)
		response, err := client.Do(request)
		if err != nil {
			time.Sleep(5 * time.Millisecond) // the node is down; the next one is tried
			continue
		}
		_ = response.Body.Close() // only its status matters
		switch response.StatusCode {
		case http.StatusCreated:
			w.mu.Lock()
			now := time.Now()
			w.acked[slug] = true
			w.gap = max(w.gap, now.Sub(w.last))
			w.last = now
			w.mu.Unlock()
			return
		case http.StatusServiceUnavailable:
		default:
			w.n.t.Errorf("link %s: %s", slug, response.Status)
			return
		}
	}
	w.n.t.Errorf("link %s was never accepted", slug)
}

func (w *writers) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.acked)
}

// more waits until some more links were acknowledged.
func (w *writers) more(n int) {
	w.n.t.Helper()
	before := w.count()
	await.Until(w.n.t, "links are created", func() bool { return w.count() >= before+n })
}

func (w *writers) finish() []string {
	close(w.stop)
	w.wg.Wait()
	return slices.Sorted(maps.Keys(w.acked))
}

// has checks that a node has every link.
func (node *controlNode) has(slugs []string) {
	node.t.Helper()
	for _, slug := range slugs {
		var m made
		if r := node.call(http.MethodGet, "/v1/links/"+domain+"/"+slug, nil, &m); r.status != http.StatusOK || m.URL != target+"-"+slug {
			node.t.Errorf("node %s: acknowledged link %s: %d %s", node.id, slug, r.status, r.body)
		}
	}
}

// TestClusterLeaderKilled repeatedly kills the leader under writes, while an edge follows another node: no
// node or edge may lack an acknowledged link.
func TestClusterLeaderKilled(t *testing.T) {
	t.Parallel()
	n := newNodes(t)
	w := n.write(3)
	for range 2 {
		w.more(20)
		leader := n.leader()
		leader.process.kill()
		leader.process = nil
		w.more(20)
		n.start(leader)
		n.complete(3)
	}
	slugs := w.finish()
	t.Logf("%d links, longest time without an acknowledgement %s", len(slugs), w.gap)
	for _, node := range n.list {
		node.has(slugs)
	}
	// An edge that follows one node has the links created through another.
	c := n.list[2].cluster
	c.edge, c.admin = freeAddress(t), freeAddress(t)
	c.node = launch(t, nil, program(t, "suodi-edge"), "--data", filepath.Join(n.dir, "edge"), "--listen", c.edge,
		"--admin", c.admin, "--upstream", c.feed, "--id", "edge-1", "--log-level", "warn")
	c.awaitFeed()
	n.list[0].link(fields{"slug": "late", "url": target + "-late"})
	c.comesToServe(t, append(slugs, "late"))
}

// TestClusterRollingRestart restarts every node under writes: no write may fail permanently.
func TestClusterRollingRestart(t *testing.T) {
	t.Parallel()
	n := newNodes(t)
	w := n.write(3)
	for _, node := range n.list {
		w.more(10)
		node.process.signal(syscall.SIGTERM)
		if code := node.process.exit(); code != 0 {
			t.Errorf("node %s ended with %d: %s", node.id, code, node.process.log())
		}
		node.process = nil
		w.more(10)
		n.start(node)
		n.complete(3)
	}
	slugs := w.finish()
	t.Logf("%d links, longest time without an acknowledgement %s", len(slugs), w.gap)
	for _, node := range n.list {
		node.has(slugs)
	}
}

// signIn makes an owner with a password, or signs them in again, and returns the session's token.
func (c *cluster) signIn(again bool) string {
	c.t.Helper()
	var invitation, session struct{ URL, Token string }
	const password = "quiet lantern 7"
	if again {
		c.want(http.StatusCreated, c.try(http.MethodPost, "/v1/sessions", "", fields{"user": "Mia", "password": password}, &session))
		return session.Token
	}
	c.want(http.StatusCreated, c.try(http.MethodPost, "/v1/invitations", "", fields{"name": "Mia", "role": "owner"}, &invitation))
	_, code, _ := strings.Cut(invitation.URL, "#")
	c.want(http.StatusCreated, c.try(http.MethodPost, "/v1/invitations/accept", "", fields{"code": code, "password": password}, &session))
	return session.Token
}

// as returns what the API answers to a session.
func (c *cluster) as(session string) int {
	c.t.Helper()
	request, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet, c.api+"/v1/me", nil)
	must(c.t, err)
	request.Header.Set("Authorization", "Bearer "+session)
	response, err := client.Do(request)
	must(c.t, err)
	must(c.t, response.Body.Close())
	return response.StatusCode
}

// TestClusterDisaster loses two of three nodes and recovers with one, then loses all and restores a backup. Who
// was signed in stays so, unless the backup is older.
func TestClusterDisaster(t *testing.T) {
	t.Parallel()
	n := newNodesOf(t, plainProgram)
	w := n.write(2)
	w.more(30)
	slugs := w.finish()
	file := filepath.Join(n.dir, "backup")
	suodi := func(args ...string) {
		t.Helper()
		p := launchTool(t, []string{"SUODI_TOKEN=" + token, "SUODI_ADDR=" + n.list[1].api}, plainProgram(t, "suodi"), args...)
		if p != "" {
			t.Fatalf("suodi %s: %s", strings.Join(args, " "), p)
		}
	}
	early := n.list[0].signIn(false)
	suodi("cluster", "backup", file)
	late := n.list[1].signIn(true)
	var before clusterStatus
	n.list[0].want(http.StatusOK, n.list[0].call(http.MethodGet, "/v1/cluster", nil, &before))
	for _, node := range n.list {
		node.process.kill()
		node.process = nil
	}
	check := func(node *controlNode) {
		t.Helper()
		node.has(slugs)
		var after clusterStatus
		node.want(http.StatusOK, node.call(http.MethodGet, "/v1/cluster", nil, &after))
		if after.ID != before.ID || after.Epoch != before.Epoch+1 {
			t.Errorf("cluster %s epoch %d became %s epoch %d", before.ID, before.Epoch, after.ID, after.Epoch)
		}
		node.want(http.StatusCreated, node.call(http.MethodPost, "/v1/links", fields{"url": target}, nil))
	}
	// The survivor.
	survivor := n.list[2]
	suodi("cluster", "recover", "--data", survivor.dir)
	n.start(survivor)
	check(survivor)
	if a, b := survivor.as(early), survivor.as(late); a != http.StatusOK || b != http.StatusOK {
		t.Errorf("the survivor answers sessions with %d and %d", a, b)
	}
	// The backup.
	restored := filepath.Join(n.dir, "restored")
	raft := freeAddress(t)
	// A restore that is killed leaves data that no node starts with, and can be repeated.
	said := launchTool(t, []string{"SUODI_FAILPOINTS=swap restored done=kill"}, plainProgram(t, "suodi"), "cluster", "restore", file, "--data", restored)
	if !strings.Contains(said, "killed") {
		t.Fatalf("restoring was not killed: %s", said)
	}
	if said := launchTool(t, nil, plainProgram(t, "suodi"), "serve", "--data", restored); !strings.Contains(said, "was interrupted") {
		t.Fatalf("half a backup is served: %s", said)
	}
	suodi("cluster", "restore", file, "--data", restored, "--raft", raft, "--node-id", "n4")
	fourth := &controlNode{cluster: &cluster{t: t, dir: restored, api: "http://" + freeAddress(t), feed: freeAddress(t)}, id: "n4", raft: raft}
	n.list = append(n.list, fourth)
	n.start(fourth)
	check(fourth)
	if a, b := fourth.as(early), fourth.as(late); a != http.StatusOK || b != http.StatusUnauthorized {
		t.Errorf("after the restore, sessions from before and after the backup get %d and %d", a, b)
	}
	fourth.signIn(true)
	// A node from before the restore cannot rejoin with its old data.
	n.start(n.list[1])
	r := n.list[1].try(http.MethodGet, "/v1/links", "", nil, nil)
	if r.err == nil && r.status != http.StatusServiceUnavailable {
		t.Errorf("a node from before the restore answers %d", r.status)
	}
}

// TestClusterNodeRemoved removes a running node and a stopped one: each must notice and exit, also when it is
// started again.
func TestClusterNodeRemoved(t *testing.T) {
	t.Parallel()
	n := newNodesOf(t, plainProgram)
	first, running, stopped := n.list[0], n.list[1], n.list[2]
	ended := func(node *controlNode) {
		t.Helper()
		if code := node.process.exit(); code != 3 || !strings.Contains(node.process.log(), "was removed from its cluster") {
			t.Errorf("removed node %s ended with %d: %s", node.id, code, node.process.log())
		}
		if said := launchTool(t, nil, plainProgram(t, "suodi"), "serve", "--data", node.dir); !strings.Contains(said, "exit status 3") {
			t.Errorf("removed node %s, started again: %s", node.id, said)
		}
		node.process = nil
	}
	remove := func(node *controlNode) {
		t.Helper()
		await.Until(t, "node "+node.id+" is removed", func() bool {
			return first.call(http.MethodDelete, "/v1/cluster/nodes/"+node.id, nil, nil).status == http.StatusOK
		})
	}
	stopped.process.kill()
	remove(stopped)
	n.start(stopped)
	ended(stopped)
	remove(running)
	ended(running)
	n.complete(1)
	first.want(http.StatusCreated, first.call(http.MethodPost, "/v1/links", fields{"url": target}, nil))
}
