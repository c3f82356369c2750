package state

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sort"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// LinkQuery selects links to list.
type LinkQuery struct {
	Domain   link.Domain // empty: of all
	Within   []string    // only of these domains; none: of all
	Tag      string      // empty: with any
	Tags     []string    // with one of these; none: with any
	Campaign string      // empty: of any
	State    link.State  // 0: in any
	Guard    string      // links that guide visitors of this platform to a browser; empty: any
	Host     string      // canonical; links with a URL at this host or a subdomain; empty: any
	Space    string      // empty: in any or none
	People   []string    // made by one of these ids; none: by anybody
	See      *auth.Reach // only links in it; nil: all
	Dead     bool        // only links that are dead, for ListLinks
	Chained  bool        // only links that have a LinkChain, for ListLinks
	Text     string      // substring of one of searchedTexts, as returned by Searchable; empty: any
	After    uint64      // list links after this id; 0: from the first
	Limit    int         // maximum number of links
}

func (q LinkQuery) matches(l *statepb.Link) bool {
	if q.Domain != "" && l.GetDomain() != string(q.Domain) {
		return false
	}
	if len(q.Within) > 0 && !slices.Contains(q.Within, l.GetDomain()) {
		return false
	}
	if q.Space != "" && l.GetSpace() != q.Space || len(q.People) > 0 && !slices.Contains(q.People, l.GetCreatedBy()) {
		return false
	}
	if !q.See.Has(l.GetDomain(), l.GetSpace(), l.GetCreatedBy()) {
		return false
	}
	if q.Tag != "" && !slices.Contains(l.GetTags(), q.Tag) {
		return false
	}
	if len(q.Tags) > 0 && !slices.ContainsFunc(q.Tags, func(tag string) bool { return slices.Contains(l.GetTags(), tag) }) {
		return false
	}
	if q.Campaign != "" && l.GetCampaign() != q.Campaign || q.State != 0 && l.GetState() != uint32(q.State) {
		return false
	}
	if q.Guard != "" && !slices.Contains(l.GetGuard(), q.Guard) {
		return false
	}
	if q.Host != "" && !leadsTo(l, q.Host) {
		return false
	}
	return q.Text == "" || bytes.Contains(appendSearchText(nil, l), []byte(q.Text))
}

// Admits reports whether a link matches the query, ignoring Text.
func (q LinkQuery) Admits(l *link.Link) bool {
	q.Text = ""
	stored := FromLink(l)
	stored.CreatedBy = l.CreatedBy
	return q.matches(stored)
}

// leadsTo reports whether any URL of a link is at a host or a subdomain of it.
func leadsTo(stored *statepb.Link, host string) bool {
	l := &link.Link{}
	loadURLs(l, stored)
	return slices.ContainsFunc(l.URLs(), func(url string) bool { return safety.Below(url, host) })
}

const (
	maxScan     = 20_000 // records that one call scans at most
	maxLinkScan = 5_000  // the same for ListLinks, where each is a random access
)

// ListLinks returns links, newest first, and the id to go on after; 0 when
// there are no more. A page may be short, or empty, and not the last.
func ListLinks(r raftstore.Reader, q LinkQuery) (links []*link.Link, next uint64, err error) {
	index := byte(prefixNewest)
	if q.Dead {
		index = prefixDead
	}
	next, err = scanLinks(r, index, q, func(stored *statepb.Link, revision link.Revision) {
		links = append(links, ToLink(stored, revision))
	})
	return links, next, err
}

// scanLinks calls add with the links that match a query, in the order of the index with this key
// prefix, and returns the number to go on after; 0 when there are no more.
func scanLinks(r raftstore.Reader, prefix byte, q LinkQuery, add func(*statepb.Link, link.Revision)) (next uint64, err error) {
	from := []byte{prefix}
	if q.After != 0 {
		from = lastFirst(prefix, q.After-1)
	}
	scanned, count := 0, 0
	chains := NewLinkChains(r, auth.OnDomains(q.Within).Intersect(q.See))
	var last uint64
	for item, err := range r.Scan(from, end([]byte{prefix})) {
		if err != nil {
			return 0, err
		}
		if count == q.Limit || scanned == maxLinkScan {
			return last, nil
		}
		last = ^binary.BigEndian.Uint64(item.Key[1:])
		scanned++
		stored := &statepb.Link{}
		revision, found, err := get(r, linkKey(item.Value), stored)
		if err != nil {
			return 0, err
		}
		wanted := found && q.matches(stored)
		if wanted && q.Chained {
			chain, err := chains.of(stored)
			if err != nil {
				return 0, err
			}
			wanted = chain != nil
		}
		if wanted {
			add(stored, revision)
			count++
		}
	}
	return 0, nil
}

// NamedLinks returns where links are stored, in order. Their slugs must be spelled as stored: case is not
// folded.
func NamedLinks(keys []link.Key) [][]byte {
	stored := make([][]byte, len(keys))
	for i, k := range keys {
		stored[i] = linkKey(k.Bytes())
	}
	slices.SortFunc(stored, bytes.Compare)
	return stored
}

// EachNamed is EachLink limited to links that NamedLinks has returned.
func EachNamed(r raftstore.Reader, q LinkQuery, named [][]byte, behind link.Key, yield func(*link.Link) bool) error {
	if behind != (link.Key{}) {
		after := linkKey(behind.Bytes())
		named = named[sort.Search(len(named), func(i int) bool { return bytes.Compare(named[i], after) > 0 }):]
	}
	for _, k := range named {
		stored := &statepb.Link{}
		revision, found, err := get(r, k, stored)
		if err != nil {
			return err
		}
		if found && stored.GetDeletedAt() == 0 && q.matches(stored) && !yield(ToLink(stored, revision)) {
			return nil
		}
	}
	return nil
}

// EachLink calls yield with every link that matches a query and is not in the trash, ordered by
// bucket and key, until it returns false. It begins after behind, unless that is zero, and ignores
// the query's After and Limit.
func EachLink(r raftstore.Reader, q LinkQuery, behind link.Key, yield func(*link.Link) bool) error {
	from := []byte{prefixLink}
	if behind != (link.Key{}) {
		from = append(linkKey(behind.Bytes()), 0)
	}
	for item, err := range r.Scan(from, end([]byte{prefixLink})) {
		if err != nil {
			return err
		}
		stored := &statepb.Link{}
		revision, err := decode(item.Key, item.Value, stored)
		if err != nil {
			return err
		}
		if stored.GetDeletedAt() == 0 && q.matches(stored) && !yield(ToLink(stored, revision)) {
			return nil
		}
	}
	return nil
}
