package chaos

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// process is a program on a host, with a data folder that survives its restarts. One
// goroutine at a time calls its methods, except health, name and probe.
type process struct {
	kit     *kit
	host    string
	id      string // of a control node in the cluster: the host's name until it is replaced
	program string
	args    []string
	env     []string // for every start
	dir     string   // its data
	visits  outage   // of an edge

	mu           sync.Mutex
	run          *execution // nil: not running
	activeFaults int
	// endedFaults counts faults that have ended. A visit is checked when it began and
	// ended at the same count without an active fault.
	endedFaults int
}

// execution is one run of a process.
type execution struct {
	cmd      *exec.Cmd
	ready    chan struct{} // closed when it listens
	done     chan struct{} // closed when it has ended
	err      error         // once done is closed
	expected bool          // it may exit
	output   string        // the log's path
}

// start starts the program with extra environment variables and waits until it listens.
func (p *process) start(env ...string) error { return p.await(p.launch(env)) }

// await waits until the program that launch started listens.
func (p *process) await(e *execution, err error) error {
	if err != nil {
		return err
	}
	select {
	case <-e.ready:
		return nil
	case <-e.done:
		return fmt.Errorf("%s exited during startup: %w: %s", p.host, e.err, tail(e.output))
	case <-time.After(recovery):
		return fmt.Errorf("%s did not start listening within %s: %s", p.host, recovery, tail(e.output))
	}
}

// launch starts the program with extra environment variables and flags.
func (p *process) launch(env []string, flags ...string) (*execution, error) {
	p.kit.starts.Add(1)
	path := filepath.Join(p.kit.config.Dir, fmt.Sprintf("%s-%d.log", p.host, p.kit.starts.Load()))
	output, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	e := &execution{
		cmd: p.kit.network.in(p.host, p.program, slices.Concat(p.args, probeArgs(p.host), flags)...), output: path,
		ready: make(chan struct{}), done: make(chan struct{}),
	}
	tie(e.cmd)
	e.cmd.Env = append(append(os.Environ(), p.env...), env...)
	e.cmd.Stderr = output
	stdout, err := e.cmd.StdoutPipe()
	if err == nil {
		err = e.cmd.Start()
	}
	if err != nil {
		return nil, errors.Join(err, output.Close())
	}
	p.mu.Lock()
	p.run = e
	p.mu.Unlock()
	p.kit.diary.note(p.host, fmt.Sprintf("started (%s) %s", filepath.Base(path), strings.Join(slices.Concat(env, flags), " ")))
	p.kit.goroutines.Go(func() {
		defer func() { _ = output.Close() }() // the process wrote it, not this file handle
		listening := false
		for lines := bufio.NewScanner(stdout); lines.Scan(); {
			if !listening && strings.Contains(lines.Text(), "listening") {
				listening = true
				close(e.ready)
			}
		}
		e.err = e.cmd.Wait()
		p.mu.Lock()
		expected := e.expected
		p.mu.Unlock()
		p.kit.diary.note(p.host, fmt.Sprintf("ended (%s): %v", filepath.Base(path), e.err))
		close(e.done)
		if !expected {
			p.kit.violated("processes exit only because of faults", "%s ended: %v: %s", p.host, e.err, tail(path))
		}
		for _, bad := range []string{"DATA RACE", "panic:", "fatal error:"} {
			if text, _ := os.ReadFile(path); strings.Contains(string(text), bad) && !strings.Contains(string(text), "failpoint") {
				p.kit.violated("no process reports a race or a panic", "%s, see %s", p.host, path)
				break
			}
		}
	})
	return e, nil
}

// expect declares that the program may exit from now on, and returns its run.
func (p *process) expect() *execution {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.run != nil {
		p.run.expected = true
	}
	return p.run
}

// kill kills it with SIGKILL.
func (p *process) kill() {
	if e := p.expect(); e != nil {
		_ = e.cmd.Process.Kill() // it may have ended
		<-e.done
	}
	p.mu.Lock()
	p.run = nil
	p.mu.Unlock()
}

// term stops it with SIGTERM.
func (p *process) term() error {
	e := p.expect()
	if e == nil {
		return nil
	}
	_ = e.cmd.Process.Signal(syscall.SIGTERM) // it may have ended
	select {
	case <-e.done:
	case <-time.After(recovery):
		p.kill()
		return fmt.Errorf("%s did not exit within %s of SIGTERM", p.host, recovery)
	}
	p.mu.Lock()
	p.run = nil
	p.mu.Unlock()
	if e.err != nil {
		return fmt.Errorf("%s exited with an error after SIGTERM: %w: %s", p.host, e.err, tail(e.output))
	}
	return nil
}

// signal sends it SIGSTOP or SIGCONT.
func (p *process) signal(s syscall.Signal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.run != nil {
		p.kit.diary.note(p.host, "received a signal: "+s.String())
		_ = p.run.cmd.Process.Signal(s) // it may have ended
	}
}

// beginFault records that a fault affects the process, endFault that it has ended.
func (p *process) beginFault() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.activeFaults++
}

func (p *process) endFault() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.activeFaults--
	p.endedFaults++
}

// health returns how many faults have ended, and whether none is active.
func (p *process) health() (count int, well bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.endedFaults, p.activeFaults == 0
}

// name returns the id by which the cluster knows the process.
func (p *process) name() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return cmp.Or(p.id, p.host)
}

// tail returns the end of a log.
func tail(path string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		return err.Error()
	}
	const most = 2000
	if len(text) > most {
		text = text[len(text)-most:]
	}
	return strings.TrimSpace(string(text))
}
