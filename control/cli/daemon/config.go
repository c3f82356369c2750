package daemon

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/access/auth"
	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/cluster/backup"
	"suodi/control/lib/configfile"
	"suodi/control/lib/logging"
)

// setting is one configuration key of the daemon, which is also a flag.
type setting struct {
	key, standard, help string
	check               func(value string) error // reports an invalid value; nil: any text is valid
	value               string                   // in force
}

// settings of serve, in the order of its help.
func serveSettings() []*setting {
	return []*setting{
		{key: "data", standard: command.DefaultData, help: "`folder` for all of the node's data"},
		{key: "node-id", standard: "", help: "`name` of the node, which cannot be changed (default: its current name, else node-1, or a random name if it joins a cluster)"},
		{key: "voters", standard: "0", check: whole, help: "create a cluster with this `number` of voters, as suodi cluster init does: 1, 3, 5 or 7; ignored unless the data folder is empty"},
		{key: "plain", standard: "no", check: yesOrNo, help: "`yes` creates the cluster without certificates, for nodes that all run on this machine"},
		{key: "join", standard: "", help: "`TOKEN@ADDRESS` of the cluster to join: a join token for a voter, and feed addresses separated by commas; for a cluster without certificates, Raft addresses without a token. Ignored once the node is a member"},
		{key: "join-file", standard: "", help: "`file` that contains the value of --join; use this or SUODI_JOIN if others can see command lines"},
		{key: "cluster-secret", standard: "", help: "`secret` that lets control nodes join the cluster without a token, the same on all of them; set SUODI_CLUSTER_SECRET instead if others can see command lines. With a secret, --join lists the feed addresses of all nodes, and every node can set --voters: the first one creates the cluster once the others are running"},
		{key: "edge-cluster-secret", standard: "", help: "`secret` that lets edges and relays join without a token, the same on all control nodes and edges; set SUODI_EDGE_CLUSTER_SECRET instead if others can see command lines"},
		{key: "advertise", standard: "", check: address, help: "`address` at which other nodes reach the Raft port (default: the one it listens on); with a DNS name, the node can move to another IP address"},
		{key: "api", standard: "127.0.0.1:7070", check: address, help: "`address` of the admin API"},
		{key: "proxies", standard: "", check: networks, help: "`networks` of proxies in front of the admin API whose X-Forwarded-For header is trusted, separated by commas, such as 10.0.0.0/8"},
		{key: "country-db", standard: "", help: "`file` in MaxMind's format that maps IP addresses to countries, to show where people have signed in from; reloaded when it is replaced"},
		{key: "probe", standard: "", help: "`address` that serves /healthz, /readyz and, with --probe-token, /metrics over plain HTTP, for load balancers and monitoring on other machines; empty: none"},
		{key: "probe-token", standard: "", help: "`secret` that /metrics at --probe requires as Authorization: Bearer; set SUODI_PROBE_TOKEN instead if others can see command lines"},
		{key: "api-cert", standard: "", help: "PEM `file` with your own certificate for the admin API, followed by its chain; reloaded when it is replaced (default: a certificate from the cluster, or plain HTTP on loopback)"},
		{key: "api-key", standard: "", help: "PEM `file` with the private key of --api-cert"},
		{key: "feed", standard: "127.0.0.1:7071", check: address, help: "`address` that edges connect to"},
		{key: "raft", standard: "127.0.0.1:7072", check: address, help: "`address` for traffic between control nodes"},
		{key: "heartbeat", standard: "400ms", check: duration, help: "`time` without a message from the leader after which another node takes over; use a longer time for nodes that are far apart or short of CPU time, and the same time on every node"},
		{key: "base-url", standard: "http://127.0.0.1:8080", check: webAddress, help: "`URL` that short links of the first domain begin with; ignored once a domain exists"},
		{key: "console-url", standard: "", check: consoleAddress, help: "`URL` at which people open the console, including on their phones, without a path; used in messages, for single sign-on and for passkeys (default: the admin API's address)"},
		{key: "idle-timeout", standard: "2m", check: positiveDuration, help: "`time` that a connection to the admin API stays open between requests; must be longer than that of a load balancer in front of it"},
		{key: "go-filters", standard: "no", check: yesOrNo, help: "`yes` allows filters of class go (standard Go); each call may block an edge until it returns, and edges need --go-filters too"},
		{key: "blocklists", standard: "", help: "`folder` with block lists in files named NAME.txt, which are reloaded when they change; see suodi blocklist put --help for their format. Setting it on one node of the cluster is enough"},
		{key: "backup", standard: "", help: "`location` of encrypted backups: a folder, or https://HOST/BUCKET/PREFIX of an object store, with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment, or credentials that rotate as the manual describes. Set it on every node: one of them makes the backups; empty: none"},
		{key: "backup-key", standard: "", help: "`secret` that encrypts the backups, from suodi backup key; set SUODI_BACKUP_KEY instead if others can see command lines"},
		{key: "backup-every", standard: "24h", check: period, help: "`time` between full backups; changes are backed up every 30 seconds"},
		{key: "backup-keep", standard: "7d,4w,12m", check: keeping, help: "keep daily, weekly and monthly full backups for this many `days,weeks,months`; changes are kept only for that many days"},
		{key: "backup-secrets", standard: "no", check: yesOrNo, help: "`yes` also backs up the key that decrypts certificates and passwords for other services"},
		{key: "private-webhooks", standard: "no", check: yesOrNo, help: "`yes` allows webhooks at addresses that are not on the public internet"},
		{key: "private-services", standard: "no", check: yesOrNo, help: "`yes` allows sign-in providers and mail servers at addresses that are not on the public internet"},
		{key: "private-destinations", standard: "no", check: yesOrNo, help: "`yes` also checks destinations at addresses that are not on the public internet; see suodi domain set --check-destinations"},
		{key: "detail-days", standard: "90", check: whole, help: "`number` of days to keep individual clicks, so that statistics can be filtered by several properties at once; 0: none are kept"},
		{key: "detail-size", standard: "10", check: whole, help: "maximum `gigabytes` of disk space for individual clicks; the oldest days are deleted first"},
		{key: "clickhouse", standard: "", check: webAddress, help: "`URL` of a ClickHouse server, such as http://USER:PASSWORD@HOST:8123/?database=NAME, which receives a copy of every click in its table suodi_clicks; set SUODI_CLICKHOUSE instead if others can see command lines. Set it on every node; empty: none"},
		{key: "dns-program", standard: "", help: "`path` of a program that handles the ACME challenge dns-01: it is called with present or cleanup, the name of a TXT record and its value, and must not return until the name servers reflect the change"},
		{key: "log-level", standard: "info", check: oneOf(logging.Levels), help: "lowest `level` that is logged: debug, info, warn or error"},
		{key: "log-format", standard: "text", check: oneOf(logging.Formats), help: "`format` of the log: text or json"},
	}
}

