package state

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/bits"

	"github.com/cespare/xxhash/v2"

	"suodi/raftstore"
)

// writeSumKey holds the sum of the hashes of everything that entries have written since DigestVersion. An entry that
// writes something else on one node leaves a different sum there for good, wherever among the keys that happened.
// So what an entry writes is part of compatibility, even a write that changes nothing; the order of its writes is not.
var writeSumKey = key(prefixCluster, []byte{'h'})

// The kinds of writes, as they go into the sum. Changing them, or hashWrite, breaks compatibility.
const (
	writeSet = iota + 1
	writeDelete
	writeDeleteRange
)

func hashWrite(kind uint64, first, second []byte) uint64 {
	const odd = 0x9e3779b97f4a7c15
	high, low := bits.Mul64(xxhash.Sum64(first)+kind, xxhash.Sum64(second)^odd)
	return high ^ low
}

// summingBatch adds up the hashes of what is written to a batch.
type summingBatch struct {
	raftstore.Batch
	sum uint64
}

func (b *summingBatch) Set(k, value []byte) {
	b.sum += hashWrite(writeSet, k, value)
	b.Batch.Set(k, value)
}

func (b *summingBatch) Delete(k []byte) {
	b.sum += hashWrite(writeDelete, k, nil)
	b.Batch.Delete(k)
}

func (b *summingBatch) DeleteRange(from, to []byte) {
	b.sum += hashWrite(writeDeleteRange, from, to)
	b.Batch.DeleteRange(from, to)
}

// storeSum adds the batch's sum to the stored one.
func (b *summingBatch) storeSum() error {
	if b.sum == 0 {
		return nil
	}
	stored, err := writeSum(b.Batch)
	if err != nil {
		return err
	}
	b.Batch.Set(writeSumKey, binary.BigEndian.AppendUint64(nil, stored+b.sum))
	return nil
}

func writeSum(r raftstore.Reader) (uint64, error) {
	value, found, err := r.Get(writeSumKey)
	if err != nil || !found {
		return 0, err
	}
	if len(value) != 8 {
		return 0, fmt.Errorf("the sum of all writes has %d bytes", len(value))
	}
	return binary.BigEndian.Uint64(value), nil
}

// digestBytes is how much of the state a Digest reads, which takes some tens of milliseconds. Nodes compare digests,
// so changing it breaks compatibility.
const digestBytes = 4 << 20

// Digest stands for a state when nodes compare theirs, and costs the same however large that is. Its hash covers the
// sum of all writes, which shows at once where an entry has gone wrong, and a stretch of the keys themselves. Stretch
// by stretch, that finds what differed before there was a sum, or was changed by something other than an entry.
type Digest struct {
	Hash uint64
	Next []byte // the key at which the next stretch begins; nil: this one was the last
}

// DigestFrom returns the digest whose stretch begins at a key.
func DigestFrom(r raftstore.Reader, from []byte) (Digest, error) {
	sum, err := writeSum(r)
	if err != nil {
		return Digest{}, err
	}
	digest, read := Digest{Hash: sum}, 0
	for item, err := range r.Scan(from, nil) {
		if err != nil {
			return Digest{}, err
		}
		if read >= digestBytes {
			digest.Next = bytes.Clone(item.Key)
			break
		}
		read += len(item.Key) + len(item.Value)
		digest.Hash += hashWrite(writeSet, item.Key, item.Value)
	}
	return digest, nil
}
