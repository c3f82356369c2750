package workers

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"suodi/control/cli/output"
)

// The files of a worker's folder, beside the others of its shell.
const (
	moduleFile   = "suodi-edge.wasm"
	workerEntry  = "worker.mjs"
	nodeEntry    = "serve.mjs"
	tokenFile    = "token"
	ignoreFile   = ".gitignore"
	wranglerFile = "wrangler.toml"
	workerdFile  = "workerd.capnp"
	settingsFile = "settings.json"
)

// settings are what serve.mjs reads.
type settings struct {
	Edges  []string `json:"edges"`
	Listen string   `json:"listen"`
}

// folder is where a worker is built, with what an earlier build left there.
type folder struct {
	path     string
	token    string
	ignored  string // the text of .gitignore
	wrangler string
	settings settings
}

// readFolder reads a folder, which need not exist. It refuses one in which a build would replace somebody else's files.
func readFolder(path string, m *module) (*folder, error) {
	f := &folder{path: path}
	var settingsText string
	texts := map[string]*string{
		tokenFile: &f.token, ignoreFile: &f.ignored, wranglerFile: &f.wrangler, settingsFile: &settingsText,
	}
	for name, text := range texts {
		content, err := os.ReadFile(filepath.Join(path, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("cannot use the folder: %w", err)
		}
		*text = string(content)
	}
	f.token = strings.TrimSpace(f.token)
	if !f.has(moduleFile) {
		written := []string{tokenFile, wranglerFile, workerdFile, settingsFile}
		written = append(written, slices.Sorted(maps.Keys(m.shell))...)
		if i := slices.IndexFunc(written, f.has); i >= 0 {
			return nil, fmt.Errorf("%s has no worker, but a file %s that would be replaced; choose another folder",
				path, written[i])
		}
	}
	if settingsText == "" {
		return f, nil
	}
	if err := json.Unmarshal([]byte(settingsText), &f.settings); err != nil {
		return nil, fmt.Errorf("cannot read %s: %w; mend or delete it", filepath.Join(path, settingsFile), err)
	}
	return f, nil
}

func (f *folder) has(name string) bool {
	_, err := os.Lstat(filepath.Join(f.path, name))
	return err == nil
}

// writeProgram makes the folder, and writes what does not depend on the worker. It comes before a token is made, and so
// shows that one can be stored.
func (f *folder) writeProgram(m *module) error {
	if err := os.MkdirAll(f.path, 0o777); err != nil {
		return fmt.Errorf("cannot make the folder: %w", err)
	}
	if err := f.write(moduleFile, m.binary); err != nil {
		return err
	}
	for name, content := range m.shell {
		if err := f.write(name, content); err != nil {
			return err
		}
	}
	const ignoreToken = "/" + tokenFile
	if slices.Contains(strings.Split(f.ignored, "\n"), ignoreToken) {
		return nil
	}
	lines := strings.TrimSuffix(f.ignored, "\n") + "\n" + ignoreToken + "\n"
	return f.write(ignoreFile, []byte(strings.TrimPrefix(lines, "\n")))
}

// writeDeployment writes the token and the runtimes' configurations, and reports whether wrangler.toml had been edited.
func (f *folder) writeDeployment(m *module, d *deployment, token string) (keepsEdits bool, err error) {
	if err := f.write(tokenFile, []byte(token)); err != nil {
		return false, err
	}
	forNode, err := json.MarshalIndent(settings{Edges: d.Edges, Listen: d.Listen}, "", "  ")
	if err != nil {
		return false, err
	}
	wrangler, keepsEdits := d.wranglerAfter(f.wrangler)
	return keepsEdits, errors.Join(
		f.write(wranglerFile, []byte(wrangler)),
		f.write(workerdFile, []byte(d.workerd(m.workerScripts()))),
		f.write(settingsFile, append(forNode, '\n')),
	)
}

func (f *folder) write(name string, content []byte) error {
	return output.WriteFile(filepath.Join(f.path, name), name == tokenFile, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}