// register adds a flag for every setting.
func register(cmd *cobra.Command, settings []*setting) {
	for _, s := range settings {
		cmd.Flags().StringVar(&s.value, s.key, s.standard, s.help)
	}
	for name, values := range map[string][]string{"log-level": logging.Levels, "log-format": logging.Formats} {
		if cmd.Flags().Lookup(name) != nil {
			usage.Complete(cmd, name, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp))
		}
	}
	_ = cmd.MarkFlagDirname("data") // fails only for a flag that is not there
}

// readSettings sets the settings from a YAML file and the environment. Unknown keys are
// an error.
func readSettings(from configfile.Settings, settings []*setting) error {
	from.Prefix, from.Usual, from.OwnVariable = "SUODI_", configfile.Dir+"suodi.yaml", []string{"join"}
	for _, s := range settings {
		from.Keys = append(from.Keys, s.key)
	}
	return from.Read(func(key, value string) error {
		s := find(settings, key)
		s.value = value
		return s.wrong()
	})
}

// fileSettings returns the settings of a file and the environment, without
// flags.
func fileSettings(c *command.Line, file string) ([]*setting, error) {
	settings := serveSettings()
	for _, s := range settings {
		s.value = s.standard
	}
	from := configfile.Settings{Path: file, Named: true, Getenv: c.Getenv, Given: func(string) bool { return false }}
	return settings, readSettings(from, settings)
}

// wrong returns an error if a setting's value is invalid.
func (s *setting) wrong() error {
	if s.check == nil || s.value == s.standard {
		return nil
	}
	if err := s.check(s.value); err != nil {
		return fmt.Errorf("%s %q: %w", s.key, s.value, err)
	}
	return nil
}

func find(settings []*setting, key string) *setting {
	for _, s := range settings {
		if s.key == key {
			return s
		}
	}
	return nil
}

// values returns the settings' values by their keys.
func values(settings []*setting) func(key string) string {
	return func(key string) string { return find(settings, key).value }
}

func whole(value string) error {
	if _, err := strconv.Atoi(value); err != nil {
		return errors.New("must be a whole number")
	}
	return nil
}

func yesOrNo(value string) error {
	if _, known := yesNo[value]; !known {
		return errors.New("must be yes or no")
	}
	return nil
}

// yesNo maps the accepted words to their meaning.
var yesNo = map[string]bool{"yes": true, "true": true, "no": false, "false": false}

func duration(value string) error {
	if _, err := time.ParseDuration(value); err != nil {
		return errors.New("must be a duration such as 400ms or 2s")
	}
	return nil
}

func period(value string) error {
	if every, err := time.ParseDuration(value); err != nil || every < time.Minute {
		return errors.New("must be a duration of a minute or more, such as 24h")
	}
	return nil
}

func address(value string) error {
	if _, _, err := net.SplitHostPort(value); err != nil && value != "" {
		return errors.New("must be an address and a port, such as 127.0.0.1:7070")
	}
	return nil
}

func webAddress(value string) error {
	if u, err := url.Parse(value); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return errors.New("must be a URL such as https://go.example.com")
	}
	return nil
}

// consoleAddress refuses a path, because the console's pages load their scripts and the API from the root.
func consoleAddress(value string) error {
	u, err := url.Parse(value)
	if err == nil && u.Host != "" && (strings.Trim(u.Path, "/") != "" || strings.ContainsAny(value, "?#@")) {
		return errors.New("must be only a scheme and a host, such as https://links.example.com: the console cannot be served below a path, so give it a host name or a port of its own")
	}
	return webAddress(value)
}

func positiveDuration(value string) error {
	if length, err := time.ParseDuration(value); err != nil || length <= 0 {
		return errors.New("must be a duration such as 75s or 11m")
	}
	return nil
}

func networks(value string) error {
	_, err := parseNetworks(value)
	return err
}

func parseNetworks(value string) (all []netip.Prefix, err error) {
	for _, text := range splitList(value) {
		network, err := auth.ParseNetwork(text)
		if err != nil {
			return nil, fmt.Errorf("%s %w", text, err)
		}
		all = append(all, network)
	}
	return all, nil
}

func keeping(value string) error {
	_, err := backup.ParseKeep(value)
	return err
}

func oneOf(words []string) func(string) error {
	return func(value string) error {
		if !slices.Contains(words, value) {
			last := len(words) - 1
			return fmt.Errorf("must be %s or %s", strings.Join(words[:last], ", "), words[last])
		}
		return nil
	}
}
