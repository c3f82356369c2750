package report

import (
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// Uncounted contains clicks that edges have counted and that are not in the state yet.
type Uncounted map[clicks.Head]*clicks.Body

// NewUncounted returns those of the edges' waiting clicks that are not in the state. The edges
// must be asked before the state is read: otherwise clicks that they send in between would be in
// neither.
func NewUncounted(r raftstore.Reader, waiting []clicks.Waiting) (Uncounted, error) {
	u := Uncounted{}
	positions := map[clicks.Spool]clicks.Position{}
	for i := range waiting {
		w := &waiting[i]
		at, known := positions[w.Spool]
		if !known {
			var err error
			if at, err = state.ClickPosition(r, w.Spool); err != nil {
				return nil, err
			}
			positions[w.Spool] = at
		}
		for _, encoded := range w.Uncounted(at) {
			sum, err := clicks.Decode(encoded)
			if err != nil {
				continue // reported when it is counted
			}
			if u[sum.Head] == nil {
				u[sum.Head] = &clicks.Body{}
			}
			u[sum.Head].Merge(&sum.Body)
		}
	}
	return u, nil
}

// Links returns the clicks per link from one day to another, inclusive. For domains it only includes
// the most frequent slugs.
func (u Uncounted) Links(r raftstore.Reader, from, to clicks.Day) (map[link.Key]clicks.Count, error) {
	links := map[link.Key]clicks.Count{}
	add := func(domain link.Domain, slug string, count clicks.Count) error {
		key := link.Key{Domain: domain, Slug: link.Slug(slug)}
		own, err := state.OwnSlug(r, key)
		key.Slug = own
		count.Add(links[key])
		links[key] = count
		return err
	}
	for head, body := range u {
		if head.Day < from || head.Day > to {
			continue
		}
		switch head.Kind {
		case clicks.OfLink:
			if err := add(head.Domain, head.Name, body.Total()); err != nil {
				return nil, err
			}
		case clicks.OfDomain:
			for _, value := range body.List(clicks.Slug).Values {
				if err := add(head.Domain, value.Name, value.Count); err != nil {
					return nil, err
				}
			}
		}
	}
	return links, nil
}
