package clicks

import (
	"bytes"
	"context"
	"time"

	"suodi/control/protocol/clicks"
)

const (
	// answersLast is how long an answer is reused, as a multiple of the time it took to compute:
	// for a whole domain that takes a while if there are many clicks.
	answersLast = 20
	// maxAnswered bounds the cached answers.
	maxAnswered = 4096
	// maxReadAgain bounds the windows on disk that are searched for an answer, in bytes.
	maxReadAgain = 16 << 20
)

// question asks the collector for the sums of some subjects in the open window.
type question struct {
	subjects []clicks.Subject
	answer   chan clicks.Waiting // buffered
}

// answered is a cached answer for one subject.
type answered struct {
	sums  [][]byte
	until time.Time
}

// Waits reports whether there are clicks that will not be sent within about a second.
func (r *Recorder) Waits() bool { return r.collector.waits.Load() }

// noteWaits updates waits: clicks are delayed by a window that is longer than the shortest, or by a
// slow control plane.
func (c *collector) noteWaits() {
	now := c.recorder.config.Now()
	end, position := c.recorder.spool.progress()
	if position >= end {
		c.sentAt = now
	}
	long := c.number > end && (now.Sub(c.begun) > clicks.MinWindow || c.ends.Sub(c.begun) > clicks.MinWindow)
	c.waits.Store(long || now.Sub(c.sentAt) > clicks.MinWindow/2)
}

// Waiting returns the sums of some subjects that the control plane may not have yet. The open
// window continues. It returns nothing once ctx is done or Run has ended.
func (r *Recorder) Waiting(ctx context.Context, subjects []clicks.Subject) (waiting []clicks.Waiting) {
	q := question{subjects, make(chan clicks.Waiting, 1)}
	var open clicks.Waiting
	select {
	case r.collector.questions <- q:
	case <-r.collector.ended:
		return nil
	case <-ctx.Done():
		return nil
	}
	select {
	case open = <-q.answer:
	case <-r.collector.ended:
		return nil
	case <-ctx.Done():
		return nil
	}
	wanted := map[string]bool{}
	for _, subject := range subjects {
		wanted[subject.Key()] = true
	}
	for _, spool := range r.shipper.all() {
		for _, w := range spool.unsentWindows() {
			if spool == r.spool && w.from >= open.From {
				open.To = open.From // the open window has ended since, and is among these
			}
			if found := r.search(&w, wanted); len(found) > 0 {
				waiting = append(waiting, clicks.Waiting{Spool: spool.id, From: w.from, To: w.to, Sums: found})
			}
		}
	}
	if open.To > open.From && len(open.Sums) > 0 {
		waiting = append(waiting, open)
	}
	return waiting
}

// search returns the sums of some subjects in a window.
func (r *Recorder) search(w *window, wanted map[string]bool) (found [][]byte) {
	s, err := openSource(w, r.spool.codec.decoder)
	for n := 1; err == nil && s.sum != nil; n++ {
		if wanted[string(s.head[2:])] {
			found = append(found, bytes.Clone(s.sum))
		}
		if n%manySlugs == 0 {
			pause()
		}
		err = s.next()
	}
	if err != nil { // the shipper logs the error and the loss
		r.config.Logger.Debug("cannot read unsent clicks", "error", err)
	}
	return found
}

// unsentWindows returns the newest windows that the control plane may not have yet.
func (s *spool) unsentWindows() []window {
	s.mu.Lock()
	defer s.mu.Unlock()
	first, room := len(s.windows), maxReadAgain
	for first > 0 && s.windows[first-1].to > s.position.From && room > 0 {
		first--
		room -= s.windows[first].size
	}
	if first == len(s.windows) {
		return nil
	}
	return s.withNewest(s.windows[first:])
}

// answer returns the sums of some subjects in the open window.
func (c *collector) answer(subjects []clicks.Subject) clicks.Waiting {
	r := c.recorder
	if c.answered == nil || len(c.answered) >= maxAnswered {
		c.answered = map[clicks.Subject]answered{}
	}
	open := clicks.Waiting{Spool: r.spool.id, To: c.number}
	open.From, _ = r.spool.progress()
	var s *windowEncoder
	for _, subject := range subjects {
		last, began := c.answered[subject], time.Now()
		if began.After(last.until) {
			if s == nil {
				s = newWindowEncoder(c.adder)
			}
			last.sums = s.sumsOf(subject)
			last.until = time.Now().Add(answersLast * time.Since(began))
			c.answered[subject] = last
		}
		open.Sums = append(open.Sums, last.sums...)
	}
	return open
}

// progress returns the number of the first click that is in no window, and of the first one that
// the control plane has not counted.
func (s *spool) progress() (end, position uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.end, s.position.From
}

// sumsOf returns a sum for each day of a subject. The adder may be used afterwards.
func (s *windowEncoder) sumsOf(subject clicks.Subject) (sums [][]byte) {
	domain := s.domains[string(subject.Domain)]
	if domain == nil {
		return nil
	}
	for _, d := range domain.days {
		if s.all = s.all[:0]; subject.Kind == clicks.OfLink {
			if link := d.links.find(hashOf([]byte(subject.Name))); link != nil {
				s.appendLink(d, subject.Name, link.last)
			}
		} else if of := s.look(d, subject); len(of.groups) > 0 {
			s.appendSubject(subject.Kind, d, subject.Name, of)
		}
		if len(s.all) > 0 {
			sums = append(sums, bytes.Clone(s.sum))
		}
	}
	return sums
}

// look returns the counts of a subject's day so far. Only for a campaign does it iterate over
// clicks.
func (s *windowEncoder) look(d *day, at clicks.Subject) *subject {
	of := &subject{}
	switch at.Kind {
	case clicks.OfDomain:
		of.groups, of.visitors = d.total.groups, d.total.visitors
		s.addLinks(of, d)
	case clicks.OfMissing:
		of.groups, of.visitors = d.missing.groups, d.missing.visitors
		s.addAbsent(of, d)
	case clicks.OfCampaign:
		s.lookAtCampaign(of, d, s.texts.numbers[at.Name])
	}
	return of
}

// lookAtCampaign counts the clicks of a campaign.
func (s *windowEncoder) lookAtCampaign(of *subject, d *day, campaign uint32) {
	for _, number := range d.total.groups {
		if campaign != 0 && s.adder.groups[number].named == campaign {
			of.groups = append(of.groups, number)
		}
	}
	if len(of.groups) == 0 {
		return
	}
	for name, link := range d.links.each {
		var count clicks.Count
		for at := link.last; at != 0; {
			n := s.notes.at(at - 1)
			if g := &s.adder.groups[n.group()]; g.named == campaign {
				count.Add(countOf(1, g.bot))
				if !g.bot {
					of.visitors.Add(n.visitor)
				}
			}
			at = n.before
			s.addWork(workOfNote)
		}
		if name != "" && count != (clicks.Count{}) {
			of.visited(name, count)
		}
	}
}
