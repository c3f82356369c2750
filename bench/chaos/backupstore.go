package chaos

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"suodi/control/lib/repeat"
)

// verifyPause is the time between two attempts to restore a backup, each of which takes a processor for a while.
const verifyPause = 2 * time.Second

// emptyStore lets a control node make backups, and deletes them once one can be restored. The node must notice
// that, say so, and make another.
func (k *kit) emptyStore(ctx context.Context, p *process) error {
	key, err := exec.CommandContext(ctx, k.config.Suodi, "backup", "key").Output()
	if err != nil {
		return fmt.Errorf("make a key for backups: %w", err)
	}
	store := filepath.Join(k.config.Dir, fmt.Sprintf("store-%d", k.starts.Load()))
	if err := os.Mkdir(store, 0o700); err != nil {
		return err
	}
	settings := []string{"SUODI_BACKUP=" + store, "SUODI_BACKUP_KEY=" + strings.TrimSpace(string(key))}
	p.beginFault()
	defer p.endFault()
	p.kill()
	err = p.start(settings...)
	if err == nil {
		err = k.checkStoreRefilled(ctx, p, store, settings)
	}
	p.kill()
	return errors.Join(err, p.start(), os.RemoveAll(store))
}

// checkStoreRefilled empties the store to which a running node writes backups.
func (k *kit) checkStoreRefilled(ctx context.Context, p *process, store string, settings []string) error {
	if err := k.awaitRestorable(ctx, p, settings); err != nil {
		return fmt.Errorf("the first backup: %w", err)
	}
	before := countLines(p.run.output)
	gone := store + "-gone"
	if err := errors.Join(os.Rename(store, gone), os.RemoveAll(gone)); err != nil {
		return err
	}
	begin := time.Now()
	if err := k.awaitRestorable(ctx, p, settings); err != nil {
		return fmt.Errorf("after the store was emptied: %w", err)
	}
	k.config.Say(fmt.Sprintf("          the store had a backup again after %.0f s", time.Since(begin).Seconds()))
	log, err := os.ReadFile(p.run.output)
	if err != nil {
		return err
	}
	since := strings.Split(string(log), "\n")[before:]
	if !strings.Contains(strings.Join(since, "\n"), "backup") {
		return fmt.Errorf("%s did not log that its backups were gone, see %s", p.host, p.run.output)
	}
	return nil
}

// awaitRestorable waits until a node says that its store has a backup, and that can be restored.
func (k *kit) awaitRestorable(ctx context.Context, p *process, settings []string) error {
	return eventually(ctx, func() error {
		repeat.Sleep(ctx, verifyPause)
		metrics, err := p.probe(ctx, "/metrics")
		if err != nil {
			return err
		}
		if !strings.Contains(metrics, "\nsuodi_backup_restorable 1\n") {
			return fmt.Errorf("%s does not report a backup that can be restored", p.host)
		}
		verify := exec.CommandContext(ctx, k.config.Suodi, "backup", "verify")
		verify.Env = append(os.Environ(), settings...)
		if said, err := verify.CombinedOutput(); err != nil {
			return fmt.Errorf("suodi backup verify: %w: %s", err, said)
		}
		return nil
	})
}
