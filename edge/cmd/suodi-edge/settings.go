package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/lib/buildinfo"
	"suodi/control/lib/configfile"
	"suodi/control/lib/failpoint"
	"suodi/control/lib/logging"
	"suodi/edge"
	"suodi/edge/cert"
)

// settings are read from the configuration file, the environment and flags:
// configfile.Rule.
type settings struct {
	Listen            string
	Admin             string
	Probe, ProbeToken string
	Data              string
	ID                string
	Upstream          []string
	Relay             string
	LogLevel          string
	LogFormat         string

	TLS          string
	PostQuantum  bool
	Certificates []string
	Console      string

	Proxies       []string
	ProxyProtocol bool

	PrivateOrigins []string

	RatePerAddress        float64
	Rate                  float64
	ConnectionsPerAddress int
	Connections           int

	IOUring         string
	GoFilters       bool
	CountryDB       string
	AccessLog       string
	AccessSample    int
	AccessFormat    string
	AccessAddresses bool

	Clicks     bool
	ClicksDisk int
	Uncounted  []string

	DrainDelay  time.Duration
	IdleTimeout time.Duration
	LeaseWait   time.Duration

	Join     string
	JoinFile string
	Secret   string

	takeOver    bool
	version     bool
	checkConfig bool
	checkReady  bool
	example     bool
}

// usage begins the text of --help; the flags follow.
const usage = `suodi-edge serves visits from its own copy of the links, which it keeps up to
date by following a control plane's feed.

Usage: suodi-edge [flags]

Every setting can also be a key in the configuration file, a YAML file
with lines like "listen: 127.0.0.1:8080", or an environment variable, such as
SUODI_EDGE_LISTEN. ` + configfile.Rule + `

SIGTERM drains and stops the edge; SIGHUP reloads certificates. SIGUSR2 upgrades the edge: a
new process starts, reads the settings and takes over without dropping a visit.

`

// list is a flag with comma-separated values.
type list struct {
	to    *[]string
	check func(value string) error // returns an error that says what is valid; nil: any text is
}

func (l list) String() string {
	if l.to == nil {
		return ""
	}
	return strings.Join(*l.to, ",")
}

func (l list) Set(s string) error {
	*l.to = nil
	for one := range strings.SplitSeq(s, ",") {
		if one = strings.TrimSpace(one); one == "" {
			continue
		}
		if l.check != nil {
			if err := l.check(one); err != nil {
				return err
			}
		}
		*l.to = append(*l.to, one)
	}
	return nil
}

// choice is a flag with a fixed set of values.
type choice struct {
	to    *string
	words []string
}

func (c choice) String() string {
	if c.to == nil {
		return ""
	}
	return *c.to
}

func (c choice) Set(s string) error {
	if !slices.Contains(c.words, s) {
		last := len(c.words) - 1
		return fmt.Errorf("must be %s or %s", strings.Join(c.words[:last], ", "), c.words[last])
	}
	*c.to = s
	return nil
}

