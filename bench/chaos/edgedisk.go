package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"suodi/control/lib/repeat"
)

const propNoWait = "no visit waits for a disk"

const (
	// edgeFrozenFor is how long the disk of an edge hangs, and slowVisit how long no visit may take meanwhile.
	edgeFrozenFor = 30 * time.Second
	slowVisit     = time.Second
)

// hangEdgeDisk freezes the disk of an edge. It must go on answering and taking changes, say what is wrong, and save
// everything after the thaw.
func (k *kit) hangEdgeDisk(ctx context.Context, p *process) error {
	p.beginFault()
	defer p.endFault()
	return k.onLoopDisk(ctx, p, func(disk *loopDisk) error {
		if err := k.awaitLinks(ctx, p); err != nil {
			return err
		}
		thaw, err := disk.freeze()
		if err != nil {
			return err
		}
		frozen, cancel := context.WithTimeout(ctx, edgeFrozenFor)
		defer cancel()
		var visiting sync.WaitGroup
		visiting.Go(func() { k.timeVisits(frozen, p) })
		err = k.checkEdgeGoesOn(frozen, p)
		visiting.Wait()
		return errors.Join(err, thaw(), eventually(ctx, func() error { return checkSaved(ctx, p) }))
	})
}

// timeVisits visits an edge until ctx ends.
func (k *kit) timeVisits(ctx context.Context, p *process) {
	var visits int
	var longest time.Duration
	for ; repeat.Sleep(ctx, visitPause/2); visits++ {
		slug, to := stable(visits % stableLinks)
		begin := time.Now()
		answer, err := k.answer(p, slug)
		took := time.Since(begin)
		longest = max(longest, took)
		if err != nil || answer.Location != to || took >= slowVisit {
			k.violated(propNoWait, "%s: /%s after %s: %v", p.host, slug, took, failure(statusOf(answer), err))
		}
	}
	k.config.Say(fmt.Sprintf("          the longest of %d visits took %d ms", visits, longest.Milliseconds()))
}

// checkEdgeGoesOn returns an error unless an edge whose disk hangs gets a new link, and is named.
func (k *kit) checkEdgeGoesOn(ctx context.Context, p *process) error {
	slug := fmt.Sprintf("unsaved-%d", sequence.Add(1))
	op := operation{Client: k.config.Clients, Key: slug, Kind: create, URL: lateURL(slug)}
	if got := k.do(ctx, op, 0); got != done {
		return fmt.Errorf("link %s: %s", slug, got)
	}
	if err := k.awaitLink(ctx, p, slug); err != nil {
		return err
	}
	if err := eventually(ctx, func() error { return k.checkEdgeDiskNamed(ctx, p) }); err != nil {
		k.violated(propTold, "the disk of %s hangs: %v", p.host, err)
	}
	return nil
}

// checkEdgeDiskNamed returns an error unless an edge's probes succeed, and they, the fleet and an alert name its disk.
func (k *kit) checkEdgeDiskNamed(ctx context.Context, p *process) error {
	for _, path := range []string{"/healthz", "/readyz"} {
		if answer, err := p.probe(ctx, path); err != nil || !strings.Contains(answer, p.dir) {
			return errors.Join(fmt.Errorf("%s says %q", path, answer), err)
		}
	}
	if edge, err := k.listed(ctx, p); err != nil || !strings.Contains(edge.LastError, p.dir) {
		return errors.Join(fmt.Errorf("the fleet's list says %q", edge.LastError), err)
	}
	if alerts := k.alertsOf(ctx, p); !slices.Contains(alerts, "SuodiEdgeDiskHangs") {
		return fmt.Errorf("the alerts are %q", alerts)
	}
	return nil
}

// checkSaved returns an error unless an edge's disk responds, and has its links and clicks.
func checkSaved(ctx context.Context, p *process) error {
	metrics, err := p.probe(ctx, "/metrics")
	if err != nil {
		return err
	}
	for _, sample := range []string{"suodi_edge_table_saved 1", "suodi_edge_clicks_saved 1"} {
		if !strings.Contains(metrics, "\n"+sample+"\n") {
			return fmt.Errorf("after the thaw, the metrics of %s lack %q", p.host, sample)
		}
	}
	return nil
}
