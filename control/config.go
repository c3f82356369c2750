package control

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"golang.org/x/net/idna"

	"suodi/control/cluster"
	"suodi/control/cluster/backup"
	"suodi/control/lib/certfile"
	"suodi/control/lib/probe"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/identity"
	"suodi/control/state"
)

// defaultHeartbeat is a compromise. On two busy cores a new leader was elected 0.46 s after a
// kill with 250 ms and 1.07 s with 500 ms, but nodes short of processor time must not depose
// each other.
const defaultHeartbeat = 400 * time.Millisecond

// minHeartbeat is the shortest that nodes in one data center can keep up.
const minHeartbeat = 50 * time.Millisecond

// Config configures a control node; zero values mean the defaults.
type Config struct {
	Dir string // data directory; required
	// NodeID identifies the node permanently; default the ID stored in Dir, else "node-1",
	// or a random one when the node joins a cluster.
	NodeID string
	API    string // address of the admin API; default 127.0.0.1:7070
	// APICertificate and APIKey are PEM files of the operator's own certificate for the
	// API, with its chain, and its key. With them the API is served only over TLS; changed
	// files are reloaded. Empty: the cluster's certificate, and plain HTTP on loopback.
	APICertificate, APIKey string
	// CertificateEvery is how often these files are checked for changes; default 10 s.
	CertificateEvery time.Duration
	// Probe is an address for load balancers and monitoring on other machines. It serves
	// health, and metrics to clients with ProbeToken; empty: none.
	Probe, ProbeToken string
	Feed              string // address of the feed; default 127.0.0.1:7071
	Raft              string // address of the Raft transport; default 127.0.0.1:7072
	// Advertise is the host:port at which other nodes reach the Raft port; default the
	// address it listens on.
	Advertise string
	// Join lists addresses of nodes in the cluster to join: of their feeds with a
	// JoinToken, of their Raft ports without. Ignored once the node is a member.
	Join      []string
	JoinToken string // for the role voter; empty: the cluster uses no certificates, or Secret is used
	// Secrets let nodes and edges join without a token; all control nodes have the same.
	Secrets identity.Secrets
	// BaseURL is how short links of the first domain begin; ignored once a domain exists.
	// Default http://127.0.0.1:8080.
	BaseURL string
	// ConsoleURL is where people open the console, also on their phones. It has no path. Messages, providers'
	// callbacks and passkeys follow it. Default: the address in a request, or else the API's own.
	ConsoleURL string
	// IdleTimeout is how long a connection to the API stays open between requests; default 2 min.
	IdleTimeout time.Duration
	// Proxies are networks of proxies in front of the API, whose X-Forwarded-For is trusted.
	Proxies []netip.Prefix
	// CountryDB is a database in MaxMind's format that says where sessions were opened; it is reloaded when it is
	// replaced. Empty: they have only addresses.
	CountryDB string
	// Token is the text of the admin token; empty: the one of the last start, or a random one.
	Token string
	// GoFilters allows modules of class go, which may stall the process that runs them for
	// some time; edges have a setting of their own for it.
	GoFilters bool
	// JudgeEvery is how often canaries are evaluated; default 2 s.
	JudgeEvery time.Duration
	// NoteEvery is how often uses of tokens and refused requests are recorded; default 1 min.
	NoteEvery time.Duration
	// Now is the node's clock; default time.Now. The leader's clock is the cluster's time while most voters
	// agree with it.
	Now func() time.Time
	// Blocklists is a folder whose files NAME.txt are block lists; changed files are
	// reloaded. Empty: none. One node with it is enough.
	Blocklists string
	// BlocklistsEvery is how often the folder is checked for changes; default 5 s.
	BlocklistsEvery time.Duration
	// Backup says where this node makes backups of the cluster, if it is the one to make them; its Node, Dir, Logger
	// and Registerer are set by Open. Store nil: it makes none.
	Backup backup.Config
	// TrashEvery is how often the trash is checked for links to purge; default 1 min.
	TrashEvery time.Duration
	// PrivateWebhooks allows webhooks at addresses outside the public internet, such as
	// this machine's own.
	PrivateWebhooks bool
	// LocalWebhooks allows webhooks at this machine's loopback addresses only, for development.
	LocalWebhooks bool
	// PrivateServices allows sign-in providers and mail servers there; LocalWebhooks those at loopback
	// addresses.
	PrivateServices bool
	// PrivateDestinations allows the same for destinations that are checked.
	PrivateDestinations bool
	// CheckEvery is how often link destinations are checked, on domains that have this
	// enabled; default 8 h. CheckPause is the least time between two requests to one
	// host; default 1 s.
	CheckEvery, CheckPause time.Duration
	// OutgoingTimeout bounds each request to a webhook or a checked destination; default 10 s.
	OutgoingTimeout time.Duration

	// DetailDays is for how many days clicks are kept one by one, so that figures can be filtered; default 90,
	// negative: not at all. DetailBytes limits their files; default 10 GB.
	DetailDays  int
	DetailBytes int64
	// ClickHouse is the URL of a server to which clicks are copied one by one; empty: none.
	ClickHouse string

	// DNSProgram completes ACME dns-01 challenges: it is called with present or cleanup, a
	// record's name and its value, and returns once name servers answer accordingly. Empty:
	// dns-01 is not available.
	DNSProgram string

	// Heartbeat is how long followers wait to hear from their leader before they start an
	// election, and how long a leader without contact to a quorum keeps leading; default
	// 400 ms. A longer one keeps nodes that are short of processor time, or far from each
	// other, from deposing a leader that is only late.
	Heartbeat time.Duration
	// DrainTimeout is how long requests in flight may take when the node closes; default 10 s.
	DrainTimeout time.Duration
	// FinalizeAtStart finalizes an upgrade of a single-node cluster as soon as it starts; the
	// older program cannot be started again.
	FinalizeAtStart bool

	Version string       // of the program, for people
	Logger  *slog.Logger // nil discards

	// DiskSpace measures the data directory's disk; default cluster.FreeSpace.
	DiskSpace cluster.DiskSpace
	// Step is raftstore.Config's, for tests; default none.
	Step func(name string) error
	// ForecastPatience is api.Config's, for tests on busy machines; default a few seconds.
	ForecastPatience time.Duration
	// LatestVersion is the newest cluster version that the node claims to support; default
	// state.LatestVersion. Tests lower it to simulate an older program.
	LatestVersion uint32
}

