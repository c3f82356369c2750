package e2e_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"suodi/control/lib/await"
)

// clusterCommands returns the commands in the manual's example of a cluster: those that start one, and those that
// replace a node.
func clusterCommands(t *testing.T) (start, replace []string) {
	t.Helper()
	cluster, err := os.ReadFile("../../control/manual/cluster.md")
	must(t, err)
	emergencies, err := os.ReadFile("../../control/manual/emergencies.md")
	must(t, err)
	_, lostDisk, _ := strings.Cut(string(emergencies), "\n## When a node's disk is lost\n")
	lostDisk, _, _ = strings.Cut(lostDisk, "\n## ")
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(string(cluster)+lostDisk, -1)
	if len(blocks) != 3 {
		t.Fatalf("the manual's example of a cluster has %d blocks of commands, want the token, those that start it and those that replace a node", len(blocks))
	}
	commands := func(block string) []string {
		return strings.Split(strings.TrimSpace(strings.ReplaceAll(block, "\\\n", " ")), "\n")
	}
	return commands(blocks[1][1]), commands(blocks[2][1])
}

// typist runs commands of the manual in a separate folder, on other ports.
type typist struct {
	t     *testing.T
	dir   string
	ports map[string]string // by the manual's address
	env   []string
}

var localPort = regexp.MustCompile(`127\.0\.0\.1:\d+`)

// moved returns a command with the addresses of this test. Flags that the command omits are added.
func (y *typist) moved(command string) string {
	command = strings.TrimSuffix(strings.TrimSpace(command), " &")
	var defaults []string
	switch {
	case strings.HasPrefix(command, "bin/suodi serve "):
		defaults = []string{"--api", "127.0.0.1:7070", "--feed", "127.0.0.1:7071", "--raft", "127.0.0.1:7072"}
		command += " --base-url http://" + domain + " --log-level warn"
	case strings.HasPrefix(command, "bin/suodi-edge "):
		defaults = []string{"--listen", "127.0.0.1:8080", "--admin", "127.0.0.1:8081"}
		command += " --log-level warn"
	}
	for i := 0; i < len(defaults); i += 2 {
		if !strings.Contains(command, " "+defaults[i]+" ") {
			command += " " + defaults[i] + " " + defaults[i+1]
		}
	}
	return localPort.ReplaceAllStringFunc(command, y.port)
}

func (y *typist) port(standard string) string {
	if y.ports[standard] == "" {
		y.ports[standard] = freeAddress(y.t)
	}
	return y.ports[standard]
}

// start starts a daemon and waits until it listens.
func (y *typist) start(command string) *process {
	y.t.Helper()
	return launch(y.t, y.env, "bash", "-c", "cd "+y.dir+" && exec "+y.moved(command))
}

// flagOf returns the value of a flag in a command.
func flagOf(command, name string) string {
	_, after, _ := strings.Cut(command, " --"+name+" ")
	value, _, _ := strings.Cut(after, " ")
	return value
}

// node starts a control node.
func (y *typist) node(command string) *controlNode {
	y.t.Helper()
	n := &controlNode{id: flagOf(command, "node-id"), process: y.start(command)}
	command = y.moved(command)
	n.raft = flagOf(command, "raft")
	n.cluster = &cluster{t: y.t, dir: filepath.Join(y.dir, flagOf(command, "data")), api: "http://" + flagOf(command, "api"), feed: flagOf(command, "feed")}
	return n
}

// edge starts an edge. Its cluster has no API.
func (y *typist) edge(command string) *cluster {
	y.t.Helper()
	c := &cluster{t: y.t, node: y.start(command)}
	command = y.moved(command)
	c.edge, c.admin = flagOf(command, "listen"), flagOf(command, "admin")
	return c
}

