package api

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/raftstore"
)

const (
	// maxSubjects is about how many subjects edges are asked. For larger tags, clicks that wait at
	// edges are missing.
	maxSubjects = 2000
	// answerAgeFactor is for how many times their duration answers of edges are cached: a page sends
	// many requests about the same subjects at once, and should not spend most of its time waiting.
	answerAgeFactor = 5
	// longWait and shortWait are how long requests wait for edges: when some of them send clicks
	// rarely, and when all clicks arrive within about a second anyway.
	longWait  = time.Second
	shortWait = 50 * time.Millisecond
)

// waitingClicks asks edges for clicks that they have not sent yet, and caches the answers for a moment.
type waitingClicks struct {
	ask func(ctx context.Context, subjects []clicks.Subject) []clicks.Waiting // nil: clicks never wait

	mu   sync.Mutex
	last map[string]*waitingAnswer // by the subjects
}

// waitingAnswer is the answer of edges, which is complete once done is closed.
type waitingAnswer struct {
	until  time.Time // when it expires; guarded by waitingClicks.mu
	done   chan struct{}
	clicks []clicks.Waiting
}

// areOld reports whether clicks have been waiting for so long that edges must be asked for them.
func (w *waitingClicks) areOld(ctx context.Context) bool {
	return w.ask != nil && len(w.answer(ctx, nil, longWait)) > 0
}

// of returns the clicks on some subjects that wait at edges, from all edges that answer in time.
func (w *waitingClicks) of(ctx context.Context, subjects []clicks.Subject, wait time.Duration) []clicks.Waiting {
	if w.ask == nil || len(subjects) == 0 || len(subjects) > maxSubjects {
		return nil
	}
	return w.answer(ctx, subjects, wait)
}

func (w *waitingClicks) answer(ctx context.Context, subjects []clicks.Subject, wait time.Duration) []clicks.Waiting {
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
		answer.clicks = w.ask(asking, subjects)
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

// waitingFor returns the clicks that match a filter and have not been sent by edges yet. It uses this
// node's state, which may be stale, and ignores errors in the filter: the caller reports them from the
// newest state.
func (s *service) waitingFor(ctx context.Context, who viewer, f ClickFilter) []clicks.Waiting {
	if s.waiting.ask == nil {
		return nil
	}
	wait := shortWait
	if s.waiting.areOld(ctx) {
		wait = longWait
	} else if f.Tag+f.Space+f.Saved != "" { // finding its links would take longer than clicks wait
		return nil
	}
	var subjects []clicks.Subject
	err := s.backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		r = who.sees(r)
		asked, err := s.question(r, who, f)
		if err != nil {
			return err
		}
		today, _ := clicks.DayOf(asked.at.Add(-clicks.MaxWindow).In(asked.zone))
		if asked.To < today {
			return nil
		}
		if err := s.addTagged(ctx, r, asked); err != nil {
			return err
		}
		for i := range asked.Subjects {
			if subject := &asked.Subjects[i]; subject.To >= today {
				subjects = append(subjects, subject.Subject)
			}
		}
		return nil
	})
	if err != nil {
		return nil
	}
	return s.waiting.of(ctx, subjects, wait)
}
