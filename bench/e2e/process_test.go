package e2e_test

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"suodi/bench/peer"
)

// patience is how long tests wait for an expected event. It is long because machines that run tests are
// busy; no test waits for it to elapse.
const patience = 2 * time.Minute

// patient are environment variables for all nodes and edges that tests start, also through other
// programs; flags take precedence. Tests share processors with other programs: with the defaults, slow
// answers alone would depose leaders and refuse visits.
var patient = map[string]string{"SUODI_HEARTBEAT": "1s", "SUODI_EDGE_LEASE_WAIT": "30s"}

func TestMain(m *testing.M) {
	for name, value := range patient {
		if err := os.Setenv(name, value); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
	code := m.Run()
	for _, b := range []*binaries{&watched, &plain} {
		if b.dir == "" || b.dir == os.Getenv(programs) {
			continue
		}
		if err := os.RemoveAll(b.dir); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

// programs names the environment variable with the folder of programs to test, as make build makes
// them, instead of building others.
const programs = "SUODI_PROGRAMS"

// binaries are programs that the first test that needs them builds.
type binaries struct {
	once sync.Once
	dir  string
	err  error
}

// watched are our programs built like the tests, so that the race detector covers them. plain are the
// servers without it, which need a third of the processor time.
//
// Tests with much concurrency start watched programs: load, faults and restarts under load, changes
// during visits. They are also the default. Tests that do one thing after another, such as those of
// the manual's commands, files, certificates and refusals, run code that others cover with the race
// detector, and start plain programs.
var watched, plain binaries

// builder is program or plainProgram.
type builder func(t *testing.T, name string) string

// program returns the path of one of our programs, built like the tests.
func program(t *testing.T, name string) string {
	t.Helper()
	return filepath.Join(watched.build(t, raceDetector, "suodi/control/cmd/suodi", "suodi/edge/cmd/suodi-edge", "suodi/bench/cmd/suodi-bench"), name)
}

// plainProgram returns the path of a server without the race detector.
func plainProgram(t *testing.T, name string) string {
	t.Helper()
	return filepath.Join(plain.build(t, false, "suodi/control/cmd/suodi", "suodi/edge/cmd/suodi-edge"), name)
}

// measuringProgram returns the path of suodi-bench for tests of its measurements. It finds servers
// without the race detector in its folder, which would make measurements slow.
func measuringProgram(t *testing.T) string {
	t.Helper()
	self := program(t, "suodi-bench")
	path := plainProgram(t, "suodi-bench")
	if err := os.Link(self, path); err != nil && !errors.Is(err, fs.ErrExist) {
		t.Fatal(err)
	}
	return path
}

// build builds programs once and returns their folder.
func (b *binaries) build(t *testing.T, race bool, packages ...string) string {
	t.Helper()
	b.once.Do(func() {
		if b.dir = os.Getenv(programs); b.dir != "" {
			return
		}
		//nolint:usetesting // the programs are used by later tests, too
		b.dir, b.err = os.MkdirTemp("", "suodi-bench-*")
		if b.err != nil {
			return
		}
		// Profile-guided optimization (make pgo) and debug information would make the build slow.
		arguments := []string{"build", "-pgo=off", "-o", b.dir}
		if race {
			arguments = append(arguments, "-race", "-ldflags=-s -w -linkmode=internal")
		} else {
			arguments = append(arguments, "-gcflags=all=-dwarf=false", "-ldflags=-s -w")
		}
		cmd := exec.Command("go", append(arguments, packages...)...)
		if !race {
			cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // like make build, to share its build cache
		}
		if out, err := cmd.CombinedOutput(); err != nil {
			b.err = fmt.Errorf("%w\n%s", err, out)
		}
	})
	if b.err != nil {
		t.Fatalf("build: %v", b.err)
	}
	return b.dir
}

// process is a program started by a test.
type process struct {
	t     *testing.T
	name  string
	cmd   *exec.Cmd
	ready chan string // receives the line with its address
	done  chan struct{}
	err   error // of the process, once done is closed

	mu     sync.Mutex
	stderr bytes.Buffer
}

// launch starts a program and waits until it reports that it listens. The program is killed at the end
// of the test, which fails if the program reported a race or a panic.
func launch(t *testing.T, env []string, path string, args ...string) *process {
	t.Helper()
	p := &process{t: t, name: filepath.Base(path), cmd: exec.Command(path, args...), ready: make(chan string, 1), done: make(chan struct{})}
	p.cmd.Env = append(os.Environ(), env...)
	tie(p.cmd)
	stdout, err := p.cmd.StdoutPipe()
	must(t, err)
	p.cmd.Stderr = p
	must(t, p.cmd.Start())
	go func() {
		defer close(p.done)
		lines := bufio.NewScanner(stdout)
		for lines.Scan() {
			if strings.Contains(lines.Text(), "listening") {
				p.ready <- lines.Text()
			}
		}
		p.err = p.cmd.Wait()
	}()
	t.Cleanup(p.end)
	select {
	case <-p.ready:
	case <-p.done:
		t.Fatalf("%s exited at its start: %v\n%s", p.name, p.err, p.log())
	case <-time.After(patience):
		t.Fatalf("%s does not start\n%s", p.name, p.log())
	}
	return p
}

// Write collects the process's standard error.
func (p *process) Write(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stderr.Write(b)
}

func (p *process) log() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stderr.String()
}

// end kills the process and checks its output for races and panics.
func (p *process) end() {
	p.kill()
	for _, bad := range []string{"DATA RACE", "panic"} {
		if strings.Contains(p.log(), bad) {
			p.t.Errorf("%s reported a %s:\n%s", p.name, bad, p.log())
			return
		}
	}
	if p.t.Failed() {
		p.t.Logf("output of %s:\n%s", p.name, p.log())
	}
}

// signal sends a signal to the process.
func (p *process) signal(s syscall.Signal) {
	p.t.Helper()
	if err := p.cmd.Process.Signal(s); err != nil {
		p.t.Errorf("%s to %s: %v", s, p.name, err)
	}
}

// kill kills the process with SIGKILL.
func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may have exited
	<-p.done
}

// exit waits until the process exits and returns its exit code.
func (p *process) exit() int {
	p.t.Helper()
	select {
	case <-p.done:
	case <-time.After(patience):
		p.t.Fatalf("%s does not end\n%s", p.name, p.log())
	}
	return p.cmd.ProcessState.ExitCode()
}

// freeAddress returns a loopback address that nothing listens on.
func freeAddress(t *testing.T) (address string) {
	t.Helper()
	must(t, peer.FreeAddresses(&address))
	return address
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// launchTool runs a program to its end and returns its error and output if it failed.
func launchTool(t *testing.T, env []string, path string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), path, args...)
	cmd.Env = append(os.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Sprintf("%v: %s", err, out)
	}
	return ""
}
