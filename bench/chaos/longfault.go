package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"suodi/control/lib/repeat"
)

// longRun is the shortest duration of a run that includes longFaults.
const longRun = 5 * time.Minute

var longFaults = []fault{
	{"partition: control node with its edges from the other nodes", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.isolate(ctx, r)
	}},
	{"a control node lost its disk", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.replace(ctx, one(k.nodes, r), r)
	}},
	{"disks of two control nodes lost", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.recover(ctx, r)
	}},
	{"clock of the leader months ahead", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.jumpOverTrash(ctx, one(k.nodes, r), r)
	}},
	{"lone wrong clock on the leader", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.loneClock(ctx, one(k.nodes, r), r)
	}},
	{"hung disk of the leader", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.hangDisk(ctx, r, true)
	}},
	{"hung disk of a follower", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.hangDisk(ctx, r, false)
	}},
	{"hung disk of an edge", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.hangEdgeDisk(ctx, one(k.edges, r))
	}},
	{"slow disk of the leader", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.slowLeader(ctx, one(k.nodes, r))
	}},
	{"damaged log of a follower", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.damageLog(ctx, r)
	}},
	{"emptied backup store", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.emptyStore(ctx, k.nodes[r.IntN(2)]) // the third one's disk is too small to try a backup on
	}},
	{"long outage of two control nodes", func(ctx context.Context, k *kit, r *rand.Rand) error {
		first := r.IntN(len(k.nodes))
		return k.keepDown(ctx, k.nodes[first], k.nodes[(first+1)%len(k.nodes)])
	}},
	{"long outage of an edge", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.keepDown(ctx, one(k.edges, r))
	}},
}

// isolatedMost is how long edges may take to follow another node when theirs has lost the
// cluster: 5 s until it stops sending heartbeats, 30 s until the edge notices, and the same
// again for an edge that turns to that node when its own upstream falls silent.
const isolatedMost = 80 * time.Second

// isolate partitions a control node that an edge follows from the other nodes, but not from
// its edges, until all edges have a link that was made since.
func (k *kit) isolate(ctx context.Context, r *rand.Rand) error {
	e := k.edges[r.IntN(2)] // the third follows the second
	p, err := k.followed(ctx, e)
	if err != nil {
		return err
	}
	others := k.others(p)
	defer func() {
		for _, host := range append(others, p.host) {
			err = errors.Join(err, k.network.heal(context.Background(), host))
		}
	}()
	for _, host := range others {
		if err := errors.Join(k.network.dropFrom(ctx, host, p.host), k.network.dropFrom(ctx, p.host, host)); err != nil {
			return err
		}
	}
	begin := time.Now()
	if err := k.writable(ctx); err != nil {
		return err
	}
	slug := fmt.Sprintf("isolated-%d", sequence.Add(1))
	to := "https://www.example.org/" + slug
	if got := k.do(ctx, operation{Client: k.config.Clients, Key: slug, Kind: create, URL: to}, 0); got != done {
		return fmt.Errorf("link %s: %s", slug, got)
	}
	for _, e := range k.edges {
		for {
			answer, err := k.answer(e, slug)
			if err == nil && answer.Location == to {
				break
			}
			if time.Since(begin) > isolatedMost || !repeat.Sleep(ctx, 200*time.Millisecond) {
				return fmt.Errorf("edge %s still lacked /%s %s after %s was cut off: %w",
					e.host, slug, time.Since(begin).Round(time.Second), p.host, failure(statusOf(answer), err))
			}
		}
	}
	k.config.Say(fmt.Sprintf("          %s was cut off: all edges had the next change after %.0f s", p.host, time.Since(begin).Seconds()))
	if now, err := k.followed(ctx, e); err != nil || now == p {
		return fmt.Errorf("edge %s still follows %s: %w", e.host, p.host, err)
	}
	return nil
}

// followed returns the control node that an edge follows.
func (k *kit) followed(ctx context.Context, e *process) (*process, error) {
	deadline := time.Now().Add(recovery)
	for {
		edge, err := k.listed(ctx, e)
		for _, p := range k.nodes {
			if err == nil && edge.Node == p.id {
				return p, nil
			}
		}
		if time.Now().After(deadline) || !repeat.Sleep(ctx, 100*time.Millisecond) {
			return nil, fmt.Errorf("edge %s did not follow any node within %s: %w", e.host, recovery, err)
		}
	}
}

