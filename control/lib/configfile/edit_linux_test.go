package configfile_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"suodi/control/lib/configfile"
)

// TestEditUnderUmask checks that services, which run as users of their own, can read what an
// administrator with a strict umask has edited. It is not parallel: the umask is the process's.
func TestEditUnderUmask(t *testing.T) {
	dir := t.TempDir()
	missing, existing := filepath.Join(dir, "etc", "edge.yaml"), filepath.Join(dir, "suodi.yaml")
	if err := os.WriteFile(existing, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(existing, 0o644); err != nil {
		t.Fatal(err)
	}
	defer syscall.Umask(syscall.Umask(0o077))
	for _, path := range []string{missing, existing} {
		if _, err := configfile.Edit(path, []configfile.Key{{Name: "listen", Value: ":80"}}); err != nil {
			t.Fatal(err)
		}
	}
	for path, want := range map[string]fs.FileMode{missing: 0o644, existing: 0o644, filepath.Dir(missing): 0o755} {
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if info.Mode().Perm() != want {
			t.Errorf("%s: got %v, want %v", path, info.Mode().Perm(), want)
		}
	}
}
