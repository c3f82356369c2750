package peer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// maxHandshakes is how many handshakes may run at a time; further connections are
// closed. It bounds the resources that strangers can use.
const maxHandshakes = 64

// Membership is what a node knows of its cluster; zero fields are unknown.
type Membership struct {
	ClusterID string
	Epoch     uint32
}

// PortConfig configures a Port. Listener and Membership are required.
type PortConfig struct {
	// Listener accepts connections of voters, and is responsible for TLS. It is
	// closed with the port.
	Listener net.Listener
	// Dial connects to a voter the same way; nil: plain TCP, for loopback.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// NodeOf returns the authenticated node ID of a connection of Listener, ""
	// if it is unknown; nil: it is always unknown.
	NodeOf func(net.Conn) string
	// Advertise is the address that other nodes use, host:port; empty: the
	// listener's.
	Advertise string
	NodeID    string
	// Membership returns the current membership. It is called for every
	// connection.
	Membership       func() Membership
	HandshakeTimeout time.Duration // of dialed and accepted connections; default 5 s
	Logger           *slog.Logger  // nil discards
}

// Port accepts and dials a node's connections to other control nodes.
type Port struct {
	config     PortConfig
	ctx        context.Context // ends with Close
	cancel     context.CancelFunc
	handshakes chan struct{} // holds one item for each running handshake
	raft       queue
	calls      queue
	wg         sync.WaitGroup
	close      sync.Once
	err        error
}

// NewPort returns a Port that accepts connections until Close.
func NewPort(config PortConfig) *Port {
	config.Logger = cmp.Or(config.Logger, slog.New(slog.DiscardHandler))
	if config.Dial == nil {
		var dialer net.Dialer
		config.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			return dialer.DialContext(ctx, "tcp", address)
		}
	}
	if config.HandshakeTimeout == 0 {
		config.HandshakeTimeout = 5 * time.Second
	}
	if config.Advertise == "" {
		config.Advertise = config.Listener.Addr().String()
	}
	p := &Port{config: config, handshakes: make(chan struct{}, maxHandshakes)}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	for _, q := range []*queue{&p.raft, &p.calls} {
		q.port, q.address = p, address(config.Advertise)
		q.accepted, q.closed = make(chan *inbound), make(chan struct{})
	}
	p.wg.Go(p.accept)
	return p
}

func (p *Port) accept() {
	for {
		c, err := p.config.Listener.Accept()
		if err != nil {
			if p.ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
				return
			}
			p.config.Logger.Warn("cannot accept connection from node", "error", err)
			select {
			case <-time.After(50 * time.Millisecond): // perhaps out of file descriptors
			case <-p.ctx.Done():
				return
			}
			continue
		}
		select {
		case p.handshakes <- struct{}{}:
		default:
			_ = c.Close() // the dialer retries
			continue
		}
		p.wg.Go(func() {
			g := &inbound{Conn: c}
			to, err := p.admit(g)
			<-p.handshakes
			if err != nil {
				p.refuseConn(c, err) // the reason was sent, if possible
				return
			}
			select {
			case to.accepted <- g:
			case <-p.ctx.Done():
				_ = c.Close()
			}
		})
	}
}

func (p *Port) refuseConn(c net.Conn, why error) {
	p.config.Logger.Warn("connection from a node refused", "from", c.RemoteAddr().String(), "error", why)
	_ = c.Close()
}

// inbound is a connection from another node, with its dialer's hello.
type inbound struct {
	net.Conn
	hello hello
}

