package edge

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"suodi/edge/answer"
)

// accessLog writes a line for a sample of visits. Visits queue lines
// and never wait: lines that the file cannot take in time are dropped and
// counted.
type accessLog struct {
	name    string
	format  func(*answer.LogLine) []byte
	lines   chan []byte
	dropped atomic.Uint64

	mu     sync.Mutex
	file   *os.File
	buffer *bufio.Writer
	held   uint64 // lines in buffer
}

func openAccessLog(name, format string) (*accessLog, error) {
	if name == "" {
		return nil, nil
	}
	l := &accessLog{name: name, format: asJSON, lines: make(chan []byte, 4096)}
	if format == AccessCombined {
		l.format = asCombined
	}
	return l, l.reopen()
}

// reopen reopens the file by its name.
func (l *accessLog) reopen() error {
	file := os.Stdout
	if l.name != "-" {
		var err error
		if file, err = os.OpenFile(l.name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o640); err != nil {
			return fmt.Errorf("access log: %w", err)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	err := l.close()
	l.file, l.buffer = file, bufio.NewWriterSize(file, 64<<10)
	return err
}

// close writes out what is buffered; mu is held.
func (l *accessLog) close() error {
	if l.file == nil {
		return nil
	}
	err := l.buffer.Flush()
	if err != nil {
		l.dropped.Add(l.held)
	}
	l.held = 0
	if l.name != "-" {
		err = errors.Join(err, l.file.Close())
	}
	l.file = nil
	return err
}

// run writes lines until ctx is done, then the remaining ones.
func (l *accessLog) run(ctx context.Context) {
	flush := time.NewTicker(time.Second)
	defer flush.Stop()
	for {
		select {
		case line := <-l.lines:
			l.write(line)
		case <-flush.C:
			l.flush()
		case <-ctx.Done():
			for len(l.lines) > 0 {
				l.write(<-l.lines)
			}
			l.mu.Lock()
			defer l.mu.Unlock()
			_ = l.close() // lost lines are counted
			return
		}
	}
}

func (l *accessLog) write(line []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(line) > l.buffer.Available() {
		l.empty()
	}
	l.held++
	if _, err := l.buffer.Write(line); err != nil { // the line is longer than the buffer
		l.lose()
	}
}

func (l *accessLog) flush() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.empty()
}

// empty writes out what is buffered; mu is held.
func (l *accessLog) empty() {
	if err := l.buffer.Flush(); err != nil {
		l.lose()
	}
	l.held = 0
}

// lose counts the buffered lines as dropped and resets the buffer, so that
// writing resumes once a full disk has room again. mu is held.
func (l *accessLog) lose() {
	l.dropped.Add(l.held)
	l.held = 0
	l.buffer.Reset(l.file)
}

// Record implements answer.AccessLog.
func (l *accessLog) Record(line *answer.LogLine) {
	select {
	case l.lines <- append(l.format(line), '\n'):
	default:
		l.dropped.Add(1)
	}
}