// edgesOf returns the ids of the edges that a node lists.
func (node *controlNode) edgesOf() (ids []string) {
	var fleet struct{ Edges []struct{ ID string } }
	node.call(http.MethodGet, "/v1/fleet", nil, &fleet)
	for _, e := range fleet.Edges {
		ids = append(ids, e.ID)
	}
	slices.Sort(ids)
	return ids
}

// TestClusterManual runs the manual's commands: a cluster of three control nodes and two edges, over TLS. Then the
// leader is killed and restarted, and a node loses its disk.
func TestClusterManual(t *testing.T) {
	t.Parallel()
	start, replace := clusterCommands(t)
	if len(start) != 5 {
		t.Fatalf("the manual starts a cluster with %d commands, want 5: %q", len(start), start)
	}
	y := &typist{t: t, dir: t.TempDir(), ports: map[string]string{}}
	y.env = []string{"SUODI_TOKEN=" + token, "SUODI_ADDR=http://" + y.port("127.0.0.1:7070")}
	must(t, os.Mkdir(filepath.Join(y.dir, "bin"), 0o700))
	for _, name := range []string{"suodi", "suodi-edge"} {
		must(t, os.Link(plainProgram(t, name), filepath.Join(y.dir, "bin", name)))
	}
	n := &nodes{t: t, dir: y.dir}
	for _, command := range start[:3] {
		n.list = append(n.list, y.node(command))
	}
	n.complete(3)
	edges := []*cluster{y.edge(start[3]), y.edge(start[4])}
	follow := func(what string) {
		t.Helper()
		await.Until(t, what, func() bool {
			for _, node := range n.running() {
				if got := node.edgesOf(); !slices.Equal(got, []string{"e1", "e2"}) {
					return false
				}
			}
			return true
		})
	}
	follow("every node lists both edges")

	// Any node accepts a link, and both edges have it.
	var slugs []string
	for _, node := range n.list {
		slug := "by-" + node.id
		node.link(fields{"slug": slug, "url": target + "-" + slug})
		slugs = append(slugs, slug)
		for _, e := range edges {
			e.comesToServe(t, slugs)
		}
	}

	// The leader is killed: edges keep serving, and the others elect a new one.
	leader := n.leader()
	leader.process.kill()
	leader.process = nil
	for _, e := range edges {
		e.serves(t, slugs)
	}
	w := n.write(2)
	w.more(20)
	slugs = append(slugs, w.finish()...)
	follow("both edges have found another node")
	for _, node := range n.running() {
		node.has(slugs)
		slug := "without-" + node.id
		node.link(fields{"slug": slug, "url": target + "-" + slug})
		slugs = append(slugs, slug)
	}
	for _, e := range edges {
		e.comesToServe(t, slugs)
	}

	// It is restarted with the same command, whose join token is used up and ignored.
	for i, node := range n.list {
		if node == leader {
			n.list[i] = y.node(regexp.MustCompile(`\$\(.*\)`).ReplaceAllString(start[i], "used-up"))
		}
	}
	n.complete(3)

	// The third node's disk is lost.
	lost := n.list[2]
	lost.process.kill()
	must(t, os.RemoveAll(lost.dir))
	n.list = n.list[:2]
	y.env[1] = "SUODI_ADDR=" + n.leader().api
	for range 2 { // a client that got no answer sends it again
		await.Until(t, "the lost node is removed", func() bool {
			said := launchTool(t, y.env, "bash", "-c", "cd "+y.dir+" && "+replace[0])
			if said != "" { // on a busy machine one of the others may not answer
				t.Logf("%s: %s", replace[0], said)
			}
			return said == ""
		})
	}
	n.list = append(n.list, y.node(replace[1]))
	n.complete(3)
	for _, node := range n.list {
		node.has(slugs)
	}
	var status json.RawMessage
	n.list[2].want(http.StatusOK, n.list[2].call(http.MethodGet, "/v1/cluster", nil, &status))
	if strings.Contains(string(status), fmt.Sprintf("%q", lost.id)) {
		t.Errorf("the replaced node is still listed: %s", status)
	}
}
