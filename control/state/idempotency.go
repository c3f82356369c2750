package state

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The idempotency cache keeps the results of commands with an idempotency key, so that a client may
// safely retry one. The limits must be the same on all nodes.
const (
	// resultTime is how long a result is cached at least, unless the cache is full.
	resultTime = 24 * time.Hour
	// maxCachedResults and maxCachedBytes bound the cache; the oldest results are evicted.
	// At a thousand changes a second they last a quarter of an hour, and no client retries
	// for longer.
	maxCachedResults = 1_000_000
	maxCachedBytes   = 256 << 20
	// maxEvictions is how many results one command evicts at most. It is more than a command adds,
	// so that a cache that is too large shrinks.
	maxEvictions = 8
	// maxWholeResult is the maximum size of a result that is cached completely, in bytes. The links
	// of a larger one are left out and looked up again, so that a batch of thousands is not stored
	// twice.
	maxWholeResult = 8 << 10
)

var cacheSizeKey = key(prefixCluster, []byte{'k'})

// cacheSize is the number of cached results and their bytes.
type cacheSize struct{ count, bytes uint64 }

// cachedSize returns the size of the cache, to be changed.
func (a *applier) cachedSize() (*cacheSize, error) {
	if a.cache.results != nil {
		return a.cache.results, nil
	}
	count, size, err := IdempotencyCacheSize(a.batch)
	if err != nil {
		return nil, err
	}
	a.cache.results = &cacheSize{count, size}
	return a.cache.results, nil
}

func (t *cacheSize) encode() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, t.count), t.bytes)
}

// remove subtracts a result. The size may not include results cached by older versions.
func (t *cacheSize) remove(size int) {
	t.count -= min(t.count, 1)
	t.bytes -= min(t.bytes, uint64(size))
}

// cachedResult returns the result of an earlier command with the same idempotency key, nil when
// there is none.
func (a *applier) cachedResult() (*statepb.Result, error) {
	result, err := CachedResult(a.batch, a.command.GetIdempotency(), a.command.GetTime())
	if result != nil && len(result.GetOutcomes()) == 0 { // of another request
		for range a.command.GetOperations() {
			result.Outcomes = append(result.Outcomes, refuse(statepb.Refusal_REFUSAL_KEY_REUSED, ""))
		}
	}
	return result, err
}

// CachedResult returns the cached result of the command with an idempotency key, nil when there is
// none. If the key was used for another request, the result has no outcomes. Links of a large
// result have their current content. The time, in nanoseconds since 1970, is only used below
// ConfirmedTimeVersion.
func CachedResult(r raftstore.Reader, id *statepb.Idempotency, now int64) (*statepb.Result, error) {
	if id == nil {
		return nil, nil // not an error
	}
	value, found, err := r.Get(key(prefixResults, id.GetKey()))
	if err != nil || !found {
		return nil, err
	}
	cached := &statepb.CachedResult{}
	if err := proto.Unmarshal(value, cached); err != nil {
		return nil, fmt.Errorf("cached result: %w", err)
	}
	if known, _, err := readRetention(r, now); err != nil || cached.GetTime() < known.before(resultTime) {
		return nil, err // expired
	}
	if !bytes.Equal(cached.GetRequest(), id.GetRequest()) {
		return &statepb.Result{}, nil
	}
	result := cached.GetResult()
	if cached.GetAbridged() {
		if err := complete(r, result); err != nil {
			return nil, err
		}
	}
	result.Replayed = true
	return result, nil
}

// abridge returns a result whose links have only the fields that identify them.
func abridge(result *statepb.Result) *statepb.Result {
	short := &statepb.Result{}
	for _, out := range result.GetOutcomes() {
		brief := &statepb.Outcome{
			Refusal: out.GetRefusal(), Revision: out.GetRevision(), Platform: out.GetPlatform(), Filter: out.GetFilter(),
			Found: out.GetFound(), Detail: out.GetDetail(), Row: out.GetRow(),
		}
		if l := out.GetLink(); l != nil {
			brief.Link = &statepb.Link{
				Id: l.GetId(), Domain: l.GetDomain(), Slug: l.GetSlug(), Url: l.GetUrl(),
				CreatedAt: l.GetCreatedAt(), UpdatedAt: l.GetUpdatedAt(), CreatedBy: l.GetCreatedBy(),
			}
		}
		short.Outcomes = append(short.Outcomes, brief)
	}
	return short
}

