package e2e_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"filippo.io/age"

	"suodi/control/leader/certificates/acmetest"
	"suodi/control/lib/await"
	"suodi/control/lib/unchecked"
)

// watch is a Prometheus that watches a cluster by the rules that it gives.
type watch struct {
	t       *testing.T
	address string
	since   time.Time // when all alerts that the test waited for had fired
}

// minutes are the windows and waits of rules, which are of seconds here: no test waits for minutes.
var minutes = regexp.MustCompile(`\[\d+m\]`)

func newWatch(t *testing.T, rules string, targets ...string) *watch {
	t.Helper()
	rules = regexp.MustCompile(`for: \w+`).ReplaceAllString(minutes.ReplaceAllString(rules, "[15s]"), "for: 0s")
	config := fmt.Sprintf("global: {scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s}\n"+
		"rule_files: [suodi.rules.yml]\n"+
		"scrape_configs: [{job_name: suodi, authorization: {credentials: %s}, static_configs: [{targets: ['%s']}]}]\n", token, strings.Join(targets, "','"))
	return startPrometheus(t, config, rules)
}

// startPrometheus starts one with a configuration, which may name the rules as suodi.rules.yml.
func startPrometheus(t *testing.T, config, rules string) *watch {
	t.Helper()
	w, dir := &watch{t, freeAddress(t), time.Now()}, t.TempDir()
	for name, text := range map[string]string{"suodi.rules.yml": rules, "prometheus.yml": config} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	cmd := exec.Command("prometheus", "--config.file", filepath.Join(dir, "prometheus.yml"), "--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", w.address)
	var said await.Output
	cmd.Stderr = &said
	tie(cmd)
	must(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may have ended
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("prometheus: %s", said.String())
		}
	})
	return w
}

// firing returns the names of the alerts that fire, or that did at some time since another.
func (w *watch) firing(since time.Time) (names []string) {
	query := fmt.Sprintf(`last_over_time(ALERTS{alertstate="firing"}[%dms])`, time.Since(since).Milliseconds()+1)
	if since.IsZero() {
		query = `ALERTS{alertstate="firing"}`
	}
	response, err := http.Get("http://" + w.address + "/api/v1/query?query=" + url.QueryEscape(query))
	if err != nil {
		return []string{err.Error()}
	}
	defer func() { _ = response.Body.Close() }() // it was read
	var got struct {
		Data struct {
			Result []struct{ Metric struct{ Alertname string } }
		}
	}
	if err := json.NewDecoder(response.Body).Decode(&got); err != nil {
		return []string{err.Error()}
	}
	for _, a := range got.Data.Result {
		names = append(names, strings.TrimPrefix(a.Metric.Alertname, "Suodi"))
	}
	return names
}

// fires waits until each of these alerts has fired since the last call, while does something that causes them. On a
// busy machine one may be over before another begins.
func (w *watch) fires(while func(), wanted ...string) {
	w.t.Helper()
	var fired []string
	defer func() {
		if w.t.Failed() {
			w.t.Log("the alerts that fired:", fired)
		}
	}()
	await.Until(w.t, "these alerts fire: "+strings.Join(wanted, ", "), func() bool {
		while()
		fired = w.firing(w.since)
		return !slices.ContainsFunc(wanted, func(name string) bool { return !slices.Contains(fired, name) })
	})
	w.since = time.Now()
}

