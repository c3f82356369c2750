package ops

import (
	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
)

// panel is one diagram. Its queries are by the names of their lines, which may have labels in {{ }}.
type panel struct {
	title, unit string
	queries     [][2]string
}

// panels are two in a row, what concerns visitors first. Rates are of five minutes: they need two samples, and
// Prometheus takes one a minute unless it is told otherwise.
var panels = []panel{
	{"Visits", "reqps", [][2]string{{"{{answer}}", `sum by (answer) (rate(suodi_edge_visits_total[5m])) > 0`}}},
	{"Redirect time", "s", [][2]string{
		{"median", `histogram_quantile(0.5, ` + redirectTimes + `)`},
		{"99th percentile", `histogram_quantile(0.99, ` + redirectTimes + `)`},
	}},
	{"Edge lag behind the cluster", "s", [][2]string{{"{{edge}}", `max by (edge) (suodi_connected_edge_behind_seconds)`}}},
	{"Edges lost or stale", "short", [][2]string{{"lost", `max(suodi_lost_edges)`}, {"stale", `sum(suodi_edge_feed_stale)`}}},
	{"Open connections", "short", [][2]string{{"{{instance}}", `suodi_edge_connections`}}},
	{"Clicks not counted yet", "short", [][2]string{{"{{instance}}", `suodi_edge_clicks_unsent`}}},
	{"API requests", "reqps", [][2]string{{"{{status}}", `sum by (status) (rate(suodi_api_requests_total[5m]))`}}},
	{"Slowest API operations (average)", "s", [][2]string{{
		"{{operation}}", `topk(5, sum by (operation) (rate(suodi_api_request_seconds_sum[5m])) / sum by (operation) (rate(suodi_api_request_seconds_count[5m])))`,
	}}},
	{"Healthy voters", "short", [][2]string{{"healthy", `max(suodi_healthy_voters)`}, {"all", `max(suodi_voters)`}}},
	{"Time to commit a change (99th percentile)", "s", [][2]string{{
		"{{instance}}",
		`histogram_quantile(0.99, sum by (instance, le) (rate(suodi_raftstore_commit_seconds_bucket[5m])))`,
	}}},
	{"Free disk space", "bytes", [][2]string{{"{{instance}}", `suodi_disk_free_bytes`}}},
	{"Age of the last backup", "s", [][2]string{{"full", `time() - max(suodi_backup_last_timestamp_seconds)`}, {"changes", `time() - max(suodi_backup_changes_timestamp_seconds)`}}},
	{"Pending webhook events", "short", [][2]string{{"{{webhook}}", `max by (webhook) (suodi_webhook_waiting_events)`}}},
	{"CPU usage", "percentunit", [][2]string{{"{{instance}}", `rate(process_cpu_seconds_total{job="suodi"}[5m])`}}},
}

const redirectTimes = `sum by (le) (rate(suodi_edge_visit_seconds_bucket{answer="redirected"}[5m]))`

const (
	panelWidth, panelHeight = 12, 8
	// schema is Grafana's version of the dashboard's format.
	schema = 39
)

func dashboardCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "dashboard", Short: "Print a dashboard for Grafana", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Print a dashboard for Grafana. To import it there, choose Dashboards, New, Import, and
then the Prometheus data source that has the metrics.`,
		RunE: func(*cobra.Command, []string) error { return c.WriteJSON(dashboard()) },
	}
}

func dashboard() map[string]any {
	source := map[string]string{"type": "prometheus", "uid": "${DS_PROMETHEUS}"}
	all := make([]any, len(panels))
	for i, p := range panels {
		targets := make([]any, len(p.queries))
		for j, q := range p.queries {
			targets[j] = map[string]any{"refId": string(rune('A' + j)), "legendFormat": q[0], "expr": q[1], "datasource": source}
		}
		all[i] = map[string]any{
			"id": i + 1, "type": "timeseries", "title": p.title, "datasource": source, "targets": targets,
			"gridPos":     map[string]int{"x": i % 2 * panelWidth, "y": i / 2 * panelHeight, "w": panelWidth, "h": panelHeight},
			"fieldConfig": map[string]any{"defaults": map[string]any{"unit": p.unit, "min": 0}, "overrides": []any{}},
		}
	}
	return map[string]any{
		"uid": "suodi", "title": "Suodi", "schemaVersion": schema, "refresh": "10s", "timezone": "browser", "panels": all,
		"time": map[string]string{"from": "now-1h", "to": "now"},
		"__inputs": []any{map[string]string{
			"name": "DS_PROMETHEUS", "label": "Prometheus", "type": "datasource", "pluginId": "prometheus", "pluginName": "Prometheus",
		}},
	}
}
