package raftstore

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// RestoreConfig configures Restore. Dir, Self and From are required.
type RestoreConfig struct {
	Dir  string    // of the new store; must not exist
	Self Peer      // the new cluster's only voter
	From io.Reader // what Backup wrote
	// ClusterID is the new cluster's id; empty: the one that was backed up,
	// whose other nodes must then never run again.
	ClusterID string
	// AfterEpoch is an epoch that the new one must be above. A backup that is restored again needs
	// that of the last restore, whose changes clients have seen.
	AfterEpoch uint32
	// Changes are entries that follow on the backup, as Store.Changes returned them; nil: none. They are
	// applied when the store is opened, in the backup's epoch, which then stays: the result is for making
	// a backup of it, and not for clients.
	Changes iter.Seq2[Entry, error]
	// Change changes the state before any node has it; nil: nothing.
	Change func(Batch) error
	// Step is as in Config, called with "swap restored" and "swap restored done".
	Step func(name string) error
}

// Restored describes the state that a store begins with.
type Restored struct {
	ClusterID string
	Epoch     uint32
	Index     uint64 // of the last entry it has
	Term      uint64 // of that entry; of two nodes' logs the one of the higher term is newer, then the longer one
}

// keyTerm is the Raft library's key of the current term in raft.db.
var keyTerm = []byte("CurrentTerm")

// Restore makes the directory of a cluster's only voter out of a backup. The
// epoch is one higher than the backup's and AfterEpoch, which tells clients that changes they
// have seen may be missing. The directory appears complete or not at all.
func Restore(config RestoreConfig) (restored Restored, err error) {
	if _, err := os.Stat(config.Dir); !errors.Is(err, os.ErrNotExist) {
		return restored, errors.Join(fmt.Errorf("restore: %s already exists", config.Dir), err)
	}
	temporary := config.Dir + ".restoring"
	if err := os.RemoveAll(temporary); err != nil { // left by an interrupted attempt
		return restored, fmt.Errorf("restore: %w", err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("restore: %w", err), os.RemoveAll(temporary))
		}
	}()
	if err := os.MkdirAll(filepath.Join(temporary, "state"), 0o700); err != nil {
		return restored, err
	}
	at, err := restoreState(config, filepath.Join(temporary, "state"), &restored)
	if err != nil {
		return restored, err
	}
	if err := restoreLog(filepath.Join(temporary, "raft.db"), config.Self.ID, at, config.Changes); err != nil {
		return restored, err
	}
	if err := syncDir(temporary); err != nil {
		return restored, err
	}
	if err := passStep(config.Step, "swap restored"); err != nil {
		return restored, err
	}
	if err := os.Rename(temporary, config.Dir); err != nil {
		return restored, err
	}
	return restored, errors.Join(syncDir(filepath.Dir(config.Dir)), passStep(config.Step, "swap restored done"))
}

// restoreState receives the backup into a database and makes it the new
// cluster's.
func restoreState(config RestoreConfig, dir string, restored *Restored) (at position, err error) {
	ds := databases{dir: dir, memTableSize: 4 << 20, cacheSize: 8 << 20, logger: pebbleLogger{to: slog.New(slog.DiscardHandler)}}
	folder := ds.folder("db")
	if err := os.Mkdir(folder, 0o700); err != nil {
		return at, err
	}
	if at, err = readStream(config.From, folder); err != nil {
		return at, err
	}
	db, err := ds.open(folder, false)
	if err != nil {
		return at, err
	}
	defer func() { err = errors.Join(err, db.release()) }()
	if found, err := readPosition(db.pebble); err != nil || found != at {
		return at, errors.Join(fmt.Errorf("%w: the backup's header has index %d, but its state has index %d", ErrCorrupt, at.Index, found.Index), err)
	}
	next, err := readState(db.pebble)
	if err != nil {
		return at, err
	}
	if next.ClusterID == "" {
		return at, fmt.Errorf("%w: the backup has no cluster id", ErrCorrupt)
	}
	if config.Changes == nil {
		next.Epoch = max(next.Epoch, config.AfterEpoch) + 1
	}
	if config.ClusterID != "" {
		next.ClusterID = config.ClusterID
	}
	batch := db.pebble.NewIndexedBatch()
	if config.Change != nil {
		if err := changeState(config.Change, db, batch); err != nil {
			return at, errors.Join(err, batch.Close())
		}
	}
	err = errors.Join(
		batch.Set(keyState, next.encode(), nil),
		batch.Set(keyConfiguration, encodeConfiguration(at.Index, soleVoter(config.Self)), nil),
		batch.Commit(pebble.NoSync),
		db.flush(),
		ds.writeCurrent(filepath.Base(folder)),
	)
	*restored = Restored{ClusterID: next.ClusterID, Epoch: next.Epoch, Index: next.Index, Term: at.Term}
	return at, err
}

// changeState lets change add to what is written to a restored database.
func changeState(change func(Batch) error, db *database, to *pebble.Batch) error {
	b := &batch{to: to, filters: &db.keyFilters, first: &db.firstKeys}
	return errors.Join(change(b), b.err)
}

func soleVoter(p Peer) raft.Configuration {
	return raft.Configuration{Servers: []raft.Server{{
		Suffrage: raft.Voter, ID: raft.ServerID(p.ID), Address: raft.ServerAddress(p.Address),
	}}}
}

