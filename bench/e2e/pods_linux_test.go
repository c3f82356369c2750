package e2e_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/lib/unchecked"
)

// pods runs what our Helm chart describes without Kubernetes: each pod is a process with a loopback address of its own
// and a DNS name that follows it.
type pods struct {
	t       *testing.T
	dir     string
	network int                 // addresses are 127.NETWORK.0.x
	args    map[string][]string // of the programs, by the stateful sets' names
}

var podEnv = []string{"SUODI_TOKEN=" + token, "SUODI_CLUSTER_SECRET=a-secret-of-the-cluster-0123456789", "SUODI_EDGE_CLUSTER_SECRET=a-secret-of-its-edges-0123456789"}

func newPods(t *testing.T) *pods {
	t.Helper()
	p := &pods{t: t, dir: t.TempDir(), args: map[string][]string{}}
	if said := launchTool(t, nil, helmProgram(), "lint", "--strict", chartFolder); said != "" {
		t.Fatal(said)
	}
	sets := renderSets(t, "--set", "baseURL=http://"+domain, "--set", "control.args={--log-level=warn}")
	for name, set := range sets {
		p.args[name] = set.Spec.Template.Spec.Containers[0].Args
	}
	return p
}

// move gives every pod another address.
func (p *pods) move(network int) {
	p.t.Helper()
	p.network = network
	text := "127.0.0.1 localhost\n"
	for i := range 3 {
		text += fmt.Sprintf("%s suodi-control-%d.suodi-control\n", p.address("suodi-control", i), i)
	}
	must(p.t, os.WriteFile(filepath.Join(p.dir, "hosts"), []byte(text), 0o600))
}

func (p *pods) address(set string, i int) string {
	return fmt.Sprintf("127.%d.0.%d", p.network, len(set)*10+i)
}

// command returns the arguments of unshare that run a pod with a folder as its volume.
func (p *pods) command(set string, i int, volume string) []string {
	program := map[string]string{"suodi-control": "suodi", "suodi-edge": "suodi-edge"}[set]
	args := []string{"--mount", "sh", "-c", `mount --bind "$0" /etc/hosts && exec "$@"`, filepath.Join(p.dir, "hosts"), plainProgram(p.t, program)}
	for _, arg := range p.args[set] {
		args = append(args, strings.NewReplacer(
			"$(POD)", fmt.Sprintf("%s-%d", set, i), "=:", "="+p.address(set, i)+":", "/var/lib/suodi", filepath.Join(p.dir, volume),
		).Replace(arg))
	}
	if set == "suodi-edge" {
		args = append(args, "--admin", p.address(set, i)+":8081")
	}
	return args
}

func (p *pods) start(set string, i int, volume string) *process {
	p.t.Helper()
	return launch(p.t, podEnv, "unshare", p.command(set, i, volume)...)
}

// startControl starts the control nodes, each of which waits for the others the first time.
func (p *pods) startControl() *nodes {
	p.t.Helper()
	n := &nodes{t: p.t, dir: p.dir, list: make([]*controlNode, 3)}
	started := make(chan struct{})
	for i := range n.list {
		n.list[i] = &controlNode{cluster: &cluster{t: p.t, api: "http://" + p.address("suodi-control", i) + ":7070"}}
		go func() {
			defer func() { started <- struct{}{} }()
			n.list[i].process = p.start("suodi-control", i, fmt.Sprintf("control-%d", i))
		}()
	}
	for range n.list {
		<-started
	}
	if p.t.Failed() {
		p.t.FailNow()
	}
	n.complete(3)
	return n
}

// serves creates a link and waits until the edge redirects its visitors.
func (p *pods) serves(n *nodes, slug string) {
	p.t.Helper()
	n.list[1].want(http.StatusCreated, n.list[1].call(http.MethodPost, "/v1/links", fields{"slug": slug, "url": target + "-" + slug}, nil))
	c := &cluster{t: p.t, edge: p.address("suodi-edge", 0) + ":8080"}
	c.comesToServe(p.t, []string{slug})
}

// TestClusterPods has the chart's pods form a cluster by its secret alone, and gives all of them new addresses at once.
// A pod that has lost its disk comes back as another node.
func TestClusterPods(t *testing.T) {
	if os.Geteuid() != 0 {
		unchecked.Skip(t, "nodes that find each other by name: names that only some processes resolve need root")
	}
	t.Parallel()
	p := newPods(t)
	p.move(130 + os.Getpid()%50)
	n, edge := p.startControl(), p.start("suodi-edge", 0, "edge")
	p.serves(n, "before")

	for _, node := range n.list {
		node.process.kill()
	}
	edge.kill()
	p.move(p.network + 50)
	n = p.startControl()
	p.start("suodi-edge", 0, "edge")
	p.serves(n, "after")

	// The first control node neither creates another cluster nor votes under its old id.
	lost, second := n.list[0], n.list[1]
	var was struct{ Node string }
	lost.want(http.StatusOK, lost.call(http.MethodGet, "/v1/cluster", nil, &was))
	lost.process.kill()
	if said := launchTool(t, podEnv, "unshare", p.command("suodi-control", 0, "new")...); !strings.Contains(said, "cluster remove "+was.Node) {
		t.Errorf("a node that lost its disk, at the address of %s: %s", was.Node, said)
	}
	second.want(http.StatusOK, second.call(http.MethodDelete, "/v1/cluster/nodes/"+was.Node, nil, nil))
	lost.process = p.start("suodi-control", 0, "new")
	n.complete(3)
	p.serves(n, "node-without-disk")
}
