package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"suodi/control/lib/repeat"
)

const propTold = "when changes or visits fail for 15 s, readiness, the status and an alert name the culprit"

const (
	// longOutage is how long changes or visits may fail before operators must have been told.
	longOutage = 15 * time.Second
	// hearings is how often the witnesses are asked, hearingPause apart, before their silence counts: on a busy
	// machine, requests also fail for a while although nothing is broken.
	hearings     = 4
	hearingPause = 2 * time.Second
)

// outage says for how long requests of one kind have failed.
type outage struct {
	mu    sync.Mutex
	since time.Time // when the first request after the last success began; zero: none has
}

// begin records that a request begins.
func (o *outage) begin() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.since.IsZero() {
		o.since = time.Now()
	}
}

// end records that a request has succeeded.
func (o *outage) end() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.since = time.Time{}
}

// long returns when the outage began, if that was longOutage ago or more; otherwise zero.
func (o *outage) long() time.Time {
	o.mu.Lock()
	defer o.mu.Unlock()
	if time.Since(o.since) < longOutage {
		return time.Time{}
	}
	return o.since
}

// watchOutage judges each long outage once, until ctx ends. Its culprit is among the suspects.
func (k *kit) watchOutage(ctx context.Context, what string, o *outage, suspects []*process) {
	var judged time.Time
	for repeat.Sleep(ctx, time.Second) {
		since := o.long()
		if since.IsZero() || since.Equal(judged) {
			continue
		}
		judged = since
		err := k.hear(ctx, suspects)
		for n := 1; n < hearings && err != nil && repeat.Sleep(ctx, hearingPause); n++ {
			err = k.hear(ctx, suspects)
		}
		switch {
		case err == nil:
			k.config.Say(fmt.Sprintf("          %s have failed for %.0f s, and the culprit is named", what, time.Since(since).Seconds()))
		case o.long().Equal(since) && ctx.Err() == nil:
			k.violated(propTold, "%s have failed for %s: %v", what, time.Since(since).Round(time.Second), err)
		default: // it ended while the witnesses were asked
			continue
		}
		k.summary.outageJudged()
	}
}

// hear returns an error unless the witnesses name a suspect that has an active fault. If none has, as after a
// partition, they may name any.
func (k *kit) hear(ctx context.Context, suspects []*process) (err error) {
	culprits := slices.DeleteFunc(slices.Clone(suspects), func(p *process) bool {
		_, well := p.health()
		return well
	})
	if len(culprits) == 0 {
		culprits = suspects
	}
	for _, p := range culprits {
		silence := k.checkWitnesses(ctx, p)
		if silence == nil {
			return nil
		}
		err = errors.Join(err, silence)
	}
	return err
}

// keepDown kills processes, and starts them again once the outage that this causes has been judged.
func (k *kit) keepDown(ctx context.Context, down ...*process) error {
	before := k.summary.outagesJudged()
	for _, p := range down {
		p.beginFault()
		defer p.endFault()
		p.kill()
	}
	err := eventually(ctx, func() error {
		if k.summary.outagesJudged() == before {
			return errors.New("the kit has noticed no outage")
		}
		return nil
	})
	for _, p := range down {
		err = errors.Join(err, p.start())
	}
	return err
}
