// Package certfile serves a TLS certificate from files that another program replaces,
// such as an ACME client. It must know nothing of what is served with it.
package certfile

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
)

// DefaultEvery is how often the files are read. They are small.
const DefaultEvery = 10 * time.Second

// File is a certificate and its key.
type File struct {
	certificate, key string
	every            time.Duration
	logger           *slog.Logger
	mu               sync.Mutex // held during load
	last             [2][]byte  // what the files held last, good or bad
	current          atomic.Pointer[tls.Certificate]
}

// load reloads the certificate if the files have changed. If they are invalid,
// the last good certificate stays in use.
func (f *File) load() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	var text [2][]byte
	for i, path := range [2]string{f.certificate, f.key} {
		var err error
		if text[i], err = os.ReadFile(path); err != nil {
			return err
		}
	}
	if bytes.Equal(text[0], f.last[0]) && bytes.Equal(text[1], f.last[1]) {
		return nil
	}
	f.last = text
	pair, err := tls.X509KeyPair(text[0], text[1])
	if err != nil {
		return fmt.Errorf("%s with the key %s: %w", f.certificate, f.key, err)
	}
	f.current.Store(&pair)
	f.logger.Info("API certificate reloaded", "file", f.certificate, "names", pair.Leaf.DNSNames, "until", pair.Leaf.NotAfter)
	return nil
}

// Run reloads changed files until ctx ends.
func (f *File) Run(ctx context.Context) {
	repeat.Every(ctx, f.every, func() {
		if err := f.load(); err != nil {
			f.logger.Error("cannot reload API certificate, keeping the last good one", "error", err)
		}
	})
}

// Reload reads the files immediately.
func (f *File) Reload() error { return f.load() }

// TLS returns the configuration of a listener that serves the certificate.
func (f *File) TLS() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12, NextProtos: []string{"http/1.1"},
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return f.current.Load(), nil },
	}
}

// Open reads the certificate and its key; it fails if they are invalid.
func Open(certificate, key string, every time.Duration, logger *slog.Logger) (*File, error) {
	f := &File{certificate: certificate, key: key, every: every, logger: logger}
	return f, f.load()
}
