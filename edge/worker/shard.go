package worker

import (
	"bytes"
	"slices"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/worker/workerpb"
)

// shard has some links of one domain, in few allocations.
type shard struct {
	key       shardKey
	revision  *feedpb.Revision
	expiresAt int64 // Unix seconds; 0: never
	isStale   bool  // it may lack changes

	texts []byte
	links []span // sorted by slug
}

type shardKey struct {
	domain string
	index  uint32
}

// span says where a link's slug and record begin in a shard's texts, and where they end.
type span struct{ slug, record, end uint32 }

const (
	spanSize = 12
	// shardOverhead is about what keeping an empty shard takes, in bytes.
	shardOverhead = 400
)

// newShard makes marks of the links that this version cannot read.
func newShard(sent *workerpb.Shard) *shard {
	size := 0
	for _, one := range sent.GetLinks() {
		size += len(one.GetSlug()) + len(one.GetRecord())
	}
	s := &shard{
		key:       shardKey{sent.GetOf().GetDomain(), sent.GetOf().GetIndex()},
		revision:  sent.GetRevision(),
		expiresAt: sent.GetExpiresAt(),
		texts:     make([]byte, 0, size),
		links:     make([]span, len(sent.GetLinks())),
	}
	for i, one := range sent.GetLinks() {
		s.links[i].slug = uint32(len(s.texts))
		s.texts = append(s.texts, one.GetSlug()...)
		s.links[i].record = uint32(len(s.texts))
		if record, err := link.CheckRecord(one.GetRecord()); err == nil {
			s.texts = append(s.texts, record...)
		}
		s.links[i].end = uint32(len(s.texts))
	}
	return s
}

// find returns the record of a slug, which is nil for a mark.
func (s *shard) find(slug []byte) (record link.Record, found bool) {
	i, found := slices.BinarySearchFunc(s.links, slug, func(at span, slug []byte) int {
		return bytes.Compare(s.texts[at.slug:at.record], slug)
	})
	if !found || s.links[i].record == s.links[i].end {
		return nil, found
	}
	return s.texts[s.links[i].record:s.links[i].end], true
}

func (s *shard) size() int { return shardOverhead + cap(s.texts) + spanSize*len(s.links) }

// isBefore reports whether a shard was made before a revision.
func (s *shard) isBefore(revision *feedpb.Revision) bool {
	return toRevision(s.revision).Compare(toRevision(revision)) < 0
}

func toRevision(m *feedpb.Revision) link.Revision {
	return link.Revision{Epoch: m.GetEpoch(), Index: m.GetIndex()}
}
