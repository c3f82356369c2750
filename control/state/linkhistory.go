package state

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// How many previous versions of a link are kept, and their total size; the oldest are removed
// first, but one always stays. The limits must be the same on all nodes.
const (
	MaxVersions      = 100
	MaxVersionsBytes = 256 << 10
)

// LinkVersion is a link as it was before a change.
type LinkVersion struct {
	Link       *link.Link // Revision is the version's own
	ReplacedBy string     // id of the token that made the next version
}

// versionsPrefix returns the key prefix of a link's versions. Slugs have no zero bytes.
func versionsPrefix(flat []byte) []byte { return key(prefixHistory, flat, []byte{0}) }

// saveVersion keeps old as a previous version of a link that stored replaces. A version made by the
// same command was never visible and is not kept, and an update without changes makes no version.
func (a *applier) saveVersion(flat []byte, old *statepb.Link, revision link.Revision, stored *statepb.Link) error {
	if revision == a.revision || len(changes(old, stored)) == 0 {
		return nil
	}
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(&statepb.LinkVersion{Link: old, ReplacedBy: a.command.GetActor()})
	if err != nil {
		return err
	}
	prefix := versionsPrefix(flat)
	count, size, err := a.versionTotals(prefix)
	if err != nil {
		return err
	}
	a.batch.Set(appendRevision(bytes.Clone(prefix), revision), value)
	count, size = count+1, size+uint32(len(value))
	if tooMany(count, size) { // the scan costs more than everything else here
		if count, size, err = a.trimVersions(prefix, count, size); err != nil {
			return err
		}
	}
	a.batch.Set(prefix, binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, count), size))
	return nil
}

func tooMany(count, size uint32) bool {
	return count > 1 && (count > MaxVersions || size > MaxVersionsBytes)
}

// trimVersions removes the oldest versions of a link until the rest is within the limits, and
// returns the number of those left and their bytes.
func (a *applier) trimVersions(prefix []byte, count, size uint32) (uint32, uint32, error) {
	var over [][]byte
	for item, err := range a.batch.Scan(append(bytes.Clone(prefix), 0), end(prefix)) {
		if err != nil {
			return count, size, err
		}
		if !tooMany(count, size) {
			break
		}
		over = append(over, bytes.Clone(item.Key))
		count, size = count-1, size-min(size, uint32(len(item.Value)))
	}
	for _, k := range over {
		a.batch.Delete(k)
	}
	return count, size, nil
}

// versionTotals returns how many versions of a link are kept, and their bytes.
func (a *applier) versionTotals(prefix []byte) (count, size uint32, err error) {
	value, found, err := a.batch.Get(prefix)
	if err != nil || !found {
		return 0, 0, err
	}
	if len(value) != 8 {
		return 0, 0, fmt.Errorf("the stored totals of versions %q are damaged: %d bytes instead of 8", prefix, len(value))
	}
	return binary.BigEndian.Uint32(value), binary.BigEndian.Uint32(value[4:]), nil
}

// deleteVersions removes the versions of a link.
func (a *applier) deleteVersions(flat []byte) {
	prefix := versionsPrefix(flat)
	a.batch.DeleteRange(prefix, end(prefix))
}

// moveVersions moves the versions of a link to its new key.
func (a *applier) moveVersions(flat, target []byte) error {
	prefix, to := versionsPrefix(flat), versionsPrefix(target)
	err := each(a.batch, prefix, func(k, value []byte) error {
		a.batch.Set(append(bytes.Clone(to), k[len(prefix):]...), value)
		return nil
	})
	a.deleteVersions(flat)
	return err
}

// LinkVersions returns at most the given number of previous versions of a link, newest first,
// without the current one.
func LinkVersions(r raftstore.Reader, k link.Key, most int) (versions []LinkVersion, err error) {
	prefix := versionsPrefix(k.Bytes())
	for item, err := range r.ScanReverse(append(bytes.Clone(prefix), 0), end(prefix)) {
		if err != nil {
			return nil, err
		}
		if len(versions) == most {
			break
		}
		if len(item.Key) != len(prefix)+revisionSize {
			return nil, fmt.Errorf("version key %q", item.Key)
		}
		stored := &statepb.LinkVersion{}
		if err := proto.Unmarshal(item.Value, stored); err != nil {
			return nil, fmt.Errorf("version of %s: %w", k, err)
		}
		versions = append(versions, LinkVersion{
			Link: ToLink(stored.GetLink(), readRevision(item.Key[len(prefix):])), ReplacedBy: stored.GetReplacedBy(),
		})
	}
	return versions, nil
}
