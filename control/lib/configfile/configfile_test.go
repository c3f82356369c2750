package configfile_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/lib/configfile"
)

func read(t *testing.T, text string) (map[string]string, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "suodi.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	err := configfile.File{Path: path, Keys: []string{"api", "upstream", "rate"}}.Read(func(key, value string) error {
		if key == "rate" && strings.Trim(value, "0123456789") != "" {
			return fmt.Errorf("rate %q is not a number", value)
		}
		got[key] = value
		return nil
	})
	if err != nil {
		err = fmt.Errorf("%s", strings.ReplaceAll(err.Error(), path, "FILE"))
	}
	return got, err
}

// TestRead checks that lists may be written in YAML or with commas.
func TestRead(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]map[string]string{
		"":                                    {},
		"# nothing\n":                         {},
		"api: 127.0.0.1:7070\nrate: 5\n":      {"api": "127.0.0.1:7070", "rate": "5"},
		"upstream: a:7071,b:7071\n":           {"upstream": "a:7071,b:7071"},
		"upstream: [a:7071, b:7071]\n":        {"upstream": "a:7071,b:7071"},
		"upstream:\n  - a:7071\n  - b:7071\n": {"upstream": "a:7071,b:7071"},
		"upstream: []\napi: ''\n":             {"upstream": "", "api": ""},
	} {
		if got, err := read(t, text); err != nil || !maps.Equal(got, want) {
			t.Errorf("%q: got %q, want %q (%v)", text, got, want, err)
		}
	}
}

// TestMistakes checks that mistakes are reported with file and line.
func TestMistakes(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"apii: x\nrate: many\n":   "FILE:1: unknown key apii; did you mean api?\nFILE:2: rate \"many\" is not a number",
		"colour: red\n":           "FILE:1: unknown key colour; choose from api, upstream, rate",
		"api: x\napi: y\n":        "is set twice; keep one",
		"api:\n":                  "FILE:1: api has no value; set one or remove the line",
		"api: {host: x}\n":        "FILE:1: api has no value; set one or remove the line",
		"127.0.0.1:7070\n":        "FILE:1: expected a line like `KEY: VALUE`",
		"api: [x\n":               "FILE is not valid YAML: line 1: did not find expected ',' or ']'",
		"upstream: [a, {b: c}]\n": "FILE:1: upstream has no value; set one or remove the line",
	} {
		if _, err := read(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}
