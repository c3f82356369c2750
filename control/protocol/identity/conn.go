package identity

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

// Conn is a TLS connection with an authenticated peer. It is closed when the
// peer's certificate expires or is revoked.
type Conn struct {
	*tls.Conn
	keys    *Keys
	peer    *Peer       // nil: anonymous
	timer   *time.Timer // set and stopped by openConns
	onClose func()      // called once, when it is closed
	close   sync.Once
	err     error
}

// Peer returns the peer, nil if it has no certificate, which only a Policy with
// Anonymous allows.
func (c *Conn) Peer() *Peer { return c.peer }

// track registers a connection whose handshake is complete. It is closed after the
// given time if its peer has no valid certificate.
func (k *Keys) track(secure *tls.Conn, anonymousTimeout time.Duration, ended func()) (*Conn, error) {
	peer, _ := k.PeerOf(secure.ConnectionState()) // verified by the handshake; an error means that there is none
	c := &Conn{Conn: secure, keys: k, peer: peer, onClose: ended}
	left := anonymousTimeout
	if peer != nil && !peer.Invalid {
		left = peer.NotAfter.Sub(k.trust.now())
	}
	k.conns.add(c, left)
	if peer != nil && k.trust.isRevoked(peer) { // since the handshake; later revocations find it in k.conns
		return nil, errors.Join(fmt.Errorf("%w: %s", ErrRevoked, peer.ID), c.Close())
	}
	return c, nil
}

// Read implements net.Conn.
func (c *Conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	return n, c.keys.explainRefusal(err)
}

// alertTimeout bounds how long a failed Write looks for the peer's reason.
const alertTimeout = 100 * time.Millisecond

// Write implements net.Conn. A peer that refuses a certificate says so after this end's handshake is
// complete and closes the connection: the reason waits to be read when the first write fails.
func (c *Conn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	if err == nil || errors.Is(err, net.ErrClosed) {
		return n, err
	}
	_ = c.SetReadDeadline(time.Now().Add(alertTimeout)) // if it fails, so does Read
	var op *net.OpError
	if _, reason := c.Conn.Read(make([]byte, 1)); errors.As(reason, &op) && op.Op == "remote error" {
		err = reason
	}
	return n, c.keys.explainRefusal(err)
}

// Close implements net.Conn.
func (c *Conn) Close() error {
	c.close.Do(func() {
		c.keys.conns.remove(c)
		c.err = c.Conn.Close()
		c.onClose()
	})
	return c.err
}

// explainRefusal adds this node's certificate to a TLS alert from the peer, which
// says only a number.
func (k *Keys) explainRefusal(err error) error {
	var op *net.OpError
	if !errors.As(err, &op) || op.Op != "remote error" {
		return err
	}
	return fmt.Errorf("the peer closed the connection from %s; its certificate %s is valid until %s, but may have been revoked (`suodi cluster identities`): %w", k.ID(), k.Serial(), formatTime(k.NotAfter()), err)
}

// openConns holds the connections that are closed when a certificate expires or
// is revoked.
type openConns struct {
	mu   *sync.Mutex
	open map[*Conn]struct{}
}

func newOpenConns() openConns { return openConns{mu: &sync.Mutex{}, open: map[*Conn]struct{}{}} }

// add registers a connection and closes it when left has passed.
func (r *openConns) add(c *Conn, left time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open[c] = struct{}{}
	c.timer = time.AfterFunc(left, func() { _ = c.Close() }) // its user gets an error from the connection
}

func (r *openConns) remove(c *Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.open, c)
	c.timer.Stop()
}

// closeMatching closes the connections whose peer matches.
func (r *openConns) closeMatching(such func(*Peer) bool) {
	var ends []*Conn
	r.mu.Lock()
	for c := range r.open {
		if c.peer != nil && such(c.peer) {
			ends = append(ends, c)
		}
	}
	r.mu.Unlock()
	for _, c := range ends {
		_ = c.Close() // its user gets an error from the connection
	}
}
