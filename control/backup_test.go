package control_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"filippo.io/age"

	"suodi/control"
	"suodi/control/cli"
	"suodi/control/cluster"
	"suodi/control/cluster/backup"
	"suodi/control/lib/await"
)

// A cluster backs itself up, and each moment since can be restored beside it.
func TestClusterBackups(t *testing.T) {
	t.Parallel()
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	place := filepath.Join(t.TempDir(), "backups")
	store, err := backup.OpenStore(place, os.Getenv)
	if err != nil {
		t.Fatal(err)
	}
	c := config(filepath.Join(t.TempDir(), "node"))
	c.Backup = backup.Config{Store: store, Key: identity, Every: time.Hour, Keep: backup.DefaultKeep, ChangesEvery: 50 * time.Millisecond, WithKey: true}
	s := open(t, c)
	create := func(slug string) {
		ask(t, s, "POST", "/v1/links", `{"slug":"`+slug+`","url":"https://example.org/"}`, http.StatusCreated)
	}
	create("first")
	newest := func() (chain backup.Chain) {
		t.Helper()
		all, err := backup.List(t.Context(), store)
		if err != nil {
			t.Fatal(err)
		}
		for _, files := range all { // of the only cluster
			chain, _ = backup.ChainAt(files, time.Time{})
		}
		return chain
	}
	await.Until(t, "a full backup is checked", func() bool { return newest().Full.Compared })
	await.Until(t, "it is the past", func() bool { return time.Now().After(newest().Full.At) })
	create("second")
	moment := time.Now().Truncate(time.Second).Add(time.Second)
	await.Until(t, "the next second begins", func() bool { return time.Now().After(moment) })
	create("third")
	var is struct{ Applied uint64 }
	if err := json.Unmarshal([]byte(ask(t, s, "GET", "/v1/cluster", "", http.StatusOK)), &is); err != nil {
		t.Fatal(err)
	}
	await.Until(t, "the changes are backed up", func() bool {
		chain := newest()
		return len(chain.Changes) > 0 && chain.Changes[len(chain.Changes)-1].To >= is.Applied
	})

	environment := map[string]string{
		"SUODI_BACKUP": place, "SUODI_BACKUP_KEY": identity.String(), "SUODI_ADDR": s.APIURL(), "SUODI_TOKEN": s.Token(),
	}
	try := func(args ...string) (output string, code int) {
		said := &bytes.Buffer{}
		getenv := func(key string) string { return environment[key] }
		code = cli.Run(t.Context(), cli.Invocation{Args: args, Stdin: &bytes.Buffer{}, Stdout: said, Stderr: said, Getenv: getenv})
		return said.String(), code
	}
	run := func(args ...string) string {
		t.Helper()
		said, code := try(args...)
		if code != cli.ExitDone {
			t.Fatalf("%q ended with %d: %s", args, code, said)
		}
		return said
	}
	at, restored := "--at="+moment.UTC().Format(time.RFC3339), filepath.Join(t.TempDir(), "restored")
	run("backup", "verify", at)
	run("backup", "restore", at, "--data", restored, "--new-cluster")
	run("backup", "now")
	if list := run("backup", "list"); !strings.Contains(list, "restored and compared") || !strings.Contains(list, "restored once") {
		t.Errorf("the backups of the cluster and by hand are listed as %s", list)
	}
	stranger, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	environment["SUODI_BACKUP_KEY"] = stranger.String()
	if list, code := try("backup", "list"); code == cli.ExitDone || !strings.Contains(list, "needs another key") {
		t.Errorf("with another key, the list ends with %d: %s", code, list)
	}
	again := config(restored)
	again.Token = s.Token()
	other := open(t, again)
	for slug, status := range map[string]int{"first": http.StatusOK, "second": http.StatusOK, "third": http.StatusNotFound} {
		ask(t, other, "GET", "/v1/links/go.example.com/"+slug, "", status)
	}

	begun := t.TempDir()
	if err := cluster.BeginRestore(begun); err != nil {
		t.Fatal(err)
	}
	if s, err := control.Open(t.Context(), config(begun)); err == nil {
		t.Error("a node starts where a restore was interrupted", s.Close())
	}

	if _, err := newest().Restore(t.Context(), store, stranger, t.TempDir(), nil); !errors.Is(err, backup.ErrKey) {
		t.Errorf("with another key: %v; want ErrKey", err)
	}
}

