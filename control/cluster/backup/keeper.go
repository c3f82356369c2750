package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"filippo.io/age"
	"github.com/prometheus/client_golang/prometheus"

	"suodi/control/protocol/sealing"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	// changesEvery is the default of Config.ChangesEvery.
	changesEvery = 30 * time.Second
	// retryAfter is the default of Config.RetryAfter. Each further time a full backup waits twice as long, since it
	// may upload much: up to a retryShare of Config.Every, or up to urgentRetry while nothing can be restored.
	retryAfter  = 15 * time.Second
	retryShare  = 8
	urgentRetry = 5 * time.Minute
	// lookEvery is how often the other nodes look whether it is their turn: what the one that made the backups did not
	// write is lost with the cluster.
	lookEvery = time.Second
	// abandoned is how long nothing was added to a part of a file that a crash left: longer than any upload takes.
	abandoned = 24 * time.Hour
	// slack is how far ahead of the cluster's time the last full backup may be. Otherwise, a clock was wrong, and another
	// one is made.
	slack = time.Hour
	// room is what must stay free, in bytes, while a backup is restored to be compared, beside twice its size.
	room = 512 << 20
)

// Node is the control node that makes backups.
type Node interface {
	// BacksUp reports whether this one, of all the cluster's nodes, makes them now.
	BacksUp(ctx context.Context) bool
	Now() time.Time // the cluster's time
	ClusterID() string
	Epoch() uint32
	Applied() uint64
	Backup(ctx context.Context) (io.ReadCloser, int64, error)
	Changes(after uint64) iter.Seq2[raftstore.Entry, error]
	View(read func(*raftstore.View) error) error
	SealingKey() *sealing.Key
	// DiskSpace returns the free space of the disk with Config.Dir, and its size, in bytes.
	DiskSpace() (free, size uint64, err error)
}

// Config configures a Keeper. All fields are required but where a default is named, and WithKey.
type Config struct {
	Node  Node
	Store Store
	Key   *age.X25519Identity
	Dir   string        // where backups are restored to be compared; it needs room for the whole state
	Every time.Duration // between full backups
	Keep  Keep
	// ChangesEvery is how often changes are written: what came later is lost with the cluster. Default 30 s.
	ChangesEvery time.Duration
	// RetryAfter is how long a full backup waits after one that failed; default 15 s.
	RetryAfter time.Duration
	// WithKey also backs up the key for secrets, without which certificates must be ordered anew.
	WithKey    bool
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Keeper makes backups by itself, and deletes old ones.
type Keeper struct {
	Config

	fullDue chan struct{} // ends the wait for the next full backup; buffers one

	mu      sync.Mutex
	known   known
	notices notices
}

// known is what a keeper knows of this epoch's backups; zero: nothing, or another node makes them.
type known struct {
	mine    bool   // this node makes the backups
	last    File   // the newest full backup that was checked
	tried   File   // the newest full backup of this node, while it was not checked
	changes File   // the newest changes; At is when there were no others
	keyed   bool   // the key for secrets is in the store
	begun   uint64 // index at which a full backup began
	gap     bool   // changes are missing after last, which only another full backup closes

	closingGap bool  // the full backup that closes a gap is being made
	looked     bool  // the store has been listed, or that has failed
	written    File  // the changes that this node wrote last
	fullErr    error // why the last try of a full backup failed
	changesErr error // the same for changes
}

// New returns a Keeper. Run must be called.
func New(config Config) *Keeper {
	config.ChangesEvery, config.RetryAfter = cmp.Or(config.ChangesEvery, changesEvery), cmp.Or(config.RetryAfter, retryAfter)
	k := &Keeper{Config: config, fullDue: make(chan struct{}, 1)}
	config.Registerer.MustRegister(k)
	return k
}

// Run makes backups until ctx ends.
func (k *Keeper) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { k.watchKey(ctx) })
	running.Go(func() { k.repeat(ctx, nil, k.changesTurn) })
	pause := k.RetryAfter
	k.repeat(ctx, k.fullDue, func(ctx context.Context) time.Duration { return k.fullTurn(ctx, &pause) })
}

// repeat calls turn again and again while this node makes the backups. In between it waits for as long as turn
// says, or until it is woken.
func (k *Keeper) repeat(ctx context.Context, wake <-chan struct{}, turn func(context.Context) time.Duration) {
	for {
		wait := min(k.ChangesEvery, lookEvery)
		if k.Node.BacksUp(ctx) {
			k.update(func(n *known) { n.mine = true })
			k.note(func(n *notices) { n.otherKey = false })
			wait = turn(ctx)
		} else {
			k.update(func(n *known) { *n = known{} })
		}
		select {
		case <-time.After(wait):
		case <-wake:
		case <-ctx.Done():
			return
		}
	}
}

// changesTurn backs up the changes, and returns how long to wait.
func (k *Keeper) changesTurn(ctx context.Context) time.Duration {
	err := k.backUpChanges(ctx)
	k.update(func(n *known) { n.changesErr = err })
	if err != nil && ctx.Err() == nil {
		k.Logger.Error("cannot back up, retrying", "what", "changes", "after", k.ChangesEvery, "error", err)
	}
	return k.ChangesEvery
}

