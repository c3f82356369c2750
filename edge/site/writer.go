package site

import (
	"bufio"
	"errors"
	"net"
	"net/http"
	"sync/atomic"
)

// writer sends an origin's answer to the visitor.
type writer struct {
	http.ResponseWriter
	transfer *transfer
	isSent   bool         // the final status has been written
	bytes    atomic.Int64 // of the body; a WebSocket is written by another goroutine
}

// Unwrap lets an http.ResponseController flush.
func (w *writer) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// WriteHeader sets headers when the final status is written, since ReverseProxy clears them after each 1xx.
func (w *writer) WriteHeader(status int) {
	if status < http.StatusOK && w.transfer.isHTTP10 { // it would take that for the answer
		return
	}
	if status < http.StatusOK {
		w.transfer.adapt(status, w.Header())
	} else {
		w.isSent = true
		header := w.Header()
		if header["Content-Type"] == nil {
			header["Content-Type"] = nil // net/http would guess one
		}
		if w.transfer.visit.IsLast() || w.transfer.endsConnection() {
			header.Set("Connection", "close")
		}
	}
	w.ResponseWriter.WriteHeader(status)
}

// Write implements io.Writer.
func (w *writer) Write(p []byte) (int, error) {
	n, err := w.ResponseWriter.Write(p)
	w.bytes.Add(int64(n))
	return n, err
}

// Hijack returns the visitor's connection for a WebSocket.
func (w *writer) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffered, err := http.NewResponseController(w.ResponseWriter).Hijack()
	if err != nil {
		return nil, nil, err
	}
	w.isSent = true
	watchdog := &w.transfer.watchdog
	watchdog.watchTunnel(conn)
	return &tunnel{Conn: conn, reader: buffered.Reader, watchdog: watchdog, bytes: &w.bytes}, buffered, nil
}

// tunnel is the visitor's end of a WebSocket. Bytes in either direction show that it is alive.
type tunnel struct {
	net.Conn
	reader   *bufio.Reader // may have read ahead
	watchdog *watchdog
	bytes    *atomic.Int64 // that were written
}

// Read implements net.Conn.
func (t *tunnel) Read(p []byte) (int, error) {
	defer t.watchdog.awaitOrigin()
	if t.reader.Buffered() > 0 {
		return t.reader.Read(p)
	}
	return t.Conn.Read(p)
}

// Write implements net.Conn.
func (t *tunnel) Write(p []byte) (int, error) {
	t.watchdog.awaitVisitor()
	defer t.watchdog.awaitOrigin()
	n, err := t.Conn.Write(p)
	t.bytes.Add(int64(n))
	return n, err
}

// CloseWrite tells the visitor that the origin has ended its side. The visitor then has little time to end the other.
func (t *tunnel) CloseWrite() error {
	t.watchdog.awaitVisitor()
	if half, ok := t.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}
