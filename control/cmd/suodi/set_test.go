package main

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"suodi/control"
	"suodi/control/cli"
)

// terminal runs commands in this process, against a control plane of its own.
type terminal struct {
	t      *testing.T
	server *control.Server
}

func openTerminal(t *testing.T) terminal {
	t.Helper()
	server, err := control.Open(t.Context(), control.Config{
		Dir: t.TempDir(), API: "127.0.0.1:0", Feed: "127.0.0.1:0", Raft: "127.0.0.1:0", BaseURL: "http://s.example",
		PrivateServices: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
	return terminal{t, server}
}

func (term terminal) getenv(name string) string {
	return map[string]string{"SUODI_ADDR": term.server.APIURL(), "SUODI_TOKEN": term.server.Token()}[name]
}

// try returns the output of a command, and its exit code.
func (term terminal) try(args ...string) (stdout, stderr string, code int) {
	var out, said bytes.Buffer
	in := cli.Invocation{Args: args, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &said, Getenv: term.getenv}
	code = cli.Run(term.t.Context(), in)
	return out.String(), said.String(), code
}

// run returns the output of a command that must succeed.
func (term terminal) run(args ...string) string {
	term.t.Helper()
	stdout, stderr, code := term.try(args...)
	if code != cli.ExitDone {
		term.t.Fatalf("suodi %q: %s", args, stderr)
	}
	return stdout
}

// settings runs a command with --json, and returns the values in its answer by their paths, such as fields.utm.source.
func (term terminal) settings(args ...string) map[string]string {
	term.t.Helper()
	values := map[string]string{}
	flatten(values, "", json.RawMessage(term.run(append(slices.Clone(args), "--json")...)))
	for _, stamp := range []string{"revision", "updated_at"} {
		delete(values, stamp)
	}
	return values
}

func flatten(values map[string]string, path string, text json.RawMessage) {
	var object map[string]json.RawMessage
	var list []json.RawMessage
	if json.Unmarshal(text, &list) == nil && len(list) == 1 && list[0][0] == '{' {
		text = list[0]
	}
	if json.Unmarshal(text, &object) != nil {
		values[path] = strings.Join(strings.Fields(string(text)), " ")
		return
	}
	for name, value := range object {
		flatten(values, strings.TrimPrefix(path+"."+name, "."), value)
	}
}

// differences returns the paths whose values differ, sorted and separated by spaces.
func differences(before, after map[string]string) string {
	all := maps.Clone(before)
	maps.Copy(all, after)
	maps.DeleteFunc(all, func(path, _ string) bool { return before[path] == after[path] })
	return strings.Join(slices.Sorted(maps.Keys(all)), " ")
}

// flagChange is a flag with its value at first (empty: it is not given), a second value, and what that changes.
type flagChange struct{ flag, first, second, changes string }

// untriedLinkFlags are for single links, or do not go with the other flags of the template below.
const untriedLinkFlags = "alias external-id password state ban-reason " +
	"filter split sticky if-missing forward-fixed default"

// setCommands has every set command. FILES stands for a folder with the files a and b.
var setCommands = map[string]struct {
	args    string
	flags   []flagChange
	untried string // flags that are no settings, cannot be changed, or need a certificate or a filter
}{
	"space": {args: "brand", flags: []flagChange{{"title", "A", "B", "title"}}},
	"mail": {flags: []flagChange{
		{"port", "2525", "2526", "port"},
		{"security", "starttls", "tls", "security"},
		{"user", "a", "b", "user"},
		{"from", "a@example.com", "b@example.com", "from"},
		{"password", "a", "", "has_password"},
		{"host", "a.example.com", "b.example.com", "host"},
	}},
	"provider": {args: "company", untried: "header network", flags: []flagChange{
		{"title", "A", "B", "title"},
		{"client", "a", "b", "client_id"},
		{"scope", "a,b", "c", "scopes"},
		{"groups", "a", "b", "groups"},
		{"role", "a=editor@brand", "CN=Sales,DC=example=editor@brand", "roles.group"},
		{"only", "true", "false", "only"},
		{"trust-addresses", "true", "false", "trust_addresses"},
		{"secret", "a", "", "has_client_secret"},
		{"issuer", "https://a.example.com", "https://b.example.com", "issuer"},
	}},
	"user": {args: "anna", untried: "domain space", flags: []flagChange{
		{"address", "a@example.com", "b@example.com", "address"},
		{"tag", "a", "b", "roles.tags"},
		{"template", "one", "two", "roles.template"},
		{"role", "creator", "creator", ""},
		{"name", "Anna", "ANNA", "name"},
	}},
	"campaign": {args: "spring", flags: []flagChange{
		{"title", "A", "B", "title"},
		{"start", "2027-03-01", "2027-03-02", "start"},
		{"end", "2027-04-01", "2027-04-02", "end"},
		{"goal", "orders", "clicks", "goal"},
		{"target", "10", "20", "target"},
		{"compare", "one", "two", "compare"},
		{"tag", "a", "b", "tag"},
		{"utm-campaign", "", "a", "tag utm_campaign"},
		{"space", "", "brand", "space utm_campaign"},
		{"link", "", "s.example/a", "links space"},
		{"domain", "", "s.example", "domain"},
	}},
	"partner": {args: "li --domain other.example --space brand", untried: "domain space", flags: []flagChange{
		{"title", "A", "B", "title"},
		{"customer", "a", "b", "customer"},
		{"payout", "a", "b", "payout"},
		{"share", "12.5", "7", "share"},
		{"window", "40", "50", "window"},
		{"hold", "3", "4", "hold"},
		{"new-page", "", "true", "url"},
		{"paused", "true", "false", "paused"},
	}},
	"webhook": {args: "team https://hooks.example.com/", flags: []flagChange{
		{"event", "link.banned", "link.dead", "events"},
		{"tag", "a", "b", "tag"},
		{"link", "s.example/a", "s.example/b", "slug"},
		{"order", "link", "strict", "order"},
		{"batch", "5", "0", "batch"},
		{"format", "generic", "dingtalk", "format"},
		{"secret", "a", "", "has_secret secret_id"},
		{"paused", "true", "false", "paused"},
	}},
	"domain": {args: "shop.example", untried: "origin-ca", flags: []flagChange{
		{"base-url", "https://shop.example:8443", "https://shop.example:9443", "base_url"},
		{"origin", "https://a.example.com", "https://b.example.com", "origin origins"},
		{"origin-for", "/a=https://a.example.com", "/a=https://b.example.com", "origin_paths.origins"},
		{"origin-host", "a.example.com", "b.example.com", "origin_host"},
		{"origin-health", "/a", "/b", "origin_health"},
		{"origin-idle", "10s", "20s", "origin_idle_seconds"},
		{"drop-header", "X-A", "X-B", "drop_headers"},
		{"error-page", "FILES/a", "FILES/b", "error_page"},
		{"https-only", "true", "false", "https_only"},
		{"redirect-to", "https://a.example.com", "https://b.example.com", "redirect_to"},
		{"origin-name", "a.example.com", "b.example.com", "origin_name"},
		{"origin-timeout", "10s", "20s", "origin_timeout_seconds"},
		{"short-link-habits", "true", "false", "short_link_habits"},
		{"header", "X-A: a", "X-B: b", "headers.X-B"},
		{"root-url", "https://example.org/a", "https://example.org/b", "root_url"},
		{"not-found-url", "https://example.org/a", "https://example.org/b", "not_found_url"},
		{"page-name", "A", "B", "page_name"},
		{"logo-color", "#111111", "#222222", "logo_color"},
		{"footer", "A", "B", "footer_text"},
		{"footer-url", "https://example.org/a", "https://example.org/b", "footer_url"},
		{"guest-url", "https://a.example.com", "https://b.example.com", "guest_url"},
		{"time-zone", "Asia/Shanghai", "Europe/Berlin", "time_zone"},
		{"slug-length", "5", "6", "slug_length"},
		{"app-schemes", "weixin", "tel", "app_schemes"},
		{"reserve", "a", "b", "reserved_slugs"},
		{"default-status", "301", "308", "default_status"},
		{"robots-txt", "FILES/a", "FILES/b", "robots_txt"},
		{"check-destinations", "true", "false", "check_destinations"},
		{"fold-case", "", "true", "fold_case"},
		{"default", "", "true", "default"},
	}},
	"template": {args: "poster", untried: untriedLinkFlags, flags: []flagChange{
		{"note", "A", "B", "fields.note"},
		{"space", "brand", "other", "fields.space"},
		{"click-parameter", "a", "b", "fields.click_parameter"},
		{"name", "A", "B", "title"},
		{"title", "A", "B", "fields.title"},
		{"tag", "a", "b", "fields.tags"},
		{"campaign", "a", "b", "fields.campaign"},
		{"allow", "ios", "android", "fields.allow"},
		{"guard", "wechat", "qq", "fields.guard"},
		{"refused", "404", "page", "fields.refused"},
		{"not-before", "2090-01-01T00:00:00Z", "2090-01-02T00:00:00Z", "fields.not_before"},
		{"not-after", "2091-01-01T00:00:00Z", "never", "fields.not_after"},
		{"quota", "5", "6", "fields.quota.visits"},
		{"when-unsure", "serve", "fallback", "fields.quota.when_unsure"},
		{"fallback", "https://example.org/a", "https://example.org/b", "fields.fallback_url"},
		{"route", "os=ios -> https://example.org/a", "os=ios -> https://example.org/b", "fields.routes.to"},
		{"status", "302", "307", "fields.status"},
		{"forward-query", "append", "link_wins", "fields.forward.query"},
		{"forward-path", "true", "false", "fields.forward.path"},
		{"utm-source", "a", "b", "fields.utm.source"},
		{"utm-medium", "a", "b", "fields.utm.medium"},
		{"utm-campaign", "a", "b", "fields.utm.campaign"},
		{"utm-term", "a", "b", "fields.utm.term"},
		{"utm-content", "a", "b", "fields.utm.content"},
		{"ios-link", "https://example.org/a", "https://example.org/b", "fields.deep_links.ios"},
		{"android-app", "com.example.a", "com.example.b", "fields.deep_links.android.package"},
		{"android-link", "https://example.org/a", "https://example.org/b", "fields.deep_links.android.url"},
		{"android-fallback", "https://example.org/a", "https://example.org/b", "fields.deep_links.android.fallback"},
		{"card-title", "A", "B", "fields.preview.title"},
		{"card-text", "A", "B", "fields.preview.text"},
		{"card-image", "https://example.org/a.png", "https://example.org/b.png", "fields.preview.image"},
	}},
}

// prepare makes what the flags of setCommands refer to, and returns the folder for FILES.
func (term terminal) prepare() string {
	folder := term.t.TempDir()
	for name, text := range map[string]string{
		"a": "User-agent: a\n", "b": "User-agent: b\n",
		"users.yaml": "users:\n  - { address: anna@example.com, name: Anna, roles: [{ role: viewer }] }\n",
	} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			term.t.Fatal(err)
		}
	}
	term.run("apply", "-f", filepath.Join(folder, "users.yaml"))
	for _, command := range []string{
		"space set brand", "space set other", "domain set other.example",
		"template set one --tag x", "template set two --tag y", "campaign set one", "campaign set two",
		"link create https://example.org/ --slug a", "link create https://example.org/ --slug b",
	} {
		term.run(strings.Fields(command)...)
	}
	return folder
}

