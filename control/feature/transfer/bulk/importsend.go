package bulk

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"

	"google.golang.org/protobuf/proto"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// Maximum number of rows and bytes in a Raft entry. Many sorted keys cost the database less per
	// key than few, but it reuses the memory of a batch only if that takes at most 1 MiB: with
	// 4000 simple links, applying an entry allocates half as much again per link.
	maxRows  = 3000
	maxBytes = 256 << 10
	// sendersPerImport is how many entries of an import are in flight at once.
	sendersPerImport = 4
)

// chunk is a range of consecutive rows of a file.
type chunk struct {
	first, last uint64
	records     []exchange.Record
	turn        *turn // nil for one that has had its turn
}

// halves splits a chunk in two; one of a single row stays whole.
func (c chunk) halves() []chunk {
	middle := len(c.records) / 2
	if middle == 0 {
		return []chunk{{first: c.first, last: c.last, records: c.records}}
	}
	last := c.records[middle-1].Number
	return []chunk{{first: c.first, last: last, records: c.records[:middle]}, {first: last + 1, last: c.last, records: c.records[middle:]}}
}

// importRows reads the file and imports its rows.
func (m *importRun) importRows(ctx context.Context) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	defer context.AfterFunc(ctx, m.file.Stop)()
	chunks := make(chan chunk)
	var senders sync.WaitGroup
	for range sendersPerImport {
		senders.Go(func() {
			for c := range chunks {
				if err := m.sendChunk(ctx, c); err != nil {
					fail(err)
					return
				}
			}
		})
	}
	err := m.split(ctx, chunks)
	close(chunks)
	senders.Wait()
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	if isInterrupted(err) { // the rest of the file may still come
		return err
	}
	return errors.Join(err, m.sendLater(ctx))
}

// split reads the file and splits it into chunks.
func (m *importRun) split(ctx context.Context, chunks chan<- chunk) error {
	done, first := m.current().GetRows(), true
	next, size := chunk{first: done + 1, last: done, turn: newTurn(nil)}, 0
	send := func() error {
		select {
		case chunks <- next:
		case <-ctx.Done():
			return ctx.Err()
		}
		next, size = chunk{first: next.last + 1, last: next.last, records: make([]exchange.Record, 0, maxRows), turn: newTurn(next.turn)}, 0
		return nil
	}
	for {
		if err := ctx.Err(); err != nil { // a workbook is read from memory, which does not fail when the client has left
			return err
		}
		record, err := m.reader.Next()
		if first {
			m.mu.Lock()
			m.ignored, first = m.reader.Ignored(), false
			m.mu.Unlock()
		}
		switch {
		case errors.Is(err, io.EOF):
			if len(next.records) == 0 {
				return nil
			}
			return send()
		case err != nil:
			err = &fileError{row: next.last, err: err}
			if len(next.records) > 0 {
				err = errors.Join(err, send())
			}
			return err
		case record.Number <= done:
			continue
		}
		if len(next.records) == maxRows || size+record.Size() > maxBytes && len(next.records) > 0 {
			if err := send(); err != nil {
				return err
			}
		}
		next.records = append(next.records, record)
		next.last = record.Number
		size += record.Size()
	}
}

// sendChunk imports the rows of a chunk. If a link has changed since a row was completed from it,
// the rows are completed again in smaller chunks, so that the import makes progress even if links
// change often.
func (m *importRun) sendChunk(ctx context.Context, c chunk) error {
	if c.turn != nil {
		defer m.order.leave(c.turn)
	}
	for left := []chunk{c}; len(left) > 0; {
		err := m.trySend(ctx, left[0])
		switch {
		case errors.Is(err, errChanged):
			left = append(left[0].halves(), left[1:]...)
		case err != nil:
			return err
		default:
			left = left[1:]
		}
	}
	return nil
}

func (m *importRun) trySend(ctx context.Context, c chunk) error {
	op, awaiting, err := m.operation(ctx, c)
	if err != nil {
		return err
	}
	if c.turn != nil {
		waited, late, err := m.order.take(ctx, c.turn, append(awaiting, op.GetLinks()...))
		if err == nil && m.postpone(c, late || awaiting != nil) {
			return nil
		}
		if err == nil && waited && !m.dry { // links that rows were completed from may have changed
			op, _, err = m.operation(ctx, c)
		}
		if err != nil {
			return err
		}
	}
	if m.dry {
		return m.count(ctx, op)
	}
	for _, part := range split(op) {
		if err := m.send(ctx, part); err != nil {
			return err
		}
	}
	return nil
}

// split splits an operation into ones that fit into an entry: links may be larger than their rows.
func split(op *statepb.ImportLinks) []*statepb.ImportLinks {
	if op.GetFirst() == op.GetLast() || proto.Size(op) < raftstore.SuggestedEntrySize {
		return []*statepb.ImportLinks{op}
	}
	middle := op.GetFirst() + (op.GetLast()-op.GetFirst())/2
	links, notes := len(op.GetLinks()), len(op.GetNotes())
	if i := slices.IndexFunc(op.GetLinks(), func(l *statepb.ImportedLink) bool { return l.GetRow() > middle }); i >= 0 {
		links = i
	}
	if i := slices.IndexFunc(op.GetNotes(), func(n *statepb.RowNote) bool { return n.GetRow() > middle }); i >= 0 {
		notes = i
	}
	part := func(first, last uint64, links []*statepb.ImportedLink, notes []*statepb.RowNote) []*statepb.ImportLinks {
		return split(&statepb.ImportLinks{
			Id: op.GetId(), Conflict: op.GetConflict(), Completed: op.GetCompleted(), First: first, Last: last, Links: links, Notes: notes,
		})
	}
	return append(
		part(op.GetFirst(), middle, op.GetLinks()[:links], op.GetNotes()[:notes]),
		part(middle+1, op.GetLast(), op.GetLinks()[links:], op.GetNotes()[notes:])...,
	)
}
