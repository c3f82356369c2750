// Package failpoint lets a program fail on purpose at named points, so that tests
// of whole processes can check the effects of a crash at the worst moment. The
// points are calls of a function that is nil unless failures are configured, so
// they normally cost one comparison. It must know nothing of the code that
// contains points.
//
// Failures are configured by a text such as
//
//	commit state=kill@7;rename segment=error
//
// a list, separated by semicolons, of a point's name, its action, and
// optionally on which pass it triggers (default 1). Each triggers once:
//
//	kill        the process ends immediately, as by kill -9
//	panic       it panics
//	error       the step fails with ErrInjected
//	sleep:1s    the step takes so much longer
package failpoint

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Environment variables of programs, only for tests.
const (
	Env      = "SUODI_FAILPOINTS"
	ClockEnv = "SUODI_CLOCK_STEP" // how far a control node's clock is ahead: see Clock
)

// ErrInjected is the error that the action "error" returns.
var ErrInjected = errors.New("failpoint")

// point is one configured failure.
type point struct {
	remaining int // passes until it triggers
	action    func() error
}

// Parse reads the text. The function it returns must be called at every point
// with its name; nil: no failures are configured. It is safe for concurrent
// use.
func Parse(text string) (step func(name string) error, err error) {
	if text == "" {
		return nil, nil
	}
	points := map[string]*point{}
	for item := range strings.SplitSeq(text, ";") {
		name, what, found := strings.Cut(strings.TrimSpace(item), "=")
		if !found || name == "" {
			return nil, fmt.Errorf("failpoint %q: must be NAME=ACTION or NAME=ACTION@PASSING", item)
		}
		p := &point{remaining: 1}
		what, passing, counted := strings.Cut(what, "@")
		if counted {
			if p.remaining, err = strconv.Atoi(passing); err != nil || p.remaining < 1 {
				return nil, fmt.Errorf("failpoint %q: passing %q: must be a number, 1 or more", name, passing)
			}
		}
		if p.action, err = parseAction(name, what); err != nil {
			return nil, err
		}
		points[name] = p
	}
	var mu sync.Mutex
	return func(name string) error {
		mu.Lock()
		p := points[name]
		if p != nil {
			p.remaining--
		}
		due := p != nil && p.remaining == 0
		mu.Unlock()
		if !due {
			return nil
		}
		_, _ = fmt.Fprintf(os.Stderr, "failpoint: %s\n", name) // for readers of the log
		return p.action()
	}, nil
}

func parseAction(name, what string) (func() error, error) {
	verb, argument, _ := strings.Cut(what, ":")
	switch verb {
	case "kill":
		return kill, nil
	case "panic":
		return func() error { panic("failpoint: " + name) }, nil
	case "error":
		return func() error { return fmt.Errorf("%w: %s", ErrInjected, name) }, nil
	case "sleep":
		d, err := time.ParseDuration(argument)
		if err != nil || d < 0 {
			return nil, fmt.Errorf("failpoint %q: sleep:%q: must be a duration such as sleep:1s", name, argument)
		}
		return func() error { time.Sleep(d); return nil }, nil
	}
	return nil, fmt.Errorf("failpoint %q: action %q: must be kill, panic, error or sleep:DURATION", name, what)
}

// kill ends the process immediately, without any cleanup.
func kill() error {
	self, err := os.FindProcess(os.Getpid())
	if err == nil {
		err = self.Kill()
	}
	if err != nil {
		return err
	}
	select {}
}
