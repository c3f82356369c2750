package ops

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/client"
)

const top = "../../.."

// Alerts and diagrams name metrics that are there, and the manual has all alerts.
func TestNamesExist(t *testing.T) {
	t.Parallel()
	var sources strings.Builder
	for _, dir := range []string{"control", "edge", "raftstore"} {
		if err := filepath.WalkDir(filepath.Join(top, dir), func(file string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || filepath.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") || strings.Contains(file, "cli/ops") {
				return err
			}
			text, err := os.ReadFile(file)
			sources.Write(text)
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
	manual, err := os.ReadFile(filepath.Join(top, "control/manual/alerts.md"))
	if err != nil {
		t.Fatal(err)
	}
	queries := ""
	for _, a := range alerts {
		queries += a.when + "\n"
		if !strings.Contains(string(manual), "\n## "+a.name+"\n") {
			t.Errorf("the manual does not say what ends %s", a.name)
		}
	}
	for _, p := range panels {
		for _, q := range p.queries {
			queries += q[1] + "\n"
		}
	}
	for _, name := range regexp.MustCompile(`suodi_\w+`).FindAllString(queries, -1) {
		for _, suffix := range []string{"_bucket", "_sum", "_count"} {
			name = strings.TrimSuffix(name, suffix)
		}
		if text := sources.String(); !strings.Contains(text, `"`+name+`"`) && !strings.Contains(text, `desc("`+strings.TrimPrefix(name, "suodi_edge_")+`"`) {
			t.Errorf("there is no metric %s", name)
		}
	}
}

// Prometheus accepts the rules. Each alert fires for its cause, and none while all is well.
func TestClusterAlertsFire(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var rules bytes.Buffer
	c := &command.Line{Printer: output.Printer{Stdout: &rules, Getenv: func(string) string { return "" }}}
	ops := Command(c)
	ops.SetArgs([]string{"alerts"}) // no cluster is running
	if err := ops.ExecuteContext(t.Context()); err != nil {
		t.Fatal(err)
	}
	// Values are those each minute: healthy, then with the causes of all alerts.
	series := map[string][2]string{
		`up{job="suodi",instance="n1"}`:                                  {"1x4500", "0x4500"},
		`suodi_raftstore_is_leader`:                                      {"1x4500", "0x4500"},
		`suodi_node_ready`:                                               {"1x4500", "0x4500"},
		`suodi_raftstore_disk_hung`:                                      {"0x4500", "1x4500"},
		`suodi_raftstore_disk_slow`:                                      {"0x4500", "1x4500"},
		`suodi_state_diverged`:                                           {"0x4500", "1x4500"},
		`suodi_clock_skew_seconds`:                                       {"0.2x4500", "7200x4500"},
		`suodi_cluster_time_seconds`:                                     {"1+60x4500", "7200+60x4500"},
		`suodi_edge_table_whole`:                                         {"1x4500", "0x4500"},
		`suodi_edge_table_saved`:                                         {"1x4500", "0x4500"},
		`suodi_edge_disk_hung_seconds`:                                   {"0x4500", "60x4500"},
		`suodi_edge_visits_total{answer="redirected"}`:                   {"0+600x4500", "0+600x4500"},
		`suodi_edge_visits_total{answer="not_found"}`:                    {"0+60x4500", "0x4500"},
		`suodi_edge_visits_total{answer="incomplete_table"}`:             {"0x4500", "0+6x4500"},
		`suodi_edge_origin_server_up`:                                    {"1x4500", "0x4500"},
		`suodi_edge_origin_requests_total{result="4xx"}`:                 {"0+60x4500", "0+60x4500"},
		`suodi_edge_origin_requests_total{result="timeout"}`:             {"0x4500", "0+6x4500"},
		`suodi_backup_restorable`:                                        {"1x4500", "0x4500"},
		`suodi_voters`:                                                   {"3x4500", "3x4500"},
		`suodi_healthy_voters`:                                           {"3x4500", "2x4500"},
		`suodi_disk_free_bytes`:                                          {"5e9x4500", "5e8x4500"},
		`suodi_api_requests_total{status="200"}`:                         {"0+60x4500", "0+60x4500"},
		`suodi_api_requests_total{status="503"}`:                         {"0x4500", "0+6x4500"},
		`suodi_lost_edges`:                                               {"0x4500", "1x4500"},
		`suodi_edge_feed_stale`:                                          {"0x4500", "1x4500"},
		`suodi_edge_clicks_total{fate="lost"}`:                           {"0x4500", "0+1x4500"},
		`suodi_edge_filter_tripped`:                                      {"0x4500", "1x4500"},
		`suodi_edge_managed_certificate_expiry_seconds`:                  {"9e6x4500", "300000x4500"},
		`suodi_webhook_lost_events_total`:                                {"0x4500", "0+1x4500"},
		`suodi_backup_last_timestamp_seconds`:                            {"0+60x4500", "1x4500"},
		`suodi_backup_every_seconds`:                                     {"86400x4500", "86400x4500"},
		`suodi_backup_changes_timestamp_seconds`:                         {"0+60x4500", "1x4500"},
		`suodi_edge_visit_seconds_bucket{answer="redirected",le="0.01"}`: {"0+60x4500", "0+30x4500"},
		`suodi_edge_visit_seconds_bucket{answer="redirected",le="0.1"}`:  {"0+60x4500", "0+60x4500"},
		`suodi_edge_visit_seconds_bucket{answer="redirected",le="+Inf"}`: {"0+60x4500", "0+60x4500"},
	}
	tests := make([]any, 2)
	for i := range tests {
		var input, want []any
		for name, values := range series {
			input = append(input, map[string]string{"series": name, "values": values[i]})
		}
		for _, a := range alerts {
			samples := []any{}
			if i == 1 {
				samples = append(samples, map[string]any{"labels": "{}", "value": 1})
			}
			want = append(want, map[string]any{"expr": fmt.Sprintf(`count(ALERTS{alertname=%q,alertstate="firing"})`, a.name), "eval_time": "3d", "exp_samples": samples})
		}
		tests[i] = map[string]any{"interval": "1m", "input_series": input, "promql_expr_test": want}
	}
	test, err := json.Marshal(map[string]any{"rule_files": []string{"rules.yml"}, "evaluation_interval": "10m", "tests": tests})
	if err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{"rules.yml": rules.Bytes(), "test.yml": test} {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := exec.CommandContext(t.Context(), "promtool", "test", "rules", filepath.Join(dir, "test.yml")).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// What could not be checked is not called healthy.
func TestClusterDoctorSkips(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := map[string]string{"/v1/cluster": `{"id":"c1","node":"n1","hints":[]}`, "/v1/domains": `{"domains":[{"name":"s.example.com"}]}`}[r.URL.Path]
		w.Header().Set("Content-Type", "application/json")
		if body == "" {
			w.WriteHeader(http.StatusForbidden)
			body = `{"status":403,"title":"Forbidden","detail":"the token may not see this"}`
		}
		_, _ = w.Write([]byte(body)) // the client notices
	}))
	defer server.Close()
	said := &bytes.Buffer{}
	doctor := DoctorCommand(&command.Line{Printer: output.Printer{Stdout: said, Stderr: said, Getenv: func(string) string { return "" }}})
	doctor.SetArgs([]string{"--addr", server.URL, "--token", "x", "--data", filepath.Join(t.TempDir(), "missing")})
	doctor.SetOut(said)
	doctor.SetErr(said)
	if err := doctor.ExecuteContext(t.Context()); err == nil {
		t.Error("nothing is found")
	}
	for _, where := range []string{"this machine", "edges", "domain s.example.com"} {
		if !strings.Contains(said.String(), where+": this was not checked: ") {
			t.Errorf("that %s was not checked is missing in: %s", where, said)
		}
	}
}

// Only a lack of rights is answered with the advice to have more.
func TestAdviceFitsTheError(t *testing.T) {
	t.Parallel()
	for err, wantsRoot := range map[error]bool{
		context.DeadlineExceeded:                               false,
		&client.Problem{Status: http.StatusServiceUnavailable}: false,
		fs.ErrNotExist:   false,
		fs.ErrPermission: true,
		&client.Problem{Status: http.StatusForbidden}: true,
	} {
		if advice := adviceFor(err); strings.Contains(advice, "as root") != wantsRoot {
			t.Errorf("%#v: %s", err, advice)
		}
	}
}

// The rules are printed whatever address the environment has, since they need no cluster.
func TestAlertsWithRefusedAddress(t *testing.T) {
	t.Parallel()
	var rules, said bytes.Buffer
	environment := map[string]string{"SUODI_ADDR": "http://console.example:7070"}
	getenv := func(name string) string { return environment[name] }
	ops := Command(&command.Line{Printer: output.Printer{Stdout: &rules, Stderr: &said, Getenv: getenv}})
	ops.SetArgs([]string{"alerts"})
	if err := ops.ExecuteContext(t.Context()); err != nil {
		t.Fatal(err)
	}
	if strings.Count(rules.String(), "alert: ") != len(alerts) || strings.Contains(rules.String(), "runbook_url") {
		t.Errorf("the rules are:\n%s", &rules)
	}
	if !strings.Contains(said.String(), "no runbook_url") {
		t.Errorf("it is not said what the rules lack: %q", &said)
	}
}

// A rate needs two samples, also if one is missed and Prometheus takes them at its default interval of a minute.
func TestWindowsHoldSamples(t *testing.T) {
	t.Parallel()
	short := regexp.MustCompile(`\[(\d+s|[1-3]m)\]`)
	for _, p := range panels {
		for _, q := range p.queries {
			if short.MatchString(q[1]) {
				t.Errorf("%s has too short a window: %s", p.title, q[1])
			}
		}
	}
}