// TestClusterAlerts causes each alert in a cluster, and ends it as the manual says. What can be wrong at the same
// time is: first all that needs a leader to be noticed, then the loss of the leader.
func TestClusterAlerts(t *testing.T) {
	t.Parallel()
	key, err := age.GenerateX25519Identity()
	must(t, err)
	place := filepath.Join(t.TempDir(), "backups")
	must(t, os.WriteFile(place, nil, 0o600)) // where a folder should be

	n := &nodes{t: t, dir: t.TempDir(), program: plainProgram, flags: []string{"--backup", place, "--backup-key", key.String(), "--private-webhooks", "yes"}}
	disk, small := filepath.Join(n.dir, "disk"), filepath.Join(n.dir, "small")
	mounts := os.Geteuid() == 0
	if !mounts {
		unchecked.Note(t, "alerts about full disks: mounting small ones needs root")
	}
	resize := func(disk, how, size string) {
		if mounts {
			must(t, exec.Command("mount", "-t", "tmpfs", "-o", how+"size="+size, "tmpfs", disk).Run())
		}
	}
	for dir, size := range map[string]string{disk: "3g", small: "44k"} {
		must(t, os.Mkdir(dir, 0o700))
		resize(dir, "", size)
		t.Cleanup(func() { _ = exec.Command("umount", "-l", dir).Run() }) // it may not be mounted
	}
	n.add("")
	n.add(filepath.Join(disk, "n2"))
	n.add("")
	n.complete(3)
	first, second, third := n.list[0], n.list[1], n.list[2]
	operator := []string{"SUODI_TOKEN=" + token, "SUODI_ADDR=" + first.api, "SUODI_BACKUP=" + place, "SUODI_BACKUP_KEY=" + key.String()}
	suodi := func(args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), plainProgram(t, "suodi"), args...)
		cmd.Env = append(os.Environ(), operator...)
		var complaint bytes.Buffer
		cmd.Stderr = &complaint
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("suodi %s: %v: %s", strings.Join(args, " "), err, complaint.String())
		}
		return string(out)
	}

	c := &certified{nodes: n, http: freeAddress(t), https: freeAddress(t)}
	const day = 24 * 3600
	c.acme = acmetest.New(t, portOf(t, c.http), portOf(t, c.https), 3*day)
	admins := []string{freeAddress(t), freeAddress(t)}
	startEdge := func() *process {
		return c.startEdge("e1", "--listen", c.http, "--tls", c.https, "--admin", admins[0], "--lease-wait", "200ms")
	}
	edge := startEdge()
	c.startEdge("e2", "--listen", freeAddress(t), "--admin", admins[1], "--upstream", third.feed)
	apis := make([]string, len(n.list))
	for i, node := range n.list {
		apis[i] = strings.TrimPrefix(node.api, "http://")
	}
	w := newWatch(t, suodi("ops", "alerts"), append(apis, admins...)...)

	// Backups that cannot be written, a certificate that is not renewed, a filter that never ends, a robot that
	// refuses messages, a disk that fills, and a node that dies and was the only one that an edge knew.
	setUp := func(acme *acmetest.Server) {
		t.Helper()
		first.want(http.StatusOK, first.call(http.MethodPut, "/v1/acme", fields{
			"directory": acme.Directory, "directory_ca": string(acme.Roots), "email": "ops@example.com", "terms_agreed": true,
		}, nil))
	}
	setUp(c.acme)
	first.want(http.StatusOK, first.call(http.MethodPut, "/v1/domains/s.example.com?wait=edges", fields{"base_url": "https://s.example.com"}, nil))
	c.order("s.example.com", fields{"challenge": "http-01"})
	c.valid("s.example.com")

	loop, err := os.ReadFile("../../wasm/testdata/hostile/visit-infinite-loop.wasm")
	must(t, err)
	first.want(http.StatusCreated, first.call(http.MethodPost, "/v1/filters/hostile?promote=all&chain=no&forecast=0&wait=edges", source{"application/wasm", string(loop)}, nil))
	first.want(http.StatusCreated, first.call(http.MethodPost, "/v1/links?wait=edges", fields{"slug": "victim", "url": target, "filters": []fields{{"name": "hostile"}}}, nil))

	robot := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "invalid_blocks", http.StatusBadRequest) }))
	t.Cleanup(robot.Close)
	first.want(http.StatusOK, first.call(http.MethodPut, "/v1/webhooks/robot", fields{"url": robot.URL, "format": "slack", "events": []string{"link.created"}}, nil))
	third.process.kill()
	resize(disk, "remount,", "900m")
	visitors := *first.cluster
	visitors.edge = c.http
	v := visitors.visitor(t)
	wanted := []string{"BackupOld", "BackupChangesOld", "CertificateExpires", "FilterTripped", "EventsLost", "NodeDown", "VoterDown", "EdgeLost", "EdgeStale"}
	if mounts {
		wanted = append(wanted, "DiskFull")
	}
	w.fires(func() {
		first.call(http.MethodPost, "/v1/links", fields{"url": target}, nil)
		for range 5 {
			v.get("/victim", crawler, "en")
		}
	}, wanted...)
	resize(disk, "remount,", "3g")
	must(t, os.Remove(place))
	suodi("backup", "now")
	if said := launchTool(t, operator, plainProgram(t, "suodi"), "backup", "restore", "--data", filepath.Join(small, "restored")); mounts && !strings.Contains(said, "no space left") {
		t.Errorf("restored onto a disk that is too small: %q", said)
	}
	suodi("filter", "rollback", "hostile")
	if log := suodi("webhook", "log", "robot"); !strings.Contains(log, "invalid_blocks") {
		t.Errorf("the log of the webhook lacks the answer: %s", log)
	}
	suodi("webhook", "delete", "robot")
	suodi("fleet", "remove", "e2")

	// Without a leader, changes fail, visits that need a lease wait for it, and clicks wait on the disk.
	unsure := make([]string, 30)
	for i := range unsure {
		unsure[i] = fmt.Sprintf("/unsure-%d", i)
		first.want(http.StatusCreated, first.call(http.MethodPost, "/v1/links", fields{"slug": unsure[i][1:], "url": target, "quota": fields{"visits": 4, "when_unsure": "serve"}}, nil))
	}
	first.want(http.StatusOK, first.call(http.MethodPatch, "/v1/links/"+domain+unsure[0]+"?wait=edges", fields{"title": "last"}, nil))
	second.process.kill()
	var changes sync.WaitGroup
	visits := 0
	w.fires(func() {
		changes.Go(func() { first.try(http.MethodPost, "/v1/links", "", fields{"url": target}, nil) })
		v.browse(unsure[visits%len(unsure)])
		visits++
	}, "NoLeader", "ChangesFail", "VisitsSlow")

	// The edge, too, is started again, and a disk error destroys the clicks that wait there for the control plane.
	spool, err := filepath.Glob(filepath.Join(n.dir, "e1", "clicks", "*"))
	must(t, err)
	edge.kill()
	startEdge()
	await.Until(t, "the clicks are added up", func() bool {
		left, err := filepath.Glob(filepath.Join(spool[0], "*.clicks"))
		return err == nil && len(left) == 0
	})
	journals, err := filepath.Glob(filepath.Join(spool[0], "*.sums"))
	must(t, err)
	for _, path := range journals {
		const head = 32
		data, err := os.ReadFile(path)
		must(t, err)
		must(t, os.WriteFile(path, append(data[:head], make([]byte, len(data)-head)...), 0o600))
	}
	// Nodes that start look for backups at once.
	n.start(second)
	n.start(third)
	changes.Wait()
	first.process.kill()
	n.start(first)
	n.complete(3)
	setUp(acmetest.New(t, portOf(t, c.http), portOf(t, c.https), 90*day))
	suodi("certificate", "renew", "s.example.com")
	w.fires(func() {}, "ClicksLost")
	await.Until(t, "no alert fires any more", func() bool { return len(w.firing(time.Time{})) == 0 })
}
