package feed

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
)

const (
	// maxCollecting is how many batches of one edge are processed at a time; a relay sends
	// those of many edges.
	maxCollecting      = 4
	maxCollectingRelay = 256
	// collectTimeout bounds how long counting a batch may take.
	collectTimeout = 30 * time.Second
)

// ErrNoCollector says that no upstream accepts clicks at the moment; the caller
// must keep them.
var ErrNoCollector = errors.New("no upstream accepts clicks at the moment")

// ClickCollector counts the clicks that edges aggregate. Collect is safe for
// concurrent use. After an error it is unknown whether the batch was counted: it
// must be sent again, which does not count it twice.
type ClickCollector interface {
	Collect(ctx context.Context, edge string, batch *clicks.Batch) (clicks.Receipt, error)
}

// collect processes a batch in the background.
func (s *Server) collect(ctx context.Context, sub *subscriber, message *feedpb.ClickBatch) error {
	edge, err := requester(sub, message.GetEdge())
	if err != nil {
		return err
	}
	if len(message.GetSpool()) != len(clicks.Spool{}) {
		return status.Error(codes.InvalidArgument, "clicks: spool: must be 16 bytes long")
	}
	answer := func(receipt *feedpb.ClickReceipt) *feedpb.ControlMessage {
		receipt.Id = message.GetId()
		return &feedpb.ControlMessage{Message: &feedpb.ControlMessage_ClickReceipt{ClickReceipt: receipt}}
	}
	if s.config.Clicks == nil {
		sub.collecting.refuse(answer(&feedpb.ClickReceipt{Error: ErrNoCollector.Error()}))
		return nil
	}
	begun := sub.collecting.run(func() *feedpb.ControlMessage {
		ctx, cancel := context.WithTimeout(ctx, collectTimeout)
		defer cancel()
		receipt, err := s.config.Clicks.Collect(ctx, edge, ToClickBatch(message))
		if err != nil {
			return answer(&feedpb.ClickReceipt{Error: err.Error()})
		}
		return answer(FromClickReceipt(receipt))
	})
	if !begun {
		sub.collecting.refuse(answer(&feedpb.ClickReceipt{Error: "too many batches of clicks at once"}))
	}
	return nil
}

// ClickSender is a ClickCollector that sends clicks to the upstream that an edge follows:
// its own and, on a relay, those of the edges behind it. The zero value has no upstream
// until it is passed to Follow.
type ClickSender struct {
	upstream calls[*feedpb.ClickReceipt]
}

// Available reports whether the upstream accepts clicks.
func (c *ClickSender) Available() bool { return c.upstream.available() }

// Collect sends a batch and returns its receipt; edge is empty for the edge's own. It fails
// with ErrNoCollector when no upstream accepts clicks.
func (c *ClickSender) Collect(ctx context.Context, edge string, batch *clicks.Batch) (clicks.Receipt, error) {
	receipt, err := c.upstream.call(ctx, func(id uint64) *feedpb.EdgeMessage {
		message := FromClickBatch(batch)
		message.Id, message.Edge = id, edge
		return &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Clicks{Clicks: message}}
	})
	switch {
	case errors.Is(err, errNoUpstream):
		return clicks.Receipt{}, fmt.Errorf("%w: %w", ErrNoCollector, err)
	case err != nil:
		return clicks.Receipt{}, err
	case receipt.GetError() != "":
		return clicks.Receipt{}, errors.New("clicks: " + receipt.GetError())
	}
	return ToClickReceipt(receipt), nil
}

// FromClickReceipt converts a receipt to its message.
func FromClickReceipt(receipt clicks.Receipt) *feedpb.ClickReceipt {
	return &feedpb.ClickReceipt{Position: FromClickPosition(receipt.Position), Window: int64(receipt.Window), Refused: receipt.Refused, Sales: uint32(receipt.Sales), Rows: receipt.Rows}
}

// ToClickReceipt is the inverse of FromClickReceipt.
func ToClickReceipt(receipt *feedpb.ClickReceipt) clicks.Receipt {
	return clicks.Receipt{Position: ToClickPosition(receipt.GetPosition()), Window: time.Duration(receipt.GetWindow()), Refused: receipt.GetRefused(), Sales: int(receipt.GetSales()), Rows: receipt.GetRows()}
}

// FromClickBatch converts a batch to its message.
func FromClickBatch(batch *clicks.Batch) *feedpb.ClickBatch {
	return &feedpb.ClickBatch{
		Spool: batch.Spool[:], At: FromClickPosition(batch.At), Last: batch.Last, Gap: batch.Gap,
		Sums: batch.Sums, Sales: batch.Sales, Paths: batch.Paths,
	}
}

// ToClickBatch is the inverse of FromClickBatch. The message's spool must have
// the correct length.
func ToClickBatch(message *feedpb.ClickBatch) *clicks.Batch {
	return &clicks.Batch{
		Spool: clicks.Spool(message.GetSpool()), At: ToClickPosition(message.GetAt()),
		Last: message.GetLast(), Gap: message.GetGap(), Sums: message.GetSums(), Sales: message.GetSales(),
		Paths: message.GetPaths(),
	}
}

// ToClickPosition is the inverse of FromClickPosition.
func ToClickPosition(p *feedpb.ClickPosition) clicks.Position {
	return clicks.Position{From: p.GetFrom(), To: p.GetTo(), After: p.GetAfter()}
}

// FromClickPosition converts a position to its message, which is also stored.
func FromClickPosition(p clicks.Position) *feedpb.ClickPosition {
	return &feedpb.ClickPosition{From: p.From, To: p.To, After: p.After}
}
