package feed

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// legacyBuckets is the number of buckets known to edges whose hello does not
// say it.
const legacyBuckets = link.Buckets + 4

// maxFetch is how many requested buckets may be pending for one edge.
const maxFetch = 2 * Buckets

const (
	// maxHello and maxStatus bound what is kept in memory for an edge, in bytes:
	// its hello, and its last report and filter status.
	maxHello  = 16 << 10
	maxStatus = 256 << 10
	// maxFilters is how many filters of an edge are kept and compared; filterBytes is
	// the approximate memory overhead of one.
	maxFilters  = 1000
	filterBytes = 128
	// maxEdgesPerID is how many connections may have the same edge ID. Normally
	// there is one, and two until a broken one is detected.
	maxEdgesPerID = 16
	// minReplaceInterval is the shortest interval at which an edge replaces its previous
	// connection: two identical edges, such as clones of a running machine, would otherwise
	// replace each other constantly.
	minReplaceInterval = time.Minute
)

// errStalled disconnects an edge that took too long.
var errStalled = status.Error(codes.DeadlineExceeded, "the edge took too long to read or acknowledge messages: reconnect")

// Follow serves one edge until it disconnects or violates the protocol.
func (s *Server) Follow(stream grpc.BidiStreamingServer[feedpb.EdgeMessage, feedpb.ControlMessage]) error {
	first, err := stream.Recv()
	if err != nil {
		return err
	}
	hello, cluster := first.GetHello(), s.config.Source.ClusterID()
	format, err := s.admit(hello, cluster)
	if err != nil {
		return err
	}
	if err := s.checkName(stream.Context(), hello); err != nil {
		return err
	}
	if err := s.waitCaughtUp(stream.Context(), ToRevision(hello.GetRevision())); err != nil {
		return err
	}
	if err := s.hub.join(); err != nil {
		return err
	}
	defer s.hub.leave()
	sub := newSubscriber(hello, s.config.Source.Now())
	ctx, cancel := context.WithCancelCause(stream.Context())
	defer cancel(nil)
	sub.disconnect = cancel
	if err := s.register(sub); err != nil {
		return err
	}
	logger := s.config.Logger.With("edge", sub.edge.ID)
	logger.Info("edge connected", "version", sub.edge.Version, "revision", ToRevision(hello.GetRevision()))
	defer func() {
		close(sub.gone)
		s.mu.Lock()
		delete(s.edges, sub)
		s.notify()
		s.mu.Unlock()
		logger.Info("edge disconnected")
		sub.leasing.close()
		sub.collecting.close()
	}()

	go func() { cancel(s.receive(ctx, stream, sub)) }()
	go func() { _ = s.config.Note(ctx, map[string]string{sub.edge.ID: sub.edge.Version}, nil) }() // the leader repeats what fails
	push := newPusher(s, sub, stream, hello, cluster, format)
	pushed := make(chan struct{})
	var pushErr error
	go func() {
		defer close(pushed)
		pushErr = push.run(ctx)
	}()
	select {
	case <-pushed:
		err = pushErr
	case <-ctx.Done():
		push.abandon(pushed)
	}
	if cause := context.Cause(ctx); cause != nil && stream.Context().Err() == nil {
		err = cause
	}
	if errors.Is(err, io.EOF) {
		err = nil // the edge disconnected
	}
	if err != nil && stream.Context().Err() == nil {
		logger.Warn("edge disconnected after an error", "error", err)
	}
	// Returning ends the stream and thereby the receiver, which holds no other
	// resources.
	return err
}

// catchUpTimeout is how long an edge that is ahead of this server waits for it to
// catch up, and catchUpPoll how often a relay checks whether it has.
const (
	catchUpTimeout = 3 * time.Second
	catchUpPoll    = 20 * time.Millisecond
	// confirmRetry is the pause before a node retries to confirm that it is up to
	// date.
	confirmRetry = 100 * time.Millisecond
)

// waitCaughtUp prevents that an edge which is ahead of this server is reset to an older state: a
// node that just started replays its log, and a control node may lag behind the cluster. Only a
// node that is known to be up to date may replace the edge's data with a snapshot. A relay cannot
// know that it is up to date.
func (s *Server) waitCaughtUp(ctx context.Context, held link.Revision) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	for {
		head, err := s.config.Source.Head()
		if err != nil {
			return err
		}
		switch {
		case held.Compare(head) <= 0 && (!s.config.Relay || !head.IsZero()), s.config.Relay && s.hub.isLost(held, head):
			return nil
		case s.config.Relay:
			if !repeat.Sleep(ctx, catchUpPoll) {
				return status.Error(codes.Unavailable, "this relay is behind the edge; retry later")
			}
		case s.config.Confirm == nil:
			return nil
		default:
			err := s.config.Confirm(ctx)
			if err != nil && repeat.Sleep(ctx, confirmRetry) { // the cluster may be electing a leader
				continue
			}
			if err != nil {
				return status.Errorf(codes.Unavailable, "this control node is behind the edge, and perhaps behind the cluster; retry later: %v", err)
			}
			return nil
		}
	}
}

