package endpoint

import (
	"cmp"
	"slices"
	"sync"

	"suodi/control/access/auth"
	"suodi/control/state/statepb"
)

// RefusedRequests counts the requests that were refused since the counts were last written to the
// audit log. Only counts are logged, so that refused requests cannot flood the log.
type RefusedRequests struct {
	mu     sync.Mutex
	counts map[refusedKind]uint32
	more   uint32
}

// refusedKind is the key that refused requests are counted by.
type refusedKind struct{ action, name, why string }

// maxKinds is how many kinds of refused requests one record distinguishes.
const maxKinds = 64

// Note counts a caller's request that was refused for a reason.
func (q *RefusedRequests) Note(c Caller, why string) {
	kind := refusedKind{action: cmp.Or(c.operation, "authenticate"), name: c.id, why: why}
	if kind.name == "" {
		kind.name = auth.Network(c.address).String()
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.counts[kind] == 0 && len(q.counts) >= maxKinds {
		q.more++
		return
	}
	if q.counts == nil {
		q.counts = map[refusedKind]uint32{}
	}
	q.counts[kind]++
}

// Take removes and returns the counts; nil: there are none.
func (q *RefusedRequests) Take() *statepb.NoteRefused {
	q.mu.Lock()
	counts, more := q.counts, q.more
	q.counts, q.more = nil, 0
	q.mu.Unlock()
	if len(counts) == 0 {
		return nil
	}
	note := &statepb.NoteRefused{More: more}
	for kind, n := range counts {
		entity := &statepb.AuditEntity{Action: kind.action, Name: kind.name, Refusal: kind.why, Count: n}
		note.Refused = append(note.Refused, entity)
	}
	slices.SortFunc(note.Refused, func(a, b *statepb.AuditEntity) int {
		return cmp.Or(
			cmp.Compare(b.GetCount(), a.GetCount()),
			cmp.Compare(a.GetName(), b.GetName()),
			cmp.Compare(a.GetAction(), b.GetAction()),
			cmp.Compare(a.GetRefusal(), b.GetRefusal()),
		)
	})
	return note
}

// Restore adds counts again whose storing failed. They may have been stored nevertheless: counting
// a request twice is better than not at all.
func (q *RefusedRequests) Restore(note *statepb.NoteRefused) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.more += note.GetMore()
	for _, e := range note.GetRefused() {
		kind := refusedKind{action: e.GetAction(), name: e.GetName(), why: e.GetRefusal()}
		if q.counts[kind] == 0 && len(q.counts) >= maxKinds {
			q.more += e.GetCount()
			continue
		}
		if q.counts == nil {
			q.counts = map[refusedKind]uint32{}
		}
		q.counts[kind] += e.GetCount()
	}
}
