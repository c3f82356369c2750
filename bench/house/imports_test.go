package house_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// allowed lists the project's packages that a group of packages may import besides each other.
type allowed struct {
	from string   // packages at this path; with /... also those below it
	may  []string // in the same form; none: nothing
	// reason says why not more. Indirect imports count, too, because they end up in the
	// binary.
	reason string
}

// houseLists limit the imports of the packages in from to those listed.
var houseLists = []allowed{
	{
		"suodi/edge/...",
		[]string{
			"suodi/control/protocol/...",
			"suodi/control/lib/buildinfo", "suodi/control/lib/configfile", "suodi/control/lib/country",
			"suodi/control/lib/dial", "suodi/control/lib/durable", "suodi/control/lib/failpoint",
			"suodi/control/lib/logging",
			"suodi/control/lib/probe", "suodi/control/lib/qr/matrix", "suodi/control/lib/repeat",
			"suodi/control/lib/supervisor",
			"suodi/wasm", "suodi/wasm/abi", "suodi/wasm/meter", "suodi/wasm/visit/...", "suodi/wasm/filters",
		},
		"an edge needs only the feed and compiled filters: code that it does not link cannot be attacked",
	},
	{
		"suodi/edge/answer",
		[]string{
			"suodi/edge/click", "suodi/edge/page", "suodi/edge/rate",
			"suodi/control/protocol/clicks", "suodi/control/protocol/link", "suodi/control/protocol/list",
			"suodi/control/protocol/safety", "suodi/control/protocol/sales",
			"suodi/control/protocol/feed/feedpb", "suodi/control/protocol/feed/explain",
			"suodi/control/lib/qr/matrix", "suodi/control/lib/repeat",
			"suodi/wasm", "suodi/wasm/abi", "suodi/wasm/meter", "suodi/wasm/visit/...",
		},
		"a visit reaches links, leases and clicks through interfaces, so that it is the same behind every door",
	},
	{
		modelEdge,
		[]string{
			"suodi/edge/answer", "suodi/edge/click", "suodi/edge/page", "suodi/edge/rate",
			"suodi/control/feature/filters/namedlist", "suodi/control/state/...", "suodi/control/access/...",
			"suodi/control/protocol/...", "suodi/control/lib/...", "suodi/raftstore/...", "suodi/wasm/...",
		},
		"a visit must mean the same in a forecast as on an edge, so the model edge runs the code that answers it, " +
			"but no door, table or replica",
	},
	{
		"suodi/control/protocol/...",
		[]string{"suodi/control/lib/...", "suodi/wasm/abi", "suodi/wasm/visit/..."},
		"edges link what both sides must agree on, and nothing of how a control plane works",
	},
	{"suodi/control/client/...", []string{"suodi/control/protocol/link"}, "the API's client knows only the API, like any other client"},
	{"suodi/control/protocol/link/...", nil, "all packages share these types: whatever they imported, every package would"},
	{"suodi/wasm/abi/...", nil, "guests share the byte layout, and have only the standard library"},
	{"suodi/wasm/...", nil, "filters know visits, not links: edge and control plane both run them"},
	{"suodi/raftstore/...", nil, "replicated state does not know its contents: applying is pure because its only inputs are an entry, a reader and a batch"},
}

// forbidden is a rule against an import.
type forbidden struct {
	from   string   // packages at this path; with /... also those below it
	except []string // packages of from that are exempt
	to     []string // packages that they must not import, in the same form
	// through forbids indirect imports, too.
	through bool
	// unlessBy is a package whose own imports are not held against those that import it.
	unlessBy string
	reason   string
}

// modelEdge is the one package of the control plane that imports the edge.
const modelEdge = "suodi/control/feature/filters/model"