// complete fills in the links of an abridged result that have not changed since.
func complete(r raftstore.Reader, result *statepb.Result) error {
	for _, out := range result.GetOutcomes() {
		brief := out.GetLink()
		if brief == nil {
			continue
		}
		whole := &statepb.Link{}
		revision, found, err := get(r, linkKeyOf(brief.GetDomain(), brief.GetSlug()), whole)
		if err != nil {
			return err
		}
		if found && whole.GetId() == brief.GetId() && revision == feed.ToRevision(out.GetRevision()) {
			out.Link = whole
		}
	}
	return nil
}

// cacheResult caches the command's result and evicts results that are too old or too
// many.
func (a *applier) cacheResult(result *statepb.Result) error {
	id := a.command.GetIdempotency()
	if id == nil {
		return nil
	}
	known, err := a.retention()
	if err != nil {
		return err
	}
	cached := &statepb.CachedResult{Request: id.GetRequest(), Result: result, Time: known.stamp}
	if proto.Size(result) > maxWholeResult {
		cached.Result, cached.Abridged = abridge(result), true
	}
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(cached)
	if err != nil {
		return err
	}
	size, err := a.cachedSize()
	if err != nil {
		return err
	}
	k := key(prefixResults, id.GetKey())
	old, found, err := a.batch.Get(k) // expired, otherwise it would have been returned
	if err != nil {
		return err
	}
	if found {
		size.remove(len(old))
	}
	a.batch.Set(k, value)
	a.batch.Set(key(prefixResultsByAge, binary.BigEndian.AppendUint64(nil, uint64(known.stamp)), id.GetKey()), nil)
	size.count++
	size.bytes += uint64(len(value))
	return a.evictResults(size, uint64(max(0, known.before(resultTime))))
}

// evictResults removes results that have expired, that is, with stamps below expired, and the
// oldest ones while the cache is too large.
func (a *applier) evictResults(size *cacheSize, expired uint64) error {
	if size.count <= maxCachedResults && size.bytes <= maxCachedBytes && a.cache.oldest != 0 && a.cache.oldest >= expired {
		return nil
	}
	a.cache.oldest = 0
	var old [][]byte
	for item, err := range a.batch.Scan([]byte{prefixResultsByAge}, end([]byte{prefixResultsByAge})) {
		if err != nil {
			return err
		}
		full := size.count-min(size.count, uint64(len(old))) > maxCachedResults || size.bytes > maxCachedBytes
		if at := binary.BigEndian.Uint64(item.Key[1:]); len(old) == maxEvictions || !full && at >= expired {
			a.cache.oldest = at
			break
		}
		old = append(old, bytes.Clone(item.Key))
	}
	for _, k := range old {
		a.batch.Delete(k)
		if err := a.evict(k[1+8:], binary.BigEndian.Uint64(k[1:]), size); err != nil {
			return err
		}
	}
	return nil
}

// evict removes the result with a stamp, unless its key has been used again since.
func (a *applier) evict(id []byte, at uint64, size *cacheSize) error {
	k := key(prefixResults, id)
	value, found, err := a.batch.Get(k)
	if err != nil || !found {
		return err
	}
	cached := &statepb.CachedResult{}
	if err := proto.Unmarshal(value, cached); err != nil {
		return fmt.Errorf("cached result: %w", err)
	}
	if uint64(cached.GetTime()) <= at {
		a.batch.Delete(k)
		size.remove(len(value))
	}
	return nil
}

// IdempotencyCacheSize returns the number of cached results and their bytes.
func IdempotencyCacheSize(r raftstore.Reader) (count, size uint64, err error) {
	value, found, err := r.Get(cacheSizeKey)
	if err != nil || !found {
		return 0, 0, err
	}
	if len(value) != 16 {
		return 0, 0, fmt.Errorf("the stored size of the idempotency cache is damaged: %d bytes instead of 16", len(value))
	}
	return binary.BigEndian.Uint64(value), binary.BigEndian.Uint64(value[8:]), nil
}
