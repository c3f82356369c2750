package blocklist_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/feature/filters/blocklist"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// Each file of the directory is a list, changes to it are applied soon, and removing a
// file unblocks nothing.
func TestFiles(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("phishing.txt", "#! action: ban\n#! reason: Reported\n0.0.0.0 evil.example\nno host at all\n")
	write("README", "not a list")
	synctest.Test(t, func(t *testing.T) {
		cluster := statetest.New(t)
		files := &blocklist.Files{Dir: dir, Every: time.Second, Store: cluster, Logger: slog.New(slog.DiscardHandler)}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go files.Run(ctx)
		expect := func(host, want string) {
			t.Helper()
			time.Sleep(2 * time.Second)
			synctest.Wait()
			var set *safety.Set
			if err := cluster.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
				set, err = state.Blocked(r)
				return err
			}); err != nil {
				t.Fatal(err)
			}
			if got := blocklist.Action(set, "https://"+host+"/"); got != want {
				t.Errorf("%s: visits are %s; want %s", host, got, want)
			}
		}
		expect("evil.example", blocklist.Banned)
		write("phishing.txt", "other.example\nmore.example\n")
		expect("other.example", blocklist.Refused)
		expect("evil.example", blocklist.Served)
		if err := os.Remove(filepath.Join(dir, "phishing.txt")); err != nil {
			t.Fatal(err)
		}
		write("second.txt", "third.example\n")
		expect("third.example", blocklist.Refused)
		expect("other.example", blocklist.Refused)
	})
}
