package state

import (
	"encoding/binary"
	"fmt"
	"slices"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// answersSubpaths reports whether a link matches paths below its slug; l may be nil.
func answersSubpaths(l *statepb.Link) bool {
	return l.GetForwardPath() || link.Slug(l.GetSlug()).IsPrefix()
}

func subpathKey(domain string) []byte { return key(prefixSubpaths, []byte(domain)) }

// countSubpathLinks returns how many links of a domain match paths below their slugs.
func countSubpathLinks(r raftstore.Reader, domain string) (uint64, error) {
	value, found, err := r.Get(subpathKey(domain))
	if err != nil || !found {
		return 0, err
	}
	if len(value) != 8 {
		return 0, fmt.Errorf("the stored number of links of %s that match paths below their slugs is damaged: %d bytes instead of 8", domain, len(value))
	}
	return binary.BigEndian.Uint64(value), nil
}

// updateSubpathCount updates the number of links in a domain that match paths below their slugs
// when one changes from was to is; nil means no link. The domain is published to edges when it gets
// the first such link or loses the last one: without any, they skip the lookup.
func (a *applier) updateSubpathCount(domain string, was, is *statepb.Link) error {
	if answersSubpaths(was) == answersSubpaths(is) {
		return nil
	}
	had, err := countSubpathLinks(a.batch, domain)
	if err != nil {
		return err
	}
	n := had + 1
	if answersSubpaths(was) {
		n = max(had, 1) - 1
	}
	if n == 0 {
		a.batch.Delete(subpathKey(domain))
	} else {
		a.batch.Set(subpathKey(domain), binary.BigEndian.AppendUint64(nil, n))
	}
	if (had == 0) == (n == 0) {
		return nil
	}
	return a.publishDomain(domain)
}

// publishDomain sends edges a domain as it is stored now, if it exists.
func (a *applier) publishDomain(name string) error {
	d := &statepb.Domain{}
	_, found, err := get(a.batch, key(prefixDomain, []byte(name)), d)
	if err != nil || !found {
		return err
	}
	value, err := feedDomain(a.batch, d)
	if err != nil {
		return err
	}
	delete(a.chains.domains, name)
	a.publish(feed.BucketDomains, []byte(name), value)
	return nil
}

// unpublishDomain takes a domain out of this entry's delta, before it is published anew.
func (a *applier) unpublishDomain(name string) {
	a.entries = slices.DeleteFunc(a.entries, func(e *feedpb.Entry) bool {
		return e.GetBucket() == uint32(feed.BucketDomains) && string(e.GetKey()) == name
	})
}
