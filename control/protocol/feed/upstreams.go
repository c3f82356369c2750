package feed

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
)

const (
	// firstPatience is how long a silent upstream may take to answer a look before it counts
	// as dead, if another answers. It doubles up to maxPatience each time it is exceeded, so
	// that edges do not move to and fro while the whole control plane is slow, and
	// is restored after patienceRest without a move.
	firstPatience = time.Second
	maxPatience   = 16 * time.Second
	patienceRest  = 5 * time.Minute
	// firstReturn is how long an edge follows another upstream before it returns to one that is
	// listed earlier, give or take a half. It doubles up to maxReturn when the edge has to leave that one again soon.
	firstReturn = time.Minute
	maxReturn   = 30 * time.Minute
)

// upstreams holds an edge's connections to its upstreams, and what it learned from leaving them.
type upstreams struct {
	config  FollowConfig
	request *feedpb.LookRequest // of looks
	closing sync.WaitGroup

	mu        sync.Mutex
	conns     map[int]*grpc.ClientConn // by the index in FollowConfig.Upstreams
	followed  int                      // index of the upstream that the edge follows
	patience  time.Duration
	returning time.Duration // pause before the next return
	returned  time.Time     // last return; zero: none
	moved     time.Time     // last move for a reason other than returning
}

func newUpstreams(config FollowConfig) *upstreams {
	return &upstreams{config: config, request: &feedpb.LookRequest{}, conns: map[int]*grpc.ClientConn{}, patience: firstPatience, returning: firstReturn}
}

// conn returns the connection to an upstream; it is made when it is first used.
func (u *upstreams) conn(i int) (*grpc.ClientConn, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if conn := u.conns[i]; conn != nil {
		return conn, nil
	}
	options := []grpc.DialOption{
		grpc.WithTransportCredentials(u.config.Credentials),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessage)),
		grpc.WithStaticStreamWindowSize(edgeWindow),
		grpc.WithStaticConnWindowSize(edgeWindow),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 10 * time.Second}),
	}
	if u.config.Dial != nil {
		options = append(options, grpc.WithContextDialer(u.config.Dial))
	}
	conn, err := grpc.NewClient("passthrough:///"+u.config.Upstreams[i], options...)
	if err != nil {
		return nil, fmt.Errorf("dial %s: %w", u.config.Upstreams[i], err)
	}
	u.conns[i] = conn
	return conn, nil
}

// drop closes the connection to an upstream, in the background: that may wait for one that is frozen.
func (u *upstreams) drop(i int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if conn := u.conns[i]; conn != nil {
		delete(u.conns, i)
		u.closing.Go(func() { _ = conn.Close() }) // nothing is sent on it any more
	}
}

// close closes all connections.
func (u *upstreams) close() {
	for i := range u.config.Upstreams {
		u.drop(i)
	}
	u.closing.Wait()
}

// sight is the answer of an upstream to a look.
type sight struct {
	upstream int
	alive    bool
	*feedpb.LookResponse
}

// look asks an upstream what it has. One that is too old to answer is alive, too.
func (u *upstreams) look(ctx context.Context, i int, timeout time.Duration) sight {
	return u.ask(ctx, i, u.request, timeout)
}

func (u *upstreams) ask(ctx context.Context, i int, request *feedpb.LookRequest, timeout time.Duration) sight {
	conn, err := u.conn(i)
	if err != nil {
		return sight{upstream: i}
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	answer, err := feedrpc.NewFeedClient(conn).Look(ctx, request)
	if err != nil {
		if status.Code(err) != codes.Unimplemented {
			u.dropBroken(i, conn)
		}
		return sight{upstream: i, alive: status.Code(err) == codes.Unimplemented, LookResponse: &feedpb.LookResponse{}}
	}
	return sight{upstream: i, alive: true, LookResponse: answer}
}

// sayGoodbye tells an upstream, if possible the one with the index at, that the edge's program is being stopped
// in order.
func (u *upstreams) sayGoodbye(ctx context.Context, at int, boot uint64) {
	ctx, cancel := context.WithTimeout(ctx, 2*leaveTimeout)
	defer cancel()
	u.request = &feedpb.LookRequest{Leaving: u.config.EdgeID, Boot: boot}
	for i := range u.config.Upstreams {
		if u.look(ctx, (at+i)%len(u.config.Upstreams), leaveTimeout).alive {
			return
		}
	}
}

// dropBroken closes a connection on which no answer came, so that the next look makes a new one at
// once, unless the edge follows that upstream.
func (u *upstreams) dropBroken(i int, conn *grpc.ClientConn) {
	u.mu.Lock()
	isOld := i != u.followed && u.conns[i] == conn
	u.mu.Unlock()
	if isOld {
		u.drop(i)
	}
}

// follow returns the connection to the upstream that the edge follows from now on.
func (u *upstreams) follow(i int) (*grpc.ClientConn, error) {
	u.mu.Lock()
	u.followed = i
	u.mu.Unlock()
	return u.conn(i)
}

// moveError ends a connection because another upstream is better.
type moveError struct {
	to     int // index in FollowConfig.Upstreams
	reason string
}

func (e *moveError) Error() string { return e.reason }

// reasonReturn is the reason of a move to an upstream that is listed earlier.
const reasonReturn = "an upstream earlier in the list is working again"

// noteMove learns from a move.
func (u *upstreams) noteMove(move *moveError, now time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if move.reason == reasonReturn {
		u.returned = now
		return
	}
	u.moved = now
	if move.reason == reasonDead {
		u.patience = min(2*u.patience, maxPatience)
	}
	if !u.returned.IsZero() && now.Sub(u.returned) < 2*u.returning {
		u.returning = min(2*u.returning, maxReturn)
	} else {
		u.returning = firstReturn
	}
}

// waits returns the present patience, and the pause before a return, which differs between edges.
func (u *upstreams) waits(now time.Time) (patience, returning time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if now.Sub(u.moved) > patienceRest {
		u.patience = firstPatience
	}
	return u.patience, u.returning/2 + rand.N(u.returning)
}

// next returns the upstream to follow after one, given why that connection ended.
func (u *upstreams) next(from int, why error) (to int, moves bool) {
	if move, ok := errors.AsType[*moveError](why); ok {
		u.noteMove(move, time.Now())
		return move.to, true
	}
	return (from + 1) % len(u.config.Upstreams), false
}
