package feed

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
	"suodi/control/protocol/link"
)

// FollowConfig configures Follow; zero means the default.
type FollowConfig struct {
	Upstreams   []string // addresses of feed servers, tried in turn
	EdgeID      string   // 1 to 128 bytes; identifies the edge in the fleet
	Version     string   // of the program, for people
	IOUring     bool     // the edge serves visitors with io_uring; for people
	Credentials credentials.TransportCredentials
	Logger      *slog.Logger // nil discards
	// Dial connects to an upstream; nil: over TCP.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// Relay is the server that forwards the feed: its source is the same
	// replica, and its configuration has Relay set. Nil: nothing is forwarded.
	Relay *Server
	// Leases is connected to the upstream to request leases; nil: none are
	// requested.
	Leases *Leases
	// Clicks is connected to the upstream to send clicks; nil: none are sent.
	Clicks *ClickSender
	// Hold can suspend changes of the replica; nil: they are never suspended.
	Hold *Hold
	// Leave is closed when the edge's program is being stopped: Follow then tells an upstream, so
	// that the edge does not count as lost, and returns. Nil: it never is.
	Leave        <-chan struct{}
	Verifier     Verifier      // nil: signatures are not checked
	Silence      time.Duration // without a message for this long, the next upstream is tried; default 30 s
	MaxBackoff   time.Duration // between attempts; default 2 s
	CompareEvery time.Duration // between requests for digests when data differs; default 5 s
	ReportEvery  time.Duration // minimum interval between reports of a Reporter; default 1 s
	// OpinionPatience is how long data that differs from the upstream's is kept while no other upstream says which is
	// right; default 2 min.
	OpinionPatience time.Duration
	// Step is called with "apply delta", "ack delta" and "ack delta done", before
	// the first two steps and after the last; its error becomes the step's. It is
	// nil except in tests.
	Step func(name string) error
}

func (c FollowConfig) withDefaults() FollowConfig {
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Leases == nil {
		c.Leases = &Leases{}
	}
	if c.Clicks == nil {
		c.Clicks = &ClickSender{}
	}
	if c.Silence == 0 {
		c.Silence = 30 * time.Second
	}
	if c.MaxBackoff == 0 {
		c.MaxBackoff = 2 * time.Second
	}
	if c.ReportEvery == 0 {
		c.ReportEvery = time.Second
	}
	if c.CompareEvery == 0 {
		c.CompareEvery = compareEvery
	}
	c.OpinionPatience = cmp.Or(c.OpinionPatience, opinionPatience)
	if c.Step == nil {
		c.Step = func(string) error { return nil }
	}
	return c
}

func (c FollowConfig) validate() error {
	if len(c.Upstreams) == 0 {
		return errors.New("feed: no upstream is set")
	}
	if c.Credentials == nil {
		return errors.New("feed: no transport credentials are set")
	}
	return nil
}

// Follow keeps the replica up to date until ctx ends. Errors are reported to the replica, and
// the next upstream is tried, with pauses that grow after all have been tried. It returns an
// error only for an invalid configuration.
func Follow(ctx context.Context, config FollowConfig, replica Replica) error {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return err
	}
	known := newUpstreams(config)
	defer known.close()
	pause, at, failed := minBackoff, 0, 0 // attempts that failed in a row
	for ctx.Err() == nil && !config.leaves() {
		upstream := config.Upstreams[at]
		f := &follower{
			config: config, upstreams: known, replica: replica, unsealer: unsealer{verifier: config.Verifier},
		}
		err := f.follow(ctx, at)
		if ctx.Err() != nil || config.leaves() {
			break
		}
		replica.Connected(false, err)
		next, moves := known.next(at, err)
		if at = next; moves {
			config.Logger.Warn("following another upstream", "upstream", config.Upstreams[at], "left", upstream, "reason", err)
			failed = 0
			continue
		}
		goodbye, isGoodbye := errors.AsType[*goodbyeError](err)
		if f.progressed || isGoodbye && goodbye.retryAfter > 0 {
			pause = minBackoff
		}
		failed++
		wait, tried := minBackoff, failed%len(config.Upstreams) == 0
		if tried {
			wait = pause
		}
		jittered := wait/2 + rand.N(wait) // so that a fleet does not reconnect in sync
		if isGoodbye {
			jittered += goodbye.retryAfter / time.Duration(len(config.Upstreams)) // another upstream may have a free slot
		}
		config.Logger.Warn("feed interrupted", "upstream", upstream, "error", err, "retry_in", jittered)
		select {
		case <-time.After(jittered):
		case <-config.Leave:
		case <-ctx.Done():
		}
		if tried {
			pause = min(2*pause, config.MaxBackoff)
		}
	}
	if ctx.Err() == nil {
		known.sayGoodbye(ctx, at, bootOf(replica))
	}
	return nil
}

// leaves reports whether the edge's program is being stopped.
func (c *FollowConfig) leaves() bool {
	select {
	case <-c.Leave:
		return true
	default:
		return false
	}
}

const minBackoff = 100 * time.Millisecond

// errSilence says that an upstream stopped sending messages.
var errSilence = errors.New("no message from upstream")

// follower is one connection to an upstream.
type follower struct {
	config      FollowConfig
	upstreams   *upstreams
	replica     Replica
	stream      grpc.BidiStreamingClient[feedpb.EdgeMessage, feedpb.ControlMessage]
	inbox       *inbox
	sideChannel *sideChannel
	hello       *feedpb.Hello
	unsealer    unsealer
	progressed  bool          // it applied something, so the next attempt may follow soon
	acked       link.Revision // last acknowledged to the upstream, or about to be

	welcomed bool
	snapshot *snapshotReceiver // nil: no snapshot is being received
	partial  partialBucket
	repairs  repairs

	hearing   hearing
	receiving atomic.Bool // a snapshot
}

// isLeave reports whether the edge itself ended a connection, for a fault of the upstream.
func isLeave(cause error) bool {
	_, moves := errors.AsType[*moveError](cause)
	return moves || errors.Is(cause, errSilence)
}

func (f *follower) follow(ctx context.Context, at int) (err error) {
	known := f.upstreams
	conn, err := known.follow(at)
	if err != nil {
		return err
	}
	defer known.drop(at)
	ctx, cancel := context.WithCancelCause(ctx)
	var looking sync.WaitGroup
	defer looking.Wait()
	defer cancel(nil)
	f.hearing.begin()
	looking.Go(func() {
		(&lookout{upstreams: known, at: at, hearing: &f.hearing, replica: f.replica, busy: f.receiving.Load, leave: cancel}).run(ctx)
	})
	looking.Go(func() {
		select {
		case <-f.config.Leave:
			cancel(nil)
		case <-ctx.Done():
		}
	})
	defer func() {
		if cause := context.Cause(ctx); isLeave(cause) {
			err = cause
		}
	}()

	stream, err := feedrpc.NewFeedClient(conn).Follow(ctx)
	if err != nil {
		return err
	}
	f.stream = sender{BidiStreamingClient: stream, mu: &sync.Mutex{}}
	f.hello = f.newHello()
	if err := f.stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Hello{Hello: f.hello}}); err != nil {
		if _, recvErr := f.stream.Recv(); recvErr != nil {
			return recvErr // why the stream broke, which Send does not return
		}
		return err
	}
	f.sideChannel, f.inbox = newSideChannel(ctx, f), newInbox()
	if preparer, ok := f.replica.(Preparer); ok {
		looking.Go(func() { f.awaitPrepared(ctx, preparer) })
	}
	go f.listen()
	defer func() {
		cancel(nil)
		_ = f.inbox.drain() // waits for the receiver
		f.endCalls()
		if f.config.Relay != nil {
			f.config.Relay.leaveUpstream(f.config.EdgeID)
		}
		f.sideChannel.wait()
	}()
	for ctx.Err() == nil {
		message, err := f.inbox.next()
		if err != nil {
			return err
		}
		if err := f.receive(message); err != nil {
			defer time.AfterFunc(f.config.Silence, func() { cancel(nil) }).Stop()
			return f.refuse(err)
		}
	}
	return f.inbox.drain()
}

// acknowledgeAgain is put into the inbox when a change is in force that was acknowledged before.
var acknowledgeAgain = &feedpb.ControlMessage{}

func (f *follower) awaitPrepared(ctx context.Context, preparer Preparer) {
	for {
		_, changed := preparer.Preparing()
		select {
		case <-changed:
			f.inbox.put(acknowledgeAgain)
		case <-ctx.Done():
			return
		}
	}
}

// bootOf returns the boot ID of a replica's program; 0: unknown.
func bootOf(replica Replica) uint64 {
	if reporter, ok := replica.(Reporter); ok {
		return reporter.Boot()
	}
	return 0
}

// newHello returns the hello message.
func (f *follower) newHello() *feedpb.Hello {
	cluster, revision := f.replica.Held()
	hello := &feedpb.Hello{
		EdgeId: f.config.EdgeID, Version: f.config.Version,
		ClusterId: cluster, Revision: FromRevision(revision), RecordFormats: recordFormats,
		Frames: true, Signed: f.config.Verifier != nil, Buckets: Buckets, Runs: true,
		Relay: f.config.Relay != nil, IoUring: f.config.IOUring, Looks: true, Boot: bootOf(f.replica),
		Level: uint32(LatestLevel),
	}
	_, hello.Answers = f.replica.(Answerer)
	if resumer, ok := f.replica.(Resumer); ok {
		if cluster, next, oldest := resumer.Unfinished(); next > 0 {
			hello.Resume = &feedpb.Resume{ClusterId: cluster, Next: uint32(next), Oldest: FromRevision(oldest)}
		}
	}
	return hello
}

// refuse sends the upstream the reason why the edge disconnects.
func (f *follower) refuse(reason error) error {
	if _, ok := errors.AsType[*goodbyeError](reason); ok || status.Code(reason) != codes.Unknown {
		return reason // the upstream disconnected, or the stream broke
	}
	_, held := f.replica.Held()
	// The edge disconnects, whether or not this message arrives.
	_ = f.stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Nack{Nack: &feedpb.Nack{
		Revision: FromRevision(held), Error: reason.Error(),
	}}})
	_ = f.stream.CloseSend()
	_ = f.inbox.drain() // until the upstream has received the message: it closes the stream in response
	return reason
}
