package replica

import (
	"errors"
	"os"
	"testing"
	"testing/synctest"

	"suodi/edge/stall"
)

func TestChangesOfFiltersDoNotWaitForAHungDisk(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		kept, err := openLastKnownGood(dir)
		if err != nil {
			t.Fatal(err)
		}
		thawed, writes := make(chan struct{}), make(chan struct{}, 2)
		kept.replace = func(string, []byte, os.FileMode) error {
			<-thawed
			writes <- struct{}{}
			return nil
		}
		filters := []goodFilter{{Filter: "gate", Version: 2}}
		if err := kept.save(filters); !errors.Is(err, stall.ErrStalled) || kept.find("gate") == nil {
			t.Errorf("while the disk hangs: %v, and %v are known", err, kept.filters)
		}
		close(thawed)
		synctest.Wait()
		if err := kept.save(filters); err != nil || len(writes) != 2 {
			t.Errorf("after the thaw: %v, and %d writes, want 2", err, len(writes))
		}
	})
}