// houseRules forbid imports where a list of allowed ones would only repeat the code. Other
// imports are allowed.
var houseRules = append(featureRules(), []forbidden{
	{
		from: "suodi/control/...", to: []string{"suodi/edge/...", "suodi/bench/..."}, through: true,
		except: []string{modelEdge}, unlessBy: modelEdge,
		reason: "a control plane runs without an edge; suodi dev starts one as a process",
	},
	{
		from:   "suodi/...",
		except: append(featurePackages(), "suodi/control", "suodi/control/api/..."),
		to:     append(featurePackages(), "suodi/control/api/..."),
		reason: "only a node serves the API; all others use it through control/client",
	},
	{
		from:   "suodi/control/lib/...",
		except: []string{"suodi/control/lib/configfile"}, // It suggests keys with link.Nearest.
		to:     []string{"suodi/..."},
		reason: "these packages know nothing of the product",
	},
	{
		from: "suodi/control/api/endpoint", to: []string{"suodi/control/feature/..."}, through: true,
		reason: "every feature stands on endpoint, and hands it what it must know",
	},
	{
		from: "suodi/control/feature/transfer/bulk/...", to: []string{"suodi/control/leader/...", "suodi/control/cluster/..."}, through: true,
		reason: "arrows run from the API over bulk and catalog to the state",
	},
	{
		from: "suodi/control/state/catalog/...", to: []string{"suodi/control/feature/transfer/bulk/...", "suodi/control/leader/...", "suodi/control/cluster/..."}, through: true,
		reason: "arrows run from the API over bulk and catalog to the state",
	},
	{
		from: "suodi/control/cluster/...",
		to: []string{
			"suodi/control/leader/...", "suodi/control/api/...", "suodi/control/feature/transfer/bulk/...", "suodi/control/state/catalog/...", "suodi/control/cli/...",
		}, through: true,
		reason: "a node is a member of its cluster whatever is served on top, and whoever leads",
	},
	{
		from: "suodi/control/leader/...", to: []string{"suodi/control/api/...", "suodi/control/cli/..."}, through: true,
		reason: "the leader's background tasks do not depend on requests",
	},
	{
		from: "suodi/control/state", to: []string{"suodi/control/state/catalog/...", "suodi/control/state/search/..."},
		through: true,
		reason:  "views are built from the state, and applying an entry must not depend on one",
	},
	{
		from: "suodi/control/state/...",
		to: []string{
			"suodi/control/cluster/...", "suodi/control/leader/...", "suodi/control/api/...", "suodi/control/feature/...",
		},
		through: true, except: []string{"suodi/control/state/statetest"},
		reason: "the state is below everything that reads and changes it",
	},
	{
		from: "suodi/control/cli/...", to: []string{
			"suodi/control/state/...", "suodi/control/feature/transfer/bulk/...", "suodi/control/leader/...",
		},
		reason: "commands use a control plane through its API, like any client",
	},
	{
		from: "suodi/control/cli/...", except: []string{"suodi/control/cli/up", "suodi/control/cli/daemon"}, to: []string{"suodi/control/protocol/feed/..."},
		reason: "commands use a control plane through its API; only those that run nodes also join them",
	},
	{
		from: "suodi/edge/answer", through: true,
		to: []string{
			"net/http", "github.com/valyala/fasthttp/...", "google.golang.org/grpc/...", "github.com/prometheus/...",
		},
		reason: "servers are doors to a visit, and it must build for WebAssembly without them",
	},
	{
		// The filters' runtime and the standard library import these themselves, so only direct imports count.
		from: "suodi/edge/answer", to: []string{"net", "os/...", "io/fs", "syscall", "golang.org/x/sys/..."},
		reason: "a visit knows no socket and no disk",
	},
	{
		from: "suodi/edge/worker/...", through: true,
		to: []string{
			"suodi/edge/supply",
			"suodi/edge/table",
			"suodi/edge/replica",
			"net/http",
			"github.com/valyala/fasthttp/...",
			"google.golang.org/grpc/...",
			"github.com/prometheus/...",
		},
		reason: "a worker has no socket and no disk, and each megabyte of its module delays a first visit",
	},
	{
		from: "suodi/control/protocol/feed/feedpb", to: []string{"google.golang.org/grpc/..."}, through: true,
		reason: "the feed's messages are read where there is no gRPC; its service is in feedrpc",
	},
	{
		from: "suodi/edge/lease/...", through: true,
		to:     []string{"suodi/edge/replica", "suodi/edge/table", "suodi/edge/wire/...", "github.com/valyala/fasthttp/..."},
		reason: "leases count keys, whatever table holds the links and whichever door a visit came by",
	},
	{
		from: "suodi/edge/replica", through: true,
		to:     []string{"suodi/edge/lease", "suodi/edge/wire/...", "github.com/valyala/fasthttp/..."},
		reason: "a replica applies the feed, and knows no listener",
	},
	{
		from: "suodi/edge/...", to: []string{"runtime/cgo"}, through: true,
		reason: "an edge's binary is CGO_ENABLED=0",
	},
	{
		from: "suodi/...", except: []string{"suodi/bench/..."}, to: []string{"suodi/bench/..."},
		reason: "no package imports bench: it tests from outside",
	},
}...)

