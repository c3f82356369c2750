package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"suodi/bench"
	"suodi/control/lib/repeat"
)

// restore replaces the cluster by an older backup. All edges, or some, are newer than the
// backup; soon all must have the links of the restored cluster.
func (k *kit) restore(ctx context.Context, r *rand.Rand) error {
	first := one(k.nodes, r)
	late, err := k.revert(ctx, first, r)
	if err != nil {
		return err
	}
	begin, took := time.Now(), ""
	for _, e := range k.edges {
		for _, slug := range late {
			if err := k.awaitGone(ctx, e, slug); err != nil {
				return err
			}
		}
		if err := k.awaitLinks(ctx, e); err != nil {
			return err
		}
		took += fmt.Sprintf(" %s %.1f s", e.host, time.Since(begin).Seconds())
	}
	k.config.Say("          restored; time until each edge had the links:" + took)
	return errors.Join(k.rejoin(first), k.awaitVoters(ctx))
}

// lateLinks are made after the backup.
const lateLinks = 5

// revert takes a backup, creates links that it lacks, wipes all control nodes and restores
// the first of them from the backup. Clients change no links meanwhile: their acknowledged
// changes would be lost. It returns the slugs of the links that are gone.
func (k *kit) revert(ctx context.Context, first *process, r *rand.Rand) (late []string, err error) {
	k.changing.Lock()
	defer k.changing.Unlock()
	backup := filepath.Join(k.config.Dir, fmt.Sprintf("backup-%d.suodi", k.starts.Load()))
	if err := k.backUp(ctx, backup); err != nil {
		return nil, err
	}
	if r.IntN(2) == 0 { // the relay, and the edge behind it, do not receive them
		if err := k.network.dropFrom(ctx, "e2", k.hosts()...); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, k.network.heal(context.Background(), "e2")) }()
	}
	for range lateLinks {
		slug := fmt.Sprintf("late-%d", sequence.Add(1))
		if err := k.createLate(ctx, slug, ""); err != nil {
			return nil, err
		}
		late = append(late, slug)
	}
	if err := k.awaitLink(ctx, k.edges[0], late[lateLinks-1]); err != nil {
		return nil, err
	}
	for _, p := range k.nodes {
		p.kill()
		err = errors.Join(err, p.wipe())
	}
	if err != nil {
		return nil, err
	}
	for _, f := range k.followers {
		f.revert()
	}
	if err := command(ctx, k.config.Suodi, "cluster", "restore", backup, "--data", first.dir, "--node-id", first.id, "--raft", addressOf(first.host)+raftPort); err != nil {
		return nil, err
	}
	first.args, first.env = first.nodeArgs(), nil
	return late, errors.Join(first.start(), os.Remove(backup))
}

// recover wipes all control nodes but the one with the newest log, which continues alone
// until others join. No acknowledged change may be lost.
func (k *kit) recover(ctx context.Context, _ *rand.Rand) error {
	for _, p := range k.nodes {
		p.kill()
	}
	var survivor *process
	var most struct{ Term, Index uint64 }
	for _, p := range k.nodes {
		said, err := exec.CommandContext(ctx, k.config.Suodi, "cluster", "recover", "--dry-run", "--json", "--data", p.dir).Output()
		if err != nil {
			return fmt.Errorf("read the log position of %s: %w", p.host, err)
		}
		has := most
		if err := json.Unmarshal(said, &has); err != nil {
			return fmt.Errorf("parse the log position of %s: %w: %s", p.host, err, said)
		}
		if survivor == nil || has.Term > most.Term || has.Term == most.Term && has.Index > most.Index {
			survivor, most = p, has
		}
	}
	if err := command(ctx, k.config.Suodi, "cluster", "recover", "--data", survivor.dir); err != nil {
		return err
	}
	var err error
	for _, p := range k.nodes {
		if p != survivor {
			err = errors.Join(err, p.wipe())
		}
	}
	return errors.Join(err, survivor.start(), k.rejoin(survivor), k.awaitVoters(ctx))
}

// rejoin has all control nodes except first join it with empty folders.
func (k *kit) rejoin(first *process) (err error) {
	for _, p := range k.nodes {
		if p != first {
			k.admit(p)
			err = errors.Join(err, p.start())
		}
	}
	return err
}

// hosts returns the hosts of the control nodes.
func (k *kit) hosts() (hosts []string) {
	for _, p := range k.nodes {
		hosts = append(hosts, p.host)
	}
	return hosts
}

// backUp writes a backup from any node.
func (k *kit) backUp(ctx context.Context, path string) error {
	deadline := time.Now().Add(recovery)
	for n := 0; ; n++ {
		err := k.backUpFrom(ctx, k.nodes[n%len(k.nodes)], path)
		if err == nil || time.Now().After(deadline) || !repeat.Sleep(ctx, 100*time.Millisecond) {
			return err
		}
	}
}

func (k *kit) backUpFrom(ctx context.Context, p *process, path string) error {
	api, err := k.api(p.host)
	if err != nil {
		return err
	}
	body, size, _, err := api.BackUpCluster(ctx)
	if err != nil {
		return fmt.Errorf("backup: %w", err)
	}
	defer func() { _ = body.Close() }() // it was read to the end
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	written, err := io.Copy(f, body)
	if err == nil && size >= 0 && written != size {
		err = fmt.Errorf("backup: received only %d of %d bytes", written, size)
	}
	return errors.Join(err, f.Close())
}

// createLate creates a link that is not in the history.
func (k *kit) createLate(ctx context.Context, slug, clickParameter string) error {
	return k.createOutside(ctx, slug, map[string]string{"click_parameter": clickParameter})
}

// createOutside creates a link with some more fields outside the history. It leads to its lateURL.
func (k *kit) createOutside(ctx context.Context, slug string, fields map[string]string) error {
	body := map[string]string{"slug": slug, "url": lateURL(slug)}
	maps.Copy(body, fields)
	deadline := time.Now().Add(recovery)
	for n := 0; ; n++ {
		status, err := k.call(ctx, k.nodes[n%len(k.nodes)].host, http.MethodPost, "/v1/links", slug, body, nil)
		if err == nil && status == http.StatusCreated {
			return nil
		}
		if time.Now().After(deadline) || !repeat.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("link %s: %w", slug, failure(status, err))
		}
	}
}

func lateURL(slug string) string { return "https://www.example.org/" + slug }

// awaitLink waits until an edge has a link.
func (k *kit) awaitLink(ctx context.Context, e *process, slug string) error {
	return k.awaitAnswer(ctx, e, slug, func(a *bench.Answer) bool { return a.Location == lateURL(slug) })
}

// awaitGone waits until an edge no longer has a link.
func (k *kit) awaitGone(ctx context.Context, e *process, slug string) error {
	if err := k.awaitAnswer(ctx, e, slug, func(a *bench.Answer) bool { return a.Status == http.StatusNotFound }); err != nil {
		return fmt.Errorf("a link that is not in the backup still exists: %w", err)
	}
	return nil
}

// awaitAnswer visits a link at an edge until the answer is right.
func (k *kit) awaitAnswer(ctx context.Context, e *process, slug string, right func(*bench.Answer) bool) error {
	for deadline := time.Now().Add(recovery); ; {
		answer, err := k.answer(e, slug)
		if err == nil && right(answer) {
			return nil
		}
		if time.Now().After(deadline) || !repeat.Sleep(ctx, 50*time.Millisecond) {
			return fmt.Errorf("edge %s still answered /%s wrongly after %s: %w",
				e.host, slug, recovery, failure(statusOf(answer), err))
		}
	}
}
