package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"suodi/control/lib/repeat"
)

// takeOver replaces an edge by a new process. This counts as no fault: visitors must not
// notice.
func (k *kit) takeOver(ctx context.Context, p *process, r *rand.Rand) error {
	for range 1 + r.IntN(3) {
		before := p.expect()
		if err := p.await(p.launch(nil, "--take-over")); err != nil {
			return err
		}
		select {
		case <-before.done:
		case <-time.After(recovery):
			return fmt.Errorf("%s was still running %s after it was replaced", p.host, recovery)
		}
		if before.err != nil {
			return fmt.Errorf("%s, which was replaced, failed: %w: %s", p.host, before.err, tail(before.output))
		}
	}
	return k.awaitLinks(ctx, p)
}

// failTakeOver kills a process that is taking over: the edge before it continues, unless
// it was replaced already.
func (k *kit) failTakeOver(ctx context.Context, p *process, r *rand.Rand) error {
	before := p.run
	p.beginFault()
	defer p.endFault()
	p.expect()
	next, err := p.launch(nil, "--take-over")
	if err != nil {
		return err
	}
	repeat.Sleep(ctx, time.Duration(r.IntN(500))*time.Millisecond)
	p.kill()
	select {
	case <-next.ready:
		<-before.done
	case <-before.done:
	case <-time.After(3 * time.Second): // it was not replaced
		p.readopt(before)
		return k.awaitLinks(ctx, p)
	}
	return errors.Join(p.start(), k.awaitLinks(ctx, p))
}

// readopt makes an earlier run the process's current one again, which must not exit.
func (p *process) readopt(e *execution) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.run, e.expected = e, false
}
