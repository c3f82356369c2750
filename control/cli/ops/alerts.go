package ops

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"gopkg.in/yaml.v3"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
)

// alert is one alerting rule.
type alert struct {
	name, when string // when is the PromQL expression
	wait       string // how long it must hold
	severity   string // page: somebody should act now; ticket: in the next days
	summary    string
	run        string // the command that shows more, or mends it
}

// failedVisits matches the answers of an edge that have a 5xx status through its own fault.
const failedVisits = "unusable_record|empty_edge|incomplete_table|busy|panic"

// alerts are all rules. Each one's cause is produced by a test.
var alerts = []alert{
	{
		name: "SuodiNodeDown", severity: "page", wait: "2m", run: "suodi cluster status",
		when:    `up{job="suodi"} == 0`,
		summary: "{{ $labels.instance }} is not responding",
	},
	{
		name: "SuodiNodeNotReady", severity: "page", wait: "3m", run: "suodi cluster status",
		when:    `suodi_node_ready == 0`,
		summary: "{{ $labels.instance }} cannot accept changes, or does not have the newest ones",
	},
	{
		name: "SuodiNoLeader", severity: "page", wait: "1m", run: "suodi cluster status",
		when:    `max(suodi_raftstore_is_leader) == 0`,
		summary: "the control nodes have no leader: nothing can be changed, but links still work",
	},
	{
		name: "SuodiVoterDown", severity: "ticket", wait: "5m", run: "suodi cluster status",
		when:    `suodi_healthy_voters < suodi_voters and suodi_voters > 1`,
		summary: "only {{ $value }} voters are healthy; without a majority, nothing can be changed",
	},
	{
		name: "SuodiDiskFull", severity: "page", wait: "5m", run: "df -h",
		when:    `suodi_disk_free_bytes < 1e9`,
		summary: "{{ $labels.instance }} has only {{ $value | humanize1024 }}B of disk space left",
	},
	{
		name: "SuodiDiskHangs", severity: "page", wait: "30s", run: "suodi cluster status",
		when:    `suodi_raftstore_disk_hung == 1`,
		summary: "the disk of {{ $labels.instance }} is not responding",
	},
	{
		name: "SuodiDiskSlow", severity: "ticket", wait: "10s", run: "suodi cluster status",
		when:    `suodi_raftstore_disk_slow == 1`,
		summary: "writes to the disk of {{ $labels.instance }} keep taking seconds",
	},
	{
		name: "SuodiStateDiffers", severity: "page", wait: "0s", run: "suodi cluster status",
		when:    `max by (node) (suodi_state_diverged) == 1 or suodi_state_disputed == 1`,
		summary: "the state of {{ or $labels.node $labels.instance }} differs from that of other control nodes",
	},
	{
		name: "SuodiClockWrong", severity: "ticket", wait: "1m", run: "suodi cluster status",
		when:    `suodi_clock_skew_seconds > 3`,
		summary: "the clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} off the cluster's time",
	},
	{
		name: "SuodiClusterTimeWrong", severity: "page", wait: "2m", run: "suodi doctor",
		when:    `abs(suodi_cluster_time_seconds - timestamp(suodi_cluster_time_seconds)) > 60`,
		summary: "the cluster's time on {{ $labels.instance }} is {{ $value | humanizeDuration }} off Prometheus's: links may open and close at the wrong time",
	},
	{
		name: "SuodiChangesFail", severity: "page", wait: "5m", run: "suodi cluster status",
		when:    `sum(rate(suodi_api_requests_total{status=~"5.."}[5m])) > 0.02 * sum(rate(suodi_api_requests_total[5m]))`,
		summary: "{{ $value | humanize }} API requests per second are failing",
	},
	{
		name: "SuodiEdgeLost", severity: "page", wait: "2m", run: "suodi fleet",
		when:    `suodi_lost_edges > 0`,
		summary: "{{ $value }} edges have gone offline unexpectedly",
	},
	{
		name: "SuodiEdgeStale", severity: "page", wait: "1m", run: "suodi fleet",
		when:    `suodi_edge_feed_stale == 1`,
		summary: "the links on {{ $labels.instance }} may be out of date",
	},
	{
		name: "SuodiEdgeIncomplete", severity: "page", wait: "1m", run: "suodi fleet",
		when:    `suodi_edge_table_whole == 0`,
		summary: "{{ $labels.instance }} has lost some of its links, and answers 503 for them",
	},
	{
		name: "SuodiEdgeUnsaved", severity: "ticket", wait: "5m", run: "suodi fleet",
		when:    `suodi_edge_table_saved == 0`,
		summary: "{{ $labels.instance }} cannot write its links to disk; after a restart, it would serve older ones",
	},
	{
		name: "SuodiEdgeDiskHangs", severity: "page", wait: "30s", run: "suodi fleet",
		when:    `suodi_edge_disk_hung_seconds > 0`,
		summary: "the disk of {{ $labels.dir }} on {{ $labels.instance }} is not responding",
	},
	{
		name: "SuodiVisitsFail", severity: "page", wait: "1m", run: "suodi fleet",
		when: `sum by (instance) (rate(suodi_edge_visits_total{answer=~"` + failedVisits + `"}[2m]))` +
			` / sum by (instance) (rate(suodi_edge_visits_total[2m])) > 0.001`,
		summary: "{{ $labels.instance }} answers {{ $value | humanizePercentage }} of its visits with a server error",
	},
	{
		name: "SuodiOriginDown", severity: "ticket", wait: "2m", run: "suodi fleet",
		when:    `min by (domain, path, server) (suodi_edge_origin_server_up) == 0`,
		summary: "edges leave out the server {{ $labels.server }} of {{ $labels.domain }}{{ $labels.path }}",
	},
	{
		name: "SuodiSiteFails", severity: "page", wait: "1m", run: "suodi fleet",
		when: `sum by (domain) (rate(suodi_edge_origin_requests_total` +
			`{result!~"[1-4]xx|bad_request|visitor_left"}[4m]))` +
			` / sum by (domain) (rate(suodi_edge_origin_requests_total[4m])) > 0.05`,
		summary: "{{ $value | humanizePercentage }} of the requests for pages of {{ $labels.domain }} fail",
	},
	{
		name: "SuodiVisitsSlow", severity: "page", wait: "5m", run: "suodi fleet",
		when:    `histogram_quantile(0.99, sum by (le) (rate(suodi_edge_visit_seconds_bucket{answer="redirected"}[5m]))) > 0.05`,
		summary: "one redirect in a hundred takes more than {{ $value | humanizeDuration }}",
	},
	{
		name: "SuodiClicksLost", severity: "ticket", wait: "0s", run: "suodi fleet",
		when:    `increase(suodi_edge_clicks_total{fate=~"dropped|lost"}[15m]) > 0`,
		summary: "{{ $labels.instance }} has lost clicks",
	},
	{
		name: "SuodiFilterTripped", severity: "page", wait: "1m", run: "suodi filter status",
		when:    `suodi_edge_filter_tripped == 1`,
		summary: "filter {{ $labels.filter }} has failed too often and is no longer called",
	},
	{
		name: "SuodiCertificateExpires", severity: "ticket", wait: "1h", run: "suodi certificate list",
		when:    `suodi_edge_managed_certificate_expiry_seconds - time() < 7 * 86400`,
		summary: "the certificate for {{ $labels.name }} expires within a week and has not been renewed",
	},
	{
		name: "SuodiEventsLost", severity: "ticket", wait: "0s", run: "suodi webhook log {{ $labels.webhook }}",
		when:    `increase(suodi_webhook_lost_events_total[15m]) > 0`,
		summary: "webhook {{ $labels.webhook }} has lost events",
	},
	{
		name: "SuodiBackupOld", severity: "page", wait: "10m", run: "suodi backup list",
		when:    `time() - max(suodi_backup_last_timestamp_seconds) > 2 * max(suodi_backup_every_seconds)`,
		summary: "no full backup has succeeded for {{ $value | humanizeDuration }}",
	},
	{
		name: "SuodiBackupUnrestorable", severity: "page", wait: "15m", run: "suodi backup list",
		when:    `suodi_backup_restorable == 0`,
		summary: "the backup store has no full backup that can be restored, says {{ $labels.instance }}",
	},
	{
		name: "SuodiBackupChangesOld", severity: "ticket", wait: "10m", run: "suodi backup list",
		when:    `time() - max(suodi_backup_changes_timestamp_seconds) > 900`,
		summary: "changes have not been backed up for {{ $value | humanizeDuration }}",
	},
}

// Command returns the command ops.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("ops", "Print alerting rules and a dashboard for Prometheus and Grafana",
		`Print alerting rules and a dashboard for Prometheus and Grafana, for this version's
metrics. Control nodes and edges serve them at /metrics on the --probe address; set
job_name to suodi for them in prometheus.yml.

  suodi ops alerts >suodi.rules.yml
  suodi ops dashboard >suodi.json`))
	cmd.AddCommand(alertsCommand(c), dashboardCommand(c))
	return cmd
}

func alertsCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "alerts", Short: "Print alerting rules for Prometheus", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Print alerting rules for Prometheus. Each alert says what has happened and which
command shows more. Its annotation runbook_url leads to the section of the manual that
explains how to resolve it, on the control node at --addr. Otherwise, the rules are the
same for every cluster, and none needs to be running.`,
		RunE: func(*cobra.Command, []string) error { return writeRules(c) },
	}
}

// rule is an alert as Prometheus reads it.
type rule struct {
	Alert       string            `yaml:"alert" json:"alert"`
	Expr        string            `yaml:"expr" json:"expr"`
	For         string            `yaml:"for" json:"for"`
	Labels      map[string]string `yaml:"labels" json:"labels"`
	Annotations map[string]string `yaml:"annotations" json:"annotations"`
}

// rule returns the alert for Prometheus, with a link to the manual of the control node at an origin, if one is known.
func (a alert) rule(origin string) rule {
	section := "/manual/alerts#" + strings.ToLower(a.name)
	annotations := map[string]string{
		"summary": a.summary,
		// The node of the link may be the one that is down.
		"description": fmt.Sprintf(
			"Run `%s`. For how to resolve it, see %s on any control node, or /usr/share/doc/suodi/manual/alerts.md.",
			a.run, section),
	}
	if origin != "" {
		annotations["runbook_url"] = origin + section
	}
	return rule{
		Alert: a.name, Expr: a.when, For: a.wait,
		Labels:      map[string]string{"severity": a.severity},
		Annotations: annotations,
	}
}

func writeRules(c *command.Line) error {
	// The rules need no cluster, so an address that other commands refuse must not keep them from being printed.
	origin := ""
	addr, err := c.Addr()
	if err == nil {
		origin = addr.Scheme + "://" + addr.Host
	} else {
		c.Say("The rules have no runbook_url: %v", err)
	}
	var rules []rule
	for _, a := range alerts {
		rules = append(rules, a.rule(origin))
	}
	groups := map[string]any{"groups": []any{map[string]any{"name": "suodi", "rules": rules}}}
	if c.JSON {
		return c.WriteJSON(groups)
	}
	to := yaml.NewEncoder(c.Stdout)
	to.SetIndent(2)
	if err := to.Encode(groups); err != nil {
		return err
	}
	return to.Close()
}
