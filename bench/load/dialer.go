package load

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// dialer drives connections with one goroutine each.
type dialer struct {
	config *Config
	*schedule

	mu   sync.Mutex
	book *recorder // shared under mu
	stop string    // under mu: why the run stopped early
}

func newDialer(config *Config, s *schedule, r *recorder) *dialer {
	return &dialer{config: config, schedule: s, book: r}
}

// run makes visits until the schedule's end, or until the server has not answered for the
// time-out.
func (d *dialer) run(ctx context.Context) (stopped string, err error) {
	before := processTime()
	working, cancel := context.WithCancel(ctx)
	defer cancel()
	var lanes, keeper sync.WaitGroup
	for n := range d.config.Connections {
		lanes.Go(func() { d.lane(working, n) })
	}
	keeper.Go(func() { d.keep(working, cancel) })
	lanes.Wait()
	early := ctx.Err() != nil // before all visits were done
	cancel()
	keeper.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	if early && d.stop == "" {
		d.stop = interrupted
	}
	for d.open() {
		now := d.now()
		intended, ok := d.take(now)
		if !ok {
			break
		}
		d.book.notBegun(intended, now)
	}
	d.book.busy = (processTime() - before) / int64(usableCores())
	d.book.flush()
	return d.stop, nil
}

// keep sends finished pieces until ctx ends. It cancels ctx when the run is over or the
// server does not answer.
func (d *dialer) keep(ctx context.Context, cancel context.CancelFunc) {
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		now := d.now()
		d.mu.Lock()
		d.book.tick(now)
		d.stop = d.silent(now, d.book.since)
		over := d.stop != "" || now >= d.until+int64(d.config.Timeout)
		d.mu.Unlock()
		if over {
			cancel()
			return
		}
	}
}

// next takes the next visit, which is the nth, and waits until it is due; ok is false when there is none.
func (d *dialer) next(ctx context.Context) (intended int64, nth uint64, ok bool) {
	d.mu.Lock()
	nth = d.n
	var wait time.Duration
	now := d.now()
	if d.open() {
		if intended = d.due(); intended < d.until {
			d.take(intended)
			ok = true
		}
		wait = time.Duration(intended - now)
	} else {
		intended, ok = d.take(now)
	}
	d.mu.Unlock()
	if !ok || wait <= 0 && ctx.Err() == nil {
		return intended, nth, ok
	}
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if now = d.now(); ctx.Err() == nil {
		d.book.lag.Record(now - intended)
		return intended, nth, true
	}
	if d.open() && intended <= now {
		d.book.notBegun(intended, now)
	}
	return 0, 0, false
}

// wire is one goroutine's connection.
type wire struct {
	*requests
	d       *dialer
	full    *tls.Config
	resumed *tls.Config
	conn    net.Conn
	out, in []byte
}

func (d *dialer) lane(ctx context.Context, n int) {
	w := &wire{requests: newRequests(d.config, n), d: d, in: make([]byte, maxHead)}
	if d.config.TLS != nil {
		w.full = d.config.TLS.config(d.config.Host)
		w.resumed = w.full.Clone()
		w.resumed.ClientSessionCache = cmp.Or(d.config.TLS.Sessions, tls.NewLRUClientSessionCache(1))
	}
	defer w.hangUp()
	for {
		intended, nth, ok := d.next(ctx)
		if !ok {
			return
		}
		class, example := w.visit(ctx, nth)
		d.mu.Lock()
		now := d.now()
		d.book.tick(now)
		switch {
		case class == "":
			d.book.visit(intended, now)
		case isWrongAnswer(class):
			d.book.since = 0
			d.book.fail(intended, now, class, func() string { return example })
		default:
			d.book.fail(intended, now, class, func() string { return example })
		}
		d.mu.Unlock()
		if class != "" && !isWrongAnswer(class) {
			w.hangUp()
			select {
			case <-time.After(resting):
			case <-ctx.Done():
				return
			}
		}
	}
}

func (w *wire) hangUp() {
	if w.conn != nil {
		_ = w.conn.Close() // the result does not matter
		w.conn = nil
	}
}

