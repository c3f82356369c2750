package configfile

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"suodi/control/lib/durable"
)

// Values returns the values of a configuration file by key; none if the file does not exist.
func Values(path string) (map[string]string, error) {
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("configuration: %w", err)
	}
	return valuesOf(path, text)
}

func valuesOf(path string, text []byte) (map[string]string, error) {
	has := map[string]string{}
	err := File{Path: path, AnyKey: true, AllowEmpty: true}.parse(text, func(key, value string) error {
		has[key] = value
		return nil
	})
	return has, err
}

// Edit sets keys of a configuration file and leaves everything else unchanged, including
// comments. It reports whether the file had to be changed. A missing file is created, with
// its folder, readable by everybody like those in Dir: services run as users of their own.
func Edit(path string, values []Key) (changed bool, err error) {
	mode := fs.FileMode(0o644)
	if info, err := os.Stat(path); err == nil {
		mode = info.Mode().Perm()
	}
	has, err := Values(path)
	if err != nil {
		return false, err
	}
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	want := maps.Clone(has)
	for _, v := range values {
		if value, given := has[v.Name]; given && value == v.Value {
			continue
		}
		if text, err = put(text, v); err != nil {
			return false, fmt.Errorf("%s: %w", path, err)
		}
		want[v.Name], changed = v.Value, true
	}
	if !changed {
		return false, nil
	}
	// Never leave a broken file: the daemon would fail to start, maybe months
	// later.
	if got, err := valuesOf(path, text); err != nil || !maps.Equal(got, want) {
		return false, fmt.Errorf("%s cannot be edited automatically; add these lines yourself: %s", path, linesOf(values))
	}
	err = makeFolder(filepath.Dir(path))
	if err == nil {
		err = durable.WriteFile(path, text, mode)
	}
	if err != nil {
		return false, fmt.Errorf("configuration: %w", err)
	}
	return true, nil
}

// makeFolder creates a folder that everybody may read, unless it exists.
func makeFolder(path string) error {
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.MkdirAll(path, 0o755); err != nil {
		return err
	}
	return os.Chmod(path, 0o755) // the umask may be stricter
}

func linesOf(values []Key) string {
	var b strings.Builder
	for _, v := range values {
		b.WriteString("\n" + strings.TrimSuffix(line(v.Name, v.Value), "\n"))
	}
	return b.String()
}

// put replaces a key with its whole value, or the comment that shows its default, or appends a
// line.
func put(text []byte, v Key) ([]byte, error) {
	root, err := parse(text)
	if err != nil {
		return nil, err
	}
	lines := strings.SplitAfter(string(text), "\n")
	if last := len(lines) - 1; lines[last] == "" {
		lines = lines[:last]
	} else {
		lines[last] += "\n"
	}
	from := slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, "#"+v.Name+":") })
	to := from + 1
	if from < 0 {
		from, to = len(lines), len(lines)
	}
	if begin, end := span(root, v.Name, len(lines)); begin >= 0 {
		from, to = begin, end
		for to > from+1 && (strings.TrimSpace(lines[to-1]) == "" || lines[to-1][0] == '#') {
			to-- // it belongs to the next key
		}
	}
	return []byte(strings.Join(slices.Replace(lines, from, to, line(v.Name, v.Value)), "")), nil
}

// span returns the range of lines from a key to the next one. count is the number of lines.
// begin is negative if the key is missing.
func span(root *yaml.Node, name string, count int) (begin, end int) {
	for i := 0; root != nil && i < len(root.Content); i += 2 {
		if root.Content[i].Value != name {
			continue
		}
		if end = count; i+2 < len(root.Content) {
			end = root.Content[i+2].Line - 1
		}
		return root.Content[i].Line - 1, end
	}
	return -1, 0
}
