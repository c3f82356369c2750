package feed

import (
	"crypto/sha256"
	"encoding/binary"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
)

// The buckets that hold no links. Changing them breaks compatibility.
const (
	BucketDomains   = link.Buckets
	BucketPlatforms = link.Buckets + 1
	BucketModules   = link.Buckets + 2
	BucketChain     = link.Buckets + 3 // after the modules it references: an interrupted snapshot has no dangling references
	// BucketBlocked was added later: its messages are marked skippable.
	BucketBlocked = link.Buckets + 4

	Buckets = link.Buckets + 5 // number of buckets
)

// SecretKey is the key in BucketChain of the fleet's secret, from which
// DeriveKey derives keys. Changing it breaks compatibility.
const SecretKey = "secret"

// The keys in BucketChain of what edges verify others with: revoked
// certificates, and the certificate of the cluster's signer. Changing them
// breaks compatibility.
const (
	RevokedKey = "revoked"
	SignerKey  = "signer"
)

// WorkerKey and a worker's name are the key in BucketChain of its feedpb.Worker. Edges below LevelWorkers skip
// it. Changing it breaks compatibility.
const WorkerKey = "worker\x00"

// BlockedReason marks the keys of BucketBlocked that hold the reason of a single entry:
// name 00 'r' entry, where name is the list's. They are longer than the keys of parts
// (name 00 part), and edges that do not know them skip them. Changing it breaks
// compatibility.
const BlockedReason = list.KeyOfReason

// NamedList begins the names of lists for rules in BucketBlocked, and ListKind, after the name, ends the key of
// a list's kind. Their parts are like those of block lists. Edges that do not know them skip them: a key with
// more than a part's name after the 00 has no meaning to them. Changing these breaks compatibility.
const (
	NamedList = list.KeyOfNamed
	ListKind  = list.KeyOfKind
)

// recordFormats are the link record formats this program reads and writes,
// best first.
var recordFormats = []uint32{link.RecordFormat}

// maxMessage bounds one message either way: a module of 4 MiB and its frame.
const maxMessage = 8 << 20

// Flow-control windows. Fixed windows avoid the two pings per message that gRPC's
// bandwidth estimation needs; an edge 200 ms away still gets 20 MB/s.
const (
	edgeWindow   = 4 << 20
	serverWindow = 1 << 20 // a relay reports all edges behind it
)

// maxStreams is how many streams one connection may have; an edge needs one.
const maxStreams = 4

// maxEdgeMessage bounds one message of an edge; a sample of visits is the
// largest.
const maxEdgeMessage = 4 << 20

// EntryHash returns the hash of one key and value of a bucket. A bucket's hash
// is the sum of its entries' hashes, so the order of entries does not matter.
func EntryHash(key, value []byte) uint64 {
	var space [1024]byte // most entries fit, which avoids an allocation
	if 4+len(key)+len(value) <= len(space) {
		b := binary.LittleEndian.AppendUint32(space[:0], uint32(len(key)))
		sum := sha256.Sum256(append(append(b, key...), value...))
		return binary.LittleEndian.Uint64(sum[:])
	}
	h := sha256.New()
	var size [4]byte
	binary.LittleEndian.PutUint32(size[:], uint32(len(key)))
	h.Write(size[:])
	h.Write(key)
	h.Write(value)
	var sum [sha256.Size]byte
	return binary.LittleEndian.Uint64(h.Sum(sum[:0]))
}

// ToRevision converts a message to a link.Revision; nil becomes the zero one.
func ToRevision(r *feedpb.Revision) link.Revision {
	return link.Revision{Epoch: r.GetEpoch(), Index: r.GetIndex()}
}

// FromRevision is the inverse of ToRevision.
func FromRevision(r link.Revision) *feedpb.Revision {
	return &feedpb.Revision{Epoch: r.Epoch, Index: r.Index}
}

func fromRevisions(revisions []link.Revision) (encoded []*feedpb.Revision) {
	for _, r := range revisions {
		encoded = append(encoded, FromRevision(r))
	}
	return encoded
}

func toRevisions(encoded []*feedpb.Revision) (revisions []link.Revision) {
	for _, r := range encoded {
		revisions = append(revisions, ToRevision(r))
	}
	return revisions
}
