package clusters

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/cluster"
	"suodi/control/cluster/backup"
)

// backups are those of a store, as the flags name them.
type backups struct {
	store       backup.Store
	key         *age.X25519Identity
	address, of string // flags
	at          string
	files       []backup.File
}

// BackupsCommand returns the command backup.
func BackupsCommand(c *command.Line) *cobra.Command {
	b := &backups{}
	cmd := c.Remote(usage.Group("backup", "List, check and restore the backups that the cluster makes automatically",
		`List, check and restore the backups that the cluster makes automatically when suodi
serve runs with --backup. Each full backup is tested by restoring it and comparing it with
the cluster's state. Changes are backed up every 30 seconds, so that you can go back to any
point in the last few days.

Set SUODI_BACKUP to the folder or object store, and SUODI_BACKUP_KEY to the key, as on the
nodes. Nobody can read the backups without the key: keep a copy of it somewhere else.

  suodi backup list
  suodi backup restore --at '2026-12-24 09:30' --data restored`))
	cmd.PersistentFlags().StringVar(&b.address, "store", "", "`folder`, or https://HOST/BUCKET/PREFIX of an object store (default SUODI_BACKUP)")
	cmd.PersistentFlags().StringVar(&b.of, "cluster", "", "`id` of the cluster, if the store has backups of several")
	cmd.AddCommand(b.keyCommand(c), b.listCommand(c), b.nowCommand(c), b.verifyCommand(c), b.restoreCommand(c))
	return cmd
}

func (b *backups) atFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&b.at, "at", "", "`time` to go back to, such as '2026-12-24 09:30' (default: the latest)")
}

func (b *backups) open(c *command.Line) (err error) {
	if b.address == "" {
		b.address = c.Getenv("SUODI_BACKUP")
	}
	if b.address == "" {
		return usage.New("set the location of the backups with --store or SUODI_BACKUP")
	}
	if b.key, err = backup.ParseKey(c.Getenv("SUODI_BACKUP_KEY")); err != nil {
		return usage.New("SUODI_BACKUP_KEY " + err.Error())
	}
	b.store, err = backup.OpenStore(b.address, c.Getenv)
	return err
}

// read lists the files of the one cluster that is meant.
func (b *backups) read(ctx context.Context, c *command.Line) error {
	if err := b.open(c); err != nil {
		return err
	}
	all, err := backup.List(ctx, b.store)
	if err != nil {
		return fmt.Errorf("%s: %w", b.address, err)
	}
	ids := slices.Sorted(maps.Keys(all))
	switch {
	case b.of == "" && len(ids) == 1:
		b.of = ids[0]
	case b.of == "" && len(ids) > 1:
		return usage.New("there are backups of several clusters; choose one with --cluster: " + strings.Join(ids, ", "))
	}
	b.files = all[b.of]
	if len(b.files) == 0 {
		return fmt.Errorf("%s has no backups", b.address)
	}
	if len(backup.Chains(b.files)) == 0 {
		return fmt.Errorf("%s has no full backup, so nothing can be restored; `suodi cluster status` says why", b.address)
	}
	return nil
}

// chain returns what restores the moment that is asked for.
func (b *backups) chain(ctx context.Context, c *command.Line) (chain backup.Chain, err error) {
	var at time.Time
	if b.at != "" {
		if at, err = usage.ParseTime(b.at, time.Now(), false); err != nil {
			return chain, usage.New("--at " + err.Error())
		}
	}
	if err := b.read(ctx, c); err != nil {
		return chain, err
	}
	chain, ok := backup.ChainAt(b.files, at)
	if !ok {
		return chain, fmt.Errorf("there is no backup from %s or earlier; `suodi backup list` shows all backups", output.Time(at))
	}
	if !chain.Full.Checked {
		c.Say("this backup has never been tested by restoring it; no tested backup goes back that far")
	}
	until := at
	if at.IsZero() {
		until = slices.MaxFunc(b.files, backup.File.Compare).At
	}
	if until.After(chain.Until().Add(time.Minute)) {
		c.Say("the last changes in this backup are from %s", output.Time(chain.Until()))
	}
	return chain, nil
}

