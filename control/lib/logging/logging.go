// Package logging creates the loggers of our programs, so that control nodes and edges
// log in the same format.
package logging

import (
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
)

// Levels and Formats are the accepted values of log-level and log-format.
var (
	Levels  = []string{"debug", "info", "warn", "error"}
	Formats = []string{"text", "json"}
)

// New returns a logger that writes to w. Both formats write durations with their unit,
// as in 1.5s. Warnings and errors that repeat themselves are logged once a minute, with
// their number.
func New(w io.Writer, level, format string) (*slog.Logger, error) {
	var least slog.Level
	if !slices.Contains(Levels, level) || least.UnmarshalText([]byte(level)) != nil {
		return nil, fmt.Errorf("log-level %q: must be %s", level, choice(Levels))
	}
	options := &slog.HandlerOptions{Level: least}
	switch format {
	case "text":
		return slog.New(newRepeated(slog.NewTextHandler(w, options))), nil
	case "json":
		options.ReplaceAttr = writeUnits
		return slog.New(newRepeated(slog.NewJSONHandler(w, options))), nil
	}
	return nil, fmt.Errorf("log-format %q: must be %s", format, choice(Formats))
}

// writeUnits writes durations with their unit, as the JSON handler would write
// nanoseconds.
func writeUnits(_ []string, a slog.Attr) slog.Attr {
	if a.Value.Kind() == slog.KindDuration {
		a.Value = slog.StringValue(a.Value.Duration().String())
	}
	return a
}

// choice joins words as in "a, b or c".
func choice(words []string) string {
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " or " + words[last]
}
