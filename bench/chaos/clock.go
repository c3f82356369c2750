package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"suodi/control/lib/repeat"
)

// step restarts a control node with a wrong clock, and then with the right one.
func (k *kit) step(ctx context.Context, p *process, r *rand.Rand, shift time.Duration) error {
	p.beginFault()
	defer p.endFault()
	p.kill()
	if err := p.start("SUODI_CLOCK_STEP=" + shift.String()); err != nil {
		return err
	}
	hold(ctx, r)
	p.kill()
	return p.start()
}

// jumpAfter is how long after a node's start its clock jumps: by then the node leads.
const jumpAfter = 6 * time.Second

// jumpWhileLeading restarts a node with a clock that jumps, makes it the leader before that, and returns when
// the clock has jumped.
func (k *kit) jumpWhileLeading(ctx context.Context, p *process, shift time.Duration) error {
	p.kill()
	jumps := time.Now().Add(jumpAfter)
	if err := p.start(fmt.Sprintf("SUODI_CLOCK_STEP=%s@%s", shift, jumpAfter)); err != nil {
		return err
	}
	before, cancel := context.WithDeadline(ctx, jumps)
	defer cancel()
	if k.lead(before, p) != nil { // a busy machine; with its wrong clock, the node is refused as the leader
		k.summary.fault("  the clock jumped before its node led")
	}
	repeat.Sleep(ctx, time.Until(jumps))
	return nil
}

// jump makes the clock of a node jump while it leads.
func (k *kit) jump(ctx context.Context, p *process, r *rand.Rand, shift time.Duration) error {
	p.beginFault()
	defer p.endFault()
	if err := k.jumpWhileLeading(ctx, p, shift); err != nil {
		return err
	}
	hold(ctx, r)
	err := k.writable(ctx)
	p.kill()
	return errors.Join(err, p.start())
}

const propClock = "one wrong clock opens no link and closes none"

// loneShift is how far the lone wrong clock is ahead; the links that it must not affect open or close in half of that.
const loneShift = 2 * time.Hour

// loneClock sets the leader's clock ahead. The leader must hand over and be named, and meanwhile no edge may open
// a link that is embargoed, or close one that has not expired.
func (k *kit) loneClock(ctx context.Context, p *process, r *rand.Rand) error {
	n, limit := sequence.Add(1), time.Now().Add(loneShift/2).Format(time.RFC3339)
	embargoed, expiring := fmt.Sprintf("embargoed-%d", n), fmt.Sprintf("expiring-%d", n)
	err := errors.Join(
		k.createOutside(ctx, embargoed, map[string]string{"not_before": limit}),
		k.createOutside(ctx, expiring, map[string]string{"not_after": limit}),
	)
	for _, e := range k.edges {
		err = errors.Join(err, k.awaitLink(ctx, e, expiring))
	}
	if err != nil {
		return err
	}
	visiting, stop := context.WithCancel(ctx)
	var visitors sync.WaitGroup
	defer visitors.Wait()
	defer stop()
	for _, e := range k.edges {
		visitors.Go(func() { k.visitTimed(visiting, e, embargoed, expiring) })
	}
	p.beginFault()
	defer p.endFault()
	if err := k.jumpWhileLeading(ctx, p, loneShift); err != nil {
		return err
	}
	err = eventually(ctx, func() error {
		return errors.Join(k.checkHandedOver(ctx, p), k.checkAlert(ctx, "SuodiClockWrong", p), k.checkStatusNames(ctx, p))
	})
	hold(ctx, r)
	p.kill() // edges also get no wrong time from a node that starts with it
	err = errors.Join(err, p.start("SUODI_CLOCK_STEP="+loneShift.String()), k.awaitVoters(ctx))
	hold(ctx, r)
	p.kill()
	return errors.Join(err, p.start())
}

// visitTimed visits an embargoed and an expiring link at an edge, until ctx ends or one is answered wrongly.
func (k *kit) visitTimed(ctx context.Context, e *process, embargoed, expiring string) {
	for repeat.Sleep(ctx, 5*visitPause) {
		if answer, err := k.answer(e, embargoed); err == nil && answer.Location == lateURL(embargoed) {
			k.violated(propClock, "%s revealed the destination of /%s", e.host, embargoed)
			return
		}
		if answer, err := k.answer(e, expiring); err == nil && answer.Location != lateURL(expiring) {
			k.violated(propClock, "%s answered /%s with %d", e.host, expiring, answer.Status)
			return
		}
	}
}

// Links in the trash are kept for trashDays. trashLook is the longest interval at which a
// leader removes older ones.
const (
	trashDays = 30
	trashLook = 65 * time.Second
)

// jumpOverTrash makes the leader's clock jump by more than the retention of the trash:
// links that were deleted just before must stay in it.
func (k *kit) jumpOverTrash(ctx context.Context, p *process, r *rand.Rand) error {
	slug := fmt.Sprintf("trashed-%d", sequence.Add(1))
	for _, kind := range []kind{create, remove} {
		if got := k.do(ctx, operation{Client: k.config.Clients, Key: slug, Kind: kind, URL: "https://www.example.org/" + slug}, 0); got != done {
			return fmt.Errorf("%s %s: %s", kind, slug, got)
		}
	}
	p.beginFault()
	defer p.endFault()
	if err := k.jumpWhileLeading(ctx, p, time.Duration(trashDays+r.IntN(400))*24*time.Hour); err != nil {
		return err
	}
	repeat.Sleep(ctx, trashLook)
	p.kill()
	if err := errors.Join(p.start(), k.writable(ctx)); err != nil {
		return err
	}
	return k.inTrash(ctx, slug)
}

// inTrash returns an error when a deleted link is not in the trash.
func (k *kit) inTrash(ctx context.Context, slug string) error {
	deadline := time.Now().Add(recovery)
	for n := 0; ; n++ {
		var trash struct{ Links []struct{ Slug string } }
		status, err := k.call(ctx, k.nodes[n%len(k.nodes)].host, http.MethodGet, "/v1/trash?q="+slug, "", nil, &trash)
		if err == nil && status == http.StatusOK {
			for _, l := range trash.Links {
				if l.Slug == slug {
					return nil
				}
			}
			return fmt.Errorf("%s was removed from the trash because a clock jumped", slug)
		}
		if time.Now().After(deadline) || !repeat.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("list the trash: %w", failure(status, err))
		}
	}
}

// lead transfers leadership to a node.
func (k *kit) lead(ctx context.Context, p *process) error {
	deadline := time.Now().Add(recovery)
	for n := 0; ; n++ {
		status, err := k.call(ctx, k.nodes[n%len(k.nodes)].host, http.MethodPost, "/v1/cluster/leader", "", map[string]string{"node": p.id}, nil)
		if leader := k.leader(ctx); leader == p {
			return nil
		}
		if time.Now().After(deadline) || !repeat.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("%s did not become the leader within %s: %w", p.id, recovery, failure(status, err))
		}
	}
}