// parse reads the command line and the file it names.
func parse(args []string, stdout, stderr io.Writer) (*settings, error) {
	s := &settings{
		Listen: "127.0.0.1:8080",
		Admin:  "127.0.0.1:8081",
		Data:   "./data/edge",
		Upstream: []string{
			"127.0.0.1:7071",
		},
		LogLevel:    "info",
		LogFormat:   "text",
		IOUring:     edge.IOUringAuto,
		Clicks:      true,
		PostQuantum: true,
		ClicksDisk:  1024,

		AccessFormat: edge.AccessJSON,
	}
	flags := flag.NewFlagSet("suodi-edge", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.Usage = func() {
		_, _ = io.WriteString(stderr, usage) // nothing can be done if stderr is closed
		flags.PrintDefaults()
	}
	file := flags.String("config", "", "YAML `file` with these settings as keys (default "+configfile.Dir+"edge.yaml, if it exists)")
	flags.StringVar(&s.Listen, "listen", s.Listen, "`address` for visitors")
	flags.StringVar(&s.Admin, "admin", s.Admin, "`address` for /healthz, /readyz, /metrics and /debug/pprof; loopback only")
	flags.StringVar(
		&s.Probe,
		"probe",
		s.Probe,
		"`address` for load balancers and monitoring on other machines: /healthz, /readyz and, with --probe-token, /metrics over plain HTTP; empty for none",
	)
	flags.StringVar(
		&s.ProbeToken,
		"probe-token",
		s.ProbeToken,
		"`secret` that requests for /metrics at --probe must send, as Authorization: Bearer; set SUODI_EDGE_PROBE_TOKEN instead if others can see command lines",
	)
	flags.StringVar(&s.Data, "data", s.Data, "`directory` for the edge's copy of the links")
	flags.StringVar(&s.ID, "id", s.ID, "`name` of this edge in the fleet (default the name it joined with, or edge-1)")
	flags.Var(
		list{&s.Upstream, checkAddress},
		"upstream",
		"`addresses` of control nodes' feeds, or of relays, separated by commas; loopback only until the edge has joined a cluster",
	)
	flags.StringVar(
		&s.Join,
		"join",
		s.Join,
		"join `token` for a cluster (from suodi cluster token), only needed once: the edge keeps the identity that it receives in --data",
	)
	flags.StringVar(
		&s.JoinFile,
		"join-file",
		s.JoinFile,
		"`file` with the join token, so that other users of the machine cannot see it on the command line; you can also set SUODI_JOIN",
	)
	flags.StringVar(
		&s.Secret,
		"cluster-secret",
		s.Secret,
		"`secret` that lets the edge join without a token: the control nodes' edge-cluster-secret; set SUODI_EDGE_CLUSTER_SECRET instead if others can see command lines",
	)
	flags.StringVar(
		&s.Relay,
		"relay",
		s.Relay,
		"`address` at which other edges can follow this one, as their --upstream; loopback only until the edge has joined a cluster; empty for none",
	)
	flags.Var(choice{&s.LogLevel, logging.Levels}, "log-level", "lowest `level` to log: debug, info, warn or error")
	flags.Var(choice{&s.LogFormat, logging.Formats}, "log-format", "log `format`: text or json")
	for _, name := range []string{"log-level", "log-format"} { // help quotes texts
		flags.Lookup(name).DefValue = strconv.Quote(flags.Lookup(name).DefValue)
	}
	flags.StringVar(
		&s.TLS,
		"tls",
		s.TLS,
		"`address` for visitors over TLS, with the certificates that the cluster orders (suodi certificate) and those from --certificates",
	)
	flags.BoolVar(&s.PostQuantum, "post-quantum", s.PostQuantum,
		"agree on keys as browsers prefer, so that recorded visits stay secret; false: new connections cost less")
	flags.Var(
		list{&s.Certificates, checkPair},
		"certificates",
		"PEM `files` for TLS, separated by commas, each as CERTIFICATE:KEY; reloaded when they change or on SIGHUP. They take precedence over the cluster's certificates for the same names",
	)
	flags.StringVar(
		&s.Console,
		"console",
		s.Console,
		"`address` of a control node's API on this machine, such as 127.0.0.1:7070, with https:// before it if it uses TLS: TLS connections for the console's name (suodi certificate order --console) are forwarded there",
	)
	flags.Var(
		list{&s.Proxies, checkNetwork},
		"proxies",
		"`networks` of proxies that are trusted to set X-Forwarded-For, such as 10.0.0.0/8, separated by commas",
	)
	flags.BoolVar(&s.ProxyProtocol, "proxy-protocol", s.ProxyProtocol, "expect connections from --proxies to begin with a PROXY header, version 1 or 2")
	flags.Var(
		list{&s.PrivateOrigins, checkNetwork},
		"private-origins",
		"`networks` outside the public internet in which domains' origins may be, such as 127.0.0.1 or 10.0.0.0/8, separated by commas",
	)
	flags.Float64Var(
		&s.RatePerAddress,
		"rate-per-address",
		s.RatePerAddress,
		"`visits` per second from one address, with bursts of twice as many; further visits get 429; 0 for no limit",
	)
	flags.Float64Var(&s.Rate, "rate", s.Rate, "`visits` per second in total; 0 for no limit")
	flags.IntVar(
		&s.ConnectionsPerAddress,
		"connections-per-address",
		s.ConnectionsPerAddress,
		"open `connections` from one address, except --proxies; further connections get 429 or, over TLS, no response; 0 for no limit",
	)
	flags.IntVar(
		&s.Connections,
		"connections",
		s.Connections,
		"open `connections` in total; further connections get 503 or, over TLS, no response; 0 for 80% of the file descriptor limit",
	)
	flags.Var(
		choice{&s.IOUring, []string{edge.IOUringAuto, edge.IOUringOn, edge.IOUringOff}},
		"io-uring",
		"`mode` for Linux's io_uring, which serves connections with fewer system calls: auto (used if the system supports it), on or off",
	)
	flags.BoolVar(&s.GoFilters, "go-filters", s.GoFilters, "run filters of class go (standard Go); a running one can block all visits")
	flags.StringVar(&s.CountryDB, "country-db", s.CountryDB, "`file` in MaxMind's format that maps IP addresses to countries; reloaded when it is replaced")
	flags.StringVar(
		&s.AccessLog,
		"access-log",
		s.AccessLog,
		"`file` to log visits to, a line each; reopened on SIGHUP; - for standard output, empty for none",
	)
	flags.IntVar(&s.AccessSample, "access-sample", s.AccessSample, "log one visit in `n`; 0 for every visit")
	flags.StringVar(&s.AccessFormat, "access-format", s.AccessFormat,
		"`format` of the access log: json, or combined as nginx and Apache write it")
	flags.BoolVar(&s.AccessAddresses, "access-addresses", s.AccessAddresses,
		"log visitors' whole addresses, which are personal data, and not only their networks")
	flags.BoolVar(&s.Clicks, "clicks", s.Clicks, "count visits for link statistics; --clicks=false turns this off")
	flags.IntVar(
		&s.ClicksDisk,
		"clicks-disk",
		s.ClicksDisk,
		"`megabytes` of disk space in --data for clicks that the control plane has not received yet, and for clicks of the last two days, in case it needs them again",
	)
	flags.Var(list{&s.Uncounted, checkNetwork}, "uncounted", "`networks` such as 10.0.0.0/8 whose visits are not counted, separated by commas")
	flags.DurationVar(
		&s.DrainDelay,
		"drain-delay",
		s.DrainDelay,
		"`time`, such as 10s, to keep accepting connections after SIGTERM while /readyz returns 503, so that load balancers notice",
	)
	flags.DurationVar(
		&s.IdleTimeout,
		"idle-timeout",
		s.IdleTimeout,
		"`time` that a connection stays open between requests; must be longer than that of a load balancer in front of the edge; 0 for 75s",
	)
	flags.DurationVar(
		&s.LeaseWait,
		"lease-wait",
		s.LeaseWait,
		"longest `time` that a visit to a link with a quota waits for the control plane before the link's when-unsure applies; 0 for 200ms",
	)
	flags.BoolVar(
		&s.takeOver,
		"take-over",
		false,
		"take over from the edge that uses this data directory, without dropping a visit: the old edge hands over its addresses and exits",
	)
	flags.BoolVar(&s.version, "version", false, "print the version and exit")
	flags.BoolVar(&s.checkConfig, "check-config", false, "check the settings and exit")
	flags.BoolVar(
		&s.checkReady,
		"check-ready",
		false,
		"check whether the running edge with these settings is ready, and exit; use it as a container's health check",
	)
	flags.BoolVar(&s.example, "example-config", false, "print a configuration file with every key explained and the given flags set, and exit")
	if err := flags.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			return nil, err
		}
		return nil, errUsage // the flag package has printed the reason
	}
	if flags.NArg() > 0 {
		return nil, fmt.Errorf("unexpected argument %q; %w", flags.Arg(0), errUsage)
	}
	if s.version {
		return s, nil
	}
	if s.example {
		return s, writeExample(stdout, flags)
	}
	return s, readSettings(*file, flags)
}

