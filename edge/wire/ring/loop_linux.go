package ring

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"suodi/edge/wire/uring"
)

const (
	// maxBatch bounds the requests that one system call submits, and the connections that are
	// served before the next one.
	maxBatch = 256
	// A connection may need four requests at a time.
	entries = 4 * maxBatch
	// Every waiting connection may complete at the same time; more results than that are kept by
	// the kernel, at a cost.
	completions = 8 * maxBatch
	// A typical HTTP request for a link fits into one buffer.
	bufferSize  = 2048
	bufferCount = 512
	// busyWait is how long a loop waits before it releases the scheduler's processor, and the longest
	// time that a garbage collection could wait for it.
	busyWait = time.Millisecond
)

// loop serves some of the connections, on a thread of its own. Fields without another owner are
// used by its goroutine only.
type loop struct {
	number int
	clock  *clock
	queue  *uring.Queue
	bell   int // an eventfd that ends waiting

	marked atomic.Pointer[Conn] // linked list of connections that need service
	calls  calls
	asleep atomic.Bool
	alarm  atomic.Int64 // when to check alarms again

	todo      []*Conn // connections to advance
	conns     []*Conn // by slot; nil: free
	alarms    []int64 // by slot: the earliest deadline of the connection, or earlier
	free      []uint32
	buffers   *uring.Buffers
	spare     [][]byte  // empty buffers for responses
	turn      uint32    // number of the next system call
	next      *together // what it sends
	last      *together // what the last one sent
	listeners []*Listener
	layers    []Layer // of all listeners

	handshakes handshakes
	ending     bool
}

func newLoop(number int, clock *clock) (l *loop, err error) {
	l = &loop{number: number, clock: clock, bell: -1, turn: 1}
	l.next, l.last = &together{memory: make([]byte, 0, maxWaiting)}, &together{memory: make([]byte, 0, maxWaiting)}
	l.alarm.Store(never)
	if l.queue, err = uring.OpenForThread(entries, completions); err != nil {
		return nil, err
	}
	if l.buffers, err = l.queue.Provide(bufferCount, bufferSize); err != nil {
		return nil, errors.Join(err, l.close())
	}
	if l.bell, err = unix.Eventfd(0, unix.EFD_CLOEXEC|unix.EFD_NONBLOCK); err != nil {
		return nil, errors.Join(os.NewSyscallError("eventfd", err), l.close())
	}
	l.watchInput(l.bell, bellNumber)
	return l, nil
}

func (l *loop) close() error {
	err := l.queue.Close()
	if l.bell >= 0 {
		err = errors.Join(err, unix.Close(l.bell))
	}
	return err
}

// run serves on a thread of its own until end has been called and every connection is closed.
func (l *loop) run() {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := l.queue.Begin(); err != nil {
		panic(fmt.Sprintf("ring: %v", err)) // the kernel has accepted such a queue
	}
	defer l.endLayers()
	complete := l.complete
	for {
		if l.calls.run(); l.ended() {
			return
		}
		l.sweep()
		l.gather()
		l.shakeSome()
		l.advanceSome()
		l.enter()
		l.queue.Reap(complete)
	}
}

// enter submits the requests to the kernel, and waits for results if there is nothing else to do.
func (l *loop) enter() {
	l.last.reset()
	l.next, l.last = l.last, l.next
	l.turn++
	var err error
	if len(l.todo) > 0 || l.handshakes.areWaiting() || l.ended() {
		err = l.queue.Enter()
	} else {
		err = l.enterAndWait()
	}
	for err == nil && l.queue.Queued() > 0 || errors.Is(err, unix.EAGAIN) {
		time.Sleep(time.Millisecond) // until the kernel has memory
		err = l.queue.Enter()
	}
	if err != nil {
		panic(fmt.Sprintf("ring: %v", err)) // a bug: the loop cannot continue
	}
}

// enterAndWait submits the requests, and waits until there is a result or another goroutine wakes the loop.
func (l *loop) enterAndWait() error {
	l.asleep.Store(true)
	defer l.asleep.Store(false)
	if l.awake() {
		return l.queue.Enter()
	}
	over, err := l.queue.WaitBusy(busyWait)
	if over {
		return l.queue.Wait()
	}
	return err
}

// awake reports whether there is work to do.
func (l *loop) awake() bool {
	return l.marked.Load() != nil || l.queue.Ready() || l.calls.waiting.Load() || l.alarm.Load() <= l.clock.now.Load()
}

// wake ends the loop's waiting. It may be called by any goroutine, after it has made awake true.
func (l *loop) wake() {
	if l.asleep.Load() && l.asleep.CompareAndSwap(true, false) {
		one := [8]byte{1} // in either byte order a number that 2^64 is not reached with
		_, _ = unix.Write(l.bell, one[:])
	}
}

// mark makes the loop advance a connection. It may be called by any goroutine,
// after it has recorded in the connection what is needed.
func (l *loop) mark(c *Conn) {
	l.list(c)
	l.wake() // even if it was listed already: endSoon and accept list without waking
}

// list adds a connection to the marked ones, unless it is one.
func (l *loop) list(c *Conn) {
	if c.marked.Load() || !c.marked.CompareAndSwap(false, true) {
		return
	}
	for {
		c.next = l.marked.Load()
		if l.marked.CompareAndSwap(c.next, c) {
			return
		}
	}
}

// gather moves the marked connections to todo.
func (l *loop) gather() {
	if l.marked.Load() == nil {
		return
	}
	for c := l.marked.Swap(nil); c != nil; {
		next := c.next
		c.next = nil
		c.marked.Store(false) // from here on it can be marked again
		l.todo = append(l.todo, c)
		c = next
	}
}

// advanceSome advances connections, as many as fit into one call.
func (l *loop) advanceSome() {
	n := 0
	for most := min(len(l.todo), maxBatch); n < most && l.queue.Room() > 4; n++ {
		l.advance(l.todo[n])
	}
	left := copy(l.todo, l.todo[n:])
	clear(l.todo[left:])
	l.todo = l.todo[:left]
}

// end closes the remaining connections, which have until the timeout to send written data; the loop
// ends when they are closed.
func (l *loop) end(timeout time.Duration) {
	l.gather() // some were assigned to this loop but never advanced
	for _, c := range l.todo {
		l.enrol(c)
	}
	l.ending = true
	for _, c := range l.conns {
		if c != nil {
			c.endSoon(l.clock.now.Load() + int64(timeout))
		}
	}
}

func (l *loop) endLayers() {
	for _, layer := range l.layers {
		layer.End()
	}
}

func (l *loop) ended() bool { return l.ending && len(l.free) == len(l.conns) }

// calls are functions that other goroutines submit to the loop.
type calls struct {
	waiting atomic.Bool
	mu      sync.Mutex
	list    []func()
}

// call makes the loop run a function.
func (l *loop) call(f func()) {
	l.calls.mu.Lock()
	l.calls.list = append(l.calls.list, f)
	l.calls.mu.Unlock()
	l.calls.waiting.Store(true)
	l.wake()
}

func (c *calls) run() {
	if !c.waiting.Load() {
		return
	}
	c.waiting.Store(false)
	c.mu.Lock()
	list := c.list
	c.list = nil
	c.mu.Unlock()
	for _, f := range list {
		f()
	}
}
