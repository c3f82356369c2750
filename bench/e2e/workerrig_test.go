package e2e_test

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"suodi/control/lib/await"
)

// module is the edge for workers, which the first test that needs it builds.
var module struct {
	once sync.Once
	err  error
}

func workerModule(t *testing.T) string {
	t.Helper()
	path := plainProgram(t, "suodi-edge.wasm")
	module.once.Do(func() {
		if out, err := exec.Command(filepath.Join("..", "..", ".ci", "worker"), path).CombinedOutput(); err != nil {
			module.err = fmt.Errorf("%w\n%s", err, out)
		}
	})
	must(t, module.err)
	return path
}

// workerd returns the path of the program itself: npm's command would leave it running when it is killed.
func workerd(t *testing.T) string {
	t.Helper()
	system := runtime.GOOS + "-" + strings.TrimPrefix(runtime.GOARCH, "amd")
	path, err := filepath.Abs(filepath.Join("testdata/workerd/node_modules/@cloudflare/workerd-"+system, "bin/workerd"))
	must(t, err)
	return path
}

// runtimes have the command that serves a worker's folder.
var runtimes = map[string]func(t *testing.T, folder string) []string{
	"workerd": func(t *testing.T, folder string) []string {
		t.Helper()
		return []string{workerd(t), "serve", filepath.Join(folder, "workerd.capnp")}
	},
	"node": func(_ *testing.T, folder string) []string {
		return []string{"node", filepath.Join(folder, "serve.mjs")}
	},
}

// buildWorker builds a worker as its users do, and returns its folder and its address.
func (c *cluster) buildWorker(t *testing.T, name string, flags ...string) (folder, address string) {
	t.Helper()
	folder, address = filepath.Join(t.TempDir(), "worker"), freeAddress(t)
	args := []string{
		"worker",
		"build",
		"--to",
		folder,
		"--name",
		name,
		"--listen",
		address,
		"--module",
		workerModule(t),
	}
	env := []string{"SUODI_ADDR=" + c.api, "SUODI_TOKEN=" + token}
	if failure := launchTool(t, env, plainProgram(t, "suodi"), append(args, flags...)...); failure != "" {
		t.Fatal(failure)
	}
	return folder, address
}

// startWorker starts a worker that is named after its runtime.
func (c *cluster) startWorker(t *testing.T, runtimeName string, flags ...string) door {
	t.Helper()
	folder, address := c.buildWorker(t, runtimeName, flags...)
	command := runtimes[runtimeName](t, folder)
	startServer(t, address, command[0], command[1:]...)
	return door{t, address}
}

// door is where an edge or a worker takes visits.
type door struct {
	t       *testing.T
	address string
}

// rawVisit is a request that is sent as it is.
type rawVisit struct {
	method, host, target string
	headers              []string // lines
	body                 string
}

func visitTo(path string) rawVisit {
	return rawVisit{method: http.MethodGet, host: domain, target: path, headers: []string{"User-Agent: " + browser}}
}

func (v rawVisit) String() string {
	lines := append([]string{v.method + " " + v.target + " HTTP/1.1", "Host: " + v.host}, v.headers...)
	if v.body != "" {
		lines = append(lines, fmt.Sprint("Content-Length: ", len(v.body)))
	}
	return strings.Join(lines, "\r\n") + "\r\n\r\n" + v.body
}

// try makes a visit on a connection of its own.
func (d door) try(v rawVisit) reply {
	conn, err := net.DialTimeout("tcp", d.address, patience)
	if err != nil {
		return reply{err: err}
	}
	defer func() { _ = conn.Close() }() // the answer has been read
	if err := conn.SetDeadline(time.Now().Add(patience)); err != nil {
		return reply{err: err}
	}
	if _, err := io.WriteString(conn, v.String()); err != nil {
		return reply{err: err}
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), &http.Request{Method: v.method})
	if err != nil {
		return reply{err: err}
	}
	defer func() { _ = response.Body.Close() }() // likewise
	body, err := io.ReadAll(response.Body)
	return reply{status: response.StatusCode, header: response.Header, body: string(body), err: err}
}

// ask repeats a visit while it is answered with 503: on a busy machine a worker takes a slow edge for a lost one.
func (d door) ask(v rawVisit) (r reply) {
	d.t.Helper()
	await.Until(d.t, v.target+" is answered", func() bool {
		r = d.try(v)
		must(d.t, r.err)
		return r.status != http.StatusServiceUnavailable
	})
	return r
}

// outcome returns the status of an answer, and its Location if it has one.
func (r reply) outcome() string {
	return strings.TrimSpace(fmt.Sprint(r.status, " ", r.header.Get("Location")))
}

// await waits until a path has an outcome.
func (d door) await(path, outcome string) {
	d.t.Helper()
	await.Until(d.t, path+" answers "+outcome, func() bool { return d.try(visitTo(path)).outcome() == outcome })
}

// tap stands between a worker and its edge. It keeps what the worker is sent, and can spoil it.
type tap struct {
	url string

	mu       sync.Mutex
	asked    map[string]int // by the path's segment after /.worker/
	supplied []byte         // all but the answers to visits that were handed on
	spoil    spoiler
}

// spoiler returns what is sent in place of an edge's answer.
type spoiler func(request *http.Request, answer []byte) []byte

func newTap(t *testing.T, edge string) *tap {
	t.Helper()
	p := &tap{asked: map[string]int{}}
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: edge})
	proxy.ModifyResponse = p.modify
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	p.url = server.URL
	return p
}

func (p *tap) modify(response *http.Response) error {
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	kind, _, _ := strings.Cut(strings.TrimPrefix(response.Request.URL.Path, "/.worker/"), "/")
	p.mu.Lock()
	p.asked[kind]++
	if kind != "visit" {
		p.supplied = append(p.supplied, body...)
	}
	spoil := p.spoil
	p.mu.Unlock()
	if spoil != nil {
		body = spoil(response.Request, body)
	}
	err = response.Body.Close()
	response.Body = io.NopCloser(bytes.NewReader(body))
	response.Header.Set("Content-Length", fmt.Sprint(len(body)))
	return err
}

func (p *tap) setSpoiler(spoil spoiler) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.spoil = spoil
}

func (p *tap) count(kind string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.asked[kind]
}

func (p *tap) hasSupplied(text string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return bytes.Contains(p.supplied, []byte(text))
}

// pushRules puts rules in force for all links, or else only for those that name them.
func (c *cluster) pushRules(name, rules string, isForAll bool) {
	c.t.Helper()
	path := "/v1/filters/" + name + "?promote=all&forecast=0"
	if !isForAll {
		path += "&chain=no"
	}
	text := source{"application/yaml", "name: " + name + "\nrules:\n" + rules}
	c.want(http.StatusCreated, c.call(http.MethodPost, path+"&wait=edges", text, nil))
}