// config converts the settings to the edge's configuration.
func (s *settings) config(logger *slog.Logger) (edge.Config, error) {
	join, err := configfile.Join{Flag: s.Join, File: s.JoinFile, Env: os.Getenv(configfile.JoinEnv), Data: s.Data}.Read()
	if err != nil {
		return edge.Config{}, err
	}
	if _, at, found := strings.Cut(join, "@"); found {
		return edge.Config{}, fmt.Errorf("--join must be the token alone; specify the control node's address as --upstream %s; %w", at, errUsage)
	}
	config := edge.Config{
		Dir:                   s.Data,
		ID:                    s.ID,
		Listen:                s.Listen,
		Admin:                 s.Admin,
		Probe:                 s.Probe,
		ProbeToken:            s.ProbeToken,
		Upstream:              s.Upstream,
		Relay:                 s.Relay,
		Join:                  join,
		Secret:                s.Secret,
		TLS:                   s.TLS,
		Console:               s.Console,
		TakeOver:              s.takeOver,
		ProxyProtocol:         s.ProxyProtocol,
		RatePerAddress:        s.RatePerAddress,
		Rate:                  s.Rate,
		ConnectionsPerAddress: s.ConnectionsPerAddress,
		Connections:           s.Connections,
		IOUring:               s.IOUring,
		GoFilters:             s.GoFilters,
		CountryDB:             s.CountryDB,
		AccessLog:             s.AccessLog,
		AccessSample:          s.AccessSample,
		AccessFormat:          s.AccessFormat,
		AccessAddresses:       s.AccessAddresses,
		PostQuantumOff:        !s.PostQuantum,
		ClicksOff:             !s.Clicks,
		ClickBytes:            int64(s.ClicksDisk) << 20,
		SharedMemory:          sharedMemory(),
		IdleTimeout:           s.IdleTimeout,
		DrainDelay:            s.DrainDelay,
		LeaseWait:             s.LeaseWait,
		Version:               buildinfo.Version(),
		Logger:                logger,
	}
	step, err := failpoint.Parse(os.Getenv(failpoint.Env))
	if err != nil {
		return config, fmt.Errorf("%s: %w; %w", failpoint.Env, err, errUsage)
	}
	config.Step = step
	for _, pair := range s.Certificates {
		certificate, key, _ := strings.Cut(pair, ":")
		config.Certificates = append(config.Certificates, cert.Pair{Certificate: certificate, Key: key})
	}
	config.Proxies, config.Uncounted = networks(s.Proxies), networks(s.Uncounted)
	config.PrivateOrigins = networks(s.PrivateOrigins)
	return config, nil
}