// fullTurn makes a full backup if one is due, and returns how long to wait. After an error that is pause, which it
// then doubles.
func (k *Keeper) fullTurn(ctx context.Context, pause *time.Duration) time.Duration {
	err := k.backUpAll(ctx)
	n := k.update(func(n *known) { n.fullErr = err })
	if err == nil || ctx.Err() != nil {
		*pause = k.RetryAfter
		return k.ChangesEvery
	}
	longest := k.Every / retryShare
	if !n.restorable() {
		longest = min(longest, urgentRetry)
	}
	wait := min(*pause, max(longest, k.RetryAfter))
	*pause = 2 * wait
	k.Logger.Error("cannot back up, retrying", "what", "everything", "after", wait, "error", err)
	return wait
}

// update changes what is known, and returns it.
func (k *Keeper) update(change func(*known)) known {
	k.mu.Lock()
	defer k.mu.Unlock()
	change(&k.known)
	return k.known
}

func (k *Keeper) now() known { return k.update(func(*known) {}) }

// Needs reports whether this node makes the backups, and has yet to write changes up to an index.
func (k *Keeper) Needs(index uint64) bool {
	n := k.now()
	return n.mine && cmp.Or(n.changes.To, n.last.To) < index
}

// files lists this cluster's files, and notes the newest, and whether changes are missing between them: this node
// may have been restarted since, or another one made them.
func (k *Keeper) files(ctx context.Context) ([]File, error) {
	all, err := List(ctx, k.Store)
	files, epoch, before := all[k.Node.ClusterID()], k.Node.Epoch(), k.now().last
	k.noteReturned(files)
	n := k.update(func(n *known) {
		n.looked = true
		stored := uint64(0)
		for _, f := range files {
			switch {
			case f.Epoch != epoch:
			case f.kind == full && f.Compared && f.Compare(n.last) > 0:
				n.last = f
			case f.kind == key:
				n.keyed = true
			case f.kind == changes:
				if stored = max(stored, f.To); f.To > n.changes.To {
					n.changes = f
				}
			}
		}
		for _, c := range Chains(files) {
			n.gap = n.gap || c.Full == n.last && c.to() < stored
		}
	})
	if n.last != before {
		// No single key would restore changes that follow on a file with another one, and none follow on damaged ones.
		wrongKey := errors.Is(TryKey(ctx, k.Store, k.Key, n.last), ErrKey)
		if wrongKey {
			k.Logger.Warn("the newest backup has another key, making a full backup with this node's", "file", n.last.name())
			k.note(func(noted *notices) { noted.changedKey = notice{n.last, time.Now()} })
		}
		if wrongKey || n.changes.To > n.last.To && isDamage(ctx, open(ctx, k.Store, k.Key, n.changes, readAll)) {
			k.update(func(n *known) { n.gap = true })
		}
	}
	return files, err
}

// isDue reports whether a full backup is due after the last one.
func (k *Keeper) isDue(last File) bool {
	since := k.Node.Now().Sub(last.At)
	return since >= k.Every || since < -slack
}

// backUpChanges writes the changes since the last ones.
func (k *Keeper) backUpChanges(ctx context.Context) error {
	if err := k.checkStore(ctx); err != nil {
		return err
	}
	n := k.now()
	if n.changes.To == 0 || k.isDue(n.last) { // somebody may have made a full backup by hand
		if _, err := k.files(ctx); err != nil {
			return err
		}
		n = k.now()
	}
	after := cmp.Or(n.changes.To, n.last.To, n.begun)
	if after == 0 {
		return nil // a full backup comes first
	}
	f := File{Cluster: k.Node.ClusterID(), Epoch: k.Node.Epoch(), From: after + 1, To: k.Node.Applied(), kind: changes}
	if f.At = nextSecond(k.Node.Now()); f.To <= after {
		k.update(func(n *known) { n.changes.At = f.At })
		return nil
	}
	err := put(ctx, k.Store, k.Key, f.name(), func(to io.Writer) error { return writeChanges(to, k.Node.Changes(after), f.To) })
	if err == nil { // a store that did not keep them must not be noticed only when they are needed
		if err = open(ctx, k.Store, k.Key, f, readAll); err != nil {
			err = errors.Join(err, k.delete(ctx, f))
		}
	}
	if errors.Is(err, raftstore.ErrGap) { // as when an import was faster
		k.update(func(n *known) { n.changes, n.gap = f, true })
	}
	if err == nil {
		k.update(func(n *known) { n.changes, n.written = f, f })
	}
	return err
}

