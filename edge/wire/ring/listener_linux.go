package ring

import (
	"context"
	"errors"
	"net"
	"os"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"suodi/edge/wire"
)

// Listener accepts connections that are served by the loops.
type Listener struct {
	loops      *Loops
	loop       *loop      // accepts
	fd         int        // the socket; closed with the listener
	mu         sync.Mutex // held while fd is used outside the loop, or closed
	address    *net.TCPAddr
	service    *Service   // nil: Accept returns all connections
	answerers  []Answerer // of the loops
	layers     []Layer    // of the loops; nil: the Service has none
	arrivals   arrivals
	ended      chan struct{} // closed when the duplicate socket is closed
	taken      chan struct{} // closed when Accept has returned all connections
	stopOnce   sync.Once
	takeOnce   sync.Once
	closed     atomic.Bool
	stopped    atomic.Bool  // no more connections are accepted
	unattended atomic.Int64 // connections without a goroutine

	// Used by the loop only.
	number      uint32 // index in the loop's listeners
	ending      bool
	interrupted bool                // accept will be called again
	watched     bool                // the kernel has a request that watches the socket
	peer        unix.RawSockaddrAny // of the last accepted connection
}

func newListener(loops *Loops, tcp *net.TCPListener, service *Service) (*Listener, error) {
	raw, err := tcp.SyscallConn()
	if err != nil {
		return nil, err
	}
	fd := -1
	controlErr := raw.Control(func(original uintptr) {
		// Not (*TCPListener).File, whose duplicate is closed when it is garbage collected.
		if fd, err = unix.FcntlInt(original, unix.F_DUPFD_CLOEXEC, 0); err == nil {
			err = wire.Prepare(fd)
		}
	})
	if err = errors.Join(controlErr, err); err != nil {
		if fd >= 0 {
			err = errors.Join(err, unix.Close(fd))
		}
		return nil, err
	}
	l := &Listener{
		loops: loops, loop: loops.loops[0], address: tcp.Addr().(*net.TCPAddr), fd: fd, service: service,
		ended: make(chan struct{}), taken: make(chan struct{}),
	}
	l.arrivals.changed.L = &l.arrivals.mu
	if service != nil {
		l.equipLoops()
	}
	_ = tcp.Close() // else each connection would also wake Go's poller
	l.loop.call(l.begin)
	return l, nil
}

// equipLoops gives each loop its part of the Service.
func (l *Listener) equipLoops() {
	for number, loop := range l.loops.loops {
		answerer := l.service.Answerer(number)
		l.answerers = append(l.answerers, answerer)
		if l.service.Layer != nil {
			layer := l.service.Layer(answerer)
			l.layers = append(l.layers, layer)
			loop.call(func() { loop.layers = append(loop.layers, layer) })
		}
	}
}

// Duplicate returns another descriptor of the socket.
func (l *Listener) Duplicate() (fd int, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed.Load() {
		return -1, l.wrap("dup", net.ErrClosed)
	}
	return unix.FcntlInt(uintptr(l.fd), unix.F_DUPFD_CLOEXEC, 0)
}

// Accept returns the next connection; with a Service, the next one that needs a goroutine, as Handed.
// After Close it fails with net.ErrClosed, when no more can follow. Without a Service it fails with
// os.ErrDeadlineExceeded after Stop.
func (l *Listener) Accept() (net.Conn, error) {
	conn, err := l.arrivals.next()
	switch {
	case err != nil:
		return nil, l.wrap("accept", err)
	case conn != nil:
		return conn, nil
	}
	l.takeOnce.Do(func() { close(l.taken) })
	if l.closed.Load() {
		return nil, l.wrap("accept", net.ErrClosed)
	}
	return nil, l.wrap("accept", os.ErrDeadlineExceeded)
}

func (l *Listener) wrap(op string, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Addr: l.address, Err: err}
}

// Addr returns the listener's address.
func (l *Listener) Addr() net.Addr { return l.address }

// Stop leaves new connections to other holders of the socket, such as another process.
// It returns when all connections accepted here are admitted or returned by Accept, or ctx ends.
func (l *Listener) Stop(ctx context.Context) error {
	l.stop()
	done := l.taken
	if l.service != nil {
		done = l.ended
	}
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (l *Listener) stop() { l.stopOnce.Do(func() { l.loop.call(l.end) }) }

// Close stops accepting, releases the address and closes connections that wait for a request.
func (l *Listener) Close() error {
	if !l.closed.CompareAndSwap(false, true) {
		return l.wrap("close", net.ErrClosed)
	}
	l.stop()
	<-l.ended
	if l.service != nil {
		for _, loop := range l.loops.loops {
			loop.call(func() { loop.dismissFrom(0, l) })
		}
		l.finish()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return os.NewSyscallError("close", unix.Close(l.fd))
}
