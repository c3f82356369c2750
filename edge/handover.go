package edge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"suodi/control/lib/repeat"
	"suodi/edge/table"
	"suodi/edge/wire/ring"
)

// A running edge hands its addresses and its data directory over to a new
// process, so that an upgrade drops no visit. They talk over a socket in the
// data directory, which only the edge's user may open:
//
//	new → old  "suodi handover 1\n"
//	old        stops applying changes and releases the data directory, but continues to
//	           answer visits from memory, those of links with quotas from leases
//	old → new  a line of JSON with the names of the listening sockets, and the sockets
//	           themselves (SCM_RIGHTS)
//	new        reads the directory, connects to the feed, requests leases for the links
//	           that recently needed some, starts answering on the same sockets
//	new → old  "ready\n"
//	old        returns its leases, accepts no new connections, completes requests in
//	           flight and exits
//
// The sockets are shared and never closed by both, so no queued connection is
// reset. The process that holds the data directory is the one that continues:
// when the connection breaks before "ready", or that takes too long, the old
// process takes its directory back and continues; while the new one holds it,
// the old one waits.

const (
	handoverSocket  = "edge.sock"
	handoverRequest = "suodi handover 1\n"
	handoverReady   = "ready\n"

	// handoverTimeout bounds how long the new process may take to be ready,
	// unless it holds the data directory.
	handoverTimeout = 2 * time.Minute
	// offerTimeout bounds how long each side may take to send a line.
	offerTimeout = 5 * time.Second
	// connectTimeout is how long the new process waits for the feed, and
	// leasesTimeout for leases, before it answers visits without them.
	connectTimeout = 10 * time.Second
	leasesTimeout  = 2 * time.Second
	// reclaimEvery is the pause before an old process retries to take back its
	// data directory from a process that is about to exit.
	reclaimEvery = 50 * time.Millisecond
)

// handoverOffer is the old process's message.
type handoverOffer struct {
	Listeners []string `json:"listeners"` // edge, tls, admin: in the order of the descriptors
}

// ErrNotRunning means that no edge is running with the data directory.
var ErrNotRunning = errors.New("no edge is running with this data directory")

// takeover is the new process's side of a handover.
type takeover struct {
	conn *net.UnixConn
}

// takeOver requests the listeners of the edge that is running with a data
// directory.
func takeOver(dir string) (l listeners, t *takeover, err error) {
	conn, err := net.DialTimeout("unix", filepath.Join(dir, handoverSocket), 5*time.Second)
	if err != nil {
		return l, nil, fmt.Errorf("%w: %w", ErrNotRunning, err)
	}
	old := conn.(*net.UnixConn)
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("take over: %w", err), l.close(), old.Close())
		}
	}()
	if err := old.SetDeadline(time.Now().Add(handoverTimeout)); err != nil {
		return l, nil, err
	}
	if _, err := io.WriteString(old, handoverRequest); err != nil {
		return l, nil, err
	}
	line, files, err := receive(old)
	defer func() {
		for _, f := range files {
			err = errors.Join(err, f.Close()) // listeners have descriptors of their own
		}
	}()
	if err != nil {
		return l, nil, err
	}
	var offer handoverOffer
	if err := json.Unmarshal(line, &offer); err != nil || len(offer.Listeners) != len(files) {
		return l, nil, fmt.Errorf("the running edge offered %q with %d sockets: %w", line, len(files), errors.Join(err, errHandover))
	}
	for i, name := range offer.Listeners {
		to := l.named(name)
		if to == nil || *to != nil {
			return l, nil, fmt.Errorf("the running edge offered a socket %q: %w", name, errHandover)
		}
		if *to, err = net.FileListener(files[i]); err != nil {
			return l, nil, err
		}
	}
	return l, &takeover{conn: old}, nil
}

var errHandover = errors.New("unsupported handover format")

// maxListeners is how many sockets a handover may carry.
const maxListeners = 8

// receive reads one message and its file descriptors.
func receive(conn *net.UnixConn) ([]byte, []*os.File, error) {
	line, rights := make([]byte, 4096), make([]byte, unix.CmsgSpace(4*maxListeners))
	n, rightsLen, _, _, err := conn.ReadMsgUnix(line, rights)
	if err != nil {
		return nil, nil, err
	}
	messages, err := unix.ParseSocketControlMessage(rights[:rightsLen])
	if err != nil {
		return nil, nil, err
	}
	var files []*os.File
	for i := range messages {
		fds, err := unix.ParseUnixRights(&messages[i])
		if err != nil {
			return nil, files, err
		}
		for _, fd := range fds {
			unix.CloseOnExec(fd)
			files = append(files, os.NewFile(uintptr(fd), "listener"))
		}
	}
	return line[:n], files, nil
}

// ready tells the old process that it may exit.
func (t *takeover) ready() error {
	_ = t.conn.SetDeadline(time.Now().Add(5 * time.Second)) // cannot fail on an open connection
	_, err := io.WriteString(t.conn, handoverReady)
	return errors.Join(err, t.conn.Close())
}

// fail aborts the handover; the old process continues.
func (t *takeover) fail() error { return t.conn.Close() }

