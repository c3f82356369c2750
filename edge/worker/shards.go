package worker

import (
	"bytes"
	"container/list"
	"slices"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/worker/message"
)

// maxShardBytes is how much memory shards take. Those that were used longest ago make room.
const maxShardBytes = 12 << 20

// shards are the links that a worker has. They implement answer.Links, and note what a visit has missed.
type shards struct {
	clock *clock

	// All changes up to this revision have been noted.
	cluster  string
	revision *feedpb.Revision
	bits     uint32
	basis    uint64

	byKey map[shardKey]*list.Element
	byUse list.List // of *shard, the last used first
	size  int

	// These are of the visit that is being answered.
	visit      *message.Visit
	isOnSite   bool
	wanted     []string // the paths of the shards that it needs
	hasFound   bool
	hasMetMark bool
	isGuessing bool // that it has no link, since a shard is missing and cannot be had
}

func newShards(clock *clock) *shards {
	return &shards{clock: clock, byKey: map[shardKey]*list.Element{}}
}

// begin begins a visit.
func (s *shards) begin(visit *message.Visit, isOnSite bool) {
	s.visit, s.isOnSite = visit, isOnSite
	s.wanted = s.wanted[:0]
	s.hasFound, s.hasMetMark, s.isGuessing = false, false, false
}

// Lookup implements answer.Links.
func (s *shards) Lookup(key []byte) (record link.Record, found bool) {
	domain, slug, _ := bytes.Cut(key, []byte{0})
	at := shardKey{string(domain), message.IndexOf(message.KeyHash(key), s.bits)}
	element := s.byKey[at]
	switch {
	case s.isGuessing: // A link for a whole folder must not answer in place of one that is missing.
		return nil, false
	case element == nil && s.visit.IsAlone:
		// A site must not go down with the edges. Elsewhere the visitor is told to try again, and not that there is no
		// such link.
		s.isGuessing = s.isOnSite && !s.hasFound
		return nil, !s.isOnSite
	case element == nil, !s.visit.TakesOld && s.isOld(shardIn(element)):
		s.want(at)
		return nil, false
	}
	s.byUse.MoveToFront(element)
	record, found = shardIn(element).find(slug)
	s.hasFound = s.hasFound || found
	s.hasMetMark = s.hasMetMark || found && record == nil
	return record, found
}

func shardIn(element *list.Element) *shard {
	held, _ := element.Value.(*shard)
	return held
}

func (s *shards) isOld(held *shard) bool {
	return held.isStale || held.expiresAt != 0 && s.clock.At(time.Now()).Unix() >= held.expiresAt
}

func (s *shards) want(at shardKey) {
	if path := message.ShardPath(at.domain, s.bits, at.index); !slices.Contains(s.wanted, path) {
		s.wanted = append(s.wanted, path)
	}
}

// Complete implements answer.Links.
func (s *shards) Complete() bool { return len(s.wanted) == 0 }

// Held implements answer.Links.
func (s *shards) Held() (string, link.Revision) { return s.cluster, toRevision(s.revision) }

// Fault implements answer.Links. A visit that has panicked ends the instance: the shell hands it on, and makes
// a new one.
func (*shards) Fault(recovered any) bool { panic(recovered) }

// follow notes which shards have become stale. They are kept, in case no native edge has new ones.
func (s *shards) follow(changes *workerpb.Changes) {
	best := min(changes.GetBits(), message.MaxBits)
	if changes.GetClusterId() != s.cluster || best > s.bits+1 || s.bits > best+1 {
		s.clear()
		s.bits = best
	}
	s.cluster, s.revision = changes.GetClusterId(), changes.GetRevision()
	if !changes.GetAll() && len(changes.GetHashes()) == 0 {
		return
	}
	isChanged := map[uint32]bool{}
	for _, hash := range changes.GetHashes() {
		isChanged[message.IndexOf(hash, s.bits)] = true
	}
	for at, element := range s.byKey {
		if held := shardIn(element); changes.GetAll() || isChanged[at.index] && held.isBefore(s.revision) {
			held.isStale = true
		}
	}
}

// setBasis drops the shards whose marks were chosen for other settings.
func (s *shards) setBasis(basis uint64) {
	if basis != s.basis {
		s.clear()
		s.basis = basis
	}
}

func (s *shards) clear() {
	clear(s.byKey)
	s.byUse.Init()
	s.size = 0
}

// add keeps a shard, unless it was asked for in other circumstances. Its visit is then handed on.
func (s *shards) add(sent *workerpb.Shard) {
	if sent.GetClusterId() != s.cluster || sent.GetBasis() != s.basis || sent.GetOf().GetBits() != s.bits {
		return
	}
	added := newShard(sent)
	added.isStale = added.isBefore(s.revision) // No later poll tells of the changes in between.
	if before := s.byKey[added.key]; before != nil {
		s.remove(before)
	}
	for s.size+added.size() > maxShardBytes && s.byUse.Len() > 0 {
		s.remove(s.byUse.Back())
	}
	s.byKey[added.key] = s.byUse.PushFront(added)
	s.size += added.size()
}

func (s *shards) remove(element *list.Element) {
	held := shardIn(element)
	s.byUse.Remove(element)
	delete(s.byKey, held.key)
	s.size -= held.size()
}