// features are the folders of control/feature, in the order in which they may use each other.
var features = []string{
	"links", "stats", "transfer", "filters", "domains", "sites", "groups", "campaigns", "customers", "kits",
	"partners", "people", "webhooks", "fleet",
}

// featurePackages returns the packages with the features' handlers.
func featurePackages() []string {
	var packages []string
	for _, name := range features {
		packages = append(packages, "suodi/control/feature/"+name)
	}
	return packages
}

// featureRules returns the borders of all features.
func featureRules() []forbidden {
	packages := featurePackages()
	rules := []forbidden{{
		from: "suodi/control/feature/...", except: packages, through: true,
		to:     []string{"suodi/control/api/...", "github.com/danielgtaylor/huma/v2/..."},
		reason: "a feature's rules know no request, so that they are tested without a server and serve the leader too",
	}}
	for i, feature := range packages {
		rules = append(rules, forbidden{
			from: feature, to: packages[i+1:],
			reason: "features use each other in one order; the other way round, hand in a function",
		})
	}
	return rules
}

// TestFeaturesAreListed keeps a new feature from standing outside the order.
func TestFeaturesAreListed(t *testing.T) {
	t.Parallel()
	entries, err := os.ReadDir("../../control/feature")
	if err != nil {
		t.Fatal(err)
	}
	var folders []string
	for _, entry := range entries {
		folders = append(folders, entry.Name())
	}
	if want := slices.Sorted(slices.Values(features)); !slices.Equal(folders, want) {
		t.Errorf("control/feature has %q, and the import rules know %q", folders, want)
	}
}

// outsiders limit the third-party modules of packages to those listed. The standard library is
// always allowed.
var outsiders = []struct {
	from string
	may  []string
	// through counts the modules of modules, too.
	through bool
	reason  string
}{
	{from: "suodi/wasm/abi/...", reason: "guests have only the standard library"},
	{
		from:   "suodi/control/protocol/link/...",
		may:    []string{"golang.org/x/net/idna", "golang.org/x/text/..."},
		reason: "both sides of the feed must agree on every byte: no other module may influence it",
	},
	{
		from: "suodi/edge/...",
		may: []string{
			"github.com/valyala/fasthttp/...", "github.com/valyala/bytebufferpool", "github.com/pires/go-proxyproto", "github.com/coreos/go-systemd/v22/...",
			"github.com/tetratelabs/wazero/...", "github.com/ua-parser/uap-go/...", "github.com/hashicorp/golang-lru/...",
			"github.com/oschwald/maxminddb-golang/v2/...", "github.com/makiuchi-d/gozxing/...", "gopkg.in/yaml.v3",
			"github.com/klauspost/compress/...", "github.com/molecule-man/go-brrr/...",
			"google.golang.org/grpc/...", "google.golang.org/protobuf/...", "google.golang.org/genproto/googleapis/rpc/...",
			"github.com/prometheus/...", "github.com/beorn7/perks/...", "github.com/cespare/xxhash/v2", "github.com/munnerz/goautoneg",
			"golang.org/x/crypto/...", "golang.org/x/net/...", "golang.org/x/sys/...", "golang.org/x/text/...", "golang.org/x/xerrors/...",
		},
		through: true,
		reason:  "an edge's binary stays small: it links neither Raft, Pebble, DuckDB nor cel-go, and each new module is a decision",
	},
}