// checkName refuses an edge whose ID is not the one in its certificate, or that
// claims to be a relay without a relay's certificate: relays act for other edges.
func (s *Server) checkName(ctx context.Context, hello *feedpb.Hello) error {
	if s.config.Named == nil {
		return nil
	}
	name, relay := s.config.Named(ctx)
	switch {
	case name != hello.GetEdgeId():
		return status.Errorf(codes.PermissionDenied, "hello: edge_id: the edge's ID is %q, but its certificate is for %q", hello.GetEdgeId(), name)
	case hello.GetRelay() && !relay:
		return status.Errorf(codes.PermissionDenied, "hello: relay: the certificate of %q is not a relay's", name)
	}
	return nil
}

// admit refuses an edge that cannot be served, and returns the link record
// format to use.
func (s *Server) admit(hello *feedpb.Hello, cluster string) (format uint32, err error) {
	switch {
	case hello == nil:
		return 0, status.Error(codes.InvalidArgument, "the first message must be a hello")
	case hello.GetEdgeId() == "" || len(hello.GetEdgeId()) > 128:
		return 0, status.Error(codes.InvalidArgument, "hello: edge_id: must be 1 to 128 bytes long")
	case proto.Size(hello) > maxHello:
		return 0, status.Errorf(codes.ResourceExhausted, "hello: must be at most %d bytes long", maxHello)
	case hello.GetSigned() && s.config.Signer != nil && len(s.config.Signer.Certificate()) == 0:
		return 0, status.Error(codes.Unavailable, "hello: signed: this control node does not have the cluster's signing key yet; retry later")
	case hello.GetSigned() && s.config.Signer == nil && !s.config.Relay:
		return 0, status.Error(codes.FailedPrecondition, "hello: signed: the edge requires signed messages, but this control node has no signing key")
	case s.config.Relay && !hello.GetFrames():
		return 0, status.Error(codes.FailedPrecondition, "hello: frames: the edge is too old to follow a relay; have it follow a control node")
	}
	if format, err = chooseFormat(hello.GetRecordFormats()); err != nil {
		return 0, err
	}
	if cluster == "" {
		return 0, status.Error(codes.Unavailable, "this relay has received no data yet; retry later")
	}
	if held := hello.GetClusterId(); held != "" && held != cluster {
		return 0, status.Errorf(codes.FailedPrecondition,
			"the edge's data belongs to cluster %s, but this is cluster %s; give the edge an empty data directory to move it here", held, cluster)
	}
	return format, nil
}

// chooseFormat returns the best record format that both sides support.
func chooseFormat(offered []uint32) (uint32, error) {
	for _, format := range recordFormats {
		if slices.Contains(offered, format) {
			return format, nil
		}
	}
	return 0, status.Errorf(codes.FailedPrecondition,
		"the edge reads link record formats %v, but this control plane writes %v; upgrade the older of the two", offered, recordFormats)
}

// register adds a subscriber. An existing one with the same boot ID is the edge's previous
// connection, which broke unnoticed: it is closed. With another boot ID, two edges share an ID
// or one takes over from the other: both stay listed.
func (s *Server) register(sub *subscriber) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var last []*subscriber
	namesakes := 0
	for other := range s.edges {
		switch {
		case other.edge.ID != sub.edge.ID:
		case other.edge.Boot == sub.edge.Boot && sub.edge.Boot != 0 && time.Since(other.replaced) > minReplaceInterval:
			last = append(last, other)
		default:
			namesakes++
		}
	}
	if namesakes >= maxEdgesPerID {
		return status.Errorf(codes.ResourceExhausted, "hello: edge_id: %d edges already have the ID %q; give each its own ID", namesakes, sub.edge.ID)
	}
	if namesakes > 0 {
		s.config.Logger.Warn("edges have the same ID", "edge", sub.edge.ID, "edges", namesakes+1)
	}
	for _, other := range last {
		other.disconnect(errReplaced)
		sub.replaced = time.Now()
	}
	s.left.remove(sub.edge.ID)
	s.lastKey++
	sub.key = s.lastKey
	s.markChanged(&sub.edge)
	s.edges[sub] = struct{}{}
	s.notify()
	return nil
}

// errLostCluster disconnects edges from a node that has lost contact to its
// cluster.
var errLostCluster = status.Error(codes.Unavailable, "this control node has lost contact with its cluster: follow another one")

// lostClusterGrace is how long an edge that connects while the node has lost its
// cluster may stay, so that it gets the data that exists.
const lostClusterGrace = time.Second

