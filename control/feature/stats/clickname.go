package stats

import (
	"fmt"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// GroupNames returns the names of groups by the sources of their clicks, if by has such values.
func GroupNames(r raftstore.Reader, by clicks.Dimension, grant auth.Grant) (map[string]string, error) {
	if by != clicks.Source && by != clicks.Group {
		return nil, nil
	}
	names := map[string]string{}
	codes, err := state.LiveCodes(r)
	for _, l := range codes {
		for i := range l.Live.Slots {
			if slot := &l.Live.Slots[i]; grant.Reaches(string(l.Domain)) {
				for _, from := range FromOf(l, slot.ID) {
					names[from], names["qr:"+from] = slot.Name, slot.Name
				}
			}
		}
	}
	return names, err
}

// showTop returns the clicks with a value, under the name that people know.
func showTop(r raftstore.Reader, by clicks.Dimension, row report.Row, missing bool, groups map[string]string) (clickValue, error) {
	value := clickValue{Value: row.Value, Domain: string(row.Domain), People: row.People, Bots: row.Bots, Before: clickShare(row.Before), Name: groups[row.Value]}
	if placement, scanned := strings.CutPrefix(row.Value, "qr:"); scanned && by == clicks.Source && value.Name == "" {
		value.Name = placement
	}
	if by != clicks.Slug {
		return value, nil
	}
	key := link.Key{Domain: row.Domain, Slug: link.Slug(row.Value)}
	found, err := state.GetLink(r, key)
	if err != nil || !missing {
		if found != nil {
			value.Name = found.Title
		}
		return value, err
	}
	value.Linked = found != nil
	if lower := key.Slug.Fold(); found == nil && lower != key.Slug {
		key.Slug = lower
		if found, err = state.GetLink(r, key); found != nil {
			value.Like = string(lower)
		}
	}
	return value, err
}

// FromOf returns the values of from= that links posted in a group have, one for each slug of its live code.
func FromOf(l *link.Link, slot uint32) (names []string) {
	for _, slug := range append([]string{string(l.Slug)}, l.Aliases...) {
		names = append(names, fmt.Sprintf("%s.%d", slug, slot))
	}
	return names
}
