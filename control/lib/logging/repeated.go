package logging

import (
	"context"
	"log/slog"
	"regexp"
	"strings"
	"sync"
	"time"
)

const (
	// pause is how long a warning or error is not repeated after it was logged.
	pause = time.Minute
	// maxKnown bounds the messages that are remembered. Beyond it all that have the same
	// text count as one, whatever their attributes.
	maxKnown = 1000
)

// repeated logs warnings and errors that repeat themselves once a minute. The second line, a minute
// after the first, has the number of those since then as "times".
//
// Messages are the same if their text and their attributes are, apart from numbers, durations and
// times: a retried operation fails with another file or port each time.
type repeated struct {
	next   slog.Handler
	prefix string // identifies what With and WithGroup added
	known  *known
}

// known are the messages logged within the last minute.
type known struct {
	mu       sync.Mutex
	messages map[string]*repetition
}

// repetition is a message that was logged.
type repetition struct {
	times int         // since then
	last  slog.Record // the last of them
}

func newRepeated(next slog.Handler) slog.Handler {
	return repeated{next: next, known: &known{messages: map[string]*repetition{}}}
}

func (h repeated) Enabled(ctx context.Context, level slog.Level) bool {
	return h.next.Enabled(ctx, level)
}

func (h repeated) WithAttrs(attrs []slog.Attr) slog.Handler {
	var prefix strings.Builder
	prefix.WriteString(h.prefix)
	for _, a := range attrs {
		writeKey(&prefix, a)
	}
	return repeated{h.next.WithAttrs(attrs), prefix.String(), h.known}
}

func (h repeated) WithGroup(name string) slog.Handler {
	return repeated{h.next.WithGroup(name), h.prefix + "\x00" + name, h.known}
}

// Handle logs a record unless it repeats one.
func (h repeated) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelWarn && h.isKnown(r) {
		return nil
	}
	return h.next.Handle(ctx, r)
}

// isKnown counts a record that repeats one. Of others it remembers that they are logged.
func (h repeated) isKnown(r slog.Record) bool {
	k := h.known
	k.mu.Lock()
	defer k.mu.Unlock()
	id := h.prefix + "\x00" + variable.ReplaceAllString(r.Message, "#")
	if len(k.messages) < maxKnown {
		var attrs strings.Builder
		r.Attrs(func(a slog.Attr) bool {
			writeKey(&attrs, a)
			return true
		})
		id += attrs.String()
	}
	if before, found := k.messages[id]; found {
		before.times++
		before.last = r.Clone()
		return true
	}
	k.messages[id] = &repetition{}
	time.AfterFunc(pause, func() { h.summarize(id) })
	return false
}

// summarize logs how often a message was repeated within the last minute, and forgets one that was
// not.
func (h repeated) summarize(id string) {
	k := h.known
	k.mu.Lock()
	s := k.messages[id]
	if s.times == 0 {
		delete(k.messages, id)
		k.mu.Unlock()
		return
	}
	last := s.last
	last.AddAttrs(slog.Int("times", s.times))
	*s = repetition{}
	k.mu.Unlock()
	time.AfterFunc(pause, func() { h.summarize(id) })
	_ = h.next.Handle(context.Background(), last) // as slog does with all errors
}

// variable matches numbers of four digits and more, such as those of files and ports, and durations.
var variable = regexp.MustCompile(`\d{4,}|\b\d+(\.\d+)?(ns|µs|ms|s)\b`)

// writeKey adds what identifies an attribute. The id of a request differs each time.
func writeKey(to *strings.Builder, a slog.Attr) {
	if a.Key == "request" {
		return
	}
	to.WriteString("\x00" + a.Key)
	switch value := a.Value.Resolve(); value.Kind() {
	case slog.KindGroup:
		for _, member := range value.Group() {
			writeKey(to, member)
		}
	case slog.KindString, slog.KindAny, slog.KindBool:
		to.WriteString("=" + variable.ReplaceAllString(value.String(), "#"))
	default: // numbers, durations and times
	}
}
