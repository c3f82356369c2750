package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"suodi/bench"
	"suodi/control/lib/repeat"
)

const (
	visitPause   = 40 * time.Millisecond // between visits of one edge
	visitTimeout = recovery / 2
	stableLinks  = 20 // made at the beginning and never changed
	stablePrefix = "stable-"
)

const propVisits = "an edge without an active fault responds to every visit"

// visits counts visits by whether they were answered.
type visits struct {
	mu               sync.Mutex
	answered, failed int // failed: at edges with an active fault
}

func stable(n int) (slug, to string) {
	return fmt.Sprintf(stablePrefix+"%d", n), fmt.Sprintf("https://www.example.org/stable/%d", n)
}

// makeStable makes the links that never change and waits until every edge has them.
func (k *kit) makeStable(ctx context.Context) error {
	for n := range stableLinks {
		slug, to := stable(n)
		if got := k.do(ctx, operation{Key: slug, Kind: create, URL: to}, 0); got != done {
			return fmt.Errorf("link %s: %s", slug, got)
		}
	}
	for deadline := time.Now().Add(recovery); ; {
		status, err := k.call(ctx, k.nodes[0].host, http.MethodPut, "/v1/trash/retention", "", map[string]int{"days": trashDays}, nil)
		if err == nil && status == http.StatusOK {
			break
		}
		if time.Now().After(deadline) || !repeat.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("set the trash retention: %w", failure(status, err))
		}
	}
	if err := k.createLate(ctx, sold, clickParameter); err != nil {
		return err
	}
	for _, p := range k.edges {
		if err := k.awaitLinks(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

// awaitLinks waits until an edge has every link that never changes, and answers 404 for one
// that never existed: it does not do that while links may be missing.
func (k *kit) awaitLinks(ctx context.Context, p *process) error {
	deadline := time.Now().Add(recovery)
	for n := 0; n <= stableLinks; {
		slug, to := stable(n)
		answer, err := k.answer(p, slug)
		if err == nil && (n < stableLinks && answer.Location == to || n == stableLinks && answer.Status == http.StatusNotFound) {
			n++
			continue
		}
		if time.Now().After(deadline) || !repeat.Sleep(ctx, 20*time.Millisecond) {
			return fmt.Errorf("edge %s did not receive /%s: %w", p.host, slug, failure(statusOf(answer), err))
		}
	}
	return nil
}

// answer visits an edge once.
func (k *kit) answer(p *process, slug string) (*bench.Answer, error) {
	answer, err := k.get(p, slug)
	k.clicks.note(answer)
	return answer, err
}

// get asks an edge over a new connection.
func (k *kit) get(p *process, path string) (*bench.Answer, error) {
	v, err := bench.NewVisitor("http://"+addressOf(p.host)+edgePort, visitTimeout)
	if err != nil {
		return nil, err
	}
	defer func() { _ = v.Close() }() // the edge may have hung up
	return v.Visit(bench.Visit{Host: domain, Target: "/" + path, UserAgent: "Mozilla/5.0 (X11; Linux x86_64) Chrome/126.0.0.0"})
}

// visit visits an edge until ctx ends: links that never change and links that do.
func (k *kit) visit(ctx context.Context, p *process) {
	r := rand.New(rand.NewPCG(k.config.Seed, uint64(len(p.host)+int(p.host[1]))))
	for repeat.Sleep(ctx, visitPause) {
		slug, to := stable(r.IntN(stableLinks))
		if r.IntN(4) == 0 {
			slot := r.IntN(keysAtOnce)
			slug, to = fmt.Sprintf("k%d-%d", slot, k.history.turns[slot].Load()/opsPerKey), ""
		}
		before, well := p.health()
		p.visits.begin()
		answer, err := k.answer(p, slug)
		after, stillWell := p.health()
		served := err == nil && answer.Status < http.StatusInternalServerError
		k.visits.count(served)
		if served {
			p.visits.end()
		}
		if !well || !stillWell || before != after {
			if err == nil && to != "" && answer.Status < http.StatusInternalServerError && answer.Location != to {
				k.violated(propVisits, "%s, which has an active fault, responded to /%s with %d %s", p.host, slug, answer.Status, answer.Location)
			}
			continue
		}
		switch {
		case err != nil:
			k.violated(propVisits, "%s: /%s: %v", p.host, slug, err)
		case answer.Status >= 500 || to != "" && answer.Location != to:
			k.violated(propVisits, "%s answered /%s with %d %s", p.host, slug, answer.Status, answer.Location)
		case to == "" && answer.Status != http.StatusFound && answer.Status != http.StatusNotFound:
			k.violated(propVisits, "%s answered /%s with %d", p.host, slug, answer.Status)
		}
	}
}

func (v *visits) count(answered bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if answered {
		v.answered++
	} else {
		v.failed++
	}
}

// statusOf returns an answer's status; 0 for none.
func statusOf(a *bench.Answer) int {
	if a == nil {
		return 0
	}
	return a.Status
}

// failure returns why a request was of no use: its error, or else the status that it was answered with.
func failure(status int, err error) error {
	if err != nil {
		return err
	}
	return fmt.Errorf("status %d", status)
}
