package raftstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// An entry's checksum is in its Extensions, which the Raft library stores and replicates without reading them. So
// a program that knows nothing of checksums passes them on. doc.go has the layout; changing it breaks compatibility.
const (
	checksumFormat = 1
	checksumSize   = 1 + 4
)

// errChecksum says that an entry is not what was written.
var errChecksum = errors.New("its checksum does not match")

func checksumOf(entry *raft.Log) uint32 {
	head := make([]byte, 0, 17)
	head = binary.LittleEndian.AppendUint64(head, entry.Index)
	head = binary.LittleEndian.AppendUint64(head, entry.Term)
	head = append(head, byte(entry.Type))
	return crc32.Update(crc32.Checksum(head, castagnoli), castagnoli, entry.Data)
}

// addChecksum gives an entry its checksum.
func addChecksum(entry *raft.Log) {
	entry.Extensions = binary.LittleEndian.AppendUint32([]byte{checksumFormat}, checksumOf(entry))
}

// verifyChecksum returns errChecksum if an entry has a checksum that does not fit it. Older programs wrote none.
func verifyChecksum(entry *raft.Log) error {
	stored := entry.Extensions
	if len(stored) == 0 {
		return nil
	}
	if len(stored) != checksumSize || stored[0] != checksumFormat {
		return errChecksum
	}
	if binary.LittleEndian.Uint32(stored[1:]) != checksumOf(entry) {
		return errChecksum
	}
	return nil
}

// storeEntries writes entries to raft.db. Those that were made on this node get their checksums now that they have an
// index and a term; those from a leader must match theirs.
func storeEntries(bolt *raftboltdb.BoltStore, entries []*raft.Log) error {
	for _, entry := range entries {
		if len(entry.Extensions) == 0 {
			addChecksum(entry)
		} else if err := verifyChecksum(entry); err != nil {
			return fmt.Errorf("entry %d was damaged on the leader or on its way here: %w", entry.Index, err)
		}
	}
	return guardBolt(bolt, func() error { return bolt.StoreLogs(entries) })
}

// readEntry reads an entry of raft.db. It returns raft.ErrLogNotFound if there is none, and a *DamageError if the
// entry is not what was written.
func readEntry(bolt *raftboltdb.BoltStore, index uint64, entry *raft.Log) error {
	*entry = raft.Log{} // The decoder leaves fields that it does not find as they are.
	err := guardBolt(bolt, func() error { return bolt.GetLog(index, entry) })
	if errors.Is(err, raft.ErrLogNotFound) || errors.Is(err, ErrCorrupt) || isBoltClosed(err) {
		return err
	}
	if err == nil && entry.Index != index {
		err = fmt.Errorf("it calls itself entry %d", entry.Index)
	}
	if err == nil {
		err = verifyChecksum(entry)
	}
	if err != nil {
		return &DamageError{Path: boltPath(bolt), Err: fmt.Errorf("entry %d: %w", index, err)}
	}
	return nil
}