// node is a package in an import graph.
type node struct {
	ImportPath string
	Imports    []string
	Standard   bool
}

// violations returns the violations in a graph, each with its import chain and the reason.
func violations(graph map[string]node) (found []string) {
	for _, path := range slices.Sorted(maps.Keys(graph)) {
		if graph[path].Standard || !matches(path, "suodi/...") {
			continue
		}
		for _, list := range houseLists {
			if !matches(path, list.from) {
				continue
			}
			if chain := chainTo(graph, path, func(string) bool { return true }, func(to string) bool {
				return matches(to, "suodi/...") && !matches(to, list.from) && !slices.ContainsFunc(list.may, func(p string) bool { return matches(to, p) })
			}); chain != nil {
				found = append(found, fmt.Sprintf("%s: %s", strings.Join(chain, " → "), list.reason))
			}
		}
		for _, rule := range houseRules {
			if !matches(path, rule.from) || slices.ContainsFunc(rule.except, func(p string) bool { return matches(path, p) }) {
				continue
			}
			if chain := chainTo(graph, path, rule.follows, func(to string) bool {
				return slices.ContainsFunc(rule.to, func(p string) bool { return matches(to, p) && !ownFamily(to, rule.from) })
			}); chain != nil {
				found = append(found, fmt.Sprintf("%s: %s", strings.Join(chain, " → "), rule.reason))
			}
		}
		for _, rule := range outsiders {
			if !matches(path, rule.from) {
				continue
			}
			if chain := chainTo(graph, path, func(string) bool { return rule.through }, func(to string) bool {
				return !graph[to].Standard && !matches(to, "suodi/...") && !slices.ContainsFunc(rule.may, func(p string) bool { return matches(to, p) })
			}); chain != nil {
				found = append(found, fmt.Sprintf("%s: %s", strings.Join(chain, " → "), rule.reason))
			}
		}
		for _, to := range graph[path].Imports {
			if matches(to, "suodi/...") && slices.Contains(strings.Split(to, "/"), "cmd") && !strings.HasPrefix(path, to+"/") {
				found = append(found, fmt.Sprintf("%s → %s: a program must not be imported; put shared code into a package", path, to))
			}
		}
	}
	return found
}

// follows reports whether the rule also holds for what an imported package imports.
func (f forbidden) follows(imported string) bool { return f.through && imported != f.unlessBy }

// ownFamily reports whether a package belongs to those of a rule, which may import each other.
func ownFamily(path, from string) bool { return from != "suodi/..." && matches(path, from) }

// matches reports whether a package has a path, or is below it if the pattern ends with /...
func matches(path, pattern string) bool {
	base, below := strings.CutSuffix(pattern, "/...")
	return path == base || below && strings.HasPrefix(path, base+"/")
}

// chainTo returns the shortest import chain from a package to a wanted one; nil when there is
// none.
func chainTo(graph map[string]node, from string, follows, wanted func(string) bool) []string {
	came := map[string]string{from: ""}
	for queue := []string{from}; len(queue) > 0; queue = queue[1:] {
		for _, to := range graph[queue[0]].Imports {
			if _, seen := came[to]; seen {
				continue
			}
			came[to] = queue[0]
			if wanted(to) {
				var chain []string
				for at := to; at != ""; at = came[at] {
					chain = append([]string{at}, chain...)
				}
				return chain
			}
			if follows(to) {
				queue = append(queue, to)
			}
		}
	}
	return nil
}

