package details

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/clicks"
)

// answers are those that requests share: a page asks the same question for each of its lists.
type answers struct {
	mu   sync.Mutex
	last map[string]*shared
}

// shared is an answer that is complete once done is closed.
type shared struct {
	until time.Time // guarded by answers.mu, like bytes
	bytes int       // of memory that it takes, if it is remembered
	done  chan struct{}
	*Answer
	err error
}

const (
	// minAge is for how long an answer is shared at least, and ageFactor for how many times the duration that it took.
	minAge    = 300 * time.Millisecond
	ageFactor = 2
	// pastAge is for how long an answer from files is remembered, unless those remembered take more than maxPast bytes.
	pastAge = 10 * time.Minute
	maxPast = 16 << 20
)

// Ask answers a question. Answers must not be changed.
func (s *Store) Ask(ctx context.Context, q Question) (*Answer, error) {
	q.Lists = wide(q.Lists)
	name := q.name()
	return s.answers.share(ctx, name, 0, func() (*Answer, error) { return s.ask(ctx, &q, name) })
}

// name returns a text that other questions do not have, however many links they are about.
func (q *Question) name() string {
	b := fmt.Appendf(nil, "%q %q %d %t", q.Filter, q.Times, q.Lists, q.Minutes)
	for i := range q.Links {
		of := &q.Links[i]
		b = append(append(append(append(b, byte(of.Kind)), of.Domain...), 0), of.Name...)
		b = binary.LittleEndian.AppendUint16(binary.LittleEndian.AppendUint16(append(b, 0), uint16(of.From)), uint16(of.To))
	}
	sum := sha256.Sum256(b)
	return string(sum[:])
}

// share returns the answer with a name, or asks for it. It is kept for some time, 0: as short as others need it.
func (a *answers) share(ctx context.Context, name string, age time.Duration, ask func() (*Answer, error)) (*Answer, error) {
	now := time.Now()
	a.mu.Lock()
	for other, answer := range a.last {
		if now.After(answer.until) {
			delete(a.last, other)
		}
	}
	answer, asked := a.last[name]
	if !asked {
		answer = &shared{until: now.Add(time.Minute), done: make(chan struct{})}
		if a.last == nil {
			a.last = map[string]*shared{}
		}
		a.last[name] = answer
	}
	a.mu.Unlock()
	if !asked {
		answer.Answer, answer.err = ask()
		a.mu.Lock()
		answer.until = time.Now().Add(max(minAge, ageFactor*time.Since(now), age))
		if answer.err != nil {
			delete(a.last, name)
		} else if age > 0 {
			a.remember(name, answer)
		}
		a.mu.Unlock()
		close(answer.done)
	}
	select {
	case <-answer.done:
		if errors.Is(answer.err, context.Canceled) && ctx.Err() == nil { // the first one who asked has left
			return a.share(ctx, name, age, ask)
		}
		return answer.Answer, answer.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// remember notes how much memory an answer takes, and forgets the oldest ones if all take too much. The mutex is held.
func (a *answers) remember(name string, answer *shared) {
	answer.bytes = len(name) + answer.size()
	sum, names := 0, slices.SortedFunc(maps.Keys(a.last), func(x, y string) int { return a.last[y].until.Compare(a.last[x].until) })
	for _, name := range names { // the newest first
		if sum += a.last[name].bytes; a.last[name].bytes > 0 && sum > maxPast {
			delete(a.last, name)
		}
	}
}

// ask answers a question from days whose clicks are all in files, which do not change, and from the others. So a page
// that is open reads only the newest clicks again.
func (s *Store) ask(ctx context.Context, q *Question, name string) (*Answer, error) {
	first, last := q.days()
	files, live := []byte(name), first
	for ; live <= last; live++ {
		parts := s.partsOf(clicks.Day(live))
		if slices.ContainsFunc(parts, func(p *part) bool { return p.name == "" }) {
			break
		}
		for _, p := range parts {
			files = append(append(files, p.name...), p.stamp...)
		}
	}
	all, err := s.read(ctx, q, live, last)
	if err != nil || len(files) == len(name) {
		return all, err
	}
	past, err := s.answers.share(ctx, string(files), pastAge, func() (*Answer, error) { return s.read(ctx, q, first, live-1) })
	if err == nil {
		all.merge(past)
	}
	return all, err
}

// read answers a question from one day to another.
func (s *Store) read(ctx context.Context, q *Question, first, last int) (*Answer, error) {
	for tries := 0; ; tries++ {
		var (
			working sync.WaitGroup
			given   atomic.Int64
			mu      sync.Mutex
			all     = newAnswer()
			failed  error
		)
		for range min(processors(), last+1-first) {
			working.Go(func() {
				some := newAnswer()
				err := s.eachDay(ctx, first, last, &given, func(day clicks.Day, parts []*part) bool {
					in := <-s.scans // shared by all questions
					if in == nil {
						in = &scan{}
					}
					defer func() { s.scans <- in }()
					in.Question = q
					some.addDay(in, day, parts)
					return true
				})
				mu.Lock()
				defer mu.Unlock()
				all.merge(some)
				failed = errors.Join(failed, err)
			})
		}
		working.Wait()
		if !errors.Is(failed, errDamaged) || tries == triesWhenDamaged {
			return all, failed
		}
	}
}

// processors returns how many processors answer questions at most: each needs some megabytes.
func processors() int { return min(runtime.GOMAXPROCS(0), 8) }

// triesWhenDamaged is how often a question is answered anew because a file was cut meanwhile. The next time the
// file is left out.
const triesWhenDamaged = 3

// days returns the first and the last day that a question is about.
func (q *Question) days() (first, last int) {
	first = 1 << 16
	for i := range q.Links {
		first, last = min(first, int(q.Links[i].From)), max(last, int(q.Links[i].To))
	}
	return first, last
}

// eachDay calls read with the parts of each day, the newest first, until it returns false. Calls with the same number of
// given days share them.
func (s *Store) eachDay(ctx context.Context, first, last int, given *atomic.Int64, read func(clicks.Day, []*part) bool) error {
	for more := true; more; {
		day := last + 1 - int(given.Add(1))
		if day < first {
			break
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if parts := s.partsOf(clicks.Day(day)); len(parts) > 0 {
			err := guarded(func() { more = read(clicks.Day(day), parts) })
			if runtime.KeepAlive(parts); err != nil { // they would no longer be mapped
				return fmt.Errorf("details of %s: %w", clicks.Day(day), err)
			}
		}
	}
	return nil
}