// A store that is emptied gets a new full backup. The status and the metrics say so, and why that fails.
func TestClusterBackupStoreEmptied(t *testing.T) {
	t.Parallel()
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	place := filepath.Join(t.TempDir(), "backups")
	folder, err := backup.OpenStore(place, os.Getenv)
	if err != nil {
		t.Fatal(err)
	}
	store := &faulty{Store: folder}
	c := config(filepath.Join(t.TempDir(), "node"))
	c.Backup = backup.Config{
		Store: store, Key: identity, Every: time.Hour, Keep: backup.DefaultKeep,
		ChangesEvery: 50 * time.Millisecond, RetryAfter: 50 * time.Millisecond,
	}
	s := open(t, c)
	says := func(path, text string) func() bool {
		return func() bool { return strings.Contains(ask(t, s, "GET", path, "", http.StatusOK), text) }
	}
	await.Until(t, "there is a backup", says("/metrics", "\nsuodi_backup_restorable 1"))

	seen := make(chan struct{})
	store.mu.Lock()
	store.faults = append(store.faults,
		func(context.Context, string, io.Reader) error { return syscall.ENOSPC },
		func(ctx context.Context, name string, from io.Reader) error {
			select {
			case <-seen:
			case <-ctx.Done():
			}
			return folder.Put(ctx, name, from)
		})
	store.mu.Unlock()
	if err := os.Rename(place, place+".gone"); err != nil {
		t.Fatal(err)
	}
	await.Until(t, "the status names the loss", says("/v1/cluster", "the backup store has lost"))
	await.Until(t, "the status names the failure", says("/v1/cluster", "the last full backup failed"))
	await.Until(t, "nothing can be restored", says("/metrics", "\nsuodi_backup_restorable 0"))
	close(seen)
	await.Until(t, "there is a new backup", says("/metrics", "\nsuodi_backup_restorable 1"))
	if marks, err := filepath.Glob(filepath.Join(place, "*", "*.full.checked")); err != nil || len(marks) == 0 {
		t.Errorf("the store has no verified backup (%v)", err)
	}
	if !says("/v1/cluster", "the backup store has lost")() {
		t.Error("the status does not say that the earlier backups are lost")
	}
}

// faulty is a store with a fault for each of the next full backups.
type faulty struct {
	backup.Store
	mu     sync.Mutex
	faults []func(ctx context.Context, name string, from io.Reader) error
}

func (f *faulty) Put(ctx context.Context, name string, from io.Reader) error {
	f.mu.Lock()
	var fault func(context.Context, string, io.Reader) error
	if strings.HasSuffix(name, ".full") && len(f.faults) > 0 {
		fault, f.faults = f.faults[0], f.faults[1:]
	}
	f.mu.Unlock()
	if fault != nil {
		return fault(ctx, name, from)
	}
	return f.Store.Put(ctx, name, from)
}

// Neither a store that is full or lies nor a new leader in the middle leaves the cluster without a backup, or with one
// that counts and cannot be restored.
func TestClusterBackupFaults(t *testing.T) {
	t.Parallel()
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	kept, err := backup.OpenStore(filepath.Join(t.TempDir(), "backups"), os.Getenv)
	if err != nil {
		t.Fatal(err)
	}
	c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken}
	store := &faulty{Store: kept}
	store.faults = []func(context.Context, string, io.Reader) error{
		func(_ context.Context, _ string, from io.Reader) error { // it is full
			_, err := io.CopyN(io.Discard, from, 1000)
			return errors.Join(err, syscall.ENOSPC)
		},
		func(_ context.Context, _ string, from io.Reader) error { // it says that it keeps what it forgets
			_, err := io.Copy(io.Discard, from)
			return err
		},
		func(ctx context.Context, name string, from io.Reader) error { // or loses the end
			data, err := io.ReadAll(from)
			return errors.Join(err, kept.Put(ctx, name, bytes.NewReader(data[:len(data)/2])))
		},
		func(ctx context.Context, name string, from io.Reader) error { // another node leads when it is done
			c.try(0, "POST", "/v1/cluster/leader", `{}`)
			return kept.Put(ctx, name, from)
		},
	}
	c.backup = backup.Config{
		Store: store, Key: identity, Every: time.Hour, Keep: backup.DefaultKeep, ChangesEvery: 50 * time.Millisecond, RetryAfter: 50 * time.Millisecond,
	}
	c.found(3)
	c.create(0, "kept")
	var chain backup.Chain
	await.Until(t, "the first backup without a fault counts", func() bool { // after one that counts no other follows
		all, err := backup.List(t.Context(), store)
		if err != nil {
			t.Fatal(err)
		}
		for _, files := range all {
			chain, _ = backup.ChainAt(files, time.Time{})
		}
		store.mu.Lock()
		defer store.mu.Unlock()
		return len(store.faults) == 0 && chain.Full.Checked && len(chain.Changes) > 0
	})
	if lost, err := chain.Restore(t.Context(), store, identity, t.TempDir(), func(from io.Reader) error {
		_, err := io.Copy(io.Discard, from)
		return err
	}); err != nil || lost != nil {
		t.Error(err, lost)
	}
}
