package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"
)

const (
	// noticeFor is how long a problem is reported that a new full backup has mended only in part: older backups
	// remain lost, or need another key.
	noticeFor = 24 * time.Hour
	// tryKeyEvery is how often a node that does not make the backups tries its key on the newest one.
	tryKeyEvery = 5 * time.Minute
)

// notice is a file with which something was wrong, and when that was seen.
type notice struct {
	file File
	at   time.Time
}

func (n notice) isCurrent() bool { return !n.at.IsZero() && time.Since(n.at) < noticeFor }

// notices outlast a node's turn at making the backups.
type notices struct {
	lost       notice // the store lost this file
	changedKey notice // this node followed up on a backup that has another key
	otherKey   bool   // another node makes the backups, and this one's key does not decrypt them
}

// note changes the notices, and returns them.
func (k *Keeper) note(change func(*notices)) notices {
	k.mu.Lock()
	defer k.mu.Unlock()
	change(&k.notices)
	return k.notices
}

// restorable reports whether the store has a verified full backup and all changes since, as far as they are due.
func (n known) restorable() bool {
	return !n.last.At.IsZero() && !n.gap && !n.closingGap && n.changesErr == nil
}

// Problems says what is wrong with the backups, as far as this node knows.
func (k *Keeper) Problems() (hints []string) {
	n, noted := k.now(), k.note(func(*notices) {})
	if n.fullErr != nil {
		hints = append(hints, fmt.Sprintf("the last full backup failed, and is retried: %v", n.fullErr))
	}
	if n.changesErr != nil {
		hints = append(hints, fmt.Sprintf("changes are not being backed up: %v", n.changesErr))
	}
	if noted.lost.isCurrent() {
		hints = append(hints, fmt.Sprintf(
			"the backup store has lost %s: check that it is mounted and that nothing else deletes from it; `suodi backup list` shows what can be restored",
			noted.lost.file.name()))
	}
	if noted.changedKey.isCurrent() {
		hints = append(hints, fmt.Sprintf(
			"new backups have another key than %s: keep both keys, or set backup-key back if it was changed by mistake",
			noted.changedKey.file.name()))
	}
	if noted.otherKey {
		hints = append(hints, "its backup-key does not decrypt the newest backup: give all nodes the same key")
	}
	return hints
}

// checkStore makes sure that the store still has what the next changes follow on. If it does not, as when a share is
// no longer mounted, a full backup is due at once.
func (k *Keeper) checkStore(ctx context.Context) error {
	before := k.now()
	missing, err := k.firstMissing(ctx, before)
	if err != nil || missing.kind == "" {
		return err
	}
	if _, err := k.files(ctx); err != nil {
		return err
	}
	if k.now().last.Compare(before.last) > 0 { // It was deleted because a newer backup has replaced it.
		return nil
	}
	k.Logger.Error("the backup store has lost a file, making a new full backup", "file", missing.name())
	k.note(func(n *notices) {
		if !n.lost.isCurrent() {
			n.lost = notice{missing, time.Now()}
		}
	})
	k.update(func(n *known) { *n = known{mine: true, looked: true, gap: true, tried: n.tried} })
	select {
	case k.fullDue <- struct{}{}:
	default: // It is signalled already.
	}
	return nil
}

// firstMissing returns the newest full backup or the changes that were written last, if the store does not have
// them whole. Listing the whole store every time would take dozens of requests.
func (k *Keeper) firstMissing(ctx context.Context, n known) (File, error) {
	var needed []File
	if !n.last.At.IsZero() {
		needed = append(needed, n.last)
	}
	if len(needed) > 0 && n.written.To > n.last.To {
		needed = append(needed, n.written)
	}
	for _, f := range needed {
		size, err := k.Store.Size(ctx, f.name())
		if errors.Is(err, fs.ErrNotExist) || err == nil && size < f.Size {
			return f, nil
		}
		if err != nil {
			return File{}, fmt.Errorf("look for %s: %w", f.name(), err)
		}
	}
	return File{}, nil
}

// noteReturned withdraws the notice of a lost file if the store has it again, as when a share is mounted again.
func (k *Keeper) noteReturned(files []File) {
	k.note(func(n *notices) {
		if slices.ContainsFunc(files, func(f File) bool { return f.name() == n.lost.file.name() && f.Size >= n.lost.file.Size }) {
			n.lost = notice{}
		}
	})
}

// watchKey tries this node's key while another node makes the backups, so that a wrong one is known before it is
// this node's turn. It returns when ctx ends.
func (k *Keeper) watchKey(ctx context.Context) {
	for {
		if err := k.tryKey(ctx); err != nil && ctx.Err() == nil {
			k.Logger.Warn("cannot read the backup store", "error", err)
		}
		select {
		case <-time.After(tryKeyEvery):
		case <-ctx.Done():
			return
		}
	}
}

func (k *Keeper) tryKey(ctx context.Context) error {
	if k.now().mine {
		return nil
	}
	all, err := List(ctx, k.Store)
	chains := Chains(all[k.Node.ClusterID()])
	if err != nil || len(chains) == 0 {
		return err
	}
	newest := chains[0].Full
	err = TryKey(ctx, k.Store, k.Key, newest)
	otherKey := errors.Is(err, ErrKey)
	k.note(func(n *notices) { n.otherKey = otherKey && !k.known.mine })
	if otherKey {
		k.Logger.Warn("this node's backup key does not decrypt the newest backup", "file", newest.name())
		return nil
	}
	return err
}
