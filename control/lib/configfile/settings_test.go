package configfile_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/lib/configfile"
)

// TestPrecedence checks Rule (command line, environment, file) and the choice of the
// file.
func TestPrecedence(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	usual, other := filepath.Join(dir, "usual.yaml"), filepath.Join(dir, "other.yaml")
	for path, text := range map[string]string{usual: "api: usual\nlog-level: usual\njoin: usual\n", other: "api: other\nlog-level: wrong\n"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for name, test := range map[string]struct {
		named bool
		path  string
		env   map[string]string
		given string
		want  string
		wrong string
	}{
		"usual file":      {want: "usual usual usual"},
		"environment":     {env: map[string]string{"SUODI_LOG_LEVEL": "env", "SUODI_JOIN": "env"}, want: "usual env usual"},
		"command line":    {env: map[string]string{"SUODI_API": "env"}, given: "api", want: " usual usual"},
		"no file":         {named: true, want: "  "},
		"named file":      {named: true, path: other, wrong: "other.yaml:2: wrong"},
		"file by env":     {env: map[string]string{"SUODI_CONFIG": other}, wrong: "other.yaml:2: wrong"},
		"wrong variable":  {env: map[string]string{"SUODI_API": "wrong"}, wrong: "environment variable SUODI_API: wrong"},
		"not looked at":   {named: true, path: other, given: "log-level", want: "other  "},
		"missing, needed": {named: true, path: filepath.Join(dir, "none"), wrong: "no such file"},
	} {
		got := map[string]string{}
		err := configfile.Settings{
			Path: test.path, Named: test.named, Usual: usual, Keys: []string{"api", "log-level", "join"}, Prefix: "SUODI_", OwnVariable: []string{"join"},
			Getenv: func(name string) string { return test.env[name] }, Given: func(key string) bool { return key == test.given },
		}.Read(func(key, value string) error {
			if value == "wrong" {
				return errors.New("wrong")
			}
			got[key] = value
			return nil
		})
		if test.wrong != "" {
			if err == nil || !strings.Contains(err.Error(), test.wrong) {
				t.Errorf("%s: got %v, want %s", name, err, test.wrong)
			}
			continue
		}
		if values := fmt.Sprintf("%s %s %s", got["api"], got["log-level"], got["join"]); err != nil || values != test.want {
			t.Errorf("%s: got %q, want %q (%v)", name, values, test.want, err)
		}
	}
}

// TestExampleIsRead checks that values of an example are read back unchanged, even if YAML
// would convert them without quotes.
func TestExampleIsRead(t *testing.T) {
	t.Parallel()
	values := map[string]string{"a": "no", "b": "127.0.0.1:80", "c": "", "d": ":80", "e": "x: y # z", "f": "0x10", "g": "[1]", "h": `"`, "i": "~"}
	var keys []configfile.Key
	var names []string
	for name, value := range values {
		keys, names = append(keys, configfile.Key{Name: name, Help: "a `word`", Value: value, Given: true}), append(names, name)
	}
	keys, names = append(keys, configfile.Key{Name: "left-out", Value: "x"}), append(names, "left-out")
	var b strings.Builder
	if err := configfile.WriteExample(&b, "Title.", keys); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "example.yaml")
	if err := os.WriteFile(path, []byte(b.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	if err := (configfile.File{Path: path, Keys: names}).Read(func(key, value string) error { got[key] = value; return nil }); err != nil {
		t.Fatalf("%v\n%s", err, b.String())
	}
	if fmt.Sprint(got) != fmt.Sprint(values) {
		t.Errorf("got %q, want %q", got, values)
	}
}
