package feed

import (
	"context"
	"errors"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
)

const (
	// relayAskTimeout is how long a relay waits for the edges behind it unless the ask says it: the
	// caller does not wait for the relay much longer.
	relayAskTimeout = 500 * time.Millisecond
	// clicksPollInterval is how often an edge checks for waiting clicks, so that the control plane
	// learns of them before its figures are outdated.
	clicksPollInterval = 200 * time.Millisecond
	// askRetry is the pause before a busy edge is asked again.
	askRetry = 10 * time.Millisecond
)

// ClickWaiter is a Replica that returns the clicks that it has counted and not sent yet. Its
// methods must be safe for concurrent use.
type ClickWaiter interface {
	// ClicksWait reports whether there are clicks that will not be sent within about a
	// second.
	ClicksWait() bool
	// WaitingClicks returns the clicks on some subjects that the control plane may not have yet.
	WaitingClicks(ctx context.Context, subjects []clicks.Subject) []clicks.Waiting
}

// AskForClicks returns an ask for the waiting clicks on some subjects. wait is how long the caller
// waits for the answer.
func AskForClicks(subjects []clicks.Subject, wait time.Duration) *feedpb.Ask {
	ask := &feedpb.WaitingClicks{WaitMs: uint32(max(wait.Milliseconds(), 1))}
	for _, subject := range subjects {
		ask.Subjects = append(ask.Subjects, []byte(subject.Key()))
	}
	return &feedpb.Ask{Ask: &feedpb.Ask_Clicks{Clicks: ask}}
}

// WaitingClicks returns the waiting clicks in an answer.
func WaitingClicks(answer *feedpb.Answer) (waiting []clicks.Waiting) {
	for _, w := range answer.GetClicks() {
		if len(w.GetSpool()) == len(clicks.Spool{}) {
			waiting = append(waiting, clicks.Waiting{Spool: clicks.Spool(w.GetSpool()), From: w.GetFrom(), To: w.GetTo(), Sums: w.GetSums()})
		}
	}
	return waiting
}

// clicksWait reports whether any edge has reported waiting clicks.
func (s *Server) clicksWait() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for sub := range s.edges {
		if sub.edge.report.GetClicksWait() {
			return true
		}
	}
	return false
}

// clicksWait reports whether clicks are waiting at this edge or behind it.
func (a *sideChannel) clicksWait() bool {
	waiter, ok := a.replica.(ClickWaiter)
	return ok && waiter.ClicksWait() || a.relay != nil && a.relay.clicksWait()
}

// askAll asks every connected edge, and returns the combined answers that arrive in time:
// slightly before ctx ends, so that they still reach the caller.
func (s *Server) askAll(ctx context.Context, ask *feedpb.Ask) *feedpb.Answer {
	if len(ask.GetClicks().GetSubjects()) == 0 {
		if !s.clicksWait() {
			return &feedpb.Answer{}
		}
		return &feedpb.Answer{Clicks: []*feedpb.ClickWindow{{Spool: make([]byte, len(clicks.Spool{}))}}}
	}
	short := HasShortDeadline(ctx)
	if deadline, ok := ctx.Deadline(); ok {
		early, cancel := context.WithDeadline(ctx, deadline.Add(-time.Until(deadline)/4))
		defer cancel()
		ctx = early
	}
	s.mu.Lock()
	var able []*subscriber
	for sub := range s.edges {
		if sub.edge.Answers && (!short || !sub.breaker.IsOpen()) {
			able = append(able, sub)
		}
	}
	s.mu.Unlock()
	all := &feedpb.Answer{}
	var mu sync.Mutex
	var asking sync.WaitGroup
	for _, sub := range able {
		asking.Go(func() {
			answer, err := sub.ask(ctx, ask)
			for errors.Is(err, ErrBusy) && ctx.Err() == nil { // until it has capacity
				select {
				case <-time.After(askRetry):
					answer, err = sub.ask(ctx, ask)
				case <-ctx.Done():
				}
			}
			if short {
				sub.breaker.Record(ctx, err)
			}
			if err != nil {
				s.config.Logger.Debug("cannot get pending clicks from edge", "edge", sub.edge.ID, "error", err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			all.Clicks = append(all.Clicks, answer.GetClicks()...)
		})
	}
	asking.Wait()
	return all
}

// waitingClicks returns the waiting clicks of this edge and of those behind it, as many as fit
// into a message.
func (a *sideChannel) waitingClicks(ctx context.Context, ask *feedpb.WaitingClicks) (windows []*feedpb.ClickWindow) {
	if waiter, ok := a.replica.(ClickWaiter); ok {
		var subjects []clicks.Subject
		for _, key := range ask.GetSubjects() {
			if subject, err := clicks.ParseSubject(string(key)); err == nil { // else it is of a newer kind
				subjects = append(subjects, subject)
			}
		}
		for _, w := range waiter.WaitingClicks(ctx, subjects) {
			windows = append(windows, &feedpb.ClickWindow{Spool: w.Spool[:], From: w.From, To: w.To, Sums: w.Sums})
		}
	}
	if a.relay != nil {
		wait := relayAskTimeout
		if ask.GetWaitMs() > 0 {
			wait = min(wait, time.Duration(ask.GetWaitMs())*time.Millisecond/2)
		}
		ctx, cancel := context.WithTimeout(ctx, wait)
		defer cancel()
		windows = append(windows, a.relay.askAll(ctx, &feedpb.Ask{Ask: &feedpb.Ask_Clicks{Clicks: ask}}).GetClicks()...)
	}
	size := 0
	for i, w := range windows {
		if size += proto.Size(w) + 8; size > maxSample {
			return windows[:i]
		}
	}
	return windows
}
