package supply

import (
	"bytes"
	"math/bits"
	"slices"
	"strings"
	"sync"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/table"
	"suodi/edge/worker/message"
)

const (
	// shardLinks is how many of the table's links a shard is made from at most, on average.
	shardLinks = 256
	// maxBitsOff is by how many bits a worker may ask for larger shards, since it does not follow each change of size.
	maxBitsOff = 2
	// Once a shard has fullShard bytes, links of more than largeLink are only marks in it.
	fullShard = 192 << 10
	largeLink = 1 << 10
	// maxWaiting is how many requests may wait for their shards.
	maxWaiting = 256
)

// bestBits returns by how many bits a table's links are divided into shards.
func bestBits(links int) uint32 {
	return uint32(min(bits.Len(uint(links/shardLinks)), message.MaxBits))
}

// shardBuilder builds one shard at a time, and rests as long as it works: the edge's own visits come first.
type shardBuilder struct {
	table   *table.Table
	waiting chan struct{} // holds one for each request

	mu       *sync.Mutex
	restEnds time.Time
}

func newShardBuilder(links *table.Table) shardBuilder {
	return shardBuilder{table: links, waiting: make(chan struct{}, maxWaiting), mu: &sync.Mutex{}}
}

// fill gives a shard its links, unless too many are waiting.
func (b *shardBuilder) fill(shard *workerpb.Shard, marks marker) bool {
	select {
	case b.waiting <- struct{}{}:
		defer func() { <-b.waiting }()
	default:
		return false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	time.Sleep(time.Until(b.restEnds)) // Shards get at most half a processor, however many are asked for.
	began := time.Now()
	b.collect(shard, &marks)
	shard.ExpiresAt = marks.firstOpening
	b.restEnds = time.Now().Add(time.Since(began))
	return true
}

func (b *shardBuilder) collect(shard *workerpb.Shard, marks *marker) {
	of := shard.GetOf()
	prefix, size := of.GetDomain()+"\x00", 0
	step := min(uint32(1)<<of.GetBits(), link.Buckets)
	for bucket := of.GetIndex() % link.Buckets; bucket < link.Buckets; bucket += step {
		b.table.Each(uint16(bucket), func(key string, record []byte) bool {
			slug, isOfDomain := strings.CutPrefix(key, prefix)
			if !isOfDomain || message.IndexOf(message.KeyHash([]byte(key)), of.GetBits()) != of.GetIndex() {
				return true
			}
			one := &workerpb.Link{Slug: []byte(slug)}
			if !marks.isMark(record) && (size < fullShard || len(record) <= largeLink) {
				one.Record = bytes.Clone(record)
			}
			size += len(one.GetSlug()) + len(one.GetRecord())
			shard.Links = append(shard.Links, one)
			return true
		})
	}
	slices.SortFunc(shard.GetLinks(), func(a, b *workerpb.Link) int { return bytes.Compare(a.GetSlug(), b.GetSlug()) })
}

// marker decides which links a worker knows only as marks: those with a secret, and those whose visits are counted
// together by all edges.
type marker struct {
	withheld map[string]bool // the filters that the worker does not have
	now      int64           // Unix seconds
	// firstOpening is when the first of the marks so far opens; 0: none does.
	firstOpening int64
}

func (m *marker) isMark(stored []byte) bool {
	record, err := link.CheckRecord(stored)
	if err != nil {
		return true
	}
	quota, _ := record.Quota()
	isCounted := quota > 0 || record.Counted() > 0
	return isCounted || record.PasswordHash() != nil || hasClickID(record) || hasClosedGroups(record) ||
		m.hasWithheldFilter(record) || m.opensLater(record)
}

// hasClickID reports whether the last of a link's parameters is left empty for a sealed id.
func hasClickID(record link.Record) bool { return bytes.HasSuffix(record.UTM(), []byte{'='}) }

// hasClosedGroups reports whether a live code needs a pass, or has a group whose places are counted.
func hasClosedGroups(record link.Record) bool {
	code, isLive := record.LiveCode()
	if !isLive {
		return false
	}
	for groups := code.Slots(); groups.Next(); {
		if groups.Size != 0 || groups.Daily != 0 {
			return true
		}
	}
	return len(code.PassKey()) > 0
}

// hasWithheldFilter reports whether a link binds a filter that the worker lacks. Its parameters may be secret.
func (m *marker) hasWithheldFilter(record link.Record) bool {
	if !record.HasFilters() {
		return false
	}
	for filter := record.Filters(); filter.Next(); {
		if m.withheld[string(filter.Name())] {
			return true
		}
	}
	return false
}

// opensLater reports whether a link, or a button of its page, leads somewhere that is not to be known yet.
func (m *marker) opensLater(record link.Record) bool {
	opening := record.NotBefore()
	if page, isPage := record.Page(); isPage {
		for buttons := page.Buttons; buttons.Next(); {
			opening = max(opening, buttons.From)
		}
	}
	if opening <= m.now {
		return false
	}
	if m.firstOpening == 0 || opening < m.firstOpening {
		m.firstOpening = opening
	}
	return true
}
