package e2e_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"suodi/control/lib/await"
)

// manualsConfig returns the configuration of Prometheus that the manual gives, with a token and two targets.
func manualsConfig(t *testing.T, first, second string) string {
	t.Helper()
	manual, err := os.ReadFile("../../control/manual/alerts.md")
	must(t, err)
	_, config, _ := strings.Cut(string(manual), "```yaml\n")
	config, _, _ = strings.Cut(config, "```")
	if strings.Count(config, ":9100") != 2 || !strings.Contains(config, "['10.0.0.1:9100', '10.0.0.2:9100']") {
		t.Fatalf("the manual has other targets than this test replaces:\n%s", config)
	}
	return strings.NewReplacer("PROBE-TOKEN", token, "10.0.0.1:9100", first, "10.0.0.2:9100", second).Replace(config)
}

// hasData reports whether a query gives a number.
func (w *watch) hasData(query string) bool {
	response, err := http.Get("http://" + w.address + "/api/v1/query?query=" + url.QueryEscape(query))
	if err != nil {
		return false
	}
	defer func() { _ = response.Body.Close() }() // it was read
	type sample struct{ Value [2]any }
	var got struct{ Data struct{ Result []sample } }
	if json.NewDecoder(response.Body).Decode(&got) != nil {
		return false
	}
	return slices.ContainsFunc(got.Data.Result, func(s sample) bool { return s.Value[1] != "NaN" })
}

// dashboardQueries returns the titles of the dashboard's panels by their queries.
func dashboardQueries(t *testing.T) map[string]string {
	t.Helper()
	printed, err := exec.CommandContext(t.Context(), plainProgram(t, "suodi"), "ops", "dashboard").Output()
	must(t, err)
	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	must(t, json.Unmarshal(printed, &dashboard))
	titles := map[string]string{}
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			titles[target.Expr] = panel.Title
		}
	}
	if len(titles) == 0 {
		t.Fatal("the dashboard has no queries")
	}
	return titles
}

// Each query of the dashboard gets data from a Prometheus that is set up as the manual says.
func TestClusterDashboard(t *testing.T) {
	t.Parallel()
	key, err := age.GenerateX25519Identity()
	must(t, err)
	c := &cluster{
		t: t, program: plainProgram, dir: t.TempDir(), api: "http://" + freeAddress(t), edge: freeAddress(t),
		feed: freeAddress(t), raft: freeAddress(t), admin: freeAddress(t),
	}
	controlProbe, edgeProbe := freeAddress(t), freeAddress(t)
	c.startControl("SUODI_PROBE="+controlProbe, "SUODI_PROBE_TOKEN="+token, "SUODI_PRIVATE_WEBHOOKS=yes",
		"SUODI_BACKUP="+filepath.Join(c.dir, "backups"), "SUODI_BACKUP_KEY="+key.String())
	c.flags = []string{"--probe", edgeProbe, "--probe-token", token}
	c.startEdge()
	c.awaitFeed()
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(receiver.Close)
	c.want(http.StatusOK, c.call(http.MethodPut, "/v1/webhooks/shop", fields{"url": receiver.URL}, nil))
	c.link(fields{"slug": "tea"})

	rules, err := exec.CommandContext(t.Context(), plainProgram(t, "suodi"), "ops", "alerts", "--addr", c.api).Output()
	must(t, err)
	w := startPrometheus(t, manualsConfig(t, controlProbe, edgeProbe), string(rules))
	empty := dashboardQueries(t)
	defer func() {
		for query, title := range empty {
			t.Logf("%s has no data for %s", title, query)
		}
	}()
	visitor := c.visitor(t)
	await.Until(t, "every panel has data", func() bool {
		visitor.browse("/tea")
		c.call(http.MethodPost, "/v1/links", fields{"url": target}, nil)
		maps.DeleteFunc(empty, func(query, _ string) bool { return w.hasData(query) })
		return len(empty) == 0
	})
}
