package peer

import (
	"cmp"
	_ "embed" // for workerd's script
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"suodi/control/protocol/worker"
)

//go:embed worker.js
var workerScript string

const getWorkerd = "npm install workerd, and run in the same folder; or npm install -g workerd"

var findWorkerd = inPath("workerd", "node_modules/.bin/workerd")

func workerd() Server {
	return Server{
		Name: "workerd", versionFlag: "--version", WayOut: getWorkerd, find: findWorkerd,
		prepare: func(s Setup) ([]string, error) {
			args, err := s.writeWorkerd(`compatibilityDate = "2024-09-01",
    modules = [ ( name = "worker.js", esModule = embed "worker.js" ),
      ( name = "links.txt", text = embed "links.txt" ) ]`)
			return args, errors.Join(err, s.write("worker.js", workerScript), s.writeLinks("links.txt", "%s %s\n"))
		},
	}
}

const (
	workerModule = "suodi-edge.wasm"
	workerEntry  = "worker.mjs"
)

// suodiWorker is our edge as a module in workerd. A native edge supplies it, whose processor time is not counted.
func suodiWorker(self string) Server {
	module, supplier := filepath.Join(filepath.Dir(self), workerModule), suodi(self)
	return Server{
		Name: "suodi-worker", WayOut: "make worker; " + getWorkerd, supplier: &supplier, versionFlag: "--version",
		Note: "the edge compiled to WebAssembly, in workerd; it fetches shards of links from an edge that is not measured",
		find: func() (string, error) {
			if _, err := os.Stat(module); err != nil {
				return "", errors.New("not built")
			}
			return findWorkerd()
		},
		prepare: func(s Setup) ([]string, error) {
			modules, err := s.writeModule(module)
			if err != nil {
				return nil, err
			}
			return s.writeWorkerd(fmt.Sprintf(`compatibilityDate = "2026-06-01", globalOutbound = "loopback",
    modules = [ %s ],
    bindings = [ ( name = "SUODI_EDGES", text = "http://%s" ), ( name = "SUODI_TOKEN", text = "%s" ) ]`,
				strings.Join(modules, ", "), s.supplierAddress, s.workerToken))
		},
	}
}

// writeModule writes our module and its shell, and returns their entries in workerd's configuration.
func (s Setup) writeModule(path string) (modules []string, err error) {
	module, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	shell, err := worker.Shell(module)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	entryOf := func(kind, name string) string { return fmt.Sprintf("( name = %q, %s = embed %[1]q )", name, kind) }
	modules = []string{entryOf("esModule", workerEntry), entryOf("wasm", workerModule)}
	for _, name := range slices.Sorted(maps.Keys(shell)) {
		err = cmp.Or(err, s.write(name, string(shell[name])))
		if name != workerEntry { // Those for Node are never imported, and so not read.
			modules = append(modules, entryOf("esModule", name))
		}
	}
	return modules, cmp.Or(err, s.write(workerModule, string(module)))
}

// writeWorkerd writes workerd's configuration with the fields of its one worker, and returns its arguments.
func (s Setup) writeWorkerd(fields string) (args []string, err error) {
	secure := ""
	if s.Secure != "" {
		secure = fmt.Sprintf(
			`, ( name = "secure", address = "%s", service = "main", https = ( options = (), tlsOptions = (
    keypair = ( privateKey = embed "key.pem", certificateChain = embed "chain.pem" ), minVersion = tls1Dot3 ) ) )`,
			s.Secure)
		for from, name := range map[string]string{s.Key: "key.pem", s.Chain: "chain.pem"} {
			data, err := os.ReadFile(from)
			if err != nil {
				return nil, err
			}
			if err := s.write(name, string(data)); err != nil {
				return nil, err
			}
		}
	}
	config := fmt.Sprintf(`using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [ ( name = "main", worker = ( %s ) ), ( name = "loopback", network = ( allow = ["local"] ) ) ],
  sockets = [ ( name = "http", address = "%s", http = (), service = "main" )%s ]
);
`, fields, s.Plain, secure)
	return []string{"serve", filepath.Join(s.Dir, "config.capnp")}, s.write("config.capnp", config)
}