// Every set command changes what a flag gives, and keeps the rest.
func TestClusterSetKeepsTheRest(t *testing.T) {
	t.Parallel()
	term := openTerminal(t)
	folder := term.prepare()
	for _, group := range slices.Sorted(maps.Keys(setCommands)) {
		t.Run(group, func(t *testing.T) {
			term, test := terminal{t, term.server}, setCommands[group]
			flag := func(name, value string) string {
				return "--" + name + "=" + strings.Replace(value, "FILES", folder, 1)
			}
			create := append([]string{group, "set"}, strings.Fields(test.args)...)
			alone := slices.Clone(create[:min(len(create), 3)])
			for _, change := range test.flags {
				if change.first != "" {
					create = append(create, flag(change.flag, change.first))
				}
			}
			before := term.settings(create...)
			for _, change := range append([]flagChange{{flag: "json", second: "true"}}, test.flags...) {
				after := term.settings(append(slices.Clone(alone), flag(change.flag, change.second))...)
				if got := differences(before, after); got != change.changes {
					t.Errorf("--%s changes %q, want %q", change.flag, got, change.changes)
				}
				before = after
			}
		})
	}
}

// Scripts give all settings each time, and do not know what was there.
func TestClusterSetAgain(t *testing.T) {
	t.Parallel()
	term := openTerminal(t)
	const url = "https://hooks.example.com/"
	term.run("webhook", "set", "team", url, "--paused", "--batch", "5")
	if got := term.settings("webhook", "set", "team", url, "--format", "slack"); got["paused"] == "true" {
		t.Errorf("a webhook that is set again stays paused: %v", got)
	}
	term.run("campaign", "set", "sale", "--tag", "a", "--start", "2025-03-01", "--end", "2025-03-31")
	term.run("campaign", "set", "sale", "--tag", "a", "--start", "2027-03-01")
}

