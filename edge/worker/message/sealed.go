package message

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/answer"
)

// The paths at which native edges supply workers.
const (
	PathChanges = answer.PathWorkers + "changes"
	PathShards  = answer.PathWorkers + "shards/"
	PathClicks  = answer.PathWorkers + "clicks"
	PathVisit   = answer.PathWorkers + "visit"
)

// MaxBits is how many bits of a hash may choose a shard.
const MaxBits = 24

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// KeyHash returns the hash of a link's key. Its lowest bits are the link's bucket, and those of its shard.
func KeyHash(key []byte) uint32 { return crc32.Checksum(key, castagnoli) }

// IndexOf returns the index of the shard for a hash.
func IndexOf(hash, bits uint32) uint32 { return hash & (1<<bits - 1) }

// NameHash returns what a worker knows a domain by that is not its own.
func NameHash(domain string) uint64 {
	hash := fnv.New64a()
	_, _ = hash.Write([]byte(domain)) // It never fails.
	return hash.Sum64()
}

// ShardPath returns the path of a shard.
func ShardPath(domain string, bits, index uint32) string {
	return fmt.Sprintf("%s%s/%d/%d", PathShards, domain, bits, index)
}

// ParseShardPath is the inverse of ShardPath.
func ParseShardPath(path string) (request *workerpb.ShardRequest, isShard bool) {
	rest, isShard := strings.CutPrefix(path, PathShards)
	parts := strings.Split(rest, "/")
	if !isShard || len(parts) != 3 {
		return nil, false
	}
	bits, bitsErr := strconv.ParseUint(parts[1], 10, 32)
	index, indexErr := strconv.ParseUint(parts[2], 10, 32)
	request = &workerpb.ShardRequest{Domain: parts[0], Bits: uint32(bits), Index: uint32(index)}
	return request, bitsErr == nil && indexErr == nil && bits <= MaxBits && index < 1<<bits
}

// Seal appends a message and its checksum.
func Seal(dst []byte, m proto.Message) ([]byte, error) {
	start := len(dst)
	dst, err := proto.MarshalOptions{}.MarshalAppend(dst, m)
	if err != nil {
		return dst[:start], fmt.Errorf("encode message: %w", err)
	}
	return binary.LittleEndian.AppendUint32(dst, checksum(dst[start:])), nil
}

// checksum is never 0 for nothing, so that zeros are not a message.
func checksum(encoded []byte) uint32 { return ^crc32.Checksum(encoded, castagnoli) }

var errDamaged = errors.New("the message is damaged or cut off")

// Open reads what Seal has written.
func Open(sealed []byte, m proto.Message) error {
	end := len(sealed) - crc32.Size
	if end < 0 || binary.LittleEndian.Uint32(sealed[end:]) != checksum(sealed[:end]) {
		return errDamaged
	}
	return proto.Unmarshal(sealed[:end], m)
}