// named returns the listener with a name.
func (l *listeners) named(name string) *net.Listener {
	switch name {
	case "edge":
		return &l.edge
	case "tls":
		return &l.tls
	case "admin":
		return &l.admin
	}
	return nil
}

// openHandover listens for processes that want to take over.
func (s *Server) openHandover() (err error) {
	name := filepath.Join(s.config.Dir, handoverSocket)
	// The process that created this socket has exited or is exiting: the
	// directory is ours.
	if err := os.Remove(name); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if s.handover, err = net.ListenUnix("unix", &net.UnixAddr{Name: name, Net: "unix"}); err != nil {
		return err
	}
	s.handover.SetUnlinkOnClose(false) // by then the next process may have created its own
	return os.Chmod(name, 0o600)
}

// awaitHandover serves processes that want to take over, one after the other,
// until one has taken over or ctx is done.
func (s *Server) awaitHandover(ctx context.Context) {
	for {
		conn, err := s.handover.AcceptUnix()
		if err != nil {
			return // closed
		}
		hangUp := context.AfterFunc(ctx, func() { _ = conn.Close() })
		err = s.handOver(ctx, conn)
		hangUp()
		_ = conn.Close()
		if err == nil {
			s.config.Logger.Info("handed over to another process")
			close(s.handed)
			return
		}
		s.config.Logger.Error("handover failed, continuing", "error", err)
	}
}

// handOver serves one process. It returns nil when that process is ready.
func (s *Server) handOver(ctx context.Context, conn *net.UnixConn) error {
	if err := conn.SetDeadline(time.Now().Add(offerTimeout)); err != nil {
		return err
	}
	request := make([]byte, len(handoverRequest))
	if _, err := io.ReadFull(conn, request); err != nil {
		return err
	}
	if string(request) != handoverRequest {
		return fmt.Errorf("received %q: %w", request, errHandover)
	}
	s.relay.stop()
	s.holdFollowing()
	err := s.table.Release()
	if err == nil {
		err = conn.SetDeadline(time.Now().Add(offerTimeout)) // Release may have taken long
	}
	if err == nil {
		err = s.offer(conn)
	}
	for err == nil {
		if err = awaitReady(conn); err == nil {
			return nil
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			break
		}
		resumed := s.resume()
		if !errors.Is(resumed, table.ErrLocked) {
			return errors.Join(err, resumed)
		}
		s.config.Logger.Warn("process taking over holds the data directory but is not ready yet, still waiting")
		err = nil
	}
	return errors.Join(err, s.reclaim(ctx))
}

// awaitReady returns nil when the other process is ready.
func awaitReady(conn *net.UnixConn) error {
	if err := conn.SetDeadline(time.Now().Add(handoverTimeout)); err != nil {
		return err
	}
	answer := make([]byte, len(handoverReady))
	if _, err := io.ReadFull(conn, answer); err != nil || string(answer) != handoverReady {
		return fmt.Errorf("the other process is not ready (%q): %w", answer, errors.Join(err, errHandover))
	}
	return nil
}

// reclaim takes the data directory back as soon as the other process releases
// it, which may be after its connection has ended if it was killed.
func (s *Server) reclaim(ctx context.Context) error {
	for logged := false; ctx.Err() == nil; {
		err := s.resume()
		if !errors.Is(err, table.ErrLocked) {
			return err
		}
		if !logged {
			logged = true
			s.config.Logger.Warn("serving from memory without updates until the other process releases the data directory")
		}
		repeat.Sleep(ctx, reclaimEvery)
	}
	return nil
}

// resume takes the data directory back and follows the feed again.
func (s *Server) resume() error {
	if err := s.table.Resume(); err != nil {
		return fmt.Errorf("serving from memory without updates until a restart: %w", err)
	}
	// The other process may have applied changes that this one has not seen.
	s.replica.Refresh()
	s.restartFollowing()
	return s.relay.start()
}

// offer sends the listening sockets.
func (s *Server) offer(conn *net.UnixConn) error {
	var offer handoverOffer
	var fds []int
	for _, name := range []string{"edge", "tls", "admin"} {
		l := *s.listen.named(name)
		if l == nil {
			continue
		}
		fd, err := duplicate(l)
		if err != nil {
			return err
		}
		defer func() { _ = unix.Close(fd) }() // the message has its own duplicate
		offer.Listeners, fds = append(offer.Listeners, name), append(fds, fd)
	}
	line, err := json.Marshal(offer)
	if err != nil {
		return err
	}
	_, _, err = conn.WriteMsgUnix(append(line, '\n'), unix.UnixRights(fds...), nil)
	return err
}

// duplicate returns another descriptor of a listening socket.
func duplicate(l net.Listener) (fd int, err error) {
	if l, ok := l.(*ring.Listener); ok {
		return l.Duplicate()
	}
	raw, err := l.(*net.TCPListener).SyscallConn()
	if err != nil {
		return -1, err
	}
	// Not (*TCPListener).File: it would make our socket blocking, too.
	controlErr := raw.Control(func(n uintptr) { fd, err = unix.FcntlInt(n, unix.F_DUPFD_CLOEXEC, 0) })
	return fd, errors.Join(controlErr, err)
}
