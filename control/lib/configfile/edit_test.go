package configfile_test

import (
	"os"
	"path/filepath"
	"testing"

	"suodi/control/lib/configfile"
)

// TestEdit checks that values are set once and everything else stays unchanged.
func TestEdit(t *testing.T) {
	t.Parallel()
	values := []configfile.Key{{Name: "listen", Value: ":80"}, {Name: "clicks", Value: "no"}}
	for _, test := range []struct{ text, want string }{
		{"", "listen: :80\nclicks: no\n"},
		{"# x\n#listen: 1\n\n#clicks: yes\n#y", "# x\nlisten: :80\n\nclicks: no\n#y\n"},
		{"clicks: \"no\"\nlisten: \":80\" # my\n", "clicks: \"no\"\nlisten: \":80\" # my\n"},
		{"listen:\n  - a\n  - b\nother: 1\n", "listen: :80\nother: 1\nclicks: no\n"},
		{"listen:\n- a\n- b\nother: 1\n", "listen: :80\nother: 1\nclicks: no\n"},
		{"listen:\n- a\n\n# mine\n- b\n\n# next\nother: 1\n", "listen: :80\n\n# next\nother: 1\nclicks: no\n"},
		{"\"listen\": 1\nclicks: >\n  a\n\n  b\n", "listen: :80\nclicks: no\n"},
		{"other: {a: b}\n", ""},
		{"{listen: 1, other: 2}\n", ""},
		{"other: 1\n...\n", ""},
	} {
		text, want := test.text, test.want
		path := filepath.Join(t.TempDir(), "edge.yaml")
		if text != "" {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		changed, err := configfile.Edit(path, values)
		if want == "" {
			if err == nil {
				t.Errorf("%q: no error", text)
			}
			if got, _ := os.ReadFile(path); string(got) != text {
				t.Errorf("%q: became %q", text, got)
			}
			continue
		}
		got, _ := os.ReadFile(path)
		if err != nil || string(got) != want || changed != (text != want) {
			t.Errorf("%q: got %q, %v, want %q (%v)", text, got, changed, want, err)
		}
		if changed, err := configfile.Edit(path, values); changed || err != nil {
			t.Errorf("%q: changed again (%v)", text, err)
		}
		if info, err := os.Stat(path); text != "" && (err != nil || info.Mode().Perm() != 0o600) {
			t.Errorf("%q: others may read it", text)
		}
	}
}
