package raftstore

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// raftLogger forwards the Raft library's log messages to slog. The library is
// chatty: its info becomes debug.
type raftLogger struct {
	to   *slog.Logger
	name string
	args []any
	// quiet makes warnings debug, for elections that are expected. Shared by
	// all loggers derived from one.
	quiet *atomic.Bool
}

func newRaftLogger(to *slog.Logger) *raftLogger {
	return &raftLogger{to: to.With("component", "raft"), quiet: new(atomic.Bool)}
}

func (l *raftLogger) level(level hclog.Level) slog.Level {
	switch {
	case level >= hclog.Error:
		return slog.LevelError
	case level == hclog.Warn && !l.quiet.Load():
		return slog.LevelWarn
	default:
		return slog.LevelDebug
	}
}

// peerFailures are the library's messages about a node that it cannot reach. It retries, and the cluster's
// status names the node. The library offers nothing but the text to tell them by.
var peerFailures = []string{
	"failed to heartbeat to", "failed to appendEntries to", "failed to pipeline appendEntries",
	"failed to start pipeline replication to", "failed to make requestVote RPC",
	"failed to decode incoming command", "failed to flush response",
}

// severity returns the level that a message of the library deserves: errors are for this node's own failures.
func severity(level hclog.Level, msg string, args []any) hclog.Level {
	switch {
	case msg == "failed to get log" && slices.Contains(args, any(raft.ErrLogNotFound)):
		return hclog.Debug // a follower needs entries that were truncated, and gets a snapshot instead
	case msg == "peer has newer term, stopping replication":
		return hclog.Info // another node was elected, as after every hand-over
	case slices.Contains(peerFailures, msg):
		return min(level, hclog.Warn)
	default:
		return level
	}
}

func (l *raftLogger) Log(level hclog.Level, msg string, args ...any) {
	ctx, to := context.Background(), l.level(severity(level, msg, args))
	if !l.to.Enabled(ctx, to) {
		return
	}
	for i, a := range args {
		switch a := a.(type) {
		case hclog.Format: // a format string and its arguments
			if len(a) > 0 {
				args[i] = fmt.Sprintf(fmt.Sprint(a[0]), a[1:]...)
			}
		case fmt.Stringer:
			args[i] = a.String()
		}
	}
	l.to.Log(ctx, to, msg, args...) //nolint:sloglint // the message is the library's
}

func (l *raftLogger) Trace(msg string, args ...any) { l.Log(hclog.Trace, msg, args...) }
func (l *raftLogger) Debug(msg string, args ...any) { l.Log(hclog.Debug, msg, args...) }
func (l *raftLogger) Info(msg string, args ...any)  { l.Log(hclog.Info, msg, args...) }
func (l *raftLogger) Warn(msg string, args ...any)  { l.Log(hclog.Warn, msg, args...) }
func (l *raftLogger) Error(msg string, args ...any) { l.Log(hclog.Error, msg, args...) }

func (l *raftLogger) enabled(level hclog.Level) bool {
	return l.to.Enabled(context.Background(), l.level(level))
}

func (l *raftLogger) IsTrace() bool { return l.enabled(hclog.Trace) }
func (l *raftLogger) IsDebug() bool { return l.enabled(hclog.Debug) }
func (l *raftLogger) IsInfo() bool  { return l.enabled(hclog.Info) }
func (l *raftLogger) IsWarn() bool  { return l.enabled(hclog.Warn) }
func (l *raftLogger) IsError() bool { return l.enabled(hclog.Error) }

func (l *raftLogger) ImpliedArgs() []any { return l.args }
func (l *raftLogger) Name() string       { return l.name }

func (l *raftLogger) With(args ...any) hclog.Logger {
	return &raftLogger{to: l.to.With(args...), name: l.name, args: append(l.args[:len(l.args):len(l.args)], args...), quiet: l.quiet}
}

func (l *raftLogger) Named(name string) hclog.Logger { return l.ResetNamed(name) }

func (l *raftLogger) ResetNamed(name string) hclog.Logger {
	return &raftLogger{to: l.to, name: name, args: l.args, quiet: l.quiet}
}

func (l *raftLogger) SetLevel(hclog.Level)  {}
func (l *raftLogger) GetLevel() hclog.Level { return hclog.NoLevel }
func (l *raftLogger) Write(b []byte) (int, error) {
	l.Debug(strings.TrimSpace(string(b)))
	return len(b), nil
}

func (l *raftLogger) StandardLogger(*hclog.StandardLoggerOptions) *log.Logger {
	return log.New(l, "", 0)
}

func (l *raftLogger) StandardWriter(*hclog.StandardLoggerOptions) io.Writer { return l }

// pebbleLogger forwards Pebble's log messages to slog.
type pebbleLogger struct {
	to   *slog.Logger
	halt func(error) // stops the store for good; nil: there is none
	// started is closed when halt may be called.
	started <-chan struct{}
}

// canHalt reports whether there is a running store.
func (l pebbleLogger) canHalt() bool {
	select {
	case <-l.started:
		return l.halt != nil
	default:
		return false
	}
}

func (l pebbleLogger) Infof(format string, args ...any) {
	if l.to.Enabled(context.Background(), slog.LevelDebug) {
		l.to.Debug("pebble", "message", fmt.Sprintf(format, args...))
	}
}

func (l pebbleLogger) Errorf(format string, args ...any) {
	l.to.Error("pebble", "message", fmt.Sprintf(format, args...))
}

// Fatalf halts the store: Pebble calls it when it cannot continue, as without its files, and
// expects the process to end. It does not return, so that nothing else happens in the calling
// goroutine. Nothing is lost, since the Raft log has every entry.
func (l pebbleLogger) Fatalf(format string, args ...any) {
	message := fmt.Sprintf(format, args...)
	if !l.canHalt() {
		panic("raftstore: pebble failed fatally: " + message)
	}
	l.halt(fmt.Errorf("pebble: %s", message))
	select {}
}

// damaged halts the store when Pebble has met a damaged block. The read that met it fails.
func (l pebbleLogger) damaged(info pebble.DataCorruptionInfo) {
	if l.canHalt() {
		l.halt(&DamageError{Path: info.Path, Err: info.Details})
	}
}

// background handles failed flushes and compactions, which Pebble retries.
func (l pebbleLogger) background(err error) {
	if isBroken(err) && l.canHalt() {
		l.halt(fmt.Errorf("write state: %w", err))
		return
	}
	l.to.Error("cannot write state, retrying", "error", err)
}