func (b *backups) keyCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "key", Short: "Create a key for encrypting backups", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Create a key for encrypting backups. Set it as SUODI_BACKUP_KEY on every control node, and
keep a copy away from both the nodes and the backups: without the key, the backups cannot
be restored.`,
		RunE: func(*cobra.Command, []string) error {
			key, err := age.GenerateX25519Identity()
			if err != nil {
				return err
			}
			if c.JSON {
				return c.WriteJSON(map[string]string{"key": key.String()})
			}
			_, err = fmt.Fprintln(c.Stdout, key)
			return err
		},
	}
}

func (b *backups) listCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the backups and the period that each one covers", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := b.read(cmd.Context(), c); err != nil {
				return err
			}
			all, err := b.list(cmd.Context())
			if err != nil {
				return err
			}
			if err := b.print(c, all); err != nil {
				return err
			}
			if all[0].OtherKey {
				return fmt.Errorf("the newest backup: %w", backup.ErrKey)
			}
			return nil
		},
	}
}

// listedBackup is a full backup with the changes that follow on it.
type listedBackup struct {
	At         time.Time `json:"at"`
	Until      time.Time `json:"until"`
	Epoch      uint32    `json:"epoch"`
	Bytes      int64     `json:"bytes"`
	Checked    bool      `json:"checked"`
	Compared   bool      `json:"compared"`
	OtherKey   bool      `json:"other_key"`
	Unreadable bool      `json:"unreadable"`
}

func (l listedBackup) state() string {
	switch {
	case l.OtherKey:
		return "needs another key"
	case l.Unreadable:
		return "cannot be read"
	case l.Compared:
		return "restored and compared"
	case l.Checked:
		return "restored once"
	}
	return "not checked"
}

// list returns the backups, the newest first, and tries the key on each.
func (b *backups) list(ctx context.Context) (all []listedBackup, err error) {
	for _, chain := range backup.Chains(b.files) {
		full := chain.Full
		err := backup.TryKey(ctx, b.store, b.key, full)
		otherKey := errors.Is(err, backup.ErrKey)
		if !otherKey {
			chain = chain.ForKey(ctx, b.store, b.key)
		}
		all = append(all, listedBackup{
			At: full.At, Until: chain.Until(), Epoch: full.Epoch, Bytes: full.Size,
			Checked: full.Checked, Compared: full.Compared, OtherKey: otherKey, Unreadable: err != nil && !otherKey,
		})
	}
	return all, ctx.Err()
}

func (b *backups) print(c *command.Line, all []listedBackup) error {
	if c.JSON {
		return c.WriteJSON(map[string]any{"cluster": b.of, "backups": all})
	}
	var rows [][]string
	for _, one := range all {
		size := strconv.FormatInt(one.Bytes>>20+1, 10) + " MiB"
		rows = append(rows, []string{output.Time(one.At), output.Time(one.Until), size, one.state()})
	}
	return c.Table("FROM", "UNTIL", "SIZE", "STATE").Write(rows)
}

func (b *backups) nowCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "now", Short: "Make a full backup now, and test it by restoring it", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Make a full backup now, from any node, and test it by restoring it into a folder in
TMPDIR. A token with the backup scope is enough, so a scheduled job on another machine can
run this. The backup goes to the store that this command is given, and does not replace
those that the nodes make.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			if err := b.open(c); err != nil {
				return err
			}
			s, err := c.Connect()
			if err != nil {
				return err
			}
			is, _, err := s.GetCluster(ctx)
			if err != nil {
				return s.Explain(err)
			}
			f := backup.File{Cluster: is.ID, Epoch: uint32(is.Epoch), To: uint64(is.Applied)}
			f, err = backup.Save(ctx, b.store, b.key, f, func(ctx context.Context) (io.ReadCloser, int64, time.Time, error) {
				from, size, got, err := s.BackUpCluster(ctx)
				if err != nil {
					return nil, 0, time.Time{}, s.Explain(err)
				}
				now, err := http.ParseTime(got.Header.Get("Date"))
				return from, size, now, err
			})
			if err != nil {
				return err
			}
			if err := b.try(ctx, backup.Chain{Full: f}); err != nil {
				return err
			}
			if err := backup.MarkChecked(ctx, b.store, f, false); err != nil {
				return err
			}
			if c.JSON {
				return c.WriteJSON(map[string]any{"cluster": f.Cluster, "at": f.At})
			}
			c.Say("backed up cluster %s to %s, and tested the backup by restoring it", f.Cluster, b.address)
			return nil
		},
	}
}

// try restores a chain into a folder in TMPDIR.
func (b *backups) try(ctx context.Context, chain backup.Chain) error {
	dir, err := os.MkdirTemp("", "suodi-backup-")
	if err != nil {
		return err
	}
	lost, err := chain.Restore(ctx, b.store, b.key, dir, func(from io.Reader) error {
		_, err := io.Copy(io.Discard, from)
		return err
	})
	if err == nil && lost != nil {
		err = errors.New(saySince(lost))
	}
	if err = errors.Join(err, os.RemoveAll(dir)); errors.Is(err, syscall.ENOSPC) {
		err = fmt.Errorf("%w; set TMPDIR to a folder with more free space", err)
	}
	return err
}

// saySince says which changes cannot be restored.
func saySince(lost *backup.Lost) string {
	return fmt.Sprintf("the changes after %s are missing, because their file is damaged: %s", output.Time(lost.Since), lost.Err)
}

func (b *backups) verifyCommand(c *command.Line) *cobra.Command {
	cmd := &cobra.Command{
		Use: "verify", Short: "Restore a backup into a temporary folder to test it", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Restore a backup into a temporary folder to test it. The folder is in TMPDIR, which needs
as much free space as the state takes up.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			chain, err := b.chain(cmd.Context(), c)
			if err == nil {
				err = b.try(cmd.Context(), chain)
			}
			if err != nil {
				return err
			}
			if c.JSON {
				return c.WriteJSON(map[string]any{"at": chain.Full.At, "until": chain.Until()})
			}
			c.Say("the backup from %s can be restored, with the changes up to %s", output.Time(chain.Full.At), output.Time(chain.Until()))
			return nil
		},
	}
	b.atFlag(cmd)
	return cmd
}

func (b *backups) restoreCommand(c *command.Line) *cobra.Command {
	config := cluster.RestoreConfig{}
	cmd := &cobra.Command{
		Use: "restore", Short: "Create a data folder with the cluster's state at a given time", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Create the data folder of a cluster's first node, with the cluster's state at a given
time; then run the node with suodi serve. suodi cluster restore --help explains what this
means for the edges and the other nodes, and how --new-cluster leaves them unaffected. During
the restore, the folder needs twice as much space as the state takes up.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			chain, err := b.chain(ctx, c)
			if err != nil {
				return err
			}
			if config.SealingKey, err = backup.SealingKey(ctx, b.store, b.key, b.files, chain.Full); err != nil {
				return err
			}
			for _, f := range b.files { // edges have seen the changes of all these epochs
				config.AfterEpoch = max(config.AfterEpoch, f.Epoch)
			}
			if err := cluster.BeginRestore(config.Dir); err != nil {
				return err
			}
			var got cluster.Restored
			lost, err := chain.Restore(ctx, b.store, b.key, config.Dir, func(from io.Reader) (err error) {
				config.From = from
				got, err = cluster.Restore(config)
				return err
			})
			if err != nil {
				return errors.Join(err, cluster.ClearPartialRestore(config.Dir))
			}
			if lost != nil {
				c.Say("%s", saySince(lost))
			}
			return printRestored(c, got, config.Dir, "restored")
		},
	}
	b.atFlag(cmd)
	restoreFlags(cmd, &config)
	return cmd
}
