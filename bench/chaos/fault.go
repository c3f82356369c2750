package chaos

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"time"

	"suodi/control/lib/repeat"
)

// fault is one kind of fault. Its function injects it and returns when it has ended; an
// error says that something did not recover, or that the fault could not be injected.
type fault struct {
	kind string
	do   func(ctx context.Context, k *kit, r *rand.Rand) error
}

// faults are dealt like cards: all of them, in random order, before any is repeated.
var faults = []fault{
	{"kill -9 of the leader", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.during(ctx, k.leaderOr(ctx, r), r, (*process).crash, (*process).restart)
	}},
	{"kill -9 of a control node", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.during(ctx, one(k.nodes, r), r, (*process).crash, (*process).restart)
	}},
	{"kill -9 of all control nodes", func(ctx context.Context, k *kit, r *rand.Rand) error {
		for _, p := range k.nodes {
			p.kill()
		}
		hold(ctx, r)
		var errs []error
		for _, p := range k.nodes {
			errs = append(errs, p.start())
		}
		return errors.Join(errs...)
	}},
	{"kill -9 of an edge", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.during(ctx, one(k.edges, r), r, (*process).crash, (*process).restart)
	}},
	{"restart of a control node", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.during(ctx, one(k.nodes, r), r, (*process).term, (*process).restart)
	}},
	{"restart of the leader", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.during(ctx, k.leaderOr(ctx, r), r, (*process).term, (*process).restart)
	}},
	{"SIGSTOP of the leader", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.during(ctx, k.leaderOr(ctx, r), r, (*process).suspend, (*process).resume)
	}},
	{"SIGSTOP of a control node", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.during(ctx, one(k.nodes, r), r, (*process).suspend, (*process).resume)
	}},
	{"SIGSTOP of an edge", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.during(ctx, one(k.edges, r), r, (*process).suspend, (*process).resume)
	}},
	{"network of the leader down", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.during(ctx, k.leaderOr(ctx, r), r, linkDown(ctx), linkUp)
	}},
	{"network of an edge down", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.during(ctx, one(k.edges, r), r, linkDown(ctx), linkUp)
	}},
	{"partition: leader from the other nodes", func(ctx context.Context, k *kit, r *rand.Rand) error {
		p := k.leaderOr(ctx, r)
		others := k.others(p)
		return k.partition(ctx, r, map[string][]string{p.host: others, others[0]: {p.host}, others[1]: {p.host}})
	}},
	{"one-way partition: leader receives nothing from the other nodes", func(ctx context.Context, k *kit, r *rand.Rand) error {
		p := k.leaderOr(ctx, r)
		return k.partition(ctx, r, map[string][]string{p.host: k.others(p)})
	}},
	{"one-way partition: node receives nothing from the leader", func(ctx context.Context, k *kit, r *rand.Rand) error {
		p := k.leaderOr(ctx, r)
		return k.partition(ctx, r, map[string][]string{k.others(p)[r.IntN(2)]: {p.host}})
	}},
	{"partition: every node alone", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.partition(ctx, r, map[string][]string{"n1": {"n2", "n3"}, "n2": {"n1", "n3"}, "n3": {"n1", "n2"}})
	}},
	{"one-way partition: edges receive nothing from the control plane", func(ctx context.Context, k *kit, r *rand.Rand) error {
		all := []string{"n1", "n2", "n3"}
		return k.partition(ctx, r, map[string][]string{"e1": all, "e2": all})
	}},
	{"slow link to an edge", func(ctx context.Context, k *kit, r *rand.Rand) error {
		k.slow.delay.Store(int64(50+r.IntN(200)) * int64(time.Millisecond))
		defer k.slow.delay.Store(0)
		hold(ctx, r)
		if r.IntN(2) == 0 {
			k.slow.cut()
		}
		return nil
	}},
	{"full disk on a control node", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.fill(ctx, k.nodes[2], r)
	}},
	{"full disk on the leader", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return errors.Join(k.lead(ctx, k.nodes[2]), k.fill(ctx, k.nodes[2], r))
	}},
	{"full disk on an edge", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.fill(ctx, k.edges[0], r)
	}},
	{"folder of a control node moved away", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.moveAway(ctx, k.nodes[r.IntN(2)]) // the third one's folder is a mount
	}},
	{"read-only disk of a control node", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.writeProtect(ctx, one(k.nodes, r))
	}},
	{"read-only disk of the leader", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.writeProtect(ctx, k.leaderOr(ctx, r))
	}},
	{"control node without file descriptors", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.exhaust(ctx, one(k.nodes, r), r)
	}},
	{"frozen control node", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.freeze(ctx, one(k.nodes, r), r)
	}},
	{"torn files of an edge", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.tear(ctx, one(k.edges, r), r)
	}},
	{"failpoint of a control node", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.fail(ctx, one(k.nodes, r), r, []string{
			"append log", "append log done", "commit state", "commit state done", "write snapshot",
		})
	}},
	{"failpoint of an edge", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.fail(ctx, one(k.edges, r), r, []string{
			"apply delta", "ack delta", "ack delta done", "write log", "rename segment", "swap segment",
		})
	}},
	{"clock step of a control node", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.step(ctx, k.leaderOr(ctx, r), r, time.Duration(r.IntN(600)-300)*time.Second)
	}},
	{"clock jump on the leader", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.jump(ctx, one(k.nodes, r), r, time.Duration(r.IntN(100)-50)*24*time.Hour)
	}},
	{"take-over of an edge", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.takeOver(ctx, one(k.edges, r), r)
	}},
	{"failed take-over of an edge", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.failTakeOver(ctx, one(k.edges, r), r)
	}},
	{"cluster restored from a backup", func(ctx context.Context, k *kit, r *rand.Rand) error {
		return k.restore(ctx, r)
	}},
}