// disconnectEdges disconnects the edges that do not look for a better server themselves. Those that
// have no other server reconnect with growing pauses.
func (s *Server) disconnectEdges() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for sub := range s.edges {
		if !sub.hello.GetLooks() && time.Since(sub.connectedAt) > lostClusterGrace {
			sub.disconnect(errLostCluster)
		}
	}
}

// DisconnectAll ends the connections of all edges, which are told why. The source should refuse to be read by then,
// or they return.
func (s *Server) DisconnectAll(why error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for sub := range s.edges {
		sub.disconnect(status.Error(codes.Unavailable, why.Error()))
	}
}

var errReplaced = status.Error(codes.Aborted, "the same edge has reconnected")

// receive handles the edge's messages until the stream ends.
func (s *Server) receive(ctx context.Context, stream grpc.BidiStreamingServer[feedpb.EdgeMessage, feedpb.ControlMessage], sub *subscriber) error {
	for {
		message, err := stream.Recv()
		if err != nil {
			return err
		}
		switch m := message.GetMessage().(type) {
		case *feedpb.EdgeMessage_Ack:
			if size := proto.Size(m.Ack); size > maxStatus {
				return status.Errorf(codes.ResourceExhausted, "ack: %d bytes; the limit is %d", size, maxStatus)
			}
			m.Ack.Filters = truncate(m.Ack.GetFilters())
			sub.acked.put(m.Ack)
		case *feedpb.EdgeMessage_Nack:
			return status.Errorf(codes.Aborted, "edge refused revision %s: %s", ToRevision(m.Nack.GetRevision()), m.Nack.GetError())
		case *feedpb.EdgeMessage_Report:
			if size := proto.Size(m.Report); size > maxStatus {
				return status.Errorf(codes.ResourceExhausted, "report: %d bytes; the limit is %d", size, maxStatus)
			}
			m.Report.Filters = truncate(m.Report.GetFilters())
			s.reported(sub, m.Report)
		case *feedpb.EdgeMessage_Answer:
			sub.asked.answer(m.Answer)
		case *feedpb.EdgeMessage_Fetch:
			if err := sub.repairs.fetch(m.Fetch.GetBuckets()); err != nil {
				return err
			}
		case *feedpb.EdgeMessage_Compare:
			sub.repairs.compare()
		case *feedpb.EdgeMessage_Downstream:
			if err := s.updateDownstream(sub, m.Downstream); err != nil {
				return err
			}
			came := map[string]string{}
			for _, edge := range m.Downstream.GetEdges() {
				came[edge.GetId()] = edge.GetVersion()
			}
			go func() { _ = s.config.Note(ctx, came, m.Downstream.GetLeft()) }() // the leader repeats what fails
		case *feedpb.EdgeMessage_LeaseRequest:
			if err := s.lease(ctx, sub, m.LeaseRequest); err != nil {
				return err
			}
		case *feedpb.EdgeMessage_LeaseReport:
			if err := s.returnLeases(ctx, sub, m.LeaseReport); err != nil {
				return err
			}
		case *feedpb.EdgeMessage_Clicks:
			if err := s.collect(ctx, sub, m.Clicks); err != nil {
				return err
			}
		default:
			return status.Error(codes.InvalidArgument, "unexpected message after hello")
		}
	}
}

// truncate keeps at most maxFilters filters.
func truncate[T any](filters []*T) []*T {
	if len(filters) <= maxFilters {
		return filters
	}
	return slices.Clone(filters[:maxFilters])
}

// acknowledged records the revision that an edge has applied, and its filter
// status.
func (s *Server) acknowledged(sub *subscriber, revision link.Revision, ack *feedpb.Ack) {
	filters := ack.GetFilters()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range filters {
		if f.GetError() != "" && !slices.ContainsFunc(sub.edge.Filters, func(old *feedpb.FilterStatus) bool {
			return old.GetName() == f.GetName() && old.GetError() == f.GetError()
		}) {
			s.config.Logger.Error("edge cannot run a filter", "edge", sub.edge.ID, "filter", f.GetName(), "error", f.GetError())
		}
	}
	if sub.edge.Revision != revision {
		sub.edge.Revision, sub.edge.AcknowledgedAt = revision, time.Now()
	}
	sub.edge.Filters, sub.edge.Preparing = filters, toRevisions(ack.GetPreparing())
	s.markChanged(&sub.edge)
	s.notify()
}

// reported stores an edge's last report.
func (s *Server) reported(sub *subscriber, report *feedpb.Report) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sub.edge.reported(report)
	s.markChanged(&sub.edge)
	s.notify()
}

// sendWatchdog disconnects an edge that takes too long.
type sendWatchdog struct {
	timer   *time.Timer
	sending atomic.Bool // a send is in progress, which the edge may block indefinitely
}
