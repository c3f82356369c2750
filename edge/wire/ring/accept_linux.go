package ring

import (
	"errors"
	"net"
	"os"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// refusalTimeout bounds sending a refusal. None takes nearly as long: whatever the client does, an
// empty socket buffer has space for it.
const refusalTimeout = closeTimeout

// begin starts accepting.
func (l *Listener) begin() {
	l.number = uint32(len(l.loop.listeners))
	l.loop.listeners = append(l.loop.listeners, l)
	l.watch()
	l.accept()
}

func (l *Listener) watch() {
	if !l.ending {
		l.watched = true
		l.loop.watchInput(l.fd, l.number)
	}
}

// noticed accepts connections after a completion of the watching request. more says whether there
// will be another.
func (l *Listener) noticed(more bool) {
	switch l.watched = more; {
	case l.ending && !more:
		l.release()
	case !more:
		l.loop.call(l.watch)
	}
	l.accept()
}

// maxAccepts is how many connections are accepted before others are served.
const maxAccepts = 64

// accept accepts the waiting connections.
func (l *Listener) accept() {
	for n := 0; !l.ending && !l.interrupted; n++ {
		if n == maxAccepts {
			l.interrupted = true
			l.loop.call(func() { l.interrupted = false; l.accept() })
			return
		}
		fd, err := l.next()
		switch {
		case err == nil:
			l.welcome(newConn(l.loops.next(), fd, l))
		case errors.Is(err, unix.EAGAIN):
			return // there will be an event
		case errors.Is(err, unix.EINTR) || errors.Is(err, unix.ECONNABORTED):
		default:
			l.loop.alarm.Store(min(l.loop.alarm.Load(), l.loop.clock.now.Load()+1)) // sweep calls again
			l.arrivals.fail(os.NewSyscallError("accept4", err))
			return
		}
	}
}

// next returns the next connection's socket, and its address in peer.
func (l *Listener) next() (int, error) {
	length := uint32(unsafe.Sizeof(l.peer))
	fd, _, errno := unix.RawSyscall6(unix.SYS_ACCEPT4, uintptr(l.fd),
		uintptr(unsafe.Pointer(&l.peer)), uintptr(unsafe.Pointer(&length)), unix.SOCK_CLOEXEC, 0, 0)
	if errno != 0 {
		return -1, errno
	}
	return int(fd), nil
}

// welcome gives a new connection to its loop, and to Accept if there is no Service.
func (l *Listener) welcome(c *Conn) {
	if l.service == nil {
		c.loop.list(c) // so that it is closed with the loop in any case
		l.arrivals.push(c)
		return
	}
	l.unattended.Add(1)
	now := l.loop.clock.now.Load()
	c.in.deadline = now + int64(l.service.FirstTimeout)
	refusal, admitted := l.service.Admit(&c.remote)
	if c.admitted = admitted; !admitted {
		c.out.waiting, c.out.until = append(c.out.waiting, refusal...), now+int64(refusalTimeout)
		_ = c.Close()
		return
	}
	c.loop.mark(c)
}

// end stops accepting.
func (l *Listener) end() {
	l.ending = true
	if l.watched {
		l.loop.cancel(watching.of(l.number))
	} else {
		l.release()
	}
}

// release is called when nothing here holds the socket anymore.
func (l *Listener) release() {
	l.stopped.Store(true)
	l.finish()
	close(l.ended)
}

// leave records that the loops have one connection less.
func (l *Listener) leave() {
	if l.service != nil {
		l.unattended.Add(-1)
		l.finish()
	}
}

// finish makes Accept fail when no more connections can arrive.
func (l *Listener) finish() {
	if l.stopped.Load() && (l.service == nil || l.closed.Load() && l.unattended.Load() == 0) {
		l.arrivals.end()
	}
}

// arrivals are the connections for Accept: as many as the loops have, so that these never wait.
type arrivals struct {
	mu      sync.Mutex
	changed sync.Cond // of mu
	list    []net.Conn
	failed  error // the last error of accepting, until Accept returns it
	ended   bool
}

func (a *arrivals) push(conn net.Conn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.list = append(a.list, conn)
	a.changed.Signal()
}

func (a *arrivals) fail(err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.failed = err
	a.changed.Signal()
}

func (a *arrivals) end() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ended = true
	a.changed.Broadcast()
}

// next waits for the next connection or error; none means that there will be no more.
func (a *arrivals) next() (conn net.Conn, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for {
		switch {
		case len(a.list) > 0:
			conn = a.list[0]
			a.list[0] = nil
			a.list = a.list[1:]
			return conn, nil
		case a.failed != nil:
			err, a.failed = a.failed, nil
			return nil, err
		case a.ended:
			return nil, nil
		}
		a.changed.Wait()
	}
}
