package configfile_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/lib/configfile"
)

// TestJoin checks the sources of a join token, and that its file may be deleted once a
// node has joined.
func TestJoin(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	token, empty, gone := filepath.Join(dir, "token"), filepath.Join(dir, "empty"), filepath.Join(dir, "gone")
	joined := filepath.Join(dir, "joined")
	for path, text := range map[string]string{token: "sdj_file\n", empty: "\n"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.MkdirAll(filepath.Join(joined, "identity"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		join        configfile.Join
		want, wrong string
	}{
		"nowhere":         {configfile.Join{}, "", ""},
		"flag":            {configfile.Join{Flag: "sdj_flag", File: token, Env: "sdj_env"}, "sdj_flag", ""},
		"file":            {configfile.Join{File: token, Env: "sdj_env"}, "sdj_file", ""},
		"environment":     {configfile.Join{Env: "sdj_env"}, "sdj_env", ""},
		"empty file":      {configfile.Join{File: empty}, "", "is empty"},
		"file gone":       {configfile.Join{File: gone, Data: dir}, "", "no such file"},
		"gone but joined": {configfile.Join{File: gone, Data: joined}, "", ""},
	} {
		got, err := test.join.Read()
		if got != test.want || (err == nil) != (test.wrong == "") || err != nil && !strings.Contains(err.Error(), test.wrong) {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}
