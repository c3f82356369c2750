package state

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/state/statepb"
)

const (
	// MaxUpload is the maximum size of an upload, in bytes.
	MaxUpload = 4 << 20
	// MaxChunk is the maximum size of a chunk, in bytes: a Raft entry should stay below
	// 512 KiB.
	MaxChunk = 480 << 10

	// keepUpload is how long an upload is kept at least while it is interrupted, or complete but
	// not used by a version.
	keepUpload = time.Hour
	// maxUploads is how many uploads there may be at a time. A further one evicts one that is
	// complete and unused, or else one that was interrupted.
	maxUploads = 64
)

func chunkKey(hash []byte, offset uint32) []byte {
	return key(prefixChunk, hash, binary.BigEndian.AppendUint32(nil, offset))
}

// putChunk stores one chunk of an upload; the last one completes it. A chunk that was received
// before is skipped, so that clients may retry.
func (a *applier) putChunk(op *statepb.PutChunk) (*statepb.Outcome, error) {
	end := op.GetOffset() + uint32(len(op.GetData()))
	if len(op.GetHash()) != sha256.Size || len(op.GetData()) == 0 || len(op.GetData()) > MaxChunk ||
		op.GetSize() > MaxUpload || op.GetOffset() > op.GetSize() || end > op.GetSize() {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "chunk"), nil
	}
	uploads, err := a.expireUploads()
	if err != nil {
		return nil, err
	}
	u, err := a.upload(op.GetHash())
	if err != nil {
		return nil, err
	}
	_, whole, err := a.batch.Get(key(prefixModule, op.GetHash()))
	if err != nil {
		return nil, err
	}
	if u.GetSize() == 0 && uploads >= maxUploads && (whole || op.GetOffset() == 0) {
		if evicted, err := a.evictUpload(); err != nil || !evicted {
			return refuse(statepb.Refusal_REFUSAL_FULL, "uploads"), err
		}
	}
	known, err := a.retention()
	if err != nil {
		return nil, err
	}
	u.Time = known.stamp
	switch {
	case whole:
		u.Size, u.Received = op.GetSize(), op.GetSize()
	case u.GetSize() != 0 && u.GetSize() != op.GetSize():
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "chunk"), nil
	case end <= u.GetReceived():
	case op.GetOffset() != u.GetReceived():
		return refuse(statepb.Refusal_REFUSAL_UNKNOWN_MODULE, "chunk"), nil
	default:
		u.Size, u.Received = op.GetSize(), end
		a.batch.Set(chunkKey(op.GetHash(), op.GetOffset()), op.GetData())
		if end == op.GetSize() {
			if out, err := a.assemble(op.GetHash()); out != nil || err != nil {
				return out, err
			}
		}
	}
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(u)
	if err != nil {
		return nil, err
	}
	a.batch.Set(key(prefixUpload, op.GetHash()), value)
	return a.done(), nil
}

func (a *applier) upload(hash []byte) (*statepb.Upload, error) {
	u := &statepb.Upload{}
	value, _, err := a.batch.Get(key(prefixUpload, hash))
	if err != nil {
		return nil, err
	}
	return u, proto.Unmarshal(value, u)
}

// assemble joins the chunks of a complete upload, if they match its hash.
func (a *applier) assemble(hash []byte) (*statepb.Outcome, error) {
	var whole []byte
	err := each(a.batch, key(prefixChunk, hash), func(_, value []byte) error {
		whole = append(whole, value...)
		return nil
	})
	if err != nil {
		return nil, err
	}
	a.dropChunks(hash)
	if !bytes.Equal(hashOf(whole), hash) {
		a.batch.Delete(key(prefixUpload, hash))
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "chunks that are not what their hash says"), nil
	}
	a.batch.Set(key(prefixModule, hash), whole)
	return nil, nil // no refusal
}

func (a *applier) dropChunks(hash []byte) {
	prefix := key(prefixChunk, hash)
	a.batch.DeleteRange(prefix, end(prefix))
}

// expireUploads removes abandoned uploads with their chunks, and returns how many uploads are left.
func (a *applier) expireUploads() (n int, err error) {
	known, err := a.retention()
	if err != nil {
		return 0, err
	}
	var old [][]byte
	err = each(a.batch, []byte{prefixUpload}, func(k, value []byte) error {
		u := &statepb.Upload{}
		if err := proto.Unmarshal(value, u); err != nil {
			return err
		}
		n++
		if u.GetTime() < known.before(keepUpload) {
			old = append(old, bytes.Clone(k[1:]))
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	for _, hash := range old {
		a.batch.Delete(key(prefixUpload, hash))
		a.dropChunks(hash)
	}
	return n - len(old), a.deleteUnusedModules(old)
}

// evictUpload removes the complete upload that has been unused longest, the first by hash if there
// are several, or, if none is complete, the one that was interrupted longest ago; it returns false
// when there is none. A client that still needs the upload has to start over. Below
// ConfirmedTimeVersion, where interrupted uploads expire soon, only complete ones are evicted.
func (a *applier) evictUpload() (bool, error) {
	version, err := ClusterVersion(a.batch)
	if err != nil {
		return false, err
	}
	var oldest []byte
	var waits int64
	complete := version < ConfirmedTimeVersion // whether oldest is complete, or must be
	err = each(a.batch, []byte{prefixUpload}, func(k, value []byte) error {
		u := &statepb.Upload{}
		if err := proto.Unmarshal(value, u); err != nil {
			return err
		}
		whole := u.GetReceived() == u.GetSize()
		if whole && !complete || whole == complete && (oldest == nil || u.GetTime() < waits) {
			oldest, waits, complete = bytes.Clone(k[1:]), u.GetTime(), whole
		}
		return nil
	})
	if err != nil || oldest == nil {
		return false, err
	}
	a.batch.Delete(key(prefixUpload, oldest))
	if !complete {
		a.dropChunks(oldest)
	}
	return true, a.deleteUnusedModules([][]byte{oldest})
}
