package peer

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"suodi/bench/load"
	"suodi/control/protocol/worker"
)

// Process is a running server.
type Process struct {
	Server Server
	Setup  Setup
	cmd    *exec.Cmd
	stderr tail
	done   chan struct{}
	err    error // once done is closed
	close  sync.Once

	supplier *Process // nil: none
}

// startTimeout is how long a server may take to start: nginx and HAProxy need a while to load
// a million links.
const startTimeout = 2 * time.Minute

// Start starts a server on a core (-1: any) and waits until it answers.
func Start(ctx context.Context, server Server, setup Setup, core int) (*Process, error) {
	if err := os.MkdirAll(setup.Dir, 0o700); err != nil {
		return nil, err
	}
	setup.Links = server.Given(setup.Links)
	if server.supplier != nil {
		return startSupplied(ctx, server, setup, core)
	}
	args, err := server.prepare(setup)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", server.Name, err)
	}
	return start(ctx, server, setup, core, args)
}

// startSupplied starts a server after the edge that supplies it.
func startSupplied(ctx context.Context, server Server, setup Setup, core int) (p *Process, err error) {
	edge := Setup{Dir: filepath.Join(setup.Dir, "supplier"), Links: setup.Links, workerToken: worker.NewToken()}
	if edge.Program, err = server.supplier.Find(); err != nil {
		return nil, fmt.Errorf("%s: %w", server.supplier.Name, err)
	}
	if err := FreeAddresses(&edge.Plain); err != nil {
		return nil, err
	}
	supplier, err := Start(ctx, *server.supplier, edge, -1)
	if err != nil {
		return nil, err
	}
	server.supplier = nil
	setup.workerToken, setup.supplierAddress = edge.workerToken, edge.Plain
	if p, err = Start(ctx, server, setup, core); err != nil {
		supplier.Close()
		return nil, err
	}
	p.supplier = supplier
	return p, nil
}

// Replace starts an edge that takes over this one's connections, and waits until this one has ended.
func (p *Process) Replace(ctx context.Context) (*Process, error) {
	next, err := start(ctx, p.Server, p.Setup, -1, append(slices.Clone(p.cmd.Args[1:]), "--take-over"))
	if err != nil {
		return nil, err
	}
	select {
	case <-p.done:
		err = p.err
	case <-ctx.Done():
		err = ctx.Err()
	case <-time.After(startTimeout):
		err = errors.New("it did not exit in time")
	}
	if err != nil {
		next.Close()
		return nil, fmt.Errorf("%s, which was replaced: %w", p.Server.Name, err)
	}
	return next, nil
}

func start(ctx context.Context, server Server, setup Setup, core int, args []string) (*Process, error) {
	p := &Process{Server: server, Setup: setup, cmd: exec.Command(setup.Program, args...), done: make(chan struct{})}
	p.cmd.Dir = setup.Dir
	p.cmd.Env = append(os.Environ(), "HOME="+setup.Dir, "XDG_CONFIG_HOME="+setup.Dir, "XDG_DATA_HOME="+setup.Dir)
	if core >= 0 {
		p.cmd.Env = append(p.cmd.Env, "GOMAXPROCS=1")
	}
	p.cmd.Stdout, p.cmd.Stderr = &p.stderr, &p.stderr
	if err := startOn(p.cmd, core); err != nil {
		return nil, fmt.Errorf("%s: %w", server.Name, err)
	}
	go func() {
		p.err = p.cmd.Wait()
		close(p.done)
	}()
	if err := p.ready(ctx); err != nil {
		p.Close()
		return nil, fmt.Errorf("%s: %w; output: %s", server.Name, err, p.stderr.String())
	}
	return p, nil
}

// Spawn starts a command. On Linux it is killed when this process ends.
func Spawn(cmd *exec.Cmd) error { return startOn(cmd, -1) }

// ready waits until the server answers visits to its first and its last link correctly.
func (p *Process) ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true, ServerName: Host}}
	client := &http.Client{Transport: transport, Timeout: 5 * time.Second, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}
	addresses := []string{"http://" + p.Setup.Plain}
	if p.Setup.Secure != "" {
		addresses = append(addresses, "https://"+p.Setup.Secure)
	}
	ticker := time.NewTicker(50 * time.Millisecond)
	defer ticker.Stop()
	for {
		var err error
		for _, address := range addresses {
			for _, n := range []uint64{0, p.Setup.Links - 1} {
				err = errors.Join(err, p.visit(ctx, client, address, n))
			}
		}
		if err == nil {
			return nil
		}
		select {
		case <-p.done:
			return fmt.Errorf("it ended: %w", p.err)
		case <-ctx.Done():
			return err
		case <-ticker.C:
		}
	}
}

// visit visits a link and checks the answer.
func (p *Process) visit(ctx context.Context, client *http.Client, address string, n uint64) error {
	slug := string(load.AppendSlug(nil, n))
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address+"/"+slug, nil)
	if err != nil {
		return err
	}
	request.Host = Host
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	if err := response.Body.Close(); err != nil {
		return err
	}
	want := Location + slug
	got := response.Header.Get("Location")
	if response.StatusCode != http.StatusFound || got == "" || !p.Server.Constant && got != want {
		return notReady("%s/%s returned status %d with Location %q", address, slug, response.StatusCode, got)
	}
	return nil
}

// Close stops the server.
func (p *Process) Close() {
	if p.supplier != nil {
		defer p.supplier.Close()
	}
	p.close.Do(func() {
		_ = p.cmd.Process.Signal(os.Interrupt) // it may have exited
		select {
		case <-p.done:
		case <-time.After(3 * time.Second):
			_ = p.cmd.Process.Kill()
			<-p.done
		}
	})
}

// Usage returns the server's use of resources.
func (p *Process) Usage() (Usage, error) {
	select {
	case <-p.done:
		return Usage{}, fmt.Errorf("%s has ended: %w: %s", p.Server.Name, p.err, p.stderr.String())
	default:
	}
	return usageOf(p.cmd.Process.Pid)
}

// UsageOf returns the use of any process and its descendants.
func UsageOf(pid int) (Usage, error) { return usageOf(pid) }

// Private returns the server's resident bytes without those of mapped files, which the
// system can reclaim.
func (p *Process) Private() (uint64, error) { return privateOf(p.cmd.Process.Pid) }

// Usage is the use of resources by a process and its descendants.
type Usage struct {
	CPU    time.Duration // of processor time
	Memory uint64        // resident bytes
}

// tail keeps the last maxTail bytes written to it.
type tail struct {
	mu sync.Mutex
	b  bytes.Buffer
}

const maxTail = 4 << 10

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.b.Write(p)
	if over := t.b.Len() - maxTail; over > 0 {
		t.b.Next(over)
	}
	return len(p), nil
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.TrimSpace(t.b.String())
}
