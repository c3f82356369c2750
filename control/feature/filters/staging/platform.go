package staging

import (
	"math"

	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/raftstore"
	"suodi/wasm/visit"
)

// Platforms returns the classifier's catalog of all platforms.
func Platforms(r raftstore.Reader) (*visit.Catalog, error) {
	platforms, err := state.Platforms(r)
	if err != nil {
		return nil, err
	}
	entries := make([]visit.Entry, len(platforms))
	for i, platform := range platforms {
		entries[i] = feed.ToEntry(platform.Platform)
	}
	return visit.NewCatalog(entries)
}

// CheckPlatform checks that the catalog is valid with an entry added or replaced: edges would refuse it otherwise.
func CheckPlatform(platforms []state.Platform, entry visit.Entry) error {
	taken := map[uint8]bool{}
	var others []visit.Entry
	for _, platform := range platforms {
		other := feed.ToEntry(platform.Platform)
		taken[other.Number] = true
		if other.ID == entry.ID {
			entry.Number = other.Number
		} else {
			others = append(others, other)
		}
	}
	for number := visit.FirstAssigned; entry.Number == 0 && number <= math.MaxUint8; number++ {
		if !taken[uint8(number)] {
			entry.Number = uint8(number)
		}
	}
	if entry.Number == 0 {
		return refuse(Conflict, "there are no platform numbers left; change a retired entry instead")
	}
	if _, err := visit.NewCatalog(append(others, entry)); err != nil {
		return &Refusal{Kind: Invalid, Reason: err.Error(), Remarks: []Remark{{Message: err.Error()}}}
	}
	return nil
}
