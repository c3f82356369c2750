package state

import (
	"encoding/binary"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/raftstore"
)

// The first bytes of keys. Changing them breaks compatibility.
const (
	prefixLink          = 'L'
	prefixNewest        = 'N'
	prefixFingerprint   = 'F'
	prefixDomain        = 'D'
	prefixPlatform      = 'P'
	prefixPlatformID    = 'Q'
	prefixFilter        = 'A'
	prefixVersion       = 'V'
	prefixModule        = 'M'
	prefixChain         = 'H'
	prefixToken         = 'T'
	prefixResults       = 'K'
	prefixResultsByAge  = 'k'
	prefixDelta         = 'C'
	prefixHead          = 'c'
	prefixChangelogSize = 'b'
	prefixUpload        = 'U'
	prefixChunk         = 'u'
	prefixEvent         = 'E'
	prefixBound         = 'B'
	prefixSecret        = 'S'
	prefixAudit         = 'a'
	prefixAuditLog      = 't'
	prefixIdentity      = 'I'
	prefixJoinToken     = 'J'
	prefixRevoked       = 'R'
	prefixImport        = 'i'
	prefixCluster       = 'G'
	prefixTemplate      = 'X'
	prefixDomainFile    = 'd'
	prefixSubpaths      = 'p'
	prefixHistory       = 'Y'
	prefixCounter       = 'q'
	prefixBlocked       = 'l'
	prefixWebhook       = 'w'
	prefixOutbox        = 'o'
	prefixExpiry        = 'z'
	prefixTrash         = 'r'
	prefixHealth        = 'h'
	prefixDead          = 'x'
	prefixClickSum      = 'n'
	prefixClickDay      = 'v'
	prefixClickTotal    = 'y'
	prefixClickSpool    = 's'
	prefixClickRecent   = 'e'
	prefixClickRows     = 'f'
	prefixAcme          = 'm'
	prefixClickMinutes  = 'g'
	prefixLive          = 'j'
	prefixBeside        = 'W'
	prefixExternalID    = 'O'
	prefixPeople        = 'Z' // with a byte of peopleTables
	prefixCampaign      = '%'
	prefixShare         = '&'
	prefixKitUse        = '+'
	prefixPartner       = '='
	prefixSite          = '/' // with a domain, and one of the tables in sitepath.go
	prefixSale          = '$' // with one of the tables in sale.go
)

func key(prefix byte, parts ...[]byte) []byte {
	size := 1
	for _, part := range parts {
		size += len(part)
	}
	k := append(make([]byte, 0, size), prefix)
	for _, part := range parts {
		k = append(k, part...)
	}
	return k
}

func linkKey(flat []byte) []byte {
	bucket := link.Bucket(flat)
	return key(prefixLink, []byte{byte(bucket >> 8), byte(bucket)}, flat)
}

// linkKeyOf is linkKey without a flat key in between.
func linkKeyOf(domain, slug string) []byte {
	k := append(make([]byte, 0, 1+2+len(domain)+1+len(slug)), prefixLink, 0, 0)
	k = append(append(append(k, domain...), 0), slug...)
	binary.BigEndian.PutUint16(k[1:], link.Bucket(k[1+2:]))
	return k
}

func newestKey(id uint64) []byte { return lastFirst(prefixNewest, id) }

// trashKey is the key of the trash index for a deletion.
func trashKey(deletion uint64) []byte { return lastFirst(prefixTrash, deletion) }

// lastFirst returns a key that sorts before those of smaller numbers.
func lastFirst(prefix byte, number uint64) []byte {
	return binary.BigEndian.AppendUint64(append(make([]byte, 0, 1+8), prefix), ^number)
}

// readLastFirst returns the number of a key that lastFirst made.
func readLastFirst(k []byte) uint64 { return ^binary.BigEndian.Uint64(k[1:]) }

func versionKey(name string, number uint32) []byte {
	return key(prefixVersion, []byte(name), []byte{0}, binary.BigEndian.AppendUint32(nil, number))
}

func deltaKey(r link.Revision) []byte {
	return appendRevision([]byte{prefixDelta}, r)
}

func appendRevision(b []byte, r link.Revision) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(b, r.Epoch), r.Index)
}

const revisionSize = 12

func readRevision(b []byte) link.Revision {
	return link.Revision{Epoch: binary.BigEndian.Uint32(b), Index: binary.BigEndian.Uint64(b[4:])}
}

// end returns the first key after all that begin with prefix.
func end(prefix []byte) []byte {
	after := append([]byte{}, prefix...)
	for i := len(after) - 1; i >= 0; i-- {
		if after[i]++; after[i] != 0 {
			return after[:i+1]
		}
	}
	return nil
}

// get reads a revision and the message after it into m; found is false when there is
// none.
func get(r raftstore.Reader, k []byte, m proto.Message) (revision link.Revision, found bool, err error) {
	value, found, err := r.Get(k)
	if err != nil || !found {
		return link.Revision{}, false, err
	}
	revision, err = decode(k, value, m)
	return revision, err == nil, err
}

func decode(k, value []byte, m proto.Message) (link.Revision, error) {
	if len(value) < revisionSize {
		return link.Revision{}, fmt.Errorf("the value of state key %q is damaged: only %d bytes", k, len(value))
	}
	if err := proto.Unmarshal(value[revisionSize:], m); err != nil {
		return link.Revision{}, fmt.Errorf("state key %q: %w", k, err)
	}
	return readRevision(value), nil
}

// encode appends a revision and a message to b. Map fields would make the bytes differ between
// nodes; the messages have none.
func encode(b []byte, revision link.Revision, m proto.Message) ([]byte, error) {
	return proto.MarshalOptions{Deterministic: true}.MarshalAppend(appendRevision(b, revision), m)
}

// each calls yield with every key and value that begin with prefix.
func each(r raftstore.Reader, prefix []byte, yield func(key, value []byte) error) error {
	for item, err := range r.Scan(prefix, end(prefix)) {
		if err != nil {
			return err
		}
		if err := yield(item.Key, item.Value); err != nil {
			return err
		}
	}
	return nil
}