// setCommands lacks no command and no flag.
func TestSetCommandsAreListed(t *testing.T) {
	t.Parallel()
	help := func(args ...string) string {
		var out bytes.Buffer
		getenv := func(string) string { return "" }
		cli.Run(t.Context(), cli.Invocation{Args: append(args, "--help"), Stdout: &out, Stderr: &out, Getenv: getenv})
		return out.String()
	}
	found := 0
	for _, group := range regexp.MustCompile(`(?m)^  ([a-z-]+) `).FindAllStringSubmatch(help(), -1) {
		if !strings.Contains(help(group[1]), "\n  set ") {
			continue
		}
		found++
		test := setCommands[group[1]]
		known := strings.Fields(test.untried + " help wait no-wait strict yes")
		for _, change := range test.flags {
			known = append(known, change.flag)
		}
		own, _, _ := strings.Cut(help(group[1], "set"), "Global Flags:")
		for _, flag := range regexp.MustCompile(`(?m)^ {2,6}(?:-\w, )?--([a-z-]+)`).FindAllStringSubmatch(own, -1) {
			if !slices.Contains(known, flag[1]) {
				t.Errorf("setCommands lacks %s set --%s", group[1], flag[1])
			}
		}
	}
	if found != len(setCommands) {
		t.Errorf("there are %d set commands, and %d are listed", found, len(setCommands))
	}
}

func TestClusterMailPort(t *testing.T) {
	t.Parallel()
	term := openTerminal(t)
	for _, step := range [][2]string{
		{"--host smtp.example.com --password x --from a@example.com", `587 "starttls"`},
		{"--port 465", `465 "tls"`},
		{"--security starttls", `587 "starttls"`},
		{"--host smtp.example.com:465", `465 "tls"`},
		{"--port 25", `25 "starttls"`},
		{"--port 587 --security tls", `587 "tls"`},
		{"--from b@example.com", `587 "tls"`},
		{"--port=", `465 "tls"`},
	} {
		saved := term.settings(strings.Fields("mail set " + step[0])...)
		if got := saved["port"] + " " + saved["security"]; got != step[1] {
			t.Errorf("after %s: %s, want %s", step[0], got, step[1])
		}
	}
}
