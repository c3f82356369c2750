package e2e_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"suodi/control/lib/await"
)

// step is a command of the manual's session and what it prints.
type step struct{ command, output string }

// transcript returns the commands in the console blocks of the README and of the page on
// links, which continues its session.
func transcript(t *testing.T) (steps []step) {
	t.Helper()
	for _, page := range []string{"../../README.md", "../../control/manual/links.md"} {
		text, err := os.ReadFile(page)
		must(t, err)
		blocks := regexp.MustCompile("(?s)```console\n(.*?)```").FindAllStringSubmatch(string(text), -1)
		if len(blocks) == 0 {
			t.Fatalf("%s has no session", page)
		}
		for _, block := range blocks {
			for _, part := range strings.Split("\n"+block[1], "\n$ ")[1:] {
				command, output, _ := strings.Cut(part, "\n")
				steps = append(steps, step{command, strings.TrimRight(output, "\n")})
			}
		}
	}
	return steps
}

// differs lists what differs between two sessions.
var differs = []struct {
	pattern *regexp.Regexp
	shown   string
}{
	{regexp.MustCompile(`suodi_[0-9a-z]{32}`), "TOKEN"},
	{regexp.MustCompile(`Date: [^\n]*`), "Date: NOW"},
	{regexp.MustCompile(`(feed|Raft|edge admin http://)( ?)127\.0\.0\.1:\d+`), "$1${2}ADDRESS"},
	{regexp.MustCompile(`SUODI_ADDR=\S+ `), ""}, // printed when the address is not the default
	{regexp.MustCompile(`in \d+\.\d s`), "in SOME s"},
	{regexp.MustCompile(`\d{4}-\d\d-\d\d to \d{4}-\d\d-\d\d \(\S+\)`), "PERIOD"},
}

func alike(s string) string {
	for _, d := range differs {
		s = d.pattern.ReplaceAllString(s, d.shown)
	}
	return strings.TrimRight(strings.ReplaceAll(s, "\r", ""), "\n")
}

// printed is what make run prints. README shows its beginning, and … for the rest.
const printed = `Suodi is ready.

  open   http://127.0.0.1:7070/#code=suodi_6p0w3rj1fzmpwxmjhp4ngfgr3xghbq71 (sign-in link, works once)
  API    http://127.0.0.1:7070 (documentation: http://127.0.0.1:7070/docs)
  edge   http://127.0.0.1:8080 (serves short links)
  other  feed 127.0.0.1:7071, Raft 127.0.0.1:7072, edge admin http://127.0.0.1:8081
  data   data
  token  suodi_qg02drj7fzmpwxmjhp4ngfgr3xghbq04

In another terminal, create a link that asks visitors in WeChat to open it in a browser:

  bin/suodi link create https://example.org/ --guard wechat

or through the API:

  curl -H 'Authorization: Bearer suodi_qg02drj7fzmpwxmjhp4ngfgr3xghbq04' -H 'Content-Type: application/json' \
       -d '{"url":"https://example.org/","guard":["wechat"]}' 'http://127.0.0.1:7070/v1/links?wait=edges'

Then request the short link that this prints, first as a browser and then as WeChat:

  curl -i http://127.0.0.1:8080/SLUG
  curl -i -A 'Mozilla/5.0 (Linux; Android 14; Pixel 8) AppleWebKit/537.36 (KHTML, like Gecko) Version/4.0 Chrome/116.0.0.0 Mobile Safari/537.36 XWEB/1160065 MMWEBSDK/20231202 MicroMessenger/8.0.49.2600(0x28003133) WeChat/arm64 NetType/WIFI Language/zh_CN' http://127.0.0.1:8080/SLUG

Ctrl-C stops everything.
`

// startDev starts suodi dev in a folder and returns its greeting. dev picks free ports
// for the feed, Raft and the edge's admin address, and listens on them a moment later:
// it is started again when another process has taken one by then.
func startDev(t *testing.T, dir, api, edge string) string {
	t.Helper()
	for {
		dev := exec.Command("bin/suodi", "dev", "--api", api, "--edge", edge)
		output := &await.Output{}
		dev.Dir, dev.Stdout, dev.Stderr = dir, output, output
		tie(dev)
		must(t, dev.Start())
		var err error
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			err = dev.Wait()
		}()
		t.Cleanup(func() {
			_ = dev.Process.Signal(os.Interrupt) // fails when it has ended
			if <-ended; err != nil && !portTaken(output) {
				t.Errorf("suodi dev: %v\n%s", err, output)
			}
		})
		await.Until(t, "suodi dev prints its greeting or ends", func() bool {
			select {
			case <-ended:
				return true
			default:
				return strings.Contains(output.String(), "Ctrl-C")
			}
		})
		if greeting := output.String(); strings.Contains(greeting, "Ctrl-C") {
			return greeting
		}
		if !portTaken(output) {
			t.Fatalf("suodi dev ended: %v\n%s", err, output)
		}
		must(t, os.RemoveAll(filepath.Join(dir, "data")))
	}
}

// portTaken reports whether a program ended because another listens on its address.
func portTaken(output *await.Output) bool {
	said := output.String()
	return strings.Contains(said, "in use by another program") || strings.Contains(said, "address already in use")
}

// TestClusterReadmeTranscript runs the session of the manual as a newcomer does, in an
// empty folder, and compares the output. Only the ports differ, because a developer's own
// session may be running.
func TestClusterReadmeTranscript(t *testing.T) {
	t.Parallel()
	steps := transcript(t)
	if len(steps) < 5 || steps[0].command != "make run" {
		t.Fatalf("README has no session that begins with make run: %q", steps)
	}
	dir := t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, "bin"), 0o700))
	programs := filepath.Dir(measuringProgram(t))
	// They may be on another disk, and dev prints the path of its own program, not that of a link to it.
	must(t, exec.Command("cp", filepath.Join(programs, "suodi"), filepath.Join(programs, "suodi-edge"), filepath.Join(programs, "suodi-bench"), filepath.Join(dir, "bin")).Run())
	api, edge := freeAddress(t), freeAddress(t)
	// to replaces the README's addresses by those of this session, from is the inverse.
	to := strings.NewReplacer("127.0.0.1:7070", api, "127.0.0.1:8080", edge)
	from := strings.NewReplacer(api, "127.0.0.1:7070", edge, "127.0.0.1:8080")

	got := alike(from.Replace(startDev(t, dir, api, edge)))
	if want := alike(printed); got != want {
		t.Errorf("make run prints\n%s\nwant\n%s", got, want)
	}
	if shown := strings.TrimSuffix(alike(steps[0].output), "  …"); shown == "" || !strings.HasPrefix(got, shown) {
		t.Errorf("make run prints\n%s\nand README.md has\n%s", got, shown)
	}

	run := func(s step) (got, want string) {
		cmd := exec.Command("bash", "-c", to.Replace(s.command))
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "SUODI_ADDR=http://"+api, "SUODI_TOKEN=")
		out, err := cmd.CombinedOutput()
		if _, failed := err.(*exec.ExitError); err != nil && !failed {
			t.Fatal(err)
		}
		return alike(from.Replace(string(out))), alike(s.output)
	}
	for _, s := range steps[1:] {
		if strings.Contains(s.command, "suodi stats") { // the clicks are there at once, unless the machine is busy
			await.Until(t, "the visits to be counted", func() bool {
				got, want := run(s)
				return got == want
			})
			continue
		}
		if got, want := run(s); got != want {
			t.Errorf("$ %s\nprints\n%s\nand the manual has\n%s", s.command, got, want)
		}
	}
}
