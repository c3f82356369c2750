package evaluator

import (
	"sync"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// linkCache reads each link of an evaluation once. Several goroutines may use it.
type linkCache struct {
	reader raftstore.Reader
	byKey  sync.Map // *link.Link by link.Key; nil for one that does not exist
}

// get returns a link, or nil if there is none.
func (c *linkCache) get(key link.Key) (*link.Link, error) {
	if known, found := c.byKey.Load(key); found {
		return known.(*link.Link), nil
	}
	l, err := state.GetLink(c.reader, key)
	if err != nil {
		return nil, err
	}
	c.byKey.Store(key, l)
	return l, nil
}

// add keeps links that have been read otherwise.
func (c *linkCache) add(links []*link.Link) {
	for _, l := range links {
		c.byKey.Store(l.Key(), l)
	}
}

// preload reads many links at once, which takes a fraction of the time that get would.
func (c *linkCache) preload(keys []link.Key) error {
	var unknown []link.Key
	for _, key := range keys {
		if _, found := c.byKey.Load(key); !found {
			unknown = append(unknown, key)
		}
	}
	return state.GetLinks(c.reader, unknown, func(i int, l *link.Link) { c.byKey.Store(unknown[i], l) })
}
