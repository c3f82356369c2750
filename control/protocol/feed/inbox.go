package feed

import (
	"sync"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
)

const (
	// maxInbox bounds the messages that wait to be applied, in bytes. It has space for
	// all that an upstream sends without an acknowledgement, and for heartbeats during
	// the minutes that an edge may take: the receiver is not blocked meanwhile.
	maxInbox = maxMessage + 4*batchBytes
	// messageBytes is the approximate memory overhead of a message.
	messageBytes = 256
)

// inbox holds the messages that a follower has received and not yet applied, in order.
type inbox struct {
	mu       sync.Mutex
	changed  *sync.Cond // of mu
	messages []*feedpb.ControlMessage
	size     int   // of the messages, in bytes
	drained  bool  // no more messages are applied
	err      error // why the stream ended; nil: it has not ended
}

func newInbox() *inbox {
	i := &inbox{}
	i.changed = sync.NewCond(&i.mu)
	return i
}

func inboxSize(message *feedpb.ControlMessage) int { return messageBytes + proto.Size(message) }

// put adds a message, after waiting while the inbox is full.
func (i *inbox) put(message *feedpb.ControlMessage) {
	i.mu.Lock()
	defer i.mu.Unlock()
	for i.size > maxInbox && !i.drained {
		i.changed.Wait()
	}
	if i.drained {
		return
	}
	i.messages, i.size = append(i.messages, message), i.size+inboxSize(message)
	i.changed.Broadcast()
}

// end records that the stream has ended.
func (i *inbox) end(err error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.err = err
	i.changed.Broadcast()
}

// next waits for the next message. After the last one it returns why the stream ended.
func (i *inbox) next() (*feedpb.ControlMessage, error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	for len(i.messages) == 0 && i.err == nil {
		i.changed.Wait()
	}
	if len(i.messages) == 0 {
		return nil, i.err
	}
	message := i.messages[0]
	i.messages[0] = nil
	i.messages, i.size = i.messages[1:], i.size-inboxSize(message)
	i.changed.Broadcast()
	return message, nil
}

// drain drops all messages, waits until the stream ends, and returns why it did.
func (i *inbox) drain() error {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.messages, i.size, i.drained = nil, 0, true
	i.changed.Broadcast()
	for i.err == nil {
		i.changed.Wait()
	}
	return i.err
}

// listen receives messages until the stream ends. It runs beside the goroutine that
// applies them, which takes minutes to install a large snapshot: answers to requests do
// not wait for that.
func (f *follower) listen() {
	for {
		f.hearing.begin()
		message, err := f.stream.Recv()
		f.hearing.end() // waiting for the replica does not count as silence
		if err != nil {
			f.endCalls()
			f.inbox.end(err)
			return
		}
		if !f.deliver(message) {
			f.inbox.put(message)
		}
	}
}

// deliver handles a message that does not change the replica, and reports whether it is
// one. An answer may overtake changes that were sent before it: a lease may be of a link
// that the replica does not have yet.
func (f *follower) deliver(message *feedpb.ControlMessage) bool {
	switch m := message.GetMessage().(type) {
	case *feedpb.ControlMessage_Ask:
		f.sideChannel.answer(m.Ask)
	case *feedpb.ControlMessage_LeaseGrant:
		f.config.Leases.upstream.deliver(m.LeaseGrant.GetId(), m.LeaseGrant)
	case *feedpb.ControlMessage_ClickReceipt:
		f.config.Clicks.upstream.deliver(m.ClickReceipt.GetId(), m.ClickReceipt)
	case *feedpb.ControlMessage_Look:
		f.hearing.standing.Store(int32(m.Look.GetStanding()))
	default:
		f.hearing.heartbeat(message)
		return false
	}
	return true
}