// visit makes one visit and returns the class of failure, "" for none, and an example.
func (w *wire) visit(ctx context.Context, nth uint64) (class, example string) {
	w.d.mu.Lock()
	if w.d.book.since == 0 {
		w.d.book.since = max(w.d.now(), 1)
	}
	w.d.mu.Unlock()
	deadline := time.Now().Add(w.d.config.Timeout)
	link := nth
	if w.config.Replay != nil {
		w.out = w.appendLogged(w.out[:0], nth)
	} else {
		link, w.out = w.next(w.out[:0])
	}
	kept := w.conn != nil
	for {
		if w.conn == nil {
			err := w.open(ctx, deadline)
			switch {
			case err == nil:
			case ctx.Err() != nil:
				return failTimeout, "no response before the end of the run"
			case isTimeout(err):
				return failTimeout, err.Error()
			default:
				return failConnect, err.Error()
			}
		}
		class, err := w.exchange(link, deadline)
		if class == failClosed && kept { // the server may have closed it in between
			kept = false
			w.hangUp()
			w.d.mu.Lock()
			w.d.book.reconnects++
			w.d.mu.Unlock()
			continue
		}
		if err != nil {
			example = err.Error()
		}
		return class, example
	}
}

// open opens the connection.
func (w *wire) open(ctx context.Context, deadline time.Time) error {
	conn, err := (&net.Dialer{Deadline: deadline}).DialContext(ctx, "tcp", w.d.config.Address)
	if err != nil {
		return err
	}
	if err := conn.SetDeadline(deadline); err != nil {
		return errors.Join(err, conn.Close())
	}
	w.conn = conn
	if w.full == nil {
		return nil
	}
	config := w.full
	if share := w.d.config.TLS.Resume; share > 0 && w.random.Float64() < share {
		config = w.resumed
	}
	secure := tls.Client(conn, config)
	if err := secure.HandshakeContext(ctx); err != nil {
		w.hangUp()
		return err
	}
	w.conn = secure
	w.d.mu.Lock()
	w.d.book.handshakes++
	state := secure.ConnectionState()
	w.d.book.keyExchange = state.CurveID.String()
	if state.DidResume {
		w.d.book.resumed++
	}
	w.d.mu.Unlock()
	return nil
}

// exchange sends the request and checks the answer.
func (w *wire) exchange(link uint64, deadline time.Time) (class string, err error) {
	if err := w.conn.SetDeadline(deadline); err != nil {
		return failClosed, err
	}
	if _, err := w.conn.Write(w.out); err != nil {
		return classOf(err), err
	}
	var a answer
	var judged string
	have := 0
	for done := false; !done; {
		n, err := w.conn.Read(w.in[have:])
		if n > 0 {
			var broken error
			if a.framing != headToCome {
				done, broken = a.body(w.in[:n])
			} else {
				have += n
				var head int
				if head, broken = a.head(w.in[:have]); head > 0 {
					if judged = w.judge(&a, link); judged != "" {
						err = errors.New(w.wrong(judged, &a, link))
					}
					done, broken = a.body(w.in[head:have])
					have = 0
				}
			}
			if broken != nil {
				return failBroken, broken
			}
		}
		if judged != "" {
			w.hangUp()
			return judged, err
		}
		if err != nil && !done {
			if a.ended() && errors.Is(err, io.EOF) {
				break
			}
			return classOf(err), err
		}
	}
	if w.d.config.Fresh || a.close || a.ended() {
		w.hangUp()
	}
	return "", nil
}

func classOf(err error) string {
	if isTimeout(err) {
		return failTimeout
	}
	return failClosed
}

func isTimeout(err error) bool {
	var timeout net.Error
	return errors.Is(err, os.ErrDeadlineExceeded) || errors.As(err, &timeout) && timeout.Timeout()
}

// processTime returns the processor time of this process, in nanoseconds.
func processTime() int64 {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // cannot fail with these arguments
	return usage.Utime.Nano() + usage.Stime.Nano()
}