// TestImports checks the imports of all packages.
func TestImports(t *testing.T) {
	t.Parallel()
	// With a profile of the edge (make pgo) every package would be listed twice.
	cmd := exec.CommandContext(t.Context(), "go", "list", "-pgo=off", "-deps", "-json=ImportPath,Imports,Standard", "suodi/...")
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0") // as edges are built
	out, err := cmd.Output()
	if err != nil {
		var exit *exec.ExitError
		if errors.As(err, &exit) {
			t.Fatalf("go list: %s", exit.Stderr)
		}
		t.Fatal(err)
	}
	graph := map[string]node{}
	for decoder := json.NewDecoder(bytes.NewReader(out)); ; {
		var n node
		if err := decoder.Decode(&n); err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		graph[n.ImportPath] = n
	}
	for _, must := range []string{"suodi/edge/cmd/suodi-edge", "suodi/control/cmd/suodi", "suodi/bench/cmd/suodi-bench", "suodi/raftstore", "suodi/wasm/abi"} {
		if _, listed := graph[must]; !listed {
			t.Errorf("go list does not list %s", must)
		}
	}
	for _, pattern := range ownPatterns() {
		if !slices.ContainsFunc(slices.Collect(maps.Keys(graph)), func(path string) bool { return matches(path, pattern) }) {
			t.Errorf("a rule names %s, but there is no such package: it may have moved", pattern)
		}
	}
	for _, wrong := range violations(graph) {
		t.Error(wrong)
	}
}

// ownPatterns returns the project's packages that the rules name. A rule for a package that has moved would always hold.
func ownPatterns() []string {
	var patterns []string
	for _, list := range houseLists {
		patterns = slices.Concat(patterns, []string{list.from}, list.may)
	}
	for _, rule := range houseRules {
		patterns = slices.Concat(patterns, []string{rule.from}, rule.except, rule.to)
	}
	for _, rule := range outsiders {
		patterns = append(patterns, rule.from)
	}
	return slices.DeleteFunc(patterns, func(pattern string) bool { return !matches(pattern, "suodi/...") })
}