func checkAddress(text string) error {
	if _, _, err := net.SplitHostPort(text); err != nil {
		return errors.New("must be addresses with ports, such as 127.0.0.1:7071")
	}
	return nil
}

func checkPair(text string) error {
	if _, _, ok := strings.Cut(text, ":"); !ok {
		return errors.New("must be two files, as CERTIFICATE:KEY")
	}
	return nil
}

func checkNetwork(text string) error {
	if _, err := parseNetwork(text); err != nil {
		return errors.New("must be networks such as 10.0.0.0/8")
	}
	return nil
}

// parseNetwork parses a network or a single address.
func parseNetwork(text string) (netip.Prefix, error) {
	if address, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(address, address.BitLen()), nil
	}
	network, err := netip.ParsePrefix(text)
	return network.Masked(), err
}

// networks parses texts that checkNetwork has accepted.
func networks(texts []string) (found []netip.Prefix) {
	for _, text := range texts {
		network, _ := parseNetwork(text)
		found = append(found, network)
	}
	return found
}

// notInFile are the flags that are not settings.
var notInFile = []string{"config", "take-over", "version", "check-config", "check-ready", "example-config"}

// readSettings sets the flags that the command line has no values for.
func readSettings(file string, flags *flag.FlagSet) error {
	given := map[string]bool{}
	flags.Visit(func(f *flag.Flag) { given[f.Name] = true })
	from := configfile.Settings{
		Path: file, Named: given["config"], Usual: configfile.Dir + "edge.yaml", Prefix: "SUODI_EDGE_", Getenv: os.Getenv,
		AllowEmpty: true, Given: func(key string) bool { return given[key] },
	}
	flags.VisitAll(func(f *flag.Flag) {
		if !slices.Contains(notInFile, f.Name) {
			from.Keys = append(from.Keys, f.Name)
		}
	})
	return from.Read(func(key, value string) error { return setFlag(flags.Lookup(key), value) })
}

// writeExample prints a configuration file.
func writeExample(w io.Writer, flags *flag.FlagSet) error {
	given := map[string]bool{}
	flags.Visit(func(f *flag.Flag) { given[f.Name] = true })
	var keys []configfile.Key
	flags.VisitAll(func(f *flag.Flag) {
		if !slices.Contains(notInFile, f.Name) {
			keys = append(keys, configfile.Key{Name: f.Name, Help: f.Usage, Value: f.Value.String(), Given: given[f.Name]})
		}
	})
	return configfile.WriteExample(w, "Settings of Suodi's edge, suodi-edge.", keys)
}

// setFlag sets a flag to a value written as in YAML; the error says what is valid.
func setFlag(f *flag.Flag, value string) error {
	wanted := ""
	if getter, ok := f.Value.(flag.Getter); ok {
		switch getter.Get().(type) {
		case bool:
			wanted = "true or false"
			value = cmp.Or(map[string]string{"yes": "true", "on": "true", "no": "false", "off": "false"}[strings.ToLower(value)], value)
		case int:
			wanted = "a whole number"
		case float64:
			wanted = "a number"
		case time.Duration:
			wanted = "a duration such as 200ms or 10s"
		}
	}
	err := f.Value.Set(value)
	switch {
	case err == nil:
		return nil
	case wanted != "":
		return fmt.Errorf("%s is %q: must be %s", f.Name, value, wanted)
	}
	return fmt.Errorf("%s is %q: %w", f.Name, value, err)
}