// listedEdge is an edge in the fleet's list.
type listedEdge struct {
	ID, Node  string
	LastError string `json:"last_error"`
}

// listed returns an edge as the first node that answers lists it.
func (k *kit) listed(ctx context.Context, e *process) (edge listedEdge, err error) {
	for _, p := range k.nodes {
		var fleet struct{ Edges []listedEdge }
		status, failed := k.call(ctx, p.host, http.MethodGet, "/v1/fleet", "", nil, &fleet)
		if i := slices.IndexFunc(fleet.Edges, func(edge listedEdge) bool { return edge.ID == e.host }); i >= 0 {
			return fleet.Edges[i], nil
		}
		err = fmt.Errorf("%s is missing from the fleet's list: %w", e.host, failure(status, failed))
	}
	return edge, err
}

// replace replaces a control node by one with an empty folder, which is killed while it
// installs the snapshot of the state.
func (k *kit) replace(ctx context.Context, p *process, r *rand.Rand) error {
	if err := k.growLog(ctx); err != nil {
		return err
	}
	p.beginFault()
	defer p.endFault()
	p.kill()
	if err := k.removeNode(ctx, p); err != nil {
		return err
	}
	if err := p.wipe(); err != nil {
		return err
	}
	k.admit(p)
	point := []string{"rename state", "swap state", "swap state done"}[r.IntN(3)]
	e, err := p.launch([]string{"SUODI_FAILPOINTS=" + point + "=kill"})
	if err != nil {
		return err
	}
	p.expect()
	select {
	case <-e.done:
		k.summary.fault(fmt.Sprintf("  stopped at failpoint %q (kill)", point))
	case <-time.After(recovery):
		return fmt.Errorf("node %s did not receive the state within %s", p.id, recovery)
	case <-ctx.Done():
	}
	p.kill()
	return errors.Join(p.start(), k.awaitVoters(ctx))
}

// wipe deletes a control node's data and gives it a new name: names are not used again.
func (p *process) wipe() error {
	p.mu.Lock()
	p.id = fmt.Sprintf("%s-%d", p.host, p.kit.starts.Load())
	p.mu.Unlock()
	return p.empty()
}

// empty deletes a process's data.
func (p *process) empty() error {
	left, err := filepath.Glob(filepath.Join(p.dir, "*")) // the folder itself may be a mount point
	for _, path := range left {
		err = errors.Join(err, os.RemoveAll(path))
	}
	return err
}

// How much growLog writes, so that a joining node is sent a snapshot: up to 8 MiB of log
// are replayed instead.
const (
	logFillers = 150
	fillerSize = 60 << 10 // bytes
)

// growLog makes the Raft log long by writing one file of the domain repeatedly.
func (k *kit) growLog(ctx context.Context) error {
	const path = "/v1/domains/" + domain + "/files/apple-app-site-association"
	text := strings.Repeat("x", fillerSize)
	for n, tries := 0, 0; n < logFillers; {
		status, err := k.call(ctx, k.nodes[tries%len(k.nodes)].host, http.MethodPut, path, "", map[string]any{"n": n, "text": text}, nil)
		if err == nil && status == http.StatusNoContent {
			n++
			continue
		}
		if tries++; tries > 10*len(k.nodes) || !repeat.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("write a file for the domain: %w", failure(status, err))
		}
	}
	return nil
}

// removeNode removes a control node from the cluster.
func (k *kit) removeNode(ctx context.Context, p *process) error {
	deadline := time.Now().Add(recovery)
	for {
		var last error
		for _, host := range k.others(p) {
			status, err := k.call(ctx, host, http.MethodDelete, "/v1/cluster/nodes/"+p.id, "", nil, nil)
			if err == nil && status < http.StatusMultipleChoices {
				return nil
			}
			last = fmt.Errorf("remove node %s: %w", p.id, failure(status, err))
		}
		if time.Now().After(deadline) || !repeat.Sleep(ctx, 100*time.Millisecond) {
			return last
		}
	}
}