// TestImportRules checks the rules with sample graphs.
func TestImportRules(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		imports map[string]string // package: what it imports, separated by spaces
		want    string            // prefix of the violation; "" for none
	}{
		{"allowed imports", map[string]string{
			"suodi/edge": "suodi/edge/table suodi/control/protocol/link suodi/control/protocol/feed suodi/wasm fmt", "suodi/edge/cmd/suodi-edge": "suodi/edge",
			"suodi/control": "suodi/raftstore suodi/control/protocol/feed suodi/wasm/rules", "suodi/control/protocol/feed": "suodi/control/protocol/link suodi/wasm/visit",
			"suodi/wasm/rules": "cel.dev/cel-go", "suodi/bench": "suodi/edge suodi/control", "suodi/bench/cmd/suodi-bench": "suodi/bench",
			"suodi/control/protocol/link": "golang.org/x/net/idna golang.org/x/text/unicode/norm fmt", "suodi/raftstore": "github.com/hashicorp/raft",
		}, ""},
		{"edge links Raft through others", map[string]string{
			"suodi/edge/cmd/suodi-edge": "suodi/edge", "suodi/edge": "suodi/control/protocol/feed", "suodi/control/protocol/feed": "google.golang.org/grpc", "google.golang.org/grpc": "github.com/hashicorp/raft",
		}, "suodi/edge → suodi/control/protocol/feed → google.golang.org/grpc → github.com/hashicorp/raft: an edge's binary stays small"},
		{"edge knows rules", map[string]string{"suodi/edge/page": "suodi/wasm/rules"}, "suodi/edge/page → suodi/wasm/rules: an edge needs only"},
		{"edge knows the control plane", map[string]string{"suodi/edge": "suodi/control"}, "suodi/edge → suodi/control: an edge needs only"},
		{"a visit knows the table", map[string]string{"suodi/edge/answer": "suodi/edge/table"}, "suodi/edge/answer → suodi/edge/table: a visit reaches"},
		{"a visit links a server", map[string]string{"suodi/edge/answer": "suodi/edge/page", "suodi/edge/page": "net/http"}, "suodi/edge/answer → suodi/edge/page → net/http: servers are doors"},
		{"a visit opens files", map[string]string{"suodi/edge/answer": "os"}, "suodi/edge/answer → os: a visit knows no socket"},
		{"edge uses C", map[string]string{"suodi/edge": "runtime/cgo"}, "suodi/edge → runtime/cgo: an edge's binary is CGO_ENABLED=0"},
		{"edge imports an unlisted package indirectly", map[string]string{"suodi/edge": "suodi/control/protocol/feed", "suodi/control/protocol/feed": "suodi/control/new"}, "suodi/edge → suodi/control/protocol/feed → suodi/control/new: an edge needs only"},
		{"the client knows the API's types", map[string]string{"suodi/control/client": "suodi/control/api"}, "suodi/control/client → suodi/control/api: the API's client knows"},
		{"the command line knows the API", map[string]string{"suodi/control/cli/links": "suodi/control/api"}, "suodi/control/cli/links → suodi/control/api: only a node serves"},
		{
			"a rule knows requests",
			map[string]string{"suodi/control/feature/partners/commission": "suodi/control/api/endpoint"},
			"suodi/control/feature/partners/commission → suodi/control/api/endpoint: a feature's rules know no request",
		},
		{
			"features use each other out of order",
			map[string]string{"suodi/control/feature/links": "suodi/control/feature/groups"},
			"suodi/control/feature/links → suodi/control/feature/groups: features use each other in one order",
		},
		{
			"the kernel knows a feature",
			map[string]string{"suodi/control/api/endpoint": "suodi/control/feature/transfer/bulk"},
			"suodi/control/api/endpoint → suodi/control/feature/transfer/bulk: every feature stands on endpoint",
		},
		{"the catalog changes many links", map[string]string{"suodi/control/state/catalog": "suodi/control/feature/transfer/bulk"}, "suodi/control/state/catalog → suodi/control/feature/transfer/bulk: arrows run"},
		{"the cluster knows its leader's work", map[string]string{"suodi/control/cluster": "suodi/control/leader"}, "suodi/control/cluster → suodi/control/leader: a node is a member"},
		{"control knows the edge", map[string]string{"suodi/control/api": "suodi/edge/page"}, "suodi/control/api → suodi/edge/page: a control plane runs without"},
		{
			"a forecast asks the model edge",
			map[string]string{"suodi/control/api": modelEdge, modelEdge: "suodi/edge/answer"},
			"",
		},
		{
			"the model edge has a table",
			map[string]string{modelEdge: "suodi/edge/table"},
			modelEdge + " → suodi/edge/table: a visit must",
		},
		{"state knows links", map[string]string{"suodi/raftstore": "suodi/control/protocol/link"}, "suodi/raftstore → suodi/control/protocol/link: replicated state"},
		{"filters know links", map[string]string{"suodi/wasm/visit": "suodi/control/protocol/link"}, "suodi/wasm/visit → suodi/control/protocol/link: filters know visits"},
		{"links know filters", map[string]string{"suodi/control/protocol/link": "suodi/wasm/abi"}, "suodi/control/protocol/link → suodi/wasm/abi: all packages share"},
		{"links use others' modules", map[string]string{"suodi/control/protocol/link": "golang.org/x/net/http2"}, "suodi/control/protocol/link → golang.org/x/net/http2: both sides"},
		{"the ABI uses others' modules", map[string]string{"suodi/wasm/abi": "golang.org/x/text/width"}, "suodi/wasm/abi → golang.org/x/text/width: guests"},
		{"a program is imported", map[string]string{"suodi/bench": "suodi/control/cmd/suodi"}, "suodi/bench → suodi/control/cmd/suodi: a program must not be imported"},
	} {
		graph := map[string]node{"fmt": {ImportPath: "fmt", Standard: true}}
		for path, imports := range c.imports {
			graph[path] = node{ImportPath: path, Imports: strings.Fields(imports)}
		}
		found := violations(graph)
		switch {
		case c.want == "" && len(found) > 0:
			t.Errorf("%s: %q", c.name, found)
		case c.want != "" && !slices.ContainsFunc(found, func(s string) bool { return strings.HasPrefix(s, c.want) }):
			t.Errorf("%s: found %q, want %q", c.name, found, c.want)
		}
	}
	// An import of bench by the edge breaks two rules.
	if found := violations(map[string]node{"suodi/edge": {Imports: []string{"suodi/bench"}}}); len(found) != 2 {
		t.Errorf("edge imports bench: %q", found)
	}
}
