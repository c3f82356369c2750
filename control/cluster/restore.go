package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"suodi/control/protocol/identity"
	"suodi/control/protocol/sealing"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// RestoreConfig configures the restoration of a backup.
type RestoreConfig struct {
	Dir       string // the data directory to create; must be empty or missing
	From      io.Reader
	NodeID    string // empty: a random one
	Advertise string // as in Config; empty: Raft
	Raft      string // address on which the node will listen; default 127.0.0.1:7072
	// NewCluster gives the cluster a new ID and authority, so that it can run beside the cluster
	// that was backed up instead of replacing it; see state.Separate. Its edges must start with
	// empty data directories.
	NewCluster bool
	AfterEpoch uint32 // raftstore.RestoreConfig's
	// SealingKey decrypts the secrets in the state; nil: it was not backed up.
	SealingKey []byte
	// Step is raftstore.RestoreConfig's.
	Step func(name string) error
}

// Restored describes the state that a node will start with.
type Restored struct {
	raftstore.Restored
	NodeID string
}

// Restore creates the data directory of a single-node cluster from a backup. The epoch is one
// higher than the backup's, so that edges that are ahead of the backup get a full snapshot. If
// interrupted, Restore can be run again; until then no node starts on the directory.
func Restore(config RestoreConfig) (restored Restored, err error) {
	file := &nodeFile{NodeID: config.NodeID, Incarnation: newIncarnation(), Advertise: config.Advertise}
	if file.NodeID == "" {
		file.NodeID = NewNodeID()
	}
	if config.Raft == "" {
		config.Raft = "127.0.0.1:7072"
	}
	address := config.Advertise
	if address == "" {
		address = config.Raft
	}
	if err := BeginRestore(config.Dir); err != nil {
		return restored, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, ClearPartialRestore(config.Dir))
		}
	}()
	restore := raftstore.RestoreConfig{
		Dir: filepath.Join(config.Dir, storeDir), Self: raftstore.Peer{ID: file.NodeID, Address: address},
		From: config.From, AfterEpoch: config.AfterEpoch, Step: config.Step,
	}
	var certified *statepb.Authority // of the cluster that was backed up, if this is another one
	if config.NewCluster {
		restore.ClusterID = randomHex(16)
		restore.Change = func(b raftstore.Batch) (err error) {
			certified, err = state.Authority(b)
			return errors.Join(err, state.Separate(b))
		}
	}
	got, err := raftstore.Restore(restore)
	if err != nil {
		return restored, err
	}
	if certified != nil {
		err = createAuthority(config.Dir, got.ClusterID, file.NodeID, certificateHosts(address))
	} else {
		err = restoreIdentity(config, file.NodeID, address)
	}
	if err != nil {
		return restored, err
	}
	if config.SealingKey != nil {
		key, err := sealing.ParseKey(config.SealingKey)
		if err == nil {
			err = key.WriteFile(filepath.Join(config.Dir, sealingKeyFile))
		}
		if err != nil {
			return restored, fmt.Errorf("key for secrets: %w", err)
		}
	}
	file.ClusterID, file.Epoch = got.ClusterID, got.Epoch
	return Restored{got, file.NodeID}, file.write(config.Dir) // last, as it marks the directory as complete
}

// BeginRestore keeps nodes from starting on a directory until Restore has filled it. It returns ErrOccupied if a node's
// data is there, but deletes what an interrupted restore left.
func BeginRestore(dir string) error {
	if err := errors.Join(ClearPartialRestore(dir), checkUnused(dir)); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return (&nodeFile{NodeID: "none", Incarnation: newIncarnation(), Restoring: true}).write(dir)
}

// ClearPartialRestore empties a directory if restoring into it was begun and not completed.
func ClearPartialRestore(dir string) error {
	if _, err := readNodeFile(dir); !errors.Is(err, errRestoring) {
		return nil
	}
	for _, name := range []string{storeDir, identityDir, authorityFile, sealingKeyFile, nodeFileName} { // the file last, as it marks the directory as incomplete
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// restoreTimeout bounds reading the certificate authority from the restored state.
const restoreTimeout = time.Minute

// restoreIdentity creates the node's identity if the restored state contains a certificate
// authority.
func restoreIdentity(config RestoreConfig, node, address string) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), restoreTimeout)
	defer cancel()
	_, transport := raft.NewInmemTransport(raft.ServerAddress(address))
	store, err := raftstore.Open(ctx, raftstore.Config{
		Dir: filepath.Join(config.Dir, storeDir), NodeID: node, Transport: transport, StateMachine: state.Machine{},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	return withView(store.View, func(v *raftstore.View) error {
		stored, err := state.Authority(v)
		if err != nil || stored == nil {
			return err
		}
		authority, err := identity.LoadAuthority(stored.GetCertificate(), stored.GetKey())
		if err != nil {
			return fmt.Errorf("certificate authority: %w", err)
		}
		return selfSign(config.Dir, authority, node, certificateHosts(address))
	})
}

// RecoverConfig configures the recovery of a cluster from one node.
type RecoverConfig struct {
	Dir       string // data directory of a node that is not running
	Advertise string // address at which others will reach its Raft port; empty: as before
	// DryRun changes nothing and only returns the node's state, so that the node with the
	// newest can be chosen.
	DryRun bool
}

// Recover makes the node in a data directory, which must not be running, its cluster's only
// voter. The other nodes must never be started again with their data: this node refuses their
// connections, but they could still form a cluster without it.
func Recover(config RecoverConfig) (Restored, error) {
	file, err := readNodeFile(config.Dir)
	if err != nil {
		return Restored{}, err
	}
	if file == nil {
		return Restored{}, fmt.Errorf("%s is not a cluster node's data directory: it has no %s", config.Dir, nodeFileName)
	}
	if config.Advertise == "" {
		config.Advertise = file.Advertise
	}
	got, err := raftstore.Recover(raftstore.RecoverConfig{
		Dir: filepath.Join(config.Dir, storeDir), Address: config.Advertise, DryRun: config.DryRun,
	})
	if err != nil || config.DryRun {
		return Restored{got, file.NodeID}, err
	}
	// If writing the file fails, the node still learns the epoch from its log.
	file.Epoch, file.Founder, file.Removed, file.Advertise = got.Epoch, false, false, config.Advertise
	return Restored{got, file.NodeID}, file.write(config.Dir)
}