// backUpAll makes a full backup if one is due, restores it, compares it with the state, and deletes what is
// no longer kept.
func (k *Keeper) backUpAll(ctx context.Context) error {
	if k.now().last.At.IsZero() {
		if _, err := k.files(ctx); err != nil {
			return err
		}
	}
	n := k.now()
	lacksKey := k.WithKey && !n.keyed && k.Node.SealingKey() != nil // it is made with the first secret
	if !n.gap && !lacksKey && !k.isDue(n.last) {
		return nil
	}
	applied, began := k.Node.Applied(), time.Now()
	k.update(func(n *known) { n.begun, n.gap, n.closingGap = applied, false, n.gap })
	defer k.update(func(n *known) { n.closingGap = false })
	if err := k.backUp(ctx, applied); err != nil {
		k.update(func(after *known) { after.gap = after.gap || n.gap })
		return err
	}
	k.Logger.Info("made a full backup and verified it by restoring it", "took", time.Since(began).Round(time.Millisecond))
	return k.clean(ctx)
}

// clean deletes what is no longer kept, by the time that a majority of the nodes confirmed.
func (k *Keeper) clean(ctx context.Context) error {
	files, err := k.files(ctx)
	if err != nil {
		return err
	}
	var now time.Time
	if err := k.Node.View(func(v *raftstore.View) (err error) {
		now, err = state.TimeConfirmed(v)
		return err
	}); err != nil || now.IsZero() {
		return err
	}
	if err := k.Store.Sweep(ctx, now.Add(-abandoned)); err != nil {
		k.Logger.Warn("cannot delete unfinished backups left by a crash", "error", err)
	}
	for _, old := range k.Keep.expired(files, now) {
		if err := k.delete(ctx, old); err != nil {
			return err
		}
	}
	return nil
}

func (k *Keeper) delete(ctx context.Context, old File) error {
	names := []string{old.name()}
	if old.Checked {
		names = append(names, old.name()+checked)
	}
	for _, name := range names {
		if err := k.Store.Delete(ctx, name); err != nil {
			return fmt.Errorf("delete the backup %s: %w", name, err)
		}
	}
	return nil
}

func (k *Keeper) backUp(ctx context.Context, applied uint64) error {
	f, err := Save(ctx, k.Store, k.Key, File{Cluster: k.Node.ClusterID(), Epoch: k.Node.Epoch(), To: applied}, func(ctx context.Context) (io.ReadCloser, int64, time.Time, error) {
		from, size, err := k.Node.Backup(ctx)
		return from, size, k.Node.Now(), err
	})
	if err != nil {
		return err
	}
	if secret := k.Node.SealingKey(); k.WithKey && secret != nil {
		of := f
		of.kind = key
		if err := put(ctx, k.Store, k.Key, of.name(), func(to io.Writer) error {
			_, err := to.Write(secret.Bytes())
			return err
		}); err != nil {
			return err
		}
	}
	before := k.now().tried
	k.update(func(n *known) { n.tried = f })
	if before.kind != "" { // else they would fill the store while none can be checked
		if err := k.delete(ctx, before); err != nil {
			return err
		}
	}
	if err := k.compare(ctx, f); err != nil {
		return fmt.Errorf("the backup %s could not be verified: %w", f.name(), err)
	}
	if err := MarkChecked(ctx, k.Store, f, true); err != nil {
		return err
	}
	k.update(func(n *known) { n.tried = File{} })
	return nil
}

// compare restores a full backup with the changes since, and compares the result with this node's state.
func (k *Keeper) compare(ctx context.Context, f File) (err error) {
	dir := filepath.Join(k.Dir, "backup-check")
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	free, _, err := k.Node.DiskSpace()
	if need := 2*uint64(f.Size) + room; err == nil && free < need {
		err = fmt.Errorf("restoring it for the comparison needs %d MiB of free space in %s, which has %d", need>>20, k.Dir, free>>20)
	}
	if err != nil {
		return err
	}
	return k.Node.View(func(now *raftstore.View) error {
		restored, err := replay(ctx, k.Store, k.Key, f, dir, k.between(ctx, f, now.Applied()))
		if err != nil {
			return err
		}
		defer func() { _ = restored.Close() }() // it is deleted
		want, err := digest(ctx, now)
		if err != nil {
			return err
		}
		then, err := restored.View()
		if err != nil {
			return err
		}
		got, err := digest(ctx, then)
		if err = errors.Join(err, then.Close()); err == nil && got != want {
			err = errors.New("the restored state differs from the cluster's")
		}
		return err
	})
}

// between returns the entries from a full backup to an index: as far as possible those in the store, because the log may
// no longer have the first of them once a large backup is restored.
func (k *Keeper) between(ctx context.Context, f File, index uint64) iter.Seq2[raftstore.Entry, error] {
	return func(yield func(raftstore.Entry, error) bool) {
		all, _ := List(ctx, k.Store) // the log may have what cannot be read
		chains, last := Chains(all[f.Cluster]), f.To
		if i := slices.IndexFunc(chains, func(c Chain) bool { return c.Full.name() == f.name() }); i >= 0 {
			for entry, err := range chains[i].entries(ctx, k.Store, k.Key, new(*Lost)) {
				if err != nil {
					break
				}
				if entry.Index > index || !yield(entry, nil) {
					return
				}
				last = max(last, entry.Index)
			}
		}
		if last >= index {
			return
		}
		for entry, err := range k.Node.Changes(last) {
			if entry.Index > index || !yield(entry, cmp.Or(err, ctx.Err())) {
				return
			}
		}
	}
}
