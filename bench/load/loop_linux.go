package load

import (
	"context"
	"errors"
	"fmt"
	"net"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// loop drives plain connections from one thread.
type loop struct {
	*schedule
	*requests
	*recorder
	config *Config
	family int
	target unix.Sockaddr
	// sources are the local addresses of connections. For a loopback target there are
	// many, so that there are enough ports for a new connection per visit.
	sources []unix.Sockaddr
	source  int
	wires   wires

	lanes   []lane
	ready   []int32 // free lanes, last in first out
	resting []int32 // lanes that pause after a failure, in the order of their wake times
	active  int     // lanes with a visit
	spun    int64   // ns of busy waiting
	present presence
}

// loopSupported reports whether plain connections are driven by a loop.
const loopSupported = true

func newLoop(config *Config, s *schedule, r *recorder, worker, lanes int) (*loop, error) {
	address, err := net.ResolveTCPAddr("tcp", config.Address)
	if err != nil {
		return nil, fmt.Errorf("address: %w", err)
	}
	l := &loop{schedule: s, requests: newRequests(config, worker), recorder: r, config: config, lanes: make([]lane, lanes), present: presence{clock: threadTime}}
	if ip := address.IP.To4(); ip != nil {
		l.family = unix.AF_INET
		l.target = &unix.SockaddrInet4{Port: address.Port, Addr: [4]byte(ip)}
		if ip.IsLoopback() {
			for i := range 64 {
				l.sources = append(l.sources, &unix.SockaddrInet4{Addr: [4]byte{127, 1, byte(worker), byte(i + 1)}})
			}
		}
	} else {
		l.family = unix.AF_INET6
		six := &unix.SockaddrInet6{Port: address.Port, Addr: [16]byte(address.IP.To16())}
		if address.IP.IsUnspecified() {
			six.Addr = [16]byte(net.IPv6loopback)
		}
		l.target = six
	}
	if l.wires, err = newWires(l); err != nil {
		return nil, err
	}
	for i := range l.lanes {
		l.lanes[i].fd = -1
		l.lanes[i].in = make([]byte, maxHead)
		l.ready = append(l.ready, int32(i))
	}
	return l, nil
}

// run makes visits until the schedule's end, or until the server has not answered for the
// time-out.
func (l *loop) run(ctx context.Context) (stopped string, err error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	defer l.close()
	defer func(before int64) { l.busy = threadTime() - before - l.spun }(threadTime())
	housekeeping := int64(0)
	for {
		now := l.now()
		l.present.look(now)
		if l.active == 0 && l.due() > now {
			l.present.idle(now)
		}
		l.tick(now)
		l.late(now, l.lag.Record)
		if now >= housekeeping {
			housekeeping = now + int64(min(l.config.Timeout/8, 20*time.Millisecond))
			l.timeOut(now)
			if stopped := l.silent(now, l.since); stopped != "" || ctx.Err() != nil {
				l.abandon(now)
				if ctx.Err() != nil {
					stopped = interrupted
				}
				return stopped, nil
			}
		}
		l.wakeLanes(now)
		l.begin(now)
		if l.finished(now) && l.active == 0 || now >= l.end+int64(l.config.Timeout) {
			l.abandon(now)
			return "", nil
		}
		if err := l.wait(min(housekeeping, l.turn)); err != nil {
			return "", err
		}
	}
}

// begin begins the visits that are due, as long as lanes are free.
func (l *loop) begin(now int64) {
	for len(l.ready) > 0 {
		intended, ok := l.take(now)
		if !ok {
			return
		}
		if l.since == 0 {
			l.since = max(now, 1)
		}
		i := l.ready[len(l.ready)-1]
		l.ready = l.ready[:len(l.ready)-1]
		l.visitOn(i, intended, now)
		now = l.now()
	}
}

// wakeLanes frees the lanes whose pause is over.
func (l *loop) wakeLanes(now int64) {
	for len(l.resting) > 0 && l.lanes[l.resting[0]].wake <= now {
		l.ready = append(l.ready, l.resting[0])
		l.resting = append(l.resting[:0], l.resting[1:]...)
	}
}

// timeOut fails the visits that exceed the time-out.
func (l *loop) timeOut(now int64) {
	for i := range l.lanes {
		if c := &l.lanes[i]; c.phase != lanePause && now-c.began >= int64(l.config.Timeout) {
			l.failed(int32(i), failTimeout, fmt.Errorf("no response for %v", l.config.Timeout))
		}
	}
}

// abandon fails the visits that are in progress or could not begin.
func (l *loop) abandon(now int64) {
	for i := range l.lanes {
		if l.lanes[i].phase != lanePause {
			l.failed(int32(i), failTimeout, errors.New("no response before the end of the run"))
		}
	}
	for {
		intended, ok := l.take(now)
		if !ok || !l.open() {
			break
		}
		l.notBegun(intended, now)
	}
	l.flush()
}

// spin is how long before a visit is due the loop stops sleeping: waking up takes that
// long.
const spin = 80 * time.Microsecond

// wait waits for events, until the next visit is due or until, whichever is first.
func (l *loop) wait(until int64) error {
	before := l.now()
	if len(l.ready) > 0 {
		until = min(until, l.due()-int64(spin))
	}
	if len(l.resting) > 0 {
		until = min(until, l.lanes[l.resting[0]].wake)
	}
	l.present.look(before)
	n, err := l.wires.wait(max(until-before, 0))
	if err != nil {
		return err
	}
	after := l.now()
	switch {
	case until > before && n == 0:
		l.present.sleep(before, min(until, after))
	case until > before: // the wake-up time is unknown
		l.present.sleep(before, after)
	case n == 0:
		l.spun += after - before
	}
	l.present.look(after)
	l.wires.handle()
	return nil
}

func (l *loop) close() {
	for i := range l.lanes {
		l.hangUp(&l.lanes[i])
	}
	l.wires.close()
}

// usableCores returns how many cores this thread may run on.
func usableCores() int {
	var set unix.CPUSet
	if err := unix.SchedGetaffinity(0, &set); err != nil {
		return runtime.NumCPU()
	}
	return max(1, set.Count())
}
