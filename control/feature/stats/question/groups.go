package question

import (
	"fmt"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// ScannedPrefix begins the source of a click that came from a QR code.
const ScannedPrefix = "qr:"

// GroupSources returns the values of from= in links that are posted in a group, one for each slug of its live code.
func GroupSources(liveCode *link.Link, slotID uint32) []string {
	var sources []string
	for _, slug := range append([]string{string(liveCode.Slug)}, liveCode.Aliases...) {
		sources = append(sources, fmt.Sprintf("%s.%d", slug, slotID))
	}
	return sources
}

// GroupNames returns the names of the groups on a grant's domains, by the sources of their clicks.
func GroupNames(r raftstore.Reader, grant auth.Grant) (map[string]string, error) {
	liveCodes, err := state.LiveCodes(r)
	if err != nil {
		return nil, err
	}
	names := map[string]string{}
	for _, liveCode := range liveCodes {
		if !grant.Reaches(string(liveCode.Domain)) {
			continue
		}
		for i := range liveCode.Live.Slots {
			slot := &liveCode.Live.Slots[i]
			for _, source := range GroupSources(liveCode, slot.ID) {
				names[source] = slot.Name
				names[ScannedPrefix+source] = slot.Name
			}
		}
	}
	return names, nil
}
