package chaos

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

const propDamage = "damage is never believed"

// raftLog is the file of a control node's log.
const raftLog = "raft.db"

// damageLog changes a byte of a link's destination in the log of a killed follower. The node must repair that, or end
// and name the file; it is then replaced like one whose disk is lost.
func (k *kit) damageLog(ctx context.Context, r *rand.Rand) error {
	first := r.IntN(len(k.nodes))
	p, leader := k.nodes[first], k.nodes[(first+1)%len(k.nodes)]
	if err := errors.Join(k.awaitVoters(ctx), k.lead(ctx, leader)); err != nil {
		return err
	}
	slug := fmt.Sprintf("damaged-%d-end", sequence.Add(1))
	op := operation{Client: k.config.Clients, Key: slug, Kind: create, URL: lateURL(slug)}
	if got := k.do(ctx, op, 0); got != done {
		return fmt.Errorf("link %s: %s", slug, got)
	}
	if err := eventually(ctx, func() error { return k.checkHeld(ctx, p, slug) }); err != nil {
		return err
	}
	p.beginFault()
	defer p.endFault()
	p.kill()
	if err := damageText(filepath.Join(p.dir, "raft", raftLog), lateURL(slug)); err != nil {
		return errors.Join(err, p.start())
	}
	if err := k.startDamaged(ctx, p, slug); err != nil {
		return err
	}
	return k.checkNobodyBelieves(ctx, slug)
}

// damageText changes the last byte of a text, wherever a file has it.
func damageText(path, text string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if !bytes.Contains(data, []byte(text)) {
		return fmt.Errorf("%s does not contain %s", path, text)
	}
	wrong := []byte(text)
	wrong[len(wrong)-1] ^= 1
	return os.WriteFile(path, bytes.ReplaceAll(data, []byte(text), wrong), 0o600)
}

// startDamaged starts a node with a damaged log, and returns when it or its replacement is a healthy voter.
func (k *kit) startDamaged(ctx context.Context, p *process, slug string) error {
	e, err := p.launch(nil)
	if err != nil {
		return err
	}
	p.expect()
	running, cancel := context.WithCancel(ctx)
	defer cancel()
	k.goroutines.Go(func() {
		<-e.done
		cancel()
	})
	err = eventually(running, func() error { return k.checkHeld(running, p, slug) })
	if err == nil {
		err = k.awaitVoters(running)
	}
	if running.Err() == nil || ctx.Err() != nil {
		k.summary.fault("  the node went on")
		p.kill() // from now on it must not end by itself
		return errors.Join(err, p.start(), k.awaitVoters(ctx))
	}
	k.summary.fault("  the node ended, and was replaced")
	if said := tail(e.output); e.err == nil || !strings.Contains(said, raftLog) {
		k.violated(propDamage, "%s ended (%v) without naming %s: %s", p.host, e.err, raftLog, said)
	}
	p.kill()
	if err := errors.Join(k.removeNode(ctx, p), p.wipe()); err != nil {
		return err
	}
	k.admit(p)
	return errors.Join(p.start(), k.awaitVoters(ctx))
}

// checkHeld returns an error unless a node's own state, which its feed and backups come from, has a link. Another
// destination than the link's lateURL is a violation.
func (k *kit) checkHeld(ctx context.Context, p *process, slug string) error {
	var got struct{ URL string }
	status, err := k.call(ctx, p.host, http.MethodGet, "/v1/links/"+domain+"/"+slug+"?stale=ok", "", nil, &got)
	if err != nil || status != http.StatusOK {
		return fmt.Errorf("read %s from %s: %w", slug, p.host, failure(status, err))
	}
	if got.URL != lateURL(slug) {
		k.violated(propDamage, "%s says that /%s leads to %s", p.host, slug, got.URL)
	}
	return nil
}

// checkNobodyBelieves returns an error unless all nodes and edges have a link's right destination.
func (k *kit) checkNobodyBelieves(ctx context.Context, slug string) (err error) {
	for _, p := range k.nodes {
		err = errors.Join(err, eventually(ctx, func() error { return k.checkHeld(ctx, p, slug) }))
	}
	for _, e := range k.edges {
		err = errors.Join(err, k.awaitLink(ctx, e, slug))
	}
	return err
}
