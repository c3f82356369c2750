package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"suodi/control/cluster/peer/peerpb"
	"suodi/control/protocol/feed/feedpb"
	"suodi/raftstore"
)

// maxMessage bounds a message between nodes, in bytes: a full batch of
// commands, or its results, which contain whole links.
const maxMessage = 32 << 20

// connectTimeout is how long a call waits for its connection. A firewall that drops packets would otherwise use
// up all of the caller's time. Connecting goes on for later calls.
const connectTimeout = 3 * time.Second

// Pool holds a node's connections to the services of other nodes, one per
// address, until Close.
type Pool struct {
	port *Port

	mu    sync.Mutex
	conns map[string]*grpc.ClientConn // nil when closed
}

// NewPool returns a pool that dials through a port.
func NewPool(port *Port) *Pool {
	return &Pool{port: port, conns: map[string]*grpc.ClientConn{}}
}

// Close closes all connections.
func (p *Pool) Close() error {
	p.mu.Lock()
	conns := p.conns
	p.conns = nil
	p.mu.Unlock()
	var errs []error
	for _, c := range conns {
		errs = append(errs, c.Close())
	}
	return errors.Join(errs...)
}

func (p *Pool) conn(address string) (*grpc.ClientConn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.conns == nil {
		return nil, fmt.Errorf("%w: closed", ErrUnreachable)
	}
	if c := p.conns[address]; c != nil {
		return c, nil
	}
	c, err := grpc.NewClient("passthrough:///"+address,
		// The port does TLS before its handshake.
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			return p.port.dial(ctx, kindService, address)
		}),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: p.port.config.HandshakeTimeout,
		}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessage), grpc.MaxCallSendMsgSize(maxMessage)),
		grpc.WithIdleTimeout(0),
	)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	p.conns[address] = c
	return c, nil
}

// client returns a client for an address once it is connected; after an error,
// nothing was sent.
func (p *Pool) client(ctx context.Context, address string) (peerpb.PeerClient, error) {
	c, err := p.conn(address)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	c.Connect()
	for {
		switch state := c.GetState(); state {
		case connectivity.Ready:
			return peerpb.NewPeerClient(c), nil
		case connectivity.TransientFailure, connectivity.Shutdown:
			return nil, fmt.Errorf("%w: %s", ErrUnreachable, address)
		case connectivity.Idle:
			c.Connect()
			fallthrough
		default:
			if !c.WaitForStateChange(ctx, state) {
				return nil, fmt.Errorf("%w: %s: %w", ErrUnreachable, address, ctx.Err())
			}
		}
	}
}

// Propose sends proposals to the leader. After any error except
// raftstore.ErrOutcomeUnknown, nothing was proposed.
func (p *Pool) Propose(ctx context.Context, address string, proposals []*peerpb.Proposal) ([]*peerpb.Answer, error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return nil, err
	}
	got, err := c.Propose(ctx, &peerpb.ProposeRequest{Proposals: proposals})
	if err == nil && len(got.GetAnswers()) != len(proposals) {
		err = fmt.Errorf("%d responses to %d proposals", len(got.GetAnswers()), len(proposals))
	}
	return got.GetAnswers(), fromStatus(err, true)
}

// ReadIndex asks the leader for the index up to which to apply before reading.
func (p *Pool) ReadIndex(ctx context.Context, address string) (index uint64, now time.Time, err error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return 0, now, err
	}
	got, err := c.ReadIndex(ctx, &peerpb.ReadIndexRequest{})
	return got.GetIndex(), time.Unix(0, got.GetTime()), fromStatus(err, false)
}

// Join asks the leader for membership.
func (p *Pool) Join(ctx context.Context, address string, request *peerpb.JoinRequest) (*peerpb.JoinResponse, error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return nil, err
	}
	got, err := c.Join(ctx, request)
	return got, fromStatus(err, true)
}

// Change asks the leader to remove a member, transfer leadership or change the
// number of voters.
func (p *Pool) Change(ctx context.Context, address string, request *peerpb.ChangeRequest) error {
	c, err := p.client(ctx, address)
	if err != nil {
		return err
	}
	_, err = c.Change(ctx, request)
	return fromStatus(err, true)
}

// Status asks a node for its status.
func (p *Pool) Status(ctx context.Context, address string) (*peerpb.StatusResponse, error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return nil, err
	}
	got, err := c.Status(ctx, &peerpb.StatusRequest{})
	return got, fromStatus(err, false)
}

// Edges returns a node's edges, and the IDs of those that were lately stopped in order.
func (p *Pool) Edges(ctx context.Context, address string) (edges [][]byte, left []string, err error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return nil, nil, err
	}
	got, err := c.Edges(ctx, &peerpb.EdgesRequest{})
	return got.GetEdges(), got.GetLeft(), fromStatus(err, false)
}

// WaitEdges waits until a node's edges have a revision, and returns those that
// are behind.
func (p *Pool) WaitEdges(ctx context.Context, address string, revision *feedpb.Revision) ([]string, error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return nil, err
	}
	got, err := c.WaitEdges(ctx, &peerpb.WaitEdgesRequest{Revision: revision})
	return got.GetBehind(), fromStatus(err, false)
}

// Ask sends an ask to an edge of a node; refused is the reason why the edge did
// not answer.
func (p *Pool) Ask(ctx context.Context, address, edge string, ask *feedpb.Ask) (answer *feedpb.Answer, refused string, err error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return nil, "", err
	}
	got, err := c.Ask(ctx, &peerpb.AskRequest{Edge: edge, Ask: ask})
	return got.GetAnswer(), got.GetRefused(), fromStatus(err, false)
}

// Collect sends clicks to the leader to be counted. A leader that does not support it yet
// is reported as raftstore.ErrNotLeader, too.
func (p *Pool) Collect(ctx context.Context, address, edge string, batch *feedpb.ClickBatch) (*feedpb.ClickReceipt, error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return nil, err
	}
	got, err := c.Collect(ctx, &peerpb.CollectRequest{Edge: edge, Batch: batch})
	if status.Code(err) == codes.Unimplemented {
		return nil, raftstore.ErrNotLeader
	}
	return got.GetReceipt(), fromStatus(err, true)
}

// SealingKey sends a node the key that private keys are encrypted with, or requests it
// if key is empty. Older nodes have none.
func (p *Pool) SealingKey(ctx context.Context, address string, key []byte) ([]byte, error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return nil, err
	}
	got, err := c.SealingKey(ctx, &peerpb.SealingKeyRequest{Key: key})
	return got.GetKey(), fromStatus(err, false)
}

// ClickFiles lists a node's files of single clicks, or returns a part of the one with a name.
func (p *Pool) ClickFiles(ctx context.Context, address, name string, offset uint64) (*peerpb.ClickFilesResponse, error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return nil, err
	}
	got, err := c.ClickFiles(ctx, &peerpb.ClickFilesRequest{Name: name, Offset: offset})
	return got, fromStatus(err, false)
}

// Digest asks a node for a hash of its state at an entry. Older nodes have none.
func (p *Pool) Digest(
	ctx context.Context, address string, request *peerpb.DigestRequest,
) (*peerpb.DigestResponse, error) {
	c, err := p.client(ctx, address)
	if err != nil {
		return nil, err
	}
	got, err := c.Digest(ctx, request)
	return got, fromStatus(err, false)
}
