package peer

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"suodi/control/cluster/peer/peerpb"
	"suodi/control/protocol/feed/feedpb"
)

// Leader handles the requests that only the leader can. Its errors are those of
// raftstore and this package.
type Leader interface {
	// Propose commits commands and returns an answer for each.
	Propose(ctx context.Context, proposals []*peerpb.Proposal) []*peerpb.Answer
	// ReadIndex returns the index up to which a reader must apply before
	// reading.
	ReadIndex(ctx context.Context) (index uint64, now time.Time, err error)
	Join(ctx context.Context, request *peerpb.JoinRequest) (*peerpb.JoinResponse, error)
	Change(ctx context.Context, request *peerpb.ChangeRequest) error
}

// Node handles the requests that every node can.
type Node interface {
	Status(ctx context.Context) *peerpb.StatusResponse
	// Edges lists the node's edges, and the IDs of those that were lately stopped in order.
	Edges() (edges [][]byte, left []string)
	WaitEdges(ctx context.Context, revision *feedpb.Revision) (behind []string)
	// Ask asks an edge of this node; refused is the reason why the edge did not
	// answer. The error is one of package feed.
	Ask(ctx context.Context, edge string, ask *feedpb.Ask) (answer *feedpb.Answer, refused string, err error)
	// Collect counts clicks that an edge has sent to another node. Leader only.
	Collect(ctx context.Context, edge string, batch *feedpb.ClickBatch) (*feedpb.ClickReceipt, error)
	// SealingKey stores a key, unless it is empty, and returns the node's key; empty: it has
	// none.
	SealingKey(key []byte) ([]byte, error)
	// ClickFiles lists the node's files of single clicks, or returns a part of the one with a name.
	ClickFiles(name string, offset uint64) (*peerpb.ClickFilesResponse, error)
	// Digest returns a hash of the node's state at an entry.
	Digest(ctx context.Context, request *peerpb.DigestRequest) (*peerpb.DigestResponse, error)
}

const (
	// maxCall bounds calls without a deadline.
	maxCall = time.Minute
	// maxCalls is how many concurrent calls one other node may make.
	maxCalls = 1024
)

// NewServer returns a gRPC server of the service, for Port.Serve.
func NewServer(leader Leader, node Node) *grpc.Server {
	g := grpc.NewServer(
		grpc.MaxRecvMsgSize(maxMessage), grpc.MaxSendMsgSize(maxMessage), grpc.MaxConcurrentStreams(maxCalls),
		grpc.WaitForHandlers(true),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second, PermitWithoutStream: true}),
		grpc.UnaryInterceptor(func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
			ctx, cancel := context.WithTimeout(ctx, maxCall)
			defer cancel()
			return handler(ctx, request)
		}),
	)
	peerpb.RegisterPeerServer(g, &server{leader: leader, node: node})
	return g
}

// Serve runs a server on the port until the server is stopped.
func (p *Port) Serve(g *grpc.Server) error { return g.Serve(&p.calls) }

type server struct {
	peerpb.UnimplementedPeerServer
	leader Leader
	node   Node
}

func (s *server) Propose(ctx context.Context, r *peerpb.ProposeRequest) (*peerpb.ProposeResponse, error) {
	return &peerpb.ProposeResponse{Answers: s.leader.Propose(ctx, r.GetProposals())}, nil
}

func (s *server) ReadIndex(ctx context.Context, _ *peerpb.ReadIndexRequest) (*peerpb.ReadIndexResponse, error) {
	index, now, err := s.leader.ReadIndex(ctx)
	return &peerpb.ReadIndexResponse{Index: index, Time: now.UnixNano()}, toStatus(err)
}

func (s *server) Join(ctx context.Context, r *peerpb.JoinRequest) (*peerpb.JoinResponse, error) {
	if p, ok := peer.FromContext(ctx); ok {
		if from, ok := p.Addr.(callerAddr); ok && from.node != r.GetNodeId() {
			return nil, toStatus(fmt.Errorf("%w: node %s asked to join as %s", ErrInvalid, from.node, r.GetNodeId()))
		}
	}
	got, err := s.leader.Join(ctx, r)
	return got, toStatus(err)
}

func (s *server) Change(ctx context.Context, r *peerpb.ChangeRequest) (*peerpb.ChangeResponse, error) {
	return &peerpb.ChangeResponse{}, toStatus(s.leader.Change(ctx, r))
}

func (s *server) Status(ctx context.Context, _ *peerpb.StatusRequest) (*peerpb.StatusResponse, error) {
	return s.node.Status(ctx), nil
}

func (s *server) Edges(context.Context, *peerpb.EdgesRequest) (*peerpb.EdgesResponse, error) {
	edges, left := s.node.Edges()
	return &peerpb.EdgesResponse{Edges: edges, Left: left}, nil
}

func (s *server) WaitEdges(ctx context.Context, r *peerpb.WaitEdgesRequest) (*peerpb.WaitEdgesResponse, error) {
	return &peerpb.WaitEdgesResponse{Behind: s.node.WaitEdges(ctx, r.GetRevision())}, nil
}

func (s *server) Ask(ctx context.Context, r *peerpb.AskRequest) (*peerpb.AskResponse, error) {
	answer, refused, err := s.node.Ask(ctx, r.GetEdge(), r.GetAsk())
	if err != nil {
		return nil, status.Error(codes.NotFound, err.Error())
	}
	return &peerpb.AskResponse{Answer: answer, Refused: refused}, nil
}

func (s *server) Collect(ctx context.Context, r *peerpb.CollectRequest) (*peerpb.CollectResponse, error) {
	receipt, err := s.node.Collect(ctx, r.GetEdge(), r.GetBatch())
	return &peerpb.CollectResponse{Receipt: receipt}, toStatus(err)
}

func (s *server) SealingKey(_ context.Context, r *peerpb.SealingKeyRequest) (*peerpb.SealingKeyResponse, error) {
	key, err := s.node.SealingKey(r.GetKey())
	return &peerpb.SealingKeyResponse{Key: key}, toStatus(err)
}

func (s *server) ClickFiles(_ context.Context, r *peerpb.ClickFilesRequest) (*peerpb.ClickFilesResponse, error) {
	answer, err := s.node.ClickFiles(r.GetName(), r.GetOffset())
	return answer, toStatus(err)
}

func (s *server) Digest(ctx context.Context, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	answer, err := s.node.Digest(ctx, r)
	return answer, toStatus(err)
}

// NewAnswer returns the answer for a failed proposal.
func NewAnswer(err error) *peerpb.Answer {
	s := status.Convert(toStatus(err))
	return &peerpb.Answer{Code: uint32(s.Code()), Detail: s.Message()}
}

// Failure returns the error of a proposal, nil when it has a result.
func Failure(a *peerpb.Answer) error {
	if a.GetCode() == 0 {
		return nil
	}
	return fromStatus(status.Error(codes.Code(a.GetCode()), a.GetDetail()), true)
}