// restoreLog makes a log that fits a state; it has only the changes, which may be nil.
func restoreLog(path, node string, at position, changes iter.Seq2[Entry, error]) (err error) {
	bolt, err := openBolt(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, bolt.Close()) }()
	term := at.Term
	if changes != nil {
		if term, err = restoreChanges(bolt, at, changes); err != nil {
			return err
		}
	}
	return errors.Join(
		bolt.SetUint64(keyTerm, term),
		bolt.Set(keyWatermark, watermark{Floor: at.Index}.encode()),
		bolt.Set(keyNode, []byte(node)),
	)
}

// RecoverConfig configures Recover.
type RecoverConfig struct {
	Dir string // of a store that is not running
	// Address is the node's new address; empty: the one it has.
	Address string
	// DryRun changes nothing: it only reports what the node has.
	DryRun bool
}

// Recover makes the node of a directory its cluster's only voter, when most
// voters are permanently lost. Its log is kept whole: what the others had not
// confirmed is committed, what it never received is lost. The epoch grows. The
// others must never be started again with the data they have.
//
// It only appends two entries to the log, written at once: the configuration
// and the epoch. They take effect when the store is opened.
func Recover(config RecoverConfig) (restored Restored, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("recover %s: %w", config.Dir, err)
		}
	}()
	path := filepath.Join(config.Dir, "raft.db")
	if _, err := os.Stat(path); err != nil {
		return restored, err
	}
	bolt, err := openBolt(path)
	if err != nil {
		return restored, err
	}
	defer func() { err = errors.Join(err, bolt.Close()) }()
	node, m, err := readWatermark(bolt)
	if err != nil {
		return restored, err
	}
	if node == "" {
		return restored, fmt.Errorf("%w: %s does not belong to any node", ErrCorrupt, path)
	}
	at, now, servers, err := inspectState(filepath.Join(config.Dir, "state"))
	if err != nil {
		return restored, err
	}
	first, err := bolt.FirstIndex()
	if err != nil {
		return restored, err
	}
	last, err := bolt.LastIndex()
	if err != nil {
		return restored, err
	}
	if err := checkGap(at.Index, first, last, m); err != nil {
		return restored, err
	}
	log := &logEnd{bolt: bolt, servers: servers, state: now, term: at.Term}
	if err := log.read(max(first, at.Index+1), last); err != nil {
		return restored, err
	}
	self := Peer{ID: node, Address: config.Address}
	if self.Address == "" {
		for _, s := range log.servers.Servers {
			if string(s.ID) == node {
				self.Address = string(s.Address)
			}
		}
	}
	if self.Address == "" {
		return restored, errors.New("the node's address is unknown and must be set")
	}
	if log.state.ClusterID == "" {
		return restored, errors.New("the node never joined a cluster and has no data")
	}
	last = max(last, at.Index)
	restored = Restored{ClusterID: log.state.ClusterID, Epoch: log.state.Epoch + 1, Index: last, Term: log.term}
	if config.DryRun {
		return restored, nil
	}
	return restored, log.seize(last, self, restored)
}

// inspectState reads a state's position, its record and the members.
func inspectState(dir string) (at position, now state, servers raft.Configuration, err error) {
	ds := databases{dir: dir, memTableSize: 4 << 20, cacheSize: 8 << 20, logger: pebbleLogger{to: slog.New(slog.DiscardHandler)}}
	db, err := ds.load()
	if err != nil || db == nil {
		return at, now, servers, err
	}
	defer func() { err = errors.Join(err, db.release()) }()
	if at, err = readPosition(db.pebble); err != nil {
		return at, now, servers, err
	}
	if now, err = readState(db.pebble); err != nil {
		return at, now, servers, err
	}
	servers, _, err = readConfiguration(db.pebble)
	return at, now, servers, err
}

// logEnd is the cluster's identity and members after the entries that follow a
// state.
type logEnd struct {
	bolt    *raftboltdb.BoltStore
	servers raft.Configuration
	state   state
	term    uint64 // of the last entry
}

// read follows the entries from … to.
func (l *logEnd) read(from, to uint64) error {
	for i := from; i <= to; i++ {
		var entry raft.Log
		if err := readEntry(l.bolt, i, &entry); err != nil {
			return fmt.Errorf("entry %d: %w", i, err)
		}
		l.term = entry.Term
		switch {
		case entry.Type == raft.LogConfiguration:
			l.servers = raft.DecodeConfiguration(entry.Data)
		case entry.Type == raft.LogCommand && len(entry.Data) > 0 && (entry.Data[0] == kindIdentity || entry.Data[0] == kindEpoch):
			epoch, id, err := decodeIdentity(entry.Data[1:])
			if err != nil {
				return fmt.Errorf("entry %d: %w", i, err)
			}
			if l.state.ClusterID == "" || entry.Data[0] == kindEpoch {
				l.state.Epoch, l.state.ClusterID = max(l.state.Epoch, epoch), id
			}
		}
	}
	return nil
}

// seize appends the entries that make a node the only voter. The term is
// written first: alone it has no effect.
func (l *logEnd) seize(last uint64, self Peer, to Restored) error {
	term, err := l.bolt.GetUint64(keyTerm)
	if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return err
	}
	term = max(term, l.term) + 1
	if err := l.bolt.SetUint64(keyTerm, term); err != nil {
		return err
	}
	epoch := append([]byte{}, encodeIdentity(to.Epoch, to.ClusterID)...)
	epoch[0] = kindEpoch
	return storeEntries(l.bolt, []*raft.Log{
		{Index: last + 1, Term: term, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(soleVoter(self))},
		{Index: last + 2, Term: term, Type: raft.LogCommand, Data: epoch},
	})
}
