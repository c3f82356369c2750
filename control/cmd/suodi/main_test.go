package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"suodi/control"
	"suodi/control/client"
)

// quickRace keeps programs built with the race detector from sleeping for a
// second when they exit.
const quickRace = "atexit_sleep_ms=10"

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"suodi": main, "suodi-edge": fakeEdge})
}

// fakeEdge stands in for the edge's program. FAKE_EDGE makes it fail at once,
// or ignore SIGTERM.
func fakeEdge() {
	flags := flag.NewFlagSet("suodi-edge", flag.ExitOnError)
	listen := flags.String("listen", "", "")
	admin := flags.String("admin", "", "")
	for _, name := range []string{"config", "data", "upstream", "id", "log-level"} {
		flags.Func(name, "", func(text string) error {
			fmt.Fprintf(os.Stderr, "%s is %s\n", name, text)
			return nil
		})
	}
	flags.Bool("go-filters", false, "")
	flags.String("private-origins", "", "")
	_ = flags.Parse(os.Args[1:]) // exits on an error
	if os.Getenv("FAKE_EDGE") == "fail" {
		fmt.Fprintln(os.Stderr, "the disk is on fire")
		os.Exit(7)
	}
	l, err := net.Listen("tcp", *admin)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGHUP)
	http.HandleFunc("/readyz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("/die", func(http.ResponseWriter, *http.Request) { os.Exit(3) })
	http.HandleFunc("/hold", func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	})
	go func() { _ = http.Serve(l, nil) }()
	fmt.Printf("suodi-edge: listening edge=%s admin=%s\n", *listen, l.Addr())
	for s := range signals {
		if s == syscall.SIGHUP {
			fmt.Fprintln(os.Stderr, "asked to read files again")
			continue
		}
		fmt.Fprintln(os.Stderr, "asked to stop")
		if os.Getenv("FAKE_EDGE") != "stubborn" {
			return
		}
	}
}

// openControl starts a control plane in this process.
func openControl(t testing.TB, dir string) *control.Server {
	t.Helper()
	server, err := control.Open(context.Background(), control.Config{
		ForecastPatience: time.Hour, // With the race detector, on a busy machine, a forecast can take minutes.

		Dir: dir, API: "127.0.0.1:0", Feed: "127.0.0.1:0", Raft: "127.0.0.1:0", BaseURL: "http://s.example",
	})
	if err != nil {
		t.Fatal(err)
	}
	return server
}

// wrapper is the suodi that scripts run. It uses the build with the race detector only for
// concurrent commands: starting that takes four times as long, and scripts run suodi some
// 650 times.
const wrapper = `#!/bin/sh
case "$1 $2 " in
apply\ *|import\ *|link\ edit\ *|serve\ *|dev\ *) exec '%s' "$@" ;;
esac
exec '%s' "$@"
`

// buildWrapper writes the wrapper and returns its folder. The build with the race detector is
// the test binary.
func buildWrapper(t *testing.T, watched string) string {
	t.Helper()
	dir := t.TempDir()
	plain := filepath.Join(dir, "plain")
	cmd := exec.Command("go", "build", "-gcflags=all=-dwarf=false", "-ldflags=-s -w", "-o", plain, ".")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // like make build, to share its build cache
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}
	if err := os.WriteFile(filepath.Join(dir, "suodi"), fmt.Appendf(nil, wrapper, watched, plain), 0o700); err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestClusterScript runs every script against its own control plane.
func TestClusterScript(t *testing.T) {
	program, err := exec.LookPath("suodi")
	if err != nil {
		t.Fatal(err)
	}
	folder := buildWrapper(t, program)
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(env *testscript.Env) error {
			env.Setenv("PATH", folder+string(filepath.ListSeparator)+env.Getenv("PATH"))
			server := openControl(t, filepath.Join(env.Cd, ".control"))
			env.Defer(func() {
				if err := server.Close(); err != nil {
					t.Error(err)
				}
			})
			wasm, err := filepath.Abs("../../../wasm")
			if err != nil {
				return err
			}
			for name, value := range map[string]string{
				"WASM":       wasm, // for its test modules
				"SUODI_ADDR": server.APIURL(), "SUODI_TOKEN": server.Token(), "CONTROL_DATA": filepath.Join(env.Cd, ".control"),
				"PROGRAM": program, "TZ": "UTC", "GORACE": quickRace, "STRANGER": stranger(env),
				"DOWN":  "127.0.0.1:1", // no listener
				"TODAY": time.Now().UTC().Format(time.DateOnly),
			} {
				env.Setenv(name, value)
			}
			api, err := client.New(client.Config{URL: server.APIURL(), Token: server.Token()})
			if err != nil {
				return err
			}
			env.Values[serverKey{}] = server
			env.Values[apiKey{}] = api
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"links": makeLinks, "edge": connectEdge, "visitors": visitLink, "await": await, "status": status,
		},
	})
}

type (
	apiKey    struct{}
	serverKey struct{}
)

// status is the script command status CODE PROGRAM ARGS: it runs a program and
// checks its exit code.
func status(ts *testscript.TestScript, _ bool, args []string) {
	code := 0
	if exit := (*exec.ExitError)(nil); errors.As(ts.Exec(args[1], args[2:]...), &exit) {
		code = exit.ExitCode()
	}
	if strconv.Itoa(code) != args[0] {
		ts.Fatalf("exit code %d, want %s", code, args[0])
	}
}

// makeLinks is the script command links N: it creates N links.
func makeLinks(ts *testscript.TestScript, _ bool, args []string) {
	n, err := strconv.Atoi(args[0])
	ts.Check(err)
	rows := make([]json.RawMessage, n)
	for i := range rows {
		rows[i] = fmt.Appendf(nil, `{"url":"https://example.org/%d","slug":"link-%04d","tags":["many"]}`, i, i)
	}
	_, _, err = ts.Value(apiKey{}).(*client.Client).CreateLinks(context.Background(), client.CreateLinksRequest{Body: client.BatchInput{Links: rows}})
	ts.Check(err)
}

// stranger starts a web server that is not a control plane.
func stranger(env *testscript.Env) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		env.T().Fatal(err)
	}
	server := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintln(w, "<h1>It works!</h1>")
	})}
	go func() { _ = server.Serve(l) }()
	env.Defer(func() { _ = server.Close() })
	return l.Addr().String()
}
