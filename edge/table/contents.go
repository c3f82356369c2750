package table

import (
	"log/slog"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// contents is what the table holds, and its revision. It belongs to the table's
// writer; others see only the state and the position.
type contents struct {
	state     *state
	cluster   string
	revision  link.Revision
	revisions [feed.Buckets]link.Revision // of each bucket's last snapshot: it includes deltas up to there
	links     uint64
	digests   *digests // nil: not known yet
	logger    *slog.Logger
}

// newContents returns the contents of a segment.
func newContents(b *segment, logger *slog.Logger) *contents {
	c := &contents{state: newState(b), cluster: b.cluster, revision: b.revision, links: b.links, logger: logger}
	for n := range c.revisions {
		c.revisions[n] = b.extents[n].revision
	}
	return c
}

// apply applies a change whose links field is set.
func (c *contents) apply(ch *change) error {
	var err error
	switch ch.kind {
	case changeDelta:
		c.applyDelta(ch)
		c.revision = ch.revision
	case changeBucket:
		err = c.applyBucket(ch)
		c.revisions[ch.bucket] = ch.revision
	}
	c.links = ch.links
	return err
}

func (c *contents) applyDelta(ch *change) {
	var others []entry
	for _, e := range ch.entries {
		switch {
		case c.skips(ch, e):
		case e.bucket < link.Buckets:
			c.putLink(e)
		default:
			others = append(others, e)
		}
	}
	if len(others) > 0 {
		c.setOthers(c.state.others.with(others))
	}
}

// skips reports whether an entry of a delta is already in its bucket.
func (c *contents) skips(ch *change, e entry) bool {
	return ch.revision.Compare(c.revisions[e.bucket]) <= 0
}

func (c *contents) putLink(e entry) {
	hash := c.state.seed.hash(e.key)
	switch {
	case e.gone:
		c.state.active.put(hash, e.key, nil, gone)
	case len(e.value) > maxValue: // no record is that long
		c.state.active.put(hash, e.key, nil, unusable)
	default:
		known := knowledgeOf(e.value)
		c.state.active.put(hash, e.key, e.value, known)
		reportUnusable(c.logger, e.key, known)
	}
}

// reportUnusable logs a link that this program cannot serve; its visitors get a
// 503.
func reportUnusable(logger *slog.Logger, key []byte, known knowledge) {
	if known == unusable {
		logger.Error("cannot serve link", "key", string(key))
	}
}

func (c *contents) setOthers(o *others) {
	s := *c.state
	s.others = o
	c.state = &s
}

// applyBucket replaces a bucket. An error means that the segment could not be
// read, and deleted keys may remain.
func (c *contents) applyBucket(ch *change) error {
	if ch.bucket >= link.Buckets {
		o := *c.state.others
		o[ch.bucket-link.Buckets] = nil
		for _, e := range ch.entries {
			o.put(e)
		}
		c.setOthers(&o)
		return nil
	}
	kept := map[string]bool{}
	for _, e := range ch.entries {
		kept[string(e.key)] = true
	}
	var removed []entry
	err := c.state.eachLink(ch.bucket, func(key, _ []byte) bool {
		if !kept[string(key)] {
			removed = append(removed, entry{bucket: ch.bucket, gone: true, key: append([]byte{}, key...)})
		}
		return true
	})
	for _, e := range removed {
		c.putLink(e)
	}
	for _, e := range ch.entries {
		c.putLink(e)
	}
	if err == nil {
		c.state.active.replaced.add(ch.bucket)
	}
	return err
}

// eachChange calls yield with the newest change of every key of a bucket that the memtables have.
func (s *state) eachChange(bucket uint16, yield func(key, value []byte, known knowledge)) {
	s.active.eachOf(bucket, yield)
	if s.frozen == nil {
		return
	}
	s.frozen.eachOf(bucket, func(key, value []byte, known knowledge) {
		if _, above := s.active.find(s.seed.hash(key), key); above == absent {
			yield(key, value, known)
		}
	})
}

// eachLink calls yield with the intact links of a bucket, in no order, until it
// returns false. Key and value are valid during the call.
func (s *state) eachLink(bucket uint16, yield func(key, value []byte) bool) error {
	going := true
	pass := func(key, value []byte, known knowledge) {
		if going && known != gone {
			going = yield(key, value)
		}
	}
	s.eachChange(bucket, pass)
	if s.segment == nil || !going {
		return nil
	}
	err := s.segment.scanBucket(bucket, nil, func(_ uint64, key, value []byte, known knowledge) error {
		hash := s.seed.hash(key)
		if _, above := s.active.find(hash, key); above != absent {
			return nil
		}
		if s.frozen != nil {
			if _, above := s.frozen.find(hash, key); above != absent {
				return nil
			}
		}
		if pass(key, value, known); !going {
			return errStopped
		}
		return nil
	})
	if !going {
		return nil
	}
	return err
}
