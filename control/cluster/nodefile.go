package cluster

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"suodi/control/lib/durable"
	"suodi/raftstore"
)

// nodeFileName is the file that marks a data directory as that of a cluster's node. Without it, the
// node is standalone.
const nodeFileName = "node.json"

const nodeFileFormat = 1

// nodeFile is the content of node.json: what a node of a cluster keeps besides the replicated state.
type nodeFile struct {
	Format int    `json:"format"`
	NodeID string `json:"node_id"`
	// Incarnation is random. It distinguishes this data directory from others with the same
	// node ID.
	Incarnation string `json:"incarnation"`
	// ClusterID is empty until the node has joined.
	ClusterID string `json:"cluster_id,omitempty"`
	// Epoch is the cluster's epoch when the node joined, was restored or recovered.
	Epoch uint32 `json:"epoch,omitempty"`
	// Founder marks the first node of the cluster, the only one that may bootstrap it.
	Founder bool `json:"founder,omitempty"`
	// Voters is how many voters a new cluster should have.
	Voters int `json:"voters,omitempty"`
	// Advertise is the host:port at which other nodes reach the Raft port; empty: the
	// address it listens on.
	Advertise string `json:"advertise,omitempty"`
	// Join lists the voters' addresses, as received with the node's certificate. It is
	// empty once the node is a member.
	Join []string `json:"join,omitempty"`
	// Opened says that the replicated state has been opened in this directory. If it is
	// missing, the node's votes are, too.
	Opened bool `json:"opened,omitempty"`
	// Removed says that the node was removed from the cluster.
	Removed bool `json:"removed,omitempty"`
	// Restoring says that a backup is being restored into the directory, which is
	// incomplete until then.
	Restoring bool `json:"restoring,omitempty"`
	// Checksum is of the other fields; empty: an older program wrote the file.
	Checksum string `json:"checksum,omitempty"`
}

// checksumOf returns what the field Checksum of a file should be. It covers fields that this program does not know as
// well, so that a node can go back from a newer one.
func checksumOf(data []byte) (string, error) {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(data, &fields); err != nil {
		return "", err
	}
	delete(fields, "checksum")
	sorted, err := json.Marshal(fields)
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(sorted)), err
}

// parseNodeFile returns an error if the content is not what a node has written.
func parseNodeFile(data []byte) (*nodeFile, error) {
	f := &nodeFile{}
	if err := json.Unmarshal(data, f); err != nil {
		return nil, err
	}
	if f.NodeID == "" || f.Incarnation == "" {
		return nil, errors.New("it does not say which node it belongs to")
	}
	checksum, err := checksumOf(data)
	if err == nil && f.Checksum != "" && f.Checksum != checksum {
		err = errors.New("its content does not match its checksum")
	}
	return f, err
}

// readNodeFile returns nil if the directory has no node file.
func readNodeFile(dir string) (*nodeFile, error) {
	path := filepath.Join(dir, nodeFileName)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil // none is not an error
	}
	if err != nil {
		return nil, err
	}
	f, err := parseNodeFile(data)
	if err != nil {
		return nil, withWayOut(&raftstore.DamageError{Path: path, Err: err}, "NODE")
	}
	if f.Format != nodeFileFormat {
		return nil, fmt.Errorf("%s has format %d, but this program supports %d", path, f.Format, nodeFileFormat)
	}
	if f.Restoring {
		return nil, fmt.Errorf("%s: %w", dir, errRestoring)
	}
	return f, nil
}

// checkVotes returns an error if the replicated state was opened in the directory once and is
// missing. With an empty one, the node could vote twice in a term, and confirm changes that it lost.
func (f *nodeFile) checkVotes(dir string) error {
	path := filepath.Join(dir, storeDir, storeLog)
	if _, err := os.Stat(path); !f.Opened || !errors.Is(err, fs.ErrNotExist) {
		return nil // other errors are reported when it is opened
	}
	return fmt.Errorf("%s is missing: the node has lost its data and its votes, and cannot start again as %s; if its disk is merely unmounted, mount it; "+
		"otherwise remove the node (`suodi cluster remove %s`) and let a new one join with an empty data folder and a different --node-id, "+
		"or restore a backup if it was the only node (`suodi cluster restore`)", path, f.NodeID, f.NodeID)
}

// errRestoring says that a directory is incomplete.
var errRestoring = errors.New("restoring a backup into this folder was interrupted: run the same command again")

func (f *nodeFile) write(dir string) error {
	f.Format = nodeFileFormat
	fields, err := json.Marshal(f)
	if err != nil {
		return err
	}
	if f.Checksum, err = checksumOf(fields); err != nil {
		return err
	}
	data, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, nodeFileName), append(data, '\n'), 0o600)
}

func (f *nodeFile) incarnation() []byte {
	b, err := hex.DecodeString(f.Incarnation)
	if err != nil {
		return []byte(f.Incarnation)
	}
	return b
}

func newIncarnation() string { return randomHex(16) }

// NewNodeID returns a random node ID.
func NewNodeID() string { return "node-" + strings.ToLower(randomHex(4)) }

func randomHex(n int) string {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails
	return hex.EncodeToString(b)
}

// loadNodeFile reads the node's file, or creates it for a node that joins a cluster, and completes
// the configuration from it.
func (n *Node) loadNodeFile() (err error) {
	if n.file, err = readNodeFile(n.config.Dir); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	if n.file == nil && len(n.config.Join) > 0 {
		if err := checkUnused(n.config.Dir); err != nil {
			return fmt.Errorf("join: %w; join with another --data, or start without --join", err)
		}
		n.file = &nodeFile{NodeID: n.config.NodeID, Incarnation: newIncarnation()}
		if n.file.NodeID == "" {
			n.file.NodeID = NewNodeID()
		}
		// Written before the node contacts the cluster, so that an interrupted join is
		// retried as the same node.
		if err := n.file.write(n.config.Dir); err != nil {
			return fmt.Errorf("data directory: %w", err)
		}
	}
	if n.file == nil {
		if n.config.NodeID == "" {
			n.config.NodeID = "node-1"
		}
		return nil
	}
	if n.config.NodeID != "" && n.config.NodeID != n.file.NodeID {
		return fmt.Errorf("data directory: %s belongs to node %s, not %s", n.config.Dir, n.file.NodeID, n.config.NodeID)
	}
	n.config.NodeID = n.file.NodeID
	if n.file.Removed {
		return n.removedError()
	}
	if n.config.Advertise == "" {
		n.config.Advertise = n.file.Advertise
	}
	return nil
}
