package endpoint

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"suodi/control/protocol/clicks"
)

// maxSubjects is about how many subjects edges are asked. For larger tags, clicks that wait at
// edges are missing.
const maxSubjects = 2000

// answerAgeFactor is for how many times their duration answers of edges are cached: a page sends
// many requests about the same subjects at once, and should not spend most of its time waiting.
const answerAgeFactor = 5

const (
	// LongWait is how long requests wait for edges when some of them send clicks rarely.
	LongWait = time.Second
	// ShortWait is how long they wait when all clicks arrive within about a second anyway.
	ShortWait = 50 * time.Millisecond
)

// WaitingClicks asks edges for clicks that they have not sent yet, and caches the answers for a moment.
type WaitingClicks struct {
	Ask func(ctx context.Context, subjects []clicks.Subject) []clicks.Waiting // nil: clicks never wait

	mu   sync.Mutex
	last map[string]*waitingAnswer // by the subjects
}

// waitingAnswer is the answer of edges, which is complete once done is closed.
type waitingAnswer struct {
	until  time.Time // when it expires; guarded by WaitingClicks.mu
	done   chan struct{}
	clicks []clicks.Waiting
}

// AreOld reports whether clicks have been waiting for so long that edges must be asked for them.
func (w *WaitingClicks) AreOld(ctx context.Context) bool {
	return w.Ask != nil && len(w.answer(ctx, nil, LongWait)) > 0
}

// Of returns the clicks on some subjects that wait at edges, from all edges that answer in time.
func (w *WaitingClicks) Of(ctx context.Context, subjects []clicks.Subject, wait time.Duration) []clicks.Waiting {
	if w.Ask == nil || len(subjects) == 0 || len(subjects) > maxSubjects {
		return nil
	}
	return w.answer(ctx, subjects, wait)
}

func (w *WaitingClicks) answer(ctx context.Context, subjects []clicks.Subject, wait time.Duration) []clicks.Waiting {
	keys := make([]string, len(subjects))
	for i, subject := range subjects {
		keys[i] = subject.Key()
	}
	slices.Sort(keys)
	name, now := strings.Join(slices.Compact(keys), ""), time.Now()
	w.mu.Lock()
	for other, answer := range w.last {
		if now.After(answer.until) {
			delete(w.last, other)
		}
	}
	answer, asked := w.last[name]
	if !asked {
		answer = &waitingAnswer{until: now.Add(time.Minute), done: make(chan struct{})}
		if w.last == nil {
			w.last = map[string]*waitingAnswer{}
		}
		w.last[name] = answer
	}
	w.mu.Unlock()
	if !asked {
		// Others wait as well: it must not end with this request.
		asking, cancel := context.WithTimeout(context.WithoutCancel(ctx), wait)
		answer.clicks = w.Ask(asking, subjects)
		cancel()
		w.mu.Lock()
		answer.until = now.Add(answerAgeFactor * time.Since(now))
		w.mu.Unlock()
		close(answer.done)
	}
	select {
	case <-answer.done:
		return answer.clicks
	case <-ctx.Done():
		return nil
	}
}
