package worker

import (
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/click"
	"suodi/edge/worker/message"
)

const (
	// maxWaitingClicks is how many bytes of clicks are kept while no native edge answers. Later ones are lost.
	maxWaitingClicks = 2 << 20
	// maxBatch is the size of a batch in bytes, below what an edge takes as a body.
	maxBatch = 48 << 10
	// clickFrame is the most that a batch adds to the size of a click.
	clickFrame = 4
)

// clickQueue keeps clicks until the shell sends them.
type clickQueue struct {
	last    *workerpb.Click // of the visit that is being answered
	waiting []*workerpb.Click
	size    int
}

// Record implements answer.Clicks.
func (q *clickQueue) Record(c *click.Click) {
	short := *c
	short.Truncate()
	q.last = message.FromClick(&short)
}

// OpensMany implements answer.Clicks. The native edge that gets the click decides it.
func (*clickQueue) OpensMany(*click.Click) bool { return false }

// settle keeps the click of a visit whose answer is sent. One that is handed on, or comes again, counts there or then.
func (q *clickQueue) settle(isSent bool) {
	if q.last != nil && isSent && q.size < maxWaitingClicks {
		q.waiting = append(q.waiting, q.last)
		q.size += proto.Size(q.last) + clickFrame
	}
	q.last = nil
}

// Clicks removes the oldest clicks and returns them as a batch, which is empty if there are none. No batch is to be
// sent twice.
func (w *Worker) Clicks() (batch []byte, err error) {
	q := &w.clicks
	count, size := 0, 0
	for count < len(q.waiting) && size < maxBatch {
		size += proto.Size(q.waiting[count]) + clickFrame
		count++
	}
	if count == 0 {
		return nil, nil
	}
	w.out, err = message.Seal(w.out[:0], &workerpb.Clicks{Clicks: q.waiting[:count]})
	clear(q.waiting[:count])
	q.waiting = q.waiting[count:]
	q.size -= size
	return w.out, err
}
