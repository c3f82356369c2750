package main

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"time"

	"github.com/spf13/pflag"

	"suodi/bench/load"
)

// connections are the flags that say how a server is reached.
type connections struct {
	host      string
	most      int
	fresh     bool
	resume    float64
	timeout   time.Duration
	headers   []string
	isClassic bool
	verifies  bool
	ca        string
}

func (c *connections) flags(flags *pflag.FlagSet) {
	flags.StringVar(&c.host, "host", "", "`NAME` for the Host header and TLS; default: the host in the URL")
	flags.IntVarP(&c.most, "connections", "c", 64, "maximum `number` of connections at a time")
	flags.BoolVar(&c.fresh, "fresh", false, "open a connection for every visit, as most visitors do")
	flags.Float64Var(&c.resume, "resume", 0, "`SHARE` (0 to 1) of new TLS connections that resume a session")
	flags.DurationVar(&c.timeout, "timeout", 5*time.Second,
		"time limit for one visit; a run also stops after this long without any response")
	flags.StringArrayVarP(&c.headers, "header", "H", nil, "send a header, as `'NAME: VALUE'`; may be repeated")
	classicFlag(flags, &c.isClassic)
	flags.BoolVar(&c.verifies, "verify", false, "check the server's certificate, which costs the generator time")
	flags.StringVar(&c.ca, "ca", "", "`FILE` with the certificates that --verify trusts; default: the system's")
}

func classicFlag(flags *pflag.FlagSet, isClassic *bool) {
	flags.BoolVar(isClassic, "x25519", false, "offer only X25519; default: also X25519MLKEM768, as browsers do")
}

// config returns the configuration for a server's URL, and that URL.
func (c *connections) config(address string) (load.Config, *url.URL, error) {
	config := load.Config{Connections: c.most, Fresh: c.fresh, Timeout: c.timeout, Headers: c.headers}
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return config, nil, fmt.Errorf("%w: URL %q: must be http://host:port/path or https://…", errUsage, address)
	}
	port := cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	config.Address = net.JoinHostPort(u.Hostname(), port)
	config.Host = cmp.Or(c.host, u.Host)
	if err := load.CheckHeaders(c.headers); err != nil {
		return config, nil, fmt.Errorf("%w: --%w", errUsage, err)
	}
	switch {
	case u.Scheme == "https":
		config.TLS, err = c.secure()
	case c.resume > 0:
		err = fmt.Errorf("%w: --resume requires an https URL", errUsage)
	case c.verifies || c.ca != "":
		err = fmt.Errorf("%w: --verify and --ca require an https URL", errUsage)
	}
	return config, u, err
}

func (c *connections) secure() (*load.TLS, error) {
	secure := &load.TLS{Resume: c.resume, IsClassic: c.isClassic, Verifies: c.verifies || c.ca != ""}
	if c.ca == "" {
		return secure, nil
	}
	certificates, err := os.ReadFile(c.ca)
	if err != nil {
		return nil, err
	}
	secure.Roots = x509.NewCertPool()
	if !secure.Roots.AppendCertsFromPEM(certificates) {
		return nil, fmt.Errorf("%s has no certificate in PEM", c.ca)
	}
	return secure, nil
}

// visits are the flags that describe made-up visits.
type visits struct {
	connections
	warmup     time.Duration
	workers    int
	links      uint64
	linksFile  string
	location   string
	popularity string
	agents     string
	statuses   []int
	seed       uint64
}

func (v *visits) flags(flags *pflag.FlagSet) {
	v.connections.flags(flags)
	flags.DurationVar(&v.warmup, "warmup", 2*time.Second, "warm-up before the measurement; run has none between rounds")
	flags.IntVar(&v.workers, "workers", 1, "`number` of threads that make visits, one core each; ignored with TLS")
	flags.Uint64Var(&v.links, "links", 0, "visit `N` links that suodi-bench fill has created")
	flags.StringVar(&v.linksFile, "links-file", "",
		"visit the links in `FILE`: path, weight, prefix of the Location, separated by tabs")
	flags.StringVar(&v.location, "location", "",
		"`PREFIX` of every Location (with --links, up to the slug); default: not checked")
	flags.StringVar(&v.popularity, "popularity", "zipf",
		"distribution of visits over links: uniform, zipf or zipf:EXPONENT")
	flags.StringVar(&v.agents, "agents", "",
		"user agents from `FILE`: weight, tab, agent; default: a mix for links shared in Chinese apps")
	flags.IntSliceVar(&v.statuses, "expect", []int{301, 302, 303, 307, 308}, "accepted statuses")
	flags.Uint64Var(&v.seed, "seed", 1, "`number` to seed the random choice of links and agents")
}

// config turns the flags into the configuration for a URL.
func (v *visits) config(address string) (load.Config, error) {
	config, u, err := v.connections.config(address)
	if err != nil {
		return config, err
	}
	config.Warmup, config.Workers, config.Statuses, config.Seed = v.warmup, v.workers, v.statuses, v.seed
	if config.Links, err = v.pickLinks(u); err != nil {
		return config, err
	}
	if v.agents != "" {
		config.Agents, err = readFile(v.agents, load.ReadAgents)
	}
	return config, err
}

// pickLinks returns the links to visit.
func (v *visits) pickLinks(u *url.URL) (*load.Links, error) {
	popularity, err := load.ParsePopularity(v.popularity)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUsage, err)
	}
	given := 0
	for _, is := range []bool{v.links > 0, v.linksFile != "", u.Path != "" && u.Path != "/"} {
		if is {
			given++
		}
	}
	switch {
	case given > 1:
		return nil, fmt.Errorf("%w: use only one of --links, --links-file and a path in the URL", errUsage)
	case v.links > 0:
		return load.MadeLinks(v.links, v.location, popularity)
	case v.linksFile != "":
		return readFile(v.linksFile, func(r io.Reader) (*load.Links, error) { return load.ReadLinks(r, popularity) })
	case given == 0:
		return nil, fmt.Errorf("%w: no links to visit; add a path to the URL, or set --links or --links-file", errUsage)
	}
	return load.OneLink(u.RequestURI(), v.location)
}

// readFile reads a file with read.
func readFile[T any](name string, read func(io.Reader) (T, error)) (T, error) {
	var none T
	f, err := os.Open(name)
	if err != nil {
		return none, err
	}
	value, err := read(f)
	if err = errors.Join(err, f.Close()); err != nil {
		return none, fmt.Errorf("%s: %w", name, err)
	}
	return value, nil
}