// deck returns the faults that a run draws from.
func (c Config) deck() (deck []fault, err error) {
	all := slices.Concat(faults, longFaults)
	switch {
	case len(c.Faults) == 0 && c.Duration >= longRun:
		return all, nil
	case len(c.Faults) == 0:
		return faults, nil
	}
	for _, part := range c.Faults {
		before := len(deck)
		for _, f := range all {
			if strings.Contains(f.kind, part) {
				deck = append(deck, f)
			}
		}
		if len(deck) == before {
			return nil, fmt.Errorf("no fault's name contains %q", part)
		}
	}
	return deck, nil
}

// injectAll injects faults until the run's duration has passed, and at least
// Config.Least of them. After each, the cluster must accept writes again.
func (k *kit) injectAll(ctx context.Context) error {
	deadline := time.Now().Add(k.config.Duration)
	deck, err := k.config.deck()
	if err != nil {
		return err
	}
	for dealt := 0; ; {
		for _, i := range k.random.Perm(len(deck)) {
			f := deck[i]
			r := rand.New(rand.NewPCG(k.random.Uint64(), k.random.Uint64())) // so that the draws of one fault do not change those of others
			left := time.Until(deadline)
			if left <= 0 && dealt >= k.config.Least || ctx.Err() != nil {
				return ctx.Err()
			}
			dealt++
			k.config.Say(fmt.Sprintf("%4.0f s left: %s", max(0, left.Seconds()), f.kind))
			k.summary.fault(f.kind)
			if err := f.do(ctx, k, r); err != nil && ctx.Err() == nil {
				k.violated(propRecovers, "after %q: %v", f.kind, err)
			}
			ended := time.Now()
			if err := k.writable(ctx); err != nil {
				k.violated(propRecovers, "after %q: %v", f.kind, err)
			}
			k.summary.recovered(time.Since(ended))
			repeat.Sleep(ctx, time.Duration(r.IntN(400))*time.Millisecond)
		}
	}
}

// writable waits until a write is accepted.
func (k *kit) writable(ctx context.Context) error {
	deadline := time.Now().Add(recovery)
	for n := 0; time.Now().Before(deadline) && ctx.Err() == nil; n++ {
		key := fmt.Sprintf("again-%d", sequence.Add(1))
		if k.do(ctx, operation{Client: k.config.Clients, Key: key, Kind: create, URL: "https://www.example.org/" + key}, n) == done {
			return nil
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	return fmt.Errorf("no write was accepted within %s", recovery)
}

// hold keeps a fault in place for 0.5 to 2.5 s.
func hold(ctx context.Context, r *rand.Rand) {
	repeat.Sleep(ctx, 500*time.Millisecond+time.Duration(r.IntN(2000))*time.Millisecond)
}

func one(from []*process, r *rand.Rand) *process { return from[r.IntN(len(from))] }

// leaderOr returns the leader, or a random node when none is known. It draws a random
// number in both cases, so that a schedule can be repeated.
func (k *kit) leaderOr(ctx context.Context, r *rand.Rand) *process {
	other := one(k.nodes, r)
	if p := k.leader(ctx); p != nil {
		return p
	}
	return other
}

func (k *kit) others(p *process) (hosts []string) {
	for _, other := range k.nodes {
		if other != p {
			hosts = append(hosts, other.host)
		}
	}
	return hosts
}

// during injects a fault into a process, holds it for a while and ends it.
func (k *kit) during(ctx context.Context, p *process, r *rand.Rand, do, undo func(*process) error) error {
	p.beginFault()
	defer p.endFault()
	err := do(p)
	hold(ctx, r)
	return errors.Join(err, undo(p))
}

func (p *process) crash() error {
	p.kill()
	return nil
}

func (p *process) restart() error { return p.start() }

func (p *process) suspend() error {
	p.signal(syscall.SIGSTOP)
	return nil
}

func (p *process) resume() error {
	p.signal(syscall.SIGCONT)
	return nil
}

func linkDown(ctx context.Context) func(*process) error {
	return func(p *process) error { return p.kit.network.setLink(ctx, p.host, "down") }
}

func linkUp(p *process) error { return p.kit.network.setLink(context.Background(), p.host, "up") }

// partition makes each host drop all packets from the hosts listed for it, for a while.
func (k *kit) partition(ctx context.Context, r *rand.Rand, from map[string][]string) (err error) {
	for _, host := range slices.Sorted(maps.Keys(from)) {
		err = errors.Join(err, k.network.dropFrom(ctx, host, from[host]...))
	}
	hold(ctx, r)
	for host := range from {
		err = errors.Join(err, k.network.heal(context.Background(), host))
	}
	return err
}

// fail restarts a process with one of the failpoints active, which kills it, panics,
// returns an error or sleeps, and then restarts it without.
func (k *kit) fail(ctx context.Context, p *process, r *rand.Rand, points []string) error {
	p.beginFault()
	defer p.endFault()
	point := points[r.IntN(len(points))]
	action := []string{"kill", "kill", "panic", "error", "sleep:700ms"}[r.IntN(5)]
	p.kill()
	e, err := p.launch([]string{fmt.Sprintf("SUODI_FAILPOINTS=%s=%s@%d", point, action, 1+r.IntN(40))})
	if err != nil {
		return err
	}
	p.expect()
	select {
	case <-e.done:
		k.summary.fault(fmt.Sprintf("  stopped at failpoint %q (%s)", point, action))
	case <-time.After(3 * time.Second):
	case <-ctx.Done():
	}
	p.kill()
	return p.start()
}
