package sharedmemory_test

import (
	"os"
	"path/filepath"
	"testing"

	"suodi/edge/sharedmemory"
)

func TestLockTakesOnlyWhatIsFree(t *testing.T) {
	t.Parallel()
	dir, link := t.TempDir(), filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(dir, link); err != nil {
		t.Fatal(err)
	}
	if _, err := sharedmemory.Lock(link); err == nil {
		t.Error("a symbolic link is followed")
	}
	for range 2 {
		lock, err := sharedmemory.Lock(dir)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := sharedmemory.Lock(dir); err == nil {
			t.Error("a locked folder is taken")
		}
		if err := lock.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
