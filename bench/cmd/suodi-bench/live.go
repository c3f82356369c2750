package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"golang.org/x/term"

	"suodi/bench"
	"suodi/bench/load"
)

// live shows the progress of a run: on a terminal in one line that is updated, elsewhere in a
// new line every few seconds. Errors of writing it are ignored.
type live struct {
	to       io.Writer
	terminal bool
	what     string    // the current step
	said     time.Time // when the last line was written
}

// liveEvery is the interval between lines without a terminal.
const liveEvery = 5 * time.Second

func newLive(to io.Writer) *live {
	f, ok := to.(*os.File)
	return &live{to: to, terminal: ok && term.IsTerminal(int(f.Fd())), said: time.Now()}
}

// begin starts a step that shows progress.
func (l *live) begin(format string, args ...any) {
	l.what = fmt.Sprintf(format, args...)
	if !l.terminal {
		_, _ = fmt.Fprintln(l.to, l.what)
	}
	l.said = time.Now()
}

// note shows a step without progress.
func (l *live) note(what string) {
	if l.terminal {
		what = erase + what
	} else {
		what += "\n"
	}
	_, _ = fmt.Fprint(l.to, what)
}

// section shows a step and uses its name for the progress that follows.
func (l *live) section(what string) {
	l.note(what)
	l.what = what
}

// show shows the progress.
func (l *live) show(p load.Progress) { l.showWith(p, "") }

// showChurn shows the progress while links change.
func (l *live) showChurn(p bench.ChurnProgress) {
	if p.Memory == 0 { // the changes have not begun
		l.show(p.Progress)
		return
	}
	l.showWith(p.Progress, fmt.Sprintf("  lag %v  folds %d  %d MiB  wrong %d of %d", p.Lag.Round(100*time.Microsecond), p.Folds, p.Memory>>20, p.Wrong, p.Checked))
}

// showWith shows the progress followed by more.
func (l *live) showWith(p load.Progress, more string) {
	phase := ""
	if p.Warming {
		phase = " (warming up)"
	}
	decimals := 0
	if p.Total < 5*time.Second {
		decimals = 1
	}
	elapsed := fmt.Sprintf("%.*f of %.*f s", decimals, p.Elapsed.Seconds(), decimals, p.Total.Seconds())
	figures := fmt.Sprintf("%s%s  %s/s  p50 %s  p99 %s  failed %d", elapsed, phase,
		thousands(p.Rate), micros(p.P50), micros(p.P99), p.Failed) + more
	if !l.terminal {
		if time.Since(l.said) >= max(liveEvery, p.Total/120) {
			l.said = time.Now()
			_, _ = fmt.Fprintf(l.to, "%s: %s\n", l.what, figures)
		}
		return
	}
	full := int(barCells * p.Elapsed / max(p.Total, 1))
	_, _ = fmt.Fprintf(l.to, "%s%s [%s%s] %s", erase, l.what, strings.Repeat("#", full), strings.Repeat(".", barCells-full), figures)
}

// clear removes the line.
func (l *live) clear() {
	if l.terminal {
		_, _ = fmt.Fprint(l.to, erase)
	}
}

func thousands(v float64) string {
	if v >= 10_000 {
		return fmt.Sprintf("%.1fk", v/1000)
	}
	return fmt.Sprintf("%.0f", v)
}

func micros(v float64) string {
	return (time.Duration(v) * time.Microsecond).String()
}
