package load

import (
	"errors"

	"golang.org/x/sys/unix"
)

// lane is a slot for one connection.
type lane struct {
	fd       int
	phase    lanePhase
	used     bool // the connection has answered before
	retried  bool
	judged   string // class of failure of the answer; "": none
	what     string // describes the failure
	link     uint64
	intended int64
	began    int64
	wake     int64
	out      []byte
	sent     int
	in       []byte
	have     int    // bytes read of an incomplete head
	opened   uint32 // connections so far, including the current one
	asked    int    // pending requests of the connection to io_uring
	answer   answer
}

type lanePhase uint8

const (
	lanePause lanePhase = iota
	laneSend
	laneReceive
)

// visitOn begins a visit on a lane.
func (l *loop) visitOn(i int32, intended, now int64) {
	c := &l.lanes[i]
	c.intended, c.began, c.retried = intended, now, false
	c.link, c.out = l.next(c.out[:0])
	l.active++
	if c.fd >= 0 {
		l.renew(c)
		l.wires.send(i)
	} else {
		l.connect(i)
	}
}

// renew prepares a lane for a request and its answer.
func (l *loop) renew(c *lane) {
	c.phase, c.sent, c.have, c.judged, c.what, c.answer = laneSend, 0, 0, "", "", answer{}
}

// connect opens a lane's connection and sends its request.
func (l *loop) connect(i int32) {
	c := &l.lanes[i]
	l.renew(c)
	c.used = false
	fd, err := unix.Socket(l.family, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		l.failed(i, failConnect, err)
		return
	}
	c.fd = fd
	c.opened++
	c.asked = 0
	err = unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1)
	if err == nil && len(l.sources) > 0 {
		err = unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_BIND_ADDRESS_NO_PORT, 1)
		if err == nil {
			l.source = (l.source + 1) % len(l.sources)
			err = unix.Bind(fd, l.sources[l.source])
		}
	}
	if err == nil {
		err = l.wires.connect(i)
	}
	if err != nil {
		l.failed(i, failConnect, err)
	}
}

// read parses n received bytes.
func (l *loop) read(c *lane, n int) (done bool, err error) {
	if c.answer.framing != headToCome {
		return c.answer.body(c.in[:n])
	}
	c.have += n
	head, err := c.answer.head(c.in[:c.have])
	if head == 0 || err != nil {
		return false, err
	}
	if c.judged = l.judge(&c.answer, c.link); c.judged != "" {
		c.what = l.wrong(c.judged, &c.answer, c.link)
	}
	body := c.in[head:c.have]
	c.have = 0
	return c.answer.body(body)
}

// answeredOn ends a lane's visit when the answer is complete or known to be wrong.
func (l *loop) answeredOn(i int32) {
	c := &l.lanes[i]
	now := l.now()
	l.tick(now)
	if c.judged == "" {
		l.visit(c.intended, now)
		if l.open() && l.present.undisturbed(c.intended, now) {
			l.undisturbed(c.intended, now)
		}
	} else {
		l.since = 0
		l.fail(c.intended, now, c.judged, func() string { return c.what })
	}
	c.used = true
	if l.config.Fresh || c.answer.close || c.judged != "" {
		l.hangUp(c)
	}
	c.phase = lanePause
	l.active--
	l.ready = append(l.ready, i)
}

// broken handles a connection that broke during a visit. The server may have closed a kept
// connection before the request arrived: then the visit is retried once, as browsers do.
func (l *loop) broken(i int32, err error) {
	c := &l.lanes[i]
	class := failClosed
	if c.sent == 0 && !c.used {
		class = failConnect
	}
	if err == nil {
		err = errors.New("the connection was closed")
	}
	if c.used && !c.retried && c.answer.framing == headToCome && c.have == 0 {
		c.retried = true
		l.reconnects++
		l.hangUp(c)
		l.connect(i)
		return
	}
	l.failed(i, class, err)
}

// failed ends a lane's visit without an answer; the lane pauses.
func (l *loop) failed(i int32, class string, err error) {
	c := &l.lanes[i]
	now := l.now()
	l.tick(now)
	l.fail(c.intended, now, class, err.Error)
	l.hangUp(c)
	c.phase = lanePause
	c.wake = now + int64(resting)
	l.active--
	l.resting = append(l.resting, i)
}

func (l *loop) hangUp(c *lane) {
	if c.fd >= 0 {
		l.wires.hangUp(c)
		c.fd = -1
	}
}