// admit makes the handshake and returns the queue for the connection.
func (p *Port) admit(c *inbound) (to *queue, err error) {
	stop := context.AfterFunc(p.ctx, func() { _ = c.SetDeadline(time.Unix(1, 0)) })
	defer stop()
	if err := c.SetDeadline(time.Now().Add(p.config.HandshakeTimeout)); err != nil {
		return nil, err
	}
	if c.hello, err = readHello(c); err != nil {
		return nil, err
	}
	err = c.hello.check(p.config.Membership())
	if p.config.NodeOf != nil {
		if node := p.config.NodeOf(c.Conn); node != "" && node != c.hello.node {
			err = fmt.Errorf("node %s claims to be %s", node, c.hello.node)
		}
	}
	if err != nil {
		return nil, errors.Join(err, refuse(c, err))
	}
	if _, err := c.Write([]byte{0, 0}); err != nil {
		return nil, err
	}
	if err := c.SetDeadline(time.Time{}); err != nil {
		return nil, err
	}
	if c.hello.kind == kindRaft {
		return &p.raft, nil
	}
	return &p.calls, nil
}

// serviceConn is a connection to the service, whose address contains the
// caller's node ID.
type serviceConn struct {
	net.Conn
	from callerAddr
}

func (c *serviceConn) RemoteAddr() net.Addr { return c.from }

type callerAddr struct {
	net.Addr
	node string
}

// dial opens a connection to another node.
func (p *Port) dial(ctx context.Context, kind byte, address string) (c net.Conn, err error) {
	ctx, cancel := context.WithTimeout(ctx, p.config.HandshakeTimeout)
	defer cancel()
	if c, err = p.config.Dial(ctx, address); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close())
			c = nil
		}
	}()
	dialed := c
	stop := context.AfterFunc(ctx, func() { _ = dialed.SetDeadline(time.Unix(1, 0)) })
	defer func() {
		if !stop() && err == nil {
			err = ctx.Err()
		}
	}()
	m := p.config.Membership()
	return c, sendHello(c, hello{kind: kind, epoch: m.Epoch, cluster: m.ClusterID, node: p.config.NodeID})
}

// Raft returns the stream layer for the Raft transport. Closing it closes
// nothing else.
func (p *Port) Raft() raft.StreamLayer { return stream{&p.raft} }

// Close stops accepting connections. Accepted connections stay open.
func (p *Port) Close() error {
	p.close.Do(func() {
		p.cancel()
		p.err = p.config.Listener.Close()
		p.wg.Wait()
	})
	return p.err
}

// queue is a net.Listener for one kind of connections.
type queue struct {
	port     *Port
	address  address
	accepted chan *inbound
	once     sync.Once
	closed   chan struct{}
}

// Accept implements net.Listener. It checks the hello again, as this node may not have
// known its cluster during the handshake: the dialer may be of another cluster,
// looking for a former member at this address. If the node still does not know its
// cluster, it is bootstrapping one and refuses Raft connections: the leader of another
// cluster would take it over.
func (q *queue) Accept() (net.Conn, error) {
	for {
		select {
		case c := <-q.accepted:
			ours := q.port.config.Membership()
			err := c.hello.check(ours)
			switch {
			case err != nil:
			case c.hello.kind == kindService:
				return &serviceConn{Conn: c.Conn, from: callerAddr{c.RemoteAddr(), c.hello.node}}, nil
			case ours.ClusterID != "":
				return c.Conn, nil
			default:
				err = errBootstrapping
			}
			q.port.refuseConn(c, err)
		case <-q.closed:
			return nil, net.ErrClosed
		case <-q.port.ctx.Done():
			return nil, net.ErrClosed
		}
	}
}

var errBootstrapping = errors.New("this node is bootstrapping its own cluster")

// Close implements net.Listener.
func (q *queue) Close() error {
	q.once.Do(func() { close(q.closed) })
	return nil
}

// Addr implements net.Listener.
func (q *queue) Addr() net.Addr { return q.address }

// stream is the raft.StreamLayer.
type stream struct{ *queue }

// Dial implements raft.StreamLayer.
func (s stream) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(s.port.ctx, timeout)
	defer cancel()
	return s.port.dial(ctx, kindRaft, string(address))
}

// address is a host:port that may be a name.
type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }
