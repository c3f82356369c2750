package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/lib/repeat"
)

// Three witnesses tell operators what is broken: readiness answers, `suodi cluster status` and alerts.

const (
	probePort  = ":9100"
	probeToken = "chaos-kit-probe-token-0123456789"
	// probeTimeout is how long load balancers and Prometheus wait for an answer.
	probeTimeout = 5 * time.Second
	// statusTimeout is how long `suodi cluster status` may take.
	statusTimeout = 15 * time.Second
	// authorityFile, in the run's folder, has the certificate of the cluster's authority.
	authorityFile = "ca.pem"
)

// probeArgs returns the flags that make a program on a host serve its readiness and its metrics.
func probeArgs(host string) []string {
	return []string{"--probe", addressOf(host) + probePort, "--probe-token", probeToken}
}

// probe returns a process's answer at its probe address, and an error unless that is 200.
func (p *process) probe(ctx context.Context, path string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addressOf(p.host)+probePort+path, nil)
	if err != nil {
		return "", err
	}
	request.Close = true
	request.Header.Set("Authorization", "Bearer "+probeToken)
	response, err := new(http.Transport).RoundTrip(request) // without the environment's proxy
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("status %d: %s", response.StatusCode, body)
	}
	return string(body), err
}

// alertRule is a rule of `suodi ops alerts` that compares one metric with a number. Only such rules name a
// process without a history of samples.
type alertRule struct {
	name, metric, comparison string
	limit                    float64
}

// simpleRule matches the expression of an alertRule.
var simpleRule = regexp.MustCompile(`^(\w+)(?:\{job="suodi"\})? (==|<|>) ([0-9.e]+)$`)

// parseRules returns the rules that the kit can evaluate, from the output of `suodi ops alerts --json`.
func parseRules(text []byte) (rules []alertRule, err error) {
	var file struct {
		Groups []struct {
			Rules []struct{ Alert, Expr string }
		}
	}
	if err := json.Unmarshal(text, &file); err != nil {
		return nil, err
	}
	for _, group := range file.Groups {
		for _, rule := range group.Rules {
			parts := simpleRule.FindStringSubmatch(rule.Expr)
			if parts == nil {
				continue
			}
			limit, err := strconv.ParseFloat(parts[3], 64)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", rule.Alert, err)
			}
			rules = append(rules, alertRule{name: rule.Alert, metric: parts[1], comparison: parts[2], limit: limit})
		}
	}
	return rules, nil
}

// holds reports whether the rule's expression is true for a sample among metrics, in Prometheus's text format.
func (r alertRule) holds(metrics string) bool {
	for line := range strings.Lines(metrics) {
		if !strings.HasPrefix(line, r.metric+" ") && !strings.HasPrefix(line, r.metric+"{") {
			continue
		}
		fields := strings.Fields(line)
		value, err := strconv.ParseFloat(fields[len(fields)-1], 64)
		if err == nil && r.holdsFor(value) {
			return true
		}
	}
	return false
}

func (r alertRule) holdsFor(value float64) bool {
	switch r.comparison {
	case "<":
		return value < r.limit
	case ">":
		return value > r.limit
	default:
		return value == r.limit
	}
}

// loadRules reads the program's alerting rules. The one about free space is left out: it holds all the time on the
// kit's small disks, and so would say nothing about a fault.
func (k *kit) loadRules(ctx context.Context) error {
	text, err := exec.CommandContext(ctx, k.config.Suodi, "ops", "alerts", "--json").Output()
	if err != nil {
		return err
	}
	rules, err := parseRules(text)
	k.rules = slices.DeleteFunc(rules, func(r alertRule) bool { return r.metric == "suodi_disk_free_bytes" })
	return err
}

// alertsOf returns the names of the alerts whose expressions hold for a process.
func (k *kit) alertsOf(ctx context.Context, p *process) (names []string) {
	metrics, err := p.probe(ctx, "/metrics")
	if err != nil {
		metrics = "up 0\n" // as Prometheus records it
	}
	for _, rule := range k.rules {
		if rule.holds(metrics) {
			names = append(names, rule.name)
		}
	}
	return names
}

// runStatus returns what `suodi cluster status` prints for a control node, and whether the command fails.
func (k *kit) runStatus(ctx context.Context, asked *process) (text string, fails bool) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, k.config.Suodi, "cluster", "status",
		"--addr", "https://"+addressOf(asked.host)+apiPort, "--ca", filepath.Join(k.config.Dir, authorityFile))
	cmd.Env = append(os.Environ(), "SUODI_TOKEN="+token)
	said, err := cmd.CombinedOutput()
	return string(said), err != nil
}

// callsAttentionTo reports whether the output of `suodi cluster status` calls attention to a node or an edge.
func callsAttentionTo(status, id string) bool {
	named := regexp.MustCompile(`\b(nodes?|edge) ([\w-]+, )*` + regexp.QuoteMeta(id) + `[ ,:']`)
	for line := range strings.Lines(status) {
		if strings.Contains(line, "attention") && named.MatchString(line) {
			return true
		}
	}
	return false
}

// checkStatusNames returns an error unless the status of another control node names a process, and fails if that
// is a control node. If no other node is running, the command can only fail.
func (k *kit) checkStatusNames(ctx context.Context, culprit *process) (err error) {
	for _, asked := range k.nodes {
		if _, down := asked.probe(ctx, "/healthz"); asked == culprit || down != nil {
			continue
		}
		text, fails := k.runStatus(ctx, asked)
		if callsAttentionTo(text, culprit.name()) && (fails || slices.Contains(k.edges, culprit)) {
			return nil
		}
		err = fmt.Errorf("the status of %s does not name %s, or does not fail: %s", asked.host, culprit.name(), text)
	}
	return err
}

// checkWitnesses returns an error unless all three witnesses name a process.
func (k *kit) checkWitnesses(ctx context.Context, culprit *process) error {
	if answer, err := culprit.probe(ctx, "/readyz"); err == nil {
		return fmt.Errorf("%s says %q", culprit.host, strings.TrimSpace(answer))
	}
	if len(k.alertsOf(ctx, culprit)) == 0 {
		return fmt.Errorf("no alert's expression holds for %s", culprit.host)
	}
	return k.checkStatusNames(ctx, culprit)
}

// checkAlert returns an error unless an alert's expression holds for one control node, and for no other.
func (k *kit) checkAlert(ctx context.Context, alert string, culprit *process) (err error) {
	for _, p := range k.nodes {
		if holds := slices.Contains(k.alertsOf(ctx, p), alert); holds != (p == culprit) {
			err = errors.Join(err, fmt.Errorf("%s holds for %s: %t", alert, p.host, holds))
		}
	}
	return err
}

// eventually calls check until it returns nil, and returns its last error once the time to recover has passed.
func eventually(ctx context.Context, check func() error) error {
	deadline := time.Now().Add(recovery)
	for {
		err := check()
		if err == nil || time.Now().After(deadline) || !repeat.Sleep(ctx, 250*time.Millisecond) {
			return err
		}
	}
}
