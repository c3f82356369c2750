// Package country looks up the country and region of addresses in a database
// that the operator supplies and may replace while it is in use. It must not
// know what visits or rules are, and makes no network requests: addresses that
// are not in the file are unknown.
//
// The file has MaxMind's format (https://maxmind.github.io/MaxMind-DB/), with
// country.iso_code and, optionally, subdivisions[0].iso_code in its records, as
// in GeoLite2-Country, GeoLite2-City, DB-IP's lite editions and others. Some, such as
// GeoIP2 Enterprise and DB-IP's ISP edition, have traits.autonomous_system_number, too. It is
// read into memory rather than mapped, so that overwriting it in place (cp
// rather than mv) does not affect look-ups; while it is still being written, the
// previous data stays active. Nothing needs to be closed: replaced data is
// garbage collected after the last look-up.
package country

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
)

// Config configures a Database.
type Config struct {
	// Path is the file; empty means that there is none and every address is
	// Unknown. If the file does not exist yet, it is loaded when it appears.
	Path string
	// Every is how often the file is checked; 0 means 5 s.
	Every time.Duration
	// Logger logs when a database is loaded or rejected; nil discards.
	Logger *slog.Logger
}

func (c Config) withDefaults() Config {
	if c.Every == 0 {
		c.Every = 5 * time.Second
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c
}

func (c Config) validate() error {
	if c.Every < 0 {
		return fmt.Errorf("country database: interval %s: must be more than 0", c.Every)
	}
	return nil
}

// Database answers from the last valid version of the file. Its methods may be
// called concurrently.
type Database struct {
	config   Config
	current  atomic.Pointer[snapshot] // nil: none loaded yet
	failures atomic.Uint64

	mu   sync.Mutex  // guards reloading and the fields below
	seen os.FileInfo // of the last file that was read, nil: it could not be
	err  error       // the result of the last attempt
}

// Open reads the file if it exists. A missing or broken file is not an error,
// because programs work without one: Status reports it, and Run retries.
func Open(config Config) (*Database, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	d := &Database{config: config}
	d.Reload()
	return d, nil
}

// Run reloads the file when it is replaced, until ctx is done, then returns nil.
func (d *Database) Run(ctx context.Context) error {
	if d.config.Path == "" {
		<-ctx.Done()
		return nil
	}
	repeat.Every(ctx, d.config.Every, func() { d.Reload() })
	return nil
}

// Reload reads the file if its time, size or identity have changed since it was
// last read. If the file is invalid, the previous data stays active.
func (d *Database) Reload() {
	if d.config.Path == "" {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	before := d.err
	info, err := os.Stat(d.config.Path)
	if err != nil {
		d.seen, d.err = nil, fmt.Errorf("country database: %w", err)
	} else if d.seen == nil || !same(info, d.seen) {
		d.seen = nil // a file that cannot be read is tried again: chmod changes neither its time nor its size
		var data []byte
		if data, d.err = read(d.config.Path); d.err == nil {
			d.seen, d.err, before = info, d.load(data), nil
		}
	}
	if d.err != nil && (before == nil || before.Error() != d.err.Error()) {
		d.config.Logger.Error("cannot load country database", "error", d.err)
	}
}

// load makes the database in a file's bytes the current one.
func (d *Database) load(data []byte) error {
	s, err := newSnapshot(data)
	if err != nil {
		return fmt.Errorf("country database %s: %w", d.config.Path, err)
	}
	d.current.Store(s)
	d.config.Logger.Info("country database reloaded", "path", d.config.Path, "type", s.kind, "built", s.built)
	return nil
}

func same(a, b os.FileInfo) bool {
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// read reads a file; it fails if the file is being written.
func read(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("country database: %w", err)
	}
	defer func() { _ = file.Close() }() // it was only read
	before, err := file.Stat()
	if err != nil {
		return nil, fmt.Errorf("country database: %w", err)
	}
	data := make([]byte, before.Size())
	if _, err := io.ReadFull(file, data); err != nil {
		return nil, fmt.Errorf("country database %s: %w", path, err)
	}
	if after, err := file.Stat(); err != nil || !same(before, after) {
		return nil, fmt.Errorf("country database %s: it is still being written", path)
	}
	return data, nil
}

// Lookup returns the place of an address, IPv4 as ::ffff:a.b.c.d. It does not
// wait, and allocates only for places that were not looked up recently.
func (d *Database) Lookup(address [16]byte) Place {
	s := d.current.Load()
	if s == nil {
		return unknown
	}
	place, err := s.lookup(address)
	if err != nil {
		d.failures.Add(1)
		return unknown
	}
	return place
}

// Unknown returns the names of facts that every address lacks: country without a database, asn if it does not have
// the numbers of networks.
func (d *Database) Unknown() []string {
	switch s := d.current.Load(); {
	case s == nil:
		return []string{"country", "asn"}
	case !s.networks:
		return []string{"asn"}
	}
	return nil
}

// Status is the state of the database.
type Status struct {
	Type     string    // the file's database type; empty: no database
	Built    time.Time // when the database was built
	Failures uint64    // look-ups that found broken records, since Open
	Err      error     // why the current file is not active; nil: it is
}

// Status returns the state of the database.
func (d *Database) Status() Status {
	d.mu.Lock()
	defer d.mu.Unlock()
	status := Status{Failures: d.failures.Load(), Err: d.err}
	if s := d.current.Load(); s != nil {
		status.Type, status.Built = s.kind, s.built
	}
	return status
}