func (c Config) withDefaults() Config {
	for field, value := range map[*string]string{
		&c.API: "127.0.0.1:7070", &c.Feed: "127.0.0.1:7071", &c.Raft: "127.0.0.1:7072",
		&c.BaseURL: "http://127.0.0.1:8080", &c.Version: "dev",
	} {
		if *field == "" {
			*field = value
		}
	}
	if c.CertificateEvery == 0 {
		c.CertificateEvery = certfile.DefaultEvery
	}
	if c.Heartbeat == 0 {
		c.Heartbeat = defaultHeartbeat
	}
	if c.DrainTimeout == 0 {
		c.DrainTimeout = 10 * time.Second
	}
	if c.DetailDays == 0 {
		c.DetailDays = 90
	}
	if c.DetailBytes == 0 {
		c.DetailBytes = 10e9
	}
	if c.LatestVersion == 0 {
		c.LatestVersion = state.LatestVersion
	}
	if c.DiskSpace == nil {
		c.DiskSpace = cluster.FreeSpace
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c
}

// addresses returns which addresses outside the public internet may be used, given whether all may; nil:
// none.
func (c Config) addresses(private bool) func(netip.AddrPort) bool {
	switch {
	case private:
		return func(netip.AddrPort) bool { return true }
	case c.LocalWebhooks:
		return func(a netip.AddrPort) bool { return a.Addr().Unmap().IsLoopback() }
	}
	return nil
}

const defaultIdleTimeout = 2 * time.Minute

// consoleOrigin returns ConsoleURL as browsers write origins. It is empty if ConsoleURL is.
func (c Config) consoleOrigin() string {
	console, err := url.Parse(c.ConsoleURL)
	if err != nil || console.Host == "" {
		return ""
	}
	usualPort := map[string]string{"http": ":80", "https": ":443"}[console.Scheme]
	host := strings.TrimSuffix(strings.ToLower(console.Host), usualPort)
	if encoded, err := idna.ToASCII(host); err == nil {
		host = encoded
	}
	return console.Scheme + "://" + host
}

// Check returns the error that Open would return for an invalid configuration, without
// opening anything.
func (c Config) Check() error { return c.withDefaults().validate() }

func (c Config) validate() error {
	if c.Dir == "" {
		return errors.New("data directory: not set")
	}
	if (c.APICertificate == "") != (c.APIKey == "") {
		return fmt.Errorf("API certificate: the certificate is %q and its key %q; specify both files or neither", c.APICertificate, c.APIKey)
	}
	if err := c.Secrets.Check(); err != nil {
		return err
	}
	if err := probe.Check(c.Probe, c.ProbeToken); err != nil {
		return err
	}
	if c.Heartbeat < minHeartbeat {
		return fmt.Errorf("heartbeat: %s: must be %s or more", c.Heartbeat, minHeartbeat)
	}
	return nil
}

// checkMounted rejects a data directory without a node if the addresses are those of a cluster's:
// the disk with the node's data may not be mounted. Nothing is written there.
func (c Config) checkMounted() error {
	if empty, err := cluster.IsEmpty(c.Dir); err != nil || !empty || len(c.Join) > 0 || c.JoinToken != "" {
		return err
	}
	if err := c.checkPlain(); err != nil {
		return fmt.Errorf("%s has no node data: if its disk is not mounted, mount it; to create a cluster that other machines can reach, use --voters; to join one, use --join (%w)", c.Dir, err)
	}
	return nil
}

// checkPlain rejects addresses that other machines can reach, for nodes without certificates.
func (c Config) checkPlain() error {
	for name, address := range map[string]string{"api": c.API, "feed": c.Feed, "raft": c.Raft} {
		if name == "api" && c.APICertificate != "" {
			continue
		}
		if err := feed.CheckLoopback(address); err != nil {
			return fmt.Errorf("%s address: %w", name, err)
		}
	}
	return nil
}
