package workers

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"suodi/control/protocol/worker"
)

// maxModule is far more than any module has, in bytes. It keeps a wrong file from filling the memory.
const maxModule = 256 << 20

// module is the edge compiled to WebAssembly.
type module struct {
	binary []byte
	shell  map[string][]byte // the files that run it, by their names
}

// shellName matches the names that a shell's files may have. None of the folder's other files has such a name.
var shellName = regexp.MustCompile(`^\w[\w.-]*\.mjs$`)

// findModule returns the path of the module that was installed with this program.
func findModule() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("the path of this program is unknown; name %s with --module: %w", moduleFile, err)
	}
	for _, folder := range []string{".", "../share/suodi", "../lib/suodi"} {
		path := filepath.Join(filepath.Dir(self), folder, moduleFile)
		if _, err := os.Stat(path); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("there is no %s in %s, nor in ../share/suodi or ../lib/suodi from there; "+
		"run `make worker`, or name the file with --module", moduleFile, filepath.Dir(self))
}

// readModule reads and checks a module; an empty path means the installed one.
func readModule(path string) (_ *module, err error) {
	if path == "" {
		if path, err = findModule(); err != nil {
			return nil, err
		}
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the module: %w", err)
	}
	binary, err := io.ReadAll(io.LimitReader(file, maxModule))
	if err := errors.Join(err, file.Close()); err != nil {
		return nil, fmt.Errorf("cannot read the module: %w", err)
	}
	shell, err := worker.Shell(binary)
	if err == nil {
		err = checkShell(shell)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot use %s: %w; `make worker` builds the module", path, err)
	}
	return &module{binary: binary, shell: shell}, nil
}

func checkShell(shell map[string][]byte) error {
	for name := range shell {
		if !shellName.MatchString(name) {
			return fmt.Errorf("its shell has a file %q, which is not an ES module", name)
		}
	}
	for _, entry := range []string{workerEntry, nodeEntry} {
		if _, found := shell[entry]; !found {
			return fmt.Errorf("its shell lacks %s", entry)
		}
	}
	return nil
}

// nodeOnly matches the names of those of a shell's files that only Node can load.
var nodeOnly = regexp.MustCompile(`^(node|serve\.mjs$)`)

// workerScripts returns the names of the shell's files that Workers load, the entry first.
func (m *module) workerScripts() []string {
	var others []string
	for name := range m.shell {
		if name != workerEntry && !nodeOnly.MatchString(name) {
			others = append(others, name)
		}
	}
	slices.Sort(others)
	return append([]string{workerEntry}, others...)
}
